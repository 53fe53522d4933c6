internal import AMText

/// Label matchers of a query, prepared for the labels of one view. Results are cached for each label, so that
/// each distinct value is tested once.
package struct AlertFilter {
    /// A matcher, with the ID of its label name and its cached results.
    private struct Term {
        let matcher: Matcher
        let name: UInt32
        /// Whether an alert without the label matches.
        let matchesMissing: Bool
        /// Cached results by label ID: 0 is not tested yet, 1 is no match, and 2 is a match.
        var results: [UInt8] = []

        mutating func matches(_ label: LabelID, _ texts: borrowing LabelTexts) -> Bool {
            let index = Int(label)
            if results.isEmpty { results = Array(repeating: 0, count: texts.entries.count) }
            if results[index] == 0 { results[index] = evaluate(label, texts) ? 2 : 1 }
            return results[index] == 2
        }

        private func evaluate(_ label: LabelID, _ texts: LabelTexts) -> Bool {
            texts.value(of: label, has: matcher.requiredTexts)
                ? matcher.matches(label, in: texts) : matcher.op == .notRegexp
        }
    }

    private let texts: LabelTexts
    private var terms: [Term] = []
    /// The labels that an alert must have, from `name=value` matchers. Each has the name's ID in its upper 32
    /// bits, and the label's ID in the lower.
    private var required: [UInt64] = []
    /// Whether no alert can match.
    package private(set) var isImpossible = false

    /// Creates a filter that alerts pass if all matchers match. A missing label counts as empty.
    package init(_ matchers: [Matcher], in texts: LabelTexts) {
        self.texts = texts
        for matcher in matchers { add(matcher) }
    }

    /// Whether every alert matches.
    package var isOpen: Bool { terms.isEmpty && required.isEmpty && !isImpossible }

    private mutating func add(_ matcher: Matcher) {
        let matchesMissing = matcher.matches("")
        guard let name = texts.find(name: matcher.name) else {
            if !matchesMissing { isImpossible = true }
            return
        }
        if matcher.op == .equal, !matchesMissing {
            guard let label = texts.find(value: matcher.value, of: name) else {
                isImpossible = true
                return
            }
            required.append(UInt64(name) << 32 | UInt64(label))
            return
        }
        terms.append(Term(matcher: matcher, name: name, matchesMissing: matchesMissing))
    }

    package mutating func matches(_ run: LabelRun) -> Bool {
        for element in required where !run.contains(element) { return false }
        for i in terms.indices {
            guard let label = run.label(named: terms[i].name) else {
                if terms[i].matchesMissing { continue }
                return false
            }
            if !terms[i].matches(label, texts) { return false }
        }
        return !isImpossible
    }

    /// Slots that include all matching alerts, or nil if all slots must be tested.
    /// In no particular order; may contain duplicates, free slots, and alerts that do not match.
    package mutating func candidates() -> [AlertSlot]? {
        if isImpossible { return [] }
        var best: [LabelID]?
        var bestCount = Int.max
        for element in required {
            let label = LabelID(truncatingIfNeeded: element)
            let count = texts.entries[Int(label)].slots.count
            if count < bestCount {
                bestCount = count
                best = [label]
            }
        }
        for i in terms.indices where !terms[i].matchesMissing {
            let labels = texts.names[Int(terms[i].name)].labels
            // Skip a name that has at least as many values as there are candidates so far. Testing the
            // candidates is then cheaper.
            if labels.count >= bestCount { continue }
            var accepted: [LabelID] = []
            var count = 0
            for label in labels where terms[i].matches(label, texts) {
                accepted.append(label)
                count += texts.entries[Int(label)].slots.count
            }
            if count < bestCount {
                bestCount = count
                best = accepted
            }
        }
        guard let best else { return nil }
        var slots: [AlertSlot] = []
        slots.reserveCapacity(bestCount)
        for label in best { slots.append(contentsOf: texts.entries[Int(label)].slots) }
        return slots
    }
}

extension LabelTexts {
    /// The ID of a label name, or nil if no stored label has that name.
    func find(name: String) -> UInt32? {
        for i in 0..<names.count where names[i].name.sameBytes(as: name) {
            return names[i].labels.isEmpty ? nil : UInt32(i)
        }
        return nil
    }
}
