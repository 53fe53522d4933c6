package import AMCore
internal import AMText

/// A world in which 200 groups of two receivers fire at once, and later end at once, with one robot for all.
package struct StormRun {
    /// What happens while the groups wait.
    package enum Incident: CaseIterable, Sendable {
        case nothing
        /// The first node dies. It stays away, unless it was the only one.
        case death
        /// A node crashes and is back at once.
        case crash
        case reload
        /// The robot answers with errors, with refusals, or not at all.
        case failingRobot, refusingRobot, hangingRobot

        fileprivate var outage: Outage.Kind? {
            switch self {
            case .failingRobot: .fails
            case .refusingRobot: .refuses
            case .hangingRobot: .hangs
            case .nothing, .death, .crash, .reload: nil
            }
        }
    }

    static let groups = 200
    static let teams = ["shop", "db"]
    /// Unit for all of these: seconds.
    static let pause = 3.2
    static let fallbackAfter = 120.0
    static let phases = (storm: 100.0, robotIsBack: 400.0, over: 1_600.0, end: 2_800.0)

    package var world: World
    let incident: Incident
    /// Unit: seconds of the run.
    let incidentAt: Double
    var hasOutage: Bool { incident.outage != nil }

    /// - Parameters:
    ///   - nodes: Nil: the seed decides, as it does for `incident`.
    ///   - spoil: Changes what the nodes are configured with, to show that the checks notice it.
    package init(
        seed: UInt64, nodes: Int? = nil, incident: Incident? = nil, spoil: (inout Settings) -> Void = { _ in }
    ) {
        var random = SeededRandom(seed: seed)
        let cluster = ClusterPlan(nodes: nodes ?? 1 + Int(random.next() % 3))
        self.incident = incident ?? Incident.allCases[Int(random.next() % UInt64(Incident.allCases.count))]
        incidentAt = Self.phases.storm + 100 + 400 * random.fraction()
        var settings = Self.settings(interval: random.fraction() < 0.5 ? 60 : 300)
        spoil(&settings)
        let timelines = (0..<Self.groups).map { number in
            // Some end while they wait.
            let isShort = random.fraction() < 0.1
            let end = isShort ? Self.phases.storm + 150 + 200 * random.fraction() : Self.phases.over
            return Workload.AlertTimeline(
                labels: ["alertname": "Down", "service": "s\(number)", "team": Self.teams[number % 2]],
                firing: [Self.phases.storm...end])
        }
        let workload = Workload(settings, stories: timelines)
        world = World(Plan(seconds: Self.phases.end, cluster: cluster, workload: workload, seed: seed))
        world.keepsNotifications = true
        world.checkers.followsOnCall = true
        world.robot = Robot(receivers: Self.teams)
        if let kind = self.incident.outage {
            world.outages = [Outage(receivers: Self.teams, kind: kind, span: 0..<Self.phases.robotIsBack)]
        }
    }

    package mutating func run() -> Report {
        world.run(until: incidentAt)
        switch incident {
        case .death:
            world.kill(0)
            if !world.isCluster { world.start(0) }
        case .crash:
            let machine = world.anyMachine()
            world.kill(machine)
            world.start(machine)
        case .reload:
            for machine in world.clusterNodes {
                world.turn(machine, [.reload(world.workload.settings[0], generation: world.generation)])
            }
        case .nothing, .failingRobot, .refusingRobot, .hangingRobot: break
        }
        world.run(until: Self.phases.end)
        for fault in StormChecks(self).faults { world.reportFault("\(fault) (\(incident) at \(incidentAt))") }
        return world.finish()
    }

    private static func settings(interval: Int64) -> Settings {
        var route = Route(receiver: teams[0])
        route.groupBy = .names(["service"])
        route.groupWait = .seconds(10)
        route.groupInterval = .seconds(interval)
        route.escalation = [
            EscalationStep(receiver: "fallback", after: .seconds(Int64(fallbackAfter)), condition: .failed)
        ]
        var second = route
        second.receiver = teams[1]
        // The matcher is valid.
        second.matchers = [try? Matcher(name: "team", op: .equal, value: teams[1])].compactMap(\.self)
        route.children = [second]
        var robot = IntegrationRef(kind: "dingtalk", index: 0, sendResolved: true)
        (robot.pause, robot.destination) = (GoDuration(nanoseconds: Int64(pause * 1e9)), 1)
        let hook = IntegrationRef(kind: "webhook", index: 0, sendResolved: false)
        let receivers = teams.map { Receiver(name: $0, integrations: [robot]) }
        return Settings(
            route: route, receivers: receivers + [Receiver(name: "fallback", integrations: [hook])])
    }
}
