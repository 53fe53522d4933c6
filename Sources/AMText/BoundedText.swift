// Template functions stop building a string soon after it exceeds the limit, so that a small template cannot
// use much memory. A result that is longer than the limit may therefore be incomplete.

extension [UInt8] {
    /// How many bytes are rewritten between two checks of the length.
    private static var piece: Int { 4096 }

    /// Appends bytes. If they do not fit, fills the array to one byte more than `limit`, so that callers can
    /// detect the overflow from its length.
    /// - Returns: Whether all bytes fit within the limit.
    package mutating func append(
        _ bytes: some RandomAccessCollection<UInt8>, limit: Int
    ) -> Bool {
        let remaining = limit - count
        if bytes.count <= remaining {
            append(contentsOf: bytes)
            return true
        }
        append(contentsOf: bytes.prefix(Swift.max(remaining, 0) + 1))
        return false
    }

    /// Transforms the bytes with `rewrite` and appends the result, in chunks that never split a character.
    /// Stops once the length exceeds `limit`.
    package mutating func append(
        piecesOf bytes: UnsafeBufferPointer<UInt8>, limit: Int,
        _ rewrite: (UnsafeBufferPointer<UInt8>, inout [UInt8]) -> Void
    ) {
        var at = 0
        while at < bytes.count, count <= limit {
            let end = Self.pieceEnd(bytes, from: at)
            rewrite(UnsafeBufferPointer(rebasing: bytes[at..<end]), &self)
            at = end
        }
    }

    private static func pieceEnd(_ bytes: UnsafeBufferPointer<UInt8>, from: Int) -> Int {
        let end = from + piece
        guard end < bytes.count else { return bytes.count }
        // Moves back to the first byte of a UTF-8 character, which is at most three bytes away.
        for back in 0..<4 where bytes[end - back] & 0xC0 != 0x80 { return end - back }
        return end
    }
}
