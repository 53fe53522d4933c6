/// Writes the fields of a protobuf message as in proto3: fields with default values are left out.
/// Source: Protocol Buffers, "Encoding".
package struct ProtobufWriter: Sendable {
    /// Whether to write a field that has its default value. Fields of map entries and of a `oneof` need
    /// `always`.
    package enum Presence: Sendable {
        case ifNotDefault, always
    }

    package private(set) var bytes: [UInt8] = []

    package init() {}

    /// Creates a writer that appends to the given bytes.
    package init(appendingTo bytes: consuming [UInt8]) { self.bytes = bytes }

    /// Writes an unsigned integer, an enum or a bool.
    package mutating func uint(_ field: Int, _ value: UInt64, _ presence: Presence = .ifNotDefault) {
        if value == 0 && presence == .ifNotDefault { return }
        tag(field, 0)
        varint(value)
    }

    /// Writes an int32 or int64; a negative one takes ten bytes.
    package mutating func int(_ field: Int, _ value: Int64, _ presence: Presence = .ifNotDefault) {
        uint(field, UInt64(bitPattern: value), presence)
    }

    /// Writes a sint32 or sint64 in ZigZag encoding, in which small negative numbers are short too.
    package mutating func sint(_ field: Int, _ value: Int64, _ presence: Presence = .ifNotDefault) {
        uint(field, UInt64(bitPattern: value << 1 ^ value >> 63), presence)
    }

    package mutating func bool(_ field: Int, _ value: Bool, _ presence: Presence = .ifNotDefault) {
        uint(field, value ? 1 : 0, presence)
    }

    package mutating func text(_ field: Int, _ value: String, _ presence: Presence = .ifNotDefault) {
        if value.isEmpty && presence == .ifNotDefault { return }
        tag(field, 2)
        varint(UInt64(value.utf8.count))
        bytes.append(contentsOf: value.utf8)
    }

    package mutating func bytes(
        _ field: Int, _ value: some Collection<UInt8>, _ presence: Presence = .ifNotDefault
    ) {
        if value.isEmpty && presence == .ifNotDefault { return }
        tag(field, 2)
        varint(UInt64(value.count))
        bytes.append(contentsOf: value)
    }

    package mutating func fixed64(_ field: Int, _ value: UInt64, _ presence: Presence = .ifNotDefault) {
        if value == 0 && presence == .ifNotDefault { return }
        tag(field, 1)
        for i: UInt64 in 0..<8 { bytes.append(UInt8(truncatingIfNeeded: value >> (8 * i))) }
    }

    /// Writes a double; minus zero does not count as the default.
    package mutating func double(_ field: Int, _ value: Double, _ presence: Presence = .ifNotDefault) {
        fixed64(field, value.bitPattern, presence)
    }

    /// Writes a packed list of numbers.
    package mutating func packed(_ field: Int, _ values: [UInt64]) {
        if values.isEmpty { return }
        tag(field, 2)
        varint(UInt64(values.reduce(0) { $0 + Self.varintLength($1) }))
        for value in values { varint(value) }
    }

    /// Writes a nested message, even if it is empty.
    package mutating func message(_ field: Int, _ body: (inout ProtobufWriter) -> Void) {
        tag(field, 2)
        delimited(body)
    }

    /// Writes a message with its length before it: one record of a stream of messages.
    package mutating func delimited(_ body: (inout ProtobufWriter) -> Void) {
        let start = bytes.count
        // Most messages are shorter than 128 bytes, so one byte is reserved for the length. If the length
        // needs more bytes, the message is shifted afterwards.
        bytes.append(0)
        body(&self)
        let length = UInt64(bytes.count - start - 1)
        if length < 0x80 {
            bytes[start] = UInt8(length)
            return
        }
        var head = ProtobufWriter()
        head.varint(length)
        bytes.replaceSubrange(start...start, with: head.bytes)
    }

    /// Appends encoded fields that were read elsewhere and kept unchanged.
    package mutating func raw(_ fields: some Collection<UInt8>) { bytes.append(contentsOf: fields) }

    /// Writes a varint without a tag.
    package mutating func varint(_ value: UInt64) {
        var rest = value
        while rest >= 0x80 {
            bytes.append(UInt8(truncatingIfNeeded: rest) | 0x80)
            rest >>= 7
        }
        bytes.append(UInt8(rest))
    }

    /// How many bytes a varint takes.
    package static func varintLength(_ value: UInt64) -> Int {
        (64 - (value | 1).leadingZeroBitCount + 6) / 7
    }

    private mutating func tag(_ field: Int, _ wireType: UInt64) {
        precondition(field >= 1 && field < 1 << 29, "a protobuf field number is 1 … 2^29 − 1")
        varint(UInt64(field) << 3 | wireType)
    }
}
