internal import AMText

/// Decides what a flush does with alerts that no sender has repeated since this node's absence.
///
/// | the alert | the flush |
/// | --- | --- |
/// | unconfirmed, and a receiver knows that it fires | lists it, but does not notify because of it |
/// | unconfirmed, and nobody was told of it before a short absence | notifies |
/// | unconfirmed otherwise | leaves it out |
/// | fires here, but a peer has reported it as resolved during the absence | leaves it out; it becomes unconfirmed |
/// | ended before the absence, and may be firing again at a peer | leaves it for a later flush |
/// | ended, and a peer has reported alerts of the group that this node lacks | leaves it for a later flush |
/// | ended, and a peer has reported alerts that an unconfirmed one inhibits here | leaves it for a later flush |
struct RememberedAlerts {
    /// Positions in the snapshot of the alerts that go on; nil: the flush has nothing to say.
    private(set) var remaining: [Int]?
    /// Slots of resolved alerts that a later flush must report.
    private(set) var deferredEnds: Set<UInt32> = []
    /// Slots of alerts that become unconfirmed.
    private(set) var contradicted: [UInt32] = []

    /// nil: the flush has no such alerts.
    static func of(_ flush: Flush, hasPeers: Bool, _ tables: Tables, at now: Timestamp, _ limits: Limits)
        -> Self?
    {
        guard let absence = tables.absence else { return nil }
        let awaitsSenders = hasPeers && !absence.hadSendersTime
        let doubtsEnds = awaitsSenders && absence.length > absence.senderGrace
        let firingSince = awaitsSenders ? flush.reportedAsFiring(since: absence.begin, tables) : []
        let inhibited = hasPeers ? flush.inhibitedFromMemory(reportedSince: absence.begin, tables) : []
        let lacksAlerts = !inhibited.isEmpty || doubtsEnds && flush.lacksFiringAlerts(tables)
        func isRemembered(_ position: Int) -> Bool {
            let alert = flush.snapshot[position]
            if alert.isResolved {
                return lacksAlerts
                    || absence.follows(endOf: alert.times) && (doubtsEnds || firingSince.contains(alert.hash))
            }
            return hasPeers && alert.times.updatedAt <= absence.begin
                || tables.isUnconfirmed(alert.times, at: now)
        }
        guard flush.remaining.contains(where: isRemembered) else { return nil }

        let entries = tables.logEntries(of: flush.groupKey, tables.route(of: flush.group))
        let newer = entries.filter { $0.timestamp > absence.begin }
        // The old entry of an integration that keeps failing says less than what the others have got since.
        let current = newer.isEmpty ? entries : newer
        // So does that of a former receiver, which is told of ends only when all its alerts are over.
        let endedMeanwhile = newer.latestTimes(of: \.resolved)
        func stands(_ hash: UInt64, listedAt: Timestamp) -> Bool { endedMeanwhile[hash] ?? .zero < listedAt }
        let known = current.latestTimes(of: \.firing).filter(stands).keys
        // A flush has seen these end, but the receiver was not told.
        let untold = current.latestTimes(of: \.stillOpen).filter(stands)
        let resolvedAt = entries.latestTimes(of: \.resolved)
        var (kept, listed) = ([Int](), [AlertTimes]())
        var (found, hasNews) = (Self(), false)
        found.deferredEnds = Set(inhibited.filter(\.isResolved).map(\.slot))
        for position in flush.remaining {
            let alert = flush.snapshot[position]
            let isDoubted = isRemembered(position)
            if isDoubted, alert.isResolved {
                found.deferredEnds.insert(alert.slot)
                continue
            }
            if isDoubted, tables.isUnconfirmed(alert.times, at: now) {
                if known.contains(alert.hash) || untold[alert.hash] ?? .zero >= alert.times.startsAt {
                    listed.append(alert.times)
                    kept.append(position)
                    continue
                }
                // The peer's report may be from an absence before the last one.
                let wasResolved = resolvedAt[alert.hash] ?? .zero > alert.times.updatedAt + limits.clockSkew
                guard newer.isEmpty, !wasResolved,
                    flush.owesNotification(of: position, absence, tables, at: now, limits)
                else { continue }
            } else if isDoubted, endedMeanwhile[alert.hash] != nil, !known.contains(alert.hash) {
                found.contradicted.append(alert.slot)
                continue
            }
            kept.append(position)
            if !alert.isResolved, flush.muting(at: position, tables).acknowledgedBy == nil { hasNews = true }
        }
        found.remaining = kept
        guard !hasNews, !listed.isEmpty || !found.deferredEnds.isEmpty else { return found }
        // A message about resolved alerts would list the unconfirmed ones as firing, and so page for them.
        let ends = kept.map { flush.snapshot[$0] }.filter(\.isResolved).map(\.slot)
        let isDecidedSoon = !absence.hadSendersTime || listed.contains(where: \.isTimeout)
        guard isDecidedSoon || ends.isEmpty else { return found }
        found.remaining = nil
        found.deferredEnds.formUnion(ends)
        return found
    }
}

