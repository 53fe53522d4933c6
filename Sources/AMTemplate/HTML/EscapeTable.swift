import AMText

/// Maps characters to their replacements.
struct EscapeTable: Sendable {
    typealias Bytes = UnsafeBufferPointer<UInt8>

    /// How to treat characters outside ASCII.
    enum NonASCIIPolicy {
        /// Keeps them, and invalid UTF-8 as well.
        case kept
        /// Escapes U+2028 and U+2029, which are line endings in JavaScript.
        case lineSeparators
        /// Writes noncharacters and invalid UTF-8 as character references.
        case references
    }

    private let low: UInt64
    private let high: UInt64
    private let nonASCII: NonASCIIPolicy
    /// The replacement of each ASCII character; empty if it stays.
    private let replacements: [[UInt8]]

    /// The keys must be ASCII and unique.
    init(_ pairs: [(Unicode.Scalar, String)], nonASCII: NonASCIIPolicy = .kept) {
        var low: UInt64 = 0
        var high: UInt64 = 0
        var replacements = [[UInt8]](repeating: [], count: 128)
        for (scalar, text) in pairs {
            let byte = UInt8(ascii: scalar)
            if byte < 64 { low |= 1 << UInt64(byte) } else { high |= 1 << UInt64(byte - 64) }
            replacements[Int(byte)] = Array(text.utf8)
        }
        self.low = low
        self.high = high
        self.nonASCII = nonASCII
        self.replacements = replacements
    }

    /// Appends the escaped bytes and stops soon after the limit.
    /// - Returns: `false` if nothing needs an escape; then nothing is appended.
    private func append(_ bytes: Bytes, to out: inout [UInt8], limit: Int) -> Bool {
        var start = 0
        var i = 0
        var isChanged = false
        while true {
            i = plainEnd(bytes, from: i)
            guard i < bytes.count else { break }
            let byte = bytes[i]
            if byte >= 0x80 {
                let length = GoUTF8.sequenceLength(bytes, at: i)
                guard isReplaced(bytes, at: i, length: length) else {
                    i += max(length, 1)
                    continue
                }
                if !isChanged { out.reserveCapacity(out.count + bytes.count + bytes.count / 8 + 16) }
                out.append(contentsOf: Bytes(rebasing: bytes[start..<i]))
                let value = length == 0 ? 0xFFFD : GoUTF8.scalar(bytes, at: i, length: length)
                appendReplacement(value, to: &out)
                i += max(length, 1)
            } else {
                if !isChanged { out.reserveCapacity(out.count + bytes.count + bytes.count / 8 + 16) }
                out.append(contentsOf: Bytes(rebasing: bytes[start..<i]))
                out.append(contentsOf: replacements[Int(byte)])
                i += 1
            }
            isChanged = true
            start = i
            if out.count > limit { return true }
        }
        if isChanged { out.append(contentsOf: Bytes(rebasing: bytes[start...])) }
        return isChanged
    }

    /// The escaped text, or the same text if nothing needs an escape. Stops soon after the limit.
    func escape(_ text: TemplateText, limit: Int) -> TemplateText {
        text.withBytes { bytes in
            var out: [UInt8] = []
            return append(bytes, to: &out, limit: limit) ? TemplateText(out) : text
        }
    }

    /// The end of the run of bytes from `from` on that need no escape.
    @inline(always)
    private func plainEnd(_ bytes: Bytes, from: Int) -> Int {
        var i = from
        let keepsNonASCII = nonASCII == .kept
        while i < bytes.count {
            let byte = bytes[i]
            if byte < 64 {
                if low >> UInt64(byte) & 1 != 0 { return i }
            } else if byte < 128 {
                if high >> UInt64(byte - 64) & 1 != 0 { return i }
            } else if !keepsNonASCII {
                return i
            }
            i += 1
        }
        return i
    }

    private func isReplaced(_ bytes: Bytes, at: Int, length: Int) -> Bool {
        if nonASCII == .lineSeparators { return HTMLTransition.isLineSeparator(bytes, at: at) }
        if length == 0 { return true }
        guard length == 3 else { return false }
        let scalar = GoUTF8.scalar(bytes, at: at, length: length)
        return (scalar >= 0xFDD0 && scalar <= 0xFDEF) || scalar >= 0xFFF0
    }

    private func appendReplacement(_ value: UInt32, to out: inout [UInt8]) {
        let digits = String(value, radix: 16)
        out.append(contentsOf: (nonASCII == .lineSeparators ? "\\u\(digits)" : "&#x\(digits);").utf8)
    }
}
