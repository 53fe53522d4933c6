import AMCore

/// Shortens a record by referring to bytes that stand earlier in it: the alerts of one rule repeat nearly all
/// of each other. (zlib takes longer for that than the server takes for all else that an alert needs.)
///
/// Shape: the length of the result; then in turns a text, and the length and distance of a repetition.
struct RecordPacker {
    /// By the hash of some bytes: where they last stood.
    private var positions = [UInt32](repeating: 0, count: 1 << tableBits)

    private static let tableBits = 11
    /// Unit: bytes.
    private static let shortest = 6
    /// Limit: the length of a repetition, so that a short record cannot stand for a huge one. Unit: bytes.
    private static let longest = 1024

    /// The `shortest` bytes at a position, from which eight can be read.
    @inline(always)
    private static func key(_ bytes: UnsafeRawBufferPointer, _ at: Int) -> UInt64 {
        UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: at, as: UInt64.self)) &<< (64 - 8 * shortest)
    }

    mutating func pack(_ bytes: UnsafeRawBufferPointer, to row: inout RowWriter) {
        row.number(UInt64(bytes.count))
        var (written, at, distance) = (0, 1, 1)
        positions.withUnsafeMutableBytes { $0.fillWithZeros() }
        positions.withUnsafeMutableBufferPointer { positions in
            while at + 8 <= bytes.count {
                let key = Self.key(bytes, at)
                let bucket = Int((key &* 0x9E37_79B9_7F4A_7C15) &>> (64 - Self.tableBits))
                let seen = Int(positions[bucket])
                positions[bucket] = UInt32(truncatingIfNeeded: at)
                // After a value of the same length, the earlier alert goes on at the same distance.
                if Self.key(bytes, at - distance) != key {
                    guard Self.key(bytes, seen) == key else {
                        // Text that does not repeat is passed over ever faster.
                        at += 1 + (at - written) >> 7
                        continue
                    }
                    distance = at - seen
                }
                while at > written, at > distance, bytes[at - 1] == bytes[at - 1 - distance] { at -= 1 }
                let count = commonPrefix(
                    UnsafeRawBufferPointer(rebasing: bytes[(at - distance)...]),
                    UnsafeRawBufferPointer(rebasing: bytes[at..<min(at + Self.longest, bytes.count)]))
                row.piece(UnsafeRawBufferPointer(rebasing: bytes[written..<at]))
                row.number(UInt64(count))
                row.number(UInt64(distance))
                at += count
                written = at
            }
        }
        row.piece(UnsafeRawBufferPointer(rebasing: bytes[written...]))
    }

    /// The bytes that the rest of a row stands for; nil: it is damaged.
    static func unpack(_ row: inout RowReader) -> [UInt8]? {
        guard let length = Int(exactly: row.number()), length <= row.remaining * longest / 3 else {
            return nil
        }
        let bytes = [UInt8](unsafeUninitializedCapacity: length) { room, filled in
            filled = fill(UnsafeMutableRawBufferPointer(start: room.baseAddress, count: length), from: &row)
        }
        return bytes.count == length && row.isWhole ? bytes : nil
    }

    /// Returns: the number of bytes that it has written.
    private static func fill(_ room: UnsafeMutableRawBufferPointer, from row: inout RowReader) -> Int {
        var at = 0
        func copy(_ piece: UnsafeRawBufferPointer) {
            UnsafeMutableRawBufferPointer(rebasing: room[at...]).copyMemory(from: piece)
            at += piece.count
        }
        while true {
            let text = row.piece()
            guard text.count <= room.count - at else { break }
            copy(text)
            guard row.hasMore else { return at }
            let (count, distance) = (row.number(), row.number())
            guard count <= min(longest, room.count - at), distance > 0, distance <= at else { break }
            let (start, end) = (at - Int(distance), at + Int(count))
            // A repetition may reach into itself.
            while at < end { copy(UnsafeRawBufferPointer(rebasing: room[start..<min(at, start + end - at)])) }
        }
        row.reject()
        return at
    }
}
