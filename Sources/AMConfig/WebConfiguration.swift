internal import AMBytes
internal import AMModel
package import AMText

/// The file of `--web.config.file`: TLS, users, headers and limits of the HTTP server.
package struct WebConfiguration: Sendable, Hashable {
    /// `tls_server_config`.
    package var tls = ServerTLSSettings()
    /// `http_server_config`.
    package var http = HTTP()
    /// Names of users with their bcrypt hashes. If there is any, every request must name a user.
    package var users: [String: Secret] = [:]
    /// `rate_limit`.
    package var rateLimit = RateLimit()

    /// `http_server_config`.
    package struct HTTP: Sendable, Hashable {
        /// Whether HTTP/2 is enabled.
        package var http2 = true
        /// Headers of every response.
        package var headers: [String: String] = [:]
    }

    /// `rate_limit`.
    package struct RateLimit: Sendable, Hashable {
        /// The time after which one more request is allowed. Zero means no limit.
        package var interval = GoDuration.zero
        /// How many allowed requests can accumulate.
        package var burst: Int64 = 0
    }

    /// The defaults of an empty file.
    package init() {}

    /// Reads a file. Called again for each request, as the file may change.
    /// - Throws: Alertmanager's error message.
    package init(path: String, files: FileAccess) throws(ConfigError) {
        try self.init(try files.bytes(of: path), directory: FilePath.directory(of: path))
    }

    /// Parses the contents of a file located in `directory`.
    /// Source: prometheus/exporter-toolkit web/tls_config.go getConfig.
    /// - Throws: Alertmanager's error message.
    package init(_ bytes: [UInt8], directory: String) throws(ConfigError) {
        let environment = DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil })
        self = try Self.section.read(bytes, onto: WebConfiguration(), environment: environment)
        try checkHeaders()
        tls.resolvePaths(in: directory)
    }

    private static let section = Section.bare(
        "web.Config", zero: WebConfiguration(),
        fields: [
            Field("tls_server_config", \.tls, ServerTLSSettings.section.type),
            Field("http_server_config", \.http, httpSection.type),
            Field("rate_limit", \.rateLimit, rateSection.type),
            Field("basic_auth_users", \.users, .map(.secret, named: "map[string]config.Secret").ofSecrets),
        ])

    private static let httpSection = Section.bare(
        "web.HTTPConfig", zero: HTTP(http2: false),
        fields: [Field("http2", \.http2, .bool), Field("headers", \.headers, .map(.string))])

    private static let rateSection = Section.bare(
        "web.RateLimiterConfig", zero: RateLimit(),
        fields: [Field("burst", \.burst, .int), Field("interval", \.interval, .goDuration)])

    /// Source: prometheus/exporter-toolkit web/handler.go validateHeaderConfig.
    private func checkHeaders() throws(ConfigError) {
        for (name, value) in http.headers.sorted(by: { $0.key < $1.key }) {
            guard let values = Self.allowedHeaders[name] else {
                throw ConfigError("HTTP header \(Quote.quote(name)) can not be configured")
            }
            if !values.isEmpty && !values.contains(value) {
                let list = values.map(Quote.quote).joined(separator: " ")
                throw ConfigError(
                    "invalid value for \(name). Expected one of: [\(list)], but got: \(Quote.quote(value))")
            }
        }
    }

    /// The headers that may be set, with their allowed values. An empty list allows any value.
    private static let allowedHeaders: [String: [String]] = [
        "Strict-Transport-Security": [], "X-Content-Type-Options": ["nosniff"],
        "X-Frame-Options": ["deny", "sameorigin"], "X-XSS-Protection": [], "Content-Security-Policy": [],
    ]

    /// Rejects users whose hash is not a bcrypt hash. It is called once, at startup.
    /// Source: golang.org/x/crypto/bcrypt Cost.
    package func checkUsers() throws(ConfigError) {
        for (_, hash) in users.sorted(by: { $0.key < $1.key }) {
            do { try Bcrypt.cost(ofHash: hash.revealed) } catch { throw ConfigError(error.text) }
        }
    }
}
