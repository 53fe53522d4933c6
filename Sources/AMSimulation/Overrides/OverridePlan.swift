internal import AMCore
internal import AMText

/// Everything that is decided before an `OverrideRun`. Unit of all times: seconds of the run.
struct OverridePlan {
    /// What somebody does to an override that has not ended.
    enum Edit: CaseIterable {
        case expire
        case changeStandIn
        /// A client that knows no annotations moves its end.
        case extend
        /// The same through an Alertmanager of the cluster, which then gossips it without the annotation.
        case extendAtOriginal
    }

    enum Action {
        case override(standIn: String, receiver: String?, replaced: String?, beginsIn: Double, lasts: Double)
        case edit(Edit)
        /// An Alertmanager has stored an override whose stand-in does not exist.
        case unchecked
        case stop(machine: Int, isKilled: Bool)
        case start(machine: Int, isEmpty: Bool)
        case reload
    }

    /// They take turns of `turn` seconds in `onCall`, and one turn earlier in `backup`.
    static let members = ["one", "two", "three"]
    /// A receiver of another route.
    static let guest = "guest"
    static let (onCall, backup, everyone) = ("on-call", "backup", "everyone")
    static let turn = 900.0
    static let resend = 15.0
    /// When all alerts are over and nothing changes any more, and when the run ends.
    static let phases = (over: 2_000.0, end: 2_700.0)

    private(set) var cluster = ClusterPlan()
    /// The machine that stands for an Alertmanager.
    private(set) var original: Int?
    private(set) var route = Route(receiver: OverridePlan.onCall)
    /// Each is a group of its own, and fires once.
    private(set) var timelines: [Workload.AlertTimeline] = []
    private(set) var actions: [(at: Double, action: Action)] = []
    /// When a node is away.
    private(set) var downtimes: [ClosedRange<Double>] = []
    private var random: SeededRandom

    init(seed: UInt64, nodes: Int?) {
        random = SeededRandom(seed: seed &* 41 &+ 7)
        let drawn = pick([1, 1, 2, 3])
        cluster.nodes = nodes ?? drawn
        cluster.peers = .service
        cluster.sharesAlerts = chance(0.7)
        cluster.probeInterval = 10
        if cluster.nodes > 1, chance(0.5) { original = cluster.nodes - 1 }
        route.groupBy = .names(["alertname"])
        route.groupWait = .seconds(Int64(draw(0..<30)))
        route.groupInterval = .seconds(pick([60, 300, 300]))
        route.escalation = [
            EscalationStep(receiver: Self.backup, after: .seconds(Int64(draw(60..<200)))),
            EscalationStep(receiver: Self.everyone, after: .seconds(Int64(draw(600..<700)))),
        ]
        for name in ["Down", "Full", "Late", "Slow"] {
            let begin = draw(90..<1_200)
            let span = begin...min(begin + draw(400..<1_800), Self.phases.over)
            timelines.append(.init(labels: ["alertname": name], firing: [span]))
        }
        planOverrides()
        planRestarts()
    }

    var settings: Settings {
        var (root, other) = (route, Route(receiver: Self.guest))
        // `=` cannot fail.
        other.matchers = [try? Matcher(name: "team", op: .equal, value: "other")].compactMap(\.self)
        root.children = [other]
        let hook = IntegrationRef(kind: "webhook", index: 0, sendResolved: true)
        let people = (Self.members + [Self.guest, Self.everyone]).map {
            Receiver(name: $0, integrations: [hook])
        }
        var settings = Settings(
            route: root, receivers: people + [Self.onCall, Self.backup].map { Receiver(name: $0) })
        settings.rotations = [(Self.onCall, 0), (Self.backup, 1)].map { name, lead in
            var shift = Rotation.Shift(
                members: Self.members.indices.map { Self.members[($0 + lead) % Self.members.count] })
            (shift.days, shift.seconds) = (0, Int(Self.turn))
            shift.start = LocalTime(World.moment(0), in: .utc)
            return Rotation(name: name, shifts: [shift])
        }
        return settings
    }

    private mutating func draw(_ range: Range<Double>) -> Double { .random(in: range, using: &random) }
    private mutating func chance(_ share: Double) -> Bool { random.fraction() < share }
    private mutating func pick<Value>(_ values: [Value]) -> Value {
        values[Int(random.next() % UInt64(values.count))]
    }

    private mutating func planOverrides() {
        for _ in 0..<6 {
            let receiver = pick([Self.onCall, Self.onCall, Self.backup, nil])
            let replaced = receiver == nil || chance(0.3) ? pick(Self.members) : nil
            let action = Action.override(
                standIn: pick(Self.members + [Self.guest]), receiver: receiver, replaced: replaced,
                beginsIn: chance(0.5) ? 0 : draw(10..<300), lasts: draw(30..<800))
            actions.append((draw(70..<1_600), action))
        }
        for action in Edit.allCases.map(Action.edit) + [.unchecked, .reload] {
            actions.append((draw(200..<1_800), action))
        }
    }

    /// At most one node is away at a time, and the next one goes only when the last has had time to join.
    private mutating func planRestarts() {
        var at = draw(150..<2_500)
        while at < Self.phases.over {
            let (machine, back) = (pick(Array(0..<cluster.nodes)), at + draw(2..<20))
            let isEmpty = cluster.nodes > 1 && chance(0.6)
            actions.append((at, .stop(machine: machine, isKilled: chance(0.6))))
            actions.append((back, .start(machine: machine, isEmpty: isEmpty)))
            downtimes.append(at...back)
            at = back + draw(90..<700)
        }
    }
}
