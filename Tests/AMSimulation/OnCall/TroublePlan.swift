internal import AMCore
internal import AMText

/// The nodes of an `OnCallRun` and their *troubles*: planned crashes, pauses, disk failures and partitions,
/// which happen one at a time.
/// All times are in seconds of the run.
struct TroublePlan {
    /// What happens to one machine for a while.
    struct Trouble {
        enum Kind: Equatable {
            /// The process exits and starts again within seconds.
            case restart
            /// The process is down for longer, while other nodes run.
            case absence
            /// The process is down for longer, while no other node runs.
            case stop
            case standstill, brokenDisk, partition
        }

        var kind: Kind
        var machine: Int
        var span: Range<Double>
        /// Whether the process is killed, and so cannot leave the cluster gracefully.
        var isKilled = true
        /// Whether it comes back with an empty disk and a new name.
        var isEmpty = false
        /// When the backup that the machine is restored from was made, or nil if it keeps its disk.
        var backupAt: Double?
        /// If the node was down, paused or unable to write when the backup was made, the time at which that
        /// began. Otherwise nil.
        var backupStaleSince: Double?

        var endsProcess: Bool { [.restart, .absence, .stop].contains(kind) }
        /// The time up to which the returning node knows the senders' updates.
        var knownUntil: Double { backupStaleSince ?? backupAt ?? span.lowerBound }
        /// Whether Prometheus may stop repeating a resolved alert before the node has received it.
        var missesResolutions: Bool {
            backupAt != nil
                || span.upperBound - span.lowerBound > Workload.resolvedRetention - Prometheus.resend
        }

        mutating func restoreBackup(madeAt second: Double, after earlier: [Trouble]) {
            let gap = earlier.first {
                $0.machine == machine && $0.kind != .partition
                    && $0.span.contains(second)
            }
            (backupAt, backupStaleSince) = (second, gap?.span.lowerBound)
        }
    }

    /// The phases of a run: the random faults end at `calm`, the alerts and troubles end by `over`, and the
    /// last notifications have arrived by `end`.
    static let phases = (calm: 600.0, over: 2_400.0, end: 3_000.0)
    static let maxRestartDuration = 20.0

    let switches: Set<Switch>
    private(set) var cluster = ClusterPlan()
    /// The machine that acts as an Alertmanager.
    private(set) var original: Int?
    private(set) var faultPlan = FaultPlan()
    private(set) var network = NetworkFaultPlan()
    /// Sorted by start time.
    private(set) var troubles: [Trouble] = []
    /// When there is a new configuration, and whether running nodes get it or only those that start.
    private(set) var configurations: [(at: Double, isReloaded: Bool)] = []
    /// When the nodes restart after the long shutdown of `Switch.days`, or nil if the run has none.
    private(set) var backAfterDays: Double?
    /// By how much the second Prometheus is late.
    private(set) var lag = 0.0
    private var random: SeededRandom

    init(seed: UInt64, nodes: Int?, _ switches: Set<Switch>) {
        self.switches = switches
        random = SeededRandom(seed: seed, for: "troubles")
        planCluster(nodes: nodes)
        if switches.contains(.senders) { lag = random.draw(0..<5) }
        if switches.contains(.faults) { planFaults() }
        planTroubles()
        if hasResolveGrace { cluster.resolveGrace = .seconds(Int64(GraceFeature.grace)) }
        for _ in 0..<(switches.isDisjoint(with: [.reloads, .renames]) ? 0 : 2) {
            configurations.append((random.draw(100..<Self.phases.over), true))
        }
    }

    /// A plan with exactly these troubles.
    init(_ cluster: ClusterPlan, _ troubles: [Trouble], original: Int? = nil, switches: Set<Switch> = []) {
        (self.cluster, self.troubles, self.original, self.switches) = (cluster, troubles, original, switches)
        random = SeededRandom(seed: 0)
    }

    /// When the checks run. If nodes were down for long enough to miss a resolution, this is later than
    /// `phases.end`, so that they have time to give up on the alert and report it as resolved.
    var end: Double {
        if let backAfterDays { return backAfterDays + 2_000 }
        return troubles.filter(\.missesResolutions).map { unconfirmedUntil(after: $0) + 400 }.reduce(
            Self.phases.end, max)
    }
    /// Whether `Switch.grace` applies. Its guarantee needs nodes that fail only one at a time, and briefly.
    var hasResolveGrace: Bool {
        switches.contains(.grace) && !switches.contains(.faults) && sharesAlerts
            && troubles.contains(where: \.isEmpty)
            && troubles.allSatisfy { $0.kind == .brokenDisk || $0.kind == .restart && $0.backupAt == nil }
    }
    /// The machines that run AMServer.
    var ours: [Int] { (0..<cluster.nodes).filter { $0 != original } }

    /// Clusters take five times as long to simulate, so they are rarer than in practice.
    private mutating func planCluster(nodes: Int?) {
        let drawn = random.pick([1, 1, 1, 1, 1, 1, 2, 3])
        cluster.nodes = nodes ?? drawn
        cluster.peers = random.pick([.service, .hosts])
        cluster.sharesAlerts = random.chance(0.7)
        cluster.probeInterval = 10
        let (isBalanced, node) = (random.chance(0.3), random.pick(Array(0..<cluster.nodes)))
        if switches.contains(.mixed), cluster.nodes > 1 { original = node }
        // Use no load balancer with partitions, because a partitioned node could not know that its alerts
        // still fire.
        if isBalanced, sharesAlerts, !switches.contains(.partitions) { cluster.senderRoute = .anyNode }
    }

