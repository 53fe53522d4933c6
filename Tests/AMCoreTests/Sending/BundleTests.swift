import AMCore
import AMTesting
import AMText
import Testing

extension Settings {
    /// `team` is a telephone with a key, and `backup` follows after 300 seconds or a failure.
    fileprivate static func telephone(_ change: (inout IntegrationRef) -> Void = { _ in }) -> Settings {
        var settings = paced(120, steps: [.to("backup", after: 300), .to("all", after: 30, if: .failed)]) {
            ($0.kind, $0.sender, $0.sendResolved, $0.ackDuration) = ("twilio", 1, false, .hours(1))
            change(&$0)
        }
        settings.ackKeys = .simulated
        return settings
    }
}

extension Notification {
    fileprivate var groups: String { parts.map(\.names).joined() }

    /// Returns what the key press in a call sent at `sentAt` submits, or nil if it submits nothing.
    fileprivate func press(sentAt: Timestamp, in view: AlertmanagerView, at now: Timestamp) -> SilenceDraft? {
        let token = AckLink(self, sentAt: sentAt).map(AckKeys.simulated.token) ?? ""
        guard case .submit(let draft) = ButtonPress(token: token, via: .call).decide(in: view, at: now)
        else { return nil }
        return draft
    }
}

extension EngineScene {
    private var telephone: [(at: Double, notification: Notification)] {
        notifications.filter { $0.notification.integration.kind == "twilio" }
    }

    fileprivate mutating func calls(until end: Double) -> [String] {
        advance(to: end)
        return telephone.map { "\(Int($0.at)) \($0.notification.groups)" } + value.brokenInvariants()
    }

    /// Presses 1 in the last call. Returns whether there was something to acknowledge.
    @discardableResult
    fileprivate mutating func pressKey(at second: Double) -> Bool {
        advance(to: second)
        guard let (at, call) = telephone.last,
            let draft = call.press(sentAt: wall(at), in: value.view(), at: now.wall)
        else { return false }
        set(draft, at: second)
        return true
    }

    fileprivate mutating func endCall(_ result: FinalResult, at second: Double) {
        advance(to: second)
        turn(telephone.suffix(1).map { .finalStatus(FinalStatus(of: $0.notification, result, after: .zero)) })
    }

    /// The groups about which a receiver was notified.
    fileprivate mutating func told(_ receiver: String, until end: Double) -> String {
        attempts(until: end, of: "\(receiver)/webhook[0]").map { $0.split(separator: " ").last ?? "" }
            .sorted().joined()
    }
}

/// One call covers all groups that wait for the same phone.
struct BundleTests {
    @Test func `groups that are due together are one call, and those that wait are the next`() {
        var scene = EngineScene(.telephone(), firing: "A", "B")
        for (name, second) in [("C", 20.0), ("D", 60), ("E", 100)] { scene.fire(name, at: second) }
        #expect(scene.calls(until: 290) == ["10 +A+B", "130 +C+D+E"])
        #expect(scene.notifications.last?.notification.names == "+C")
        #expect(scene.disk.logEntries.keys.count { $0.integration == "twilio" } == 5)
    }

    @Test func `the key acknowledges what the call stood for, and nothing else`() {
        var scene = EngineScene(.telephone(), firing: "A", "B", "C")
        scene.fire("D", at: 11)
        scene.advance(to: 12)
        scene.post(["alertname": "B", "instance": "later"], until: 9_000)
        scene.pressKey(at: 30)
        #expect(scene.calls(until: 200).map { $0.prefix(3) } == ["10 ", "130"])
        #expect(scene.told("backup", until: 600) == "+B+B+D")
    }

    @Test(.long) func `a storm that is answered rings once an hour`() {
        var scene = EngineScene(.telephone())
        for number in 0..<30 { scene.fire("N\(number)", at: 0) }
        for hour in 0..<4 { scene.pressKey(at: 30 + 3_620 * Double(hour)) }
        #expect(scene.calls(until: 14_000).count == 4)
        #expect(scene.told("backup", until: 14_000) == "")
    }

    @Test func `the key works after a restart, and says when all is resolved`() {
        var scene = EngineScene(.telephone(), firing: "A", "B")
        scene.advance(to: 15)
        scene.restart()
        scene.resolve("A", at: 20)
        let isAcknowledged = scene.pressKey(at: 30)
        #expect(isAcknowledged)
        #expect(scene.disk.silences.count == 1)
        scene.resolve("B", at: 40)
        let isAcknowledgedAgain = scene.pressKey(at: 50)
        #expect(!isAcknowledgedAgain)
    }

