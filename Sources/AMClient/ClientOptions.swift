package import AMBytes

/// How to connect to a server.
public struct ClientOptions: Sendable {
    /// The timeout of one request, in milliseconds. 0 means no limit.
    public var timeoutMilliseconds = 30_000
    /// A token, such as one created by `amtool token`, to send as `Authorization: Bearer …`. May be empty.
    public var bearerToken = ""
    /// A PEM file with the CA certificates to trust. If empty, the system's CA certificates are used.
    public var authorityFile = ""
    /// Whether to skip the verification of the server's certificate.
    public var trustsAnyCertificate = false
    /// The environment variables, for HTTP_PROXY, HTTPS_PROXY and NO_PROXY.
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
