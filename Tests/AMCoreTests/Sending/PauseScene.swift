import AMCore
import AMText

extension Settings {
    /// A group for each alert name, flushed after 10 seconds and then every 100. `team` has a pause.
    static func paced(
        _ pause: Int64 = 20, steps: [EscalationStep] = [],
        integration: (inout IntegrationRef) -> Void = { _ in }
    ) -> Settings {
        var settings = onCall(steps: steps, route: { $0.groupBy = .names(["alertname"]) })
        settings.receivers[0].integrations[0].pause = .seconds(pause)
        integration(&settings.receivers[0].integrations[0])
        return settings
    }

    /// The same, with a second integration of `team` that has no pause.
    var withMail: Settings {
        var settings = self
        settings.receivers[0].integrations.append(IntegrationRef(kind: "email", index: 0, sendResolved: true))
        return settings
    }
}

extension DeliveryOutcome.Result {
    static let outage = Self.failed(text: "down", retry: true, reason: .serverError)
    static let tooFast = Self.failed(text: "too fast", retry: true, reason: .rateLimited)
}

extension Notification {
    /// The alerts: `+` firing, `-` resolved.
    var names: String { alerts.map { ($0.isResolved ? "-" : "+") + ($0.labels["alertname"] ?? "") }.joined() }
}

extension EngineScene {
    /// Advances the time. Returns the attempts of an integration, and broken invariants if there are any.
    mutating func attempts(until end: Double, of integration: String = "team/webhook[0]") -> [String] {
        advance(to: end)
        return notifications.filter { IntegrationID($0.notification).name == integration }
            .map { "\(Int($0.at)) \($0.notification.names)" } + value.brokenInvariants()
    }

    /// From now on the first attempt about an alert fails.
    mutating func failOnce(_ name: String, with result: DeliveryOutcome.Result = .outage) {
        respond = { $0.names == "+" + name && $0.attempt == 1 ? result : .delivered(keep: nil) }
    }
}
