internal import AMCore
internal import AMText

/// Everything that is decided about `OverridesFeature` before a run. All times are in seconds of the run.
struct OverridePlan {
    /// What somebody does to an override that has not ended.
    enum Edit: CaseIterable {
        case expire
        case changeStandIn
        /// A client that does not support silence annotations extends the override.
        case extend
        /// The same through an Alertmanager of the cluster, which then gossips it without the annotation.
        case extendAtOriginal
    }

    enum Action {
        case override(standIn: String, receiver: String?, replaced: String?, beginsIn: Double, lasts: Double)
        case edit(Edit)
        /// An Alertmanager peer, which does not validate overrides, gossips one whose stand-in does not
        /// exist.
        case unchecked
    }

    /// The participants of both schedules. Each shift lasts `shift` seconds, and a participant is in `backup`
    /// for the shift before their own in `onCall`.
    static let participants = ["red", "green", "blue"]
    /// A receiver of another route. It is in no schedule, and is on call only as a stand-in.
    static let guest = "guest"
    static let (onCall, backup, everyone) = ("on-call", "backup", "all")
    static let shift = 900.0
    static let alertNames = ["Cold", "Hot", "Slow", "Stuck"]

    let troubles: TroublePlan
    private(set) var route = Route(receiver: OverridePlan.onCall)
    /// The alerts. Each is a group of its own, and fires once.
    private(set) var timelines: [Workload.AlertTimeline] = []
    private(set) var actions: [(at: Double, action: Action)] = []
    private var random: SeededRandom

    init(_ troubles: TroublePlan, random: SeededRandom) {
        (self.troubles, self.random) = (troubles, random)
        route.groupBy = .names(["alertname"])
        route.groupWait = .seconds(Int64(self.random.draw(0..<30)))
        route.groupInterval = .seconds(self.random.pick([60, 300, 300]))
        route.escalation = [
            EscalationStep(receiver: Self.backup, after: .seconds(Int64(self.random.draw(60..<200)))),
            EscalationStep(receiver: Self.everyone, after: .seconds(Int64(self.random.draw(600..<700)))),
        ]
        for name in Self.alertNames {
            let begin = self.random.draw(90..<1_200)
            let span = begin...min(begin + self.random.draw(400..<1_800), TroublePlan.phases.over)
            timelines.append(.init(labels: ["alertname": name], firing: [span]))
        }
        planOverrides()
    }

    var settings: Settings {
        var (root, other) = (route, Route(receiver: Self.guest))
        // `=` cannot fail.
        other.matchers = [try? Matcher(name: "team", op: .equal, value: "other")].compactMap(\.self)
        root.children = [other]
        let hook = IntegrationRef(kind: "webhook", index: 0, sendResolved: true)
        let people = (Self.participants + [Self.guest, Self.everyone]).map {
            Receiver(name: $0, integrations: [hook])
        }
        var settings = Settings(
            route: root, receivers: people + [Self.onCall, Self.backup].map { Receiver(name: $0) })
        settings.schedules = [(Self.onCall, 0), (Self.backup, 1)].map { name, lead in
            var rotation = Rotation(
                participants: Self.participants.indices.map {
                    Self.participants[($0 + lead) % Self.participants.count]
                })
            (rotation.days, rotation.seconds) = (0, Int(Self.shift))
            rotation.start = LocalTime(World.moment(0), in: .utc)
            return Schedule(name: name, rotations: [rotation])
        }
        return settings
    }

    private mutating func planOverrides() {
        for _ in 0..<6 {
            let receiver = random.pick([Self.onCall, Self.onCall, Self.backup, nil])
            let replaced = receiver == nil || random.chance(0.3) ? random.pick(Self.participants) : nil
            let action = Action.override(
                standIn: random.pick(Self.participants + [Self.guest]), receiver: receiver,
                replaced: replaced,
                beginsIn: random.chance(0.5) ? 0 : random.draw(10..<300), lasts: random.draw(30..<800))
            actions.append((random.draw(70..<1_600), action))
        }
        for action in Edit.allCases.map(Action.edit) + [.unchecked] {
            actions.append((random.draw(200..<1_800), action))
        }
    }
}
