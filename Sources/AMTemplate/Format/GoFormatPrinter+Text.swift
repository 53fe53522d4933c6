import AMText

extension GoFormatPrinter {
    mutating func text(_ text: TemplateText, _ verb: Unicode.Scalar) {
        switch verb {
        case "v": flags.isGoSyntax ? quoted(text) : string(text)
        case "s": string(text)
        case "x", "X": hexBytes(text, isUpper: verb == "X")
        case "q": quoted(text)
        default: printVerbError(verb)
        }
    }

    /// Prints a string unquoted, cut to the precision and padded.
    mutating func string(_ text: TemplateText) {
        guard hasCapacity(for: text.count) else { return }
        if flags.width == nil && flags.precision == nil { return text.append(to: &out) }
        let start = out.count
        text.withBytes { out.append(contentsOf: cut($0)) }
        pad(from: start)
    }

    /// The first characters, up to the precision.
    private func cut(_ bytes: UnsafeBufferPointer<UInt8>) -> UnsafeBufferPointer<UInt8> {
        guard let precision = flags.precision else { return bytes }
        var end = 0
        var left = precision
        while left > 0 && end < bytes.count {
            end += max(GoUTF8.sequenceLength(bytes, at: end), 1)
            left -= 1
        }
        return UnsafeBufferPointer(rebasing: bytes[..<end])
    }

    private mutating func quoted(_ text: TemplateText) {
        guard hasCapacity(for: text.count) else { return }
        let start = out.count
        let isASCII = flags.plus
        text.withBytes { bytes in
            let shown = cut(bytes)
            if flags.sharp && Quote.canBackquote(shown) {
                put("`")
                out.append(contentsOf: shown)
                put("`")
            } else {
                put("\"")
                out.append(piecesOf: shown, limit: limit) {
                    Quote.appendContent($0, isASCII: isASCII, to: &$1)
                }
                put("\"")
            }
        }
        pad(from: start)
    }

    /// Prints bytes as hexadecimal digits, up to the precision.
    private mutating func hexBytes(_ text: TemplateText, isUpper: Bool) {
        let count = min(flags.precision ?? .max, text.count)
        let each = 2 + (flags.space ? 1 : 0) + (flags.space && flags.sharp ? 2 : 0)
        guard hasCapacity(for: count * each) else { return }
        let start = out.count
        text.withBytes { bytes in
            for (index, byte) in bytes.prefix(count).enumerated() {
                if index > 0 && flags.space { put(" ") }
                if flags.sharp && (index == 0 || flags.space) { isUpper ? put("0X") : put("0x") }
                out.append(UInt8.hexDigit(byte >> 4, isUpper: isUpper))
                out.append(UInt8.hexDigit(byte, isUpper: isUpper))
            }
        }
        pad(from: start)
    }
}
