internal import AMCore
internal import AMText

/// What teams meet besides their alerts. Each kind is absent from half of the runs.
package enum Trouble: String, Sendable, CaseIterable {
    /// People press the links in the messages that they got.
    case links
    /// A client extends acknowledgements, and knows nothing of annotations.
    case extensions
    /// Single alerts are silenced for a while.
    case mutes
    /// A sibling route notifies the receiver of a step.
    case siblings
    /// Steps are shorter than the time for which members wait for each other.
    case shortSteps
    /// Services fail or hang.
    case outages
    /// A second sender is some seconds late, and now and then says once that an alert is resolved.
    case senders
    /// Reloads rename a route's receiver, or wrap it into an on-call receiver.
    case renames
    /// The nodes of a cluster are replaced one by one, and come back empty.
    case rollouts
    /// Nodes are killed, and come back with their disks.
    case crashes
}

/// Everything that is decided before a `TeamsRun`. Unit of all times: seconds of the run.
struct TeamsPlan {
    enum Action {
        case mute(LabelSet, lasts: Double)
        /// - Parameter isReloaded: Whether running nodes get it; otherwise only those that start.
        case newConfiguration(isReloaded: Bool)
        case stop(machine: Int, isKilled: Bool)
        case start(machine: Int, isEmpty: Bool)
        case extend
        /// Somebody presses the link in one of the world's notifications.
        case press(message: Int, triesLeft: Int)
        /// The checks read the alerts of each node.
        case look
    }

    static let alertNames = ["Down", "Full"]
    static let resend = 15.0
    static let longestDowntime = 20.0
    /// The most by which the second sender is late.
    static let longestLag = 5.0
    /// When all alerts and troubles are over, and when the run ends.
    static let phases = (over: 1_800.0, end: 2_400.0)

    let troubles: Set<Trouble>
    let teams: [Team]
    private(set) var cluster = ClusterPlan()
    private(set) var timelines: [Workload.AlertTimeline] = []
    /// For each of `timelines`, when the second sender wrongly takes it for resolved.
    private(set) var doubts: [[Double]] = []
    private(set) var outages: [Outage] = []
    private(set) var actions: [(at: Double, action: Action)] = []
    /// By generation.
    private(set) var configurations: [Settings] = []
    private var lag = 0.0
    private var random: SeededRandom

    init(seed: UInt64, nodes: Int?, troubles chosen: Set<Trouble>?) {
        var random = SeededRandom(seed: ~seed)
        let drawn = Set(Trouble.allCases.filter { random.fraction() < ($0 == .links ? 0.8 : 0.5) })
        let troubles = chosen ?? drawn
        teams = ["", "db", "web"].map { Team(label: $0, troubles, using: &random) }
        self.troubles = troubles
        self.random = random
        planCluster(nodes: nodes)
        for team in teams { planAlerts(of: team) }
        planRestarts()
        planConfigurations()
        if troubles.contains(.outages) { planOutages() }
        if troubles.contains(.extensions) {
            for _ in 0..<6 { actions.append((draw(100..<Self.phases.over), .extend)) }
        }
    }

    var workload: Workload {
        var workload = Workload(configurations[0], stories: timelines, resend: Self.resend)
        workload.settings = configurations
        guard troubles.contains(.senders) else { return workload }
        workload.senders = 2
        workload.secondTimelines = zip(timelines, doubts).map { alert, doubts in
            let periods = alert.firing.flatMap { period in
                let (begin, end) = (period.lowerBound + lag, period.upperBound + lag)
                guard let doubt = doubts.first(where: period.contains) else { return [begin...end] }
                return [begin...doubt, (doubt + Self.resend)...end]
            }
            return Workload.AlertTimeline(labels: alert.labels, firing: periods)
        }
        return workload
    }

    private mutating func draw(_ range: Range<Double>) -> Double { .random(in: range, using: &random) }
    private mutating func chance(_ share: Double) -> Bool { random.fraction() < share }

