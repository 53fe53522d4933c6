internal import AMCore
internal import AMText

/// A team with its paging route. All teams use the same alert names, and group by them.
struct Team: Sendable {
    /// The value of the label `team`. Empty for the team with the catch-all route, whose alerts lack the
    /// label.
    let label: String
    let name: String
    /// The route before any reload.
    private(set) var route: Route
    /// A route with the same matchers, whose receiver is also the receiver of an escalation step.
    private(set) var sibling: Route?
    private let isSiblingFirst: Bool
    private let hook: IntegrationRef

    /// The two names of the receiver that the route pages before any escalation: its initial name, and the
    /// name that a reload may give it.
    var firstLine: [String] { ["\(name)-phone", "\(name)-pager"] }

    init(label: String, _ switches: Set<Switch>, using random: inout SeededRandom) {
        func seconds(_ range: ClosedRange<Int64>) -> GoDuration {
            .seconds(.random(in: range, using: &random))
        }
        self.label = label
        name = label.isEmpty ? "ops" : label
        route = Route(receiver: "\(name)-phone")
        route.groupBy = .names(["alertname"])
        route.groupWait = seconds(0...30)
        route.groupInterval = random.fraction() < 0.2 ? .minutes(5) : seconds(20...120)
        if random.fraction() < 0.4 { route.repeatInterval = route.groupInterval + seconds(120...300) }
        // `=` cannot fail.
        let matcher = try? Matcher(name: "team", op: .equal, value: label)
        if let matcher, !label.isEmpty { route.matchers = [matcher] }
        if switches.contains(.siblings), !label.isEmpty {
            sibling = route
            sibling?.receiver = "\(name)-chat"
            if random.fraction() < 0.5 { sibling?.groupInterval = seconds(20...120) }
            if random.fraction() < 0.5 { sibling?.groupWait = seconds(0...30) }
        }
        isSiblingFirst = random.fraction() < 0.5
        func delay(_ usual: ClosedRange<Int64>) -> GoDuration {
            switches.contains(.shortSteps) && random.fraction() < 0.6 ? seconds(2...25) : seconds(usual)
        }
        route.escalation = [
            EscalationStep(receiver: "\(name)-backup", after: delay(90...400)),
            EscalationStep(receiver: "\(name)-chat", after: delay(200...600)),
            EscalationStep(receiver: "everyone", after: delay(90...150), condition: .failed),
        ]
        var hook = IntegrationRef(kind: "webhook", index: 0, sendResolved: true)
        (hook.notifyAcknowledged, hook.notifyResolvedWhenMuted) = (random.fraction() < 0.5, true)
        self.hook = hook
    }

    /// Adds the team to a configuration. The team with the catch-all route must be added first.
    /// - Parameters:
    ///   - participant: The name from `firstLine` that the route pages.
    ///   - schedule: The name of an on-call receiver with that participant, or nil to page directly.
    func add(to settings: inout Settings, participant: String, schedule: String?) {
        var paging = route
        paging.receiver = schedule ?? participant
        settings.receivers += [participant, "\(name)-backup", "\(name)-chat"].map {
            Receiver(name: $0, integrations: [hook])
        }
        if let schedule {
            settings.receivers.append(Receiver(name: schedule))
            settings.schedules.append(
                Schedule(name: schedule, rotations: [Rotation(participants: [participant])]))
        }
        guard !label.isEmpty else {
            settings.route = paging
            return settings.receivers.append(Receiver(name: "everyone", integrations: [hook]))
        }
        var routes = sibling.map { isSiblingFirst ? [$0, paging] : [paging, $0] } ?? [paging]
        routes[0].continues = routes.count > 1
        settings.route.children += routes
    }
}
