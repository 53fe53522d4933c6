import AMCore
import AMText
import Testing

private let email = "team/email[0]"

extension Settings {
    /// One group, flushed at once and then every ten seconds. `team` has a webhook and an email.
    fileprivate static func tutorial(
        interval: Int64 = 10, repeatAfter: Int64 = 36_000, steps: [EscalationStep] = [],
        _ change: (inout IntegrationRef) -> Void = { _ in }
    ) -> Settings {
        var settings = onCall(repeatAfter: repeatAfter, steps: steps).withMail
        settings.route.groupWait = .zero
        settings.route.groupInterval = .seconds(interval)
        settings.receivers[0].integrations[1].minAttemptTime = .minutes(5)
        change(&settings.receivers[0].integrations[1])
        return settings
    }
}

extension EngineScene {
    /// `A` fires, and each email hangs until `endEmail`.
    fileprivate init(slow settings: Settings) {
        self.init(settings)
        respond = { $0.integration.kind == "email" ? nil : .delivered(keep: nil) }
        fire("A", at: 0)
    }

    fileprivate var emails: [(at: Double, notification: Notification)] {
        notifications.filter { $0.notification.integration.kind == "email" }
    }

    fileprivate mutating func endEmail(
        at second: Double, _ result: DeliveryOutcome.Result = .delivered(keep: nil), retryAfter: Int64 = 0
    ) throws {
        advance(to: second)
        let id = try #require(emails.last).notification.id
        turn([
            .delivered(DeliveryOutcome(id: id, result: result, seconds: 1, retryAfter: .seconds(retryAfter)))
        ])
    }

    /// How many notifications were counted and logged as failed.
    fileprivate func failures(of kind: String = "email") -> [Int] {
        let counts = value.counters.notifications[.init(integration: kind, receiver: "team")]
        let lines = logs.count { $0.level == .error && "\($0.fields)".contains("team/\(kind)") }
        return [Int(counts?.failed.values.reduce(0, +) ?? 0), lines]
    }
}

/// Attempts that outlast the deadline of their flush.
@Suite struct SlowAttemptTests {
    @Test(arguments: [1, 10, 30] as [Int64], [12.0, 35, 299])
    func `a slow email is sent once, and is no failure`(interval: Int64, takes: Double) throws {
        var scene = EngineScene(slow: .tutorial(interval: interval))
        try scene.endEmail(at: takes)
        #expect(scene.attempts(until: 400, of: email) == ["0 +A"])
        #expect(scene.failures() == [0, 0])
        #expect(scene.cancelled == [])
    }

    @Test(arguments: [(10, 300), (7, 300), (70, 300), (300, 300), (600, 600)] as [(Int64, Int64)])
    func `an email that hangs ends after the minimum or a longer interval`(interval: Int64, end: Int64) {
        var scene = EngineScene(slow: .tutorial(interval: interval))
        #expect(scene.attempts(until: Double(end + 5), of: email) == ["0 +A", "\(end) +A"])
        #expect(scene.emails[0].notification.deadline == EngineScene.epoch.steady + .seconds(end))
        #expect(scene.cancelled == [scene.emails[0].notification.id])
        #expect(scene.failures() == [1, 1])
    }

    @Test func `a webhook gets new alerts on time while an email hangs`() {
        var scene = EngineScene(slow: .tutorial())
        scene.fire("B", at: 3)
        scene.fire("C", at: 13)
        #expect(scene.attempts(until: 60) == ["0 +A", "10 +A+B", "20 +A+B+C"])
        #expect(scene.emails.count == 1)
    }

    @Test func `a webhook that hangs beside an email fails at each deadline`() {
        var scene = EngineScene(.tutorial())
        scene.respond = { _ in nil }
        scene.fire("A", at: 0)
        scene.set(SilenceDraft("A", 25...900), at: 25)
        #expect(scene.attempts(until: 90) == ["0 +A", "10 +A", "20 +A"])
        #expect(scene.failures(of: "webhook") == [3, 3])
        #expect(scene.failures() == [0, 0])
    }

    @Test(arguments: [(10, 11), (300, 21)] as [(Int64, Int)], [0, 15] as [Int64])
    func `an attempt that continues starts the timer of a step`(times: (Int64, Int), pause: Int64) {
        let steps = [EscalationStep.to("backup", after: 1, if: .failed)]
        var scene = EngineScene(
            slow: .tutorial(interval: times.0, steps: steps) { ($0.pause, $0.sender) = (.seconds(pause), 1) })
        #expect(scene.attempts(until: 60, of: "backup/webhook[0]") == ["\(times.1) +A"])
        #expect(scene.emails.count == 1)
    }

