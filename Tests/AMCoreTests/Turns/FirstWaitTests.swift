import AMCore
import AMTesting
import AMText
import Testing

/// After a restart or a reload, a group pages no later than the new group that Alertmanager would make.
@Suite struct FirstWaitTests {
    private static let settings = Settings.simple(
        wait: 30, interval: 300, repeatAfter: 14_400, groupBy: .names([]))

    /// A has paged at 30, and the next flush is due at 330.
    private var scene = EngineScene(settings, firing: "A")

    init() { scene.advance(to: 40) }

    private mutating func reload(at second: Double, _ change: (inout Settings) -> Void = { _ in }) {
        scene.advance(to: second)
        var settings = scene.value.settings
        change(&settings)
        scene.turn([.reload(settings, generation: scene.value.generation + 1)])
    }

    private mutating func pages() -> [String] { scene.pages(until: 1000, after: 30) }

    // MARK: Starts

    @Test(arguments: [50, 340, 700])
    mutating func `a new alert that is the first post after a start pages after group_wait`(second: Int) {
        scene.restart(after: 5)
        scene.fire("B", at: Double(second))
        #expect(pages() == ["\(second + 30) team +A+B new alerts added"])
    }

    @Test mutating func `a first post with old alerts is flushed at once, and the interval counts from then`()
    {
        scene.restart(after: 60)
        scene.post(["alertname": "A"], from: 0, until: 9000)
        scene.post(["alertname": "B"], from: 90, until: 9000)
        scene.fire("C", at: 110)
        #expect(pages() == ["101 team +A+B new alerts added", "401 team +A+B+C new alerts added"])
    }

    /// Prometheus has restarted too, and posts the old alert with a new start.
    @Test(arguments: [100.0, 200])
    mutating func `the first post after a start waits by the start that it posts`(second: Double) {
        scene.restart(after: 60)
        scene.fire("A", at: second)
        scene.fire("B", at: second + 20)
        #expect(pages() == ["\(Int(second) + 30) team +A+B new alerts added"])
    }

    @Test(.long, arguments: [[0, 1, 2], [2, 1, 0]])
    func `the copy of a peer does not cut the wait of the first post short`(order: [Int]) {
        var scene = ClusterScene(Self.settings, count: 3) { $1.cluster?.sharesAlerts = true }
        scene.run(to: 20)
        scene.post(["alertname": "A"], until: 260, to: order)
        scene.run(to: 100)
        for node in order { scene.restart(node) }
        for (node, second) in zip(order, [200.0, 201, 202]) {
            scene.run(to: second)
            scene.post(["alertname": "A"], from: 200, until: 9000, to: [node])
        }
        scene.run(to: 220)
        scene.post(["alertname": "B"], until: 9000, to: order)
        scene.run(to: 240)
        #expect(scene.notifications.map(\.notification.names) == ["+A", "+A+B"])
    }

