package import AMBytes
import AMText

/// `http_config`: how an HTTP client connects to its server.
package struct HTTPClientSettings: Sendable, Hashable {
    /// The user name and password for basic authentication.
    @Indirect package var basicAuth: BasicAuthSettings?
    /// The `Authorization` header. `bearer_token` and `bearer_token_file` also set this header.
    @Indirect package var authorization: AuthorizationSettings?
    /// The OAuth 2.0 settings for fetching access tokens.
    @Indirect package var oauth2: OAuth2Settings?
    /// A bearer token, which becomes `authorization`. Deprecated: use `authorization`.
    package var bearerToken = Secret()
    /// A file that contains a bearer token, which becomes `authorization`. Deprecated: use `authorization`.
    package var bearerTokenFile = ""
    /// The TLS settings.
    @Indirect package var tls = TLSClientSettings()
    /// Whether to follow redirects.
    package var followRedirects: Bool
    /// Whether to use HTTP/2 if the server supports it.
    package var enableHTTP2: Bool
    /// Which proxy is used.
    @Indirect package var proxy = ProxySettings()
    /// Additional headers of each request, by name.
    package var headers: [String: HeaderSettings]?

    /// The defaults of the section.
    package static let standard = HTTPClientSettings(followRedirects: true, enableHTTP2: true)

    /// The value that a YAML null decodes to: no field is set.
    static let zero = HTTPClientSettings(followRedirects: false, enableHTTP2: false)

    private init(followRedirects: Bool, enableHTTP2: Bool) {
        self.followRedirects = followRedirects
        self.enableHTTP2 = enableHTTP2
    }

    /// The settings of an integration: its own, or else the global ones, never a mixture of both.
    package static func inherited(
        _ own: HTTPClientSettings?, from global: HTTPClientSettings?
    ) -> HTTPClientSettings? {
        own ?? global
    }

    /// Resolves relative paths against the directory of the configuration file.
    package mutating func resolvePaths(in directory: String) {
        tls.resolvePaths(in: directory)
        if var basic = basicAuth {
            basic.usernameFile = FilePath.join(directory, basic.usernameFile)
            basic.passwordFile = FilePath.join(directory, basic.passwordFile)
            basicAuth = basic
        }
        if var own = authorization {
            own.credentialsFile = FilePath.join(directory, own.credentialsFile)
            authorization = own
        }
        oauth2?.resolvePaths(in: directory)
        headers = headers?.mapValues { header in
            var header = header
            header.files = header.files.map { FilePath.join(directory, $0) }
            return header
        }
    }
}

/// `basic_auth`.
package struct BasicAuthSettings: Sendable, Hashable {
    /// The user name.
    package var username = ""
    /// A file that contains the user name.
    package var usernameFile = ""
    /// A reference for a secret manager. Not supported: any value is rejected.
    package var usernameReference = ""
    /// The password.
    package var password = Secret()
    /// A file that contains the password.
    package var passwordFile = ""
    /// A reference for a secret manager. Not supported: any value is rejected.
    package var passwordReference = ""

    package init() {}
}

/// `authorization`.
package struct AuthorizationSettings: Sendable, Hashable {
    /// The authentication scheme. Default: `Bearer`.
    package var type = ""
    /// The credentials.
    package var credentials = Secret()
    /// A file that contains the credentials.
    package var credentialsFile = ""
    /// A reference for a secret manager. Not supported: any value is rejected.
    package var credentialsReference = ""

    package init() {}
}

