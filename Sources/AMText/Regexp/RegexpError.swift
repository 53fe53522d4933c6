/// A pattern that Go rejects.
package struct RegexpError: Error, Sendable, Equatable, CustomStringConvertible {
    /// Go's error message, ``error parsing regexp: KIND: `FRAGMENT` ``.
    package let text: String

    package init(text: String) { self.text = text }

    package var description: String { text }

    /// The kinds of errors, with Go's error messages.
    /// Source: Go regexp/syntax ErrorCode.
    enum Kind: String {
        case invalidClassRange = "invalid character class range"
        case invalidEscape = "invalid escape sequence"
        case invalidNamedCapture = "invalid named capture"
        case invalidPerlOperator = "invalid or unsupported Perl syntax"
        case invalidRepetition = "invalid nested repetition operator"
        case invalidRepeatCount = "invalid repeat count"
        case missingBracket = "missing closing ]"
        case missingParenthesis = "missing closing )"
        case missingArgument = "missing argument to repetition operator"
        case trailingBackslash = "trailing backslash at end of expression"
        case unexpectedParenthesis = "unexpected )"
        case nestsTooDeeply = "expression nests too deeply"
        case tooLarge = "expression too large"
    }

    /// Creates an error with the part of the pattern that is wrong.
    init(_ kind: Kind, _ fragment: some Collection<UInt8>) {
        text = "error parsing regexp: \(kind.rawValue): `\(String(decoding: fragment, as: UTF8.self))`"
    }
}
