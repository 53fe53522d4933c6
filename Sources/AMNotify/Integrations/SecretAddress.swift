internal import AMConfig
internal import AMText

/// A secret URL or token, given in the configuration or in a file that is read at each attempt. Whitespace
/// around it is ignored. `SecretKey` and `SecretText` build on this type: the first also validates the two
/// settings, and the second renders the secret as a template.
enum SecretAddress: Sendable {
    case url(String)
    case file(String)

    /// Uses the URL, or the file if the URL is nil. `check` ensures that exactly one of them is set.
    init(_ url: WebURL?, file: String) {
        self = url.map { .url($0.text) } ?? .file(file)
    }

    /// The token in the configuration takes precedence over the file.
    init(_ token: Secret, file: String) {
        self = token.isEmpty && !file.isEmpty ? .file(file) : .url(token.revealed.trimmingWhiteSpace())
    }

    /// The URL or the path, as the configuration has it.
    var written: String {
        switch self {
        case .url(let text), .file(let text): text
        }
    }

    /// Rejects an entry that sets neither or both.
    static func check(_ url: WebURL?, _ file: String) throws(ConfigError) {
        if url == nil && file.isEmpty {
            throw ConfigError("one of webhook_url or webhook_url_file must be configured")
        }
        if url != nil && !file.isEmpty {
            throw ConfigError("at most one of webhook_url & webhook_url_file must be configured")
        }
    }

    /// Nil if the secret is in the configuration.
    var path: String? { if case .file(let path) = self { path } else { nil } }

    /// - Throws: The errors of `SecretValues.content`.
    func value(
        in secrets: SecretValues, errorPrefix: String = "read webhook_url_file: "
    ) throws(DeliveryFailure) -> String {
        guard let path else { return written }
        return try secrets.content(of: path, errorPrefix: errorPrefix)
    }
}
