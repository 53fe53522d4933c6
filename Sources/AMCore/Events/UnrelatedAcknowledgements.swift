internal import AMText

/// The acknowledgements on a page of the history that cover none of the query's alerts.
///
/// The matchers of an acknowledgement do not say that: one of `alertname="DiskFull"` belongs to the query
/// `severity="critical"` only if it covered a critical alert. Such an alert is either still in the engine, or
/// the history has its resolution. So all candidates count as unrelated at first, and the caller passes the
/// alerts from both sources.
package struct UnrelatedAcknowledgements {
    private struct Candidate {
        /// The index of its record in the page.
        let index: Int
        let silence: Silence
        let latestStart: Timestamp

        /// Whether it covers an alert that matches it, and that was known between these times.
        func covers(_ alert: Fingerprint, from start: Timestamp, to end: Timestamp) -> Bool {
            start <= latestStart && silence.startsAt <= end && !silence.leavesOut(alert)
        }

        /// Labels of which each alert that it matches has one: for each matcher set, those of the matcher that the
        /// fewest alerts satisfy. Nil stands for any alert, if no matcher of a set lists its values.
        /// - Parameter counts: How many alerts have each label.
        func anchors(_ counts: [Label: Int]) -> [Label?] {
            silence.matcherSets.flatMap { set -> [Label?] in
                let choices = set.compactMap { matcher -> (labels: [Label?], count: Int)? in
                    guard let labels = matcher.pinnedValues?.map({ Label(matcher.name, $0) }) else {
                        return nil
                    }
                    return (labels, labels.reduce(0) { $0 + counts[$1, default: 0] })
                }
                return choices.min { $0.count < $1.count }?.labels ?? [nil]
            }
        }
    }

    /// A resolved alert, and the times between which it could be acknowledged.
    private struct Incident {
        let alert: HistoryRecord.Alert
        let start: Timestamp
        let end: Timestamp

        init?(_ record: HistoryRecord) {
            guard case .alert(let alert, let start, _) = record.content else { return nil }
            // The time of a record is rounded down.
            (self.alert, self.start, end) = (alert, start, record.time + .milliseconds(1))
        }
    }

    private let query: HistoryQuery
    private var candidates: [Candidate] = []

    package init(in page: HistoryPage, of query: HistoryQuery) {
        self.query = query
        guard query.asksAboutAlerts else { return }
        for (index, record) in page.records.enumerated() {
            guard case .silence(let change) = record.content, let limit = change.silence.acknowledgesUpTo,
                !query.concerns(change.silence)
            else { continue }
            candidates.append(Candidate(index: index, silence: change.silence, latestStart: limit))
        }
    }

    /// Selects the resolutions of the alerts that the remaining candidates may have covered, or is nil if no
    /// candidate remains.
    package var resolutions: HistoryQuery? {
        guard let start = candidates.map(\.silence.startsAt).min() else { return nil }
        var resolved = HistoryQuery()
        (resolved.matchers, resolved.fingerprint) = (query.matchers, query.fingerprint)
        (resolved.kinds, resolved.isResolved, resolved.start) = ([.alert], true, HistoryPosition(start))
        return resolved
    }

    /// Compares the candidates with the engine's alerts. Resolved ones count too, because the end of an alert
    /// that has expired is recorded only at its next flush.
    package mutating func compare(with view: AlertmanagerView) {
        let (matchers, fingerprint) = (query.matchers, query.fingerprint)
        candidates.removeAll { candidate in
            candidate.silence.matcherSets.compactMap(\.allUsable).contains { own in
                var filter = AlertFilter(matchers + own, in: view.labels)
                let slots: [AlertSlot] =
                    filter.candidates() ?? (0..<view.alerts.count).map { AlertSlot(ordinal: $0) }
                return slots.contains { slot in
                    guard let alert = view.shown(slot), fingerprint == nil || alert.fingerprint == fingerprint
                    else { return false }
                    return candidate.covers(
                        alert.fingerprint, from: alert.times.beganAt, to: alert.times.endsAt)
                        && filter.matches(alert.labels)
                }
            }
        }
    }

    /// Compares the candidates with the records that `resolutions` selects. An alert could be acknowledged
    /// until the time of its record, even if its sender reports an earlier end.
    ///
    /// There may be thousands of both. So an alert is compared only with the candidates that were made while it
    /// fired, and that are listed under one of its labels.
    /// - Parameter records: The newest first, as on a page.
    package mutating func compare(with records: [HistoryRecord]) {
        let incidents = records.compactMap(Incident.init)
        var counts: [Label: Int] = [:]
        for incident in incidents {
            for label in incident.alert.labels.labels { counts[label, default: 0] += 1 }
        }
        // Each list ends with the latest `latestStart`.
        var lists: [Label?: [Candidate]] = [:]
        for candidate in candidates.sorted(by: { $0.latestStart < $1.latestStart }) {
            for anchor in candidate.anchors(counts) { lists[anchor, default: []].append(candidate) }
        }
        var related: Set<Int> = []
        for incident in incidents {
            let (alert, start, end) = (incident.alert, incident.start, incident.end)
            for anchor in [nil] + alert.labels.labels.map(Optional.some) {
                guard let list = lists.index(forKey: anchor) else { continue }
                var remaining: [Candidate] = []
                while let candidate = lists.values[list].last, start <= candidate.latestStart {
                    lists.values[list].removeLast()
                    // The alerts that follow have ended even earlier, so it covers none of them either.
                    if end < candidate.silence.startsAt { continue }
                    if candidate.covers(alert.fingerprint, from: start, to: end),
                        candidate.silence.matches(alert.labels)
                    {
                        related.insert(candidate.index)
                    } else {
                        remaining.append(candidate)
                    }
                }
                lists.values[list] += remaining.reversed()
            }
        }
        candidates.removeAll { related.contains($0.index) }
    }

    /// Removes the remaining candidates from the page in which they were found.
    package func remove(from page: inout HistoryPage) {
        let unrelated = Set(candidates.map(\.index))
        page.records = page.records.enumerated().filter { !unrelated.contains($0.offset) }.map(\.element)
    }
}
