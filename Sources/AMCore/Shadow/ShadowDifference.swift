package import AMText

/// A notification in which a shadow and the peers differ.
package struct ShadowDifference: Sendable, Equatable {
    package enum Kind: String, Sendable, CaseIterable {
        case onlyTheirs = "only-theirs"
        case onlyOurs = "only-ours"
        case otherAlerts = "other-alerts"
        case wouldFail = "would-fail"
    }

    /// The cases are in the order in which reports list them.
    package enum Cause: String, Sendable, CaseIterable {
        case slowerTimers = "slower-timers"
        case alertMissing = "alert-missing"
        case otherReceiver = "other-receiver"
        case muted
        case template
        case otherState = "other-state"
        case notDue = "not-due"
        case notSent = "not-sent"
        case otherGroup = "other-group"
        /// Stored by a version that did not record causes.
        case unknown
        case newIncident = "new-incident"
        case afterStart = "after-start"

        /// Whether the difference is expected even with the same configuration and alerts. It is then listed
        /// separately, and does not count as a difference.
        package var standsApart: Bool { self == .newIncident || self == .afterStart }

        package var heading: String {
            switch self {
            case .slowerTimers: "Alerts that were over before our timers let us notify"
            case .alertMissing: "Alerts that did not reach the shadow"
            case .otherReceiver: "Alerts that we route to other receivers"
            case .muted: "Alerts that we mute"
            case .template: "Templates that fail"
            case .otherState: "Alerts that fire on one side only"
            case .notDue: "Notifications that were not due here"
            case .notSent: "Notifications that they did not send, or could not deliver"
            case .otherGroup: "Alerts that reach the same receiver in another group"
            case .unknown: "Differences from before the upgrade"
            case .newIncident: "New incidents, for which AMServer pages on purpose"
            case .afterStart: "What a node did just after its start or a reload"
            }
        }
    }

    /// What has muted an alert in the shadow.
    package enum Muter: String, Sendable {
        case interval, inhibition, silence
    }

    /// An alert that the other side has not reported.
    package struct Alert: Sendable, Equatable {
        package let fingerprint: Fingerprint
        package let labels: String

        package init(_ fingerprint: Fingerprint, labels: String) {
            (self.fingerprint, self.labels) = (fingerprint, truncated(labels))
        }
    }

    package let kind: Kind
    package var cause: Cause
    /// When the notification was sent, or would have been.
    package let time: Timestamp
    package let receiver: String
    /// Has the form `KIND[INDEX]`.
    package let integration: String
    package let groupKey: String
    /// What the shadow's pipeline decided.
    package let reason: String
    /// Nil if the shadow knows only its hash.
    package let alert: Alert?
    /// Nil unless the shadow has muted the alert.
    package var mutedBy: Muter?

    package init(
        _ kind: Kind, _ cause: Cause, at time: Timestamp, receiver: String, integration: String,
        groupKey: String, reason: String, alert: Alert? = nil
    ) {
        (self.kind, self.cause, self.time, self.alert) = (kind, cause, time, alert)
        (self.receiver, self.integration) = (truncated(receiver), truncated(integration))
        (self.groupKey, self.reason) = (truncated(groupKey), truncated(reason))
    }
}

/// Truncates a string to 2,000 bytes.
private func truncated(_ text: String) -> String { Truncate.bytes(text, 2_000).text }
