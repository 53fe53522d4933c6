import AMTesting
import AMText
import Testing

/// The wording of notes, and who gets them. `test_amtool_terminal.py` has real terminals and servers.
struct NoteTests {
    private static let add: [String] = ["silence", "add", "-c", "why"]
    private static let labels: [String] = [
        #""alertname":"B","severity":"critical""#, #""alertname":"B","severity":"P1""#, #""alertname":"A""#,
        #""alertname":"C\nUndo: x","node":"1""#, #""node":"2""#,
    ]

    /// It is Thursday 04:00 there, and the silence `old` is pending.
    private static func machine(
        terminals: Set<Int32> = [2], isShellJob: Bool = true, settings: String = "{}", alertStatus: Int = 200
    ) -> FakeMachine {
        let zone = Zone(fixed: "Local", offsetSeconds: -8 * 3_600, abbreviation: "PST")
        return FakeMachine(
            files: ["/etc/amtool/config.yml": settings], terminals: terminals, isShellJob: isShellJob,
            zones: ZoneDatabase(local: zone) { _ in nil }
        ) { method, target, body in
            if method == "POST" {
                return (200, #"{"silenceID":"\#(body.contains("\"old\"") ? "old" : "new")"}"#)
            }
            if target.hasPrefix("/alerts"), !target.contains("list") {
                let alerts: [String] = labels.map { #"{"status":{},"labels":{\#($0)}}"# }
                return (alertStatus, "[" + alerts.joined(separator: ",") + "]")
            }
            if target.contains("/history") { return (200, #"{"records":[]}"#) }
            guard target == "/silence/old" else { return (200, "[]") }
            return (
                200,
                """
                {"id":"old","status":{"state":"pending"},"matchers":[{"name":"alertname","value":"A"}],\
                "startsAt":"2026-01-10T10:00:00Z","endsAt":"2026-01-10T14:00:00Z"}
                """
            )
        }
    }

    @Test func `a new silence states its period, its alerts and how to undo it`() async {
        let run = await Self.machine().run(Self.add + ["typo!=x", "--start=02:00", "--end=06:00"])
        let notes: String = """
            Pending: from Fri 2026-01-02 02:00 to 06:00 PST (4 h).
            5 alerts match now (2 critical): B, A and 1 more name.
            Undo: amtool silence expire new

            """
        #expect(run == .init(out: "new\n", errors: notes))
    }

    @Test(arguments: [
        (["Typo"], "No alerts match now."), (["node=2"], "1 alert matches now."),
        (
            ["A", "--start=2025-12-01", "--end=2026-01-01 04:30"],
            "Active: from Thu 2026-01-01 04:00 to 04:30 PST (30 min)."
        ),
        (["A", "--repeat=thu UTC", "--start=1h"], "End the series now: amtool silence expire new"),
    ])
    func `the summary fits the silence`(arguments: [String], line: String) async {
        let notes: String = await Self.machine().run(Self.add + arguments).errors
        #expect(notes.contains(line + "\n"))
        #expect(notes.contains("Undo") != notes.contains("repeats"))
    }

    @Test func `the undo of an acknowledgement says that it notifies`() async {
        let notes: String = await Self.machine().run("ack", "A").errors
        #expect(notes.hasSuffix("\nUndo, notifies again: amtool silence expire new\n"))
    }

    /// It is Thursday, and Friday in Auckland.
    @Test(
        arguments: [
            (["--start=1h", "--repeat=sat UTC"], "Thursday in UTC"),
            (["--start=1h", "--repeat=mon-fri"], nil),
            (["--start=1h", "--repeat=thu Pacific/Auckland"], "Friday in Pacific/Auckland"),
            (["--start=1h", "--repeat=fri Pacific/Auckland"], nil),
            (["--start=49h", "--repeat=sat"], nil), (["--repeat=sat"], nil), (["--start=1h"], nil),
        ] as [([String], String?)])
    func `a start on a day without the series is pointed out`(flags: [String], day: String?) async {
        let series: String = #"""
            {"id":"old","status":{},"annotations":{"amserver_repeat":"sat"},"endsAt":"2027-01-01T00:00:00Z"}
            """#
        let machine = FakeMachine(zones: SystemZones.database) { method, target, _ in
            (200, method == "POST" ? #"{"silenceID":"new"}"# : target == "/silence/old" ? series : "[]")
        }
        let errors: String = await machine.run(Self.add + ["A"] + flags).errors
        #expect(errors.firstMatch(of: /--start is on a (.+?),/).map { String($0.1) } == day)
        #expect(await machine.run("silence", "update", "old", "--start=1h").errors.contains("a Thursday"))
        #expect(await machine.run("silence", "update", "old", "-c", "why").errors == "")
    }

    @Test(
        arguments: [
            ([], "3 acknowledged, silenced or inhibited alerts hidden; -a -s -i shows all."),
            (["-a", "-s"], "2 inhibited alerts hidden; -a -s -i shows all."),
            (["-s", "-i"], "1 active alert hidden; -a -s -i shows all."),
            (["silent"], "1 acknowledged or silenced alert hidden; -a -s shows all."),
            (["-a", "-s", "-i"], nil),
        ] as [([String], String?)])
    func `the alerts that the state filter hides are counted`(arguments: [String], note: String?) async {
        let machine = FakeMachine(terminals: [2]) { _, target, _ in
            let all: [(status: String, flags: [String])] = [
                (#""silencedBy":["s"]"#, ["silenced"]), (#""state":"active""#, ["active"]),
                (#""inhibitedBy":["i"]"#, ["inhibited"]),
                (#""silencedBy":["s"],"inhibitedBy":["i"]"#, ["silenced", "inhibited"]),
            ]
            let shown: [String] = all.prefix(target.contains("silent") ? 1 : 4)
                .filter { $0.flags.allSatisfy { target.contains($0 + "=true") } }
                .map { #"{"status":{\#($0.status)}}"# }
            return (200, "[" + shown.joined(separator: ",") + "]")
        }
        #expect(
            await machine.run(["alert", "query"] + arguments).errors == note.map { "Note: \($0)\n" } ?? "")
    }

    @Test func `an alert name cannot add a line`() async {
        let notes: String = await Self.machine().run(Self.add + ["node=1"]).errors
        #expect(notes.contains("Undo: x") && !notes.contains("\nUndo: x"))
    }

    @Test(arguments: [
        (["update", "old", "--start=03:00"], "Fri 2026-01-02 03:00 to Sat 2026-01-10 06:00 PST (8 days)"),
        (["extend", "old", "90m"], "Sat 2026-01-10 02:00 to 07:30 PST (5 h 30 min)"),
    ])
    func `a change states both periods, and offers no undo`(arguments: [String], period: String) async {
        let notes: String = """
            Before: from Sat 2026-01-10 02:00 to 06:00 PST (4 h).
            Pending: from \(period).
            1 alert matches now: A.

            """
        #expect(await Self.machine().run(["silence"] + arguments).errors == notes)
    }

    @Test func `several changes share one count, even if another change fails`() async {
        let machine: FakeMachine = Self.machine()
        let run = await machine.run("silence", "update", "old", "unknown", "old", "-c", "why")
        #expect(run.code == 1)
        #expect(run.errors.ranges(of: ", as before.\n  1 alert matches now: A.\n").count == 2)
        #expect(machine.requests.count { $0.hasPrefix("GET /alerts") } == 1)
    }

    @Test func `a series goes on although its next occurrence does not exist yet`() async {
        let silence: String = """
            {"id":"old","status":{"state":"expired"},"annotations":{"amserver_repeat":"thu"},\
            "startsAt":"2026-01-01T11:59:00Z","endsAt":"2026-01-01T12:00:00Z"}
            """
        let machine = FakeMachine(terminals: [2]) { _, target, _ in
            (200, target == "/silence/old" ? silence : "[]")
        }
        #expect(await machine.run("silence", "expire", "old").errors.hasPrefix("Silence old repeats.\nOnce"))
    }

    @Test func `a failed count does not fail the command`() async {
        let run = await Self.machine(alertStatus: 403).run(Self.add + ["A"])
        #expect(run.code == 0 && run.out == "new\n")
        #expect(run.errors.hasSuffix("could not be counted.\nUndo: amtool silence expire new\n"))
    }

    @Test(arguments: [
        add + ["A"], ["ack", "A"], ["ack", "-d", "1h"], ["ack", "-c", "why"], ["ack", "-a", "lead"],
        ["silence", "update", "old"], ["silence", "extend", "old", "1h"], ["silence", "query", "list"],
    ])
    func `a script gets no note, and waits for no count`(command: [String]) async {
        #expect(await Self.machine().run(command).errors != "")
        let scripts: [(FakeMachine, [String])] = [
            (Self.machine(terminals: [1]), []), (Self.machine(isShellJob: false), []),
            (Self.machine(), ["-q"]), (Self.machine(), ["-o", "json"]),
        ]
        for (machine, flags) in scripts {
            #expect(await machine.run(command + flags).errors == "")
            #expect(!machine.requests.contains { $0.hasPrefix("GET /alerts") })
        }
    }

    @Test(arguments: [["alert"], ["silence"], ["silence", "export"], ["history"], ["history", "--summary"]])
    func `an empty result explains a bare name`(command: [String]) async {
        let run = await Self.machine().run(command + ["list", "a=b"])
        #expect(run.errors == "Note: \"list\" was read as the name of an alert.\n")
        #expect(await Self.machine().run(command + ["alertname=list"]).errors == "")
    }

    @Test(arguments: [
        ["history"], ["oncall", "calendar"], ["oncall", "override", "a"], ["oncall", "swap", "a", "b"],
    ])
    func `a receiver from the settings file is named`(command: [String]) async {
        let machine: FakeMachine = Self.machine(settings: "receiver: pager")
        let note: String = "Note: the settings file limits this to the receiver \"pager\".\n"
        #expect(await machine.run(command).errors.hasPrefix(note))
        #expect(await !machine.run(command + ["-r", "pager"]).errors.contains("Note"))
    }

    @Test(arguments: [["alert"], ["alert", "A"], ["ack"], ["silence"], ["silence", "expire", "old"]])
    func `ordinary commands get no note`(command: [String]) async {
        let machine = Self.machine(settings: "{receiver: pager, author: lead, duration: 2h, comment: why}")
        let run = await machine.run(command)
        #expect(run.code == 0 && run.errors == "")
    }
}
