/// The version of Go's go-msgpack library to imitate. The versions encode signed integers differently.
package enum MessagePackDialect: Sendable, CaseIterable {
    /// go-msgpack 0.5: a value that is not negative is written like an unsigned one.
    case v1
    /// go-msgpack 2: a value of 128 or more is written as a signed integer (int16, int32 or int64).
    case v2
}

/// Writes MessagePack values as memberlist does. It follows the old specification, which has one type (`raw`)
/// for both strings and byte strings.
/// Source: hashicorp/go-msgpack codec/msgpack.go.
package struct MessagePackWriter: Sendable {
    package private(set) var bytes: [UInt8]
    private let dialect: MessagePackDialect

    /// Creates a writer that appends to the given bytes.
    package init(_ dialect: MessagePackDialect, appendingTo bytes: consuming [UInt8] = []) {
        self.bytes = bytes
        self.dialect = dialect
    }

    /// Writes the header of a map. The caller must then write `count` key-value pairs.
    package mutating func map(_ count: Int) {
        precondition(count >= 0 && count <= 0xFFFF, "a map of a message is small")
        if count < 16 {
            bytes.append(0x80 | UInt8(count))
        } else {
            bytes.append(0xDE)
            appendBigEndian(UInt64(count), 2)
        }
    }

    package mutating func key(_ name: StaticString) {
        let count = name.utf8CodeUnitCount
        rawHead(count)
        name.withUTF8Buffer { bytes.append(contentsOf: $0) }
    }

    /// Writes a string or byte string.
    package mutating func raw(_ value: (some Collection<UInt8>)?) {
        guard let value else { return bytes.append(0xC0) }
        rawHead(value.count)
        bytes.append(contentsOf: value)
    }

    package mutating func bool(_ value: Bool) { bytes.append(value ? 0xC3 : 0xC2) }

    /// Writes an integer of an unsigned type in its shortest form.
    package mutating func unsigned(_ value: UInt64) {
        switch value {
        case 0..<0x80: bytes.append(UInt8(value))
        case 0x80...0xFF: appendWithMarker(0xCC, value, 1)
        case 0x100...0xFFFF: appendWithMarker(0xCD, value, 2)
        case 0x1_0000...0xFFFF_FFFF: appendWithMarker(0xCE, value, 4)
        default: appendWithMarker(0xCF, value, 8)
        }
    }

    /// Writes an integer of a signed type in the form of the dialect.
    package mutating func signed(_ value: Int) {
        if value >= 0 && (dialect == .v1 || value < 0x80) { return unsigned(UInt64(value)) }
        let pattern = UInt64(bitPattern: Int64(value))
        if value >= -32 && value < 0 {
            bytes.append(UInt8(truncatingIfNeeded: value))
        } else if value >= Int(Int8.min) && value < 0 {
            appendWithMarker(0xD0, pattern, 1)
        } else if value >= Int(Int16.min) && value <= Int(Int16.max) {
            appendWithMarker(0xD1, pattern, 2)
        } else if value >= Int(Int32.min) && value <= Int(Int32.max) {
            appendWithMarker(0xD2, pattern, 4)
        } else {
            appendWithMarker(0xD3, pattern, 8)
        }
    }

    private mutating func rawHead(_ count: Int) {
        switch count {
        case 0..<32: bytes.append(0xA0 | UInt8(count))
        case 32...0xFFFF: appendWithMarker(0xDA, UInt64(count), 2)
        default: appendWithMarker(0xDB, UInt64(count), 4)
        }
    }

    private mutating func appendWithMarker(_ marker: UInt8, _ value: UInt64, _ count: Int) {
        bytes.append(marker)
        appendBigEndian(value, count)
    }

    /// Appends the lowest `count` bytes of a number, big-endian.
    private mutating func appendBigEndian(_ value: UInt64, _ count: Int) {
        for i in (0..<count).reversed() { bytes.append(UInt8(truncatingIfNeeded: value >> UInt64(8 * i))) }
    }
}
