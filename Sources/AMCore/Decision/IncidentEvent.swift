internal import AMText

/// The moments at which this node learns that incidents have ended, perhaps without a resolved notification.
///
/// If a log entry still listed such an alert as firing, the alert's next incident would look like a repeat.
/// So the entry is *amended*: the alert moves from `firing` to `stillOpen`. An alert in `stillOpen` pages
/// again if it fires, and its receiver has not been sent its resolution.
///
/// Every node amends its own log, so amendments are not broadcast. Peers see them only in an exchange of
/// whole states.
enum IncidentEvent {
    /// A flush has removed its muted alerts, and is about to compare the others with the log.
    case flushBegan(Flush)
    /// A flush is over or was replaced, whatever it has sent.
    case flushEnded(Flush)
    /// A group whose flush was running or is due has been restored at startup.
    case restored(group: GroupIndex)
    /// This node has started without a journal and is joining the cluster. A peer has sent a log entry that
    /// is no newer than this node's, but may contain the peer's amendments.
    case peerCopy(LogEntry)
    /// A user has resolved these alerts.
    case resolvedByHand([AlertSlot])

    /// The log entries that change.
    func amendedEntries(_ tables: Tables, at now: Now) -> [LogEntry] {
        switch self {
        case .flushBegan(let flush):
            return tables.entries(of: flush.group, after: flush.endsHiddenBySilences(tables))
                .filter { flush.isFor($0.key.integrationID) }
        case .flushEnded(let flush):
            // A partial flush amends only its own entry. Another integration may be waiting with the alert as
            // firing, and would take it for a new incident.
            return tables.entries(of: flush.group, after: flush.ends(tables, at: now)) {
                flush.postdatedEntries[$0.key] == $0.timestamp ? flush.begin(by: now) : $0.timestamp
            }.filter { flush.isFor($0.key.integrationID) }
        case .restored(let group):
            // The node may have been killed while a resolved notification was in flight, which may have
            // arrived. Amend now: if the alert fires again before the first flush after the restart, no flush
            // would see it resolved.
            // Scene: `the next incident pages although a crash cost the response to the resolved notification`
            let resolved = tables.groups[group].alerts.filter { tables.isResolved($0, at: now.wall) }
            return tables.entries(of: group, after: Self.ends(of: resolved.map(tables.hash), pageAll: false))
        case .peerCopy(let copy):
            // Copy the peer's amendments. The node gets each entry from several peers, with the same
            // timestamp, and keeps the first. That copy may come from an Alertmanager, which makes no
            // amendments.
            // Scene: `a new node learns of a muted end from either peer`
            guard let known = tables.notificationLog[copy.key], known.timestamp == copy.timestamp else {
                return []
            }
            let ends = Self.ends(of: copy.publishedOpen, pageAll: true)
            var next =
                Decision.entry(replacing: known, of: known.timestamp, after: ends, pagesEachIncident: true)
                ?? known
            // Scene: `a new node counts the steps from the earliest start that a peer knows`
            if let logged = copy.escalation { next.backdateEscalation(to: logged.since, route: logged.route) }
            return next == known ? [] : [next]
        case .resolvedByHand(let slots):
            // A user who resolves an alert by hand is promised that its next update pages, even before the
            // next flush.
            // Scene: `after a person has resolved it, the next post notifies`
            let ends = Self.ends(of: slots.map(tables.hash), pageAll: true)
            // Return each entry once, because the groups of routes with equal matchers share their entries.
            var seen = Set<LogKey>()
            return Set(slots.flatMap { tables.alerts[$0].groups }).sorted()
                .flatMap { tables.entries(of: $0, after: ends) }.filter { seen.insert($0.key).inserted }
        }
    }

    static func ends(of alerts: [UInt64], pageAll: Bool) -> [UInt64: IncidentEnd] {
        Dictionary(alerts.map { ($0, IncidentEnd(pagesEveryIntegration: pageAll)) }) { first, _ in first }
    }
}

extension Flush {
    /// The indices of the alerts that the flush has seen as resolved. An alert may resolve while this node
    /// waits for the nodes before it.
    /// Scene: `an alert that resolves during the wait for the position has ended for the log`
    var resolvedPositions: [Int] {
        snapshot.indices.filter { i in snapshot[i].isResolved || holdsForAllDeliveries { $0[i].isResolved } }
    }

    /// Finds alerts that resolved and fired again between two flushes, so that no flush saw them resolved.
    /// Ordinarily that continues the incident, as in Alertmanager. But if somebody had silenced the alert,
    /// fixed the problem and expired the silence, the new failure must page.
    /// Scene: `an incident that begins between two flushes pages if a silence has ended meanwhile`
    fileprivate func endsHiddenBySilences(_ tables: Tables) -> [UInt64: IncidentEnd] {
        let now = startedAt.wall
        var ends: [UInt64: IncidentEnd] = [:]
        for position in remaining where !tables.alerts[snapshot[position].slot].silences.isEmpty {
            let alert = snapshot[position]
            guard alert.mayPage,
                let end = IncidentEnd(
                    hiddenBy: tables.alerts[alert.slot].silences, among: tables.silences.slots,
                    before: alert.times.startsAt, at: now)
            else { continue }
            ends[alert.hash] = end
        }
        return ends
    }

