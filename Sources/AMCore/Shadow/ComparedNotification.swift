internal import AMText

/// A notification of the shadow or of the peers, with what `Comparison` needs to judge it. Alerts are
/// identified by their hashes.
struct ComparedNotification: Sendable {
    enum Side: Sendable { case shadow, peers }

    let side: Side
    let key: LogKey
    let time: Timestamp
    /// Nil if the peers' entry has no reason.
    let reason: NotifyReason?
    let firing: Set<UInt64>
    /// Empty if the integration does not have `send_resolved`.
    let resolved: Set<UInt64>
    /// The firing alerts that are new to the receiver, and the resolved ones that it knew as firing.
    private let began: Set<UInt64>
    private let ended: Set<UInt64>
    /// This side's previous entry, and the other side's latest entry when this notification was made.
    private let previous: LogEntry?
    let otherSide: LogEntry?
    private(set) var timing: ComparisonTiming
    /// The earliest time at which its flush may have begun.
    var flushedAfter: Timestamp

    /// Whether it has yet to be judged.
    var isPending = true
    var isPaired = false
    /// Whether its template has failed.
    var hasFailed = false
    /// Whether the peers sent it sooner or more often than the shadow's `group_wait` and `group_interval`
    /// allow. A firing alert that the shadow has not listed then counts as a difference even if it fired only
    /// briefly.
    var isFasterThanOurTimers = false
    private(set) var sampledAt: Timestamp?
    /// The alerts that this node has seen in the state that the notification reports, and those seen in
    /// another state.
    private var agreed: Set<UInt64> = []
    private var disagreed: Set<UInt64> = []

    /// Returns nil if nothing was sent for the entry.
    init?(
        _ entry: LogEntry, by side: Side, reason: NotifyReason?, after previous: LogEntry?,
        beside otherSide: LogEntry?, _ timing: ComparisonTiming, _ tables: Tables
    ) {
        (self.side, key, time, self.reason) = (side, entry.key, entry.timestamp, reason)
        (self.previous, self.otherSide, self.timing) = (previous, otherSide, timing)
        let integration = tables.settings.receivers.first { $0.name.sameBytes(as: entry.key.receiver) }?
            .integration(entry.key.integrationID)
        (firing, resolved) = (
            Set(entry.firing), integration?.sendResolved == false ? [] : Set(entry.resolved)
        )
        guard !firing.isEmpty || !resolved.isEmpty else { return nil }
        switch reason {
        case .acknowledged, .noLongerMuted, .notAcknowledged, .notificationFailed, .handover, .silenced,
            .escalated:
            began = firing
        default: began = firing.subtracting(previous?.firing ?? [])
        }
        ended = resolved.intersection(previous?.openAlerts ?? [])
        flushedAfter = entry.timestamp - timing.waiting
        if let last = [previous?.timestamp, otherSide?.timestamp].compactMap(\.self).max() {
            self.timing.allowForNewGroup(sinceLastEntry: time - last)
        }
        // The shadow's own flush saw the alerts in the reported state. Record that now, because they may
        // change before `sample` first checks them.
        if side == .shadow { agreed = firing.union(resolved) }
        guard side == .peers, let previous else { return }
        // The peer's `repeat_interval` may be shorter than the shadow's, so estimate it. A log entry normally
        // expires after twice that interval. A short retention makes it expire sooner, so the estimate is at
        // least the time since the previous entry.
        let halfLife = GoDuration(nanoseconds: (entry.expiresAt - time).nanoseconds / 2)
        self.timing.repeatInterval = min(timing.repeatInterval, max(halfLife, time - previous.timestamp))
    }

