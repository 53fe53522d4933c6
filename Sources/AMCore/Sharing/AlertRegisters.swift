internal import AMText

/// Everything known about one alert: the newest register of each node. A *register* is one node's version of
/// the alert, its *origin* is that node, and its *stamp* is the time of its last update.
///
/// Two nodes with the same registers show the same alert, in whatever order they received them. Three rules
/// ensure this. Only the newest register of each origin counts. Old registers are dropped by their stamps,
/// not by the clock. The times are merged in the order of the stamps.
package struct AlertRegisters: Sendable, Hashable {
    /// Sorted by stamp, then by the origin's name; one for each origin.
    package private(set) var all: ContiguousArray<AlertRegister> = []

    /// The maximum number of origins of one alert. If there are more, those with the newest stamps are kept.
    package static let limit = 16
    /// A register that is older than the newest one by more than this many nanoseconds is dropped, because
    /// the newer registers already include what it says.
    package static let maxAgeBehindNewest: Int64 = 3_600_000_000_000

    package init() {}

    package var newest: HybridStamp? { all.last?.stamp }

    package var isEmpty: Bool { all.isEmpty }

    /// The register of one node.
    package subscript(origin: UInt16) -> AlertRegister? { all.first { $0.origin == origin } }

    /// Adds a register. Returns whether anything changed.
    package mutating func put(_ register: AlertRegister, _ origins: borrowing OriginTable) -> Bool {
        if let last = all.last, register.stamp.wall < last.stamp.wall - Self.maxAgeBehindNewest {
            return false
        }
        if let index = all.firstIndex(where: { $0.origin == register.origin }) {
            guard all[index].stamp < register.stamp else { return false }
            all.remove(at: index)
        } else if all.count == Self.limit, let first = all.first, Self.isBefore(register, first, origins) {
            return false
        }
        let position = all.firstIndex { Self.isBefore(register, $0, origins) } ?? all.count
        // Reserve exactly: automatic growth would allocate space for four registers to hold three.
        all.reserveCapacity(all.count + 1)
        all.insert(register, at: position)
        guard let last = all.last else { return true }
        let oldest = last.stamp.wall - Self.maxAgeBehindNewest
        let faded = all.prefix { $0.stamp.wall < oldest }.count
        let excess = max(faded, all.count - Self.limit)
        if excess > 0 { all.removeFirst(excess) }
        return true
    }

    /// Merges all registers into the alert's times and the hash of its details. Returns nil if there are no
    /// registers.
    /// - Parameter pending: The current register of this node, if the others do not know it yet.
    package func effective(
        pending: AlertRegister?, _ origins: borrowing OriginTable
    ) -> (times: AlertTimes, details: UInt64)? {
        var result: (times: AlertTimes, details: UInt64)?
        var unsent = pending
        func fold(_ register: AlertRegister) {
            guard let before = result else {
                result = (register.times, register.details)
                return
            }
            var newer = register.times
            newer.updatedAt = max(newer.updatedAt, before.times.updatedAt)
            var merged = AlertMerge.received(newer, over: before.times, now: register.times.updatedAt).times
            // If the alert was resolved before this update, a new incident has begun, so do not keep the
            // earlier `startsAt`.
            if register.followsResolution || before.times.isResolved(at: register.times.updatedAt) {
                (merged.startsAt, merged.startOffset) = (newer.startsAt, newer.startOffset)
            }
            // An explicit resolution from the sender overrides a later `endsAt` from a timeout.
            if register.times.isEndedBySender, !before.times.isEndedBySender {
                (merged.endsAt, merged.endOffset) = (newer.endsAt, newer.endOffset)
            }
            result = (merged, register.details)
        }
        for register in all {
            if let own = unsent, Self.isBefore(own, register, origins) {
                fold(own)
                unsent = nil
            }
            if pending?.origin != register.origin { fold(register) }
        }
        if let unsent { fold(unsent) }
        return result
    }

    /// The hash by which two nodes compare this alert. Nodes with the same registers and details compute the
    /// same value.
    /// - Parameter details: The hash of the details that this node has.
    func mark(_ fingerprint: Fingerprint, details: UInt64, _ origins: borrowing OriginTable) -> UInt64 {
        guard !all.isEmpty else { return 0 }
        var sum = Self.mix(fingerprint.rawValue) &+ Self.mix(details &+ 1)
        for register in all {
            let stamp = UInt64(bitPattern: register.stamp.wall) &+ UInt64(register.stamp.counter) << 40
            sum &+= Self.mix(origins.hash(register.origin) ^ Self.mix(stamp))
        }
        // Never return 0, which stands for an alert without registers.
        return max(Self.mix(sum), 1)
    }

    private static func isBefore(
        _ a: AlertRegister, _ b: AlertRegister, _ origins: borrowing OriginTable
    ) -> Bool {
        a.stamp == b.stamp ? origins.precedes(a.origin, b.origin) : a.stamp < b.stamp
    }

    /// Spreads a number over all bits.
    static func mix(_ number: UInt64) -> UInt64 {
        var random = SeededRandom(seed: number)
        return random.next()
    }
}

extension AlertRegisters {
    mutating func restamp(_ origin: UInt16, by nanoseconds: Int64, _ origins: borrowing OriginTable) {
        guard var register = self[origin] else { return }
        let others = all.filter { $0.origin != origin }
        register.stamp = HybridStamp(wall: register.stamp.wall &+ nanoseconds)
        all = []
        for other in others { _ = put(other, origins) }
        _ = put(register, origins)
    }
}
