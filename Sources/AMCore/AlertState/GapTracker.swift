package import AMText

/// A period in which this node received no alerts: it was stopped or suspended, or did not exist yet.
package struct Gap: Sendable, Hashable {
    /// Zero if the node started without a journal.
    package var begin: Timestamp
    package var end: Timestamp
    /// The `resolve_timeout` when the gap was over, which says for how long alerts are unconfirmed. It is
    /// kept here so that a reload with a longer timeout does not make resolved alerts unconfirmed again.
    package var resolveTimeout: GoDuration

    package init(begin: Timestamp, end: Timestamp, resolveTimeout: GoDuration) {
        (self.begin, self.end, self.resolveTimeout) = (begin, end, resolveTimeout)
    }

    /// Whether an alert was resolved when the gap began, and has not been posted since.
    func beganAfterEnd(of times: AlertTimes) -> Bool {
        times.updatedAt <= begin && times.isResolved(at: begin)
    }
}

/// Tracks the gaps, in which this node could not receive alerts. Each startup ends a gap, and so does the end
/// of a long standstill (a suspension of the process).
///
/// An alert that nobody has posted since a gap is *unheard*: the node may have missed an update. After a gap
/// the senders have a *resend window*, in which each of them repeats all its alerts once.
struct GapTracker: Sendable {
    /// In chronological order. Never empty, because every startup ends a gap.
    private(set) var gaps: [Gap]
    /// Whether the journal has the latest gap.
    var isWritten = false
    /// When this process began to accept alerts.
    private(set) var startedAt: Timestamp
    private let steadyStart: SteadyTime
    /// From when the current resend window is counted.
    private(set) var resendWindowStart: Timestamp
    /// When the current resend window first began. Further standstills extend the window, to at most twice its
    /// length from this time. A standstill that is longer than the resend window does not count towards that
    /// limit.
    private var resendWindowFirstBeganAt: Timestamp
    /// The length of the resend window.
    let resendWindow: GoDuration
    /// The maximum time for which an alert is unconfirmed, unless another gap follows. An unconfirmed alert
    /// that nobody was notified of also pages only within this time after its last update.
    let maxUnconfirmedTime: GoDuration
    /// For how long an expired alert is unconfirmed even without a gap (`--alerts.resolve-grace`).
    let resolveGrace: GoDuration
    private let keptGaps: Int
    /// The earliest time from which, according to a peer, no unconfirmed alert is missing here.
    private var suppliedFrom: Timestamp?

    /// A new node has missed everything, so it begins with one gap from time zero.
    init(at start: Now, _ settings: Settings, _ options: EngineOptions) {
        let (now, limits) = (start.wall, options.limits)
        steadyStart = start.steady
        resolveGrace = options.resolveGrace
        gaps = [Gap(begin: .zero, end: now, resolveTimeout: settings.resolveTimeout)]
        (startedAt, resendWindowStart, resendWindowFirstBeganAt) = (now, now, now)
        (resendWindow, maxUnconfirmedTime, keptGaps) = (
            limits.resendWindow, limits.maxUnconfirmedTime, limits.gaps
        )
    }

    var latest: Gap { gaps[gaps.count - 1] }

    /// When the latest gap ended: at startup, or at the end of a standstill.
    var resumedAt: Timestamp { latest.end }

    /// Whether the latest gap ended with a startup without a journal.
    var startedEmpty: Bool { latest.begin.isZero }

    /// Whether the node started without a journal after the last update of an alert, which it therefore has from a
    /// peer. It counts back from now, because a new node may since have taken the time of the majority.
    func startedEmpty(after times: AlertTimes, at now: Now) -> Bool {
        startedEmpty && times.updatedAt < now.wall - (now.steady - steadyStart)
    }

    /// Whether a moment lies in the latest gap. A log entry from then was written by a peer, or by the
    /// Alertmanager whose files this node has taken over.
    func wasAway(at moment: Timestamp) -> Bool { latest.begin < moment && moment <= latest.end }

    /// Whether the resend window is running, so that there may be firing alerts that this node has not
    /// received yet.
    func awaitsSenders(at now: Timestamp) -> Bool { now < resendWindowStart + resendWindow }

    /// Whether the node started without a journal less than `resolveGrace` ago, and no peer has supplied all
    /// alerts that are in their resolve grace (`GraceTransfer`).
    func mayLackUnconfirmedAlerts(at now: Timestamp) -> Bool { now < lacksUnconfirmedAlertsUntil }

    var lacksUnconfirmedAlertsUntil: Timestamp {
        let end = gaps[0].begin.isZero ? gaps[0].end + resolveGrace : .zero
        return min(end, suppliedFrom ?? end)
    }