    /// The incident ends that a flush has seen. They count even if the alert fires again by now: an attempt
    /// that got no response may have reached the receiver, which then considers the alert resolved.
    /// Scene: `the next incident pages although it began while the resolved notification had no response`
    fileprivate func ends(_ tables: Tables, at now: Now) -> [UInt64: IncidentEnd] {
        let resolved = resolvedPositions
        guard !resolved.isEmpty else { return [:] }
        let (begin, unmuted) = (begin(by: now), Set(remaining))
        let nothingFires = !remaining.contains { snapshot[$0].mayPage }
        var ends = [UInt64: IncidentEnd](minimumCapacity: resolved.count)
        for position in resolved {
            let alert = snapshot[position]
            let standing = tables.gapTracker.standing(of: alert.times, life: .resolved)
            // If the problem was fixed while the alert was muted, the next failure must page every
            // integration.
            // Scene: `without send_resolved, an alert that resolved while it was inhibited pages again`
            // The same applies if somebody has acknowledged and fixed it.
            // Scene: `without send_resolved, an alert that was mended after its acknowledgement pages again`
            let wasHandled =
                !unmuted.contains(position)
                || tables.silences.hasAcknowledgement(among: tables.alerts[alert.slot].silences)
            // The next failure also pages every integration if no other alert of the group can page, for
            // example because the others are unconfirmed. This matches a restarted Alertmanager, which has
            // forgotten those alerts and logs the whole group as resolved. That requires a post of this alert
            // since the restart, which is what `standing == .resolved` checks.
            // Scene: `beside an unconfirmed alert, a new incident pages without send_resolved`
            // Scene: `without send_resolved, an alert that expired unheard beside an unconfirmed one stays
            // quiet`
            var end = IncidentEnd(
                knownAt: begin, pagesEveryIntegration: wasHandled || standing == .resolved && nothingFires)
            // If the alert resolved before a gap, amend only entries from before that gap. A peer may have
            // paged for the alert's next incident while this node was away.
            // Scene: `a stored end that is muted does not make a peer's page count as that of an earlier
            // incident`
            if case .resolvedBeforeGap(let gapBegin) = standing { end.knownAt = min(gapBegin, begin) }
            ends[alert.hash] = end
        }
        return ends
    }
}

extension IncidentEnd {
    /// The end of an alert's previous incident, which one of its silences may have hidden, or nil if none can
    /// have.
    init?(
        hiddenBy numbers: ContiguousArray<SilenceNumber>, among slots: Chunked<SilenceNumber, Silence?>,
        before startsAt: Timestamp, at now: Timestamp
    ) {
        // Skip an alert whose `startsAt` is in the future. That comes from a wrong clock, and would look
        // newer than every log entry.
        // Scene: `a startsAt in the future is no new incident when a silence runs out`
        guard startsAt <= now else { return nil }
        // Find when its last silence ended. Skip acknowledgements, which have their own rule, and
        // silences that were expired before they began, which have muted nothing.
        // Scene: `a silence that was expired before it began makes no new incident`
        let silences = numbers.lazy.map { slots[taken: $0] }
        let ended = silences.filter { $0.purpose == .mute && $0.startsAt < $0.endsAt && $0.endsAt <= now }
        guard let mutedUntil = ended.map(\.endsAt).max() else { return nil }
        // Amend only an entry from before the alert began. Otherwise the alert has merely outlasted the
        // silence.
        // Scene: `a later start without an end is no new incident`
        // The entry must also be from before the silence ended, or the silence has nothing to do with
        // this start.
        // Scene: `a silence from before the last page makes no new incident`
        let knownAt = min(mutedUntil, startsAt) - GoDuration(nanoseconds: 1)
        self.init(knownAt: knownAt, pagesEveryIntegration: true)
    }
}

extension Tables {
    /// Returns the log entries of a group that `ends` changes, in their new form.
    fileprivate func entries(
        of group: GroupIndex, after ends: [UInt64: IncidentEnd],
        notifiedAt: (LogEntry) -> Timestamp = \.timestamp
    ) -> [LogEntry] {
        guard !ends.isEmpty else { return [] }
        let route = route(of: group)
        return logEntries(of: group).compactMap {
            Decision.entry(
                replacing: $0, of: notifiedAt($0), after: ends,
                pagesEachIncident: pagesEachIncident($0, route))
        }
    }

    /// Whether the integration of an entry is paged for each new incident of an alert. If not, an alert that
    /// flaps beside a firing one waits for `repeat_interval`, as in Alertmanager.
    private func pagesEachIncident(_ entry: LogEntry, _ route: RouteTable.Entry) -> Bool {
        // The route has escalation steps, or an integration that its `after` setting delays. These delays
        // count from a page. So the first receiver must be paged again, or a later one would be paged before
        // it.
        // Scene: `without send_resolved, an alert that flaps beside another pages only on a route with
        // on-call`
        if route.tracksUnacknowledgedTime { return true }
        // Phone calls and SMS seldom have `send_resolved`, but the person on call must hear of each failure.
        // Scene: `without send_resolved, the person on call is paged for each incident`
        if settings.schedule(named: route.receiver.name) != nil { return true }
        // With `send_resolved`, even a failed attempt may have delivered the resolved notification.
        // Scene: `the next incident pages although a crash cost the response to the resolved notification`
        return route.receiver.integration(entry.key.integrationID)?.sendResolved == true
    }
}
