import AMCore
import AMText

/// Encodes one row. It is reused, so that writing a row allocates nothing.
/// Shape: numbers are LEB128 varints, signed ones in zigzag; a text is its length and its UTF-8.
struct RowWriter {
    private(set) var bytes: [UInt8] = []

    init(capacity: Int = 0) { bytes.reserveCapacity(capacity) }

    mutating func clear() { bytes.removeAll(keepingCapacity: true) }

    mutating func byte(_ value: UInt8) { bytes.append(value) }

    mutating func number(_ value: UInt64) { AlertBody.appendVarint(value, to: &bytes) }

    mutating func signed(_ value: Int64) {
        number(UInt64(bitPattern: value << 1) ^ UInt64(bitPattern: value >> 63))
    }

    /// Eight bytes, little-endian: for hashes, which are longer as varints.
    mutating func fixed(_ value: UInt64) {
        withUnsafeBytes(of: value.littleEndian) { $0.append(to: &bytes) }
    }

    mutating func hashes(_ values: [UInt64]) {
        number(UInt64(values.count))
        for value in values { fixed(value) }
    }

    /// Ends the row with its checksum, which begins with the row's key.
    mutating func seal(_ key: RowSum) {
        var sum = key
        bytes.withUnsafeBytes { sum.add($0) }
        withUnsafeBytes(of: sum.value.littleEndian) { $0.append(to: &bytes) }
    }

    mutating func text(_ value: String) { AlertBody.append(value, to: &bytes) }

    mutating func piece(_ value: [UInt8]) {
        number(UInt64(value.count))
        bytes.append(contentsOf: value)
    }

    /// Fields that this version does not know; nothing is written if there are none and nothing follows.
    mutating func unknownFields(_ fields: UnknownFields, isLast: Bool = true) {
        guard fields != UnknownFields() || !isLast else { return }
        for part in [fields.inner, fields.outer, fields.matchers] { piece(part) }
    }

    mutating func labels(_ set: LabelSet) { AlertBody.append(set, to: &bytes) }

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
