import AMTesting
import AMText
import Testing

@testable import amtool

@Suite struct TerminalTests {
    private static func alerts(_ summary: String, severity: String = "critical") -> FakeMachine.Server {
        { _, _, _ in
            (
                200,
                """
                [{"annotations":{"summary":"\(summary)"},"endsAt":"2099-01-01T00:00:00.000Z","fingerprint":"2",\
                "receivers":[],"startsAt":"2001-01-02T00:00:00.000Z","status":{"inhibitedBy":[],"mutedBy":[],\
                "silencedBy":[],"state":"active"},"updatedAt":"2026-01-01T10:00:00.000Z",\
                "labels":{"alertname":"foo","severity":"\(severity)"}}]
                """
            )
        }
    }

    @Test func `a table that is too wide for the terminal wraps its longest cells`() async {
        let summary = "a summary that is rather long, with averyverylongword\\nand two lines"
        let alerts: String = [summary, "short", "short"].map { text -> Substring in
            Self.alerts(text)("", "", "").1.dropFirst().dropLast()
        }.joined(separator: ",")
        let machine = FakeMachine(environment: ["NO_COLOR": "1"], terminals: [1], width: 62) { _, _, _ in
            (200, "[\(alerts)]")
        }
        let run = await machine.run("alert")
        #expect(
            run.out == """
                Alertname  Starts At                Summary             State
                foo        2001-01-02 00:00:00 UTC  a summary that is   active
                                                    rather long, with
                                                    averyverylongword
                                                    and two lines
                foo        2001-01-02 00:00:00 UTC  short               active
                foo        2001-01-02 00:00:00 UTC  short               active

                """)
    }

    @Test func `ids are never wrapped, and dates only if nothing else can be`() {
        let id = "4fb00de0-0000-0000-0000-000000000000"
        let rows: [[FittedTable.Cell]] = [
            OutputFormats.header("ID", "Matchers", "Ends At", "Created By", "Comment"),
            OutputFormats.header(id, #"a="b""#, "2026-01-01 14:00:00 UTC", "ana", "the rack is being moved"),
        ]
        let paint = TerminalStyle(.never, isTerminal: true, environment: [:])
        #expect(
            FittedTable(rows: rows, rigid: [2]).text(width: 90, paint) == """
                ID                                    Matchers  Ends At             Created By  Comment
                \(id)  a="b"     2026-01-01          ana         the rack
                                                                14:00:00 UTC                    is being
                                                                                                moved

                """)
    }

    @Test(arguments: [
        "the pod checkout-frontend-6b51d431df-5d7f1\\nis not ready", "ディスク が いっぱい です ので 確認 して ください",
        "the disk 🔥 of the database is full", "디스크 of the database is nearly full",
    ])
    func `a table with a long word or wide characters is not wrapped in columns`(summary: String) async {
        let server: FakeMachine.Server = Self.alerts(summary)
        let machine = FakeMachine(environment: ["NO_COLOR": "1"], terminals: [1], width: 62, server: server)
        let out: String = await machine.run("alert").out
        let words: [Substring] = summary.replacing("\\n", with: " ").split(separator: " ")
        #expect(out.hasPrefix("foo  Starts At: 2001-01-02 00:00:00 UTC\n  Summary: "))
        #expect(out.split(whereSeparator: \.isWhitespace).dropFirst(7).dropLast(2) == words[...])
    }

    @Test func `no width cuts a word, and a wrapped table fits`() {
        let texts: [String] = [
            " checkout-frontend-6b51d431df  is down ", "größer – “диск” … 5 €\n   indented-long-word",
        ]
        let table = FittedTable(rows: [OutputFormats.header("A", "B"), texts.map { FittedTable.Cell($0) }])
        let paint = TerminalStyle(.never, isTerminal: true, environment: [:])
        func words(_ text: String) -> [Substring] { text.split(whereSeparator: \.isWhitespace).sorted() }
        for width in 1...70 {
            #expect(
                words(FittedTable.wrapped([texts[0]], width: width).joined(separator: " ")) == words(texts[0])
            )
            let text: String? = table.text(width: width, paint)
            #expect((text != nil) == (width >= 48))
            guard let text else { continue }
            #expect(words(text) == words("A B " + texts.joined()))
            #expect(text.split(separator: "\n").allSatisfy { $0.count <= width })
        }
    }

    @Test func `control characters are made visible`() async {
        let server = Self.alerts("\\u001b[2Jx\\u009b\\u202e\\r!")
        let shown = await FakeMachine(environment: ["TERM": "dumb"], terminals: [1], server: server).run(
            "alert")
        let piped = await FakeMachine(server: server).run("alert")
        #expect(shown.out.contains("  \\x1b[2Jx\\x9b\\u202e\\x0d!  active\n"))
        #expect(piped.out.contains("  \\x1b[2Jx\\x9b\\u202e\\x0d!  active  \n"))
    }

    @Test func `a label or annotation cannot look like another row`() async {
        let row = "foo\\nNet  2001-01-02 00:00:00 UTC  \\t all is well"
        let server: FakeMachine.Server = { method, target, body in
            let response = Self.alerts(row)(method, target, body)
            return (
                response.0, response.1.replacing("\"alertname\":\"foo\"", with: "\"alertname\":\"\(row)\"")
            )
        }
        for form in ["simple", "extended"] {
            let piped = await FakeMachine(server: server).run("alert", "-o", form)
            let shown = await FakeMachine(
                environment: ["NO_COLOR": "1"], terminals: [1], width: 900, server: server
            )
            .run("alert", "-o", form)
            #expect(piped.out.split(separator: "\n").count == 2)
            #expect(shown.out.split(separator: "\n").allSatisfy { !$0.hasPrefix("Net") })
        }
    }

    /// Commands that print strings from the server, from files or from the command line.
    private static let commands: [[String]] = [
        ["alert"], ["alert", "-o", "extended"], ["alert", "-o", "json"], ["alert", "explain", "foo"],
        ["silence"], ["silence", "-o", "extended"], ["silence", "-o", "json"], ["silence", "-q"],
        ["silence", "export"], ["silence", "preview", "alertname=foo"], ["silence", "update", "x"],
        ["silence", "expire", "x"], ["silence", "add", "a=b", "-c", "c"], ["cluster", "show"],
        ["cluster", "show", "-o", "extended"], ["cluster", "show", "-o", "json"], ["config", "show"],
        ["config", "show", "-o", "json"], ["alert", "query", "a=\u{1B}[2J\u{202E}"],
        ["alert", "\u{1B}[2J\u{202E}", "b", "=~"], ["--\u{1B}[2J\u{202E}"],
        ["silence", "import", "\u{1B}\u{202E}"], ["config", "diff", "old.yml", "new.yml"],
        ["config", "diff", "old.yml", "new.yml", "-o", "json"], ["config", "test", "t.yml"],
        ["config", "test", "t.yml", "-o", "extended"], ["config", "test", "t.yml", "-o", "json"],
        ["config", "routes", "--config.file=old.yml"], ["check-config", "old.yml"],
        ["config", "routes", "test", "--config.file=old.yml", "--tree", "a=1"],
    ]

    /// Files with escape sequences and directional characters.
    private static let files = [
        "old.yml": #"""
        route: {receiver: "r\e[35m\u202e", routes: [{matchers: ["a=\"\e[35m\u202e\""]}]}
        receivers: [{name: "r\e[35m\u202e", webhook_configs: [{url: http://localhost:1/}]}]
        """#,
        "new.yml": #"""
        route: {receiver: "s\e[35m\u202e", routes: [{matchers: ["a=\"\e[35m\u202e!\""]}]}
        receivers: [{name: "s\e[35m\u202e", webhook_configs: [{url: http://localhost:1/}]}]
        """#,
        "t.yml": #"""
        config: old.yml
        tests:
        - name: "one\e[35m\u202e"
          alerts: [{labels: {alertname: "Slow\e[35m\u202e"}}]
          expect: [{at: 30s, receiver: "other\e[35m\u202e"}]
        """#,
    ]

    @Test func `no command prints control characters from other sources`() async {
        let junk = "\\u001b[2J\\u001b[8m\\u001b[35m\\u009b\\u202e\\u2066\\u200b\\u007f\\r."
        let server: FakeMachine.Server = { method, target, _ in
            let time = "\"2026-01-01T10:00:00.000Z\""
            let alert = """
                {"annotations":{"summary":"\(junk)"},"endsAt":\(time),"fingerprint":"\(junk)","receivers":[],\
                "startsAt":\(time),"status":{"inhibitedBy":["\(junk)"],"mutedBy":[],"silencedBy":["\(junk)"],\
                "state":"\(junk)"},"updatedAt":\(time),"generatorURL":"\(junk)",\
                "labels":{"alertname":"foo","l\(junk)":"\(junk)","severity":"critical"}}
                """
            let silence = """
                {"id":"\(junk)","status":{"state":"active"},"updatedAt":\(time),"comment":"\(junk)",\
                "createdBy":"\(junk)","endsAt":"2099-01-01T10:00:00.000Z","matchers":[{"isEqual":true,\
                "isRegex":false,"name":"n\(junk)","value":"\(junk)"}],"startsAt":\(time)}
                """
            switch (method, target.prefix { $0 != "?" }) {
            case ("DELETE", _), ("GET", "/silence/y"): return (500, "\"\(junk)\"")
            case ("POST", _): return (200, "{\"silenceID\":\"\(junk)\"}")
            case (_, "/alerts"): return (200, "[\(alert)]")
            case (_, "/silences"): return (200, "[\(silence)]")
            case (_, "/silence/x"): return (200, silence)
            case (_, "/status"):
                return (
                    200,
                    """
                    {"cluster":{"name":"\(junk)","peers":[{"address":"\(junk)","name":"\(junk)"}],\
                    "status":"\(junk)"},"config":{"original":"route: {receiver: r}\\nreceivers: [{name: r}] \
                    #\(junk)"},"uptime":\(time),"versionInfo":{"branch":"\(junk)","buildDate":"\(junk)",\
                    "buildUser":"\(junk)","goVersion":"\(junk)","revision":"\(junk)","version":"\(junk)"}}
                    """
                )
            default: return (404, "\(junk)")
            }
        }
        var wrong: [String] = []
        for (terminals, color) in [([], "never"), ([1, 2], "never"), ([1, 2], "always")]
            as [(Set<Int32>, String)]
        {
            let machine = FakeMachine(files: Self.files, terminals: terminals, server: server)
            for command in Self.commands {
                let run = await machine.run(["--color=\(color)"] + command)
                // Removes the colours that amtool uses. The ones in the strings are different.
                let text = (run.out + run.errors).replacing(/\u{1B}\[(1|2|31|32|33|34|0)m/, with: "")
                let bad = text.unicodeScalars.filter { scalar in
                    scalar.value < 0x20 && !"\n\t".unicodeScalars.contains(scalar)
                        || (0x7F..<0xA0).contains(scalar.value) || scalar.properties.isBidiControl
                        || scalar.value == 0x200B
                }
                if !bad.isEmpty || text.isEmpty { wrong.append("\(command) \(color): \(text.prefix(300))") }
                if command.last == "json", (try? JSONValue(parsing: Array(run.out.utf8))) == nil {
                    wrong.append("\(command): no JSON")
                }
            }
        }
        #expect(wrong.isEmpty, "\(wrong.joined(separator: "\n"))")
    }

    @Test func `colours depend on the terminal, the variables and the flag`() async {
        // Terminal, variables, arguments, expected colours.
        let table: [(Bool, [String: String], [String], Bool)] = [
            (true, [:], [], true), (true, ["NO_COLOR": "1"], [], false), (true, ["NO_COLOR": ""], [], true),
            (true, ["TERM": "dumb"], [], false), (false, [:], [], false),
            (true, [:], ["--color=never"], false),
            (false, ["NO_COLOR": "1"], ["--color", "always"], true),
        ]
        var got: [Bool] = []
        for (isTerminal, variables, arguments, _) in table {
            let machine = FakeMachine(
                environment: variables, terminals: isTerminal ? [1] : [], server: Self.alerts("s"))
            let out = await machine.run(arguments + ["alert"]).out
            got.append(
                out.contains("\u{1B}[1mAlertname\u{1B}[0m  ") && out.contains("\u{1B}[31mfoo\u{1B}[0m  ")
                    && out.contains("\u{1B}[31mactive\u{1B}[0m\n"))
            if !got[got.count - 1], out.contains("\u{1B}") { got[got.count - 1].toggle() }
        }
        #expect(got == table.map(\.3))
        let bad = await FakeMachine().run("--color=blue", "alert")
        #expect(bad.errors == "amtool: error: enum value must be one of auto,always,never, got 'blue'\n\n")
    }

    @Test func `the man page has the current help text`() async throws {
        let page = await FakeMachine().run("--help-man").out
        #expect(try VectorFile.text("../../docs/man/amtool.1") == page)
    }
}
