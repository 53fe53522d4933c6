internal import AMCore
internal import AMText

/// Everything that is decided before a `PagingRun`. Unit of all times: seconds of the run.
struct PagingPlan {
    enum Action {
        case acknowledge(group: String, Range<Double>)
        case override(Roster.Cover, of: String)
        case stop(machine: Int, isKilled: Bool)
        case start(machine: Int, isEmpty: Bool)
        case reload
    }

    /// A time in which the one alert of a group fires and nobody holds it.
    struct FreeSpan {
        var group: String
        /// Shape: empty if the alert ends while it is held. A node may learn of that only after the hold.
        var span: Range<Double>
        /// When the alert ends; nil: somebody acknowledges it before.
        var resolvedAt: Double?
    }

    struct Restart {
        var machine: Int
        var span: Range<Double>
        var isEmpty: Bool
        var isKilled: Bool
    }

    static let groups = ["A", "B", "C"]
    /// The receiver that is told of all handovers.
    static let chat = "chat"
    static let resend = 15.0
    /// When all alerts, overrides and troubles are over, and when the run ends.
    static let phases = (over: 3_000.0, end: 3_600.0)

    private(set) var cluster = ClusterPlan()
    /// The machine that stands for an Alertmanager, if any.
    private(set) var original: Int?
    /// Those of the route's receiver and of its step.
    private(set) var rosters: [Roster] = []
    /// The `after` of each member's call, and that of the step.
    private(set) var delays = (call: 0.0, step: 0.0)
    private(set) var timelines: [Workload.AlertTimeline] = []
    private(set) var freeSpans: [FreeSpan] = []
    private(set) var outages: [Outage] = []
    private(set) var restarts: [Restart] = []
    private(set) var actions: [(at: Double, action: Action)] = []
    private var route = Route(receiver: "first")
    private var random: SeededRandom

    init(seed: UInt64, nodes: Int?) {
        random = SeededRandom(seed: seed ^ 0x5041_4749_4E47)
        planCluster(nodes: nodes)
        planRoute()
        planRoster("first", members: ["one", "two", "three"])
        planRoster("second", members: ["four", "five"])
        for group in Self.groups { planAlert(group) }
        if chance(0.6) { planRestarts() }
        if chance(0.5) { planOutages() }
        for _ in 0..<2 { actions.append((draw(100..<Self.phases.over), .reload)) }
    }

    /// Each member has a push message, which also gets the notices, and a call.
    var settings: Settings {
        var push = IntegrationRef(kind: "webhook", index: 0, sendResolved: true)
        push.notifyHandover = true
        var call = IntegrationRef(kind: "webhook", index: 1, sendResolved: true)
        call.after = .seconds(Int64(delays.call))
        let members = rosters.flatMap(\.members).map { Receiver(name: $0, integrations: [push, call]) }
        var settings = Settings(
            route: route,
            receivers: members + rosters.map { Receiver(name: $0.name) } + [
                Receiver(name: Self.chat, integrations: [push])
            ])
        settings.rotations = rosters.map { roster in
            var shift = Rotation.Shift(members: roster.members)
            shift.start = LocalTime(World.moment(roster.start), in: .utc)
            (shift.days, shift.seconds) = (0, Int(roster.length))
            var rotation = Rotation(name: roster.name, shifts: [shift])
            rotation.announce = [Self.chat]
            return rotation
        }
        return settings
    }

    /// The file of an Alertmanager, which routes what is paged to a receiver without integrations.
    var originalSettings: Settings {
        var plain = route
        plain.escalation = []
        return Settings(route: plain, receivers: [Receiver(name: plain.receiver)])
    }

    private mutating func draw(_ range: Range<Double>) -> Double { .random(in: range, using: &random) }
    private mutating func whole(_ range: Range<Double>) -> Double { draw(range).rounded(.down) }
    private mutating func chance(_ share: Double) -> Bool { random.fraction() < share }

