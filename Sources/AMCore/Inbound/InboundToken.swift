internal import AMBytes

/// The token at the end of an inbound webhook's signed URL: a signature, followed by the webhook's name. It
/// is valid for as long as the key that signed it is configured.
package struct InboundToken: Sendable {
    private static let prefix = "amserver inbound 1"

    package let text: String

    package init(_ text: String) { self.text = text }

    package init(signing name: String, with keys: AckKeys) {
        text = keys.token(signing: Array(name.utf8), prefix: Self.prefix)
    }

    /// The name in the token, without checking the signature. Nil if the token is malformed.
    package var claimedName: String? {
        // The last Base64 character has unused bits, so several strings decode to the same bytes. Accept only
        // the canonical one.
        guard let bytes = try? Base64.unpaddedURL.decode(text), Base64.unpaddedURL.encode(bytes) == text
        else { return nil }
        return String(decoding: bytes.dropFirst(AckKeys.signatureLength), as: UTF8.self)
    }

    package func isSigned(by keys: AckKeys) -> Bool { keys.content(of: text, prefix: Self.prefix) != nil }
}
