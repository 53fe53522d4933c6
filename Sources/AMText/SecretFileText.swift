/// Extracts a secret from the content of a file. Removes what editors and tools add, such as a byte-order
/// mark or a final newline. All secrets from files are read this way.
package enum SecretFileText {
    /// What surrounds the secret and is not part of it.
    package enum Padding: Sendable {
        /// Whitespace at both ends.
        case whiteSpace
        /// Line endings after it; spaces are part of the secret.
        case lineEnds
    }

    /// Decodes a secret, without a byte-order mark. Bytes that are not UTF-8 become U+FFFD.
    package static func secret(in bytes: [UInt8], without padding: Padding = .whiteSpace) -> String {
        let bytes = FileText.unmarked(bytes)
        switch padding {
        case .whiteSpace: return String(decoding: bytes, as: UTF8.self).trimmingWhiteSpace()
        case .lineEnds:
            let end = bytes.lastIndex { $0 != 0x0A && $0 != 0x0D }.map { $0 + 1 } ?? 0
            return String(decoding: bytes[..<end], as: UTF8.self)
        }
    }
}

extension String {
    /// The text without whitespace at both ends. Source: Go's strings.TrimSpace.
    package func trimmingWhiteSpace() -> String {
        let visible: ClosedRange<UInt8> = 0x21...0x7E
        if visible.contains(utf8.first ?? 0), visible.contains(utf8.last ?? 0) { return self }
        let scalars = unicodeScalars
        guard let first = scalars.firstIndex(where: { !$0.properties.isWhitespace }),
            let last = scalars.lastIndex(where: { !$0.properties.isWhitespace })
        else { return "" }
        return String(scalars[first...last])
    }
}