/// `tls_config`.
package struct TLSClientSettings: Sendable, Hashable {
    /// The CA certificates to trust, in PEM. Default: the system's CAs.
    package var ca = ""
    /// The client certificate, in PEM.
    package var certificate = ""
    /// The private key of the client certificate, in PEM.
    package var key = Secret()
    /// A file that contains the CA certificates.
    package var caFile = ""
    /// A file that contains the client certificate.
    package var certificateFile = ""
    /// A file that contains the private key.
    package var keyFile = ""
    /// A reference for a secret manager. Not supported: any value is rejected.
    package var caReference = ""
    /// A reference for a secret manager. Not supported: any value is rejected.
    package var certificateReference = ""
    /// A reference for a secret manager. Not supported: any value is rejected.
    package var keyReference = ""
    /// The name that the server's certificate must have. Default: the host of the URL.
    package var serverName = ""
    /// Whether to skip verification of the server's certificate.
    package var insecureSkipVerify = false
    /// The minimum TLS version, `TLS10` to `TLS13`. Default: `TLS12`.
    package var minVersion = ""
    /// The maximum TLS version, `TLS10` to `TLS13`. Default: `TLS13`.
    package var maxVersion = ""

    package init() {}

    /// Resolves relative paths against the directory of the configuration file.
    package mutating func resolvePaths(in directory: String) {
        caFile = FilePath.join(directory, caFile)
        certificateFile = FilePath.join(directory, certificateFile)
        keyFile = FilePath.join(directory, keyFile)
    }
}

/// The proxy's part of `http_config` and of `oauth2`.
package struct ProxySettings: Sendable, Hashable {
    /// The URL of a proxy.
    package var url: ProxyURL?
    /// Hosts that are reached without the proxy, separated by commas.
    package var noProxy = ""
    /// Whether the environment (`HTTP_PROXY`, `HTTPS_PROXY`, `NO_PROXY`) selects the proxy.
    package var fromEnvironment = false
    /// Headers of CONNECT requests to the proxy.
    package var connectHeaders: [String: [Secret]] = [:]

    package init() {}
}

/// One header of `http_headers`: all of its values.
package struct HeaderSettings: Sendable, Hashable {
    /// Values of the header.
    package var values: [String] = []
    /// Values that are never shown.
    package var secrets: [Secret] = []
    /// Files that contain values.
    package var files: [String] = []

    package init() {}
}

/// `oauth2`.
package struct OAuth2Settings: Sendable, Hashable {
    /// The client ID. Required.
    package var clientID = ""
    /// The client secret.
    package var clientSecret = Secret()
    /// A file that contains the client secret.
    package var clientSecretFile = ""
    /// A reference for a secret manager. Not supported: any value is rejected.
    package var clientSecretReference = ""
    /// The key ID in the header of the signed assertion.
    package var clientCertificateKeyID = ""
    /// The private key that signs the assertion, in PEM.
    package var clientCertificateKey = Secret()
    /// A file that contains the private key.
    package var clientCertificateKeyFile = ""
    /// A reference for a secret manager. Not supported: any value is rejected.
    package var clientCertificateKeyReference = ""
    /// `client_credentials` or `urn:ietf:params:oauth:grant-type:jwt-bearer`. Default: `client_credentials`.
    package var grantType = ""
    /// The algorithm of the assertion: `RS256`, `RS384` or `RS512`. Default: `RS256`.
    package var signatureAlgorithm = ""
    /// The issuer of the assertion. Default: the value of `client_id`.
    package var issuer = ""
    /// The audience of the assertion. Default: the value of `token_url`.
    package var audience = ""
    /// Additional claims of the assertion.
    package var claims: [String: YAMLValue] = [:]
    /// The scopes of the token.
    package var scopes: [String] = []
    /// The URL that issues tokens. Required.
    package var tokenURL = ""
    /// Additional parameters of the token request.
    package var endpointParameters: [String: String] = [:]
    /// The TLS settings of the token request.
    @Indirect package var tls = TLSClientSettings()
    @Indirect package var proxy = ProxySettings()

    /// The grant with a signed token in place of a client secret (RFC 7523).
    package static let jwtBearer = "urn:ietf:params:oauth:grant-type:jwt-bearer"

    /// Resolves relative paths against the directory of the configuration file.
    package mutating func resolvePaths(in directory: String) {
        clientSecretFile = FilePath.join(directory, clientSecretFile)
        tls.resolvePaths(in: directory)
    }

    package init() {}
}