    private mutating func planFaults() {
        (faultPlan, network) = (FaultPlan(using: &random), NetworkFaultPlan(using: &random))
        (faultPlan.reloads, faultPlan.downtime) = (0, min(faultPlan.downtime, 200))
        network.strangers = 0
        // Rollouts need current DNS records, but stale ones would persist after the random faults have ended.
        if switches.contains(.rollouts) { network.staleness = 0 }
    }

    private mutating func planTroubles() {
        let forClusters: [Switch] = cluster.nodes > 1 ? [.rollouts, .partitions] : []
        var kinds = ([.crashes, .disks, .standstills, .stops, .backups] + forClusters).filter(
            switches.contains)
        var at = random.draw(100..<700) + (switches.contains(.faults) ? Self.phases.calm + 300 : 0)
        let daysFrom = switches.contains(.days) ? random.draw(1_900..<Self.phases.over) : nil
        var absent: Trouble?
        if switches.contains(.absences), at < 700 {
            let kind: Trouble.Kind = ours.count > 1 ? .absence : .stop
            let absence = trouble(kind, random.pick(ours), at, for: 1_200..<1_500)
            if daysFrom == nil || kind == .stop, absence.span.upperBound + 60 < daysFrom ?? .infinity {
                troubles.append(absence)
                if daysFrom == nil { addSecondGap() }
            } else if kind == .absence {
                absent = absence
            }
            at = absent == nil ? absence.span.upperBound + 300 : .infinity
        }
        while at < (daysFrom ?? Self.phases.over) - 500, !kinds.isEmpty {
            let kind = random.pick(kinds)
            add(kind, at: at)
            if kind == .stops || kind == .standstills { addSecondGap() }
            if kind == .backups { kinds.removeAll { $0 == kind } }
            at = (troubles.map(\.span.upperBound).max() ?? at) + random.draw(100..<800)
        }
        if let daysFrom { planDays(from: daysFrom, without: absent) }
        troubles.sort { $0.span.lowerBound < $1.span.lowerBound }
    }

    private mutating func trouble(_ kind: Trouble.Kind, _ machine: Int, _ at: Double, for time: Range<Double>)
        -> Trouble
    {
        Trouble(
            kind: kind, machine: machine, span: at..<at + random.draw(time), isKilled: random.chance(0.6))
    }

    private mutating func add(_ kind: Switch, at: Double) {
        let machine = random.pick(ours)
        switch kind {
        case .crashes, .backups:
            var crash = trouble(.restart, machine, at, for: 2..<Self.maxRestartDuration)
            if kind == .backups { crash.restoreBackup(madeAt: random.draw(30..<at), after: troubles) }
            troubles.append(crash)
        case .rollouts: addRollout(at: at)
        case .disks: troubles.append(trouble(.brokenDisk, machine, at, for: 5..<400))
        case .partitions: troubles.append(trouble(.partition, machine, at, for: 5..<400))
        case .standstills:
            troubles.append(trouble(.standstill, machine, at, for: random.chance(0.3) ? 60..<400 : 5..<40))
        default:
            let length = random.draw(30..<450)
            for machine in 0..<cluster.nodes {
                troubles.append(trouble(.stop, machine, at, for: length..<length + 10))
            }
        }
    }

    private mutating func addSecondGap() {
        guard switches.contains(.secondGaps), let last = troubles.last, last.machine != original else {
            return
        }
        let (kind, after) = (random.pick([Trouble.Kind.restart, .standstill]), random.draw(15..<120))
        troubles.append(
            trouble(kind, last.machine, last.span.upperBound + after, for: 5..<Self.maxRestartDuration))
    }

    /// Plans a rolling replacement. Each node stops only after the previous one has had time to join.
    private mutating func addRollout(at start: Double) {
        if switches.contains(.renames), random.chance(0.3) { configurations.append((start, false)) }
        var at = start
        for machine in Array(0..<cluster.nodes).shuffled(using: &random) {
            var replacement = trouble(.restart, machine, at, for: 5..<Self.maxRestartDuration)
            (replacement.isEmpty, replacement.isKilled) = (true, random.chance(0.3))
            troubles.append(replacement)
            at = replacement.span.upperBound + random.draw(30..<80)
        }
    }

    private mutating func planDays(from start: Double, without absent: Trouble?) {
        let length = random.chance(0.3) ? random.draw(1_500..<20_000) : random.draw(86_400..<4 * 86_400)
        backAfterDays = start + length
        for machine in 0..<cluster.nodes where machine != absent?.machine {
            var stop = trouble(.stop, machine, start, for: length..<length + 10)
            if switches.contains(.backups), !troubles.contains(where: { $0.backupAt != nil }) {
                stop.restoreBackup(madeAt: random.draw(1_200..<start), after: troubles)
            }
            troubles.append(stop)
        }
        guard var absent else { return }
        absent.span = absent.span.lowerBound..<start + length + random.draw(20..<500)
        troubles.append(absent)
    }
}
