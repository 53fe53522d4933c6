internal import AMCore
internal import AMText

/// Writes the texts of an `AlertBody` as JSON, exactly as `JSONWriter` does, but 16 bytes at a time.
struct BodyTranscoder {
    private typealias Block = SIMD16<UInt8>

    /// It ends one block before the memory does, so a whole block can be loaded at any byte of a text.
    var cursor: BodyCursor

    /// By ASCII character: how it stands in a string.
    private static let escapes = (UInt8(0)..<0x80).map { character in
        var text: [UInt8] = []
        [character].withUnsafeBufferPointer { JSONWriter.content($0, to: &text) }
        return text
    }

    private init(_ cursor: BodyCursor) { self.cursor = cursor }

    /// Pads a body, and calls `use` with a transcoder at its start.
    @inline(__always)
    static func with(_ body: inout ByteBuilder, _ use: (inout BodyTranscoder) -> Void) {
        let end = body.count
        body.append(bytesOf: Block())
        body.read { bytes in
            var transcoder = BodyTranscoder(BodyCursor(UnsafeRawBufferPointer(rebasing: bytes[..<end])))
            use(&transcoder)
        }
    }

    var isAtEmptyText: Bool {
        var ahead = cursor
        return ahead.varint() == 0
    }

    /// Appends the next list of names and values.
    mutating func appendObject(to out: inout ByteBuilder) {
        out.append(UInt8(ascii: "{"))
        for i in 0..<(cursor.varint() ?? 0) {
            if i > 0 { out.append(UInt8(ascii: ",")) }
            appendString(to: &out)
            out.append(UInt8(ascii: ":"))
            appendString(to: &out)
        }
        out.append(UInt8(ascii: "}"))
    }

    /// Appends the next text.
    @inline(__always)
    mutating func appendString(to out: inout ByteBuilder) {
        guard let text = cursor.text(), let base = text.baseAddress else {
            preconditionFailure("a body of the table ends too early")
        }
        out.append(UInt8(ascii: "\""))
        var at = Self.appendPlain(base, count: text.count, to: &out)
        while at < text.count {
            at += Self.appendSpecial(UnsafeRawBufferPointer(rebasing: text[at...]), to: &out)
            at += Self.appendPlain(base + at, count: text.count - at, to: &out)
        }
        out.append(UInt8(ascii: "\""))
    }

    /// Appends the start of a text, as far as it needs no escape. Returns: the bytes taken.
    @inline(__always)
    private static func appendPlain(_ text: UnsafeRawPointer, count: Int, to out: inout ByteBuilder) -> Int {
        var at = 0
        out.append(atMost: count &+ Block.scalarCount) { target in
            repeat {
                let block = text.loadUnaligned(fromByteOffset: at, as: Block.self)
                target.storeBytes(of: block, toByteOffset: at, as: Block.self)
                let plain = plainPrefix(block)
                at &+= plain
                if plain < Block.scalarCount { break }
            } while at < count
            return min(at, count)
        }
        return min(at, count)
    }

    /// How many bytes at the start are ASCII characters that need no escape.
    @inline(__always)
    private static func plainPrefix(_ block: Block) -> Int {
        let controlsAndUnicode = (block &- Block(repeating: 0x20)) .>= Block(repeating: 0x60)
        let quotesAndAmpersands = (block | Block(repeating: 4)) .== Block(repeating: 0x26)
        let angles = (block | Block(repeating: 2)) .== Block(repeating: 0x3E)
        let backslashes = block .== Block(repeating: 0x5C)
        let special = controlsAndUnicode .| quotesAndAmpersands .| angles .| backslashes
        return unsafeBitCast(special, to: UInt128.self).littleEndian.trailingZeroBitCount / 8
    }

    /// Appends the first character if it is ASCII, otherwise the whole text. Returns: the bytes taken.
    @inline(never)
    private static func appendSpecial(_ text: UnsafeRawBufferPointer, to out: inout ByteBuilder) -> Int {
        if text[0] < 0x80 {
            out.append(escapes[Int(text[0])])
            return 1
        }
        var rest: [UInt8] = []
        text.withMemoryRebound(to: UInt8.self) { JSONWriter.content($0, to: &rest) }
        out.append(rest)
        return text.count
    }
}
