/// Hides telephone numbers from those who may only read, and leaves enough to tell two apart.
package enum TelephoneNumber {
    /// Stands for all but the last digits.
    package static let mask = "***"
    private static let shownDigits = 4
    /// Shorter numbers are short codes, or no telephone numbers.
    private static let fewestDigits = 7

    /// A text in which each number after a `+` has only its last digits.
    /// - Parameter isPlusNeeded: false: numbers without a `+` count too.
    package static func masked(in text: String, isPlusNeeded: Bool = true) -> String {
        var (rest, out) = (text[...], "")
        while let first = rest.first {
            let hasPlus = first == "+"
            let digits = rest.dropFirst(hasPlus ? 1 : 0).prefix { $0.isASCII && $0.isNumber }
            let piece = rest.prefix(max(1, digits.count + (hasPlus ? 1 : 0)))
            let isNumber = digits.count >= fewestDigits && (hasPlus || !isPlusNeeded)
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
