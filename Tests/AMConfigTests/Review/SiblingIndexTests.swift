import AMCore
import AMTesting
import Testing

@testable import AMConfig

/// Searches among many routes, compared with looking at all of them.
struct RouteFileTests {
    private static let texts = ["", "a", "ab", "foo", "foo-bar"]
    private static let patterns = [
        "a|foo", "a.*", "ab.*", ".*", ".+", "foo-.*", "|a", "(a|foo).*", "[ab]", "fo+",
    ]

    private static func clauses(_ random: inout TestRandom) -> [Clause] {
        (0..<random.below(4)).compactMap { _ in
            let op = random.pick([MatchOperator.equal, .equal, .notEqual, .regexp, .regexp, .notRegexp])
            let value = random.pick(op == .equal || op == .notEqual ? texts : patterns)
            return (try? Matcher(name: random.pick(["x", "y", "z"]), op: op, value: value)).map(Clause.init)
        }
    }

    @Test func `the first route that takes all alerts is found, and whether a later one matches`() {
        var random = TestRandom(seed: 3)
        var faults: [String] = []
        var found = (takers: 0, ends: 0)
        for _ in 0..<3_000 {
            var file = SiblingIndex()
            let lists = (0..<random.below(12)).map { _ in Self.clauses(&random) }
            for list in lists { file.add(list) }
            let conditions = LabelConditions(Self.clauses(&random))
            // Contradictions are found before this search.
            if conditions.impossible != nil { continue }
            let taker = lists.firstIndex(where: conditions.implies)
            if taker != nil { found.takers += 1 }
            if file.firstMatch(of: conditions) != taker {
                faults.append("\(lists.map { $0.map(\.matcher) }) take \(conditions.clauses.map(\.matcher))")
            }
            let index = random.below(lists.count)
            let hasMatch = lists.dropFirst(index + 1).contains { !conditions.excludes($0) }
            if !hasMatch { found.ends += 1 }
            if file.hasMatch(behind: index, conditions) != hasMatch {
                faults.append("\(lists.map { $0.map(\.matcher) }) behind \(index): \(conditions.clauses)")
            }
        }
        #expect(faults == [], "\(faults.count): \(faults.first ?? "")")
        #expect(found.takers > 500 && found.ends > 200, "\(found)")
    }
}
