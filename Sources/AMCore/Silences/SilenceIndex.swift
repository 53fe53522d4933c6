internal import AMText

/// Finds the silences that can match an alert, without trying all of them.
///
/// Each matcher set is indexed by one matcher that cannot match a missing label, its anchor. An equality (or
/// an alternation of literals) is indexed by its label, any other regular expression by its name and the
/// literal text that a value must begin with. For a label that several alerts have, the results of these
/// expressions are cached, so that they do not run for each alert.
struct SilenceIndex {
    /// One matcher set of one silence.
    struct Anchored: Hashable, Comparable {
        var number: UInt32
        var set: Int32
        static func < (a: Anchored, b: Anchored) -> Bool { (a.number, a.set) < (b.number, b.set) }
    }
    /// The regular expressions of one label name.
    private struct Patterns {
        var byPrefix = PrefixTable<(anchored: Anchored, matcher: Matcher)>()
        var cached: [LabelID: [Anchored]] = [:]
        var generation = 0

        /// Appends the sets whose anchor may accept a label.
        mutating func appendCandidates(
            _ label: LabelID, _ table: borrowing LabelTable, to found: inout [Anchored]
        ) {
            let texts = table.texts
            guard !texts.entries[Int(label)].slots.isEmpty else {
                // Many labels never have a second alert.
                return texts.withValue(label) { byPrefix.visit(prefixesOf: $0) { found.append($0.anchored) } }
            }
            if generation != table.generation || cached.count >= SilenceIndex.cacheLimit {
                generation = table.generation
                cached = [:]
            }
            if let known = cached[label] { return found += known }
            var accepted: [Anchored] = []
            texts.withValue(label) { value in
                byPrefix.visit(prefixesOf: value) {
                    if $0.matcher.matches(label, in: texts) { accepted.append($0.anchored) }
                }
            }
            cached[label] = accepted
            found += accepted
        }
    }
    /// A label or a prefix under which a set could be indexed.
    private struct Place: Hashable {
        var name: String
        var text: String
        var isPrefix = false
    }
    /// The matcher by which a set is indexed.
    private enum Anchor {
        case elements([UInt64])
        case pattern(name: UInt32, prefix: [UInt8], Matcher)
        case none
    }

    private var byLabel: [LabelID: [Anchored]] = [:]
    private var byName: [UInt32: Patterns] = [:]
    private var anywhere: [Anchored] = []
    private var anchors: [Anchored: (anchor: Anchor, places: [Place])] = [:]
    /// How many sets could be indexed under each place.
    private var crowds: [Place: Int] = [:]

    /// Limit: cached labels of one name.
    private static let cacheLimit = 200_000

    mutating func reserveCapacity(_ count: Int) {
        anchors.reserveCapacity(count)
        crowds.reserveCapacity(count)
    }

    /// Adds every matcher set of a silence.
    mutating func insert(_ silence: Silence, number: UInt32, _ table: inout LabelTable) {
        // One pattern that does not compile disables the whole silence.
        guard !silence.isBroken else { return }
        for (i, set) in silence.matcherSets.enumerated() {
            let anchored = Anchored(number: number, set: Int32(i))
            guard let matchers = set.allUsable else { continue }
            let choices = matchers.compactMap { matcher in Self.places(of: matcher).map { (matcher, $0) } }
            let places = choices.flatMap(\.1)
            for place in places { crowds[place, default: 0] += 1 }
            let anchor = anchor(among: choices, &table)
            anchors[anchored] = (anchor, places)
            switch anchor {
            case .elements(let elements):
                for element in elements {
                    byLabel[LabelID(truncatingIfNeeded: element), default: []].append(anchored)
                }
            case .pattern(let name, let prefix, let matcher):
                var patterns = byName.removeValue(forKey: name) ?? Patterns()
                patterns.byPrefix.add((anchored, matcher), under: prefix)
                // any order, each of them gets the same
                let accepted = patterns.cached.keys.filter { label in
                    table.texts.value(of: label, hasPrefix: prefix) && matcher.matches(label, in: table.texts)
                }
                for label in accepted { patterns.cached[label, default: []].append(anchored) }
                byName[name] = patterns
            case .none: anywhere.append(anchored)
            }
        }
    }

