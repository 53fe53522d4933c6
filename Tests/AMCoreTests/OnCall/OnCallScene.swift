import AMCore
import AMText

extension Settings {
    /// One group for all alerts, flushed after 10 seconds and then every 100. Scenes begin on a Friday at
    /// 08:00 UTC; 300 seconds later `rota` passes from `one` to `two`.
    static func onCall(
        repeatAfter: Int64 = 36_000, steps: [EscalationStep] = [],
        integration: (inout IntegrationRef) -> Void = { _ in },
        route: (inout Route) -> Void = { _ in }
    ) -> Settings {
        var settings = simple(
            wait: 10, interval: 100, repeatAfter: repeatAfter, groupBy: .names([]), change: route)
        settings.route.escalation = steps
        var hook = settings.receivers[0].integrations[0]
        integration(&hook)
        settings.receivers = ["team", "backup", "all", "one", "two"].map {
            Receiver(name: $0, integrations: [hook])
        }
        settings.receivers += [Receiver(name: "rota"), Receiver(name: "nobody")]
        var rotation = Rotation(participants: ["two", "one"])
        rotation.start = LocalTime(EngineScene.epoch.wall + .seconds(300), in: .utc)
        settings.schedules = [Schedule(name: "rota", rotations: [rotation])]
        return settings
    }
}

extension EscalationStep {
    static func to(_ receiver: String, after seconds: Int64, if condition: Condition = .unacknowledged)
        -> Self
    {
        EscalationStep(receiver: receiver, after: .seconds(seconds), condition: condition)
    }
}

extension SilenceDraft {
    static let acknowledging: LabelSet = ["amserver_ack": "true"]

    /// A silence for the alert names that match a pattern. Times are in seconds of the scene.
    init(_ pattern: String, _ span: ClosedRange<Int64>, _ annotations: LabelSet = [:], id: String = "") {
        self.init(
            id: id, matchers: [.init(name: "alertname", value: pattern, op: .regexp)],
            startsAt: EngineScene.epoch.wall + .seconds(span.lowerBound),
            endsAt: EngineScene.epoch.wall + .seconds(span.upperBound), createdBy: "me",
            annotations: annotations)
    }
}

extension Notification {
    /// The receiver, the alerts (`+` unacknowledged, `~` acknowledged, `-` resolved) and the reason.
    var page: String {
        let names = alerts.map {
            ($0.isResolved ? "-" : $0.acknowledgedBy.isEmpty ? "+" : "~") + ($0.labels["alertname"] ?? "")
        }
        return "\(receiver) \(names.joined()) \(reason.rawValue)"
    }
}

extension EngineScene {
    /// A scene in which these alerts fire from the beginning.
    init(_ settings: Settings, firing names: String...) {
        self.init(settings)
        for name in names { fire(name, at: 0) }
    }

    mutating func fire(_ name: String, at second: Double) {
        advance(to: second)
        post(["alertname": name], until: 1_000_000)
    }

    mutating func resolve(_ name: String, at second: Double) {
        advance(to: second)
        post(["alertname": name], until: second)
    }

    /// Returns the id, or the text of the rejection.
    @discardableResult
    mutating func set(_ draft: SilenceDraft, at second: Double) -> String {
        advance(to: second)
        let id = request()
        turn([.setSilence(draft, id)])
        switch replies[id] {
        case .silence(let text), .refused(let text), .forbidden(let text), .unavailable(let text),
            .inMemory(let text, _):
            return text
        default: return ""
        }
    }

    @discardableResult
    mutating func acknowledge(_ pattern: String, _ span: ClosedRange<Int64>, id: String = "") -> String {
        set(SilenceDraft(pattern, span, SilenceDraft.acknowledging, id: id), at: Double(span.lowerBound))
    }

    mutating func expire(_ id: String, at second: Double) {
        advance(to: second)
        turn([.expireSilence(id: id, request())])
    }

    /// Advances the time. Returns the attempts, and broken invariants if there are any.
    mutating func pages(until end: Double, after start: Double = 10) -> [String] {
        advance(to: end)
        return notifications.filter { $0.at > start }.map { "\(Int($0.at)) \($0.notification.page)" }
            + value.brokenInvariants()
    }
}

extension EngineScene {
    /// The forecast of the first group.
    var forecast: Forecast {
        let view = value.view()
        return Forecaster(for: view.groups.indices, in: view, at: now.wall).forecast(of: .lowest)
    }
}
