/// How to fetch OAuth 2 tokens: the settings of `oauth2` as plain values for the HTTP client.
/// Source: RFC 6749 §4.4, RFC 7523; prometheus/common config/http_config.go OAuth2.
package struct OAuth2Options: Sendable, Hashable {
    /// What the client presents to get a token.
    package enum Grant: Sendable, Hashable {
        /// A secret shared with the token endpoint; nil for none. Files are read again for each request, and
        /// a changed secret discards the token that was fetched with the previous one.
        case clientCredentials(secret: HTTPClientOptions.Secret?)
        /// A JWT (the "assertion") that the client signs with its private key.
        case jwtBearer(Assertion)
    }

    /// The signing key and the claims of the JWT. The timestamps and the token ID are added when it is
    /// signed.
    package struct Assertion: Sendable, Hashable {
        /// The private RSA key.
        package var key: HTTPClientOptions.PEM
        /// The ID of the key (`kid`); empty to leave it out.
        package var keyID: String
        /// `RS256`, `RS384` or `RS512`.
        package var algorithm: String
        /// The `iss` claim.
        package var issuer: String
        /// The `aud` claim; empty for the token endpoint's URL.
        package var audience: String
        /// Further claims. Sorted by name, with unique names.
        package var claims: [Claim]

        package init(
            key: HTTPClientOptions.PEM, keyID: String = "", algorithm: String = "RS256", issuer: String = "",
            audience: String = "", claims: [Claim] = []
        ) {
            self.key = key
            self.keyID = keyID
            self.algorithm = algorithm
            self.issuer = issuer
            self.audience = audience
            self.claims = claims
        }
    }

    package struct Claim: Sendable, Hashable {
        package var name: String
        /// The value as JSON.
        package var json: String
        package init(name: String, json: String) {
            self.name = name
            self.json = json
        }
    }

    /// An additional parameter of the token request.
    package struct Parameter: Sendable, Hashable {
        package var name: String
        package var value: String
        package init(name: String, value: String) {
            self.name = name
            self.value = value
        }
    }

    package var clientID: String
    package var grant: Grant
    package var tokenURL: String
    package var scopes: [String]
    /// Additional parameters of the token request. Sorted by name.
    package var parameters: [Parameter]
    /// How to reach the token endpoint. These settings are separate from those of the requests that need the
    /// token.
    package var tls: HTTPClientOptions.TLS
    package var proxy: HTTPClientOptions.Proxy
    package var proxyConnectHeaders: [HTTPHeaderSetting]
    /// The proxy of the requests that need the token, if `oauth2` names none. The client tries it only for an
    /// HTTPS endpoint that gives no response to a direct request.
    package var fallbackProxy: FallbackProxy?

    package struct FallbackProxy: Sendable, Hashable {
        package var proxy: HTTPClientOptions.Proxy
        package var connectHeaders: [HTTPHeaderSetting]

        package init(_ proxy: HTTPClientOptions.Proxy, connectHeaders: [HTTPHeaderSetting] = []) {
            self.proxy = proxy
            self.connectHeaders = connectHeaders
        }
    }

    package init(
        clientID: String, grant: Grant, tokenURL: String, scopes: [String] = [], parameters: [Parameter] = [],
        tls: HTTPClientOptions.TLS = .init(), proxy: HTTPClientOptions.Proxy = .none,
        proxyConnectHeaders: [HTTPHeaderSetting] = []
    ) {
        self.clientID = clientID
        self.grant = grant
        self.tokenURL = tokenURL
        self.scopes = scopes
        self.parameters = parameters
        self.tls = tls
        self.proxy = proxy
        self.proxyConnectHeaders = proxyConnectHeaders
    }
}
