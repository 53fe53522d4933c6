internal import AMText
private import CXXHash

/// Indexes patterns by a substring that all their matches contain. Finds the patterns that may match a value,
/// with one lookup for each substring length in use and each possible start offset. Only hashes of the
/// substrings are stored, so the caller must verify the candidates.
struct PatternTable<Entry: Sendable>: Sendable {
    /// The substrings with the same length and the same `isPrefix`.
    private struct Level: Sendable {
        let length: Int
        let isPrefix: Bool
        /// By byte value: whether any substring ever added begins with that byte.
        var firstBytes = ContiguousArray(repeating: false, count: 256)
        /// By hash of the substring. No list is empty.
        var entries: [UInt64: [Entry]] = [:]
    }

    /// No level is empty.
    private var levels: [Level] = []

    var isEmpty: Bool { levels.isEmpty }

    private func level(of text: RequiredText) -> Int? {
        levels.firstIndex { $0.length == text.bytes.count && $0.isPrefix == text.isPrefix }
    }

    mutating func add(_ entry: Entry, under text: RequiredText) {
        let index = level(of: text) ?? levels.count
        if index == levels.count { levels.append(Level(length: text.bytes.count, isPrefix: text.isPrefix)) }
        if let first = text.bytes.first { levels[index].firstBytes[Int(first)] = true }
        levels[index].entries[XXH3_64bits(text.bytes, text.bytes.count), default: []].append(entry)
    }

    mutating func remove(under text: RequiredText, where isGone: (Entry) -> Bool) {
        guard let index = level(of: text) else { return }
        let hash = XXH3_64bits(text.bytes, text.bytes.count)
        levels[index].entries[hash]?.removeAll(where: isGone)
        if levels[index].entries[hash]?.isEmpty == true { levels[index].entries[hash] = nil }
        if levels[index].entries.isEmpty { levels.remove(at: index) }
    }

    /// Calls `body` once with each entry whose substring occurs in the value.
    func visit(candidatesFor value: UnsafeRawBufferPointer, _ body: (Entry) -> Void) {
        for level in levels where level.length <= value.count {
            var visited: Set<UInt64> = []
            for start in 0...(level.isPrefix ? 0 : value.count - level.length)
            where level.isPrefix || level.firstBytes[Int(value[start])] {
                let hash = XXH3_64bits(value.baseAddress?.advanced(by: start), level.length)
                guard let found = level.entries[hash], level.isPrefix || visited.insert(hash).inserted else {
                    continue
                }
                found.forEach(body)
            }
        }
    }
}
