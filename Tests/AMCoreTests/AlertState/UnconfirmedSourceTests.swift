import AMCore
import AMText
import Testing

/// An unconfirmed source inhibits only what nobody has posted since the gap.
@Suite struct UnconfirmedSourceTests {
    private var scene: EngineScene

    init() throws {
        var settings = Settings.simple(wait: 10, interval: 20)
        let source = try Matcher(name: "alertname", op: .equal, value: "Source")
        let target = try Matcher(name: "alertname", op: .equal, value: "A")
        settings.inhibitRules = [InhibitRule(name: "", source: [source], target: [target], equal: [])]
        scene = EngineScene(settings)
    }

    /// The server misses the post that would have extended the source beyond 240.
    private mutating func missRepeatOfSource(standsStill: Bool) {
        scene.post(["alertname": "Source"], until: 240)
        scene.advance(to: 100)
        scene.post(["alertname": "A"], until: 5000)
        scene.advance(to: 115)
        if standsStill { scene.standStill(for: 115) } else { scene.restart(after: 115) }
    }

    private mutating func sentOfTarget(until end: Double) -> [String] {
        scene.advance(to: end)
        return scene.sent.filter { !$0.contains("Source") }
    }

    @Test(arguments: [false, true])
    mutating func `an unheard target stays inhibited while the source waits for its sender`(
        standsStill: Bool
    ) {
        missRepeatOfSource(standsStill: standsStill)
        scene.advance(to: 300)
        scene.post(["alertname": "Source"], from: 0, until: 900)
        #expect(sentOfTarget(until: 800) == [])
    }

    @Test(arguments: [false, true])
    mutating func `the target pages when the sender of the source has had its time`(standsStill: Bool) {
        missRepeatOfSource(standsStill: standsStill)
        #expect(sentOfTarget(until: 1500) == ["1430.0 +A - first notification"])
    }

    @Test(arguments: [false, true])
    mutating func `a target that is posted again pages, as in Alertmanager`(standsStill: Bool) {
        missRepeatOfSource(standsStill: standsStill)
        scene.advance(to: 260)
        scene.post(["alertname": "A"], from: 100, until: 500)
        #expect(sentOfTarget(until: 400) == ["\(standsStill ? 270 : 261).0 +A - first notification"])
    }

    @Test(arguments: [false, true])
    mutating func `the end and the next incident of a target do not wait for the source`(restartsAgain: Bool)
    {
        scene.post(["alertname": "A"], until: 9000)
        scene.advance(to: 20)
        scene.post(["alertname": "Source"], until: 260)
        scene.advance(to: 100)
        scene.restart(after: 300)
        scene.repeatEnd(of: "A", 0...410, at: 410)
        scene.fire("A", at: 500)
        if restartsAgain { scene.restart(after: 5) }
        #expect(
            sentOfTarget(until: 2000).dropFirst() == [
                "411.0 + -A all alerts resolved", "510.0 +A - first notification",
            ])
    }
}
