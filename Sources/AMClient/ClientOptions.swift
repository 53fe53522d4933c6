package import AMBytes

/// How to connect to a server.
public struct ClientOptions: Sendable {
    /// The longest time for one request. Unit: milliseconds; 0: no limit.
    public var timeoutMilliseconds = 30_000
    /// A token, such as one of `amtool token`, sent as `Authorization: Bearer …`; empty: none.
    public var bearerToken = ""
    /// A PEM file with the authorities to trust instead of the system's; empty: the system's.
    public var authorityFile = ""
    /// Whether to skip the verification of the server's certificate.
    public var trustsAnyCertificate = false
    /// The process's variables, for HTTP_PROXY, HTTPS_PROXY and NO_PROXY.
    public var environment: [String: String] = [:]

    /// All options of `http_config`. They replace those above.
    package var http: HTTPClientOptions?

    public init() {}

    /// The options for the HTTP client.
    var resolved: HTTPClientOptions {
        if let http { return http }
        var options = HTTPClientOptions()
        options.proxy = .environment
        if !bearerToken.isEmpty {
            options.authorization = .credentials(type: "Bearer", .inline(bearerToken))
        }
        if !authorityFile.isEmpty { options.tls.ca = .file(authorityFile) }
        options.tls.insecureSkipVerify = trustsAnyCertificate
        return options
    }
}
