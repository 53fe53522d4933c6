import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMText
import Testing

/// The error texts of rejected configurations do not quote secrets.
@Suite struct SecretRejectionTests {
    /// Invalid URLs with a secret in the part that the error is about.
    private static let broken = [
        "MARK-token", "MARK-token:rest", "mark://x/MARK", "http://far:MARK/x", "http://fa r/MARK",
        "http://far/MARK%zz", "http://me:MARK/x@far/", "http://me:MARK%zz@far/", "http://[MARK/x",
        "http:///MARK", "ftp://far/MARK", "http://far/MARK{{", "http://far/{{ \"MARK",
    ]

    private static func rejection(_ kind: String, _ settings: String) -> String? {
        do {
            _ = try SecretEchoTests.load(kind, settings)
            return nil
        } catch {
            return "\(error)"
        }
    }

    @Test func `the refusal of a secret URL does not quote it`() {
        let keys = [
            ("discord", "webhook_url"), ("mattermost", "webhook_url"), ("msteams", "webhook_url"),
            ("msteamsv2", "webhook_url"), ("slack", "api_url"), ("webhook", "url"),
        ]
        var count = 0
        var leaks: [String] = []
        for (kind, key) in keys {
            for address in Self.broken {
                let quoted = address.replacing("'", with: "''")
                guard let text = Self.rejection(kind, "\(key): '\(quoted)'") else { continue }
                count += 1
                if text.uppercased().contains("MARK") { leaks.append("\(kind) \(address): \(text)") }
            }
        }
        #expect(leaks == [])
        #expect(count > 60)
        #expect(
            Self.rejection("slack", "api_url: 'ftp://far/MARK'") == "unsupported scheme \"ftp\" for URL")
        #expect(
            Self.rejection("webhook", "url: 'http://far/%zz'")
                == "invalid URL: parse \"<secret>\": invalid URL escape \"%zz\"")
        #expect(
            Self.rejection("webhook", "url: 'http://far/{{ token }}'")
                == "invalid template syntax: template: :1: function \"token\" not defined")
    }

    @Test func `the refusal of a URL that is shown does not quote its password`() {
        let keys = [
            ("opsgenie", "api_key: k, api_url"), ("webhook", "url: 'http://far/', http_config: {proxy_url"),
        ]
        let leaks = keys.flatMap { kind, key in
            [
                "http://me:MARK/x@far/", "http://me:MARK%zz@far/", "http://me:MARK@fa r/",
                "me:MARK@far:1", "http://me:MARK#@far:x/", "1:MARK@far",
            ].compactMap { address -> String? in
                let text = Self.rejection(kind, "\(key): '\(address)'" + (kind == "webhook" ? "}" : ""))
                return text?.contains("MARK") == true ? "\(address): \(text ?? "")" : nil
            }
        }
        #expect(leaks == [])
    }

    @Test func `the refusal of a secret in place of its section does not quote it`() {
        let sections = [
            "basic_auth", "authorization", "oauth2", "tls_config", "proxy_connect_header", "http_headers",
        ]
        let texts = sections.map { section in
            Self.rejection("webhook", "url: 'http://far/', http_config: {\(section): MARK-1}")
        }
        #expect(texts.allSatisfy { $0?.contains("cannot unmarshal !!str `<secret>` into ") == true })
        #expect(texts.filter { $0?.contains("MARK") != false } == [])
    }

    @Test func `an error text keeps its words if a password is one of them`() {
        let secrets = "username: me, password: password, password_file: x"
        #expect(
            Self.rejection("webhook", "url: 'http://far/', http_config: {basic_auth: {\(secrets)}}")
                == "at most one of basic_auth password, password_file & password_ref must be configured")
    }

    @Test func `the proxy of the receiver is the fallback of a token endpoint without its own`() throws {
        let token = "client_id: me, token_url: 'http://far/t'"
        let table: [(String, HTTPClientOptions.Proxy)] = [
            ("proxy_url: 'http://p:1', no_proxy: x, oauth2: {\(token)}", .url("http://p:1", noProxy: "x")),
            ("proxy_from_environment: true, oauth2: {\(token)}", .environment),
            (
                "proxy_url: 'http://p:1', oauth2: {\(token), proxy_url: 'http://q:2'}",
                .url("http://q:2", noProxy: "")
            ),
            ("proxy_url: 'http://p:1', oauth2: {\(token), proxy_url: ''}", .none),
            ("oauth2: {\(token)}", .none),
        ]
        let environment = DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil })
        let files = FileAccess(
            read: { (_) throws(FileAccess.Failure) in [] }, glob: { (_) throws(FileAccess.Failure) in [] })
        for (text, expected) in table {
            let settings = try HTTPClientSettings.section.read(
                Array("{\(text)}".utf8), environment: environment)
            guard case .oauth2(let tokens) = try HTTPClientOptions(settings, files).authorization else {
                Issue.record("no tokens: \(text)")
                return
            }
            let isInherited: Bool = expected != .none && !text.contains("q:2")
            #expect(tokens.proxy == (isInherited ? HTTPClientOptions.Proxy.none : expected))
            #expect(tokens.fallbackProxy?.proxy == (isInherited ? expected : nil))
        }
    }
}
