/// Masks telephone numbers for read-only users, and leaves enough digits to distinguish them.
package enum TelephoneNumber {
    /// Stands for all but the last digits.
    package static let mask = "***"
    private static let shownDigits = 4
    /// Shorter numbers are short codes, or not telephone numbers at all.
    private static let minDigits = 7

    /// Masks all but the last digits of each telephone number in a string.
    /// - Parameter isPlusNeeded: Whether only numbers that start with `+` are masked.
    package static func masked(in text: String, isPlusNeeded: Bool = true) -> String {
        var (rest, out) = (text[...], "")
        while let first = rest.first {
            let hasPlus = first == "+"
            let digits = rest.dropFirst(hasPlus ? 1 : 0).prefix { $0.isASCII && $0.isNumber }
            let piece = rest.prefix(max(1, digits.count + (hasPlus ? 1 : 0)))
            let isNumber = digits.count >= minDigits && (hasPlus || !isPlusNeeded)
            out += isNumber ? mask + digits.suffix(shownDigits) : piece
            rest = rest[piece.endIndex...]
        }
        return out
    }
}

extension FieldType where Value == String {
    /// The same type, printed with only the last digits of telephone numbers.
    package var hidingNumbers: FieldType {
        printed { [show = print] in show(TelephoneNumber.masked(in: $0, isPlusNeeded: false)) }
    }
}
