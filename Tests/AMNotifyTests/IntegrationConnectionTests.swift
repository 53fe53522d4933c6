import AMConfig
import AMMessages
import AMNotify
import Testing

/// Each integration gives its `http_config`, or else the one in `global`, to the HTTP client with each request.
/// `ConnectionSettingTests` in AMServerTests follows each setting from there to the wire.
@Suite struct IntegrationConnectionTests {
    private struct Row: Sendable {
        var keys: String
        var isLogin: Bool = false
        /// Sets the expected options. `directory` is the prefix of relative paths.
        var expect: @Sendable (_ options: inout HTTPClientOptions, _ directory: String) -> Void
    }

    private static let proxy: String = "proxy_url: 'http://proxy:3128'"
    private static let rows: [Row] = [
        Row(keys: "basic_auth: {username: me, password_file: password}", isLogin: true) {
            $0.authorization = .basic(username: .inline("me"), password: .file($1 + "password"))
        },
        Row(keys: "authorization: {type: Token, credentials_file: token}", isLogin: true) {
            $0.authorization = .credentials(type: "Token", .file($1 + "token"))
        },
        Row(keys: "bearer_token: token", isLogin: true) { options, _ in
            options.authorization = .credentials(type: "Bearer", .inline("token"))
        },
        Row(keys: "bearer_token_file: token", isLogin: true) {
            $0.authorization = .credentials(type: "Bearer", .file($1 + "token"))
        },
        Row(
            keys: "oauth2: {client_id: me, client_secret_file: secret, token_url: 'http://far/'}",
            isLogin: true
        ) {
            let grant: OAuth2Options.Grant = .clientCredentials(secret: .file($1 + "secret"))
            $0.authorization = .oauth2(OAuth2Options(clientID: "me", grant: grant, tokenURL: "http://far/"))
        },
        Row(keys: "tls_config: {ca: '-----BEGIN CERTIFICATE-----', cert_file: cert, key_file: key}") {
            $0.tls.ca = .inline("-----BEGIN CERTIFICATE-----")
            $0.tls.certificate = .file($1 + "cert")
            $0.tls.key = .file($1 + "key")
        },
        Row(keys: "follow_redirects: false") { options, _ in options.followRedirects = false },
        Row(keys: "enable_http2: false") { options, _ in options.enableHTTP2 = false },
        Row(keys: "proxy_from_environment: true") { options, _ in options.proxy = .environment },
        Row(keys: "\(proxy), no_proxy: near, proxy_connect_header: {X-Key: [key]}") { options, _ in
            options.proxy = .url("http://proxy:3128", noProxy: "near")
            options.proxyConnectHeaders = [HTTPHeaderSetting(name: "X-Key", values: [.inline("key")])]
        },
        Row(keys: "http_headers: {X-Key: {files: [key]}}") {
            $0.headers = [HTTPHeaderSetting(name: "X-Key", values: [.file($1 + "key")])]
        },
    ]

    /// These send a token of their own in place of a login from `http_config`.
    private static let kindsWithOwnLogin: Set<String> = ["incidentio", "matrix", "twilio"]

    @Test func `the table has each key of http_config`() {
        let keys: [String] = HTTPClientSettings.section.fields.map(\.key)
        #expect(keys.filter { key in !Self.rows.contains { $0.keys.contains(key + ":") } } == [])
    }

    @Test(arguments: [false, true])
    func `each request of each integration has each connection setting`(isGlobal: Bool) async throws {
        // The longer entries also assume a role at AWS, and update an alert at Opsgenie.
        let entries: [SampleEntry] =
            try SampleEntry.examplesWithFiles().filter { $0.kind != "email" }
            + FailingServices.longerEntries().filter { ["sns", "opsgenie"].contains($0.kind) }
        for entry in entries {
            // Webex requires `authorization` in its own `http_config`, so it never inherits one.
            let isWebex: Bool = entry.kind == "webex"
            if isWebex && isGlobal { continue }
            let hasOwnLogin: Bool = isWebex || Self.kindsWithOwnLogin.contains(entry.kind)
            // As in Alertmanager, incident.io's own paths stay relative to the working directory.
            let directory: String = entry.kind == "incidentio" && !isGlobal ? "" : "/"
            for row in Self.rows where !(row.isLogin && hasOwnLogin) {
                let keys: String =
                    "http_config: {\(row.keys)\(isWebex ? ", authorization: {credentials: t}" : "")}"
                let configured: SampleEntry = try isGlobal ? entry.inheriting(keys) : entry.setting(keys)
                let requests: [OutgoingRequest] = try await FailingServices.Flow(configured).run().requests
                #expect(!requests.isEmpty, "\(configured)")
                for request in requests {
                    var expected: HTTPClientOptions = HTTPClientOptions()
                    row.expect(&expected, directory)
                    if hasOwnLogin { expected.authorization = request.options.authorization }
                    #expect(request.options == expected, "\(configured)")
                }
            }
        }
    }
}
