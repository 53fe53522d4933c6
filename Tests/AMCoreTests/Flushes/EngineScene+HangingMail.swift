import AMCore
import AMText
import Testing

extension Settings {
    /// One group, flushed at once. `team` has a webhook, and an email whose attempts may take five minutes.
    static func slowMail(interval: Int64 = 10, _ change: (inout IntegrationRef) -> Void = { _ in })
        -> Settings
    {
        var settings = simple(wait: 0, interval: interval, groupBy: .names([])).withMail
        settings.receivers[0].integrations[1].minAttemptTime = .minutes(5)
        change(&settings.receivers[0].integrations[1])
        return settings
    }
}

extension EngineScene {
    /// The alert fires, and each email hangs until `answerMail`.
    init(
        hangingMail settings: Settings, firing name: String = "A",
        options: EngineOptions = EngineOptions(dispatchAt: EngineScene.epoch.steady)
    ) {
        self.init(settings, options: options)
        respond = { $0.integration.kind == "email" ? nil : .delivered(keep: nil) }
        fire(name, at: 0)
    }

    /// The response to the latest email.
    func mailResponse(_ result: DeliveryOutcome.Result = .delivered(keep: nil), retryAfter: Int64 = 0) throws
        -> Input
    {
        let last = notifications.last { $0.notification.integration.kind == "email" }
        let id = try #require(last).notification.id
        return .delivered(
            DeliveryOutcome(id: id, result: result, seconds: 1, retryAfter: .seconds(retryAfter)))
    }

    mutating func answerMail(
        at second: Double, _ result: DeliveryOutcome.Result = .delivered(keep: nil), retryAfter: Int64 = 0
    ) throws {
        advance(to: second)
        turn([try mailResponse(result, retryAfter: retryAfter)])
    }

    mutating func mailAttempts(until end: Double) -> [String] { attempts(until: end, of: "team/email[0]") }

    /// Reloads the configuration in force, with a change.
    mutating func reloadSettings(at second: Double, _ change: (inout Settings) -> Void = { _ in }) {
        advance(to: second)
        var settings = value.settings
        change(&settings)
        turn([.reload(settings, generation: value.generation + 1)])
    }
}
