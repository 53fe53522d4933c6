import AMCore
import AMGossip
import AMTesting
import AMText
import Testing

/// When a node that has never seen the alerts of an acknowledgement or a silence may end it.
struct UnseenAlertTests {
    private static let untilResolved: LabelSet = ["amserver_until_resolved": "1m"]
    private static let kinds = [SilenceDraft.acknowledging, untilResolved]

    private static func settings(file: UInt64) -> Settings {
        var settings = Settings.onCall()
        settings.contentHash = file
        return settings
    }

    /// The second at which the only silence ends, according to each running node that has it.
    private static func ends(_ scene: ClusterScene) -> Set<Int> {
        let silences = scene.nodes.filter(\.isUp).flatMap(\.disk.silences.values)
        return Set(silences.map { Int(($0.endsAt - scene.wall(0)).inSeconds) })
    }

    private static func isEnded(_ scene: ClusterScene, within span: ClosedRange<Int>) -> Bool {
        ends(scene).count == 1 && ends(scene).allSatisfy(span.contains)
    }

    // MARK: The alert fires on a node that does not share it

    enum Obstacle: CaseIterable {
        case stranger, senderDoesNotShare, observerDoesNotShare, strangerThatDoesNotShare, messagesAreLost
    }

    /// `b` has an alert that `a` does not get, and silences it at second 40.
    private static func scene(_ obstacle: Obstacle, _ annotations: LabelSet) -> ClusterScene {
        var scene = ClusterScene(settings(file: 1))
        scene.add(peers: [1]) { $0.cluster?.sharesAlerts = obstacle != .observerDoesNotShare }
        scene.run(to: 5)
        if [.stranger, .strangerThatDoesNotShare].contains(obstacle) { scene.settings = settings(file: 2) }
        if obstacle == .messagesAreLost { scene.unheard = [1] }
        scene.add(peers: []) {
            $0.cluster?.sharesAlerts = ![.senderDoesNotShare, .strangerThatDoesNotShare].contains(obstacle)
        }
        scene.run(to: 25)
        scene.post(["alertname": "A"], until: 9_000, to: [1])
        scene.run(to: 40)
        scene.turn(1, [.setSilence(SilenceDraft("A", 40...5_000, annotations), scene.request())])
        return scene
    }

    @Test(arguments: Obstacle.allCases, kinds)
    func `only the node that has the alert ends its silence`(obstacle: Obstacle, annotations: LabelSet) {
        var scene = Self.scene(obstacle, annotations)
        scene.run(to: 300)
        #expect(scene.nodes[0].disk.alerts.isEmpty && scene.nodes[0].disk.silences.count == 1)
        #expect(Self.ends(scene) == [5_000])
        scene.post(["alertname": "A"], from: 25, until: 300, to: [1])
        scene.run(to: 520)
        // The review may come a minute after the alert's end, and the resend window follows.
        #expect(Self.isEnded(scene, within: 435...510), "\(Self.ends(scene))")
        #expect(scene.faults == [])
    }

    @Test(arguments: [false, true]) func `a stranger that restarts keeps its silence`(isKilled: Bool) {
        var scene = Self.scene(.stranger, Self.untilResolved)
        scene.run(to: 200)
        if isKilled { scene.kill(1) } else { scene.stop(1) }
        scene.run(to: 300)
        scene.restart(1)
        scene.run(to: 400)
        #expect(Self.ends(scene) == [5_000])
    }

    @Test func `a member whose messages arrive again must share for the whole window`() {
        var scene = Self.forgetful(Self.untilResolved)
        scene.unheard = [1]
        scene.run(to: 200)
        scene.unheard = []
        // Only `a` has missed messages, so keep `b` from ending the silence.
        scene.turn(1, [.journal(failure: "full")])
        scene.run(to: 400)
        let end = scene.nodes[0].disk.silences.values.map { ($0.endsAt - scene.wall(0)).inSeconds }
        #expect(end.map((325...365).contains) == [true], "\(end)")
    }

    // MARK: The alert is over, and no node remembers it

    /// Two nodes that share alerts. The silenced alert is resolved at second 60, and the nodes are replaced at
    /// 70 and 90.
    private static func forgetful(_ annotations: LabelSet) -> ClusterScene {
        var scene = ClusterScene(settings(file: 1), count: 2) { $1.cluster?.sharesAlerts = true }
        scene.run(to: 20)
        scene.post(["alertname": "A"], until: 9_000, to: [0, 1])
        scene.run(to: 40)
        scene.turn(0, [.setSilence(SilenceDraft("A", 40...5_000, annotations), scene.request())])
        scene.run(to: 60)
        scene.post(["alertname": "A"], from: 20, until: 60, to: [0, 1])
        for node in 0..<2 {
            scene.run(to: scene.seconds + 10)
            scene.replace(node)
            scene.run(to: scene.seconds + 10)
        }
        #expect(scene.nodes.allSatisfy { $0.disk.alerts.isEmpty && $0.disk.silences.count == 1 })
        return scene
    }

    /// Adds a shadow. Under a name without the prefix of shadows, its peers take it for an Alertmanager.
    private static func addShadow(named name: String, to scene: inout ClusterScene) {
        scene.add(peers: [0, 1]) {
            $0.shadow = ShadowOptions(warmUp: .zero)
            $0.cluster?.gossip = GossipSettings(name: NodeName(name), advertised: ClusterScene.endpoint(2))
        }
    }

    @Test(arguments: kinds, [false, true])
    func `nodes that all share end the silence, also beside a shadow`(annotations: LabelSet, hasShadow: Bool)
    {
        var scene = Self.forgetful(annotations)
        if hasShadow { Self.addShadow(named: ShadowOptions.namePrefix + "c", to: &scene) }
        scene.run(to: 300)
        #expect(Self.isEnded(scene, within: 205...230), "\(Self.ends(scene))")
    }

    @Test(arguments: kinds) func `a new member must share for the whole window`(annotations: LabelSet) {
        var scene = Self.forgetful(annotations)
        scene.run(to: 180)
        scene.add(peers: [0, 1]) { $0.cluster?.sharesAlerts = true }
        scene.run(to: 400)
        #expect(Self.isEnded(scene, within: 315...340), "\(Self.ends(scene))")
    }

    @Test(arguments: [false, true])
    func `the silence ends a window after the last member that does not share has left`(isAlertmanager: Bool)
    {
        var scene = Self.forgetful(Self.untilResolved)
        if isAlertmanager { Self.addShadow(named: "c", to: &scene) } else { scene.add(peers: [0, 1]) }
        scene.run(to: 300)
        #expect(Self.ends(scene) == [5_000])
        scene.stop(2)
        scene.run(to: 500)
        #expect(Self.isEnded(scene, within: 435...460), "\(Self.ends(scene))")
    }
}
