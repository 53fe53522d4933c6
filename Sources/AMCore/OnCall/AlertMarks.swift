internal import AMText

/// What active and ended silences and acknowledgements mean for an alert. Times are zero for "never". They
/// are when the events happened, not when a node noticed them, so all nodes compare the same times with the
/// notification log.
struct AlertMarks: Sendable {
    /// The effect of the active silences and acknowledgements.
    private(set) var muting = Muting()
    /// When the alert's last acknowledgement ended. With `notify_when_unmuted`, the end of a silence counts
    /// too.
    var muteEndedAt = Timestamp.zero
    /// When the alert's last silence ended, even if the alert did not fire during it.
    private(set) var silenceEndedAt = Timestamp.zero
    /// When somebody last escalated the alert while it was acknowledged, and when that acknowledgement ends.
    private(set) var escalatedAt = Timestamp.zero
    private(set) var escalatedAckEndsAt = Timestamp.zero
    /// When the escalated acknowledgement began, or nil if nobody has escalated the alert. It is used to tell
    /// integrations with `notify_acknowledged` that the acknowledgement is over. A flush sets it to nil to
    /// delay that notice.
    var escalatedAckStartedAt: Timestamp?
    /// Set if an acknowledgement matches the alert but does not cover it, because the alert began too late.
    /// The value is the alert's start or the acknowledgement's end, whichever is earlier.
    private(set) var refiredAt = Timestamp.zero
    /// Whether the alert's resolution is sent only to integrations that were notified that it fires, and not
    /// yet that it is resolved.
    var endsQuietly = false
    /// Whether an earlier flush has seen it resolved, and the group keeps it for some integration.
    var isKept = false
    /// When the latest active silence or acknowledgement began.
    private(set) var mutedAt = Timestamp.zero
    /// When one of its silences next begins or ends.
    private(set) var changesAt: Timestamp?
    /// In a flush with `notify_silenced`: the running silence that began last, and whether it is recent enough for a
    /// notice.
    var silence: NotifiedSilence?
    var hasRecentSilence = false

    init(of slot: AlertSlot, notifiesUnmuted: Bool, _ tables: borrowing Tables, at now: Timestamp) {
        let (times, fingerprint) = (tables.alerts[slot].times, tables.alerts[slot].fingerprint)
        for number in tables.alerts[slot].silences {
            add(
                tables.silences.slots[taken: number], fingerprint, times,
                notifiesUnmuted: notifiesUnmuted, at: now)
        }
    }

    /// The marks of an alert in a view, without those of `notify_when_unmuted`.
    init(of alert: Alert, among silences: Chunked<SilenceNumber, Silence?>, at now: Timestamp) {
        for number in alert.silences {
            add(silences[taken: number], alert.fingerprint, alert.times, notifiesUnmuted: false, at: now)
        }
    }

    /// Whether an escalation request is the last thing that ended an acknowledgement of the alert. False once
    /// a later acknowledgement or mute has ended, which pages as usual.
    var isEscalated: Bool { muteEndedAt < escalatedAt }

    private mutating func add(
        _ silence: Silence, _ alert: Fingerprint, _ times: AlertTimes, notifiesUnmuted: Bool,
        at now: Timestamp
    ) {
        let (start, end) = (silence.startsAt, silence.endsAt)
        let effect = silence.effect(onAlertSince: times.beganAt)
        switch effect {
        case .mutes: break
        case .holds: if times.endsAt <= end { endsQuietly = true }
        case .predates:
            if times.startsAt <= now { refiredAt = max(refiredAt, min(times.startsAt, end)) }
            return
        }
        if let time = silence.escalationTime(of: alert) {
            if (escalatedAt, escalatedAckEndsAt) < (time, end) {
                (escalatedAt, escalatedAckEndsAt, escalatedAckStartedAt) = (time, end, start)
            }
            if now < end { changesAt = min(changesAt ?? end, end) }
            return
        }
        switch silence.state(at: now) {
        case .pending: changesAt = min(changesAt ?? start, start)
        case .active:
            changesAt = min(changesAt ?? end, end)
            muting.add(silence, effect)
            mutedAt = max(mutedAt, start)
        case .expired:
            if start < end { silenceEndedAt = max(silenceEndedAt, end) }
            let hasMuted = notifiesUnmuted && max(start, times.startsAt) < end
            if effect == .holds || hasMuted { muteEndedAt = max(muteEndedAt, end) }
        }
    }
}
