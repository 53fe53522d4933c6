import AMNotify
import AMSystem
import AMTesting
import AMText
import Glibc
import Testing

@testable import AMConfig
@testable import AMServer

/// Each key of `http_config` and of an email's connection changes what a whole server sends, also if no other key
/// is set. `IntegrationConnectionTests` in AMNotifyTests has each integration.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct ConnectionSettingTests {
    private struct Row {
        /// The keys of `http_config` or of the email. `global` has the latter with the prefix `smtp_`.
        var keys: [String]
        /// The webhook's URL, or nil for an email.
        var url: String?
        /// Lines of the transcripts of the notification, and of the request for its token.
        var sent: [String] = []
        var tokenRequest: [String] = []
        /// A part of the error, or nil if the notification arrives.
        var error: String?

        func configuration(for alert: String, isGlobal: Bool) -> String {
            let listed: String = keys.map { (isGlobal && url == nil ? "smtp_" : "") + $0 }
                .joined(separator: ", ")
            let settings: String = url == nil ? listed : "http_config: {\(listed)}"
            let own: String = isGlobal ? "" : ", " + settings
            let entry: String =
                url.map { "webhook_configs: [{url: '\($0)'\(own)}]" }
                ?? "email_configs: [{to: team@example.org, html: ''\(own)}]"
            return """
                global: {\(isGlobal ? settings : "")}
                route:
                  receiver: none
                  routes: [{receiver: a, matchers: [alertname=\(alert)], group_by: [alertname], group_wait: 0s}]
                receivers: [{name: none}, {name: a, \(entry)}]
                """
        }
    }

    /// The rows, for the ports and files of a service.
    private struct Table {
        let service: WireService

        private var directory: String { service.directory.path }
        private var host: String { "127.0.0.1:\(service.ports.http)" }
        /// Loopback addresses bypass a proxy if there is a `no_proxy`, and always one from the environment. This
        /// address is not one of them, but Linux connects it to 127.0.0.1.
        private var farHost: String { "0.0.0.0:\(service.ports.http)" }
        private var trust: String { "ca_file: \(directory)/server.pem" }
        var proxy: String { "http://\(host)" }

        var rows: [Row] { logins + headers + tls + proxies + tokens + mail }

        private func inline(_ file: String) -> String { Quote.quote(service.text(file)) }

        private func webhook(_ keys: String, to url: String? = nil, _ sent: String...) -> Row {
            Row(keys: [keys], url: url ?? "http://\(host)/hook", sent: sent)
        }

        private var logins: [Row] {
            [
                ("basic_auth: {username: me, password: inline}", "Basic me:inline"),
                ("basic_auth: {username_file: secret, password_file: secret}", "Basic in-file:in-file"),
                ("authorization: {type: Token, credentials: inline}", "Token inline"),
                ("authorization: {credentials_file: secret}", "Bearer in-file"),
                ("bearer_token: inline", "Bearer inline"), ("bearer_token_file: secret", "Bearer in-file"),
            ].map { webhook($0, "Authorization: " + $1) }
        }

        private var headers: [Row] {
            let (moved, secure) = ("http://\(host)/moved", "https://\(host)/hook")
            return [
                webhook("http_headers: {X-Key: {values: [plain]}}", "X-Key: plain"),
                webhook("http_headers: {X-Key: {secrets: [inline]}}", "X-Key: inline"),
                webhook("http_headers: {X-Key: {files: [secret]}}", "X-Key: in-file"),
                webhook("", to: moved, "POST /hook HTTP/1.1"),
                Row(keys: ["follow_redirects: false"], url: moved, error: "unexpected status code 307"),
                webhook("tls_config: {\(trust)}", to: secure, "TLS offers HTTP/2: true"),
                webhook(
                    "tls_config: {\(trust)}, enable_http2: false", to: secure, "TLS offers HTTP/2: false"),
            ]
        }

        /// Each `tls_config` runs for a webhook, a token endpoint, STARTTLS and implicit TLS.
        private var tls: [Row] {
            let client: String = "cert_file: \(directory)/client.pem, key_file: \(directory)/client.key"
            let inlineClient: String = "cert: \(inline("client.pem")), key: \(inline("client.key"))"
            let settings: [(keys: String, line: String?)] = [
                ("", nil), ("ca_file: \(directory)/client.pem", nil), (trust, "TLS offers only 1.3: false"),
                ("ca: \(inline("server.pem"))", "TLS version: tlsv13"),
                ("insecure_skip_verify: true", "TLS version: tlsv13"),
                ("\(trust), \(client)", "TLS client certificate"),
                ("\(trust), \(inlineClient)", "TLS client certificate"),
                ("\(trust), server_name: server.example", "TLS server name: server.example"),
                ("\(trust), min_version: TLS13", "TLS offers only 1.3: true"),
                ("\(trust), max_version: TLS12", "TLS version: tlsv12"),
            ]
            return settings.flatMap { keys, line -> [Row] in
                let (key, lines) = ("tls_config: {\(keys)}", line.map { [$0] } ?? [])
                var rows: [Row] = [
                    Row(keys: [key], url: "https://\(host)/hook", sent: lines),
                    token(key, at: "https://\(host)", lines), email([key], lines + ["STARTTLS"]),
                    email([key, "force_implicit_tls: true"], port: service.ports.smtps, lines),
                ]
                for index in rows.indices where line == nil { rows[index].error = "certificate" }
                return rows
            }
        }

        /// Each setting runs for a webhook and for a token endpoint.
        private var proxies: [Row] {
            let (url, far) = ("proxy_url: '\(proxy)'", "http://\(farHost)")
            var settings: [(keys: String, origin: String, isProxied: Bool)] = [
                ("", far, false), (url, far, true), ("proxy_from_environment: true", far, true),
                ("\(url), no_proxy: 0.0.0.0", far, false), ("\(url), no_proxy: 0.0.0.0/32", far, false),
                ("\(url), no_proxy: 0.0.0.1/32", far, true),
            ]
            if let origin = service.ipv6Port.map({ "http://[::]:\($0)" }) {
                settings += [
                    ("\(url), no_proxy: '::/128'", origin, false),
                    ("\(url), no_proxy: '::2/128'", origin, true),
                ]
            }
            let tunnel: String = "\(url), proxy_connect_header: {X-Key: [inline]}, tls_config: {\(trust)}"
            return settings.flatMap { keys, origin, isProxied -> [Row] in
                let start: String = "POST " + (isProxied ? origin : "")
                return [
                    webhook(keys, to: origin + "/hook", start + "/hook HTTP/1.1"),
                    token(keys, at: origin, [start + "/token HTTP/1.1"]),
                ]
            } + [
                webhook(tunnel, to: "https://\(host)/hook", "proxy: X-Key: inline"),
                token(tunnel, at: "https://\(host)", ["proxy: X-Key: inline"]),
            ]
        }

        private func oauth2(_ keys: String, at origin: String? = nil) -> String {
            "{client_id: me, token_url: '\(origin ?? "http://" + host)/token', \(keys)}"
        }

        private func token(_ keys: String, at origin: String? = nil, _ request: [String]) -> Row {
            var row: Row = webhook("oauth2: " + oauth2(keys, at: origin), "Authorization: Bearer issued")
            row.tokenRequest = request
            return row
        }

        /// Each setting runs for a webhook and for XOAUTH2.
        private var tokens: [Row] {
            let grant: String = "grant_type: '\(OAuth2Settings.jwtBearer)'"
            let signed: String = "\(grant), client_certificate_key_file: \(directory)/signing.key"
            let settings: [(keys: String, line: String)] = [
                ("client_secret: inline", "Authorization: Basic me:inline"),
                ("client_secret_file: secret", "Authorization: Basic me:in-file"),
                ("scopes: [read, send]", "scope=read send"), ("endpoint_params: {tenant: t}", "tenant=t"),
                (signed, "grant_type=" + OAuth2Settings.jwtBearer),
                ("\(grant), client_certificate_key: \(inline("signing.key"))", #""sub":"me""#),
                ("\(signed), client_certificate_key_id: first", #""kid":"first""#),
                ("\(signed), signature_algorithm: RS512", #""alg":"RS512""#),
                ("\(signed), iss: issuer", #""iss":"issuer""#), ("\(signed), audience: all", #""aud":"all""#),
                ("\(signed), claims: {tenant: t}", #""tenant":"t""#),
            ]
            return settings.flatMap { keys, line -> [Row] in
                var login: Row = email(
                    ["require_tls: false", "auth_username: me", "auth_xoauth2: " + oauth2(keys)],
                    ["login: user=me\u{1}auth=Bearer issued\u{1}\u{1}"])
                login.tokenRequest = [line]
                return [token(keys, [line]), login]
            }
        }

        private func email(_ keys: [String], port: Int? = nil, _ sent: [String]) -> Row {
            let server: String = "smarthost: '127.0.0.1:\(port ?? service.ports.smtp)'"
            return Row(keys: [server, "from: am@example.org"] + keys, sent: sent)
        }

        private var mail: [Row] {
            let user: String = "auth_username: me"
            // CRAM-MD5 sends the HMAC-MD5 of `challenge`.
            let settings: [(keys: [String], line: String)] = [
                ([], "MAIL FROM:<am@example.org>"), (["hello: am.example"], "EHLO am.example"),
                ([user, "auth_password: inline"], "login: \0me\0inline"),
                ([user, "auth_password_file: \(directory)/secret"], "login: \0me\0in-file"),
                ([user, "auth_password: inline", "auth_identity: team"], "login: team\0me\0inline"),
                ([user, "auth_secret: inline"], "login: me e6d2c919bfdca42280f9aad43996c4ce"),
                (
                    [user, "auth_secret_file: \(directory)/secret"],
                    "login: me d500de39c194af06ee7501b557c7d65b"
                ),
            ]
            return settings.map { email(["require_tls: false"] + $0.keys, [$0.line]) }
        }
    }

    /// The keys that the table must have. The server rejects those with `_ref`.
    private static var keys: [String] {
        let sections: [[String]] = [
            HTTPClientSettings.section.fields.map(\.key), BasicAuthSettings.section.fields.map(\.key),
            AuthorizationSettings.section.fields.map(\.key), TLSClientSettings.section.fields.map(\.key),
            OAuth2Settings.section.fields.map(\.key), HeaderSettings.section.fields.map(\.key),
            EmailSection.globalFields.map { String($0.key.trimmingPrefix("smtp_")) },
        ]
        return sections.joined().filter { !$0.hasSuffix("_ref") }
    }

    /// Starts a server with a proxy in its environment.
    private static func start(proxy: String, in directory: TestDirectory) throws -> TestNode {
        let variables: [String: String] = ["HTTP_PROXY": proxy, "NO_PROXY": "other.example"]
        let before: [(String, String?)] = variables.keys.map { ($0, ProcessEnvironment.variable($0)) }
        defer { for (name, value) in before { _ = value.map { setenv(name, $0, 1) } ?? unsetenv(name) } }
        for (name, value) in variables { setenv(name, value, 1) }
        return try TestNode(
            "route: {receiver: a}\nreceivers: [{name: a}]", ["--history.retention=0s"], in: directory)
    }

    @Test(arguments: [false, true])
    func `each connection setting reaches the wire`(isGlobal: Bool) async throws {
        let service: WireService = try WireService()
        defer { service.stop() }
        service.directory.write("secret", "in-file\n")
        let table: Table = Table(service: service)
        let rows: [Row] = table.rows
        let words: Set<Substring> = Set(rows.flatMap(\.keys).flatMap { $0.split { " {,".contains($0) } })
        #expect(Self.keys.filter { !words.contains("\($0):") } == [], "Add a row for each new key.")

        let node: TestNode = try Self.start(proxy: table.proxy, in: service.directory)
        defer { node.server.stop() }
        for (index, row) in rows.enumerated() {
            let alert: String = "Row\(index)Alert"
            let configuration: String = row.configuration(for: alert, isGlobal: isGlobal)
            node.directory.write("alertmanager.yml", configuration)
            let reload: TestNode.Response = try await node.send("POST", "/-/reload")
            try #require(reload.status == 200, "\(reload.text)\n\(configuration)")
            service.received.withLock { $0.tokenRequests = [] }
            switch try await service.deliver(alert, by: node) {
            case .failed(let line):
                #expect(row.error.map { line.contains($0) } == true, "\(line)\n\(configuration)")
            case .arrived(let transcript):
                let request: [String] = service.received.withLock { $0.tokenRequests.last ?? [] }
                let missing: [String] =
                    row.sent.filter { !transcript.contains($0) }
                    + row.tokenRequest.filter { !request.contains($0) }
                #expect(row.error == nil, "\(configuration)")
                #expect(missing == [], "\(configuration)\n\(request + transcript)")
            }
        }
    }
}
