internal import AMText

/// Finds the alerts that a new silence matches, from the lists of alerts of each label.
enum SilencedSlots {
    /// Slots of the alerts that match a silence. In ascending order.
    static func find(_ silence: Silence, _ labels: borrowing LabelTable, _ alerts: borrowing AlertTable)
        -> [AlertSlot]
    {
        guard !silence.matchesNothing, alerts.count > 0 else { return [] }
        if let listed = silence.terms.listedAlerts {
            // any order, they are sorted at the end
            return listed.compactMap { alerts.find($0) }.filter { slot in
                silence.matcherSets.indices.contains {
                    silence.matches(alerts[slot].labels, set: $0, labels.texts)
                }
            }.sorted()
        }
        var found = Set<AlertSlot>()
        for (index, set) in silence.matcherSets.enumerated() {
            guard let matchers = set.allUsable else { continue }
            for slot in candidates(matchers, labels, alerts) {
                guard let alert = alerts.slots[slot] else { continue }
                if silence.matches(alert.labels, set: index, labels.texts) { found.insert(slot) }
            }
        }
        return found.sorted()
    }

    /// Returns the labels in the table that have this name and a value that the matcher accepts.
    private static func accepted(
        by matcher: Matcher, name: UInt32, _ labels: borrowing LabelTable
    ) -> [LabelID] {
        func find(_ value: String) -> LabelID? {
            labels.find(name: name, value: value).map { LabelID(truncatingIfNeeded: $0) }
        }
        if let values = matcher.listedValues {
            return Array(Set(values.compactMap { find($0) }))
        }
        let texts = labels.texts
        var found: ContiguousArray<LabelID> = texts.names[Int(name)].labels
        for text in matcher.requiredTexts { found = withText(text, among: found, texts.entries) }
        return found.filter { matcher.matches($0, in: texts) }
    }

    /// Returns the labels whose values contain a text.
    ///
    /// For 5,000 silences and 100,000 hosts the loop runs 500 million times, so it must retain nothing. It uses
    /// only its arguments, which the caller keeps alive.
    @inline(never)
    private static func withText(
        _ text: RequiredText, among labels: ContiguousArray<LabelID>, _ entries: Chunked<Int, LabelEntry>
    ) -> ContiguousArray<LabelID> {
        var found: ContiguousArray<LabelID> = []
        for label in labels where text.isFound(in: entries[Int(label)].packed.unretained) {
            found.append(label)
        }
        return found
    }

    /// The slots of the alerts that may match all matchers: those accepted by the most selective `=` or `=~`
    /// matcher that was tried, or all alerts if none of these requires its label.
    private static func candidates(
        _ matchers: [Matcher], _ labels: borrowing LabelTable, _ alerts: borrowing AlertTable
    ) -> [AlertSlot] {
        var best: [LabelID]?
        var bestSize = Int.max
        // Try `=` matchers first. If one selects few alerts, no regular expression has to scan all values of
        // its label.
        let positive = matchers.filter { $0.op == .equal } + matchers.filter { $0.op == .regexp }
        for matcher in positive where !matcher.matches("") {
            guard let name = labels.nameID(matcher.name) else { return [] }
            let accepted = accepted(by: matcher, name: name, labels)
            let size = accepted.reduce(0) { $0 + labels.texts.entries[Int($1)].slots.count }
            if size < bestSize {
                best = accepted
                bestSize = size
            }
            if matcher.op == .equal, size < 1_000 { break }
        }
        guard let best else {
            return alerts.slots.indices.filter { alerts.slots[$0] != nil }
        }
        return best.flatMap { labels.texts.entries[Int($0)].slots }
    }
}
