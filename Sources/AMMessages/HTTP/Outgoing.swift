package import AMBytes

/// How to reach a server: the settings of `http_config` as plain values for the HTTP client. Files are read
/// again for each request, so that a rotated secret or certificate takes effect at once.
package struct HTTPClientOptions: Sendable, Hashable {
    /// A secret, given inline or in a file.
    package enum Secret: Sendable, Hashable {
        case inline(String)
        /// The path of a file with the secret; surrounding whitespace is removed.
        case file(String)
    }
    /// PEM text, given inline or in a file.
    package enum PEM: Sendable, Hashable {
        case inline(String)
        case file(String)
    }
    package struct TLS: Sendable, Hashable {
        /// The certificate authorities to trust instead of the system's.
        package var ca: PEM?
        package var certificate: PEM?
        package var key: PEM?
        /// The name to check the server's certificate against and to send as SNI; empty for the host of the
        /// URL.
        package var serverName = ""
        /// Whether to skip the check of the server's certificate.
        package var insecureSkipVerify = false
        /// The minimum and maximum version, `TLS10` … `TLS13`. Empty for the library's default (TLS 1.2 and
        /// up).
        package var minVersion = ""
        package var maxVersion = ""
        package init() {}
    }
    package enum Authorization: Sendable, Hashable {
        case none
        case basic(username: Secret, password: Secret?)
        /// Sends the header `Authorization: <type> <credentials>`.
        case credentials(type: String, Secret?)
        /// Tokens that are fetched from a token endpoint.
        indirect case oauth2(OAuth2Options)
    }
    package enum Proxy: Sendable, Hashable {
        /// No proxy, even if the environment names one.
        case none
        /// The proxy at this URL, except for the hosts in `noProxy`. That list follows Go's `no_proxy` rules:
        /// names with their subdomains, IP addresses, CIDR ranges, ports and `*`.
        case url(String, noProxy: String)
        /// `HTTP_PROXY`, `HTTPS_PROXY` and `NO_PROXY` of the environment, with Go's rules.
        case environment
    }

    @Indirect package var tls = TLS()
    @Indirect package var authorization = Authorization.none
    @Indirect package var proxy = Proxy.none
    /// Headers for the CONNECT request to the proxy.
    package var proxyConnectHeaders: [HTTPHeaderSetting] = []
    /// Extra headers of each request (`http_headers`).
    package var headers: [HTTPHeaderSetting] = []
    package var followRedirects = true
    package var enableHTTP2 = true
    /// For gRPC: HTTP/2 is used even without TLS, and trailers are returned among the headers.
    package var requiresHTTP2 = false
    /// The path of a Unix socket to connect to instead of the URL's host. Empty if there is none.
    package var unixSocket = ""

    /// The defaults of `http_config`.
    package init() {}
}

/// One header of `http_headers` or `proxy_connect_header`.
package struct HTTPHeaderSetting: Sendable, Hashable {
    package var name: String
    /// The header's values, in this order: inline values, secrets, files.
    package var values: [HTTPClientOptions.Secret]
    package init(name: String, values: [HTTPClientOptions.Secret]) {
        self.name = name
        self.values = values
    }
}

/// One request that the HTTP client sends.
package struct OutgoingRequest: Sendable {
    package var method: String
    package var url: String
    package var headers: HTTPFields
    package var body: [UInt8]
    @Indirect package var options: HTTPClientOptions
    /// The timeout for the request and its response, or 0 if the request sets none.
    package var timeoutMilliseconds: Int
    /// The maximum number of bytes kept of the response body. The client discards the rest, and stops reading
    /// if the rest is very long.
    package var keptBodyLimit: Int
    /// The value of the `dialer_name` label in the connection metrics, usually the kind of integration, such
    /// as `slack`. If empty, the request's connections are not counted.
    package var dialer = ""
    /// Who sends the request, usually one integration of one receiver. The client limits its concurrent
    /// requests and shares them fairly among these names, so that one hanging service does not delay the
    /// others.
    package var owner = ""

    package init(
        method: String, url: String, headers: HTTPFields = HTTPFields(), body: [UInt8] = [],
        options: HTTPClientOptions = HTTPClientOptions(), timeoutMilliseconds: Int = 0,
        keptBodyLimit: Int = 65_536
    ) {
        self.method = method
        self.url = url
        self.headers = headers
        self.body = body
        self.options = options
        self.timeoutMilliseconds = timeoutMilliseconds
        self.keptBodyLimit = keptBodyLimit
    }
}

/// The response to an `OutgoingRequest`.
package struct IncomingResponse: Sendable {
    package var status: Int
    package var headers: HTTPFields
    package var body: [UInt8]
    /// Why the body is incomplete: the connection broke or timed out while the body was read. `body` has the
    /// bytes received until then. A body that was only truncated to `keptBodyLimit` is not a failure.
    package var bodyFailure: TransportFailure?
    /// Whether a redirect turned the request into a GET and dropped its body, so that this is the response to
    /// the GET.
    package var followsDroppedBody = false
    /// If a redirect turned another method into a GET: the URL that responded, without user and query.
    package var urlOfGET: String?
    package init(
        status: Int, headers: HTTPFields = HTTPFields(), body: [UInt8] = [],
        bodyFailure: TransportFailure? = nil
    ) {
        self.status = status
        self.headers = headers
        self.body = body
        self.bodyFailure = bodyFailure
    }
}

/// Why there is no response.
package struct TransportFailure: Error, Sendable, Equatable {
    /// The kinds that callers distinguish.
    package enum Kind: Sendable, Equatable {
        case timeout
        /// The request was cancelled (shutdown, reload).
        case cancelled
        /// The URL, a file, a certificate or an option cannot be used. A retry does not help.
        case setup
        /// The name could not be resolved, the connection was refused, reset or broken, or TLS failed.
        case connection
        /// A busy mail server has reset the connection before its greeting, so it can be dialed again.
        case forgotten
    }
    package var kind: Kind
    /// Whether the request was not sent, because no OAuth 2.0 token could be fetched for it.
    package var lacksToken = false
    /// The message for the log. It has the same form as Alertmanager's, such as `Post "URL": dial tcp …:
    /// connect: connection refused`. Never contains a password or a key.
    package var text: String
    /// The operation on the URL as Go names it: `Post`, `Get`, `parse`; empty if the failure has no URL.
    package var operation: String
    /// The text after the URL, e.g. `dial tcp 127.0.0.1:1: connect: connection refused`.
    package var cause: String
    /// Whether `cause` quotes a part of the URL.
    package var quotesURL = false

    /// The message to use if the whole URL is secret: `Post "<redacted>": CAUSE`.
    package var redactedText: String {
        var redacted = cause
        if quotesURL, let open = redacted.firstIndex(of: "\""), let close = redacted.lastIndex(of: "\""),
            open < close
        {
            redacted.replaceSubrange(open...close, with: "\"<redacted>\"")
        }
        return operation.isEmpty ? redacted : "\(operation) \"<redacted>\": \(redacted)"
    }

    /// Creates a failure without a URL.
    package init(_ kind: Kind, _ text: String) {
        self.kind = kind
        self.text = text
        self.operation = ""
        self.cause = text
    }

    /// Creates a failure of an operation on a URL, from which the caller has removed the password.
    package init(_ kind: Kind, operation: String, url: String, cause: String) {
        self.kind = kind
        self.text = "\(operation) \"\(url)\": \(cause)"
        self.operation = operation
        self.cause = cause
    }
}
