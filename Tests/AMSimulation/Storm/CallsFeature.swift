internal import AMCore
internal import AMText

/// 30 groups fire within a minute, and all call the same phone. Its owner acknowledges each call by pressing
/// a key.
/// All times are in seconds of the run.
final class CallsFeature: Feature {
    /// A key press that a node has accepted.
    struct Press {
        let call: ReceivedNotification
        let span: Range<Double>
        /// The alerts that its acknowledgements list.
        let listed: Set<Fingerprint>
    }

    static let telephone = "mobile"
    /// The receiver of the escalation step, which becomes due if two calls are not answered.
    static let backup = "relief"
    static let pause = 120.0
    static let backupAfter = 420.0

    let alertNames = ["ZoneDown"]
    let timelines: [Workload.AlertTimeline]
    private(set) var presses: [Press] = []
    /// Whether a key could not be pressed, because no node was certain to accept it.
    private(set) var hasMissedCall = false
    private var handledCount = 0

    init(random: SeededRandom) {
        var random = random
        // The last ten alerts join groups that already fire, some while a call about those groups is in
        // flight.
        timelines = (0..<40).map { number in
            let start = 100 + random.draw(number < 30 ? 0..<60 : 10..<600)
            let end = random.chance(0.2) ? start + random.draw(100..<900) : 2_000
            return Workload.AlertTimeline(
                labels: ["alertname": "ZoneDown", "service": "s\(number % 30)", "instance": "i\(number)"],
                firing: [start...end])
        }
    }

    func settings(generation: Int) -> Settings {
        var route = Route(receiver: Self.telephone)
        route.groupBy = .names(["service"])
        (route.groupWait, route.groupInterval) = (.seconds(10), .seconds(60))
        route.escalation = [EscalationStep(receiver: Self.backup, after: .seconds(Int64(Self.backupAfter)))]
        var call = IntegrationRef(kind: "twilio", index: 0, sendResolved: false)
        (call.pause, call.sender, call.ackDuration) = (.seconds(Int64(Self.pause)), 1, .minutes(15))
        let hook = IntegrationRef(kind: "webhook", index: 0, sendResolved: false)
        var settings = Settings(
            route: route,
            receivers: [
                Receiver(name: Self.telephone, integrations: [call]),
                Receiver(name: Self.backup, integrations: [hook]),
            ])
        settings.ackKeys = .simulated
        return settings
    }

    func begin(in site: Site) {
        site.schedule(every: 10, from: 105) { self.answer(site) }
    }

    func faults(in site: Site) -> [String] { BundleChecks(self, site).faults }

    /// Presses the key in the calls that have rung for a while.
    private func answer(_ site: Site) {
        let rung = site.world.notifications[handledCount...].prefix { $0.second + 10 < site.second }
        handledCount += rung.count
        for call in rung where call.notification.receiver == Self.telephone && !press(in: call, site) {
            hasMissedCall = true
        }
    }

    /// Presses the key in a call. Returns whether a node responded.
    private func press(in call: ReceivedNotification, _ site: Site) -> Bool {
        guard site.plan.isCalm(at: site.second), let machine = site.anyReadyMachine(),
            let view = site.world.view(machine),
            let link = AckLink(call.notification, sentAt: World.moment(call.second))
        else { return false }
        let (start, now) = (site.second, site.world.now(machine).wall)
        let key = ButtonPress(token: AckKeys.simulated.token(for: link), via: .call)
        guard case .submit(let draft) = key.decide(in: view, at: now) else {
            presses.append(Press(call: call, span: start..<start, listed: []))
            return true
        }
        guard site.post(draft, on: machine) != nil else { return false }
        let lists = ([draft] + draft.furtherParts).compactMap { $0.annotations["amserver_ack_alerts"] }
        let listed = lists.flatMap { $0.split(separator: ",") }.compactMap { Fingerprint(hex: String($0)) }
        presses.append(
            Press(call: call, span: start..<start + (draft.endsAt - now).inSeconds, listed: Set(listed)))
        return true
    }
}
