import AMCore
import AMText
import Testing

/// A source that a server only remembers costs no resolved notification, and frees no alert that it only remembers.
@Suite struct RememberedInhibitionTests {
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
        scene.post(["alertname": "A"], until: 500)
        scene.advance(to: 115)
        if standsStill { scene.standStill(for: 115) } else { scene.restart(after: 115) }
    }

    private mutating func sentOfTarget(until end: Double) -> [String] {
        scene.advance(to: end)
        return scene.sent.filter { !$0.contains("Source") }
    }

    @Test(arguments: [false, true])
    mutating func `a remembered target stays inhibited while the source waits for its sender`(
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
        #expect(sentOfTarget(until: 400) == ["370.0 +A - first notification"])
    }

    @Test(arguments: [false, true])
    mutating func `a target that is posted again pages, as in Alertmanager`(standsStill: Bool) {
        missRepeatOfSource(standsStill: standsStill)
        scene.advance(to: 260)
        scene.post(["alertname": "A"], from: 100, until: 500)
        #expect(sentOfTarget(until: 400) == ["270.0 +A - first notification"])
    }

    /// `A` has paged. Its end is posted once, while a source that ran out during a stop inhibits it until 700.
    private mutating func endUnderUnconfirmedSource() {
        scene.post(["alertname": "A"], until: 9000)
        scene.advance(to: 20)
        scene.post(["alertname": "Source"], until: 260)
        scene.advance(to: 100)
        scene.restart(after: 300)
        scene.repeatEnd(of: "A", 0...410, at: 410)
    }

    @Test mutating func `an end is notified when the source has run out`() {
        endUnderUnconfirmedSource()
        #expect(sentOfTarget(until: 2000).dropFirst() == ["700.0 + -A all alerts resolved"])
    }

    @Test mutating func `an end stays muted if a sender confirms the source`() {
        endUnderUnconfirmedSource()
        scene.advance(to: 500)
        scene.post(["alertname": "Source"], from: 20, until: 800)
        #expect(sentOfTarget(until: 2000).count == 1)
    }

    @Test mutating func `the next incident pages although the end was kept back`() {
        endUnderUnconfirmedSource()
        scene.advance(to: 500)
        scene.post(["alertname": "A"], until: 9000)
        #expect(sentOfTarget(until: 2000).dropFirst() == ["700.0 +A - first notification"])
    }
}