    @Test func `a rejection is logged although its flush is replaced`() {
        var scene = EngineScene(.tutorial())
        scene.respond = {
            $0.integration.kind == "email" ? nil : .failed(text: "400", retry: false, reason: .clientError)
        }
        scene.fire("A", at: 0)
        scene.set(SilenceDraft("A", 2...900), at: 2)
        scene.turn([.reload(.tutorial(), generation: 1)])
        scene.advance(to: 3)
        #expect(scene.failures(of: "webhook") == [1, 1])
        scene.advance(to: 60)
        #expect(scene.failures(of: "webhook") == [1, 1])
    }

    @Test func `a late success cancels a step`() throws {
        var scene = EngineScene(slow: .tutorial(steps: [.to("backup", after: 60, if: .failed)]))
        try scene.endEmail(at: 12)
        #expect(scene.attempts(until: 200, of: "backup/webhook[0]") == [])
        #expect(scene.emails.count == 1)
    }

    @Test func `a shutdown cancels an attempt that was taken over`() {
        var scene = EngineScene(slow: .tutorial())
        scene.advance(to: 25)
        scene.turn([.stop])
        #expect(scene.cancelled == [scene.emails[0].notification.id])
    }

    @Test(arguments: [10, 300] as [Int64])
    func `frequent reloads neither prolong nor hide a hanging email`(interval: Int64) {
        var scene = EngineScene(slow: .tutorial(interval: interval))
        for generation in 1...90 {
            scene.advance(to: Double(generation * 7))
            scene.turn([.reload(.tutorial(interval: interval), generation: generation)])
        }
        // The second attempt belongs to the flush of the reload at 294.
        #expect(scene.attempts(until: 631, of: email) == ["0 +A", "300 +A", "594 +A"])
        #expect(scene.failures() == [2, 2])
    }

    @Test(arguments: [5.0, 15], [0, 1] as [UInt64])
    func `only a reload that changes the integration cancels its attempt`(at: Double, hash: UInt64) throws {
        var scene = EngineScene(slow: .tutorial())
        scene.advance(to: at)
        scene.turn([.reload(.tutorial { $0.settingsHash = hash }, generation: 1)])
        try scene.endEmail(at: 42)
        #expect(scene.attempts(until: 90, of: email) == ["0 +A"] + (hash == 0 ? [] : ["\(Int(at)) +A"]))
        #expect(scene.cancelled.count == Int(hash))
    }

    @Test func `a retry just before the deadline may finish`() throws {
        var scene = EngineScene(slow: .tutorial())
        try scene.endEmail(at: 8, .outage, retryAfter: 1)
        try scene.endEmail(at: 11)
        #expect(scene.attempts(until: 60, of: email) == ["0 +A", "9 +A"])
        #expect(scene.failures() == [0, 0])
    }

    @Test(arguments: [0, 3] as [Int64])
    func `a late failure is counted, and retried as soon as the service allows`(wait: Int64) throws {
        var scene = EngineScene(slow: .tutorial())
        scene.fire("B", at: 5)
        try scene.endEmail(at: 12, .outage, retryAfter: wait)
        try scene.endEmail(at: 16)
        #expect(scene.attempts(until: 60, of: email) == ["0 +A", "\(12 + wait) +A+B"])
        #expect(scene.failures() == [1, 1])
    }

    /// The number of the attempt decides how long an email waits for the greeting.
    @Test(arguments: [0, 5] as [Int64])
    func `attempts are numbered across flushes until one uses up its time`(pause: Int64) throws {
        var scene = EngineScene(slow: .tutorial { $0.pause = .seconds(pause) })
        for second in [61.0, 182] { try scene.endEmail(at: second, .outage) }
        scene.advance(to: 600)
        #expect(scene.emails.map(\.notification.attempt) == [1, 2, 3, 1])
    }

    @Test func `the repeat interval counts from a late success`() throws {
        var scene = EngineScene(slow: .tutorial(repeatAfter: 60))
        try scene.endEmail(at: 95)
        #expect(scene.attempts(until: 200, of: email) == ["0 +A", "160 +A"])
    }

    @Test func `on a route with steps too, the repeat interval counts from the end of an attempt`() throws {
        var scene = EngineScene(
            slow: .tutorial(interval: 100, repeatAfter: 150, steps: [.to("backup", after: 9_000)]))
        try scene.endEmail(at: 60)
        #expect(scene.attempts(until: 310, of: email) == ["0 +A", "300 +A"])
    }

