import AMBytes
import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMText
import Synchronization
import Testing

/// The output of an attempt whose service repeats everything that it was sent: no secret may be in it.
@Suite struct SecretEchoTests {
    /// The example of each integration, and `otherSecrets`.
    static func entries() throws -> [SampleEntry] {
        try SampleEntry.examples() + otherSecrets.map { try SampleEntry($0.kind, "{\($0.settings)}") }
    }

    /// Secrets that the examples do not have, or have in another form. A secret has `MARK` in it.
    private static let otherSecrets: [(kind: String, settings: String)] = [
        (
            "email",
            """
            to: a@b, from: c@d, smarthost: 'far:25', auth_username: me, auth_password: MARK-password,
            auth_secret: MARK-secret, require_tls: false
            """
        ),
        ("incidentio", "url: 'http://far/x', alert_source_token: MARK-token"),
        (
            "jira",
            "api_url: 'http://me:MARK-password@far/', project: P, issue_type: T"
        ),
        ("msteamsv2", "webhook_url: 'http://far/x?sig=MARK-signature-of-flow'"),
        ("pagerduty", "url: 'http://far/', service_key: MARK-service-key"),
        ("rocketchat", "api_url: 'http://far/', channel: c, token_id: MARK-token-id, token: MARK-token"),
        ("slack", "app_url: 'http://far/', app_token: MARK-app-token, channel: c"),
        ("webhook", "url: 'http://me:MARK-password@far/MARK-in-the-long-path'"),
        ("dingtalk", "webhook_url: 'http://far/send?access_token=MARK-token', secret: MARK-secret"),
        ("wecom", "webhook_url: 'http://far/send?key=MARK-key'"),
        ("googlechat", "webhook_url: 'http://far/messages?key=MARK-key&token=MARK-token'"),
        ("webhook", "url: 'http://far/x', signing_secret: whsec_MARKMARK"),
    ]

    /// The ways in which a client authenticates, as `http_config`.
    private static let clients = [
        "{basic_auth: {username: me, password: MARK-password}}", "{bearer_token: MARK-bearer}",
        "{authorization: {type: Key, credentials: MARK-credentials}}",
        "{http_headers: {X-Api: {secrets: [MARK-header]}}}",
        "{authorization: {credentials_file: /token}}", "{http_headers: {X-Api: {files: [/token]}}}",
        "{proxy_url: 'http://me:MARK-password@proxy:1', proxy_connect_header: {X-P: [MARK-header]}}",
        """
        {oauth2: {client_id: me, client_secret: MARK-client, token_url: 'http://me:MARK-password@far/t',
        endpoint_params: {password: MARK-parameter}}}
        """,
    ]

