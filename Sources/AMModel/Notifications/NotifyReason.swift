/// Why a notification is sent.
package enum NotifyReason: Sendable, Hashable {
    case firstNotification, newAlertsAdded, allAlertsResolved, someAlertsResolved, repeatIntervalElapsed
    case acknowledged, noLongerMuted, notAcknowledged, handover
    /// With the integration that failed: `eu-1/sns[0]`.
    indirect case notificationFailed(String)
    case unknown

    /// One of each kind.
    package static let examples: [NotifyReason] = [
        .firstNotification, .newAlertsAdded, .allAlertsResolved, .someAlertsResolved, .repeatIntervalElapsed,
        .acknowledged, .noLongerMuted, .notAcknowledged, .notificationFailed("RECEIVER/KIND[0]"), .handover,
        .unknown,
    ]

    private static let failurePrefix = "notification failed: "

    package init?(rawValue: String) {
        if rawValue.hasPrefix(Self.failurePrefix) {
            self = .notificationFailed(String(rawValue.dropFirst(Self.failurePrefix.count)))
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
        case .handover: "handover"
        case .unknown: "unknown"
        }
    }

    /// The kind of escalation step that has this reason, if any.
    package var escalation: EscalationStep.Condition? {
        switch self {
        case .notAcknowledged: .unacknowledged
        case .notificationFailed: .failed
        default: nil
        }
    }
}