    @Test func `one slow call for several groups rings once`() throws {
        var settings = Settings.tutorial { ($0.pause, $0.sender) = (.seconds(15), 1) }
        settings.route.groupBy = .names(["alertname"])
        settings.route.groupWait = .seconds(1)
        var scene = EngineScene(slow: settings)
        for name in ["B", "C"] { scene.fire(name, at: 0) }
        try scene.endEmail(at: 36)
        scene.advance(to: 400)
        #expect(scene.emails.map(\.notification.parts.count) == [3])
    }

    @Test(arguments: [12.0, 35])
    func `a resolution during a slow attempt follows it`(takes: Double) throws {
        var scene = EngineScene(slow: .tutorial())
        scene.resolve("A", at: 5)
        for count in [1.0, 2] { try scene.endEmail(at: count * takes) }
        #expect(scene.attempts(until: 200, of: email) == ["0 +A", "\(Int(takes)) -A"])
        #expect(scene.attempts(until: 200) == ["0 +A", "10 -A"])
        #expect(scene.value.tableSizes.groups == 0)
    }

    @Test(arguments: [12.0, 35], [false, true])
    func `an alert that resolves during a slow attempt pages when it fires again`(
        takes: Double, isMuted: Bool
    ) throws {
        var scene = EngineScene(slow: .tutorial { $0.sendResolved = false })
        if isMuted { scene.set(SilenceDraft("A", 2...50), at: 2) }
        scene.resolve("A", at: 5)
        try scene.endEmail(at: takes)
        scene.fire("A", at: 55)
        #expect(scene.attempts(until: 90, of: email) == ["0 +A", "55 +A"])
    }

    @Test func `an alert that fires again before a late success is not reported as resolved`() throws {
        var scene = EngineScene(slow: .tutorial())
        scene.resolve("A", at: 5)
        scene.fire("A", at: 11)
        try scene.endEmail(at: 12)
        #expect(scene.attempts(until: 25, of: email) == ["0 +A", "20 +A"])
    }

    /// With `hasQueue`, the webhook's queue replaces each flush before its deadline.
    @Test(arguments: [false, true], [false, true])
    func `resolved alerts leave the group although an email is always in flight`(
        sendsResolved: Bool, hasQueue: Bool
    ) throws {
        var settings = Settings.tutorial { $0.sendResolved = sendsResolved }
        if hasQueue {
            settings.receivers[0].integrations[0].pause = .seconds(1)
            settings.receivers[0].integrations[0].sender = 1
        }
        var scene = EngineScene(slow: settings)
        for step in 1...80 {
            let second = Double(step * 6) + 0.5
            if step <= 60 { scene.fire("B\(step)", at: second) }
            if (4...63).contains(step) { scene.resolve("B\(step - 3)", at: second) }
            if step % 2 == 0 { try scene.endEmail(at: second) }
        }
        #expect(scene.notifications.allSatisfy { $0.notification.alerts.count <= 13 })
        for kind in sendsResolved ? ["webhook", "email"] : ["webhook"] {
            let alerts = scene.notifications.map(\.notification).filter { $0.integration.kind == kind }
                .flatMap(\.alerts)
            #expect(Set(alerts.filter(\.isResolved).map(\.fingerprint)).count == 60)
        }
    }

    // MARK: Catching up

    @Test(arguments: [10, 300] as [Int64])
    func `the email after a slow one has the current states and mutes`(interval: Int64) throws {
        var scene = EngineScene(slow: .tutorial(interval: interval))
        for name in ["B", "C", "D"] { scene.fire(name, at: 5) }
        scene.turn([.reload(.tutorial(interval: interval), generation: 1)])
        scene.set(SilenceDraft("B", 14...900), at: 14)
        scene.resolve("C", at: 14)
        scene.fire("E", at: 15)
        try scene.endEmail(at: 19)
        #expect(scene.attempts(until: 19.5, of: email) == ["0 +A", "19 +A-C+D+E"])
    }

    @Test func `the email after a slow one waits for its pause`() throws {
        var scene = EngineScene(slow: .tutorial { $0.pause = .seconds(45) })
        scene.resolve("A", at: 5)
        try scene.endEmail(at: 19)
        #expect(scene.attempts(until: 50, of: email) == ["0 +A", "45 -A"])
    }

    @Test func `a resolution is sent although the email that catches up is rejected`() throws {
        var scene = EngineScene(slow: .tutorial())
        scene.resolve("A", at: 5)
        try scene.endEmail(at: 12)
        try scene.endEmail(at: 13, .refused)
        try scene.endEmail(at: 21)
        #expect(scene.attempts(until: 90, of: email) == ["0 +A", "12 -A", "20 -A"])
        #expect(scene.value.tableSizes.groups == 0)
    }

