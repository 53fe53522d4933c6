/// A substring that every match of a pattern contains. A string without it cannot match, so callers can skip
/// running the pattern on that string.
package struct RequiredText: Sendable, Hashable {
    /// The maximum length of a substring that is not a prefix, in bytes. A longer one would rule out hardly
    /// any more strings.
    private static let maxLength = 32

    package let bytes: [UInt8]
    /// Whether a match must start with the bytes. Otherwise they may be anywhere in it.
    package let isPrefix: Bool

    /// The empty prefix, for a pattern that requires no substring.
    package static let nothing = RequiredText(prefix: "")

    init(prefix: String) { (bytes, isPrefix) = (Array(prefix.utf8), true) }

    init(infix: String) { (bytes, isPrefix) = (Array(infix.utf8.suffix(Self.maxLength)), false) }

    package func isFound(in value: UnsafeRawBufferPointer) -> Bool {
        guard let first = bytes.first else { return true }
        guard bytes.count <= value.count else { return false }
        return (0...(isPrefix ? 0 : value.count - bytes.count)).contains {
            value[$0] == first && value[$0...].starts(with: bytes)
        }
    }
}
