/// Makes text from other sources safe to display: control characters, marks that change the text direction
/// and invisible characters are shown as escapes such as `\x1b` and `\u202e`.
///
/// Line breaks and tabs stay, and so do zero-width joiners and non-joiners in emoji and in scripts such as
/// Persian.
/// Source: ECMA-48 for C0 and C1; Unicode UAX #9 for the marks of direction.
package enum VisibleText {
    private enum Form { case text, line, json }

    /// Makes a string safe to display.
    package static func shown(_ text: String, keepsColors: Bool = false) -> String {
        var text = text
        let changed = text.withUTF8 { rewritten($0, .text, keepsColors) }
        return changed.map { String(decoding: $0, as: UTF8.self) } ?? text
    }

    /// Makes bytes safe to display; an invalid byte is shown as an escape too.
    /// - Parameter keepsColors: Whether color sequences such as `ESC[31m` stay.
    package static func shown(_ bytes: [UInt8], keepsColors: Bool = false) -> [UInt8] {
        bytes.withUnsafeBufferPointer { rewritten($0, .text, keepsColors) } ?? bytes
    }

    /// Makes a string safe to display on one line: line breaks and tabs are shown as escapes too.
    package static func line(_ text: String) -> String {
        var text = text
        let changed = text.withUTF8 { rewritten($0, .line, false) }
        return changed.map { String(decoding: $0, as: UTF8.self) } ?? text
    }

    /// Returns equivalent JSON in which the unsafe characters are written as JSON escapes.
    package static func json(_ text: String) -> String {
        var text = text
        let changed = text.withUTF8 { rewritten($0, .json, false) }
        return changed.map { String(decoding: $0, as: UTF8.self) } ?? text
    }

    /// Returns equivalent JSON in which the unsafe characters are written as JSON escapes.
    package static func json(_ bytes: [UInt8]) -> [UInt8] {
        bytes.withUnsafeBufferPointer { rewritten($0, .json, false) } ?? bytes
    }

    /// The bytes with escapes; nil if nothing needs an escape.
    private static func rewritten(
        _ bytes: UnsafeBufferPointer<UInt8>, _ form: Form, _ keepsColors: Bool
    ) -> [UInt8]? {
        var out: [UInt8]?
        var copied = 0
        var previous: UInt32 = 0
        var at = 0
        while at < bytes.count {
            let byte = bytes[at]
            if byte >= 0x20 && byte < 0x7F {
                previous = UInt32(byte)
                at += 1
                continue
            }
            let length = GoUTF8.sequenceLength(bytes, at: at)
            let value = length == 0 ? UInt32(byte) : GoUTF8.scalar(bytes, at: at, length: length)
            let next = at + max(length, 1)
            defer { previous = value }
            if length != 0 {
                if keepsColors, byte == 0x1B, let end = colorEnd(bytes, at: at) {
                    at = end
                    continue
                }
                if isHarmless(value, form, after: previous, bytes, next) {
                    at = next
                    continue
                }
            } else if form == .json {
                at = next
                continue
            }
            var changed = out ?? []
            out = nil
            changed.append(contentsOf: bytes[copied..<at])
            escape(value, form, to: &changed)
            out = changed
            copied = next
            at = next
        }
        out?.append(contentsOf: bytes[copied...])
        return out
    }

    private static func isHarmless(
        _ value: UInt32, _ form: Form, after previous: UInt32, _ bytes: UnsafeBufferPointer<UInt8>,
        _ next: Int
    ) -> Bool {
        switch value {
        case 0x09, 0x0A: return form != .line
        case 0x0D where form == .text: return next < bytes.count && bytes[next] == 0x0A
        // Control characters between JSON values stay. Within strings they are escaped already.
        case 0..<0x20: return form == .json
        case 0x200C, 0x200D:
            let length = next < bytes.count ? GoUTF8.sequenceLength(bytes, at: next) : 0
            guard length > 1 else { return false }
            return joins(previous) && joins(GoUTF8.scalar(bytes, at: next, length: length))
        default: return !isHidden(value)
        }
    }

    /// Whether a zero-width joiner or non-joiner is allowed next to the character. As an approximation of the
    /// scripts and emoji that need one, this is any visible character from U+0600 (Arabic) on.
    private static func joins(_ value: UInt32) -> Bool { value >= 0x0600 && !isHidden(value) }

    private static func isHidden(_ value: UInt32) -> Bool {
        switch value {
        case 0x7F...0x9F, 0x034F, 0x061C, 0x180E, 0x200B...0x200F, 0x2028...0x202E, 0x2060...0x206F, 0xFEFF,
            0xFFF9...0xFFFB, 0xE0000...0xE0FFF:
            true
        default: false
        }
    }

    /// The end of the color sequence that begins at `at`: `ESC [`, one or two digits, `m`.
    private static func colorEnd(_ bytes: UnsafeBufferPointer<UInt8>, at: Int) -> Int? {
        guard at + 3 < bytes.count, bytes[at + 1] == UInt8(ascii: "[") else { return nil }
        var end = at + 2
        while end < bytes.count, end < at + 4, bytes[end] &- UInt8(ascii: "0") < 10 { end += 1 }
        return end > at + 2 && end < bytes.count && bytes[end] == UInt8(ascii: "m") ? end + 1 : nil
    }

    private static func escape(_ value: UInt32, _ form: Form, to out: inout [UInt8]) {
        if form != .json {
            if value == 0x09 || value == 0x0A {
                return out.append(contentsOf: (value == 0x09 ? "\\t" : "\\n").utf8)
            }
            let (letter, digits) = value < 0x100 ? ("x", 2) : value < 0x10000 ? ("u", 4) : ("U", 8)
            return append(value, letter, digits, to: &out)
        }
        if value < 0x10000 { return append(value, "u", 4, to: &out) }
        append(0xD800 + (value - 0x10000) >> 10, "u", 4, to: &out)
        append(0xDC00 + (value - 0x10000) & 0x3FF, "u", 4, to: &out)
    }

    private static func append(_ value: UInt32, _ letter: String, _ digits: Int, to out: inout [UInt8]) {
        let text = String(value, radix: 16)
        let zeros = String(repeating: "0", count: max(0, digits - text.utf8.count))
        out.append(contentsOf: "\\\(letter)\(zeros)\(text)".utf8)
    }
}