    @Test func `the backoff of a catch-up does not delay the next flush`() throws {
        var scene = EngineScene(slow: .tutorial())
        scene.fire("B", at: 5)
        try scene.endEmail(at: 12)
        try scene.endEmail(at: 13, .tooFast, retryAfter: 30)
        #expect(scene.attempts(until: 25, of: email) == ["0 +A", "12 +A+B", "20 +A+B"])
        #expect(scene.failures() == [1, 1])
    }

    @Test func `an attempt that fails after a reload is retried although its alert has resolved`() throws {
        var scene = EngineScene(slow: .tutorial(interval: 300))
        scene.advance(to: 2)
        scene.turn([.reload(.tutorial(interval: 300), generation: 1)])
        scene.resolve("A", at: 3)
        try scene.endEmail(at: 4, .outage, retryAfter: 1)
        #expect(scene.attempts(until: 9, of: email) == ["0 +A", "5 +A"])
        #expect(scene.emails.map(\.notification.attempt) == [1, 2])
    }

    @Test func `a page that begins when the resolution succeeds is retried although its alert has resolved`()
        throws
    {
        var scene = EngineScene(slow: .tutorial())
        try scene.endEmail(at: 1)
        scene.resolve("A", at: 5)
        scene.fire("A", at: 15)
        try scene.endEmail(at: 22)
        scene.resolve("A", at: 23)
        try scene.endEmail(at: 24, .outage, retryAfter: 1)
        #expect(scene.attempts(until: 26, of: email) == ["0 +A", "10 -A", "22 +A", "25 +A"])
    }

    // MARK: A reload that edits the integration

    private static func edit(_ scene: inout EngineScene, at second: Double, hash: UInt64 = 1) {
        scene.advance(to: second)
        var settings = scene.value.settings
        settings.receivers[0].integrations[1].settingsHash = hash
        scene.turn([.reload(settings, generation: Int(hash))])
    }

