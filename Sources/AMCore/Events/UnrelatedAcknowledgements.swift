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
    package mutating func compare(with records: [HistoryRecord]) {
        for record in records {
            guard case .alert(let alert, let start, _) = record.content else { continue }
            // The time of a record is rounded down.
            let end: Timestamp = record.time + .milliseconds(1)
            candidates.removeAll {
                $0.covers(alert.fingerprint, from: start, to: end) && $0.silence.matches(alert.labels)
            }
        }
    }

    /// Removes the remaining candidates from the page in which they were found.
    package func remove(from page: inout HistoryPage) {
        for candidate in candidates.reversed() { page.records.remove(at: candidate.index) }
    }
}
