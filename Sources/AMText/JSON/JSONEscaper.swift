/// Escapes the content of a JSON string as Go's encoding/json does, for any kind of buffer.
@usableFromInline
package enum JSONEscaper {
    /// Calls `write` with consecutive pieces of the escaped text. Each buffer is valid only during that call.
    @inlinable @inline(always)
    package static func escape(_ text: UnsafeRawBufferPointer, write: (UnsafeRawBufferPointer) -> Void) {
        var written = 0
        var next = 0
        while true {
            next += plainCount(part(of: text, from: next, to: text.count))
            guard next < text.count else { return write(part(of: text, from: written, to: text.count)) }
            let (length, replacement) = specialCharacter(in: text, offset: next)
            if var replacement {
                if written < next { write(part(of: text, from: written, to: next)) }
                replacement.withUTF8 { write(UnsafeRawBufferPointer($0)) }
                written = next + length
            }
            next += length
        }
    }

    /// Like a rebased slice, which is slow in a debug build.
    @inlinable @inline(always)
    static func part(of text: UnsafeRawBufferPointer, from start: Int, to end: Int) -> UnsafeRawBufferPointer
    {
        assert(start <= end && end <= text.count, "a part lies within its text")
        return UnsafeRawBufferPointer(start: text.baseAddress?.advanced(by: start), count: end &- start)
    }

    /// How many bytes at the start of a string are ASCII and need no escape. It looks at 16 bytes at a time.
    @inlinable @inline(always)
    package static func plainCount(_ text: UnsafeRawBufferPointer) -> Int {
        let count = text.count
        if count >= 16 {
            var offset = 0
            while true {
                let block = text.loadUnaligned(fromByteOffset: offset, as: SIMD16<UInt8>.self)
                if let found = firstSpecial(in: block) { return offset &+ found }
                if offset == count &- 16 { return count }
                // The last block overlaps the one before it.
                offset = min(offset &+ 16, count &- 16)
            }
        }
        // A string shorter than 16 bytes is checked in one block, built from its first and last 8 (or 4)
        // bytes, which may overlap.
        if count >= 8 {
            let first = text.loadUnaligned(as: UInt64.self)
            let last = text.loadUnaligned(fromByteOffset: count &- 8, as: UInt64.self)
            guard let found = firstSpecial(in: SIMD2(first, last)) else { return count }
            return found < 8 ? found : count &- 16 &+ found
        }
        if count >= 4 {
            let first = text.loadUnaligned(as: UInt32.self)
            let last = text.loadUnaligned(fromByteOffset: count &- 4, as: UInt32.self)
            guard let found = firstSpecial(in: SIMD4(first, last, first, last)) else { return count }
            return found < 4 ? found : count &- 8 &+ found
        }
        guard count > 0 else { return 0 }
        let last = text[count &- 1]
        let word = unsafeBitCast((text[0], text[count / 2], last, last), to: UInt32.self)
        return firstSpecial(in: SIMD4(repeating: word)) ?? count
    }

    /// The position of the first of 16 bytes that needs an escape or is not ASCII.
    @inlinable @inline(always)
    static func firstSpecial(in vector: some SIMD) -> Int? {
        let block = unsafeBitCast(vector, to: SIMD16<UInt8>.self)
        // As signed bytes, non-ASCII bytes are negative, so one comparison finds them and control characters.
        var special = unsafeBitCast(block, to: SIMD16<Int8>.self) .< SIMD16<Int8>(repeating: 0x20)
        special .|= block .== SIMD16<UInt8>(repeating: UInt8(ascii: "\""))
        special .|= block .== SIMD16<UInt8>(repeating: UInt8(ascii: "\\"))
        special .|= block .== SIMD16<UInt8>(repeating: UInt8(ascii: "&"))
        special .|= block .== SIMD16<UInt8>(repeating: UInt8(ascii: "<"))
        special .|= block .== SIMD16<UInt8>(repeating: UInt8(ascii: ">"))
        let bits = unsafeBitCast(special, to: UInt128.self).littleEndian
        return bits == 0 ? nil : bits.trailingZeroBitCount / 8
    }

    /// Returns the length in bytes and the escape of the character at `offset`, where `plainCount` stopped.
    /// The escape is nil if the character needs none.
    @usableFromInline
    static func specialCharacter(in text: UnsafeRawBufferPointer, offset: Int) -> (Int, String?) {
        let byte = text[offset]
        if byte < 0x80 { return (1, asciiEscapes[Int(byte)]) }
        let length = text.withMemoryRebound(to: UInt8.self) { GoUTF8.sequenceLength($0, at: offset) }
        if length == 0 { return (1, "\\ufffd") }
        let isLineSeparator = byte == 0xE2 && text[offset + 1] == 0x80 && text[offset + 2] & 0xFE == 0xA8
        guard isLineSeparator else { return (length, nil) }
        return (length, text[offset + 2] == 0xA8 ? "\\u2028" : "\\u2029")
    }

    private static let asciiEscapes = (UInt8(0)..<0x80).map { byte -> String in
        switch byte {
        case UInt8(ascii: "\""): "\\\""
        case UInt8(ascii: "\\"): "\\\\"
        case 0x08: "\\b"
        case 0x09: "\\t"
        case 0x0A: "\\n"
        case 0x0C: "\\f"
        case 0x0D: "\\r"
        default: (byte < 0x10 ? "\\u000" : "\\u00") + String(byte, radix: 16)
        }
    }
}