    static func load(_ kind: String, _ settings: String) throws -> Configuration<any Integration> {
        let text = "route: {receiver: r}\nreceivers: [{name: r, \(kind)_configs: [{\(settings)}]}]\n"
        let environment = DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil })
        return try ConfigurationLoader(catalogue: .known, environment: environment)
            .load(Array(text.utf8), directory: "/")
    }

    /// Everything in a request, as a careless service might repeat it in a rejection.
    static func echo(_ request: OutgoingRequest) -> String {
        var text = "\(request.method) \(request.url)\n"
        for header in request.headers.all { text += "\(header.name): \(header.value)\n" }
        for header in request.options.headers + request.options.proxyConnectHeaders {
            for value in header.values { text += "\(header.name): \(plain(value))\n" }
        }
        switch request.options.authorization {
        case .basic(_, let password?):
            text += "Authorization: Basic \(Base64.standard.encode(Array("me:\(plain(password))".utf8)))\n"
        case .credentials(let type, let secret?): text += "Authorization: \(type) \(plain(secret))\n"
        case .oauth2(let tokens): text += "\(tokens)\n"
        default: break
        }
        if case .url(let proxy, _) = request.options.proxy { text += "Via: \(proxy)\n" }
        return text + String(decoding: request.body, as: UTF8.self)
    }

    private static func plain(_ secret: HTTPClientOptions.Secret) -> String {
        switch secret {
        case .inline(let text): text
        case .file: "MARK-in-file"
        }
    }

    private static func content(of path: String) -> [UInt8] {
        Array("\(SampleEntry.content(of: path))\n".utf8)
    }

    /// Every text that an attempt produces: how it ended, and what it logged.
    private static func texts(
        _ configuration: Configuration<any Integration>,
        _ service: @escaping @Sendable (OutgoingRequest) -> Result<IncomingResponse, TransportFailure>
    ) async throws -> [String] {
        let files = FileAccess(
            read: { (path) throws(FileAccess.Failure) in content(of: path) },
            glob: { (_) throws(FileAccess.Failure) in [] })
        let ready = try configuration.receivers[0].build(IntegrationResources(files: files))[0]
        let logged = Mutex<[String]>([])
        var context = IntegrationContext(
            http: { service($0) }, readFile: { .success(content(of: $0)) },
            externalURL: "http://am", userAgent: "AM/1", millisecondsLeft: { _ in 9_000 },
            log: { line in logged.withLock { $0.append("\(line.message) \(line.fields)") } })
        context.mail = MailConnector(hostname: "h", zone: .utc) { _ in .success(EchoingMail()) }
        let ending = await DeliveryAttempt.make(
            OneAttempt.notification(ready.reference, isResolved: false), by: ready.integration, over: context,
            hiding: LazyValue { [all = configuration.maskedValues] in SecretRedactor(tracesOf: all.value) })
        return logged.withLock { $0 } + ["\(ending.result)"]
    }

    @Test func `no integration shows a secret that a service repeats, or that is in a URL`()
        async throws
    {
        var faults: [String] = []
        var kinds: Set<String> = []
        for entry in try Self.entries() {
            if entry.description.contains(SampleEntry.mark) { kinds.insert(entry.kind) }
            let configuration = try entry.load()
            if configuration.original.contains("MARK") {
                faults.append("\(entry.kind): \(configuration.original)")
            }
            var texts = try await Self.texts(configuration) { request in
                .success(IncomingResponse(status: 400, body: Array(Self.echo(request).utf8)))
            }
            texts += try await Self.texts(configuration) { request in
                let text = "lost after: \(Self.echo(request))"
                return .failure(
                    TransportFailure(.connection, operation: "Post", url: request.url, cause: text))
            }
            if texts.count < 2 || texts.contains(where: { $0.contains("delivered") }) {
                faults.append("\(entry.kind): did not fail")
            }
            faults += texts.filter(Self.containsSecret).map { "\(entry.kind): \($0)" }
        }
        let known = IntegrationCatalogue.known.names
        #expect(faults == [])
        #expect(Set(known).subtracting(kinds) == [], "these kinds were not tried with an inline secret")
    }

    @Test func `a response shows no variable of the integration, and no value with a secret's name`()
        async throws
    {
        let text = """
            route: {receiver: r}
            receivers:
            - name: r
              webhook_configs:
              - url: http://127.0.0.1:1/
                form: {login: '${PAT}', api_key: MARK-field, site: production}
                http_config: {http_headers: {X-Auth: {values: [MARK-header]}}}
              labels: {site: '${SITE}'}
            """
        let files = FileAccess(read: { _ in Array(text.utf8) }, glob: { _ in [] })
        var additions = ConfigAdditions { $0 == "PAT" ? "MARK-variable" : "production" }
        additions.expandsVariables = true
        let environment = DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil })
        let configuration = try ConfigurationLoader(catalogue: .known, environment: environment)
            .load(path: "main.yml", adding: additions, files: files)
        let context = IntegrationContext(
            http: { .success(IncomingResponse(status: 400, body: Array(Self.echo($0).utf8))) },
            readFile: { _ in .success([]) }, externalURL: "http://am", userAgent: "AM/1",
            millisecondsLeft: { _ in 9_000 })
        let notification = OneAttempt.notification(
            configuration.receivers[0].integrations[0], isResolved: false)
        let ending = await (try LoadedConfiguration(configuration, IntegrationResources(files: files)))
            .deliver(notification, in: context)
        let shown = "\(ending.result)"
        #expect(shown.contains("api_key=<secret>&login=<secret>&site=production"), "\(shown)")
        #expect(!shown.contains("MARK"))
    }

    @Test(arguments: clients.indices)
    func `no client shows its credentials`(_ index: Int) async throws {
        let configuration = try Self.load(
            "webhook", "url: 'http://far/x', http_config: \(Self.clients[index])")
        let texts = try await Self.texts(configuration) { request in
            .success(IncomingResponse(status: 400, body: Array(Self.echo(request).utf8)))
        }
        #expect(!texts.isEmpty)
        #expect((texts + [configuration.original]).filter(Self.containsSecret) == [])
    }

    /// Each row has the end of a secret URL, what the service says, and what is shown of it.
    private static let partsOfURLs = [
        ("/hooks/aB3dE9", "Cannot POST /hooks/aB3dE9", "Cannot POST <secret>"),
        ("/hooks/aB3dE9/send", "no hook aB3dE9", "no hook <secret>"),
        ("/hooks/qwerty", "no hook qwerty", "no hook <secret>"),
        ("/ab/cd/ef", "Cannot POST /ab/cd/ef", "Cannot POST <secret>"),
        ("/in?token=qwerty", "bad token qwerty", "bad token <secret>"),
        ("/in?t=qwerty&x=1", "bad t=qwerty", "bad t<secret>"), ("/in?aB3dE9", "bad aB3dE9", "bad <secret>"),
        (
            "/in?t=a%2fb%20c1d", #"a%2fb%20c1d a/b c1d a%2Fb+c1d a%2Fb%20c1d a\/b c1d"#,
            "<secret> <secret> <secret> <secret> <secret>"
        ),
        ("/alerts", "Cannot POST /alerts: too many alerts", "Cannot POST /alerts: too many alerts"),
        ("/database/status?team=storage", "database storage is down", "database storage is down"),
    ]

    @Test(arguments: partsOfURLs.indices, ["webhook", "discord"])
    func `short parts of a secret URL are hidden, and ordinary words are not`(_ index: Int, _ kind: String)
        async throws
    {
        let (target, said, shown) = Self.partsOfURLs[index]
        let configuration = try Self.load(
            kind, "\(kind == "webhook" ? "url" : "webhook_url"): 'http://far\(target)'")
        let texts = try await Self.texts(configuration) { _ in Attempts.response(404, said) }
        #expect(texts.last?.contains("\"unexpected status code 404: \(shown)\"") == true, "\(texts)")
    }

    /// Whether a string contains a secret, plainly or within base64.
    static func containsSecret(_ text: String) -> Bool {
        if text.contains("MARK") { return true }
        return Base64.standard.certainParts(of: "MARK-password").contains { text.contains($0) }
    }

    /// A mail server that repeats each line in its rejections.
    private final class EchoingMail: MailConnection {
        private let replies = Mutex([MailReply(code: 220, lines: ["far"])])
        let isEncrypted = true

        func reply() async throws(TransportFailure) -> MailReply {
            replies.withLock { $0.isEmpty ? MailReply(code: 221, lines: [""]) : $0.removeFirst() }
        }

        func send(_ bytes: [UInt8]) async throws(TransportFailure) {
            let line = String(decoding: bytes, as: UTF8.self).filter { !$0.isNewline }
            let reply =
                line.hasPrefix("EHLO")
                ? MailReply(code: 250, lines: ["far", "AUTH PLAIN"])
                : MailReply(code: 535, lines: ["not understood: \(line)"])
            replies.withLock { $0.append(reply) }
        }

        func startTLS() async throws(TransportFailure) {}
        func setTimeout(milliseconds: Int) {}
        func close() {}
    }
}
