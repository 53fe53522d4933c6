/// The flags, width and precision of a `printf` directive, such as `%-8.2f`.
/// Source: Go fmt, "Printing".
struct GoFormatFlags: Sendable {
    /// `-`: pads on the right.
    var minus = false
    /// `+`: always prints a sign; quotes as ASCII only.
    var plus = false
    /// `#`: the alternate form of the verb.
    var sharp = false
    /// ` `: a space in place of the plus sign; spaces between the bytes of hexadecimal text.
    var space = false
    /// `0`: pads with zeros.
    var zero = false
    /// `%+v`: prints the names of struct fields.
    var namesFields = false
    /// `%#v`: prints values in Go syntax.
    var isGoSyntax = false
    /// The minimum number of characters; nil if not set.
    var width: Int?
    /// Digits, characters or bytes, depending on the verb; nil for the verb's default.
    var precision: Int?
}
