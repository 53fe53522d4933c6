internal import AMCore
internal import AMText

extension JSONObject {
    /// Adds the upcoming notifications of a group, and its escalation if one is running.
    /// - Parameter alert: The alert that the request asks about, if any. Notifications that do not include it
    ///   get `forOtherAlerts`.
    mutating func add(_ forecast: Forecast, of group: GroupExplanation, for alert: Fingerprint?) {
        if let since = group.escalatingSince {
            var escalation = JSONObject()
            escalation.text("since", since.apiText())
            escalation.objects("next", forecast.steps.map(Self.step))
            if !group.escalatedTo.isEmpty { escalation.texts("taken", group.escalatedTo) }
            object("escalation", escalation)
        }
        guard !forecast.pages.isEmpty else { return }
        objects(
            "forecast",
            forecast.pages.map { page in
                var out = JSONObject(page)
                out.boolIfTrue("queued", group.waiting.contains { $0.integration == page.integration })
                out.boolIfTrue("forOtherAlerts", alert.map { !page.alerts.contains($0) } ?? false)
                return out
            })
    }

    init(_ page: Forecast.Page) {
        self = Self.recipient(of: page, namingIntegration: true)
        text("reason", page.reason.rawValue)
        if let condition = page.reason.escalation { text("if", condition.rawValue) }
        boolIfTrue("delayed", page.isDelayed)
        boolIfTrue("retry", page.isRetry)
    }

    private static func step(_ page: Forecast.Page) -> JSONObject {
        var out = recipient(of: page, namingIntegration: page.isDelayed)
        out.text("if", (page.reason.escalation ?? .unacknowledged).rawValue)
        return out
    }

    private static func recipient(of page: Forecast.Page, namingIntegration: Bool) -> JSONObject {
        var out = JSONObject()
        let id = page.integration
        out.text("receiver", page.addressee)
        if !id.receiver.sameBytes(as: page.addressee) { out.text("member", id.receiver) }
        if namingIntegration {
            out.text("integration", "\(id.kind)[\(id.index)]")
            out.textIfAny("medium", page.medium)
        }
        out.text("at", page.dueAt.apiText())
        return out
    }
}