    /// Removes a silence.
    mutating func remove(_ silence: Silence, number: UInt32, _ table: inout LabelTable) {
        for i in silence.matcherSets.indices {
            let anchored = Anchored(number: number, set: Int32(i))
            guard let (anchor, places) = anchors.removeValue(forKey: anchored) else { continue }
            for place in places { crowds[place] = crowds[place].flatMap { $0 > 1 ? $0 - 1 : nil } }
            switch anchor {
            case .elements(let elements):
                for element in elements {
                    let label = LabelID(truncatingIfNeeded: element)
                    byLabel[label]?.removeAll { $0 == anchored }
                    if byLabel[label]?.isEmpty == true { byLabel[label] = nil }
                    table.release(element)
                }
            case .pattern(let name, let prefix, _):
                byName[name]?.byPrefix.remove(under: prefix) { $0.anchored == anchored }
                if byName[name]?.byPrefix.isEmpty == true { byName[name] = nil }
                byName[name]?.cached = [:]
                table.unpin(name)
            case .none: anywhere.removeAll { $0 == anchored }
            }
        }
    }

    /// The sets that can match an alert. Shape: sorted, each once.
    mutating func candidates(_ run: LabelRun, _ table: borrowing LabelTable) -> [Anchored] {
        var found = anywhere
        for element in run {
            let label = LabelID(truncatingIfNeeded: element)
            if !byLabel.isEmpty, let some = byLabel[label] { found.append(contentsOf: some) }
            if let at = byName.index(forKey: UInt32(element >> 32)) {
                byName.values[at].appendCandidates(label, table, to: &found)
            }
        }
        found.sort()
        return found
    }

    /// Where a set would be indexed with this matcher as its anchor; nil: it cannot be one.
    private static func places(of matcher: Matcher) -> [Place]? {
        guard matcher.op == .equal || matcher.op == .regexp, !matcher.matches("") else { return nil }
        return matcher.listedValues?.map { Place(name: matcher.name, text: $0) }
            ?? [Place(name: matcher.name, text: matcher.regexpPrefix, isPrefix: true)]
    }

    /// The least crowded choice. Often many silences share one label, which many alerts have too, and differ
    /// in another.
    private func anchor(among choices: [(matcher: Matcher, places: [Place])], _ table: inout LabelTable)
        -> Anchor
    {
        func cost(_ places: [Place]) -> Int {
            // A pattern costs more than a lookup by label.
            places.map { crowds[$0, default: 0] * ($0.isPrefix ? 2 : 1) }.max() ?? 0
        }
        guard let (matcher, places) = choices.min(by: { cost($0.places) < cost($1.places) }) else {
            return .none
        }
        if let place = places.first, place.isPrefix {
            return .pattern(name: table.pin(place.name), prefix: Array(place.text.utf8), matcher)
        }
        return .elements(places.map { table.retain(name: $0.name, value: $0.text) })
    }
}

extension [SilenceMatcher] {
    /// The matchers, if all of them compile: a set with a broken one matches nothing.
    package var allUsable: [Matcher]? {
        var matchers: [Matcher] = []
        for one in self {
            guard case .matcher(let matcher) = one else { return nil }
            matchers.append(matcher)
        }
        return matchers
    }

    /// Whether a run satisfies the whole set. Regular expressions come last, because they cost most.
    func matches(_ run: LabelRun, _ texts: LabelTexts) -> Bool {
        func allMatch(regexps: Bool) -> Bool {
            allSatisfy { one in
                guard case .matcher(let matcher) = one else { return false }
                return (matcher.regexp != nil) != regexps
                    || matcher.matches(texts.label(named: matcher.name, in: run), in: texts)
            }
        }
        return allMatch(regexps: false) && allMatch(regexps: true)
    }
}
