package import AMMessages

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
    /// A PEM file with a client certificate. It needs `keyFile`. May be empty.
    public var certificateFile: String = ""
    /// A PEM file with the key of `certificateFile`. Both are read again for each request.
    public var keyFile: String = ""
    /// The environment variables, for HTTP_PROXY, HTTPS_PROXY, NO_PROXY, SSL_CERT_FILE and SSL_CERT_DIR. Those
    /// of the process are not read.
    public var environment: [String: String] = [:]

    /// All options of `http_config`. They replace those above.
    package var http: HTTPClientOptions?

    public init() {}

    /// The timeout, limited to 24 days so that a deadline cannot overflow.
    var limitedTimeout: Int { min(max(timeoutMilliseconds, 0), Int(Int32.max)) }

    /// The options for the HTTP client.
    func resolved() throws(ClientError) -> HTTPClientOptions {
        if let http { return http }
        guard certificateFile.isEmpty == keyFile.isEmpty else {
            throw ClientError(.setup, "a client certificate needs both certificateFile and keyFile")
        }
        var options = HTTPClientOptions()
        options.proxy = .environment
        if !bearerToken.isEmpty {
            options.authorization = .credentials(type: "Bearer", .inline(bearerToken))
        }
        if !authorityFile.isEmpty { options.tls.ca = .file(authorityFile) }
        if !certificateFile.isEmpty {
            options.tls.certificate = .file(certificateFile)
            options.tls.key = .file(keyFile)
        }
        options.tls.insecureSkipVerify = trustsAnyCertificate
        return options
    }
}