    /// Only the second node has the alerts. Its stored flush begins at 350, and its first wait ends at 360.
    @Test(.long) func `an alert that ends the first wait still waits for the nodes before this one`() {
        var scene = ClusterScene(Self.settings, count: 2)
        for (second, name) in [(20.0, "A"), (330, "B"), (355, "C")] {
            scene.run(to: second)
            scene.post(["alertname": name], until: 9000, to: [1])
            guard name == "A" else { continue }
            scene.run(to: 100)
            scene.restart(1)
        }
        scene.run(to: 400)
        #expect(
            scene.notifications.map { "\(Int($0.at)) \($0.notification.names)" } == [
                "65 +A", "365 +A+B", "380 +A+B+C",
            ])
    }

    /// The third node's stored flush waits from 350 to 380. Its first wait ends at 370.
    @Test(.long, arguments: [(true, false, 395), (true, true, 396), (false, true, 411)])
    func `such an alert waits although a node leaves, but not for another integration that fails`(
        nodeLeaves: Bool, mailFails: Bool, sentAt: Int
    ) {
        var scene = ClusterScene(Self.settings.withMail, count: 3)
        scene.respond = { _, sent, second in
            mailFails && second > 300 && sent.integration.kind == "email" ? .outage : .delivered(keep: nil)
        }
        scene.run(to: 20)
        scene.post(["alertname": "A"], until: 9000, to: [2])
        scene.run(to: 100)
        scene.restart(2)
        for (second, name) in [(340.0, "B"), (355, "C")] {
            scene.run(to: second)
            scene.post(["alertname": name], until: 9000, to: [2])
        }
        if nodeLeaves { scene.turn(0, [.stop]) }
        scene.run(to: 420)
        let webhooks = scene.notifications.filter { $0.notification.integration.kind == "webhook" }
        let sent = webhooks.map { "\(Int($0.at)) \($0.notification.names)" }
        #expect(sent == ["80 +A", "380 +A+B", "\(sentAt) +A+B+C"])
    }

    /// The new node has the log and no alerts, so it keeps the group of the resolved alert for the resend window.
    @Test(arguments: [false, true], ["B", "C"])
    func `a group with only resolved alerts does not delay a new one`(sendResolved: Bool, name: String) {
        let settings = Settings.simple(
            wait: 30, interval: 300, repeatAfter: 14_400, groupBy: .names([]), sendResolved: sendResolved)
        var scene = EngineScene(settings, firing: "A")
        scene.advance(to: 100)
        (scene.disk.alerts, scene.disk.groups, scene.disk.aliveAt) = ([:], [:], nil)
        scene.restart()
        scene.repeatEnd(of: "B", 0...90, at: 110)
        scene.fire(name, at: 150)
        #expect(scene.pages(until: 1000, after: 100).map { $0.prefix(3) } == ["180"])
    }

    /// The group keeps `A`, because each email about its resolution hangs until its deadline.
    @Test func `a repeated resolution leaves group_wait to the next alert`() {
        var scene = EngineScene(Self.settings.withMail, firing: "A")
        scene.resolve("A", at: 50)
        scene.respond = { $0.integration.kind == "email" ? nil : .delivered(keep: nil) }
        scene.repeatEnd(of: "A", 0...50, at: 640)
        scene.fire("B", at: 650)
        #expect(scene.attempts(until: 700) == ["30 +A", "330 -A", "680 -A+B"])
    }

    @Test mutating func `a stored flush that is sooner takes place, and does not delay the next alert`() {
        scene.restart(after: 5)
        scene.fire("B", at: 320)
        scene.fire("C", at: 340)
        #expect(pages() == ["330 team +A+B new alerts added", "350 team +A+B+C new alerts added"])
    }

    @Test mutating func `the restarted timer outlasts another start`() {
        scene.restart(after: 5)
        scene.fire("B", at: 50)
        scene.restart(after: 5)
        #expect(pages() == ["80 team +A+B new alerts added"])
    }

    @Test
    mutating func `beside an alert that was posted once before the start, each incident has group_wait`() {
        scene.restart(after: 5)
        scene.fire("B", at: 50)
        scene.resolve("B", at: 100)
        scene.fire("C", at: 400)
        #expect(
            pages().suffix(2) == ["380 team +A-B some alerts resolved", "430 team +A+C new alerts added"])
    }

    @Test mutating func `a standstill leaves the timer of a firing group alone`() {
        scene.standStill(for: 60)
        scene.fire("B", at: 110)
        #expect(pages() == ["330 team +A+B new alerts added"])
    }

    @Test func `the retries of a restored flush do not keep a new alert from the other integrations`() {
        var settings = Self.settings
        settings.receivers[0].integrations.append(IntegrationRef(kind: "slack", index: 0, sendResolved: true))
        var scene = EngineScene(settings, firing: "A")
        scene.respond = {
            $0.integration.kind == "slack"
                ? .failed(text: "503", retry: true, reason: .serverError) : .delivered(keep: nil)
        }
        scene.advance(to: 40)
        scene.restart(after: 5)
        scene.fire("B", at: 60)
        #expect(scene.pages(until: 400).filter { $0.hasSuffix("added") } == ["90 team +A+B new alerts added"])
    }

    // MARK: Reloads

    @Test mutating func `an alert that waits for the interval pages at a reload, and only once`() {
        scene.fire("B", at: 50)
        for second in [60.0, 61, 200] { reload(at: second) }
        #expect(pages() == ["60 team +A+B new alerts added"])
    }

    @Test mutating func `an alert that a reload routes into a notified group pages at once`() throws {
        var child = Self.settings.route
        (child.receiver, child.matchers) = (
            "nobody", [try Matcher(name: "alertname", op: .equal, value: "B")]
        )
        reload(at: 40) {
            ($0.route.children, $0.receivers) = ([child], $0.receivers + [Receiver(name: "nobody")])
        }
        scene.fire("B", at: 50)
        reload(at: 100) { $0.route.children = [] }
        #expect(pages() == ["100 team +A+B new alerts added"])
    }

    @Test
    mutating func `a reload ends a waiting retry, and the next attempt has the alerts that joined meanwhile`()
    {
        scene.respond = { _ in .failed(text: "503", retry: true, reason: .serverError) }
        scene.fire("B", at: 50)
        scene.fire("C", at: 450)
        scene.advance(to: 500)
        scene.respond = { _ in .delivered(keep: nil) }
        reload(at: 500)
        #expect(scene.pages(until: 1000, after: 499.99) == ["500 team +A+B+C new alerts added"])
    }

    @Test mutating func `a reload ends the retries of a group that it has emptied`() {
        scene.respond = { _ in .failed(text: "503", retry: true, reason: .serverError) }
        scene.fire("B", at: 50)
        reload(at: 400) {
            $0.route.children = [Route(receiver: "nobody")]
            $0.receivers.append(Receiver(name: "nobody"))
        }
        #expect(scene.pages(until: 1000, after: 400) == [])
        #expect(scene.disk.groups.count == 1)
    }

    /// The request for B begins at 330, and gets no response.
    private mutating func hang() -> DeliveryID {
        scene.respond = { _ in nil }
        scene.fire("B", at: 50)
        scene.advance(to: 331)
        scene.respond = { _ in .delivered(keep: nil) }
        return scene.notifications[1].notification.id
    }

    @Test(arguments: [0, 1], [1, nil] as [UInt64?])
    mutating func `a reload gives up a request whose integration has changed`(pause: Int64, hash: UInt64?) {
        reload(at: 40) {
            $0.receivers[0].integrations[0].pause = .seconds(pause)
            $0.receivers[0].integrations[0].settingsHash = hash
        }
        scene.respond = { _ in nil }
        scene.fire("B", at: 50)
        scene.advance(to: 345)
        scene.respond = { _ in .delivered(keep: nil) }
        reload(at: 350) { $0.receivers[0].integrations[0].settingsHash = hash.map { $0 + 1 } }
        #expect(pages() == ["340 team +A+B new alerts added", "350 team +A+B new alerts added"])
        #expect(scene.cancelled == [scene.notifications[1].notification.id])
    }

    @Test(arguments: [false, true])
    mutating func `a request to an unchanged integration finishes, and what joined meanwhile follows it`(
        isRejected: Bool
    ) {
        let id = hang()
        scene.fire("C", at: 332)
        reload(at: 333)
        scene.advance(to: 335)
        let result: DeliveryOutcome.Result =
            isRejected ? .failed(text: "400", retry: false, reason: .clientError) : .delivered(keep: nil)
        scene.turn([.delivered(DeliveryOutcome(id: id, result: result, seconds: 5))])
        #expect(pages() == ["330 team +A+B new alerts added", "335 team +A+B+C new alerts added"])
        #expect(scene.cancelled == [])
    }

    @Test mutating func `an added integration does not wait for the request of another`() {
        _ = hang()
        reload(at: 340) {
            $0.receivers[0].integrations.append(IntegrationRef(kind: "slack", index: 0, sendResolved: true))
        }
        #expect(scene.pages(until: 600, after: 330) == ["340 team +A+B first notification"])
    }

    @Test mutating func `frequent reloads do not keep a hung request beyond its deadline`() {
        let id = hang()
        for second in stride(from: 400.0, to: 1000, by: 100) { reload(at: second) }
        #expect(pages() == ["330 team +A+B new alerts added", "630 team +A+B new alerts added"])
        #expect(scene.cancelled == [id])
    }

    @Test func `steps keep their clock over reloads`() {
        let settings = Settings.onCall(steps: [.to("backup", after: 400)])
        var scene = EngineScene(settings, firing: "A")
        for second in [50, 300, 405] {
            scene.advance(to: Double(second))
            scene.turn([.reload(settings, generation: second)])
        }
        #expect(scene.pages(until: 1000) == ["410 backup +A not acknowledged"])
    }
}
