import AMCore
import AMSimulation
import AMTesting
import Testing

@Suite struct SeedTests {
    @Test(
        .long,
        arguments: [(30_000, 40, 1.0, 1), (31_000, 20, 4.0, 1), (32_000, 2, 1.0, 3), (33_000, 1, 1.0, 5)])
    func `fixed seeds pass`(first: UInt64, count: UInt64, hours: Double, nodes: Int) {
        var faults: [String] = []
        var notifications = 0
        for seed in first..<(first + count) {
            var world = World(seed: seed, hours: hours, nodes: nodes)
            let report = world.run()
            notifications += report.notified
            faults += report.faults.map { "\(seed): \($0)" }
        }
        #expect(faults == [])
        #expect(notifications > Int(count) * 10)
    }

    @Test(.long, arguments: 0..<10 as Range<UInt64>)
    func `attempts may outlast several flushes`(batch: UInt64) {
        for seed in batch * 30 + 1...batch * 30 + 30 {
            var world = World(seed: seed, hours: 1, hasSlowReceivers: true)
            #expect(world.run().faults == [], "seed \(seed)")
        }
    }

    @Test(.long, arguments: 0..<4 as Range<UInt64>)
    func `a queue leaves the other integrations alone`(batch: UInt64) {
        for seed in batch * 25 + 1...batch * 25 + 25 {
            var world = World(seed: seed, hours: 1, hasSlowReceivers: seed % 2 == 0, hasQueues: true)
            #expect(world.run().faults == [], "seed \(seed)")
        }
    }

    /// In this run an attempt hangs for 232 s, the clock goes back, and a silence is created before the retry.
    @Test(.long) func `a retry is not judged by a silence that is newer than its flush`() {
        var world = World(seed: 571, hours: 4)
        #expect(world.run().faults == [])
    }

    @Test(.long) func `equal seeds give equal runs`() {
        var differences: [UInt64] = []
        for seed: UInt64 in 1...6 {
            let nodes = seed % 4 == 0 ? 3 : 1
            var one = World(seed: seed, hours: 1, nodes: nodes)
            var other = World(seed: seed, hours: 1, nodes: nodes)
            if one.run() != other.run() { differences.append(seed) }
        }
        #expect(differences == [])
    }

    /// The bugs of a catch-up need short timers, which `SituationTests` has. Single messages are judged in
    /// `OnCallCheckTests`, whose worlds do not begin with random faults.
    @Test(
        .long,
        arguments: InjectedBug.allCases.filter {
            ![.neverCatchesUp, .catchesUpOnce, .givesUpCatchUp].contains($0)
                && ![.losesFirstNotification, .doublesFirstNotification].contains($0)
        })
    func `the checks find an injected bug`(_ bug: InjectedBug) {
        var isFound = false
        for seed: UInt64 in 1...60 where !isFound {
            var world = Self.world(seed, bug)
            isFound = world.run().faults.contains { $0.contains(Self.errorText(for: bug)) }
        }
        #expect(isFound)
    }

    private static func world(_ seed: UInt64, _ bug: InjectedBug) -> World {
        guard bug.needsCluster else { return World(seed: seed, hours: 2, nodes: 1, injectedBug: bug) }
        var random = SeededRandom(seed: seed)
        var plan = Plan(seed: seed, hours: 1, using: &random, nodes: 3)
        plan.injectedBug = bug
        if bug == .sharesLabel {
            plan.cluster.peers = .service
            plan.cluster.strangers = 1
            plan.network.strangers = 200
            plan.network.movesAddresses = true
            plan.faultPlan.crashes = 100
        }
        if bug == .neverOffers {
            plan.cluster.senderRoute = .anyNode
            plan.cluster.sharesAlerts = true
        }
        return World(plan)
    }

    private static func errorText(for bug: InjectedBug) -> String {
        switch bug {
        case .forgetsRows: "gone after the restart"
        case .doublesNotifications, .doublesFirstNotification: "notified twice"
        case .sendsSilenced: "a silenced alert was sent"
        case .sendsInhibited: "an alert inhibited by"
        case .losesNotifications, .losesFirstNotification: "never sent"
        case .losesEnds, .sendsEndsAsFiring: "received as firing, but resolved"
        case .sendsWrongState: "received as resolved, but firing"
        case .neverGossips, .neverCatchesUp, .catchesUpOnce, .givesUpCatchUp: "notified twice"
        case .forgetsMerges: "nodes disagree"
        case .ignoresPosition: "notifications crossed"
        case .neverOffers: "sent with the description of"
        case .sharesLabel: "another cluster has"
        }
    }
}
