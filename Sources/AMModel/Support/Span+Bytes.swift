// `Span` overloads of the functions that copy, compare and hash raw memory. No pointer escapes from a call.

extension ByteBuilder {
    /// Calls `body` with the bytes.
    @inlinable @inline(always)
    package func withSpan<Result>(_ body: (Span<UInt8>) -> Result) -> Result {
        read { $0.withMemoryRebound(to: UInt8.self) { body($0.span) } }
    }

    @inlinable @inline(always)
    package mutating func append(contentsOf bytes: Span<UInt8>) { bytes.withUnsafeBytes { append($0) } }

    /// Appends a string as `BodyCursor.text` reads it.
    @inlinable @inline(always)
    package mutating func append(text: Span<UInt8>) { text.withUnsafeBytes { append(text: $0) } }
}

/// Compares bytes as Go compares strings.
/// - Returns: A negative number, zero or a positive number.
@inlinable @inline(always)
package func compareBytes(_ a: Span<UInt8>, _ b: Span<UInt8>) -> Int {
    a.withUnsafeBytes { x in b.withUnsafeBytes { y in compareBytes(x, y) } }
}

extension FNV1a {
    /// Feeds one label.
    @inlinable @inline(always)
    package mutating func feed(name: Span<UInt8>, value: Span<UInt8>) {
        name.withUnsafeBytes { name in value.withUnsafeBytes { feed(name: name, value: $0) } }
    }
}

extension String {
    /// Decodes UTF-8, and replaces invalid bytes with U+FFFD.
    package init(decoding bytes: Span<UInt8>) {
        self = bytes.withUnsafeBufferPointer { String(decoding: $0, as: UTF8.self) }
    }
}
