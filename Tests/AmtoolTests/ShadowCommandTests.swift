import Testing

struct ShadowCommandTests {
    private static func result(
        _ differences: String = "", apart: String = "", causes: String = "", same: Int = 1412, count: Int = 0,
        hasAlerts: Bool = true
    ) -> String {
        """
        {"since":"2025-12-01T00:00:00.000Z","same":\(same),"pending":0,"differences":[\(differences)],\
        "counts":{"only-theirs":\(count),"only-ours":0,"other-alerts":0,"would-fail":0},"peers":["a"],\
        "warmUpEndsAt":"2025-12-01T00:05:00.000Z","peerAddresses":["10.0.0.1:9094"],"comparedSeconds":259200,\
        "hasAlerts":\(hasAlerts),"receivers":[{"name":"chat","theirs":1400,"ours":1401,"excused":3},\
        {"name":"db","theirs":15,"ours":12,"excused":0}],"causes":[\(causes)],"apart":[\(apart)]}

        """
    }

    private static func difference(_ cause: String) -> String {
        #"""
        {"kind":"only-theirs","time":"2025-12-02T03:12:00.000Z","receiver":"db","integration":"pagerduty[0]",\#
        "groupKey":"{}/{team=\"db\"}:{}","reason":"muted by night","cause":"\#(cause)",\#
        "mutedBy":"interval",\#
        "alert":"{alertname=\"DiskFull\"}","fingerprint":"00000000000000ab"}
        """#
    }

    private static func run(_ body: String, status: Int = 200, _ flags: [String] = []) async
        -> FakeMachine.Outcome
    {
        await FakeMachine { _, _, _ in (status, body) }.run(["shadow"] + flags)
    }

    @Test func `the totals come first, and differences are listed by cause and make the command fail`() async
    {
        let cause = #"{"name":"muted","heading":"Alerts that we mute","count":3,"apart":false}"#
        let body = Self.result(Self.difference("muted"), causes: cause, count: 3)
        let outcome = await Self.run(body)
        let lines = outcome.out.split(separator: "\n")
        #expect(
            lines.dropLast(3) == [
                "Compared for 3 days since 2025-12-01 00:00:00 UTC, now beside 10.0.0.1:9094",
                "receiver  they sent  we would have  excused", "db               15             12        0",
                "chat          1,400          1,401        3", "1,412 the same, 3 different.",
                "Alerts that we mute (3):", "  (2 earlier)",
                "  2025-12-02 03:12:00 UTC  db/pagerduty[0]  only they sent", #"    {alertname="DiskFull"}"#,
                "    muted by night",
            ])
        #expect(
            lines.dropLast(2).last?.hasPrefix("    http://") == true
                && outcome.out.hasSuffix(
                    "/#/alert/00000000000000ab\n\nAct on these before you switch:\n  Alerts that we mute\n")
        )
        #expect(outcome.code == 1 && outcome.errors == "")
        #expect(await Self.run(body, ["-o", "json"]) == FakeMachine.Outcome(out: body, code: 1))
    }

    /// The exit code for differences of the receiver `db`, each about another alert.
    private static func code(
        _ cause: String, count: Int, theirs: Int = 1000, ours: Int = 998, mutedBy: String = "interval"
    ) async -> Int {
        let listed = (0..<count).map {
            difference(cause).replacing("00ab", with: "00a\($0)").replacing("interval", with: mutedBy)
        }
        let causes = #"{"name":"\#(cause)","heading":"H","count":\#(count),"apart":false}"#
        let body = result(listed.joined(separator: ","), causes: causes, count: count)
        return Int(await run(body.replacing(#"15,"ours":12"#, with: #"\#(theirs),"ours":\#(ours)"#)).code)
    }

    @Test(arguments: [
        "template", "other-receiver", "other-group", "slower-timers", "muted", "alert-missing",
        "of-a-later-version",
    ])
    func `one fault of the configuration fails a trial`(cause: String) async {
        #expect(await Self.code(cause, count: 1) == 1)
    }

    @Test(arguments: ["inhibition", "silence"])
    func `what may be a mistake of Alertmanager fails a trial the second time`(muter: String) async {
        #expect(await Self.code("muted", count: 1, theirs: 3, ours: 2, mutedBy: muter) == 0)
        #expect(await Self.code("muted", count: 2, mutedBy: muter) == 1)
    }

    @Test func `a mute of an unknown kind fails a trial the first time`() async {
        #expect(await Self.code("muted", count: 1, theirs: 3, ours: 2, mutedBy: "") == 1)
    }

    @Test func `other differences fail a trial only by the totals of their receiver`() async {
        #expect(await Self.code("not-due", count: 5, theirs: 1000, ours: 800) == 0)
        #expect(await Self.code("not-due", count: 5, theirs: 50, ours: 50) == 0)
        #expect(await Self.code("not-due", count: 5, theirs: 50, ours: 45) == 1)
        #expect(await Self.code("not-due", count: 1, theirs: 1, ours: 0) == 1)
        #expect(await Self.code("not-due", count: 0, theirs: 50, ours: 20) == 1)
    }

    @Test func `what stands apart is listed, and does not make the command fail`() async {
        let cause = #"{"name":"after-start","heading":"After a start","count":1,"apart":true}"#
        let outcome = await Self.run(Self.result(apart: Self.difference("after-start"), causes: cause))
        #expect(outcome.code == 0 && outcome.errors == "")
        #expect(outcome.out.contains("0 different, 1 apart.\n\nAfter a start (1, not counted):\n  2025"))
    }

    @Test func `a trial without a comparison or without alerts does not pass`() async {
        let idle = await Self.run(Self.result(same: 0))
        #expect(idle.code == 2 && idle.errors.contains("no notification has been compared"))
        let deaf = await Self.run(Self.result(Self.difference("alert-missing"), count: 1, hasAlerts: false))
        #expect(deaf.code == 2 && deaf.errors.contains("every Prometheus"))
    }

    @Test func `a result without causes does not pass`() async {
        let body = """
            {"since":"2025-12-01T00:00:00.000Z","same":2,"pending":0,"differences":[\(Self.difference(""))],\
            "counts":{"only-theirs":1,"only-ours":0,"other-alerts":0,"would-fail":0},"peers":[]}
            """
        let outcome = await Self.run(body)
        #expect(outcome.code == 2 && outcome.out == "")
    }

    @Test func `a server that is not a shadow is an error of its own`() async {
        let outcome = await Self.run("404 page not found", status: 404)
        #expect(outcome.code == 2 && outcome.errors.contains("is not a shadow"))
    }
}
