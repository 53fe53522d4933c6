import AMBytes
import AMMessages
import AMText

/// Signs requests. Source: Standard Webhooks 1.0.0, "Signature scheme".
struct WebhookSignature {
    /// The maximum number of secrets that sign at the same time.
    private static let maxCount = 8
    private static let prefix = "whsec_"

    static let requirement =
        "signing_secret must be \(prefix) and Base64; separate at most \(maxCount) secrets by white space"

    /// Each key as its Base64 and as bytes.
    private var keys: [(text: String, bytes: [UInt8])] = []

    /// Returns nil if the secrets do not meet `requirement`.
    init?(secrets: String) {
        let encodedKeys = secrets.split(whereSeparator: \.isWhitespace)
        guard (1...Self.maxCount).contains(encodedKeys.count) else { return nil }
        for encoded in encodedKeys {
            let text = String(encoded.dropFirst(Self.prefix.count))
            guard encoded.hasPrefix(Self.prefix), let bytes = try? Base64.standard.decode(text),
                !bytes.isEmpty
            else { return nil }
            keys.append((text, bytes))
        }
    }

    /// The headers of one attempt.
    func headers(id: String, body: [UInt8], over context: IntegrationContext) -> [HTTPFields.Field] {
        let time = String(context.machine.now().seconds)
        let signed = Array("\(id).\(time).".utf8) + body
        let signatures = keys.map { key in
            // Register each key for redaction. If `signing_secret` has several keys, the redactor otherwise
            // knows only the whole string.
            context.recordSecret(key.text)
            return "v1," + Base64.standard.encode(Digest.hmacSHA256(key: key.bytes, message: signed))
        }
        return [
            HTTPFields.Field("webhook-id", id), HTTPFields.Field("webhook-timestamp", time),
            HTTPFields.Field("webhook-signature", signatures.joined(separator: " ")),
        ]
    }
}
