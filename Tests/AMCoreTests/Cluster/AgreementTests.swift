import AMCore
import AMGossip
import AMTesting
import AMText
import Testing

/// Three nodes agree on every kind of state that they share. The periodic repairs are the push/pull of silences
/// and log entries, and the comparison of alerts.
struct AgreementTests {
    /// The time between two steps, in seconds. No flush is due at the end of a step.
    private static let pause = 2.5

    private static func settled(_ kind: SharedStateKind, repairsEvery seconds: Int64) -> ClusterScene {
        var scene = ClusterScene(kind.settings, count: 3) { _, options in
            options.cluster?.sharesAlerts = true
            options.cluster?.settleTimeout = .zero
            options.cluster?.peerTimeout = .milliseconds(500)
            options.cluster?.gossip.pushPullInterval = .seconds(seconds)
            options.limits.sharing.heartbeat = .seconds(seconds)
            options.limits.sharing.unreachableAfter = .seconds(25 + 2 * seconds)
            options.limits.sharing.offerRound = .milliseconds(500)
        }
        scene.run(to: 5)
        return scene
    }

    /// The first node and the others follow different rules when they share alerts.
    @Test(arguments: SharedStateKind.allCases, [0, 2])
    func `without loss, nodes agree before any periodic repair`(kind: SharedStateKind, node: Int) throws {
        var scene = Self.settled(kind, repairsEvery: 3_600)
        for step in kind.script.steps {
            try step(&scene, node)
            scene.run(to: scene.seconds + Self.pause)
            Self.expectAgreement(in: scene)
        }
        Self.expectResult(of: kind, in: scene)
    }

    @Test(.long, arguments: SharedStateKind.allCases, [1, 2])
    func `with lost, repeated and reordered messages, nodes agree after the repair`(
        kind: SharedStateKind, lossOneIn: Int
    ) throws {
        var scene = Self.settled(kind, repairsEvery: 3)
        (scene.lossOneIn, scene.streamLossOneIn) = (lossOneIn, lossOneIn)
        (scene.latency, scene.repeatDelay) = (300_000_000, 4_000_000_000)
        for step in kind.script.steps {
            try step(&scene, 1)
            scene.run(to: scene.seconds + Self.pause)
        }
        (scene.lossOneIn, scene.streamLossOneIn, scene.latency, scene.repeatDelay) = (0, 0, 1_000_000, nil)
        scene.run(to: scene.seconds + 15)
        Self.expectAgreement(in: scene)
        Self.expectResult(of: kind, in: scene)
    }

    private static func expectAgreement(in scene: ClusterScene) {
        let first = SharedState(of: 0, in: scene)
        for node in 1...2 {
            let other = SharedState(of: node, in: scene)
            #expect(other.alerts == first.alerts, "at \(scene.seconds)")
            #expect(other.silences == first.silences, "at \(scene.seconds)")
            #expect(other.log == first.log, "at \(scene.seconds)")
        }
    }

    /// Nodes would also agree if all had lost the change.
    private static func expectResult(of kind: SharedStateKind, in scene: ClusterScene) {
        let (summary, result) = (SharedState(of: 0, in: scene).summary, kind.script.result)
        #expect(summary.contains { $0.contains(result) }, "\(summary)")
    }
}

/// What one node has of the state that all nodes share.
private struct SharedState {
    /// The firing alerts, without their `endsAt`, because a refresh that can wait is known to one node only.
    var alerts: [String] = []
    let silences: [String: Silence]
    let log: [LogKey: LogEntry]
    private let now: Timestamp

    init(of node: Int, in scene: ClusterScene) {
        let (view, disk, now) = (
            scene.nodes[node].value.view(), scene.nodes[node].disk, scene.wall(scene.seconds)
        )
        (silences, log, self.now) = (disk.silences, disk.logEntries, now)
        for slot in view.alerts.indices {
            guard let alert = view.alerts[slot], !alert.times.isResolved(at: now) else { continue }
            alerts.append(
                "\(alert.fingerprint) \(alert.times.startsAt) \(alert.annotationsAndURL.annotations)")
        }
        alerts.sort()
    }

    var summary: [String] {
        let muting: [String] = silences.values.map {
            "\($0.comment) \($0.annotations) \($0.endsAt <= now ? "expired" : "active")"
        }
        let logged: [String] = log.values.map {
            "\($0.key.groupKey) \($0.key.integration), \($0.firing.count) firing"
        }
        return alerts + muting + logged
    }
}
