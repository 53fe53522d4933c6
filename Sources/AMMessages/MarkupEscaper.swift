/// Escapes text for HTML or XML. Each escaper replaces `&`, `<` and `>`.
package struct MarkupEscaper: Sendable {
    /// Source: Go template.HTMLEscape.
    package static let html: MarkupEscaper = MarkupEscaper(["\"": "&#34;", "'": "&#39;", "\0": "\u{FFFD}"])

    private let replacements: [Unicode.Scalar: String]
    private let forbidden: String?

    /// - Parameters:
    ///   - replacements: What replaces quotes and control characters.
    ///   - forbidden: What replaces the characters that XML 1.0 §2.2 forbids, or nil to keep them.
    package init(_ replacements: [Unicode.Scalar: String], forbidden: String? = nil) {
        (self.replacements, self.forbidden) = (replacements, forbidden)
    }

    package func escape(_ text: String) -> String {
        var out: String = ""
        for scalar in text.unicodeScalars {
            if let other = replacement(of: scalar) { out += other } else { out.unicodeScalars.append(scalar) }
        }
        return out
    }

    private func replacement(of scalar: Unicode.Scalar) -> String? {
        switch scalar {
        case "&": "&amp;"
        case "<": "&lt;"
        case ">": "&gt;"
        case "\t", "\n", "\r", "\"", "'": replacements[scalar]
        case "\0"..."\u{1F}", "\u{FFFE}", "\u{FFFF}": replacements[scalar] ?? forbidden
        default: nil
        }
    }
}
