import AMCore
import AMText
import Glibc

/// Encodes one row. It is reused, so that writing a row allocates nothing.
/// Numbers are LEB128 varints, signed ones in zigzag; a string is its length and its UTF-8.
struct RowWriter {
    /// A buffer of which only the first `count` bytes are the row. This is faster than appending to an array:
    /// writing a whole value into it costs as much as appending one byte.
    private var storage: [UInt8]
    private(set) var count = 0

    /// The maximum size of a varint, in bytes.
    static var maxVarintLength: Int { 10 }

    init(capacity: Int = 0) { storage = capacity == 0 ? [] : Self.zeros(capacity) }

    private static func zeros(_ count: Int) -> [UInt8] {
        Array(unsafeUninitializedCapacity: count) { room, filled in
            UnsafeMutableRawBufferPointer(room).fillWithZeros()
            filled = count
        }
    }

    /// A copy of the row.
    var bytes: [UInt8] { Array(storage[..<count]) }

    /// Calls `body` with the row, which it must not keep.
    @inline(always)
    func read<Result>(_ body: (UnsafeRawBufferPointer) -> Result) -> Result {
        storage.withUnsafeBytes { body(UnsafeRawBufferPointer(start: $0.baseAddress, count: count)) }
    }

    mutating func clear() { count = 0 }

    /// Lets `write` fill up to `limit` bytes, and keeps as many of them as it returns.
    @inline(always)
    mutating func append(atMost limit: Int, _ write: (UnsafeMutableRawBufferPointer) -> Int) {
        let start = count
        if limit > storage.count - start { grow(by: limit) }
        count += storage.withUnsafeMutableBytes {
            write(UnsafeMutableRawBufferPointer(start: $0.baseAddress?.advanced(by: start), count: limit))
        }
    }

    @inline(never)
    private mutating func grow(by least: Int) {
        storage += Self.zeros(max(least, storage.count, 128))
    }

    private mutating func append<Value: FixedWidthInteger & BitwiseCopyable>(littleEndian value: Value) {
        append(atMost: MemoryLayout<Value>.size) { room in
            room.storeBytes(of: value.littleEndian, as: Value.self)
            return MemoryLayout<Value>.size
        }
    }

    mutating func byte(_ value: UInt8) { append(littleEndian: value) }

    mutating func number(_ value: UInt64) {
        append(atMost: Self.maxVarintLength) { $0.write(number: value, at: 0) }
    }

    mutating func signed(_ value: Int64) {
        number(UInt64(bitPattern: value << 1) ^ UInt64(bitPattern: value >> 63))
    }

    /// Eight bytes, little-endian: for hashes, which are longer as varints.
    mutating func fixed(_ value: UInt64) { append(littleEndian: value) }

    mutating func hashes(_ values: [UInt64]) {
        number(UInt64(values.count))
        append(atMost: 8 * values.count) { room in
            for (i, value) in values.enumerated() {
                room.storeBytes(of: value.littleEndian, toByteOffset: 8 * i, as: UInt64.self)
            }
            return room.count
        }
    }

    /// Appends zeros up to a length.
    mutating func pad(to length: Int) {
        append(atMost: length - count) { room in
            room.fillWithZeros()
            return room.count
        }
    }

    /// Ends the row with a checksum, which is seeded with the row's key.
    mutating func seal(_ key: RowSum) {
        var sum = key
        read { sum.add($0) }
        append(littleEndian: sum.value)
    }

    mutating func text(_ value: String) {
        var value = value
        value.withUTF8 { piece(UnsafeRawBufferPointer($0)) }
    }

    mutating func piece(_ value: [UInt8]) { value.withUnsafeBytes { piece($0) } }

    mutating func piece(_ row: RowWriter) { row.read { piece($0) } }

    mutating func piece(_ value: UnsafeRawBufferPointer) {
        append(atMost: Self.maxVarintLength + value.count) { $0.write(piece: value, at: 0) }
    }

    /// Appends bytes without their length.
    mutating func raw(_ value: UnsafeRawBufferPointer) {
        append(atMost: value.count) { room in
            room.copyMemory(from: value)
            return value.count
        }
    }

    /// Appends the protobuf fields that this version does not know. If there are none and `isLast` says that
    /// no other field follows, nothing is written.
    mutating func unknownFields(_ fields: UnknownFields, isLast: Bool = true) {
        guard fields != UnknownFields() || !isLast else { return }
        for part in [fields.inner, fields.outer, fields.matchers] { piece(part) }
    }

    mutating func labels(_ set: LabelSet) {
        number(UInt64(set.labels.count))
        for label in set.labels {
            text(label.name)
            text(label.value)
        }
    }

    mutating func moment(_ value: Timestamp) {
        signed(value.seconds)
        nanoseconds(value.nanoseconds)
    }

    /// The fraction of a second. Whole milliseconds, which most clients send, take two bytes instead of five.
    mutating func nanoseconds(_ value: Int32) {
        let (milliseconds, rest) = value.quotientAndRemainder(dividingBy: 1_000_000)
        if rest == 0, value >= 0 {
            number(UInt64(milliseconds) << 1 | 1)
        } else {
            number(UInt64(UInt32(bitPattern: value)) << 1)
        }
    }
}

extension UnsafeMutableRawBufferPointer {
    /// Writes a varint, and returns the position after it.
    @inline(always)
    func write(number: UInt64, at start: Int) -> Int {
        var (rest, at) = (number, start)
        while rest >= 0x80 {
            self[at] = UInt8(truncatingIfNeeded: rest) | 0x80
            (rest, at) = (rest >> 7, at &+ 1)
        }
        self[at] = UInt8(truncatingIfNeeded: rest)
        return at &+ 1
    }

    /// Writes length-prefixed bytes, and returns the position after them.
    @inline(always)
    func write(piece: UnsafeRawBufferPointer, at start: Int) -> Int {
        let at = write(number: UInt64(truncatingIfNeeded: piece.count), at: start)
        if let source = piece.baseAddress, let baseAddress {
            ByteBuilder.copy(source, count: piece.count, to: baseAddress + at)
        }
        return at &+ piece.count
    }

    /// Unlike `initializeMemory`, this is also fast in debug builds.
    func fillWithZeros() { if let baseAddress { memset(baseAddress, 0, count) } }
}
