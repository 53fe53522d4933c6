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
        // Compare through a pointer, because an iterator over `bytes` would retain the array each time.
        bytes.withUnsafeBytes { text in
            guard let first = text.first else { return true }
            guard text.count <= value.count else { return false }
            for start in 0...(isPrefix ? 0 : value.count - text.count) where value[start] == first {
                let part = UnsafeRawBufferPointer(rebasing: value[start..<start + text.count])
                if part.sameBytes(as: text) { return true }
            }
            return false
        }
    }
}
