internal import AMCore
internal import AMText

/// A route that uses every on-call setting, and whose users acknowledge and silence alerts at random.
/// All times are in seconds of the run.
final class MutesFeature: Feature {
    /// The group for which every notification to a participant fails.
    static let failingGroup = "Failing"
    /// The participants, who take turns being on call for `shift` seconds.
    static let participants = ["early", "late"]
    static let shift = 900.0

    let alertNames = ["Queue", "Backlog", MutesFeature.failingGroup]
    let outages = [
        Outage(
            receivers: MutesFeature.participants, kind: .fails, span: 0..<Double.infinity,
            alertName: MutesFeature.failingGroup)
    ]
    private(set) var timelines: [Workload.AlertTimeline] = []
    /// The requested `endsAt` of each silence that nobody expired.
    private(set) var chosenEnds: [String: Timestamp] = [:]
    /// The last version of each silence that a node had on its disk, sorted by id.
    private(set) var silences: [Silence] = []
    private let settings: Settings
    private var lastID = ""
    private var random: SeededRandom

    init(_ plan: TroublePlan, random: SeededRandom) {
        self.random = random
        settings = Self.settings(using: &self.random)
        for group in alertNames {
            for instance in 0...self.random.next() % 3 {
                timelines.append(
                    .init(labels: ["alertname": group, "instance": "\(instance)"], firing: periods()))
            }
        }
    }

    var route: Route { settings.route }

    var truth: [String] {
        let steps = route.escalation.map(\.after.inSeconds)
        return ["rota has wait \(route.groupWait), interval \(route.groupInterval), steps \(steps)"]
            + silences.map { "\($0.id) lasts \($0.span), \($0.annotations)" }
    }

    func settings(generation: Int) -> Settings { settings }

    func firstLine(of alert: LabelSet) -> (route: Route, receivers: [String])? { (route, Self.participants) }

    func begin(in site: Site) {
        let kinds: [LabelSet] = [
            [SilenceAnnotation.acknowledgement: "true"], [SilenceAnnotation.acknowledgement: "true"], [:],
            [SilenceAnnotation.untilResolved: "2m"], [SilenceAnnotation.repetition: "mon,thu"],
        ]
        for group in alertNames {
            for kind in kinds where random.chance(0.7) {
                let lasts = random.whole(30..<1_200)
                act(in: site) { self.silence(group, for: lasts, kind, on: $0, site) }
            }
        }
        for _ in 0..<2 {
            act(in: site) { [self] machine in
                site.expire(lastID, on: machine)
                chosenEnds[lastID] = nil
            }
        }
        site.schedule(at: TroublePlan.phases.end - 1) { self.readSilences(site) }
    }

    func faults(in site: Site) -> [String] { MuteChecks(self, site).faults }

    /// Schedules a user's action. Users also act during the random faults, although their requests may fail.
    private func act(in site: Site, _ action: @escaping (Int) -> Void) {
        let at = random.draw(30..<TroublePlan.phases.over)
        guard site.plan.isCalm(at: at) || site.plan.unknown.contains(at) && at < TroublePlan.phases.calm
        else { return }
        site.schedule(at: at) { if let machine = site.anyReadyMachine() { action(machine) } }
    }

    private func silence(
        _ group: String, for lasts: Double, _ annotations: LabelSet, on machine: Int, _ site: Site
    ) {
        let now = site.world.now(machine).wall
        let draft = SilenceDraft(
            matchers: [.init(name: "alertname", value: group, op: .equal)], startsAt: now,
            endsAt: now + .seconds(Int64(lasts)), createdBy: "user", comment: "\(annotations) \(site.second)",
            annotations: annotations)
        if let id = site.post(draft, on: machine) { (lastID, chosenEnds[id]) = (id, draft.endsAt) }
    }

    private func readSilences(_ site: Site) {
        var latest: [String: Silence] = [:]
        for machine in site.plan.ours {
            latest.merge(site.world.disk(machine).silences) { $0.updatedAt < $1.updatedAt ? $1 : $0 }
        }
        silences = latest.values.sorted { $0.id < $1.id }
    }

    private func periods() -> [ClosedRange<Double>] {
        var periods: [ClosedRange<Double>] = []
        var at = random.draw(30..<600)
        while at < TroublePlan.phases.over - 60 {
            let end = min(at + random.draw(40..<(random.chance(0.3) ? 140 : 2_000)), TroublePlan.phases.over)
            periods.append(at...end)
            at = end + random.draw(40..<640)
        }
        return periods
    }

    private static func settings(using random: inout SeededRandom) -> Settings {
        var route = Route(receiver: "rota")
        route.groupBy = .names(["alertname"])
        route.groupWait = .seconds(Int64(random.next() % 30))
        route.groupInterval = .seconds(Int64(20 + random.next() % 100))
        route.repeatInterval = .seconds(300)
        // An escalation step for unacknowledged alerts also turns on `notify_when_unmuted`.
        route.escalation = [
            EscalationStep(receiver: "lead", after: .seconds(Int64(400 + random.next() % 200))),
            EscalationStep(receiver: "fallback", after: .seconds(350), condition: .failed),
        ]
        var hook = IntegrationRef(kind: "webhook", index: 0, sendResolved: true)
        (hook.notifyAcknowledged, hook.notifyResolvedWhenMuted) = (true, true)
        let receivers = (participants + ["lead", "fallback"]).map { Receiver(name: $0, integrations: [hook]) }
        var settings = Settings(route: route, receivers: receivers + [Receiver(name: "rota")])
        var (first, shifts) = (Rotation(participants: [participants[0]]), TimeInterval())
        let minutes = Int(shift) / 60
        shifts.times = stride(from: 0, to: 24 * 60, by: 2 * minutes).map {
            .init(begin: $0, end: $0 + minutes)
        }
        first.intervals = [shifts]
        settings.schedules = [
            Schedule(name: "rota", rotations: [first, Rotation(participants: [participants[1]])])
        ]
        return settings
    }
}
