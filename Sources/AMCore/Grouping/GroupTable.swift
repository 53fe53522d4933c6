/// All groups by index, found by route and labels.
package struct GroupTable: Sendable {
    /// Views copy it. nil: a free index.
    package internal(set) var slots: Chunked<Group?> = Chunked()
    package private(set) var count = 0
    private var free: [UInt32] = []
    private var index = TextIndex()
    /// The number that the next group gets.
    package var nextNumber: UInt64 = 1

    package init() {}

    private static func hash(route: Int, labels: some Sequence<UInt64>) -> UInt64 {
        var digest = ContentDigest()
        digest.add(route)
        for label in labels { digest.add(label) }
        return digest.value
    }

    /// The index of a route's group with these labels.
    package func find(route: Int, labels: some Collection<UInt64>) -> UInt32? {
        index.find(hash: Self.hash(route: route, labels: labels)) { at in
            slots[taken: Int(at)].route == route
                && slots[taken: Int(at)].labels.unretained.elementsEqual(labels)
        }
    }

    /// The group at an index. Fault: if the index is free.
    package subscript(_ at: UInt32) -> Group {
        @inline(always) _read { yield slots[taken: Int(at)] }
        _modify { yield &slots[taken: Int(at)] }
    }

    /// Adds a group that is not in the table. Returns: its index.
    package mutating func insert(_ group: Group) -> UInt32 {
        let at: UInt32
        if let reused = free.popLast() {
            at = reused
            slots[Int(at)] = group
        } else {
            at = UInt32(slots.count)
            slots.append(group)
        }
        index.insert(at, hash: Self.hash(route: group.route, labels: group.labels))
        count += 1
        return at
    }

    package mutating func remove(_ at: UInt32) {
        let group = self[at]
        index.remove(at, hash: Self.hash(route: group.route, labels: group.labels))
        slots[Int(at)] = nil
        free.append(at)
        count -= 1
    }

    /// Replaces the route positions of all groups after a reload.
    package mutating func renumberRoutes(_ position: (Int) -> Int) {
        var fresh = TextIndex()
        for at in 0..<slots.count {
            guard let route = slots[at]?.route else { continue }
            let moved = position(route)
            slots[at]?.route = moved
            fresh.insert(UInt32(at), hash: Self.hash(route: moved, labels: self[UInt32(at)].labels))
        }
        index = fresh
    }
}
