/// Messages that are piggybacked on packets, each a limited number of times. The messages with the fewest
/// transmissions go first, and among those the longest that fits.
/// Source: SWIM, §4.1; memberlist queue.go TransmitLimitedQueue.
struct BroadcastQueue: Sendable {
    private struct Entry: Sendable {
        let message: [UInt8]
        /// The node that the message is about, if any.
        let name: NodeName?
        var transmits = 0
    }

    /// Messages with the same number of transmissions. Their IDs are grouped by message length, in ascending
    /// order.
    private struct Tier: Sendable {
        var lengths: [Int] = []
        var stacks: [Int: [UInt64]] = [:]

        mutating func insert(_ id: UInt64, _ length: Int) {
            if stacks[length] == nil { lengths.insert(length, at: Self.position(of: length, in: lengths)) }
            Self.insert(id, &stacks[length, default: []])
        }

        private static func insert(_ id: UInt64, _ stack: inout [UInt64]) {
            stack.insert(id, at: (stack.last ?? 0) < id ? stack.count : position(of: id, in: stack))
        }

        mutating func remove(_ id: UInt64, _ length: Int) {
            Self.remove(id, &stacks[length, default: []])
            dropIfEmpty(length)
        }

        private static func remove(_ id: UInt64, _ stack: inout [UInt64]) {
            let at = position(of: id, in: stack)
            precondition(at < stack.count && stack[at] == id, "a tier lists an entry by its length")
            stack.remove(at: at)
        }

        /// Removes the newest of the longest messages that do not exceed the given length.
        mutating func takeLongest(_ maxLength: Int) -> UInt64? {
            let at = Self.position(of: maxLength + 1, in: lengths) - 1
            guard at >= 0 else { return nil }
            let length = lengths[at]
            let id = stacks[length]?.popLast()
            dropIfEmpty(length)
            return id
        }

        /// Removes up to `count` of the shortest messages, oldest first.
        mutating func takeShortest(_ count: Int) -> [UInt64] {
            guard let length = lengths.first, let stack = stacks[length] else { return [] }
            let taken = Array(stack.prefix(count))
            stacks[length]?.removeFirst(taken.count)
            dropIfEmpty(length)
            return taken
        }

        private mutating func dropIfEmpty(_ length: Int) {
            guard stacks[length]?.isEmpty == true else { return }
            stacks[length] = nil
            lengths.remove(at: Self.position(of: length, in: lengths))
        }

        /// The position of a number in an ascending list, or the position to insert it.
        private static func position<Number: Comparable>(of number: Number, in list: [Number]) -> Int {
            var low = 0
            var high = list.count
            while low < high {
                let middle = (low + high) / 2
                if list[middle] < number { low = middle + 1 } else { high = middle }
            }
            return low
        }
    }

    /// The messages for one packet.
    struct Picked {
        var messages: [[UInt8]] = []
        /// How many copies of each may be sent now: at least one.
        var copies: [Int] = []
        /// Ids of the messages that will not be sent again.
        var finished: [UInt64] = []
    }

    private var entries: [UInt64: Entry] = [:]
    private var names: [NodeName: UInt64] = [:]
    private var tiers: [Tier] = []
    private var nextID: UInt64 = 1

    var count: Int { entries.count }
    var isEmpty: Bool { entries.isEmpty }

    /// Whether the message is still queued.
    func contains(_ id: UInt64) -> Bool { entries[id] != nil }

    /// Adds a message and returns its ID. A message about a node replaces an older message about the same
    /// node.
    @discardableResult
    mutating func add(_ message: [UInt8], about name: NodeName? = nil) -> UInt64 {
        if let name, let old = names[name] { remove(old) }
        let id = nextID
        nextID += 1
        entries[id] = Entry(message: message, name: name)
        if let name { names[name] = id }
        insert(id, 0, message.count)
        return id
    }