    /// Improves the estimate `flushedAfter` for the first notification of a group. That flush had to wait for
    /// `group_wait` after the oldest alert began. Only half of `group_wait` is counted, to allow for delays
    /// of the senders.
    mutating func estimateFlush(_ known: KnownAlerts, _ tables: Tables) {
        guard beginsGroup,
            let oldest = firing.compactMap({ known.start(of: $0, tables) }).min()
        else { return }
        let waited = oldest + GoDuration(nanoseconds: timing.groupWait.nanoseconds / 2)
        flushedAfter = min(max(flushedAfter, waited), time)
    }

    var beginsGroup: Bool { previous?.firing.isEmpty != false }

    /// Whether this is the first notification of a group that is new on both sides, while the shadow's group
    /// still waits for `group_wait`.
    func precedesFirstFlush(_ known: KnownAlerts, _ tables: Tables) -> Bool {
        if let previous, !previous.firing.isEmpty || time - previous.timestamp <= timing.window {
            return false
        }
        guard let index = firing.min().flatMap({ known.group(of: $0, for: key, tables) }) else {
            return false
        }
        let group = tables.groups[index]
        return !group.wasFlushed && group.dueWall > time + timing.tolerance
    }

    /// Whether this side has notified more often than the shadow's configuration allows. With that
    /// configuration, each peer would notify at most once per `group_interval`.
    /// - Parameter earlier: In the order of their arrival.
    func isTooFrequent(after earlier: [Self]) -> Bool {
        let begin = time - (timing.groupInterval - timing.tolerance)
        var (count, later) = (0, self)
        for one in earlier.reversed() where one.side == side {
            guard one.time > begin, !later.beginsGroup else { break }
            (count, later) = (count + 1, one)
        }
        return count >= max(1, timing.peers)
    }

    /// Whether the notification only repeats what the receiver already knows.
    var isRepetition: Bool { reason.map { $0 == .repeatIntervalElapsed } ?? (began.isEmpty && ended.isEmpty) }

    /// The alerts that ended earlier without a resolved notification. If one of them fires, it is a new
    /// incident.
    var endedSilently: Set<UInt64> { Set(previous?.stillOpen ?? []) }

    /// Whether this side knows that an earlier incident of the alert has ended, with or without a resolved
    /// notification.
    func followsEnd(of hash: UInt64) -> Bool {
        endedSilently.contains(hash) || previous?.resolved.contains(hash) == true
    }

    /// The deadline for the other side to send a matching notification.
    var dueAt: Timestamp { time + (isRepetition ? timing.repeatWindow : timing.window) }

    func isInWindow(of other: Self) -> Bool {
        other.side != side && (other.time - time).magnitude <= max(timing.window, other.timing.window)
    }

    /// Whether both report the same alerts. Extra resolved alerts are allowed, because Alertmanager lists a
    /// resolved alert again when its sender repeats it.
    func hasAlerts(of other: Self) -> Bool {
        firing == other.firing && ended.isSubset(of: other.resolved) && other.ended.isSubset(of: resolved)
    }

    /// Returns the alerts that the other side has not reported and that different timers do not explain. The
    /// firing ones come first, and both parts are sorted.
    ///
    /// Timers explain an alert in these cases:
    /// - One of `partners` lists it in the same state: the other side was one flush earlier or later.
    /// - Its state on this node changed soon: the other side's flush may have missed that state.
    /// - It fires, the other side had listed it before, and it is not new or was only briefly resolved or
    ///   muted: only one side's flush saw the interruption.
    /// - It is resolved, and was recently muted: the other side's flush may have dropped it.
    /// - It is resolved, and the other side never listed it as firing: that difference was already judged.
    func unexplained(by partners: [Self], _ known: KnownAlerts) -> [UInt64] {
        let lately = time - timing.window * 2
        let followsClosely = previous.map { $0.timestamp >= lately } ?? false
        let (listed, newIncidents) = (Set(otherSide?.openAlerts ?? []), endedSilently)
        let ofFiring = firing.sorted().filter { hash in
            guard lasted(hash) || isFasterThanOurTimers && !listed.contains(hash),
                !partners.contains(where: { $0.firing.contains(hash) })
            else { return false }
            guard listed.contains(hash), !isRepetition else { return true }
            guard began.contains(hash), !known.hasFiredAgain(hash, within: timing.lasting) else {
                return false
            }
            let isNewIncident =
                newIncidents.contains(hash) && known.hasBegun(hash, after: otherSide?.timestamp ?? .zero)
            return isNewIncident || !followsClosely && !known.wasInterrupted(hash, since: lately)
        }
        let ofEnded = ended.sorted().filter { hash in
            guard lasted(hash), !partners.contains(where: { $0.resolved.contains(hash) }) else {
                return false
            }
            return listed.contains(hash)
                ? !known.wasInterrupted(hash, since: lately) : otherSide == nil && !followsClosely
        }
        return ofFiring + ofEnded
    }

