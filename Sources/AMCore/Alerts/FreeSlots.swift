/// The free slots of a table. The lowest is reused first, so that the high slots stay empty after an alert
/// storm.
struct FreeSlots: Sendable {
    /// One bit for each slot.
    private var words: [UInt64] = []
    /// No word before this one has a free slot.
    private var first = 0

    mutating func insert(_ slot: AlertSlot) {
        let word = slot.ordinal / 64
        while words.count <= word { words.append(0) }
        words[word] |= 1 << UInt64(slot.rawValue % 64)
        first = min(first, word)
    }

    mutating func popLowest() -> AlertSlot? {
        while first < words.count, words[first] == 0 { first += 1 }
        guard first < words.count else { return nil }
        defer { words[first] &= words[first] - 1 }
        return AlertSlot(ordinal: 64 * first + words[first].trailingZeroBitCount)
    }
}
