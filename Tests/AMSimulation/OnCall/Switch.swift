internal import AMCore

/// An option of an `OnCallRun`: a feature that its configuration uses, or a *trouble* that occurs, such as a
/// crash or a network partition.
package enum Switch: String, Sendable, CaseIterable {
    // MARK: Features

    /// A route without on-call settings, with silences and an inhibition.
    case plain
    /// Three teams are paged and escalate.
    case teams
    /// A route that uses every on-call setting, and whose users acknowledge and silence alerts at random.
    case mutes
    /// Participants take over shifts, are notified of that, and get a push message first and a call later.
    case paging
    /// Users take over shifts, and end and edit their overrides.
    case overrides
    /// Prometheus and two jobs send heartbeats, and stop doing so now and then.
    case heartbeats
    /// 200 groups fire at once, and all notify the same rate-limited chat bot.
    case storm

    // MARK: What teams do

    /// Users open the acknowledgement links in their notifications.
    case links
    /// A client that does not support silence annotations extends acknowledgements.
    case extensions
    /// Single alerts are silenced for a while.
    case silences
    /// A second route for the same alerts directly notifies the receiver of an escalation step.
    case siblings
    /// Escalation delays are shorter than the time for which nodes wait for each other.
    case shortSteps
    /// Reloads rename a route's receiver, or wrap it into an on-call receiver.
    case renames

    // MARK: Troubles

    /// Services fail, reject or hang.
    case outages
    /// There is a second Prometheus. It posts the alerts of `teams` late, and now and then wrongly resolves
    /// one for a few seconds.
    case senders
    /// The configuration is reloaded.
    case reloads
    /// Nodes are killed, and come back with their disks within seconds.
    case crashes
    /// The nodes of a cluster are replaced one by one, and come back with empty disks.
    case rollouts
    /// One node of a cluster acts as an Alertmanager.
    case mixed
    /// A disk cannot write.
    case disks
    /// A process is paused.
    case standstills
    /// One node of a cluster is cut off from the others.
    case partitions
    /// One node is down until the others have forgotten the alerts that it knew.
    case absences
    /// All nodes stop for minutes.
    case stops
    /// All nodes stop for days. With `absences`, one node has stopped long before the others, and returns
    /// last.
    case days
    /// A node starts from an earlier copy of its disk.
    case backups
    /// The run begins with the random faults of a `World`, among them lost packets and wrong clocks.
    case faults
    /// At the end the retention passes, and the tables must be empty.
    case retention

    // MARK: Switches whose place keeps the switches of earlier seeds
    // Add new cases at the end. `draw` goes through the cases in order, so a case in the middle would change
    // the switches of existing seeds.

    /// 30 groups fire at once, and all call the same phone.
    case calls
    /// Unusual senders: they restart with the nodes, post only once, set no `endsAt`, or post rarely.
    case jobs
    /// Soon after a stop or a pause, a node is restarted or paused again.
    case secondGaps
    /// Users escalate alerts that they have acknowledged.
    case help
    /// Somebody takes over the shift after an escalation of `help`.
    case standIns
    /// With `rollouts` and shared alerts, the nodes have a resolve grace, and alerts expire (`GraceFeature`).
    case grace
    /// Alerts resolve just before each restart, and fire again soon after it (`RefiresFeature`).
    case refires

    package static let features: [Switch] = [
        .plain, .teams, .mutes, .paging, .overrides, .heartbeats, .storm, .calls, .jobs, .help,
    ]

    /// The share of runs in which the switch is on. A trouble that is always present would hide what happens
    /// without it.
    private var share: Double {
        switch self {
        case .storm, .calls: 0.03
        case .faults: 0.08
        case .days, .backups, .absences, .stops, .partitions, .standstills: 0.13
        case .mutes, .paging, .overrides, .heartbeats, .mixed, .disks, .retention, .jobs, .help: 0.25
        case .links, .grace: 0.8
        default: 0.5
        }
    }

    /// The switches of a seed.
    /// - Parameter feature: The only feature, or nil to let the seed decide.
    package static func draw(seed: UInt64, feature: Switch? = nil) -> Set<Switch> {
        var random = SeededRandom(seed: ~seed)
        let drawn = Set(allCases.filter { random.chance($0.share) })
        if let feature { return drawn.subtracting(features).union([feature]) }
        return drawn.isDisjoint(with: features) ? drawn.union([.plain]) : drawn
    }
}

extension SeededRandom {
    /// Creates a generator for one part of a run, which is independent of the other parts.
    init(seed: UInt64, for part: String) {
        self.init(seed: part.utf8.reduce(seed) { $0 &* 1_099_511_628_211 ^ UInt64($1) })
    }

    mutating func draw(_ range: Range<Double>) -> Double { .random(in: range, using: &self) }
    mutating func whole(_ range: Range<Double>) -> Double { draw(range).rounded(.down) }
    mutating func chance(_ share: Double) -> Bool { fraction() < share }
    mutating func pick<Value>(_ values: [Value]) -> Value { values[Int(next() % UInt64(values.count))] }
}
