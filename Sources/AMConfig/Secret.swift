internal import AMText

/// A string that must not be shown: it prints as `<secret>`.
package struct Secret: Sendable, Hashable {
    /// Shown in place of a secret.
    package static let mask = SecretRedactor.mask

    /// The minimum length of a secret that is redacted in messages, in bytes. A shorter one, such as `key`,
    /// may occur as a plain word.
    package static let minRedactedLength = 6

    /// The secret itself, for the code that sends it.
    package let revealed: String

    package init(_ text: String = "") { revealed = text }

    /// Compares bytes, because a server treats two Unicode normalisation forms as different passwords.
    package static func == (a: Secret, b: Secret) -> Bool { a.revealed.utf8.elementsEqual(b.revealed.utf8) }

    package func hash(into hasher: inout Hasher) { hasher.combine(Array(revealed.utf8)) }

    /// Creates a secret from a configured value. Trailing newlines are removed, because they come from `echo`
    /// or a YAML block scalar.
    init(configured text: String) { revealed = Self.withoutLineEnds(text) }

    static func withoutLineEnds(_ text: String) -> String {
        SecretFileText.trimmed(Array(text.utf8), of: .lineEnds)
    }

    /// Whether the secret can be redacted in messages: it is long enough, and does not look like a plain
    /// word.
    var canBeRedacted: Bool {
        revealed.utf8.count >= Self.minRedactedLength
            && !revealed.utf8.allSatisfy { (0x61...0x7A).contains($0) || $0 == 0x5F }
    }

    /// Whether the name of a field, a header or a parameter says that its value is a secret.
    package static func isName(_ name: String) -> Bool {
        let name = name.lowercased()
        // OAuth's `subject_token_type` and similar parameters only describe a token.
        if name.hasSuffix("_type") { return false }
        return ["auth", "token", "key", "secret", "cookie", "pass", "signature", "assertion"].contains {
            name.contains($0)
        }
            || ["sig", "sign", "code", "pwd"].contains(name)
    }

    package var isEmpty: Bool { revealed.isEmpty }
}

extension Secret: CustomStringConvertible, CustomDebugStringConvertible, CustomReflectable {
    package var description: String { isEmpty ? "" : Self.mask }
    package var debugDescription: String { description }
    package var customMirror: Mirror { Mirror(self, children: []) }
}
