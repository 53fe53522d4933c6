/// Reads an `AlertBody`, the binary encoding of an alert's labels, annotations and generator URL, without
/// copying. A list in it is a varint count, followed by length-prefixed names and values. Every read checks
/// its bounds and returns nil for invalid bytes.
@usableFromInline
package struct BodyCursor {
    @usableFromInline let start: UnsafePointer<UInt8>
    @usableFromInline let end: Int
    /// The read offset, in bytes.
    @usableFromInline package var position = 0

    /// A cursor at the start of some bytes, which must outlive it.
    @inlinable
    package init(_ base: UnsafeRawBufferPointer) {
        start = base.baseAddress?.assumingMemoryBound(to: UInt8.self) ?? ("" as StaticString).utf8Start
        end = base.count
    }

    @inlinable @inline(always)
    package mutating func varint() -> Int? {
        if _fastPath(position < end && start[position] < 0x80) {
            defer { position &+= 1 }
            return Int(start[position])
        }
        if position &+ 1 < end, start[position &+ 1] < 0x80 {
            defer { position &+= 2 }
            return Int(start[position] & 0x7F) | Int(start[position &+ 1]) &<< 7
        }
        return longVarint()
    }

    @inlinable
    mutating func longVarint() -> Int? {
        var value: UInt64 = 0
        var shift: UInt64 = 0
        while position < end, shift < 63 {
            let byte = start[position]
            position += 1
            value |= UInt64(byte & 0x7F) &<< shift
            if byte < 0x80 { return Int(value) }
            shift += 7
        }
        return nil
    }

    @inlinable @inline(always)
    package mutating func text() -> UnsafeRawBufferPointer? {
        guard let n = varint(), n <= end &- position else { return nil }
        let piece = UnsafeRawBufferPointer(start: start + position, count: n)
        position &+= n
        return piece
    }
}

extension LabelSet {
    /// Reads one list of labels or annotations from an `AlertBody`. Returns nil if the bytes are invalid.
    package init?(_ cursor: inout BodyCursor) {
        guard let n = cursor.varint() else { return nil }
        var labels: [Label] = []
        labels.reserveCapacity(Swift.min(n, 64))
        for _ in 0..<n {
            guard let name = cursor.text(), let value = cursor.text() else { return nil }
            labels.append(
                Label(String(decoding: name, as: UTF8.self), String(decoding: value, as: UTF8.self)))
        }
        self.init(labels)
    }
}

extension ByteBuilder {
    /// Appends a list of labels or annotations in the format of `AlertBody`.
    package mutating func append(list: LabelSet) {
        append(varint: list.labels.count)
        for label in list.labels {
            label.name.withBytes { append(text: $0) }
            label.value.withBytes { append(text: $0) }
        }
    }
}
