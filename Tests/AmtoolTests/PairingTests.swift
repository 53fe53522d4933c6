import AMCore
import AMTesting
import AMText
import Testing

@testable import amtool

/// Compares indexed searches for partners and routes with simple searches.
struct PairingTests {
    /// The size of a maximum matching. Source: Kuhn's algorithm for augmenting paths.
    private static func maximum(_ fits: [[Int]], among right: Int) -> Int {
        var holders = [Int?](repeating: nil, count: right)
        func assign(_ one: Int, _ tried: inout Set<Int>) -> Bool {
            for other in fits[one] where tried.insert(other).inserted {
                guard let holder = holders[other], !assign(holder, &tried) else {
                    holders[other] = one
                    return true
                }
            }
            return false
        }
        return fits.indices.count { one in
            var tried: Set<Int> = []
            return assign(one, &tried)
        }
    }

    @Test func `the matching is maximal, and all pairs fit`() {
        var random = TestRandom(seed: 11)
        var faults: [String] = []
        for round in 0..<2_000 {
            let (left, right) = (random.below(8), random.below(8))
            // A candidate has all keys up to its own. A wish needs one key and a minimum index, and then fits
            // some candidates at random.
            let keys = (0..<right).map { _ in random.below(3) }
            let wanted = (0..<left).map { _ in random.below(3) }
            let fitsAtRandom = (0..<left * right).map { _ in random.below(3) > 0 }
            let from = (0..<left).map { _ in random.below(right + 1) }
            func isRight(_ wish: Int, _ one: Int) -> Bool {
                keys[one] >= wanted[wish] && one >= from[wish] && fitsAtRandom[wish * right + one]
            }
            var pairing = Pairing(keys.map { Array(0...$0) })
            let partners = pairing.find(
                wanted.indices.map { Pairing<Int>.Wish(keys: [0, wanted[$0]], range: from[$0]..<right) },
                fits: { fitsAtRandom[$0 * right + $1] })
            let taken = partners.compactMap(\.self)
            let fits = wanted.indices.map { wish in (0..<right).filter { isRight(wish, $0) } }
            let areRight = partners.enumerated().allSatisfy { wish, one in
                one.map { isRight(wish, $0) } ?? true
            }
            if !areRight || Set(taken).count != taken.count || taken.count != Self.maximum(fits, among: right)
            {
                faults.append("round \(round): \(partners)")
            }
        }
        #expect(faults == [])
    }

    @Test(arguments: [1_000, 4_000]) func `the number of comparisons grows linearly`(count: Int) {
        var comparisons = 0
        let all = Array(0..<count)
        var own = Pairing(all.map { [$0] })
        let partners = own.find(all.map { Pairing<Int>.Wish(keys: [$0], range: nil) }) { wish, one in
            comparisons += 1
            return wish == one
        }
        var same = Pairing(all.map { _ in [0] })
        let others = same.find(all.map { _ in Pairing<Int>.Wish(keys: [0], range: nil) }) { _, _ in
            comparisons += 1
            return true
        }
        // Two wishes more than candidates.
        var few = Pairing(all.dropLast(2).map { _ in [0] })
        let rest = few.find(all.map { _ in Pairing<Int>.Wish(keys: [0], range: nil) }) { _, _ in
            comparisons += 1
            return true
        }
        #expect(partners == all && others == all && rest.count { $0 == nil } == 2)
        #expect(comparisons <= 6 * count, "\(comparisons)")
    }

    private static let values = ["", "a", "b", "c"]

    private static func matchers(_ random: inout TestRandom) -> [Matcher] {
        (0..<random.below(3)).compactMap { _ in
            let op = random.pick([MatchOperator.equal, .notEqual, .regexp, .notRegexp])
            let patterns = ["a|b", ".*", "a.*", "|c", "b"]
            let value = random.pick(op == .equal || op == .notEqual ? values : patterns)
            return try? Matcher(name: random.pick(["x", "y", "z"]), op: op, value: value)
        }
    }

    private static func route(_ random: inout TestRandom, depth: Int, _ number: inout Int) -> Route {
        number += 1
        var route = Route(receiver: "r\(number)")
        route.matchers = matchers(&random)
        route.continues = random.below(3) == 0
        if depth > 0 {
            for _ in 0..<random.below(5) {
                route.children.append(Self.route(&random, depth: depth - 1, &number))
            }
        }
        return route
    }

    @Test func `indexed routes equal those of the routing tree`() {
        var random = TestRandom(seed: 5)
        var faults: [String] = []
        var reached = 0
        for _ in 0..<400 {
            var number = 0
            var root = Self.route(&random, depth: 3, &number)
            root.matchers = []
            // The router indexes only a route with many children.
            for _ in 0..<random.below(12) { root.children.append(Self.route(&random, depth: 0, &number)) }
            let settings = Settings(route: root, receivers: (1...number).map { Receiver(name: "r\($0)") })
            let (router, table) = (StandaloneRouter(settings), RouteTable(settings))
            let lists = root.children.map(\.matchers)
            let index = MatcherListIndex(lists)
            for _ in 0..<10 {
                let labels = LabelSet(
                    ["x", "y", "z"].compactMap { name in
                        let value = random.pick(Self.values)
                        return value.isEmpty && random.below(2) == 0 ? nil : Label(name, value)
                    })
                let found = router.match(labels).map(\.route.receiver)
                let expected = table.steps(for: labels).filter { $0.outcome == .taken }
                    .map { table.entries[$0.route].route.receiver }
                #expect(index.matching(labels) == lists.indices.filter { lists[$0].matches(labels) })
                reached += expected.count
                if found != expected { faults.append("\(labels): \(found), not \(expected)") }
            }
        }
        #expect(faults == [] && reached > 4_000, "\(reached)")
    }
}
