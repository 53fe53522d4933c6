private import CXXHash

/// Entries filed under texts. It finds those under the prefixes of a value, with one lookup for each length
/// in use. Texts are known by their hashes, so the caller must check what is found.
struct PrefixTable<Entry: Sendable>: Sendable {
    /// Shape: ascending by length; no list and no dictionary is empty.
    private var levels: [(length: Int, entries: [UInt64: [Entry]])] = []

    var isEmpty: Bool { levels.isEmpty }

    mutating func add(_ entry: Entry, under prefix: [UInt8]) {
        let at = levels.firstIndex { $0.length >= prefix.count } ?? levels.count
        if at == levels.count || levels[at].length != prefix.count {
            levels.insert((prefix.count, [:]), at: at)
        }
        levels[at].entries[XXH3_64bits(prefix, prefix.count), default: []].append(entry)
    }

    mutating func remove(under prefix: [UInt8], where isGone: (Entry) -> Bool) {
        guard let at = levels.firstIndex(where: { $0.length == prefix.count }) else { return }
        let hash = XXH3_64bits(prefix, prefix.count)
        levels[at].entries[hash]?.removeAll(where: isGone)
        if levels[at].entries[hash]?.isEmpty == true { levels[at].entries[hash] = nil }
        if levels[at].entries.isEmpty { levels.remove(at: at) }
    }

    /// Calls `body` with each entry that is filed under a prefix of the value.
    func visit(prefixesOf value: UnsafeRawBufferPointer, _ body: (Entry) -> Void) {
        for level in levels {
            guard level.length <= value.count else { return }
            for entry in level.entries[XXH3_64bits(value.baseAddress, level.length)] ?? [] { body(entry) }
        }
    }
}