    @Test func `a failure is that of all groups, and retries share their record`() {
        var scene = EngineScene(.telephone(), firing: "A", "B")
        scene.respond = { $0.receiver == "team" && $0.attempt < 4 ? .outage : .delivered(keep: nil) }
        #expect(scene.calls(until: 200) == [10, 25, 40, 55].map { "\($0) +A+B" })
        #expect(scene.told("all", until: 200) == "+A+B")
        #expect(scene.disk.logEntries.keys.count { $0.receiver == "bundle" } == 1)
    }

    @Test func `a call without a response from the service is cancelled once`() {
        var scene = EngineScene(.telephone(), firing: "A", "B")
        scene.respond = { $0.receiver == "team" ? nil : .delivered(keep: nil) }
        scene.advance(to: 290)
        let calls = scene.notifications.map(\.notification).filter { $0.receiver == "team" }.map(\.id)
        #expect(!scene.cancelled.isEmpty)
        #expect(calls.starts(with: scene.cancelled))
        #expect(scene.value.brokenInvariants() == [])
    }

    @Test func `a second account for the same number makes a call of its own`() {
        var settings = Settings.telephone { $0.destination = 1 }
        var second = settings.receivers[0].integrations[0]
        (second.index, second.sender) = (1, 2)
        settings.receivers[0].integrations.append(second)
        var scene = EngineScene(settings, firing: "A", "B")
        #expect(scene.calls(until: 200) == ["10 +A+B", "130 +A+B"])
        #expect(scene.notifications.map(\.notification.integration.index) == [0, 1])
    }

    @Test func `a call stands for at most so many groups`() {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.limits.bundle = 2
        var scene = EngineScene(.telephone(), options: options)
        for name in ["A", "B", "C"] { scene.fire(name, at: 0) }
        #expect(scene.calls(until: 200) == ["10 +A+B", "130 +C"])
        // A call for one group is no bundle.
        #expect(scene.disk.logEntries.keys.count { $0.receiver == "bundle" } == 1)
    }

    @Test func `resolved groups share a message too, which has the text of one that fires`() {
        var scene = EngineScene(.telephone { $0.sendResolved = true }, firing: "A", "B")
        for name in ["A", "B"] { scene.resolve(name, at: 20) }
        scene.fire("C", at: 30)
        #expect(scene.calls(until: 290) == ["10 +A+B", "130 +C-A-B"])
        #expect(scene.notifications.last?.notification.names == "+C")
        #expect(scene.disk.groups.count == 1)
    }

    @Test(arguments: [FinalResult.unanswered("no-answer"), .arrived])
    func `a call that nobody takes, or a mailbox, starts the step for all and is no failure of the service`(
        result: FinalResult
    ) {
        var scene = EngineScene(.telephone(), firing: "A", "B")
        scene.endCall(result, at: 40)
        #expect(scene.told("all", until: 200) == "+A+B")
        let counts = scene.value.counters.notifications[.init(integration: "twilio", receiver: "team")]
        #expect(counts?.failed == [:])
        #expect(counts?.unanswered == 1)
    }

    @Test(arguments: [true, false]) func `a call with a key press, or that asks for none, is answered`(
        hasKey: Bool
    ) {
        var scene = EngineScene(.telephone { if !hasKey { $0.ackDuration = nil } }, firing: "A", "B")
        if hasKey { scene.pressKey(at: 30) }
        scene.endCall(.arrived, at: 40)
        #expect(scene.told("all", until: 200) == "")
        #expect(scene.logs.allSatisfy { $0.level < .warn })
    }

    @Test(.long) func `one node calls, and any other takes the key`() throws {
        var scene = ClusterScene(.telephone(), count: 3)
        scene.run(to: 20)
        for name in ["A", "B", "C"] { scene.post(["alertname": name], until: 9_000, to: [0, 1, 2]) }
        scene.run(to: 40)
        scene.kill(0)
        let (at, _, call) = try #require(scene.notifications.first)
        let draft = try #require(
            call.press(sentAt: scene.wall(at), in: scene.nodes[2].value.view(), at: scene.wall(40)))
        scene.turn(2, [.setSilence(draft, scene.request())])
        scene.run(to: 900)
        #expect(scene.notifications.map(\.notification.groups) + scene.faults == ["+A+B+C"])
    }
}
