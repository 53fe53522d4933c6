import AMCore
import AMText

/// Generates label sets with which two configurations are compared if there are no real alerts. It makes one
/// matching *base* set for each route and for the source and target of each inhibition rule, and *variants*
/// of these that differ in one label.
struct SampleAlerts {
    /// The maximum number of generated label sets.
    private static let maxCount = 5_000
    /// The maximum number of variants of one base set. It also limits how many values are tried for one
    /// label.
    private static let maxVariants = 64

    /// Without duplicates.
    private(set) var all: [LabelSet] = []
    private var seen: Set<LabelSet> = []
    /// The values to try for each label, from both configurations.
    private var values: [String: [String]] = [:]
    private var known: Set<Label> = []

    init(_ configurations: [Settings]) {
        var lists: [[Matcher]] = []
        for settings in configurations {
            Self.collect(settings.route, [], &lists)
            lists += settings.inhibitRules.flatMap { [$0.source, $0.target] }
        }
        for matcher in lists.joined() { collectValues(matcher) }
        // Add "other" and the empty value, which stand for all values that no matcher names.
        for name in values.keys { values[name, default: []] += ["other", ""] }
        var bases: [[String: String]] = []
        for matchers in lists {
            if let base = sample(matchers) { bases.append(base) }
        }
        for base in bases { add(base) }
        let all = values.keys.sorted().flatMap { name in (values[name] ?? []).map { Label(name, $0) } }
        for (index, base) in bases.enumerated() { addVariants(of: base, all, from: index) }
    }

    private static func collect(_ route: Route, _ above: [Matcher], _ lists: inout [[Matcher]]) {
        let matchers = above + route.matchers
        lists.append(matchers)
        for child in route.children { collect(child, matchers, &lists) }
    }

    private mutating func collectValues(_ matcher: Matcher) {
        let found: [String]
        switch matcher.op {
        case .equal, .notEqual: found = [matcher.value]
        case .regexp, .notRegexp: found = Regexp.examples(of: matcher.value)
        }
        values[matcher.name, default: []] += found.filter { known.insert(Label(matcher.name, $0)).inserted }
    }

    /// Returns labels that satisfy all matchers, or nil if none are found.
    private func sample(_ matchers: [Matcher]) -> [String: String]? {
        var labels: [String: String] = [:]
        for name in Set(matchers.map(\.name)).sorted() {
            let wanted = matchers.filter { $0.name == name }
            // The values of the matchers themselves come first.
            let own = wanted.filter { $0.op == .equal || $0.op == .regexp }.flatMap { matcher in
                matcher.op == .equal ? [matcher.value] : Regexp.examples(of: matcher.value)
            }
            let tried = own + ["other"] + (values[name] ?? []).prefix(Self.maxVariants)
            guard let value = tried.first(where: { value in wanted.allSatisfy { $0.matches(value) } }) else {
                return nil
            }
            labels[name] = value
        }
        return labels
    }

    /// Adds variants of a base set that differ in one label. If there are more than `maxVariants` labels to
    /// try, each base set tries a different subset of them.
    private mutating func addVariants(of base: [String: String], _ labels: [Label], from index: Int) {
        let count = min(labels.count, Self.maxVariants)
        let start = count < labels.count ? index * count : 0
        for offset in 0..<count {
            let label = labels[(start + offset) % labels.count]
            if all.count >= Self.maxCount { return }
            if base[label.name, default: ""] == label.value { continue }
            var other = base
            other[label.name] = label.value
            add(other)
        }
    }

    private mutating func add(_ labels: [String: String]) {
        var labels = labels.filter { !$0.value.isEmpty }
        // An alert needs at least one label.
        if labels.isEmpty { labels["alertname"] = "other" }
        let set = LabelSet(labels.map { Label($0.key, $0.value) })
        if seen.insert(set).inserted { all.append(set) }
    }
}