extension Flush {
    /// Whether the log lists an alert of the group as firing that the flush does not have.
    fileprivate func lacksFiringAlerts(_ tables: Tables) -> Bool {
        let reported = tables.logEntries(of: groupKey, tables.route(of: group)).flatMap(\.firing)
        return !Set(reported).isSubset(of: snapshot.map(\.hash))
    }

    /// The alerts whose source has timed out in an absence, and will soon be confirmed or resolved. Their group keeps
    /// the resolved ones until then.
    func inhibitedByUnconfirmed(_ tables: Tables) -> [FlushAlert] {
        guard tables.absence != nil, remaining.count < snapshot.count else { return [] }
        return snapshot.filter { alert in
            guard let source = tables.inhibitor(of: alert.slot, at: startedAt.wall) else { return false }
            let times = tables.alerts[source].times
            return times.isUnconfirmed && times.isTimeout || times.isResolved(at: startedAt.wall)
        }
    }

    /// Those of these alerts that have been reported as firing since the absence began.
    fileprivate func inhibitedFromMemory(reportedSince begin: Timestamp, _ tables: Tables) -> [FlushAlert] {
        let inhibited = inhibitedByUnconfirmed(tables)
        guard !inhibited.isEmpty else { return [] }
        let reported = reportedAsFiring(since: begin, tables)
        return inhibited.filter { reported.contains($0.hash) }
    }

    /// Hashes of the alerts that fire in the newer log entries of the group.
    fileprivate func reportedAsFiring(since begin: Timestamp, _ tables: Tables) -> Set<UInt64> {
        let newer = tables.logEntries(of: groupKey, tables.route(of: group)).filter { $0.timestamp > begin }
        return Set(newer.flatMap(\.firing))
    }

    /// Whether an alert of which nobody knows was on its way to the receiver when a short absence began.
    fileprivate func owesNotification(
        of position: Int, _ absence: Absence, _ tables: Tables, at now: Timestamp, _ limits: Limits
    ) -> Bool {
        let slot = snapshot[position].slot
        let alert = tables.alerts[slot]
        // The age of the post tells of a long absence before the last one.
        return absence.isShort(limits) && now - alert.times.updatedAt <= limits.shortAbsence * 2
            && !tables.silences.covered(alert, at: absence.begin, tables.labels.texts)
            && tables.inhibitor(of: slot, at: absence.begin) == nil
            && tables.settings.intervals(muting: tables.route(of: group).route, at: absence.begin).isEmpty
    }
}

extension [Flush.FlushAlert] {
    /// The alerts with those that this node only remembers in the state that a peer has just reported. The flush
    /// began before that report.
    func correctingRemembered(asIn entry: LogEntry?, _ tables: Tables) -> Self? {
        guard let absence = tables.absence, let entry, entry.timestamp > absence.begin else { return nil }
        let remembered = indices.filter { self[$0].times.updatedAt <= absence.begin }
        guard !remembered.isEmpty else { return nil }
        let (ended, firing) = (Set(entry.resolved), Set(absence.hadSendersTime ? [] : entry.firing))
        var agreed = self
        for position in remembered {
            let alert = self[position]
            if ended.contains(alert.hash) {
                agreed[position].isResolved = true
            } else if firing.contains(alert.hash), absence.follows(endOf: alert.times) {
                agreed[position].isResolved = false
            }
        }
        return agreed
    }
}

extension [LogEntry] {
    /// By hash: the timestamp of the newest entry that has an alert in one of its lists.
    fileprivate func latestTimes(of list: (LogEntry) -> [UInt64]) -> [UInt64: Timestamp] {
        Dictionary(flatMap { entry in list(entry).map { ($0, entry.timestamp) } }) { Swift.max($0, $1) }
    }
}
