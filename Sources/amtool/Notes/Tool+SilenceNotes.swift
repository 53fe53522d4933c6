import AMClient
import AMCore
import AMText

// The notes of the commands that write silences.
extension Tool {
    /// How many occurrences after an expired one are searched for the pending one.
    private static let maxOccurrences: Int = 366

    /// Says when the silences apply, what they match, and how to take them back.
    func noteWrites(_ written: [WrittenSilence], _ client: AlertmanagerClient) async {
        guard showsNotes else { return }
        let (now, zone) = (system.now(), system.zones().local)
        // An override's matchers select shifts, not alerts.
        let counted: [PostableSilence] = written.map(\.content).filter { !$0.isOverride }
        var counts: ArraySlice<String> = await matchCounts(of: counted, client)[...]
        for silence in written {
            if written.count > 1 { note("\(silence.id):") }
            var lines: [String] = silence.periods(at: now, in: zone)
            if !silence.content.isOverride {
                lines.append(counts.popFirst() ?? "The matching alerts could not be counted.")
            }
            for line in lines + silence.advice(at: now) { note(written.count > 1 ? "  " + line : line) }
        }
    }

    /// One line for each silence, from a single request. The list ends early if the lookup does.
    private func matchCounts(of silences: [PostableSilence], _ client: AlertmanagerClient) async -> [String] {
        guard let first = silences.first else { return [] }
        return await lookUpNotes { report in
            let shared: [APIMatcher] = first.matchers.filter { matcher in
                silences.allSatisfy { $0.matchers.contains(matcher) }
            }
            let query: AMClient.AlertQuery = .including(try shared.map { try Matcher($0) })
            let alerts: [LabelSet] = try await client.alerts(query).map { alert in
                LabelSet(alert.labels.pairs.map { Label($0.name, $0.value) })
            }
            for silence in silences {
                let matchers: [Matcher] = try silence.matchers.map { try Matcher($0) }
                let isAck: Bool = silence.isAcknowledgement
                report(
                    MatchCount.text(of: alerts.filter { isAck ? matchers.matches($0) : matchers.mutes($0) }))
            }
        }
    }

    /// Says of each expired silence that belongs to a series whether the series goes on.
    func noteSeries(ofExpired ids: [String], _ client: AlertmanagerClient) async {
        guard showsNotes, !ids.isEmpty else { return }
        let zone: Zone = system.zones().local
        let lines: [String] = await lookUpNotes { report in
            // Once an occurrence has begun, only the next one has the annotation.
            var query = SilenceQuery(filters: [])
            (query.showsActive, query.showsExpired) = (false, false)
            var pending: [String: APISilence] = [:]
            for silence in try await client.silences(query) where silence.state == "pending" {
                if silence.content.repetition != nil { pending[silence.id] = silence }
            }
            var continued: Set<String> = []
            for id in ids where !pending.isEmpty {
                let series = sequence(first: id) { Repetition.id(after: $0) }.prefix(Self.maxOccurrences)
                guard let nextID = series.first(where: { pending[$0] != nil }),
                    let next = pending.removeValue(forKey: nextID)
                else { continue }
                continued.insert(id)
                report("Silence \(id) repeats.")
                report("Next: \(SilencePeriod(next.content).text(in: zone)).")
                report("End the series: amtool silence expire \(nextID)")
            }
            for id in ids where !continued.contains(id) {
                let silence: PostableSilence = try await client.silence(id).content
                guard silence.repetition != nil else { continue }
                // A silence that was expired while it was pending has equal start and end.
                if silence.startsAt == silence.endsAt {
                    report("Silence \(id) no longer repeats: its series ended.")
                } else {
                    // A node that is settling has not created the next occurrence yet.
                    report("Silence \(id) repeats.")
                    report(
                        "Once the next occurrence exists, end the series: amtool silence expire "
                            + Repetition.id(after: id))
                }
            }
        }
        for line in lines { note(line) }
    }
}

extension AMClient.AlertQuery {
    /// A query for at least the alerts that a silence with these matchers matches. Alertmanager's filters and
    /// silences disagree about missing labels, so the server gets only the matchers that require their label.
    static func including(_ matchers: [Matcher]) -> Self {
        var query = Self()
        query.filters = matchers.filter { ![$0].matches(LabelSet([])) }.map(\.description)
        return query
    }
}
