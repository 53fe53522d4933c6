package import AMCore
internal import AMText

/// A world whose route uses every on-call key, and whose users acknowledge and silence at random.
///
/// The early groups live through all faults of the seed. The late ones begin when these are over, and meet
/// only reloads and crashes with an immediate start, so that the times of their notifications can be checked.
package struct OnCallRun {
    private enum Action {
        case silence(group: String, lasts: Double, LabelSet)
        case takeBack, crash, reload
    }

    static let earlyGroups = ["Early1", "Early2"]
    /// No notification of this group reaches a member.
    static let failingGroup = "Failing"
    static let lateGroups = ["Late1", "Late2", failingGroup]
    /// They take turns of `turn` seconds.
    static let members = ["one", "two"]
    static let turn = 900.0
    /// When faults end, late groups begin, all alerts are over, and the run ends. Unit: seconds.
    static let phases = (calm: 1_800.0, late: 2_700.0, over: 5_400.0, end: 6_300.0)

    package var world: World
    /// The route whose promises are checked.
    let route: Route
    /// When the late groups met a crash.
    private(set) var crashTimes: [Double] = []
    /// The posted ends of the silences that nobody took back.
    private(set) var chosenEnds: [String: Timestamp] = [:]
    private var actions: [(at: Double, action: Action)] = []
    private var lastID = ""

    /// - Parameter spoil: Changes what the nodes are configured with, to show that the checks notice it.
    package init(seed: UInt64, nodes: Int? = nil, spoil: (inout Settings) -> Void = { _ in }) {
        var random = SeededRandom(seed: seed)
        var plan = Plan(seed: seed, hours: 1, using: &random, nodes: nodes)
        (plan.seconds, plan.faultsEndAt) = (Self.phases.end, Self.phases.calm)
        plan.faultPlan.downtime = min(plan.faultPlan.downtime, 300)
        var settings = Self.settings(using: &random)
        route = settings.route
        spoil(&settings)
        plan.workload = Workload(settings, resend: 15)
        for group in Self.earlyGroups + Self.lateGroups {
            let start = Self.lateGroups.contains(group) ? Self.phases.late : 0
            for instance in 0...random.next() % 3 {
                let labels: LabelSet = ["alertname": group, "instance": "\(instance)"]
                plan.workload.timelines.append(
                    .init(labels: labels, firing: Self.periods(from: start, using: &random)))
            }
            let kinds: [LabelSet] = [
                [SilenceAnnotation.acknowledgement: "true"], [SilenceAnnotation.acknowledgement: "true"], [:],
                [SilenceAnnotation.untilResolved: "2m"], [SilenceAnnotation.repetition: "mon,thu"],
            ]
            for kind in kinds where random.fraction() < 0.7 {
                let at = Double.random(in: start...(start + Self.phases.late), using: &random)
                actions.append((at, .silence(group: group, lasts: 30 + 1_200 * random.fraction(), kind)))
            }
        }
        for action in [Action.takeBack, .takeBack, .crash, .crash, .reload] {
            actions.append((Double.random(in: Self.phases.late...Self.phases.over, using: &random), action))
        }
        actions.sort { $0.at < $1.at }
        world = World(plan)
        world.keepsNotifications = true
        world.checkers.followsOnCall = true
        world.isRefused = {
            $0.groupLabels["alertname"] == Self.failingGroup && Self.members.contains($0.receiver)
        }
    }

    package mutating func run() -> Report {
        for (at, action) in actions {
            world.run(until: at)
            perform(action, on: world.anyMachine())
        }
        world.run(until: Self.phases.end)
        if world.isTraced { traceTruth() }
        for fault in OnCallChecks(self).faults { world.reportFault(fault) }
        return world.finish()
    }

    /// Adds to the trace what the checks compare the notifications with.
    private mutating func traceTruth() {
        let steps = route.escalation.map(\.after.inSeconds)
        let timers = "wait \(route.groupWait), interval \(route.groupInterval), steps \(steps)"
        world.trace("truth: \(timers)")
        for alert in world.workload.timelines {
            world.trace("truth: \(Fingerprint(of: alert.labels)) \(alert.labels) fires \(alert.firing)")
        }
        for one in world.silences(0) {
            let group = one.matcherSets.joined().map(\.value)
            world.trace("truth: silence \(one.id) of \(group) lasts \(one.span), \(one.annotations)")
        }
    }

    private mutating func perform(_ action: Action, on machine: Int) {
        switch action {
        case .silence(let group, let lasts, let annotations):
            let now = world.now(machine).wall
            let draft = SilenceDraft(
                matchers: [.init(name: "alertname", value: group, op: .equal)], startsAt: now,
                endsAt: now + .seconds(Int64(lasts)), createdBy: "user",
                comment: "\(annotations) \(world.second)",
                annotations: annotations)
            let request = world.setSilence(draft, on: machine)
            world.run(until: world.second + 5)
            if case .silence(let id) = world.reply(request) { (lastID, chosenEnds[id]) = (id, draft.endsAt) }
        case .takeBack:
            _ = world.expireSilence(lastID, on: machine)
            chosenEnds[lastID] = nil
            world.run(until: world.second + 5)
        case .crash:
            crashTimes.append(world.second)
            world.kill(machine)
            world.start(machine)
        case .reload: world.turn(machine, [.reload(world.workload.settings[0], generation: world.generation)])
        }
    }

    private static func periods(from start: Double, using random: inout SeededRandom) -> [ClosedRange<Double>]
    {
        var periods: [ClosedRange<Double>] = []
        var at = start + 600 * random.fraction()
        while at < phases.over - 60 {
            let end = min(at + 40 + (random.fraction() < 0.3 ? 100 : 2_000) * random.fraction(), phases.over)
            periods.append(at...end)
            at = end + 40 + 600 * random.fraction()
        }
        return periods
    }

    private static func settings(using random: inout SeededRandom) -> Settings {
        var route = Route(receiver: "rota")
        route.groupBy = .names(["alertname"])
        route.groupWait = .seconds(Int64(random.next() % 30))
        route.groupInterval = .seconds(Int64(20 + random.next() % 100))
        route.repeatInterval = .seconds(300)
        route.notifyWhenUnmuted = true
        route.escalation = [
            EscalationStep(receiver: "backup", after: .seconds(Int64(400 + random.next() % 200))),
            EscalationStep(receiver: "fallback", after: .seconds(350), condition: .failed),
        ]
        var hook = IntegrationRef(kind: "webhook", index: 0, sendResolved: true)
        (hook.notifyAcknowledged, hook.notifyResolvedWhenMuted) = (true, true)
        let receivers = (members + ["backup", "fallback"]).map { Receiver(name: $0, integrations: [hook]) }
        var settings = Settings(route: route, receivers: receivers + [Receiver(name: "rota")])
        var (first, turns) = (Rotation.Shift(members: [members[0]]), TimeInterval())
        let minutes = Int(turn) / 60
        turns.times = stride(from: 0, to: 24 * 60, by: 2 * minutes).map {
            .init(begin: $0, end: $0 + minutes)
        }
        first.intervals = [turns]
        settings.rotations = [Rotation(name: "rota", shifts: [first, Rotation.Shift(members: [members[1]])])]
        return settings
    }
}
