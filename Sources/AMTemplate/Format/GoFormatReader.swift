import AMText

/// Parses the directives of a `printf` format, such as `%-8.2f`. The final letter of a directive is its
/// "verb".
/// Source: Go fmt/print.go.
struct GoFormatReader {
    let format: UnsafeBufferPointer<UInt8>
    let values: [TemplateValue]
    /// The position in the format.
    var at = 0
    /// The index of the next value.
    var next = 0
    /// Whether the format selected a value by its index. In this case unused values are not an error.
    private(set) var isReordered = false
    /// Whether an index such as `[3]` was read last.
    var isAfterIndex = false
    /// Whether the indexes of this directive are valid.
    var isIndexValid = true

    /// The limit on width, precision and indexes; larger numbers are errors.
    private static let bound = 1_000_000

    init(format: UnsafeBufferPointer<UInt8>, values: [TemplateValue]) {
        self.format = format
        self.values = values
    }

    /// Reads the flags at the beginning of a directive.
    mutating func flags() -> GoFormatFlags {
        isIndexValid = true
        isAfterIndex = false
        var flags = GoFormatFlags()
        while at < format.count {
            switch Unicode.Scalar(format[at]) {
            case "#": flags.sharp = true
            case "0": flags.zero = true
            case "+": flags.plus = true
            case "-": flags.minus = true
            case " ": flags.space = true
            default: return flags
            }
            at += 1
        }
        return flags
    }

    /// Skips a byte if it is next.
    /// - Returns: Whether it was.
    mutating func skip(_ byte: Unicode.Scalar) -> Bool {
        guard at < format.count, format[at] == UInt8(ascii: byte) else { return false }
        at += 1
        return true
    }

    /// Reads the index of a value, such as `[3]`, if there is one.
    mutating func readIndex() {
        isAfterIndex = false
        guard at < format.count, format[at] == UInt8(ascii: "[") else { return }
        isReordered = true
        guard format.count - at >= 3, let close = format[at...].firstIndex(of: UInt8(ascii: "]")) else {
            isIndexValid = false
            at += 1
            return
        }
        var inner = GoFormatReader(
            format: UnsafeBufferPointer(rebasing: format[at + 1..<close]), values: [])
        let number = inner.digits()
        isAfterIndex = number != nil && inner.at == inner.format.count
        at = close + 1
        if isAfterIndex, let number, number >= 1, number <= values.count {
            next = number - 1
        } else {
            isIndexValid = false
        }
    }

    /// Reads a decimal number, or returns nil if there is none. If the number is far too large, skips the
    /// rest of the format, as Go does.
    mutating func digits() -> Int? {
        var number: Int?
        while at < format.count, format[at] &- UInt8(ascii: "0") < 10 {
            if let number, number > Self.bound {
                at = format.count
                return nil
            }
            number = (number ?? 0) * 10 + Int(format[at] - UInt8(ascii: "0"))
            at += 1
        }
        return number
    }

    /// Uses the next value as a width or precision; nil if it is not an integer within the limit.
    mutating func number() -> Int? {
        guard next < values.count else { return nil }
        let value = values[next]
        next += 1
        let number: Int?
        switch value {
        case .int(let given, _): number = Int(exactly: given)
        case .uint(let given, _): number = Int(exactly: given)
        default: number = nil
        }
        guard let number, number.magnitude <= Self.bound.magnitude else { return nil }
        return number
    }

    /// Reads the verb; nil at the end of the format.
    mutating func verb() -> Unicode.Scalar? {
        guard at < format.count else { return nil }
        let length = GoUTF8.sequenceLength(format, at: at)
        let verb = length == 0 ? 0xFFFD : GoUTF8.scalar(format, at: at, length: length)
        at += max(length, 1)
        return Unicode.Scalar(verb) ?? "\u{FFFD}"
    }
}
