internal import AMText

/// Finds the alert that inhibits another alert now. It must be cheap to copy, because each view of the engine
/// has a copy.
///
/// An inhibition rule has two *sides*: its source matchers and its target matchers. A *source* is an alert
/// that matches a source side. The table keeps the sources in *buckets*, one for each combination of values
/// of a rule's `equal` labels.
package struct InhibitionTable: Sendable {
    /// The target sides that an alert matches, and thus the rules that can inhibit it. Alerts that match the
    /// same sides share one set.
    struct TargetSet: Sendable {
        /// The rules in this set that have the same `equal` label names. `equal` is the index of these names
        /// in `InhibitionPlan.equalNames`.
        struct Part: Sendable {
            var equal: UInt32
            /// In ascending order.
            var rules: ContiguousArray<UInt32>
        }
        /// The target sides. In ascending order.
        var sides: [UInt32]
        /// Sorted by `equal`.
        var parts: [Part]
        /// How many alerts refer to it; at 0 its number is reused.
        var users = 0

        /// Whether `rule` is one of the rules of this set.
        func has(_ rule: UInt32, equal: UInt32) -> Bool {
            parts.contains { $0.equal == equal && $0.rules.sortedContains(rule) }
        }
    }

    let plan: InhibitionPlan
    /// Number 0 is the empty set: no rule can inhibit these alerts.
    private(set) var targetSets: Chunked<Int, TargetSet> = Chunked()
    private(set) var buckets: Chunked<Int, InhibitionBucket> = Chunked()
    private var targetNumbers: [[UInt32]: UInt32] = [:]
    private var freeTargets: [UInt32] = []
    private var freeBuckets: [UInt32] = []
    /// A chained hash table of the buckets: the first bucket of each chain. Its length is a power of two.
    private var heads: Chunked<Int, UInt32> = Chunked()

    private static let none = UInt32.max

    /// A table without sources.
    init(_ plan: InhibitionPlan) {
        self.plan = plan
        targetSets.append(TargetSet(sides: [], parts: []))
        for _ in 0..<64 { heads.append(Self.none) }
    }

    /// Buckets in use.
    var bucketCount: Int { buckets.count - freeBuckets.count }

    /// The number of a set of target sides. Adds a reference to it.
    mutating func retainTargets(_ sides: [UInt32]) -> UInt32 {
        guard !sides.isEmpty else { return 0 }
        if let known = targetNumbers[sides] {
            targetSets[Int(known)].users += 1
            return known
        }
        var byEqual: [UInt32: ContiguousArray<UInt32>] = [:]
        for side in sides {
            for rule in plan.rulesOfTarget[Int(side)] {
                byEqual[plan.equalOfSide[Int(plan.sideOfRule[Int(rule)])], default: []].append(rule)
            }
        }
        let parts = byEqual.sorted { $0.key < $1.key }.map { equal, rules in
            TargetSet.Part(equal: equal, rules: sides.count == 1 ? rules : ContiguousArray(rules.sorted()))
        }
        let fresh = TargetSet(sides: sides, parts: parts, users: 1)
        let number = freeTargets.popLast() ?? UInt32(targetSets.count)
        if Int(number) == targetSets.count {
            targetSets.append(fresh)
        } else {
            targetSets[Int(number)] = fresh
        }
        targetNumbers[sides] = number
        return number
    }

    /// Removes a reference to a set of target sides.
    mutating func releaseTargets(_ number: UInt32) {
        guard number != 0 else { return }
        targetSets[Int(number)].users -= 1
        guard targetSets[Int(number)].users == 0 else { return }
        targetNumbers[targetSets[Int(number)].sides] = nil
        targetSets[Int(number)] = TargetSet(sides: [], parts: [])
        freeTargets.append(number)
    }

    /// Adds an alert that matches a source side. Returns its position.
    mutating func add(
        _ slot: AlertSlot, side: UInt32, targets: UInt32, _ run: LabelRun, endsAt: Timestamp
    ) -> InhibitionPosition {
        let equal = plan.equalOfSide[Int(side)]
        let bucket = find(equal: equal, run) ?? insert(equal: equal, run)
        let position = buckets[Int(bucket)].add(slot, side: side, targets: targets, endsAt: endsAt)
        return InhibitionPosition(side: side, bucket: bucket, position: position)
    }

    /// Updates the end time of a source.
    mutating func set(_ source: InhibitionPosition, targets: UInt32, endsAt: Timestamp) {
        let index = buckets[Int(source.bucket)].kindIndex(side: source.side, targets: targets)
        buckets[Int(source.bucket)].kinds[index].sources.set(source.position, endsAt: endsAt)
    }

    /// Removes a source.
    mutating func remove(_ source: InhibitionPosition, targets: UInt32) {
        buckets[Int(source.bucket)].remove(side: source.side, targets: targets, position: source.position)
        if buckets[Int(source.bucket)].kinds.isEmpty { drop(source.bucket) }
    }
}

// Finds the source that inhibits an alert.
extension InhibitionTable {
    /// Returns the first firing source that inhibits an alert, in rule order, together with its rule. An
    /// alert that matches both sides of a rule is not inhibited by an alert that also matches both, including
    /// itself.
    func cause(of alert: borrowing Alert, at moment: Timestamp) -> (rule: UInt32, slot: AlertSlot)? {
        guard alert.inhibitedAs != 0 else { return nil }
        var best: (rule: UInt32, slot: AlertSlot)?
        for part in targetSets[Int(alert.inhibitedAs)].parts {
            guard let bucket = find(equal: part.equal, alert.labels) else { continue }
            let limit = best?.rule ?? .max
            best = first(of: part, in: buckets[Int(bucket)], before: limit, alert.inhibits, moment) ?? best
        }
        return best
    }

