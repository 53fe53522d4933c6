/// Finds a maximum bipartite matching between *wishes* (left) and *candidates* (right). Configuration tests
/// use it to pair expected notifications with sent ones, and expected label sets with alerts.
///
/// The candidates are indexed by keys, so that a wish is compared only with those that have its keys.
struct Pairing<Key: Hashable> {
    /// One element on the left.
    struct Wish {
        /// The keys that a partner must have. Never empty.
        var keys: [Key]
        /// The candidates that may be a partner, or nil for all.
        var range: Range<Int>?
    }

    /// For each key, the indexes of the candidates that have it, in ascending order. All these lists are
    /// concatenated, and `lists` has the range of each. A *slot* is a position in this array.
    private var slots: [Int] = []
    private var lists: [Key: Range<Int>] = [:]
    /// For each candidate its positions in `slots`.
    private var slotIndexes: [[Int]]
    /// For each candidate, the wish that it is assigned to, if any.
    private var holders: [Int?]
    /// For each wish, the candidate that is assigned to it, if any.
    private var partners: [Int?] = []
    /// The slots of candidates without a wish.
    private var free: Remaining
    /// The slots that neither the current search nor an earlier failed one has tried.
    private var untried: Remaining

    /// - Parameter right: The keys of each candidate.
    init(_ right: [[Key]]) {
        var filed: [Key: [Int]] = [:]
        for (number, keys) in right.enumerated() {
            for key in Set(keys) { filed[key, default: []].append(number) }
        }
        slotIndexes = [[Int]](repeating: [], count: right.count)
        for (key, numbers) in filed {
            lists[key] = slots.count..<slots.count + numbers.count
            for number in numbers {
                slotIndexes[number].append(slots.count)
                slots.append(number)
            }
        }
        holders = [Int?](repeating: nil, count: right.count)
        free = Remaining(count: slots.count)
        untried = Remaining(count: slots.count)
    }

    /// Returns the candidate of each wish, or nil for a wish without one.
    ///
    /// Source: Kuhn's algorithm for augmenting paths, with breadth-first search. Candidates that a failed
    /// search has visited cannot help a later search either, so they are skipped.
    /// - Parameter fits: Whether a candidate that has the keys of a wish also meets it.
    mutating func find(_ wishes: [Wish], fits: (_ wish: Int, _ right: Int) -> Bool) -> [Int?] {
        let ranges = wishes.map(slots(of:))
        partners = [Int?](repeating: nil, count: wishes.count)
        for wish in wishes.indices where !assignFree(wish, ranges[wish], fits) {
            if augment(for: wish, ranges, fits) { untried.restore() } else { untried.commit() }
        }
        return partners
    }

    /// Returns the slots in which to search for a wish's partner: the list of its rarest key, limited to its
    /// range.
    private func slots(of wish: Wish) -> Range<Int> {
        var best: Range<Int>?
        for key in wish.keys {
            guard let list = lists[key] else { return 0..<0 }
            if list.count < best?.count ?? .max { best = list }
        }
        guard let best, let range = wish.range else { return best ?? 0..<0 }
        return first(in: best, from: range.lowerBound)..<first(in: best, from: range.upperBound)
    }

    private func first(in list: Range<Int>, from number: Int) -> Int {
        var (low, high) = (list.lowerBound, list.upperBound)
        while low < high {
            let middle = (low + high) / 2
            if slots[middle] < number { low = middle + 1 } else { high = middle }
        }
        return low
    }

    private mutating func assign(_ right: Int, for wish: Int) {
        if holders[right] == nil { for slot in slotIndexes[right] { free.remove(slot) } }
        free.commit()
        holders[right] = wish
        partners[wish] = right
    }

    private mutating func assignFree(_ wish: Int, _ range: Range<Int>, _ fits: (Int, Int) -> Bool) -> Bool {
        var slot = free.first(from: range.lowerBound)
        while slot < range.upperBound {
            if fits(wish, slots[slot]) {
                assign(slots[slot], for: wish)
                return true
            }
            slot = free.first(from: slot + 1)
        }
        return false
    }

    /// Searches for an augmenting path from a wish, and applies it. Returns whether there is one.
    private mutating func augment(
        for wish: Int, _ ranges: [Range<Int>], _ fits: (Int, Int) -> Bool
    ) -> Bool {
        var waiting = [wish]
        var next = 0
        /// For each visited candidate the wish that led to it.
        var finders: [Int: Int] = [:]
        while next < waiting.count {
            let one = waiting[next]
            next += 1
            var slot = untried.first(from: ranges[one].lowerBound)
            while slot < ranges[one].upperBound {
                let right = slots[slot]
                if fits(one, right) {
                    for index in slotIndexes[right] { untried.remove(index) }
                    finders[right] = one
                    guard let holder = holders[right] else {
                        reassign(right, to: wish, finders)
                        return true
                    }
                    waiting.append(holder)
                }
                slot = untried.first(from: slot + 1)
            }
        }
        return false
    }

    /// Reassigns the candidates along the path, from its end back to the wish.
    private mutating func reassign(_ right: Int, to wish: Int, _ finders: [Int: Int]) {
        var right = right
        while let finder = finders[right] {
            let before = partners[finder]
            assign(right, for: finder)
            guard finder != wish, let before else { return }
            right = before
        }
    }
}

/// A set of integers that starts as `0..<count`. It supports removal, and quickly finds the next integer that
/// has not been removed.
private struct Remaining {
    /// For each number, the number itself if it is still in the set. Otherwise a larger number at which the
    /// search for the next member continues.
    private var next: [Int]
    /// The changes since the last `commit`, for `restore`.
    private var changes: [(index: Int, old: Int)] = []

    init(count: Int) { next = Array(0...count) }

    /// Returns the smallest number in the set that is at least `start`, or the initial `count` if there is
    /// none.
    mutating func first(from start: Int) -> Int {
        var found = min(start, next.count - 1)
        while next[found] != found { found = next[found] }
        var index = min(start, next.count - 1)
        while next[index] != found && next[index] != index {
            let after = next[index]
            set(index, found)
            index = after
        }
        return found
    }

    mutating func remove(_ number: Int) { if next[number] == number { set(number, number + 1) } }

    /// Undoes the removals since the last `commit`.
    mutating func restore() {
        for change in changes.reversed() { next[change.index] = change.old }
        changes = []
    }

    /// Makes the removals permanent.
    mutating func commit() { changes = [] }

    private mutating func set(_ index: Int, _ value: Int) {
        changes.append((index, next[index]))
        next[index] = value
    }
}
