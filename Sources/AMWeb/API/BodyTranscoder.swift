internal import AMCore
internal import AMText

/// Writes the texts of an `AlertBody` as JSON, exactly as `JSONWriter` does, but eight bytes at a time.
struct BodyTranscoder {
    private typealias Block = UInt64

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
        var at = 0
        while at < text.count {
            let block = base.loadUnaligned(fromByteOffset: at, as: Block.self)
            let count = min(text.count &- at, MemoryLayout<Block>.size)
            let plain = Self.plainPrefix(block)
            if plain >= count {
                out.append(bytesOf: block, first: UInt(bitPattern: count))
                at &+= count
            } else {
                out.append(bytesOf: block, first: UInt(plain))
                at +=
                    plain
                    + Self.appendSpecial(UnsafeRawBufferPointer(rebasing: text[(at + plain)...]), to: &out)
            }
        }
        out.append(UInt8(ascii: "\""))
    }

    /// How many bytes at the start are ASCII characters that need no escape.
    @inline(__always)
    private static func plainPrefix(_ block: Block) -> Int {
        let word = block.littleEndian
        let ones: Block = 0x0101_0101_0101_0101
        // A subtraction sets the top bit of a byte that is too small. The lowest such mark is always right.
        let controls = word &- ones &* 0x20
        let quotesAndAmpersands = ((word | ones &* 4) ^ (ones &* 0x26)) &- ones
        let angles = ((word | ones &* 2) ^ (ones &* 0x3E)) &- ones
        let backslashes = (word ^ (ones &* 0x5C)) &- ones
        let special = word | controls | quotesAndAmpersands | angles | backslashes
        return (special & 0x8080_8080_8080_8080).trailingZeroBitCount / 8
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
