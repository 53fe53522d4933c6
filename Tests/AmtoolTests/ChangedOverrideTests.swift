import AMText
import Testing

/// What `amtool config diff` says about the server's overrides. It is Thursday 2026-01-01. From Monday 5 January,
/// the weeks of `on-call` go to `b`, `c`, `d` and `a`, and the backup is whoever comes next.
struct ChangedOverrideTests {
    private static let old = """
        route: {receiver: on-call, routes: [{matchers: [x=y], receiver: guest}]}
        receivers:
        - name: on-call
          on_call: [{receivers: [a, b, c, d], start: 2025-12-29 09:00}]
          escalate: [{after: 15m, receiver: backup}]
        - {name: backup, on_call: [{receivers: [b, c, d, a], start: 2025-12-29 09:00}]}
        - {name: a, webhook_configs: &hook [{url: 'http://127.0.0.1/'}]}
        - {name: b, webhook_configs: *hook}
        - {name: c, webhook_configs: *hook}
        - {name: d, webhook_configs: *hook}
        - {name: guest, webhook_configs: *hook}
        """
    private static let url = "--alertmanager.url=http://localhost:9093"
    private static let reordered = [("[a, b, c, d]", "[a, b, d, c]"), ("[b, c, d, a]", "[b, d, c, a]")]

    /// - Parameters:
    ///   - shifts: `on_call=NAME` or `member=NAME`.
    ///   - days: Of January, at 09:00.
    private static func override(
        _ id: String, _ standIn: String, _ shifts: String, _ days: Range<Int>, _ annotations: String = ""
    ) -> String {
        let matcher = shifts.split(separator: "=")
        func time(_ day: Int) -> String { "2026-01-\(day < 10 ? "0" : "")\(day)T09:00:00Z" }
        return """
            {"id":"\(id)","status":{"state":"pending"},"startsAt":"\(time(days.lowerBound))",\
            "endsAt":"\(time(days.upperBound))","annotations":{"amserver_override":"\(standIn)"\(annotations)},\
            "matchers":[{"name":"amserver_\(matcher[0])","value":"\(matcher[1])","isRegex":false}]}
            """
    }

    private static func machine(_ changes: [(String, String)], _ overrides: [String], status: Int = 200)
        -> FakeMachine
    {
        let new = changes.reduce(old) { $0.replacing($1.0, with: $1.1) }
        return FakeMachine(files: ["old": old, "new": new, "alerts": "[]"]) { _, target, _ in
            target.hasPrefix("/silences") ? (status, "[\(overrides.joined(separator: ","))]") : (200, "[]")
        }
    }

    /// The lines of the section about overrides.
    private static func section(_ changes: [(String, String)], _ overrides: String...) async -> [String] {
        let out = await machine(changes, overrides).run("config", "diff", "old", "new", url).out
        let section = out.split(separator: "\n\n").first { $0.hasPrefix("What that means for overrides") }
        return (section ?? "").split(separator: "\n").map {
            String($0.drop { $0 == " " }.replacing(" 09:00:00 UTC", with: ""))
        }
    }

