/// An open-addressed hash table of ids. The caller compares the strings that the ids stand for.
package struct TextIndex: Sendable {
    private struct Entry {
        /// 32 bits of the hash. They also determine the entry's position, so the table can grow without
        /// rehashing the strings.
        var tag: UInt32 = 0
        var id = UInt32.max

        var isEmpty: Bool { id == .max }
    }

    /// Uses linear probing: no empty entry lies between an entry and the position of its hash. At most four
    /// fifths are in use.
    private var entries = ContiguousArray(repeating: Entry(), count: 256)
    private var used = 0

    package init() {}

    /// Returns the id with this hash for which `isSame` is true.
    @inline(always)
    package func find(hash: UInt64, _ isSame: (UInt32) -> Bool) -> UInt32? {
        position(hash: hash, isSame).map { entries[$0].id }
    }

    /// Adds an id that is not in the table.
    package mutating func insert(_ id: UInt32, hash: UInt64) {
        used += 1
        if used * 5 > entries.count * 4 {
            let old = entries
            entries = ContiguousArray(repeating: Entry(), count: old.count * 3 / 2)
            for entry in old where !entry.isEmpty { store(entry) }
        }
        store(Entry(tag: Self.tag(hash), id: id))
    }

    /// Removes an id, and shifts later entries of the probe sequence back into the gap.
    package mutating func remove(_ id: UInt32, hash: UInt64) {
        guard var gap = position(hash: hash, { $0 == id }) else { return }
        var index = next(gap)
        while !entries[index].isEmpty {
            if steps(from: home(entries[index].tag), to: index) >= steps(from: gap, to: index) {
                entries[gap] = entries[index]
                gap = index
            }
            index = next(index)
        }
        entries[gap] = Entry()
        used -= 1
    }

    @inline(always)
    private func position(hash: UInt64, _ isSame: (UInt32) -> Bool) -> Int? {
        let tag = Self.tag(hash)
        var index = home(tag)
        while !entries[index].isEmpty {
            if entries[index].tag == tag, isSame(entries[index].id) { return index }
            index = next(index)
        }
        return nil
    }

    private mutating func store(_ entry: Entry) {
        var index = home(entry.tag)
        while !entries[index].isEmpty { index = next(index) }
        entries[index] = entry
    }

    /// The bits are mixed, because similar labels have fingerprints with similar upper halves.
    private static func tag(_ hash: UInt64) -> UInt32 { UInt32((hash &* 0x9E37_79B9_7F4A_7C15) >> 32) }

    private func home(_ tag: UInt32) -> Int { (Int(tag) * entries.count) >> 32 }

    private func next(_ index: Int) -> Int { index + 1 == entries.count ? 0 : index + 1 }

    private func steps(from: Int, to: Int) -> Int { to >= from ? to - from : to + entries.count - from }
}
