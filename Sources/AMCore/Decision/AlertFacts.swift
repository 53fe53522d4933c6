internal import AMText

/// All that a decision needs to know about one alert of a group.
struct AlertFacts: Sendable {
    /// What keeps the alert from paging in this group. Another group of the same alert may not be muted.
    enum Mute: Sendable, Equatable {
        case none
        /// A silence, an inhibition or a time interval keeps it out of notifications.
        case muted
        /// It is still listed in notifications, but does not cause one.
        case acknowledged(since: Timestamp)
        /// Somebody has escalated the alert although it was acknowledged. This receiver already knew of it
        /// and is not the target of the escalation, so it is not paged until the acknowledgement would have
        /// ended. `allowsRepeats` says whether it still gets repeated notifications.
        case spared(allowsRepeats: Bool)
    }

    var hash: UInt64
    var standing: Standing
    var mute = Mute.none
    /// Whether it was resolved before a gap, and its sender has not yet had time to post it as firing again.
    var isStoredResolution = false
    var beganAt = Timestamp.zero
    /// See `Tables.expiry`.
    var expiredAt: Timestamp?
    /// If it is expired: when it stops waiting for another post.
    var graceEndsAt: Timestamp?
    /// Whether it is expired, and would be unconfirmed without the grace too, because of a gap.
    var isInRestartWait = false
    /// See `Group.returns`.
    var returnedAt: Timestamp?

    // The rest is set only for groups with on-call or an acknowledgement.

    /// Whether it resolved while it was acknowledged. Then only the integrations that have reported it as
    /// firing, and not yet as resolved, report the resolution.
    var endsQuietly = false
    /// See `AlertMarks.isKept`.
    var isKept = false
    /// When its last acknowledgement ended, or zero if it had none. With `notify_when_unmuted`, the end of a
    /// mute counts too. Receivers that were last notified before this time are paged again.
    var muteEndedAt = Timestamp.zero
    /// If an acknowledgement matches this alert but does not cover it, because the alert began too late: the
    /// alert's start or the acknowledgement's end, whichever is earlier. Otherwise zero.
    var refiredAt = Timestamp.zero
    /// If an escalation has lifted its acknowledgement: when the acknowledgement began, and when it was
    /// lifted.
    var liftedAcknowledgement: (since: Timestamp, until: Timestamp)?
    /// With `notify_silenced`: when the alert's silence began, and whether that is recent enough to notify
    /// the receiver of the silence.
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
    /// See `GapTracker.mayLackUnconfirmedAlerts`.
    var mayLackUnconfirmedAlerts = false
    /// Whether a peer, or the Alertmanager that this node replaces, wrote the log entry while this node was away.
    var isEntryForeign = false
    var hasPeers = false
    /// Whether a time interval mutes the route at this flush, and at the next one.
    var isRouteMuted = false
    var isRouteMutedSoon = false
    /// See `Group.expiriesSeenAt` and `Flush.awaitsGroupWait`.
    var expiriesSeenAt = Timestamp.zero
    var awaitsGroupWait = false
    /// Whether a withheld resolution may go before a new alert. If it has failed, both share one message.
    var sendsWithheldFirst = true
    /// Whether the receiver is a former one, and this flush ends a resolve grace for the route's own receiver.
    var followsEarlyReport = false
}
