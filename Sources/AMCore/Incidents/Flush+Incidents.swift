internal import AMText

/// Finds incidents that have ended without a resolved notification: the alert was muted, the notification failed,
/// or the integration sends none. Their log entries still list the alert as firing, so the next incident would
/// pass for a repetition.
extension Flush {
    /// Positions in the snapshot of the alerts that were resolved at its beginning, or are for all deliveries.
    var seenEnds: [Int] {
        snapshot.indices.filter { i in
            (snapshot[i].isResolved || everyView { $0[i].isResolved })
                && !deferredEnds.contains(snapshot[i].slot)
        }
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
            let absentFrom = tables.absence.flatMap { $0.follows(endOf: alert.times) ? $0.begin : nil }
            knownAt[alert.hash] = min(absentFrom ?? begin, begin)
        }
        return tables.logEntries(of: groupKey, tables.route(of: group)).compactMap { entry in
            let writtenBy = postdatedEntries[entry.key] == entry.timestamp ? begin : entry.timestamp
            return entry.withoutFiring { knownAt[$0].map { writtenBy <= $0 } ?? false }
        }
    }

    /// The entries that must change because alerts have ended and begun anew between two flushes, under a silence
    /// that is over now. Without a silence, such a short pause continues the incident, as in Alertmanager.
    func entriesBeforeNewStarts(_ tables: Tables) -> [LogEntry] {
        var newSince: [UInt64: Timestamp] = [:]
        for position in remaining where !tables.alerts[snapshot[position].slot].silences.isEmpty {
            let alert = snapshot[position]
            guard !alert.isResolved, alert.times.startsAt <= startedAt.wall else { continue }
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

extension LogEntry {
    /// The entry with some alerts no longer firing but still open; nil: it lists none of them. It keeps its
    /// timestamp, because nothing was sent, and every node makes the change for itself.
    func withoutFiring(_ hasEnded: (UInt64) -> Bool) -> LogEntry? {
        guard firing.contains(where: hasEnded) else { return nil }
        var entry = self
        entry.stillOpen = (stillOpen + firing.filter(hasEnded)).sorted()
        entry.publishedOpen = entry.stillOpen
        entry.firing.removeAll(where: hasEnded)
        return entry
    }
}