    @Test func `a swap whose shifts have moved is named once, with all its parts`() async {
        let swap = #","override_swap":"s""#
        let lines = await Self.section(
            [("[a, b, c, d]", "[a, c, d]"), ("[b, c, d, a]", "[c, d, a]")],
            Self.override("t", "d", "on_call=on-call", 12..<19, swap),
            Self.override("s", "c", "on_call=on-call", 19..<26, swap))
        #expect(
            lines.filter { !$0.contains("reaches nobody new") } == [
                "What that means for overrides: 1 override changes its meaning:", "s (swap of c and d):",
                "on-call, 2026-01-12 to 2026-01-19: d for c -> d for d",
                "on-call, 2026-01-19 to 2026-01-26: c for d -> c for a",
            ])
    }

    @Test func `a takeover that keeps its shift is named if the stand-in becomes their own backup`() async {
        let lines = await Self.section(Self.reordered, Self.override("1", "d", "on_call=on-call", 5..<12))
        #expect(
            lines.dropFirst() == [
                "1 (d takes on-call):",
                #"new warning: From 2026-01-05T09:00:00Z, the step to "backup" reaches nobody new, because "d" is notified before it. No step follows it."#,
            ])
    }

    @Test func `a holiday is named if its shifts move, its stand-in leaves, or a step pages the person`()
        async
    {
        let holiday = Self.override("1", "guest", "member=c", 19..<26)
        #expect(
            await Self.section(Self.reordered, holiday).dropFirst() == [
                "1 (guest stands in for c):", "on-call, 2026-01-19 to 2026-01-26: no effect -> guest for c",
                #"no longer: "c" has no shift in this time, so the override changes nothing."#,
            ])
        let lost = await Self.section([("guest", "other")], Self.override("1", "guest", "member=c", 12..<19))
        #expect(lost.contains(#"new warning: The override is ignored: "guest" is not a receiver."#))
        #expect(lost.contains { $0.hasPrefix(#"new warning: "c" is away, but on call"#) })
        // `d` is on call then, so the step would reach nobody new.
        let covered = Self.override("1", "d", "member=c", 19..<26)
        let named = await Self.section([("receiver: backup}", "receiver: c}")], covered)
        #expect(named.contains { $0.hasPrefix("new warning: ") && $0.contains(#""c" is still paged"#) })
    }

    @Test func `a copy counts as its original`() async {
        let lines = await Self.section(
            Self.reordered, Self.override("1", "guest", "on_call=on-call", 12..<19),
            Self.override("2", "guest", "on_call=on-call", 14..<19, #","override_copy_of":"1""#))
        #expect(
            lines.dropFirst() == [
                "1 (guest takes on-call):", "on-call, 2026-01-12 to 2026-01-19: guest for c -> guest for d",
            ])
    }

    @Test(arguments: [
        override("1", "guest", "on_call=on-call", 5..<12), override("1", "guest", "member=a", 2..<30),
        // These have a warning with both files.
        override("1", "gone", "on_call=on-call", 12..<19), override("1", "guest", "member=b", 12..<19),
        override("1", "guest", "on_call=on-call", 12..<19).replacing("2026", with: "2025"),
    ])
    func `an override that keeps its meaning is not named`(stored: String) async {
        #expect(await Self.section(Self.reordered, stored) == [])
        #expect(await Self.machine([], [stored]).run("config", "diff", "old", "new", Self.url).code == 0)
    }

    @Test func `a shift that an override keeps is not listed as changed`() async {
        let machine = Self.machine(Self.reordered, [Self.override("1", "guest", "on_call=on-call", 12..<19)])
        let json = await machine.run(
            "config", "diff", "old", "new", Self.url, "--alerts=alerts", "-o", "json"
        ).out
        #expect(json.contains(#""turns":[{"receiver":"on-call","startsAt":"2026-01-19T09"#))
        #expect(
            json.contains(
                """
                "overrides":[{"id":"1","shifts":[{"receiver":"on-call","member":"guest",\
                "startsAt":"2026-01-12T09:00:00.000Z","endsAt":"2026-01-19T09:00:00.000Z","old":"c","new":"d"}],\
                "addedWarnings":[],"removedWarnings":[]}]
                """))
    }

    @Test func `without the overrides, the rest is still compared`() async {
        let machine = Self.machine(Self.reordered, [], status: 403)
        let offline = await machine.run("config", "diff", "old", "new", Self.url, "--no-live")
        #expect(offline.errors == "" && machine.requests == [])
        let run = await machine.run("config", "diff", "old", "new", Self.url)
        #expect(run.code == 1 && run.out.contains(": c -> d\n"))
        #expect(run.errors.hasPrefix("Warning: overrides are not compared: "))
    }
}
