/// Why a notification is sent.
package enum NotifyReason: Sendable, Hashable {
    case firstNotification, newAlertsAdded, allAlertsResolved, someAlertsResolved, repeatIntervalElapsed
    case acknowledged, silenced, noLongerMuted, notAcknowledged, handover
    /// An escalation step is paged because this integration, such as `eu-1/sns[0]`, has failed.
    indirect case notificationFailed(String)
    /// An escalation step is paged early because this person asked for it.
    indirect case escalated(by: String)
    case unknown

    /// One of each kind.
    package static let examples: [NotifyReason] = [
        .firstNotification, .newAlertsAdded, .allAlertsResolved, .someAlertsResolved, .repeatIntervalElapsed,
        .acknowledged, .noLongerMuted, .notAcknowledged, .notificationFailed("RECEIVER/KIND[0]"), .handover,
        .silenced, .escalated(by: "NAME"), .unknown,
    ]

    private static let failurePrefix = "notification failed: "
    private static let escalatedPrefix = "escalated by "

    package init?(rawValue: String) {
        if rawValue.hasPrefix(Self.failurePrefix) {
            self = .notificationFailed(String(rawValue.dropFirst(Self.failurePrefix.count)))
        } else if rawValue.utf8.starts(with: Self.escalatedPrefix.utf8) {
            self = .escalated(by: String(rawValue.unicodeScalars.dropFirst(Self.escalatedPrefix.count)))
        } else if let known = Self.examples.first(where: { $0.rawValue == rawValue }) {
            self = known
        } else {
            return nil
        }
    }

    /// As templates and the webhook's body show it.
    package var rawValue: String {
        switch self {
        case .firstNotification: "first notification"
        case .newAlertsAdded: "new alerts added"
        case .allAlertsResolved: "all alerts resolved"
        case .someAlertsResolved: "some alerts resolved"
        case .repeatIntervalElapsed: "repeat interval elapsed"
        case .acknowledged: "acknowledged"
        case .noLongerMuted: "no longer muted"
        case .notAcknowledged: "not acknowledged"
        case .notificationFailed(let integration): Self.failurePrefix + integration
        case .escalated(let author): Self.escalatedPrefix + author
        case .silenced: "silenced"
        case .handover: "handover"
        case .unknown: "unknown"
        }
    }

    /// Whether the notification reports an acknowledgement, a silence or a handover. Such a notice must not
    /// look or sound like a page.
    package var isNotice: Bool { self == .acknowledged || self == .silenced || self == .handover }

    /// The condition of the escalation step that causes a notification with this reason, or nil if no step
    /// does.
    package var escalation: EscalationStep.Condition? {
        switch self {
        case .notAcknowledged, .escalated: .unacknowledged
        case .notificationFailed: .failed
        default: nil
        }
    }
}