    /// Records that a peer has supplied all alerts whose resolve grace lasts beyond `moment`.
    mutating func recordTransfer(completeFrom moment: Timestamp) {
        suppliedFrom = min(moment, suppliedFrom ?? moment)
    }

    /// Returns the first gap after the last update of an alert, or nil if it was posted after the latest gap.
    func gap(after times: AlertTimes) -> Gap? {
        times.updatedAt < latest.end ? gaps.first { times.updatedAt < $0.end } : nil
    }

    /// Whether an alert gets the resolve grace when it expires. Only those of a rule evaluator do, unless it
    /// has posted the alert as resolved, or has shortened a timeout that the server chose.
    /// Scene: `a post that shortens a timeout earns no grace`
    func hasResolveGrace(_ times: AlertTimes) -> Bool {
        resolveGrace > .zero && times.isFromRuleEvaluator && !times.shortensTimeout && !times.isEndedBySender
    }

    /// The last moment at which this node knew the state of an alert: the beginning of the gap if the alert
    /// was firing then and has not been posted since, and otherwise its last update.
    func lastContact(with times: AlertTimes) -> Timestamp {
        guard let gap = gap(after: times), gap.begin < times.endsAt else { return times.updatedAt }
        return gap.begin
    }

    /// Whether an alert was resolved before a gap, and its sender has not yet had time to post it as firing
    /// again. Further gaps at most double that time, so a crash loop cannot delay the resolved notification
    /// forever.
    func mayHaveFiredAgain(of times: AlertTimes, at now: Timestamp) -> Bool {
        guard times.updatedAt < latest.end, let first = gaps.firstIndex(where: { times.updatedAt < $0.end })
        else {
            return false
        }
        return gaps[first].beganAfterEnd(of: times) && now < deadline(of: resendWindow, afterGap: first)
    }

    /// Returns when a wait for the senders ends. The wait begins at `gaps[first].end`, and later gaps extend
    /// it.
    func deadline(of wait: GoDuration, afterGap first: Int) -> Timestamp {
        var (deadline, limit) = (gaps[first].end + wait, gaps[first].end + wait * 2)
        // If another gap begins during the wait, restart the wait, because the awaited update may be lost in
        // that gap.
        // Scene: `further gaps at most double the wait`
        for gap in gaps[(first + 1)...] where gap.begin < deadline {
            // A gap that is longer than the wait does not count towards the limit. If the node ran for a
            // minute and then stopped for a day, the senders still need their time.
            // Scene: `a long second stop does not use up the wait for the sender`
            if gap.end - gap.begin > wait { limit = limit + (gap.end - gap.begin) }
            // Apply the limit, or a node that restarts every few minutes would never resolve its alerts.
            // Scene: `further gaps at most double the wait`
            deadline = min(gap.end + wait, limit)
        }
        return deadline
    }

    /// Adds the gap of a standstill that has just ended.
    mutating func add(_ gap: Gap) {
        // If the standstill began within a resend window, it only extends that window. If each standstill
        // began a new one, a machine that stalls every minute would wait for its senders forever.
        // Scene: `standstills at most double the resend window`
        if !awaitsSenders(at: gap.begin) { resendWindowFirstBeganAt = gap.end }
        gaps = gaps.suffix(keptGaps - 1) + [gap]
        isWritten = false
        let first = gaps.firstIndex { resendWindowFirstBeganAt <= $0.end } ?? gaps.count - 1
        resendWindowStart = deadline(of: resendWindow, afterGap: first) - resendWindow
    }

    /// Sets the beginning of the startup gap to the last time at which the journal shows the node alive.
    mutating func restore(aliveAt: Timestamp) { gaps[gaps.count - 1].begin = min(aliveAt, latest.end) }

    /// Adds the gaps of earlier runs.
    mutating func restore(_ stored: [Gap]) {
        // Drop the gaps that are dated in the future, because the clock of the last run was ahead. Otherwise
        // everything that peers have sent meanwhile would seem to be from before the shutdown.
        // Scene: `a stored gap from the future does not hide what a peer has sent`
        let past = stored.filter { $0.begin < latest.begin && $0.end <= latest.end }
        gaps = past.suffix(keptGaps - 1) + [latest]
    }

    /// Keeps all gaps in the past. After the clock was set back, new posts would otherwise look older than
    /// the latest gap, and their alerts unheard.
    /// Scene: `a post after the clock was set back is not taken for one from before the start`
    mutating func keepGapsInPast(at now: Timestamp) {
        guard now < latest.end else { return }
        for i in gaps.indices {
            (gaps[i].begin, gaps[i].end) = (min(gaps[i].begin, now), min(gaps[i].end, now))
        }
        startedAt = min(startedAt, now)
        (resendWindowStart, resendWindowFirstBeganAt) = (
            min(resendWindowStart, now), min(resendWindowFirstBeganAt, now)
        )
    }
}
