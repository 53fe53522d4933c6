internal import AMText

/// The alerts that can inhibit others (*sources*) and have the same values for one list of `equal` labels. A
/// bucket exists as long as it has sources.
struct InhibitionBucket: Sendable {
    /// Sources that match the same source matchers and the same target matchers of the rules. Every rule
    /// treats them alike.
    struct Kind: Sendable {
        /// The source matchers that they match, as an index into `InhibitionPlan.sources`.
        var side: UInt32
        /// The target matchers that they match, as an index into `InhibitionTable.targetSets`.
        var targets: UInt32
        var sources = SourceList()

        func isBefore(side: UInt32, targets: UInt32) -> Bool {
            self.side == side ? self.targets < targets : self.side < side
        }
    }
    /// The `equal` label names, as an index into `InhibitionPlan.equalNames`.
    var equal: UInt32
    /// The labels with these names that the sources have.
    var labels: LabelRun
    /// Sorted by side, then by targets.
    var kinds: [Kind] = []
    /// The next bucket whose labels have the same hash.
    var next = UInt32.max

    /// The index in `kinds` of the element with this side and these targets, or the index at which to insert
    /// it.
    func kindIndex(side: UInt32, targets: UInt32 = 0) -> Int {
        var low = 0
        var high = kinds.count
        while low < high {
            let middle = (low + high) / 2
            if kinds[middle].isBefore(side: side, targets: targets) {
                low = middle + 1
            } else {
                high = middle
            }
        }
        return low
    }

    /// Adds a source. Returns its position in the list of its kind.
    mutating func add(_ slot: AlertSlot, side: UInt32, targets: UInt32, endsAt: Timestamp) -> UInt32 {
        let kind = kindIndex(side: side, targets: targets)
        if kind == kinds.count || kinds[kind].side != side || kinds[kind].targets != targets {
            kinds.insert(Kind(side: side, targets: targets), at: kind)
        }
        return kinds[kind].sources.add(slot, endsAt: endsAt)
    }

    /// Removes a source.
    mutating func remove(side: UInt32, targets: UInt32, position: UInt32) {
        let kind = kindIndex(side: side, targets: targets)
        kinds[kind].sources.remove(position)
        if kinds[kind].sources.count == 0 { kinds.remove(at: kind) }
    }
}

/// Alerts with their end times. Finds the first firing alert without scanning the resolved ones.
struct SourceList: Sendable {
    private struct Node: Sendable {
        /// The latest end time below this node.
        var end: Timestamp
        /// The alert, if this node is a leaf.
        var slot: AlertSlot
    }
    private static let free = Node(end: Timestamp(seconds: .min), slot: .vacant)
    /// Stands for a missing end time.
    private static let never = Timestamp(seconds: .max)

    /// A binary tree, root at 1, the children of i at 2i and 2i + 1; the second half are the leaves.
    private var nodes: ContiguousArray<Node> = [free, free]
    /// Free leaves below `used`.
    private var gaps: [UInt32] = []
    /// Leaves that were ever used.
    private var used = 0

    var count: Int { used - gaps.count }

    /// Adds an alert. Returns its position, which does not change.
    mutating func add(_ slot: AlertSlot, endsAt: Timestamp) -> UInt32 {
        let position: UInt32
        if let gap = gaps.popLast() {
            position = gap
        } else {
            position = UInt32(used)
            used += 1
            if used > nodes.count / 2 { grow() }
        }
        nodes[nodes.count / 2 + Int(position)].slot = slot
        set(position, endsAt: endsAt)
        return position
    }

    /// Updates the end time of an alert.
    mutating func set(_ position: UInt32, endsAt: Timestamp) {
        put(position, endsAt.isZero ? Self.never : endsAt)
    }

    /// Removes an alert.
    mutating func remove(_ position: UInt32) {
        put(position, Self.free.end)
        nodes[nodes.count / 2 + Int(position)].slot = .vacant
        gaps.append(position)
    }

    /// The first alert that ends after a moment.
    func firing(at moment: Timestamp) -> AlertSlot? {
        guard nodes[1].end > moment else { return nil }
        var node = 1
        while node < nodes.count / 2 { node = nodes[2 * node].end > moment ? 2 * node : 2 * node + 1 }
        return nodes[node].slot
    }

    private mutating func put(_ position: UInt32, _ end: Timestamp) {
        var node = nodes.count / 2 + Int(position)
        nodes[node].end = end
        while node > 1 {
            node /= 2
            let latest = max(nodes[2 * node].end, nodes[2 * node + 1].end)
            if nodes[node].end == latest { return }
            nodes[node].end = latest
        }
    }

    private mutating func grow() {
        let leaves = nodes.count / 2
        var grown = ContiguousArray(repeating: Self.free, count: 4 * leaves)
        for i in 0..<leaves { grown[2 * leaves + i] = nodes[leaves + i] }
        for i in stride(from: 2 * leaves - 1, to: 0, by: -1) {
            grown[i].end = max(grown[2 * i].end, grown[2 * i + 1].end)
        }
        nodes = grown
    }
}