    /// Picks messages for a packet with `capacity` free bytes. Each message needs its length plus `overhead`. A
    /// message that was sent `limit` times leaves the queue.
    /// - Parameter copies: The number of nodes that get this packet.
    mutating func pick(capacity: Int, overhead: Int, limit: Int, copies: Int = 1) -> Picked {
        var picked = Picked()
        var used = 0
        var remaining: [UInt64] = []
        for tier in tiers.indices {
            while capacity - used - overhead > 0, let id = tiers[tier].takeLongest(capacity - used - overhead)
            {
                guard var entry = entries[id] else {
                    preconditionFailure("a tier lists only existing entries")
                }
                used += overhead + entry.message.count
                picked.messages.append(entry.message)
                let sent = max(1, min(copies, limit - entry.transmits))
                picked.copies.append(sent)
                entry.transmits += sent
                if entry.transmits >= limit {
                    picked.finished.append(id)
                    forget(id, entry)
                } else {
                    entries[id] = entry
                    remaining.append(id)
                }
            }
        }
        for id in remaining {
            if let entry = entries[id] { insert(id, entry.transmits, entry.message.count) }
        }
        return picked
    }

    /// Drops the most often sent messages until `length` are left, and returns the number dropped.
    mutating func prune(to length: Int) -> Int {
        let before = count
        for tier in tiers.indices.reversed() {
            while count > length {
                let taken = tiers[tier].takeShortest(count - length)
                if taken.isEmpty { break }
                for id in taken { if let entry = entries[id] { forget(id, entry) } }
            }
        }
        return before - count
    }

    private mutating func insert(_ id: UInt64, _ transmits: Int, _ length: Int) {
        while tiers.count <= transmits { tiers.append(Tier()) }
        tiers[transmits].insert(id, length)
    }

    private mutating func remove(_ id: UInt64) {
        guard let entry = entries[id] else { return }
        tiers[entry.transmits].remove(id, entry.message.count)
        forget(id, entry)
    }

    private mutating func forget(_ id: UInt64, _ entry: Entry) {
        entries[id] = nil
        if let name = entry.name, names[name] == id { names[name] = nil }
    }

    /// How often a message about a node is sent in a cluster of `nodes` nodes.
    static func transmitLimit(_ multiplier: Int, nodes: Int) -> Int {
        multiplier * Logarithm.decimalCeiling(nodes + 1)
    }

    /// How many times an application message is sent: twice per other node, but at most `enoughCopies` times.
    /// If memberlist's limit is higher, that is used instead.
    ///
    /// memberlist's limit alone is too low. With five nodes that each send three copies, one message in sixty
    /// does not reach some node until the next full state exchange. A node that misses a log entry sends that
    /// notification again. This can happen even with four nodes, because copies are also attached to pings,
    /// so that one node may get two copies and another none.
    static func userTransmitLimit(_ multiplier: Int, nodes: Int) -> Int {
        max(transmitLimit(multiplier, nodes: nodes), min(2 * (nodes - 1), enoughCopies))
    }

    private static let enoughCopies = 16

    /// Checks that each entry is listed exactly once, in the tier for its number of transmissions, and that
    /// the tiers hold nothing else.
    func checkInvariants() {
        var listed = 0
        for (transmits, tier) in tiers.enumerated() {
            precondition(tier.lengths == tier.stacks.keys.sorted(), "the lengths of a tier are in order")
            for length in tier.lengths {
                let stack = tier.stacks[length] ?? []
                precondition(!stack.isEmpty && stack == stack.sorted(), "the ids of a length are in order")
                listed += stack.count
                for id in stack {
                    precondition(entries[id]?.transmits == transmits, "an entry is in the tier of its count")
                    precondition(entries[id]?.message.count == length, "a tier lists an entry by its length")
                }
            }
        }
        precondition(listed == entries.count, "each entry is in one tier")
        for (name, id) in names.sorted(by: { $0.key < $1.key }) {
            precondition(entries[id]?.name == name, "a name leads to its entry")
        }
    }
}
