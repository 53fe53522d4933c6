internal import AMCore
internal import AMText

/// Everything that is decided about `PagingFeature` before a run. All times are in seconds of the run.
struct PagingPlan {
    enum Action {
        case acknowledge(group: String, Range<Double>)
        case override(Roster.Cover, of: String)
    }

    /// A period in which the only alert of a group fires and is not acknowledged.
    struct FreeSpan {
        var group: String
        /// The period. It is empty if the alert resolves while acknowledged. Such a span is still listed,
        /// because a node may learn of the resolution only after the acknowledgement has ended.
        var span: Range<Double>
        /// When the alert resolves, or nil if it is acknowledged first.
        var resolvedAt: Double?
    }

    static let groups = ["A", "B", "C"]
    /// The receiver that is notified of all handovers.
    static let chat = "chat"

    let troubles: TroublePlan
    /// The rosters of the route's receiver and of its escalation step.
    private(set) var rosters: [Roster] = []
    /// The `after` settings of each participant's call and of the escalation step.
    private(set) var delays = (call: 0.0, step: 0.0)
    private(set) var timelines: [Workload.AlertTimeline] = []
    private(set) var freeSpans: [FreeSpan] = []
    private(set) var outages: [Outage] = []
    private(set) var actions: [(at: Double, action: Action)] = []
    private var route = Route(receiver: "first")
    private var random: SeededRandom

    init(_ troubles: TroublePlan, random: SeededRandom) {
        (self.troubles, self.random) = (troubles, random)
        planRoute()
        planRoster("first", participants: ["one", "two", "three"])
        planRoster("second", participants: ["four", "five"])
        for group in Self.groups { planAlert(group) }
        if troubles.switches.contains(.outages) { planOutages() }
    }

    /// The configuration. Each participant has two integrations: a push message, which also announces
    /// handovers, and a delayed call.
    var settings: Settings {
        var push = IntegrationRef(kind: "webhook", index: 0, sendResolved: true)
        push.notifyHandover = true
        var call = IntegrationRef(kind: "webhook", index: 1, sendResolved: true)
        call.after = .seconds(Int64(delays.call))
        let participants = rosters.flatMap(\.participants).map {
            Receiver(name: $0, integrations: [push, call])
        }
        var settings = Settings(
            route: route,
            receivers: participants + rosters.map { Receiver(name: $0.name) } + [
                Receiver(name: Self.chat, integrations: [push])
            ])
        settings.schedules = rosters.map { roster in
            var rotation = Rotation(participants: roster.participants)
            rotation.start = LocalTime(World.moment(roster.start), in: .utc)
            (rotation.days, rotation.seconds) = (0, Int(roster.length))
            var schedule = Schedule(name: roster.name, rotations: [rotation])
            schedule.announce = [Self.chat]
            return schedule
        }
        return settings
    }

    private mutating func planRoute() {
        delays = (call: random.whole(random.chance(0.25) ? 2..<30 : 60..<300), step: random.whole(100..<500))
        route.groupBy = .names(["alertname"])
        route.groupWait = .seconds(Int64(random.whole(0..<30)))
        route.groupInterval = .seconds(Int64(random.whole(20..<120)))
        guard random.chance(0.7) else { return }
        route.escalation = [EscalationStep(receiver: "second", after: .seconds(Int64(delays.step)))]
    }

    /// Plans a schedule and its overrides. Each override is posted minutes before it begins, so that every
    /// node knows it in time.
    private mutating func planRoster(_ name: String, participants: [String]) {
        var roster = Roster(
            name: name, participants: participants, start: random.whole(0..<900),
            length: random.whole(500..<1_200))
        var at = random.whole(400..<1_600)
        // Plan overrides for the escalation step's roster only if the route has that step.
        while at < TroublePlan.phases.over - 400, name == route.receiver || !route.escalation.isEmpty,
            random.chance(0.6)
        {
            let standIn = participants[Int(random.whole(0..<Double(participants.count)))]
            let cover = Roster.Cover(standIn: standIn, span: at..<at + random.whole(20..<400))
            let postedAt = at - random.draw(200..<300)
            if troubles.isCalm(at: postedAt) {
                roster.covers.append(cover)
                actions.append((postedAt, .override(cover, of: name)))
            }
            at = cover.span.upperBound + random.whole(1..<600)
        }
        rosters.append(roster)
    }

    /// Plans an alert that stays resolved between incidents for long enough to be notified as resolved.
    private mutating func planAlert(_ group: String) {
        var periods: [ClosedRange<Double>] = []
        var at = random.draw(100..<800)
        while at < TroublePlan.phases.over - 100 {
            let end = min(
                at + (random.chance(0.2) ? random.draw(60..<200) : random.draw(300..<1_800)),
                TroublePlan.phases.over)
            periods.append(at...end)
            var freeSince = at
            let begin = end - at > 300 && random.chance(0.6) ? random.draw(at + 70..<end - 100) : nil
            if let begin, troubles.isCalm(at: begin) {
                let held = begin..<begin + random.draw(100..<500)
                actions.append((begin, .acknowledge(group: group, held)))
                freeSpans.append(FreeSpan(group: group, span: at..<begin))
                freeSince = held.upperBound
            }
            freeSpans.append(FreeSpan(group: group, span: freeSince..<max(freeSince, end), resolvedAt: end))
            at = end + random.draw(400..<700)
        }
        timelines.append(Workload.AlertTimeline(labels: ["alertname": group], firing: periods))
    }

    private mutating func planOutages() {
        for receivers in rosters.map(\.participants) + [[Self.chat]] where random.chance(0.7) {
            let begin = random.draw(0..<TroublePlan.phases.over - 900)
            let kind = Outage.Kind.allCases[Int(random.next() % 3)]
            outages.append(
                Outage(
                    receivers: receivers, kind: kind, span: begin..<begin + random.draw(20..<900), index: 0))
        }
    }
}