    private mutating func planCluster(nodes: Int?) {
        let drawn = [1, 1, 2, 3][Int(random.next() % 4)]
        cluster.nodes = nodes ?? drawn
        cluster.peers = chance(0.5) ? .service : .hosts
        cluster.sharesAlerts = chance(0.7)
        cluster.probeInterval = 10
        if cluster.nodes > 1, chance(0.4) { original = Int(whole(0..<Double(cluster.nodes))) }
    }

    private mutating func planRoute() {
        delays = (call: whole(chance(0.25) ? 2..<30 : 60..<300), step: whole(100..<500))
        route.groupBy = .names(["alertname"])
        route.groupWait = .seconds(Int64(whole(0..<30)))
        route.groupInterval = .seconds(Int64(whole(20..<120)))
        guard chance(0.7) else { return }
        route.escalation = [EscalationStep(receiver: "second", after: .seconds(Int64(delays.step)))]
    }

    /// Overrides are made early enough for every node to know them when they begin.
    private mutating func planRoster(_ name: String, members: [String]) {
        var roster = Roster(name: name, members: members, start: whole(0..<900), length: whole(500..<1_200))
        var at = whole(400..<2_000)
        // The step's members are reached only if the route has the step.
        while at < Self.phases.over - 400, name == route.receiver || !route.escalation.isEmpty, chance(0.6) {
            let standIn = members[Int(whole(0..<Double(members.count)))]
            let cover = Roster.Cover(standIn: standIn, span: at..<at + whole(20..<400))
            roster.covers.append(cover)
            actions.append((at - draw(200..<300), .override(cover, of: name)))
            at = cover.span.upperBound + whole(1..<600)
        }
        rosters.append(roster)
    }

    /// The alert rests for long enough that its end is notified.
    private mutating func planAlert(_ group: String) {
        var periods: [ClosedRange<Double>] = []
        var at = draw(100..<800)
        while at < Self.phases.over - 100 {
            let end = min(at + (chance(0.2) ? draw(60..<200) : draw(300..<1_800)), Self.phases.over)
            periods.append(at...end)
            var freeSince = at
            if end - at > 300, chance(0.6) {
                let begin = draw(at + 70..<end - 100)
                let held = begin..<begin + draw(100..<500)
                actions.append((begin, .acknowledge(group: group, held)))
                freeSpans.append(FreeSpan(group: group, span: at..<begin))
                freeSince = held.upperBound
            }
            freeSpans.append(FreeSpan(group: group, span: freeSince..<max(freeSince, end), resolvedAt: end))
            at = end + draw(400..<700)
        }
        timelines.append(Workload.AlertTimeline(labels: ["alertname": group], firing: periods))
    }

    /// One node is away at a time. Only that of a cluster may come back empty.
    private mutating func planRestarts() {
        let ours = (0..<cluster.nodes).filter { $0 != original }
        var at = draw(100..<900)
        while at < Self.phases.over {
            let (machine, isEmpty) = (
                ours[Int(whole(0..<Double(ours.count)))], cluster.nodes > 1 && chance(0.5)
            )
            let span = at..<at + draw(5..<20)
            at = span.upperBound + (chance(0.5) ? draw(100..<150) : draw(150..<900))
            // People post to a node that has had time to join, and that lives to pass the post on.
            guard !actions.contains(where: { (span.lowerBound - 5..<span.upperBound + 45).contains($0.at) })
            else { continue }
            let isKilled = !isEmpty || chance(0.3)
            restarts.append(Restart(machine: machine, span: span, isEmpty: isEmpty, isKilled: isKilled))
            actions.append((span.lowerBound, .stop(machine: machine, isKilled: isKilled)))
            actions.append((span.upperBound, .start(machine: machine, isEmpty: isEmpty)))
        }
    }

    private mutating func planOutages() {
        for receivers in rosters.map(\.members) + [[Self.chat]] where chance(0.7) {
            let begin = draw(0..<Self.phases.over - 900)
            let kind = Outage.Kind.allCases[Int(random.next() % 3)]
            outages.append(
                Outage(receivers: receivers, kind: kind, span: begin..<begin + draw(20..<900), index: 0))
        }
    }
}
