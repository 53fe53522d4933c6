internal import AMText

/// Writes strings exactly as `JSONWriter` does, but 16 bytes at a time.
extension ByteBuilder {
    private typealias Block = SIMD16<UInt8>

    /// Appends a string of JSON with its quotes.
    package mutating func append(json text: String) { text.withBytes { append(json: $0) } }

    /// Appends a string of JSON with its quotes.
    @inline(never)
    package mutating func append(json text: UnsafeRawBufferPointer) {
        let target = reserve(text.count &+ 2)
        target.storeBytes(of: UInt8(ascii: "\""), as: UInt8.self)
        let plain = Self.copyPlain(text, to: target + 1)
        guard plain == text.count else {
            used &+= plain &+ 1
            return appendEscaped(text, from: plain)
        }
        (target + plain + 1).storeBytes(of: UInt8(ascii: "\""), as: UInt8.self)
        used &+= plain &+ 2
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

    /// By ASCII character: how it stands in a string.
    private static let escapes = (UInt8(0)..<0x80).map {
        ShortText<SIMD8<UInt8>>([$0].withUnsafeBytes(escaped))
    }

    /// Appends the rest of a string, and its closing quote.
    @inline(never)
    private mutating func appendEscaped(_ text: UnsafeRawBufferPointer, from start: Int) {
        var rest = UnsafeRawBufferPointer(rebasing: text[start...])
        while let first = rest.first, first < 0x80 {
            Self.escapes[Int(first)].append(to: &self)
            rest = UnsafeRawBufferPointer(rebasing: rest[1...])
            let plain = Self.copyPlain(rest, to: reserve(rest.count))
            used &+= plain
            rest = UnsafeRawBufferPointer(rebasing: rest[plain...])
        }
        if !rest.isEmpty { append(Self.escaped(rest)) }
        append(UInt8(ascii: "\""))
    }

    @inline(never)
    private static func escaped(_ text: UnsafeRawBufferPointer) -> [UInt8] {
        var json: [UInt8] = []
        text.withMemoryRebound(to: UInt8.self) { JSONWriter.content($0, to: &json) }
        return json
    }

    /// Copies a text to a place that can hold all of it. Returns: a number of bytes at its start that are
    /// copied and need no escape; all of them if none does.
    @inline(always)
    private static func copyPlain(_ text: UnsafeRawBufferPointer, to target: UnsafeMutableRawPointer) -> Int {
        func copy<Word: BitwiseCopyable>(_ type: Word.Type, at offset: Int) -> Word {
            let word = text.loadUnaligned(fromByteOffset: offset, as: type)
            target.storeBytes(of: word, toByteOffset: offset, as: type)
            return word
        }
        let count = text.count
        if count >= 16 {
            var at = 0
            while true {
                let special = specialBytes(copy(Block.self, at: at))
                if special != 0 { return at &+ special.trailingZeroBitCount / 8 }
                if at == count &- 16 { return count }
                // The last block overlaps the one before it.
                at = min(at &+ 16, count &- 16)
            }
        }
        // Overlapping words of a shorter text fill one block.
        let block: Block
        if count >= 8 {
            block = unsafeBitCast(
                SIMD2(copy(UInt64.self, at: 0), copy(UInt64.self, at: count &- 8)), to: Block.self)
        } else if count >= 4 {
            let (first, last) = (copy(UInt32.self, at: 0), copy(UInt32.self, at: count &- 4))
            block = unsafeBitCast(SIMD4(first, last, first, last), to: Block.self)
        } else if count > 0 {
            let ends = UInt32(copy(UInt8.self, at: 0)) | UInt32(copy(UInt8.self, at: count &- 1)) << 8
            let middle = UInt32(copy(UInt8.self, at: count / 2))
            block = unsafeBitCast(SIMD4(repeating: ends | middle << 16 | middle << 24), to: Block.self)
        } else {
            return 0
        }
        return specialBytes(block) == 0 ? count : 0
    }

    /// Marks the bytes that need an escape or are not ASCII, the first one in the lowest bits.
    @inline(always)
    private static func specialBytes(_ block: Block) -> UInt128 {
        let controlsAndUnicode = (block &- Block(repeating: 0x20)) .>= Block(repeating: 0x60)
        let quotesAndAmpersands = (block | Block(repeating: 4)) .== Block(repeating: 0x26)
        let angles = (block | Block(repeating: 2)) .== Block(repeating: 0x3E)
        let backslashes = block .== Block(repeating: 0x5C)
        let special = controlsAndUnicode .| quotesAndAmpersands .| angles .| backslashes
        return unsafeBitCast(special, to: UInt128.self).littleEndian
    }
}
