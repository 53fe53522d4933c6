import AMCore
import AMGossip
import AMTesting
import AMText
import Testing

/// What a retry sends when its alerts have changed since the flush began.
struct RetryTests {
    private static let settings = Settings.simple(wait: 30, interval: 300, groupBy: .names([]))
    private static let outage = DeliveryOutcome.Result.failed(text: "503", retry: true, reason: .serverError)

    /// The messages that a receiver accepts, which is down from 40 to 160.
    private static func accepted(_ scene: ClusterScene) -> [String] {
        scene.notifications.filter { !(40..<160).contains($0.at) }.map(\.notification.names)
    }

    @Test(.long, arguments: [1, 3], [false, true])
    func `a page is retried although its alert has resolved`(nodes: Int, sharesAlerts: Bool) {
        var scene = ClusterScene(Self.settings, count: nodes) { $1.cluster?.sharesAlerts = sharesAlerts }
        scene.respond = { _, _, second in (40..<160).contains(second) ? Self.outage : .delivered(keep: nil) }
        for (second, end) in [(20.0, 9000.0), (60, 60)] {
            scene.run(to: second)
            scene.post(["alertname": "A"], from: 20, until: end, to: Array(0..<nodes))
        }
        scene.run(to: 700)
        #expect(Self.accepted(scene) == ["+A", "-A"])
    }

    @Test func `a page is withdrawn when a peer has reported its alert as resolved`() {
        var scene = EngineScene(Self.settings, firing: "A")
        scene.respond = { _ in Self.outage }
        scene.resolve("A", at: 60)
        scene.advance(to: 70)
        scene.turn([.log(scene.entry(at: 70, resolved: "A"))])
        #expect(scene.pages(until: 700, after: 70) == [])
    }

    @Test func `a page is not withdrawn when a peer has reported another alert`() {
        var scene = EngineScene(Self.settings, firing: "A")
        scene.respond = { _ in Self.outage }
        scene.resolve("A", at: 35)
        scene.turn([.log(scene.entry(at: 35, resolved: "B"))])
        (scene.notifications, scene.respond) = ([], { _ in .delivered(keep: nil) })
        scene.advance(to: 60)
        #expect(scene.notifications.map(\.notification.names) == ["+A"])
    }

    /// The alert expires during a stop, before its first flush.
    @Test(arguments: [20.1, 9000])
    func `an owed page is retried although its alert resolves, and loses its mark if it is confirmed`(
        endsAt: Double
    ) {
        var scene = EngineScene(.simple(wait: 10, interval: 300))
        scene.post(["alertname": "A"], until: 5)
        scene.respond = { _ in Self.outage }
        scene.restart(after: 20)
        scene.advance(to: 20.1)
        #expect(scene.notifications.last?.notification.alerts.map(\.isUnconfirmed) == [true])
        (scene.notifications, scene.respond) = ([], { _ in .delivered(keep: nil) })
        scene.post(["alertname": "A"], from: 0, until: endsAt)
        scene.advance(to: 40)
        let page = scene.notifications.first?.notification
        #expect(page?.names == "+A" && page?.alerts.first?.isUnconfirmed == (endsAt < 9000))
    }

    @Test func `an alert that fires again while its resolution is in flight pages`() throws {
        var scene = EngineScene(hangingMail: .slowMail())
        try scene.answerMail(at: 1)
        scene.resolve("A", at: 5)
        scene.fire("A", at: 11)
        try scene.answerMail(at: 12)
        #expect(scene.mailAttempts(until: 25) == ["0 +A", "10 -A", "20 +A"])
    }

    @Test func `the resolution of the previous incident withdraws no page`() {
        var scene = EngineScene(Self.settings, firing: "A")
        scene.resolve("A", at: 60)
        scene.fire("A", at: 400)
        scene.respond = { _ in Self.outage }
        scene.resolve("A", at: 440)
        scene.advance(to: 500)
        scene.respond = { _ in .delivered(keep: nil) }
        scene.advance(to: 900)
        #expect(scene.notifications.filter { $0.at > 500 }.map(\.notification.names) == ["+A", "-A"])
    }

    @Test func `a retry does not report an alert as resolved that fires again`() {
        var scene = EngineScene(Self.settings, firing: "A")
        scene.resolve("A", at: 60)
        scene.respond = { _ in Self.outage }
        scene.fire("A", at: 400)
        #expect(!scene.pages(until: 900, after: 400).contains { $0.contains("-A") })
    }

    /// A random story of posts, silences and outages of the receiver.
    private static func play(seed: UInt64, isClustered: Bool) -> [String] {
        var random = SeededRandom(seed: seed)
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        if isClustered {
            let gossip = GossipSettings(name: NodeName("a"), advertised: ClusterScene.endpoint(0))
            options.cluster = ClusterSettings(gossip: gossip, peers: [])
        }
        var settings = Settings.simple(
            wait: 5, interval: 20, repeatAfter: 200, groupBy: .names([]), sendResolved: seed % 3 > 0)
        if seed % 2 == 0 { settings.route.escalation = [.to("team", after: 90)] }
        var scene = EngineScene(settings, options: options)
        var outages: [Range<Double>] = []
        scene.turn([.wake])
        for step in 1...20 {
            let (second, name) = (
                Double(step) * 20 + 0.5, ["A", "B", "C"].randomElement(using: &random) ?? "A"
            )
            scene.advance(to: second)
            switch Int.random(in: 0..<8, using: &random) {
            case 0...2: scene.post(["alertname": name], until: second + 120)
            case 3...4: scene.resolve(name, at: second)
            case 5: scene.set(SilenceDraft(name, Int64(second)...Int64(second) + 50), at: second)
            default:
                outages.append(second..<second + 8)
                scene.post(["alertname": name], until: second + 120)
                scene.respond = { _ in Self.outage }
                scene.resolve(name, at: second + 7)
                scene.advance(to: second + 8)
                scene.respond = { _ in .delivered(keep: nil) }
            }
        }
        scene.advance(to: 700)
        return scene.notifications.filter { sent in !outages.contains { $0.contains(sent.at) } }
            .map(\.notification.page)
    }

    @Test(.long, arguments: UInt64(1)...24)
    func `a single node sends the same notifications with clustering on and off`(seed: UInt64) {
        let alone = Self.play(seed: seed, isClustered: false)
        #expect(!alone.isEmpty)
        #expect(Self.play(seed: seed, isClustered: true) == alone)
    }
}
