package import AMBytes
package import AMText

/// An absolute `http` or `https` URL of a configuration.
package struct WebURL: Sendable, Hashable {
    /// Empty if the value is `<secret>`, as it is when a printed configuration is read again.
    @Indirect package private(set) var url: GoURL

    package var text: String { url.description }

    /// Source: config/common/url.go ParseURL.
    /// - Throws: Go's message for an invalid URL, `unsupported scheme "ftp" for URL`, or `missing host for
    ///   URL`.
    package init(_ text: String) throws(ConfigError) {
        try self.init(GoURL.parseConfigured(text)) { $0 }
    }

    /// Reads a secret URL.
    /// - Throws: The same messages as `init(_:)`, without any part of the URL.
    package init(secret text: String) throws(ConfigError) {
        let url: GoURL
        do throws(URLError) {
            url = try GoURL(parsing: text)
        } catch {
            throw ConfigError(AddressMask.errorText(ofSecret: error))
        }
        try self.init(url) { Self.isPlainScheme($0) ? $0 : Secret.mask }
    }

    /// Whether a scheme is safe to show: a common one, or a typo of `https`. Any other may be part of a
    /// secret, as in `TOKEN:…`.
    private static func isPlainScheme(_ scheme: String) -> Bool {
        ["", "file", "ftp", "ftps", "mailto", "smtp", "smtps", "tcp", "unix", "ws", "wss"].contains(scheme)
            || scheme.allSatisfy { "https".contains($0) }
    }

    private init(_ url: GoURL, showing: (String) -> String) throws(ConfigError) {
        guard url.scheme == "http" || url.scheme == "https" else {
            throw ConfigError("unsupported scheme \(Quote.quote(showing(url.scheme))) for URL")
        }
        guard !url.host.isEmpty else { throw ConfigError("missing host for URL") }
        self.url = url
    }

    /// A URL that is known to be valid; for defaults.
    package init(known text: StaticString) {
        let text = text.withUTF8Buffer { String(decoding: $0, as: UTF8.self) }
        guard let url = try? GoURL(parsing: text) else {
            preconditionFailure("a default address does not parse: \(text)")
        }
        self.url = url
    }

    /// Creates the empty URL that represents `<secret>`.
    private init(hidden: Void) { url = GoURL() }

    /// The URL with a slash at the end of its path.
    package var withTrailingSlash: WebURL {
        var copy = self
        if !copy.url.path.hasSuffix("/") { copy.url.setPath(copy.url.path + "/") }
        return copy
    }

    /// Returns the URL with `parts` appended to its path, separated by exactly one slash.
    /// Source: Go net/url URL.JoinPath.
    package func joined(_ parts: String) -> WebURL {
        var copy = self
        copy.url.setPath(FilePath.clean("/" + url.path + "/" + parts))
        return copy
    }

    /// A URL, or `<secret>`.
    fileprivate static func parseSecret(_ text: String) throws(ConfigError) -> WebURL {
        text == Secret.mask ? WebURL(hidden: ()) : try WebURL(secret: text)
    }
}

/// The URL of a proxy: any URL that parses, shown without its password.
package struct ProxyURL: Sendable, Hashable {
    @Indirect package private(set) var url: GoURL

    /// The URL with its password.
    package var text: String { url.description }
}

extension GoURL {
    fileprivate static func parseConfigured(_ text: String) throws(ConfigError) -> GoURL {
        do throws(URLError) {
            return try GoURL(parsing: text)
        } catch {
            throw ConfigError(AddressMask.errorText(of: text, error))
        }
    }
}

extension FieldType where Value == WebURL? {
    /// A web URL, shown without its password.
    package static let url = FieldType.text(
        zero: nil, isEmpty: { $0 == nil }, print: { $0.map { .text($0.url.redacted) } ?? .null }
    ) { (text, value, _) throws(ConfigError) in
        value = try WebURL(text)
    }

    /// A secret web URL. `<secret>` itself is accepted, so that a printed configuration can be read again.
    package static let secretURL = FieldType.text(
        zero: nil, isEmpty: { $0 == nil }, print: { $0.map { .secret(Secret($0.text)) } ?? .null }
    ) { (text, value, decoding) throws(ConfigError) in
        value = try WebURL.parseSecret(text)
        // Requests contain the normalised URL, so both spellings are redacted.
        for form in [text, value?.text ?? ""] { decoding.recordSecret(form) }
    }
}

extension FieldType where Value == ProxyURL? {
    static let proxyURL = FieldType.text(
        zero: nil, isEmpty: { $0 == nil }, print: { $0.map { .text($0.url.redacted) } ?? .null }
    ) { (text, value, _) throws(ConfigError) in
        value = ProxyURL(url: try GoURL.parseConfigured(text))
    }
}

extension FieldType where Value == String {
    /// A URL that is parsed when it is used; shown without its password.
    static let lateURL = FieldType.string.printed { text in
        do throws(URLError) {
            return .text(
                try GoURL(parsing: text).user?.password == nil ? text : GoURL(parsing: text).redacted)
        } catch {
            return .text(AddressMask.withoutUser(text))
        }
    }
}

extension FieldType where Value == HostPort? {
    /// `host:port`; an empty string gives nil.
    package static let hostPort = FieldType.text(
        zero: nil, isEmpty: { $0 == nil }, print: { .text($0?.description ?? "") }
    ) { (text, value, _) throws(ConfigError) in
        if text.isEmpty { return }
        do throws(HostPort.Malformed) {
            value = try HostPort(text)
        } catch {
            throw ConfigError(error.text)
        }
        if value?.port == "" { throw ConfigError("address \(Quote.quote(text)): port cannot be empty") }
    }
}
