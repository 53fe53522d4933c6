import AMCore

/// The texts and labels of a block that is being written.
/// Shape: a text is its length and its bytes; a label is two texts.
struct HistoryTexts {
    private(set) var bytes: [UInt8] = []
    /// By hash: the offset of the latest entry. After a collision an entry is merely stored twice.
    private var offsets = [UInt32](repeating: .max, count: 1 << hashBits)

    private static var hashBits: Int { 12 }

    /// The offset of a text, or of a label's name and value. Adds them if they are missing.
    mutating func offset(of text: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer?) -> UInt64 {
        var hash = Self.hash(text, seed: 0)
        if let value { hash = Self.hash(value, seed: hash) }
        let slot = Int(hash >> (64 - Self.hashBits))
        let known = Int(offsets[slot])
        let isKnown = bytes.withUnsafeBytes { all in
            guard known < all.count else { return false }
            var entry = RowReader(UnsafeRawBufferPointer(rebasing: all[known...]))
            guard entry.piece().sameBytes(as: text) else { return false }
            guard let value else { return true }
            return entry.hasMore && entry.piece().sameBytes(as: value)
        }
        if isKnown { return UInt64(known) }
        let offset = bytes.count
        offsets[slot] = UInt32(clamping: offset)
        append(text)
        if let value { append(value) }
        return UInt64(offset)
    }

    private mutating func append(_ text: UnsafeRawBufferPointer) {
        AlertBody.appendVarint(UInt64(text.count), to: &bytes)
        bytes.append(contentsOf: text.assumingMemoryBound(to: UInt8.self))
    }

    /// Made for short texts: eight bytes at a time, the last ones overlapping. Its upper bits are the best.
    @inline(__always)
    private static func hash(_ text: UnsafeRawBufferPointer, seed: UInt64) -> UInt64 {
        func mix(_ hash: UInt64, _ word: UInt64) -> UInt64 {
            (hash ^ hash >> 32 ^ word) &* 0x9E37_79B9_7F4A_7C15
        }
        guard text.count >= 8 else { return mix(seed, text.reduce(1) { $0 << 8 | UInt64($1) }) }
        var hash = seed
        for start in stride(from: 0, to: text.count, by: 8) {
            hash = mix(hash, text.loadUnaligned(fromByteOffset: min(start, text.count - 8), as: UInt64.self))
        }
        return hash
    }
}
