/// Reads the fields of a protobuf message one after the other.
/// Source: Protocol Buffers, "Encoding".
package struct ProtobufReader: Sendable {
    /// One field as it is encoded.
    package struct Field: Sendable {
        /// From 1 to 2^29 − 1.
        package let number: Int
        package let value: Value
        /// The encoded tag and value. Callers can keep these bytes to write an unknown field back unchanged.
        package let raw: ArraySlice<UInt8>

        /// The value as a string; nil if the field has another type.
        /// - Throws: `ProtobufError.badText` for a string that is not UTF-8, which proto3 forbids.
        package func text() throws(ProtobufError) -> String? {
            guard case .bytes(let bytes) = value else { return nil }
            guard let text = String(validating: bytes, as: UTF8.self) else {
                throw ProtobufError(.badText, at: bytes.startIndex)
            }
            return text
        }
    }

    /// A value by its wire type.
    package enum Value: Sendable {
        /// Integers, enums, bools.
        case varint(UInt64)
        /// Eight bytes: fixed64, sfixed64, double.
        case fixed64(UInt64)
        /// Length-delimited: strings, byte strings, messages, packed lists.
        case bytes(ArraySlice<UInt8>)
        /// The fields between the tags of a group, which proto3 no longer has.
        case group(ArraySlice<UInt8>)
        /// Four bytes: fixed32, sfixed32, float.
        case fixed32(UInt32)
    }

    /// Like `Value`, but with index ranges instead of slices, which avoids reference counting.
    package enum RangeValue: Sendable {
        case varint(UInt64)
        case fixed64(UInt64)
        case bytes(Range<Int>)
        case group(Range<Int>)
        case fixed32(UInt32)
    }

    /// The maximum depth of nested groups.
    package static let maxGroupDepth = 64

    private let bytes: ArraySlice<UInt8>
    private var at: Int
    private var end: Int

    package init(_ bytes: ArraySlice<UInt8>) {
        self.bytes = bytes
        (at, end) = (bytes.startIndex, bytes.endIndex)
    }

    package init(_ bytes: [UInt8]) { self.init(bytes[...]) }

    package var isAtEnd: Bool { at >= end }

    /// The next field; nil at the end.
    package mutating func next() throws(ProtobufError) -> Field? {
        let start = at
        guard let (number, rangeValue) = try nextRangeField() else { return nil }
        let value: Value =
            switch rangeValue {
            case .varint(let number): .varint(number)
            case .fixed64(let number): .fixed64(number)
            case .bytes(let range): .bytes(bytes[range])
            case .group(let range): .group(bytes[range])
            case .fixed32(let number): .fixed32(number)
            }
        return Field(number: number, value: value, raw: bytes[start..<at])
    }

    /// A faster variant of `next` that creates no slices, for messages with many small fields.
    package mutating func nextRangeField() throws(ProtobufError) -> (number: Int, value: RangeValue)? {
        if isAtEnd { return nil }
        let start = at
        let (number, wireType) = try tag()
        switch wireType {
        case 0: return (number, .varint(try varint()))
        case 1: return (number, .fixed64(try fixed(8)))
        case 2: return (number, .bytes(try delimitedRange()))
        case 3: return (number, .group(try group(number)))
        case 5: return (number, .fixed32(UInt32(truncatingIfNeeded: try fixed(4))))
        default: throw ProtobufError(.badWireType, at: start)
        }
    }

    /// The bytes in a range that `nextRangeField` returned.
    package subscript(range: Range<Int>) -> ArraySlice<UInt8> { bytes[range] }

    /// Restricts the reader to the nested message that `nextRangeField` has just returned.
    /// - Returns: The rest of the outer message, to pass to `leave`.
    package mutating func enter(_ range: Range<Int>) -> Range<Int> {
        defer { (at, end) = (range.lowerBound, range.upperBound) }
        return at..<end
    }

    /// Resumes reading the outer message after a nested one.
    package mutating func leave(_ rest: Range<Int>) { (at, end) = (rest.lowerBound, rest.upperBound) }

    /// Reads a varint.
    /// - Throws: `ProtobufError` if it is incomplete or has more than 64 bits.
    package mutating func varint() throws(ProtobufError) -> UInt64 {
        let start = at
        var value: UInt64 = 0
        // A `for` loop over `stride` would call generic code for each byte in a debug build, which slows the
        // tests.
        var shift: UInt64 = 0
        while shift < 70 {
            guard at < end else { throw ProtobufError(.truncated, at: start) }
            let byte = bytes[at]
            at += 1
            // The tenth byte holds only the last bit.
            if shift == 63 && byte > 1 { break }
            value |= UInt64(byte & 0x7F) &<< shift
            if byte < 0x80 { return value }
            shift += 7
        }
        throw ProtobufError(.numberTooLong, at: start)
    }

    /// Reads a length-prefixed byte sequence, e.g. one record of a stream of messages.
    /// - Throws: `ProtobufError` if there are fewer bytes.
    package mutating func delimited() throws(ProtobufError) -> ArraySlice<UInt8> {
        bytes[try delimitedRange()]
    }

    private mutating func delimitedRange() throws(ProtobufError) -> Range<Int> {
        let start = at
        let length = try varint()
        guard length <= UInt64(end - at) else { throw ProtobufError(.truncated, at: start) }
        let first = at
        at += Int(length)
        return first..<at
    }

    /// The numbers of a packed list.
    package static func packed(_ bytes: ArraySlice<UInt8>) throws(ProtobufError) -> [UInt64] {
        var reader = ProtobufReader(bytes)
        var numbers: [UInt64] = []
        numbers.reserveCapacity(bytes.count { $0 < 0x80 })
        while !reader.isAtEnd { numbers.append(try reader.varint()) }
        return numbers
    }

    private mutating func tag() throws(ProtobufError) -> (number: Int, wireType: Int) {
        let start = at
        let tag = try varint()
        let number = tag >> 3
        guard number >= 1 && number < 1 << 29 else { throw ProtobufError(.badFieldNumber, at: start) }
        return (Int(number), Int(tag & 7))
    }

    /// Reads a little-endian number of `length` bytes.
    private mutating func fixed(_ length: Int) throws(ProtobufError) -> UInt64 {
        guard end - at >= length else { throw ProtobufError(.truncated, at: at) }
        var value: UInt64 = 0
        for i in 0..<length { value |= UInt64(bytes[at + i]) << UInt64(8 * i) }
        at += length
        return value
    }

    /// Reads the fields up to the end tag of the group whose start tag was just read.
    private mutating func group(_ number: Int) throws(ProtobufError) -> Range<Int> {
        let first = at
        var open = [number]
        while true {
            let start = at
            let (number, wireType) = try tag()
            switch wireType {
            case 0: _ = try varint()
            case 1: _ = try fixed(8)
            case 2: _ = try delimitedRange()
            case 3:
                open.append(number)
                if open.count > Self.maxGroupDepth { throw ProtobufError(.tooDeep, at: start) }
            case 4:
                guard open.removeLast() == number else { throw ProtobufError(.badWireType, at: start) }
                if open.isEmpty { return first..<start }
            case 5: _ = try fixed(4)
            default: throw ProtobufError(.badWireType, at: start)
            }
        }
    }
}
