internal import AMText

/// Finds incidents that have ended without a resolved notification. Their log entries still list the alert as firing,
/// so the next incident would pass for a repetition.
extension Flush {
    /// Positions in the snapshot of the alerts that were resolved at its beginning, or are for all deliveries.
    var seenEnds: [Int] {
        snapshot.indices.filter { i in snapshot[i].isResolved || everyView { $0[i].isResolved } }
    }

    /// Call at its beginning. Afterwards these entries look like those that were written during the flush.
    mutating func notePostdatedEntries(_ tables: Tables) {
        guard snapshot.contains(where: \.isResolved) else { return }
        for entry in tables.logEntries(of: groupKey, tables.route(of: group))
        where entry.timestamp - startedAt.wall > ClusterTime.jitter {
            postdatedEntries[entry.key] = entry.timestamp
        }
    }

    /// The entries that must change because the flush has seen the end of alerts.
    /// - Parameter ended: Positions in the snapshot.
    func entries(afterEndOf ended: [Int], _ tables: Tables, at now: Now) -> [LogEntry] {
        // If the clock was set back meanwhile, the entries from during the flush would look older than it.
        let byPresentClock = now.wall + (startedAt.steady - now.steady)
        let begin = startedAt.wall - byPresentClock > ClusterTime.jitter ? byPresentClock : startedAt.wall
        // An entry from after the node has last known of an end may be about the next incident.
        var knownAt = [UInt64: Timestamp](minimumCapacity: ended.count)
        for alert in ended.lazy.map({ snapshot[$0] }) {
            let gap = tables.hearing.gap(after: alert.times)
            knownAt[alert.hash] =
                gap.flatMap { $0.follows(endOf: alert.times) ? min($0.begin, begin) : nil } ?? begin
        }
        let (route, countsForAll) = (tables.route(of: group), endsForAll(among: ended, tables))
        return tables.logEntries(of: groupKey, route).compactMap { entry in
            let writtenBy = postdatedEntries[entry.key] == entry.timestamp ? begin : entry.timestamp
            let countsEnds = tables.countsEnds(entry, route)
            return entry.withoutFiring {
                knownAt[$0].map { writtenBy <= $0 } == true && (countsEnds || countsForAll.contains($0))
            }
        }
    }

    /// Hashes of the ends that count even without `send_resolved`: muted and acknowledged ones, and posted ones if
    /// Alertmanager would log the group as resolved, because no alert of it is known to fire.
    private func endsForAll(among ended: [Int], _ tables: Tables) -> Set<UInt64> {
        let (unmuted, isOver) = (Set(remaining), !remaining.contains { snapshot[$0].life == .firing })
        let counted = ended.filter {
            !unmuted.contains($0) || isOver && tables.hearing.gap(after: snapshot[$0].times) == nil
                || tables.silences.hasAcknowledgement(among: tables.alerts[snapshot[$0].slot].silences)
        }
        return Set(counted.map { snapshot[$0].hash })
    }

    /// The entries that must change because alerts have ended and begun anew between two flushes, under a silence
    /// that is over now. Without a silence, such a short pause continues the incident, as in Alertmanager.
    func entriesBeforeNewStarts(_ tables: Tables) -> [LogEntry] {
        var newSince: [UInt64: Timestamp] = [:]
        for position in remaining where !tables.alerts[snapshot[position].slot].silences.isEmpty {
            let alert = snapshot[position]
            guard alert.life == .firing, alert.times.startsAt <= startedAt.wall else { continue }
            let mutedUntil = tables.alerts[alert.slot].silences.lazy
                .map { tables.silences.slots[taken: Int($0)] }
                .filter { $0.purpose == .mute && $0.startsAt < $0.endsAt && $0.endsAt <= startedAt.wall }
                .map(\.endsAt).max()
            newSince[alert.hash] = mutedUntil.map { min($0, alert.times.startsAt) }
        }
        guard !newSince.isEmpty else { return [] }
        return tables.logEntries(of: groupKey, tables.route(of: group)).compactMap { entry in
            entry.withoutFiring { newSince[$0] ?? .zero > entry.timestamp }
        }
    }
}

extension Tables {
    /// Whether each end that a flush has seen ends the incident for the integration of an entry. If not, an alert
    /// that flaps waits for `repeat_interval`, as in Alertmanager.
    func countsEnds(_ entry: LogEntry, _ route: RouteTable.Entry) -> Bool {
        route.keepsTime || settings.schedule(named: route.receiver.name) != nil
            || route.receiver.integration(entry.key.integrationID)?.sendResolved == true
    }
}
