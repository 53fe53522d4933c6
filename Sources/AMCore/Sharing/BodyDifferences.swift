/// Delta-encodes the alert bodies (labels, annotations and URL) in a message: a body is written as its
/// difference from an earlier one. This pays because the alerts of a rule have most of these in common.
struct BodyDifferences: Sendable {
    /// The bodies that were written in full, with their numbers in the message. The most recently used comes
    /// first.
    private var bases: [(number: Int, base: DetailsBase)] = []
    private var wholeCount = 0
    private var remainingBytes = maxBytes

    /// The maximum number of earlier bodies that a new body is compared with.
    private static let maxBases = 8
    /// The maximum total size in bytes of the bodies that the differences of one message expand to.
    static let maxBytes = 1 << 20

    /// Encodes the next body as a difference from an earlier whole body.
    /// - Returns: The number of that body (from 1) and the difference, or nil if the body must be written
    ///   whole.
    mutating func difference(of body: ArraySlice<UInt8>) -> (number: Int, bytes: [UInt8])? {
        let isShort = body.count <= min(DetailsBase.maxSize, remainingBytes)
        var out = ByteBuilder(capacity: 256)
        for index in bases.indices where isShort {
            out.removeAll()
            // An identical body gives an empty difference, which the message cannot carry, so try the next
            // base.
            guard body.withUnsafeBytes({ bases[index].base.appendDifference(of: $0, to: &out) }),
                out.count > 0
            else { continue }
            if index > 0 { bases.insert(bases.remove(at: index), at: 0) }
            remainingBytes -= body.count
            return (bases[0].number, out.array)
        }
        wholeCount += 1
        guard isShort else { return nil }
        if bases.count == Self.maxBases { bases.removeLast() }
        bases.insert((wholeCount, DetailsBase(Array(body))), at: 0)
        return nil
    }

    /// Restores the bodies of a message.
    struct Reader {
        /// The whole bodies so far.
        var whole: [ArraySlice<UInt8>] = []
        private var remainingBytes = maxBytes

        /// The body that a difference expands to, or nil if it is invalid or exceeds the size limit.
        mutating func body(_ difference: ArraySlice<UInt8>, from number: UInt64) -> ArraySlice<UInt8>? {
            guard number >= 1, number <= UInt64(whole.count) else { return nil }
            let base = whole[Int(number) - 1]
            var body: [UInt8] = []
            body.reserveCapacity(min(base.count + difference.count, remainingBytes, DetailsBase.maxSize))
            let isValid = difference.withUnsafeBytes { raw in
                var cursor = BodyCursor(raw)
                while cursor.position < raw.count {
                    guard let text = cursor.text(), text.count <= remainingBytes else { return false }
                    body.append(contentsOf: text)
                    remainingBytes -= text.count
                    if cursor.position == raw.count { break }
                    guard let start = cursor.varint(), let count = cursor.varint(), start <= base.count,
                        count <= min(base.count - start, remainingBytes)
                    else { return false }
                    body.append(contentsOf: base.dropFirst(start).prefix(count))
                    remainingBytes -= count
                }
                return true
            }
            return isValid ? body[...] : nil
        }
    }
}
