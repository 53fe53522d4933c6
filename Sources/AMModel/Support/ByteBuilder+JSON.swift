internal import AMText

extension ByteBuilder {
    /// Appends a quoted JSON string.
    package mutating func append(json text: String) { text.withBytes { append(json: $0) } }

    /// Appends a quoted JSON string.
    @inline(never)
    package mutating func append(json text: UnsafeRawBufferPointer) {
        let count = text.count
        guard let source = text.baseAddress, JSONEscaper.plainCount(text) == count else {
            return appendEscaped(text)
        }
        let target = reserve(count &+ 2)
        used &+= count &+ 2
        target.storeBytes(of: UInt8(ascii: "\""), as: UInt8.self)
        (target + count + 1).storeBytes(of: UInt8(ascii: "\""), as: UInt8.self)
        Self.copy(source, count: count, to: target + 1)
    }

    /// Appends the next name and value of an `AlertBody` as a member of an object.
    @inline(never)
    package mutating func appendJSONMember(from cursor: inout BodyCursor) {
        guard let name = cursor.text(), let value = cursor.text() else {
            preconditionFailure("a body of the table ends too early")
        }
        append(json: name)
        append(UInt8(ascii: ":"))
        append(json: value)
    }

    /// Appends the next list of an `AlertBody` as an object.
    package mutating func appendJSONObject(from cursor: inout BodyCursor) {
        append(UInt8(ascii: "{"))
        for i in 0..<(cursor.varint() ?? 0) {
            if i > 0 { append(UInt8(ascii: ",")) }
            appendJSONMember(from: &cursor)
        }
        append(UInt8(ascii: "}"))
    }

    @inline(never)
    private mutating func appendEscaped(_ text: UnsafeRawBufferPointer) {
        append(UInt8(ascii: "\""))
        JSONEscaper.escape(text) { append($0) }
        append(UInt8(ascii: "\""))
    }
}
