internal import AMText

/// All that a decision needs to know about one alert of a group.
struct AlertFacts: Sendable {
    /// What keeps the alert from paging in this group. Another group of the same alert may not be muted.
    enum Mute: Sendable, Equatable {
        case none
        /// A silence, an inhibition or a time interval keeps it out of notifications.
        case muted
        /// It stays in notifications, and causes none.
        case acknowledged(since: Timestamp)
        /// It was escalated out of an acknowledgement, and does not page this receiver (`Sparing`).
        case spared(allowsRepeats: Bool)
    }

    var hash: UInt64
    var standing: Standing
    var mute = Mute.none
    /// Whether it was resolved before a gap, and its sender has not yet had time to post it as firing again.
    var isStoredResolution = false

    // The rest is set only for groups with on-call or an acknowledgement.

    /// Whether its resolution goes only to integrations at which it is open, because it resolved while acknowledged.
    var endsQuietly = false
    /// The latest end of an acknowledgement or a mute that pages again, or zero.
    var freedAt = Timestamp.zero
    /// Its start time if it began too late to be covered by an acknowledgement that matches it, or zero.
    var returnedAt = Timestamp.zero
    /// From the beginning of an acknowledgement until an escalation lifted it.
    var liftedAcknowledgement: (since: Timestamp, until: Timestamp)?
    /// The silence that `notify_silenced` reports, and whether it is recent enough to cause a notice.
    var silence: (startsAt: Timestamp, isRecent: Bool)?
}

/// The settings of an integration and the circumstances of its delivery.
struct DeliveryRules: Sendable {
    var integration: IntegrationRef
    var repeatInterval: GoDuration
    /// When the flush began.
    var now: Timestamp
    var role = Delivery.Role.own
    /// The schedule for which the receiver is on call.
    var schedule: Schedule?
    /// Whether another route notifies the integration too, and writes the same log entry.
    var sharesLogEntry = false
    /// Whether the node has just started or resumed, so that senders may have yet to repeat their alerts.
    var awaitsSenders = false
    /// Whether the node started empty less than the resolve grace ago. Peers do not share their unconfirmed
    /// alerts.
    var mayLackUnconfirmedAlerts = false
    /// Whether a peer, or the Alertmanager that this node replaces, wrote the log entry while this node was away.
    var isEntryForeign = false
    var hasPeers = false
}