    /// Returns the first rule of `part`, below `limit`, for which the bucket has a firing source, together
    /// with that source. Iterates over the part's rules or the bucket's `kinds`, whichever list is shorter.
    private func first(
        of part: TargetSet.Part, in bucket: InhibitionBucket, before limit: UInt32,
        _ own: ContiguousArray<InhibitionPosition>, _ moment: Timestamp
    ) -> (rule: UInt32, slot: AlertSlot)? {
        func source(_ kind: InhibitionBucket.Kind, _ rule: UInt32) -> AlertSlot? {
            guard let slot = kind.sources.firing(at: moment) else { return nil }
            let isTwoSided = own.contains { $0.side == kind.side }
            return isTwoSided && targetSets[Int(kind.targets)].has(rule, equal: part.equal) ? nil : slot
        }
        if part.rules.count <= bucket.kinds.count {
            for rule in part.rules {
                guard rule < limit else { return nil }
                let side = plan.sideOfRule[Int(rule)]
                var index = bucket.kindIndex(side: side)
                while index < bucket.kinds.count, bucket.kinds[index].side == side {
                    if let slot = source(bucket.kinds[index], rule) { return (rule, slot) }
                    index += 1
                }
            }
            return nil
        }
        var best: (rule: UInt32, slot: AlertSlot)?
        for kind in bucket.kinds where kind.sources.firing(at: moment) != nil {
            for rule in Self.common(plan.rulesOfSide[Int(kind.side)], part.rules) {
                guard rule < best?.rule ?? limit else { break }
                guard let slot = source(kind, rule) else { continue }
                best = (rule, slot)
                break
            }
        }
        return best
    }

    /// The common elements of two ascending lists. In ascending order. The time depends on the length of the
    /// shorter one.
    private static func common(
        _ a: ContiguousArray<UInt32>, _ b: ContiguousArray<UInt32>
    ) -> some Sequence<UInt32> {
        let (short, long) = a.count < b.count ? (a, b) : (b, a)
        return short.lazy.filter { long.sortedContains($0) }
    }
}

// Finds buckets by the labels of their `equal` names.
extension InhibitionTable {
    private func element(_ name: UInt32, _ run: LabelRun) -> UInt64? {
        for element in run where UInt32(element >> 32) == name { return element }
        return nil
    }

    private func head(equal: UInt32, _ run: LabelRun) -> Int {
        var hash = UInt64(equal) &+ 0x9E37_79B9_7F4A_7C15
        for name in plan.equalNames[Int(equal)] {
            guard let element = element(name, run) else { continue }
            hash = (hash ^ element) &* 0xBF58_476D_1CE4_E5B9
            hash ^= hash >> 31
        }
        return Int(truncatingIfNeeded: hash &* 0x94D0_49BB_1331_11EB >> 32) & (heads.count - 1)
    }

    private func has(_ bucket: UInt32, equal: UInt32, _ run: LabelRun) -> Bool {
        guard buckets[Int(bucket)].equal == equal else { return false }
        var matched = 0
        for name in plan.equalNames[Int(equal)] {
            guard let element = element(name, run) else { continue }
            guard matched < buckets[Int(bucket)].labels.count, buckets[Int(bucket)].labels[matched] == element
            else { return false }
            matched += 1
        }
        return matched == buckets[Int(bucket)].labels.count
    }

    private func find(equal: UInt32, _ run: LabelRun) -> UInt32? {
        var bucket = heads[head(equal: equal, run)]
        while bucket != Self.none {
            if has(bucket, equal: equal, run) { return bucket }
            bucket = buckets[Int(bucket)].next
        }
        return nil
    }

    private mutating func insert(equal: UInt32, _ run: LabelRun) -> UInt32 {
        if bucketCount >= heads.count { grow() }
        let labels = LabelRun(plan.equalNames[Int(equal)].compactMap { element($0, run) })
        let head = head(equal: equal, run)
        let fresh = InhibitionBucket(equal: equal, labels: labels, next: heads[head])
        let bucket = freeBuckets.popLast() ?? UInt32(buckets.count)
        if Int(bucket) == buckets.count { buckets.append(fresh) } else { buckets[Int(bucket)] = fresh }
        heads[head] = bucket
        return bucket
    }

    private mutating func drop(_ bucket: UInt32) {
        let gone = buckets[Int(bucket)]
        let head = head(equal: gone.equal, gone.labels)
        if heads[head] == bucket {
            heads[head] = gone.next
        } else {
            var previous = heads[head]
            while buckets[Int(previous)].next != bucket { previous = buckets[Int(previous)].next }
            buckets[Int(previous)].next = gone.next
        }
        buckets[Int(bucket)] = InhibitionBucket(equal: 0, labels: [])
        freeBuckets.append(bucket)
    }

    private mutating func grow() {
        for _ in 0..<heads.count { heads.append(Self.none) }
        for i in 0..<heads.count { heads[i] = Self.none }
        for i in 0..<buckets.count where !buckets[i].kinds.isEmpty {
            let head = head(equal: buckets[i].equal, buckets[i].labels)
            buckets[i].next = heads[head]
            heads[head] = UInt32(i)
        }
    }
}
