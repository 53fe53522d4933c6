internal import AMMessages
internal import AMModel
internal import AMText

/// The fallback for a message whose template fails or renders nothing. It lists the plain facts about the
/// alerts, such as labels and annotations, and the template's error.
struct PlainMessage {
    private let notification: Notification
    private let externalURL: String

    init(_ notification: Notification, externalURL: String) {
        self.notification = notification
        self.externalURL = externalURL
    }

    /// The status and the values of the group labels, such as `[FIRING:2] DiskFull db1`. If there are no
    /// group labels, the labels that all alerts share are used.
    var title: String {
        let firing = notification.alerts.count { !$0.isResolved }
        let usual = firing == 0 ? "RESOLVED" : "FIRING:\(firing)"
        let notices: [NotifyReason: String] = [
            .acknowledged: "ACKNOWLEDGED", .silenced: "SILENCED", .handover: "ON CALL",
        ]
        let status = notices[notification.reason] ?? usual
        let labels =
            notification.groupLabels.isEmpty
            ? LabelSet(commonTo: notification.alerts.map(\.labels)) : notification.groupLabels
        return ("[\(status)] " + values(labels)).trimmingWhiteSpace()
    }

    /// The text without a line ending after the last line.
    /// - Parameter error: The error of the template, or nil if its result was blank.
    func text(listing alerts: [NotifiedAlert], error: String?) -> String {
        var lines = [title, ""]
        append("Alerts Firing", alerts.filter { !$0.isResolved }, to: &lines)
        append("Alerts Resolved", alerts.filter(\.isResolved), to: &lines)
        lines.append("Alertmanager: \(externalURL)/#/\(linkedPage)")
        if let error { lines.append("The template of this message failed: \(error)") }
        return lines.joined(separator: "\n")
    }

    /// The same page as in the template `__alertmanagerURL`. A handover notice links to the list of the schedule's
    /// alerts, because a receiver's page shows what that receiver was sent, and the new participant got nothing yet.
    private var linkedPage: String {
        if notification.isChangeNotice { return "on-call" }
        guard notification.reason == .handover else {
            return "alerts?receiver=" + URLEscape.queryComponent(Regexp.quoteMeta(notification.receiver))
        }
        let schedule = Quote.quote(notification.groupLabels["on_call"] ?? "")
        return "alerts?filter=" + URLEscape.queryComponent("@receiver=" + schedule)
    }

    /// The text for a field that expects HTML.
    static func asHTML(_ text: String) -> String { "<pre>" + MarkupEscaper.html.escape(text) + "</pre>" }

    private func append(_ heading: String, _ alerts: [NotifiedAlert], to lines: inout [String]) {
        guard !alerts.isEmpty else { return }
        lines.append(heading + ":")
        for alert in alerts {
            lines.append("Labels:")
            lines += alert.labels.withoutBorrowed.labels.map { " - \($0.name) = \($0.value)" }
            if !alert.annotations.isEmpty {
                lines.append("Annotations:")
                // The description of a notice repeats its summary.
                lines += alert.annotations.labels
                    .filter { notification.reason != .handover || $0.name != "description" }
                    .map { " - \($0.name) = \($0.value)" }
            }
            if !alert.generatorURL.isEmpty { lines.append("Source: " + alert.generatorURL) }
            if alert.isUnconfirmed { lines.append(BuiltInTemplates.unconfirmed) }
            if !alert.acknowledgedBy.isEmpty { lines.append("Acknowledged by " + alert.acknowledgedBy) }
            if let silence = alert.silence {
                lines.append(
                    "Silenced by \(silence.author) until \(silence.endsAt.apiText()): \(silence.comment)")
            }
            lines.append("")
        }
    }

    private func values(_ labels: LabelSet) -> String {
        let names = labels.withoutBorrowed.labels.filter {
            $0.name != "alertname" && $0.name != ManualPage.idLabel
        }
        let first = labels["alertname"].map { [$0] } ?? []
        return (first + names.map(\.value)).joined(separator: " ")
    }
}