    @Test(arguments: [10, 300] as [Int64], [4.0, 15])
    func `an edited integration is paged for an alert that resolved during its attempt`(
        interval: Int64, at: Double
    ) throws {
        var scene = EngineScene(slow: .tutorial(interval: interval))
        scene.resolve("A", at: 2)
        Self.edit(&scene, at: at)
        Self.edit(&scene, at: at + 1, hash: 2)
        try scene.endEmail(at: 27)
        try scene.endEmail(at: 28)
        #expect(
            scene.attempts(until: 700, of: email) == ["0 +A", "\(Int(at)) +A", "\(Int(at) + 1) +A", "27 -A"])
        #expect(scene.attempts(until: 700).map { $0.suffix(2) } == ["+A", "-A"])
        #expect(scene.value.tableSizes.groups == 0)
    }

    @Test func `the page of a catch-up is sent again after an edit although its alert has resolved`() throws {
        var scene = EngineScene(slow: .tutorial())
        scene.fire("B", at: 5)
        try scene.endEmail(at: 12)
        scene.resolve("B", at: 13)
        Self.edit(&scene, at: 14)
        #expect(scene.attempts(until: 15, of: email) == ["0 +A", "12 +A+B", "14 +A+B"])
    }

    @Test func `an interrupted page waits for its pause`() throws {
        var scene = EngineScene(slow: .tutorial { $0.pause = .seconds(25) })
        scene.resolve("A", at: 2)
        Self.edit(&scene, at: 4)
        try scene.endEmail(at: 26)
        #expect(scene.attempts(until: 55, of: email) == ["0 +A", "25 +A", "50 -A"])
    }

    @Test func `the flush after an edit has the alerts that joined, and none that is silenced`() {
        var scene = EngineScene(.tutorial(interval: 300))
        scene.respond = { _ in nil }
        scene.restart(dispatchAfter: 1)
        for name in ["A", "B", "C"] { scene.fire(name, at: 0) }
        for name in ["A", "B"] { scene.resolve(name, at: 2) }
        for name in ["B", "C"] { scene.set(SilenceDraft(name, 3...900), at: 3) }
        scene.fire("D", at: 3)
        Self.edit(&scene, at: 4)
        #expect(scene.attempts(until: 9, of: email) == ["1 +A+B+C", "4 +A+D"])
    }

    @Test func `an edit does not page again for an alert that the receiver knew`() throws {
        var scene = EngineScene(slow: .tutorial())
        try scene.endEmail(at: 1)
        scene.fire("B", at: 5)
        scene.resolve("A", at: 12)
        Self.edit(&scene, at: 14)
        #expect(scene.attempts(until: 15, of: email) == ["0 +A", "10 +A+B", "14 -A+B"])
    }

    @Test(arguments: [0, 5] as [Int64])
    func `an interrupted page is given up like any other`(pause: Int64) {
        var scene = EngineScene(slow: .tutorial { $0.pause = .seconds(pause) })
        scene.resolve("A", at: 2)
        scene.respond = { $0.integration.kind == "email" ? .outage : .delivered(keep: nil) }
        Self.edit(&scene, at: 4)
        scene.advance(to: 100)
        #expect(scene.emails.count > 1)
        #expect(scene.emails.filter { $0.at > 15 && $0.notification.names == "+A" }.isEmpty)
    }

    // MARK: Two nodes

    /// `A` fires at 20. `takes` has the duration of an email for each node.
    private static func cluster(_ settings: Settings, takes: [Int64]) -> SharingNetwork {
        var network = SharingNetwork(settings: settings)
        for name in ["alpha", "bravo"] { network.add(name) }
        network.responseMilliseconds = { $1.integration.kind == "email" ? takes[$0] * 1000 : 10 }
        network.run(to: 20)
        for node in 0..<2 { network.post("A", to: node, from: 20, until: 9000) }
        return network
    }

    private static func emails(_ network: inout SharingNetwork, until end: Double) -> [String] {
        network.run(to: end)
        return network.sent.filter { $0.notification.integration.kind == "email" }
            .map { "\(Int($0.seconds)) \($0.notification.names) by \($0.node)" }
    }

    @Test(arguments: [1, 10] as [Int64], [[12, 12], [35, 35], [9000, 1]] as [[Int64]])
    func `the second node sends only if the first takes longer than the peer timeout`(
        interval: Int64, takes: [Int64]
    ) {
        var network = Self.cluster(.tutorial(interval: interval), takes: takes)
        #expect(Self.emails(&network, until: 200) == ["20 +A by 0"] + (takes[0] > 15 ? ["35 +A by 1"] : []))
    }

    /// The second node's email ends at 62. It must not send `B` before the first node has had its time.
    @Test func `a catch-up waits for the node's position`() {
        var network = Self.cluster(.tutorial(interval: 300), takes: [20, 27])
        network.run(to: 36)
        for node in 0..<2 { network.reload(node, .tutorial(interval: 300)) }
        network.run(to: 50)
        for node in 0..<2 { network.post("B", to: node, from: 50, until: 9000) }
        #expect(Self.emails(&network, until: 90) == ["20 +A by 0", "35 +A by 1", "77 +A+B by 1"])
    }

    /// The second node's email is confirmed at 165, while the first node's new group waits until 180.
    @Test(arguments: [false, true])
    func `a late success does not undo the resolution that a peer has sent`(sendsResolved: Bool) {
        var settings = Settings.tutorial { $0.sendResolved = sendsResolved }
        settings.route.groupWait = .seconds(30)
        var network = Self.cluster(settings, takes: [20, 100])
        network.run(to: 75)
        for node in 0..<2 { network.post("A", to: node, from: 20, until: 75) }
        let before = Self.emails(&network, until: 150)
        #expect(before == ["50 +A by 0", "65 +A by 1"] + (sendsResolved ? ["80 -A by 0"] : []))
        for node in 0..<2 { network.post("A", to: node, from: 150, until: 9000) }
        #expect(Self.emails(&network, until: 190).contains("180 +A by 0"))
    }

    /// With 24 s, the second node's attempt ends 11 s before a deadline, which cuts off its catch-up.
    @Test(arguments: [[12, 12], [24, 24], [35, 35], [60, 1]] as [[Int64]])
    func `a recurrence after late successes pages, and nothing counts as failed`(takes: [Int64]) {
        var network = Self.cluster(.tutorial { $0.sendResolved = false }, takes: takes)
        network.run(to: 25)
        for node in 0..<2 { network.post("A", to: node, from: 20, until: 25) }
        let before = Self.emails(&network, until: 150)
        #expect(before.count == (takes[0] > 15 ? 2 : 1))
        for node in 0..<2 { network.post("A", to: node, from: 150, until: 9000) }
        #expect(Self.emails(&network, until: 160) == before + ["150 +A by 0"])
        #expect(network.nodes.flatMap(\.logs).filter { $0.level == .error }.map(\.message) == [])
    }
}
