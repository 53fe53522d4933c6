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

    /// Decodes the content of the file at `path`. Fails if it is not text, because the service would get
    /// another secret than the one in the file. The failure has the form of a read error.
    package static func secret(
        in bytes: [UInt8], of path: String, without padding: Padding = .whiteSpace
    ) -> Result<String, FileAccess.Failure> {
        if let problem = FileText.problem(in: FileText.unmarked(bytes)) {
            return .failure(FileAccess.Failure("read \(path): \(problem.text)"))
        }
        return .success(trimmed(bytes, of: padding))
    }

    /// Removes a byte-order mark and the padding. Bytes that are not UTF-8 become U+FFFD, which is harmless in
    /// the comments of a PEM file.
    package static func trimmed(_ bytes: [UInt8], of padding: Padding = .whiteSpace) -> String {
        let bytes = FileText.unmarked(bytes)
        switch padding {
        case .whiteSpace: return String(decoding: bytes, as: UTF8.self).trimmingWhiteSpace()
        case .lineEnds:
            let end = bytes.lastIndex { $0 != 0x0A && $0 != 0x0D }.map { $0 + 1 } ?? 0
            return String(decoding: bytes[..<end], as: UTF8.self)
        }
    }
}
