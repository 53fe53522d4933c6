import AMCore
import AMText

/// Reads what `RowWriter` wrote. Damaged bytes never trap: after the first read error it returns zeros and
/// empty strings, and `isWhole` is false at the end.
struct RowReader {
    private let base: UnsafeRawBufferPointer
    /// The number of bytes that were read.
    private(set) var position = 0
    private var isBroken = false

    /// Reads from the start of the bytes, which must outlive the reader.
    init(_ base: UnsafeRawBufferPointer) { self.base = base }

    /// Reads a row that ends with a checksum, which is seeded with the row's key.
    init(sealed all: UnsafeRawBufferPointer, _ key: RowSum) {
        guard all.count >= 4 else {
            base = all
            isBroken = true
            return
        }
        base = UnsafeRawBufferPointer(rebasing: all.dropLast(4))
        var sum = key
        sum.add(base)
        let found = UInt32(littleEndian: all.loadUnaligned(fromByteOffset: base.count, as: UInt32.self))
        isBroken = found != sum.value
    }

    /// Whether there is more to read.
    var hasMore: Bool { !isBroken && position < base.count }

    /// The number of bytes that are left; none after an error.
    var remaining: Int { isBroken ? 0 : base.count - position }

    /// Whether everything was read without an error.
    var isWhole: Bool { !isBroken && position == base.count }

    /// Marks the row as damaged.
    mutating func reject() { isBroken = true }

    @inline(always)
    mutating func byte() -> UInt8 {
        guard !isBroken, position < base.count else {
            isBroken = true
            return 0
        }
        defer { position += 1 }
        return base[position]
    }

    @inline(always)
    mutating func number() -> UInt64 {
        if !isBroken, position < base.count, base[position] < 0x80 {
            defer { position &+= 1 }
            return UInt64(base[position])
        }
        var value: UInt64 = 0
        var shift: UInt64 = 0
        while !isBroken, position < base.count, shift < 64 {
            let byte = base[position]
            position += 1
            value |= UInt64(byte & 0x7F) &<< shift
            if byte < 0x80 {
                if shift == 63, byte > 1 { isBroken = true }
                return isBroken ? 0 : value
            }
            shift += 7
        }
        isBroken = true
        return 0
    }

    mutating func signed() -> Int64 {
        let value = number()
        return Int64(bitPattern: value >> 1) ^ -Int64(bitPattern: value & 1)
    }

    mutating func fixed() -> UInt64 {
        guard !isBroken, base.count - position >= 8 else {
            isBroken = true
            return 0
        }
        defer { position += 8 }
        return UInt64(littleEndian: base.loadUnaligned(fromByteOffset: position, as: UInt64.self))
    }

    /// The number of following elements, each of which takes at least `size` bytes. A number that cannot fit
    /// is an error.
    @inline(always)
    mutating func count(ofSize size: Int) -> Int {
        let value = number()
        guard !isBroken, value <= UInt64((base.count - position) / size) else {
            isBroken = true
            return 0
        }
        return Int(value)
    }

    mutating func hashes() -> [UInt64] { (0..<count(ofSize: 8)).map { _ in fixed() } }

    /// Reads length-prefixed bytes without copying them.
    @inline(always)
    mutating func piece() -> UnsafeRawBufferPointer {
        let length = count(ofSize: 1)
        defer { position += length }
        return UnsafeRawBufferPointer(rebasing: base[position..<position + length])
    }

    /// All bytes that are left, not copied.
    mutating func rest() -> UnsafeRawBufferPointer {
        defer { position += remaining }
        return UnsafeRawBufferPointer(rebasing: base[position..<position + remaining])
    }

    mutating func text() -> String { String(decoding: piece(), as: UTF8.self) }

    /// Fields that this version does not know, if the row has any.
    mutating func unknownFields() -> UnknownFields {
        var fields = UnknownFields()
        guard hasMore else { return fields }
        fields.inner = Array(piece())
        fields.outer = Array(piece())
        fields.matchers = Array(piece())
        return fields
    }

    mutating func labels() -> LabelSet {
        let count = count(ofSize: 2)
        var labels: [Label] = []
        labels.reserveCapacity(count)
        for _ in 0..<count {
            let name = text()
            labels.append(Label(name, text()))
        }
        return LabelSet(labels)
    }

    mutating func moment() -> Timestamp {
        let seconds = signed()
        return Timestamp(seconds: seconds, nanoseconds: nanoseconds())
    }

    mutating func nanoseconds() -> Int32 {
        let value = number()
        if value & 1 == 1 {
            guard value >> 1 < 2148 else {
                isBroken = true
                return 0
            }
            return Int32(value >> 1) &* 1_000_000
        }
        guard let whole = UInt32(exactly: value >> 1) else {
            isBroken = true
            return 0
        }
        return Int32(bitPattern: whole)
    }
}
