import Testing

struct ShadowCommandTests {
    private static func result(_ differences: String = "", count: Int = 0, peers: String = #""a","b""#)
        -> String
    {
        """
        {"since":"2025-12-01T00:00:00.000Z","same":1412,"pending":0,"differences":[\(differences)],\
        "counts":{"only-theirs":\(count),"only-ours":0,"other-alerts":0,"would-fail":0},"peers":[\(peers)]\
        \(peers.isEmpty ? "" : #","warmUpEndsAt":"2025-12-01T00:05:00.000Z""#)}

        """
    }

    private static let difference = #"""
        {"kind":"only-theirs","time":"2025-12-02T03:12:00.000Z","receiver":"db","integration":"pagerduty[0]",\#
        "groupKey":"{}/{team=\"db\"}:{alertname=\"DiskFull\"}","reason":"muted by night"}
        """#

    private static func run(_ body: String, status: Int = 200, _ flags: [String] = []) async
        -> FakeMachine.Outcome
    {
        await FakeMachine { _, _, _ in (status, body) }.run(["shadow"] + flags)
    }

    @Test func `differences are listed by kind, and make the command fail`() async {
        let body = Self.result(Self.difference, count: 3)
        let outcome = await Self.run(body)
        let lines = outcome.out.split(separator: "\n")
        #expect(lines.first?.hasSuffix(" days beside a, b") == true)
        #expect(
            lines.dropFirst() == [
                "1,412 notifications are the same.", "    3 only they sent:",
                "        (2 earlier; -o extended lists more)",
                #"        2025-12-02 03:12:00 UTC  db/pagerduty[0]  {alertname="DiskFull"}  muted by night"#,
                "    0 only we would have sent.", "    0 had other alerts.",
                "    0 of ours would have failed.",
            ])
        #expect(outcome.code == 1 && outcome.errors == "")
        #expect(await Self.run(body, ["-o", "json"]) == FakeMachine.Outcome(out: body, code: 1))
    }

    @Test func `no difference is a success, with a warning if nothing is compared`() async {
        let (quiet, alone) = (await Self.run(Self.result()), await Self.run(Self.result(peers: "")))
        #expect(quiet.code == 0 && quiet.errors == "")
        #expect(alone.code == 0 && alone.errors.contains("reaches no peer"))
    }

    @Test func `a server that is no shadow is an error of its own`() async {
        let outcome = await Self.run("404 page not found", status: 404)
        #expect(outcome.code == 2 && outcome.errors.contains("is no shadow"))
    }
}
