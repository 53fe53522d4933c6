internal import AMText

/// What active and ended silences and acknowledgements mean for an alert. Times are zero for "never". They
/// are when the events happened, not when a node noticed them, so all nodes compare the same times with the
/// notification log.
struct AlertMarks: Sendable {
    /// The effect of the active silences and acknowledgements.
    private(set) var muting = Muting()
    /// When its last acknowledgement ended; with `notify_when_unmuted`, its last silence too.
    var freedAt = Timestamp.zero
    /// When it was last escalated out of an acknowledgement, and when that acknowledgement ends.
    private(set) var escalatedAt = Timestamp.zero
    private(set) var sparesUntil = Timestamp.zero
    /// When that acknowledgement began, or nil while its end is not to be reported.
    var liftedSince: Timestamp?
    /// When the alert began, if it is too new for an acknowledgement that matches it.
    private(set) var returnedAt = Timestamp.zero
    /// Whether its resolved notification goes only to integrations at which it is open.
    var endsQuietly = false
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

    /// Whether it is free because somebody has escalated it. The end of a later mute or acknowledgement pages as usual.
    var isEscalated: Bool { freedAt < escalatedAt }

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
            if times.startsAt <= now { returnedAt = max(returnedAt, min(times.startsAt, end)) }
            return
        }
        if let time = silence.escalationTime(of: alert) {
            if (escalatedAt, sparesUntil) < (time, end) {
                (escalatedAt, sparesUntil, liftedSince) = (time, end, start)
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
            let hasMuted = notifiesUnmuted && max(start, times.startsAt) < end
            if effect == .holds || hasMuted { freedAt = max(freedAt, end) }
        }
    }
}