    private mutating func planCluster(nodes: Int?) {
        let drawn = [1, 1, 1, 1, 2, 3][Int(random.next() % 6)]
        cluster.nodes = nodes ?? drawn
        cluster.peers = chance(0.5) ? .service : .hosts
        cluster.sharesAlerts = chance(0.7)
        if cluster.sharesAlerts, chance(0.2) { cluster.senderRoute = .anyNode }
        cluster.probeInterval = 10
        lag = draw(0..<Self.longestLag)
    }

    private mutating func planAlerts(of team: Team) {
        for name in Self.alertNames {
            for instance in 0...random.next() % 3 {
                var labels: LabelSet = ["alertname": name, "instance": "\(instance)"]
                if !team.label.isEmpty { labels = LabelSet(labels.labels + [Label("team", team.label)]) }
                var (periods, doubted): ([ClosedRange<Double>], [Double]) = ([], [])
                var at = draw(30..<700)
                while at < Self.phases.over - 100 {
                    let end = min(at + (chance(0.2) ? draw(60..<200) : draw(200..<1_700)), Self.phases.over)
                    periods.append(at...end)
                    if troubles.contains(.senders), chance(0.5) { doubted.append(draw(at + 25..<end - 30)) }
                    at = end + draw(60..<400)
                }
                timelines.append(Workload.AlertTimeline(labels: labels, firing: periods))
                doubts.append(doubted)
                if troubles.contains(.mutes), chance(0.4) {
                    actions.append((draw(30..<1_000), .mute(labels, lasts: draw(60..<700))))
                }
            }
        }
    }

    /// At most one node is away at a time, and the next one goes only when the last has had time to join.
    private mutating func planRestarts() {
        let rollsOut = troubles.contains(.rollouts) && cluster.nodes > 1
        guard rollsOut || troubles.contains(.crashes) else { return }
        var at = draw(100..<900)
        while at < Self.phases.over - 100 * Double(cluster.nodes) {
            let isRollout = rollsOut && (!troubles.contains(.crashes) || chance(0.6))
            if isRollout, troubles.contains(.renames), chance(0.3) {
                actions.append((at, .newConfiguration(isReloaded: false)))
            }
            let all = Array(0..<cluster.nodes).shuffled(using: &random)
            for machine in isRollout ? all : [all[0]] {
                actions.append((at, .stop(machine: machine, isKilled: !isRollout || chance(0.3))))
                at += draw(5..<Self.longestDowntime)
                actions.append((at, .start(machine: machine, isEmpty: isRollout)))
                at += draw(30..<80)
            }
            at += draw(200..<1_000)
        }
    }

    private mutating func planConfigurations() {
        for _ in 0..<(troubles.contains(.renames) ? 2 : 0) {
            actions.append((draw(100..<Self.phases.over), .newConfiguration(isReloaded: true)))
        }
        let changes = actions.count { if case .newConfiguration = $0.action { true } else { false } }
        var members = teams.map { $0.firstLine[0] }
        for generation in 0...changes {
            var settings = Settings(route: teams[0].route, receivers: [])
            for (i, team) in teams.enumerated() {
                if generation > 0, chance(0.15) { members[i] = team.firstLine[1] }
                let rotation = chance(0.6) ? "\(team.name)-on-call-\(generation)" : nil
                team.add(to: &settings, member: members[i], rotation: rotation)
            }
            configurations.append(settings)
        }
    }

    private mutating func planOutages() {
        for team in teams {
            for (receivers, share) in [(team.firstLine, 0.7), (["\(team.name)-backup"], 0.2)]
            where chance(share) {
                let begin = draw(0..<1_000)
                let kind = Outage.Kind.allCases[Int(random.next() % 3)]
                outages.append(Outage(receivers: receivers, kind: kind, span: begin..<begin + draw(20..<700)))
            }
        }
    }
}
