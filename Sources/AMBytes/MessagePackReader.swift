/// Reads MessagePack values in sequence. Strings and byte strings are interchangeable, because the old
/// specification has one type (`raw`) for both. An integer may have any encoding that can hold its value.
/// Source: MessagePack specification; hashicorp/go-msgpack codec/msgpack.go.
package struct MessagePackReader: Sendable {
    private let bytes: ArraySlice<UInt8>
    /// Where the next value begins. It is an index into the bytes that the reader was given.
    package private(set) var offset: Int

    package init(_ bytes: ArraySlice<UInt8>) {
        self.bytes = bytes
        offset = bytes.startIndex
    }

    /// The bytes that have not been read yet.
    package var rest: ArraySlice<UInt8> { bytes[offset...] }

    /// Reads the header of a map.
    /// - Returns: The number of key-value pairs that follow, or 0 for MessagePack's nil.
    package mutating func map() throws(MessagePackError) -> Int {
        let start = offset
        let marker = try byte()
        switch marker {
        case 0x80...0x8F: return Int(marker & 0x0F)
        case 0xC0: return 0
        case 0xDE: return Int(try number(2, from: start))
        case 0xDF: return Int(try number(4, from: start))
        default: throw unexpected(marker, start)
        }
    }

    /// Reads a string or byte string of at most `limit` bytes. Returns nil for MessagePack's nil.
    package mutating func raw(limit: Int) throws(MessagePackError) -> ArraySlice<UInt8>? {
        let start = offset
        let marker = try byte()
        let length: UInt64
        switch marker {
        case 0xA0...0xBF: length = UInt64(marker & 0x1F)
        case 0xC0: return nil
        case 0xC4, 0xD9: length = try number(1, from: start)
        case 0xC5, 0xDA: length = try number(2, from: start)
        case 0xC6, 0xDB: length = try number(4, from: start)
        default: throw unexpected(marker, start)
        }
        // The limit is checked first, so that an oversized value is rejected before all of its bytes arrive.
        guard length <= UInt64(max(0, limit)) else { throw rewindWithError(.tooLong, start) }
        guard length <= UInt64(bytes.endIndex - offset) else { throw rewindWithError(.truncated, start) }
        let first = offset
        offset += Int(length)
        return bytes[first..<offset]
    }

    /// Reads an integer from 0 to `maxValue`; nil counts as 0.
    package mutating func unsigned(_ maxValue: UInt64) throws(MessagePackError) -> UInt64 {
        let start = offset
        let value: UInt64
        switch try integer() {
        case .unsigned(let number): value = number
        case .negative: throw rewindWithError(.outOfRange, start)
        }
        guard value <= maxValue else { throw rewindWithError(.outOfRange, start) }
        return value
    }

    /// Reads a boolean; nil counts as false. Like Go's codec, accepts 0 and 1 as well.
    package mutating func bool() throws(MessagePackError) -> Bool {
        let start = offset
        let marker = try byte()
        switch marker {
        case 0xC2, 0xC0, 0x00: return false
        case 0xC3, 0x01: return true
        default: throw unexpected(marker, start)
        }
    }

    /// Skips one value of any type, including nested values. It may have at most `limit` bytes.
    /// - Throws: `MessagePackError`, also for 0xC1, the marker that is never used.
    package mutating func skip(limit: Int) throws(MessagePackError) {
        let start = offset
        // The number of values left to skip. Each has at least one byte, so even a forged count cannot keep
        // the loop running beyond the end of the input.
        var left: UInt64 = 1
        while left > 0 {
            left -= 1
            guard offset - start <= limit else { throw rewindWithError(.tooLong, start) }
            let marker = try byte(from: start)
            switch marker {
            case 0x00...0x7F, 0xE0...0xFF, 0xC0, 0xC2, 0xC3: break
            case 0x80...0x8F: left += 2 * UInt64(marker & 0x0F)
            case 0x90...0x9F: left += UInt64(marker & 0x0F)
            case 0xA0...0xBF: try skipBytes(UInt64(marker & 0x1F), start)
            case 0xC4, 0xD9: try skipBytes(number(1, from: start), start)
            case 0xC5, 0xDA: try skipBytes(number(2, from: start), start)
            case 0xC6, 0xDB: try skipBytes(number(4, from: start), start)
            case 0xC7: try skipBytes(number(1, from: start) + 1, start)
            case 0xC8: try skipBytes(number(2, from: start) + 1, start)
            case 0xC9: try skipBytes(number(4, from: start) + 1, start)
            case 0xCC, 0xD0: try skipBytes(1, start)
            case 0xCD, 0xD1, 0xD4: try skipBytes(2, start)
            case 0xD5: try skipBytes(3, start)
            case 0xCA, 0xCE, 0xD2: try skipBytes(4, start)
            case 0xD6: try skipBytes(5, start)
            case 0xCB, 0xCF, 0xD3: try skipBytes(8, start)
            case 0xD7: try skipBytes(9, start)
            case 0xD8: try skipBytes(17, start)
            case 0xDC: left += try number(2, from: start)
            case 0xDD: left += try number(4, from: start)
            case 0xDE: left += 2 * (try number(2, from: start))
            case 0xDF: left += 2 * (try number(4, from: start))
            default: throw unexpected(marker, start)
            }
        }
        guard offset - start <= limit else { throw rewindWithError(.tooLong, start) }
    }

    private enum Integer {
        case unsigned(UInt64), negative
    }

    private mutating func integer() throws(MessagePackError) -> Integer {
        let start = offset
        let marker = try byte()
        switch marker {
        case 0x00...0x7F: return .unsigned(UInt64(marker))
        case 0xC0: return .unsigned(0)
        case 0xCC: return .unsigned(try number(1, from: start))
        case 0xCD: return .unsigned(try number(2, from: start))
        case 0xCE: return .unsigned(try number(4, from: start))
        case 0xCF: return .unsigned(try number(8, from: start))
        case 0xD0: return Self.signed(try number(1, from: start), bits: 8)
        case 0xD1: return Self.signed(try number(2, from: start), bits: 16)
        case 0xD2: return Self.signed(try number(4, from: start), bits: 32)
        case 0xD3: return Self.signed(try number(8, from: start), bits: 64)
        case 0xE0...0xFF: return .negative
        default: throw unexpected(marker, start)
        }
    }

    private static func signed(_ number: UInt64, bits: UInt64) -> Integer {
        number >> (bits - 1) == 0 ? .unsigned(number) : .negative
    }

    private mutating func byte(from start: Int? = nil) throws(MessagePackError) -> UInt8 {
        guard offset < bytes.endIndex else { throw rewindWithError(.truncated, start ?? offset) }
        defer { offset += 1 }
        return bytes[offset]
    }

    /// Reads a big-endian number of `count` bytes.
    private mutating func number(_ count: Int, from start: Int) throws(MessagePackError) -> UInt64 {
        guard bytes.endIndex - offset >= count else { throw rewindWithError(.truncated, start) }
        var value: UInt64 = 0
        for _ in 0..<count {
            value = value << 8 | UInt64(bytes[offset])
            offset += 1
        }
        return value
    }

    /// Skips bytes of a value that began at `start`.
    private mutating func skipBytes(_ count: UInt64, _ start: Int) throws(MessagePackError) {
        guard count <= UInt64(bytes.endIndex - offset) else { throw rewindWithError(.truncated, start) }
        offset += Int(count)
    }

    private mutating func unexpected(_ marker: UInt8, _ start: Int) -> MessagePackError {
        rewindWithError(.unexpected(marker: marker), start)
    }

    /// Returns an error and moves the reader back to the start of the invalid value.
    private mutating func rewindWithError(_ reason: MessagePackError.Reason, _ start: Int) -> MessagePackError
    {
        let error = MessagePackError(reason, at: offset)
        offset = start
        return error
    }
}
