internal import AMBytes
internal import AMModel

extension Notification {
    /// Whether some alert fires.
    var isFiring: Bool { alerts.contains { !$0.isResolved } }

    /// Whether the recipient has to act: an alert is firing and unacknowledged, and the notification does not
    /// just report an acknowledgement, a silence or a handover.
    var asksForAttention: Bool { !reason.isNotice && needsAcknowledgement }

    /// The alerts that a message with this `max_alerts` lists. 0 means no limit.
    func listedAlerts(atMost maxAlerts: Int) -> [NotifiedAlert] {
        maxAlerts > 0 && maxAlerts < alerts.count ? Array(alerts.prefix(maxAlerts)) : alerts
    }

    /// The SHA-256 of the group key, as 64 lowercase hexadecimal digits. Services such as PagerDuty use it to
    /// recognize notifications of the same group. Source: notify/notify.go Key.Hash.
    var groupHash: String { Hex.encode(Digest.sha256(groupKey)) }

    /// Selects the colour for this notification's state.
    func color<Color>(firing: Color, acknowledged: Color, handover: Color, resolved: Color) -> Color {
        if reason.isNotice { return reason == .handover ? handover : acknowledged }
        return isFiring ? firing : resolved
    }
}
