package import AMText

/// Identifies an integration of a receiver. The engine does not know how it sends.
package struct IntegrationRef: Sendable, Hashable {
    /// The kind, e.g. `webhook`.
    package var kind: String
    /// Counted from 0 within its kind and receiver.
    package var index: Int
    /// A name for its messages, such as `call`. Empty if the kind is descriptive enough.
    package var medium = ""
    /// Whether it reports resolved alerts.
    package var sendResolved: Bool
    /// Whether it reports resolved alerts for which no firing notification could be sent.
    package var notifyMissed: Bool
    /// Whether it reports that somebody acknowledged alerts that it has reported as firing.
    package var notifyAcknowledged = false
    /// Whether it reports that somebody silenced alerts that it has reported as firing.
    package var notifySilenced = false
    /// Whether an alert that it has reported as firing is reported as resolved even if it is muted by then.
    package var notifyResolvedWhenMuted = false
    /// Whether the service opens an incident for a group, which later messages join until one resolves it.
    package var opensIncidents = false
    /// Whether it gets the notice of a handover.
    package var notifyHandover = false
    /// How long alerts must stay unacknowledged and unmuted, once the escalation has reached the receiver,
    /// before this integration is notified. Zero means immediately.
    package var after = GoDuration.zero
    /// The duration of an acknowledgement made with the button in a message, or nil if messages have no
    /// button.
    package var ackDuration: GoDuration?
    /// Whether messages have a button and `ack_duration` is not set, so that `DefaultAcknowledgement` applies.
    package var isAckDurationDefault: Bool = false
    /// The timeout of one attempt. Zero if there is none, or if the integration applies it itself.
    package var timeout = GoDuration.zero
    /// How long after the start of its flush a running attempt may continue, even if the flush's deadline
    /// comes earlier. Zero if that deadline ends it.
    package var minAttemptTime: GoDuration = .zero
    /// The minimum time between the starts of two attempts, over all groups. Zero means no minimum.
    package var pause = GoDuration.zero
    /// Without a `pause`, the minimum time between the attempts of notifications that the service has rejected
    /// with a rate limit, over all groups. Zero if they are retried like any other failure.
    package var rateLimitPause: GoDuration = .zero
    /// A hash of the destination. Integrations of one kind that have a pause and the same hash share the
    /// pause. Nil if the pause is not shared.
    package var destination: UInt64?
    /// With a pause, queued messages with a higher priority are sent first. The service's default is 0.
    package var priority = 0
    /// A hash of the sending account, such as a Twilio account and number. If the integration has a pause,
    /// notifications in one queue with the same sender are combined into one message, up to a limit. Nil if
    /// they are never combined.
    package var sender: UInt64?
    /// A hash of all settings, which a reload uses to detect that a request in flight is outdated. Nil if the
    /// URL is in a file: an operator may have corrected that file, so every reload counts as a change.
    package var settingsHash: UInt64? = 0
    package init(kind: String, index: Int, sendResolved: Bool, notifyMissed: Bool = false) {
        self.kind = kind
        self.index = index
        self.sendResolved = sendResolved
        self.notifyMissed = notifyMissed
    }
}
