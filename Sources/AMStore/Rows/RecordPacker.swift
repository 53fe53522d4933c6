import AMCore

/// Compresses a record with LZ77-style back-references, which works well because the alerts of one rule are
/// almost identical. (zlib would take longer than all other processing of an alert.)
///
/// A packed record begins with its unpacked length. Then literal runs alternate with the length and distance
/// of a repetition.
struct RecordPacker {
    /// A hash table with the last position of each byte sequence.
    private var positions = [UInt32](repeating: 0, count: 1 << tableBits)

    private static let tableBits = 11
    /// The minimum length of a repetition, in bytes.
    private static let minMatchLength = 6
    /// The maximum length of a repetition in bytes, so that a short record cannot expand to a huge one.
    private static let maxMatchLength = 1024

    /// Returns the `minMatchLength` bytes at a position as one number. Eight bytes must be readable there.
    @inline(always)
    private static func key(_ bytes: UnsafeRawBufferPointer, _ at: Int) -> UInt64 {
        UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: at, as: UInt64.self))
            &<< (64 - 8 * minMatchLength)
    }

    mutating func pack(_ bytes: UnsafeRawBufferPointer, to row: inout RowWriter) {
        row.number(UInt64(bytes.count))
        positions.withUnsafeMutableBytes { $0.fillWithZeros() }
        positions.withUnsafeMutableBufferPointer { positions in
            // The output can be larger than the input: a repetition of six bytes may need seven to encode.
            row.append(atMost: bytes.count + bytes.count / 4 + 2 * RowWriter.maxVarintLength) { room in
                var (progress, at) = (Progress(), 0)
                while let (text, count) = progress.next(in: bytes, positions) {
                    at = room.write(
                        number: UInt64(truncatingIfNeeded: count), at: room.write(piece: text, at: at))
                    at = room.write(number: UInt64(truncatingIfNeeded: progress.distance), at: at)
                }
                return room.write(piece: UnsafeRawBufferPointer(rebasing: bytes[progress.written...]), at: at)
            }
        }
    }

    /// The search for repetitions.
    private struct Progress {
        /// Where the last repetition ends, and how far it reaches back.
        private(set) var written = 0
        private(set) var distance = 1

        /// Finds the next repetition. Returns the literal bytes before it, and the repetition's length.
        @inline(always)
        mutating func next(
            in bytes: UnsafeRawBufferPointer, _ positions: UnsafeMutableBufferPointer<UInt32>
        ) -> (text: UnsafeRawBufferPointer, count: Int)? {
            var at = max(written, 1)
            while true {
                guard at &+ 8 <= bytes.count else { return nil }
                let wanted = key(bytes, at)
                let bucket = Int(truncatingIfNeeded: (wanted &* 0x9E37_79B9_7F4A_7C15) &>> (64 - tableBits))
                let seen = Int(positions[bucket])
                positions[bucket] = UInt32(truncatingIfNeeded: at)
                // Try the distance of the previous repetition first. Two alerts often differ only in a value
                // of the same length. The bytes after that value then match at the same distance again.
                if key(bytes, at &- distance) == wanted { break }
                if key(bytes, seen) == wanted {
                    distance = at &- seen
                    break
                }
                // Skip faster the longer no repetition is found.
                at &+= 1 &+ (at &- written) &>> 7
            }
            while at > written, at > distance, bytes[at &- 1] == bytes[at &- 1 &- distance] { at &-= 1 }
            let count = commonPrefix(
                UnsafeRawBufferPointer(rebasing: bytes[(at &- distance)...]),
                UnsafeRawBufferPointer(rebasing: bytes[at..<min(at &+ maxMatchLength, bytes.count)]))
            defer { written = at &+ count }
            return (UnsafeRawBufferPointer(rebasing: bytes[written..<at]), count)
        }
    }

    /// Unpacks the rest of a row, or returns nil if it is damaged.
    static func unpack(_ row: inout RowReader) -> [UInt8]? {
        guard let length = length(in: &row) else { return nil }
        let bytes = [UInt8](unsafeUninitializedCapacity: length) { room, filled in
            let raw = UnsafeMutableRawBufferPointer(start: room.baseAddress, count: length)
            filled = unpack(&row, into: raw) ? length : 0
        }
        return row.isWhole ? bytes : nil
    }

    /// Reads the unpacked length, or returns nil if it is damaged.
    static func length(in row: inout RowReader) -> Int? {
        Int(exactly: row.number()).flatMap { $0 <= row.remaining * maxMatchLength / 3 ? $0 : nil }
    }

    /// Unpacks into a buffer of the size that `length(in:)` returned. Returns false if the row is damaged.
    static func unpack(_ row: inout RowReader, into room: UnsafeMutableRawBufferPointer) -> Bool {
        let packed = row.rest()
        var (cursor, at) = (BodyCursor(packed), 0)
        while let text = cursor.text(), text.count <= room.count &- at {
            copy(text, readable: packed.count &- cursor.position &+ text.count, to: room, at: at)
            at &+= text.count
            if cursor.position == packed.count, at == room.count { return true }
            guard let count = cursor.varint(), let distance = cursor.varint(),
                count <= min(maxMatchLength, room.count &- at), distance > 0, distance <= at
            else { break }
            let (start, end) = (at &- distance, at &+ count)
            // A repetition may overlap its own output.
            while at < end {
                let count = min(at &- start, end &- at)
                let piece = UnsafeRawBufferPointer(start: room.baseAddress?.advanced(by: start), count: count)
                copy(piece, readable: at &- start, to: room, at: at)
                at &+= count
            }
        }
        row.reject()
        return false
    }

    /// Copies a piece. A short piece is copied as one 32-byte block, whose extra bytes later pieces
    /// overwrite.
    /// - Parameter readable: How many bytes can be read from the start of the piece.
    @inline(always)
    private static func copy(
        _ piece: UnsafeRawBufferPointer, readable: Int, to room: UnsafeMutableRawBufferPointer, at: Int
    ) {
        typealias Block = SIMD32<UInt8>
        guard let source = piece.baseAddress else { return }
        if piece.count <= Block.scalarCount, min(readable, room.count &- at) >= Block.scalarCount {
            room.storeBytes(of: source.loadUnaligned(as: Block.self), toByteOffset: at, as: Block.self)
        } else {
            room.baseAddress?.advanced(by: at).copyMemory(from: source, byteCount: piece.count)
        }
    }
}
