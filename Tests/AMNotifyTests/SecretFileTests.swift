import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMText
import Synchronization
import Testing

/// Secrets in files as editors and tools write them: with a line end after them, or blanks around them.
@Suite struct SecretFileTests {
    /// Each row has an integration, and its entry with secrets in the file `/s`.
    private static let table = [
        ("pushover", "user_key_file: /s, token: t"), ("pushover", "user_key: u, token_file: /s"),
        ("pagerduty", "routing_key_file: /s, url: 'http://h/'"), ("pagerduty", "service_key_file: /s"),
        ("opsgenie", "api_key_file: /s, api_url: 'http://h/'"),
        ("victorops", "api_key_file: /s, routing_key: r, api_url: 'http://h/'"),
        ("telegram", "bot_token_file: /s, chat_id: 1"), ("wechat", "api_secret_file: /s, corp_id: c"),
        ("rocketchat", "api_url: 'http://h/', token_file: /s, token_id: i"),
        ("rocketchat", "api_url: 'http://h/', token: t, token_id_file: /s"),
        ("incidentio", "url: 'http://h/', alert_source_token_file: /s"),
        ("slack", "api_url_file: /u"), ("discord", "webhook_url_file: /u"),
        ("msteams", "webhook_url_file: /u"),
        ("msteamsv2", "webhook_url_file: /u"), ("mattermost", "webhook_url_file: /u"),
        ("webhook", "url_file: /u"), ("incidentio", "url_file: /u, alert_source_token: t"),
    ]

    @Test func `line ends after a secret in the configuration are not sent`() async throws {
        let others = [
            ("webhook", "url: 'http://h/', http_config: {authorization: {credentials_file: /s}}"),
            ("webhook", "url: 'http://h/', http_config: {basic_auth: {username: u, password_file: /s}}"),
        ]
        for (kind, entry) in Self.table + others where entry.contains("_file: /s") {
            func sent(_ secret: String) async throws -> String {
                let inline = entry.replacing("_file: /s", with: ": " + Quote.quote(secret))
                let end = try await OneAttempt(kind, "{\(inline)}", service: StrictService.service(to: kind))
                let request = try #require(end.sent.first)
                return
                    "\(request.url) \(request.headers.all) \(request.options.authorization) \(request.text)"
            }
            #expect(try await sent("secret\r\n") == sent("secret"), "\(kind) \(entry)")
        }
    }

    @Test func `a secret that is not text fails its delivery and names its file`() async throws {
        for (kind, entry) in Self.table {
            let files = ["/s": "s\0e\0c\0", "/u": "http://s\0e\0c\0/"]
            let end = try await OneAttempt(
                kind, "{\(entry)}", files: files, service: StrictService.service(to: kind))
            let path: String = entry.contains("_file: /s") ? "/s" : "/u"
            #expect(end.sent.isEmpty, "\(kind) \(entry)")
            #expect(
                "\(end.outcome)".contains("read \(path): the file has a NUL byte"), "\(kind): \(end.outcome)")
            // Telegram retries every failure, as in Alertmanager.
            #expect(end.outcome.hasPrefix(kind == "telegram" ? "retry" : "failed"), "\(kind): \(end.outcome)")
        }
    }

    /// The other examples leave their files to the HTTP client or a login, or read them when they are built.
    /// Telegram retries every failure, as in Alertmanager.
    @Test(arguments: [false, true])
    func `an unreadable file ends the attempt, which is retried only after a timeout`(isTimeout: Bool)
        async throws
    {
        let resources = IntegrationResources(
            files: FileAccess(read: { _ in Array("s".utf8) }, glob: { _ in [] }))
        let others: Set<String> = [
            "email", "incidentio", "jira", "rocketchat", "sns", "telegram", "webex", "webhook",
        ]
        for entry in try SampleEntry.examplesWithFiles() where !others.contains(entry.kind) {
            let ready = try entry.load().receivers[0].build(resources)[0]
            let calls = Mutex<[String]>([])
            let context = IntegrationContext(
                http: { request in
                    calls.withLock { $0.append("request") }
                    return Attempts.refuses(request)
                },
                readFile: { _ in
                    calls.withLock { $0.append("read") }
                    return .failure(TextFailure("unreadable", isTimeout: isTimeout))
                }, externalURL: "", userAgent: "", millisecondsLeft: { _ in 9_000 })
            let notification = OneAttempt.notification(ready.reference, isResolved: false)
            let outcome = await DeliveryAttempt.make(notification, by: ready.integration, over: context)
                .summary
            #expect(outcome.hasPrefix(isTimeout ? "retry" : "failed"), "\(entry.kind): \(outcome)")
            #expect(outcome.hasSuffix("unreadable") && calls.withLock { $0 } == ["read"], "\(entry.kind)")
        }
    }

    @Test func `white space around a secret in its file is not sent`() async throws {
        var faults: [String] = []
        for (kind, entry) in Self.table {
            for (mark, padding) in [("", "\n"), ("\u{FEFF}", "\r\n"), ("", "\n\n"), (" ", " \t\n")] {
                let files = [
                    "/s": "\(mark)secret\(padding)", "/u": "\(mark)http://secret/\(padding)",
                ]
                let end = try await OneAttempt(
                    kind, "{\(entry)}", files: files, service: StrictService.service(to: kind))
                let sent =
                    end.sent.first.map { request in
                        let headers = request.headers.all.map { "\($0.name)=\($0.value)|" }.joined()
                        return "\(request.url)|\(headers)\(request.options.authorization)|\(request.text)"
                    } ?? ""
                let isClean = [
                    "\u{FEFF}", "%EF%BB%BF", "secret%0", "secret%2", "secret+", "secret ", "secret\\",
                    "secret\n", "secret\r",
                ]
                .allSatisfy { !sent.contains($0) }
                if !sent.contains("secret") || !isClean {
                    faults.append("\(kind) \(entry): \(end.outcome), \(sent)")
                }
            }
        }
        #expect(faults == [])
    }
}