    /// Whether an alert's state has stayed the same on this node: `sample` has not found it both in the
    /// reported state and in another.
    func lasted(_ hash: UInt64) -> Bool { !agreed.contains(hash) || !disagreed.contains(hash) }

    /// When to call `sample` again, or nil once the other side must have flushed.
    var nextSampleAt: Timestamp? {
        guard let sampledAt else { return time }
        let end = time + timing.lasting
        return sampledAt < end ? min(sampledAt + timing.sampleInterval, end) : nil
    }

    /// Compares the reported state of alerts with their state on this node. The first call also checks the
    /// recent past.
    mutating func sample(_ hashes: [UInt64], _ known: inout KnownAlerts, _ tables: Tables, at now: Timestamp)
    {
        // Stop sampling a repeated notification after `timing.lasting`. It is judged much later, when the
        // tables no longer show the state that its alerts had.
        guard !isRepetition || nextSampleAt != nil else { return }
        let listed = sampledAt == nil ? Set(otherSide?.openAlerts ?? []) : []
        for hash in hashes {
            let fires = firing.contains(hash)
            let latest = known.standing(
                of: hash, for: key, at: min(now, time + timing.lasting), tables, now: now)
            func was(since begin: Timestamp, _ condition: (AlertStanding) -> Bool) -> Bool {
                sampledAt == nil && latest.isInGroup
                    && moments(since: begin).contains {
                        condition(known.standing(of: hash, for: key, at: $0, tables, now: now))
                    }
            }
            // Also check the recent past: this side's flush may have run between two mutes, or the other
            // side's flush during a short mute.
            let begin =
                fires ? max(flushedAfter, known.start(of: hash, tables) ?? flushedAfter) : flushedAfter
            let matchesNow = latest.fits(firing: fires)
            let matchedRecently = matchesNow || was(since: begin) { $0.fits(firing: fires) }
            let wasMuted =
                matchesNow && listed.contains(hash) && was(since: time - timing.window) { $0.isMuted }
            if matchedRecently { agreed.insert(hash) }
            if !matchesNow { disagreed.insert(hash) }
            if wasMuted || agreed.contains(hash) && disagreed.contains(hash) {
                known.markInterruption(of: hash, at: now)
            }
        }
        sampledAt = now
    }

    /// Evenly spaced times from the notification's time back to `begin`.
    private func moments(since begin: Timestamp) -> [Timestamp] {
        let steps: Int64 = 20
        let step = GoDuration(nanoseconds: max(.zero, time - begin).nanoseconds / steps)
        return (0...steps).map { time - step * $0 }
    }

    /// For example `email[0]`.
    var integrationName: String { "\(key.integration)[\(key.index)]" }

    func difference(
        _ kind: ShadowDifference.Kind, _ cause: ShadowDifference.Cause, _ reason: String,
        alert: ShadowDifference.Alert?
    ) -> ShadowDifference {
        ShadowDifference(
            kind, cause, at: time, receiver: key.receiver, integration: integrationName,
            groupKey: key.groupKey, reason: reason, alert: alert)
    }
}
