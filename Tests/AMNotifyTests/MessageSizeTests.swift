import AMCore
import AMMessages
import AMNotify
import AMText
import Testing

/// Each service limits messages in its own unit. The text here has a different length in bytes, UTF-16 code
/// units, Unicode scalars and characters.
@Suite struct MessageSizeTests {
    private static let summary = String(repeating: "🔥🔥磁盘已满é\u{301}<", count: 400)
    private static let labels: LabelSet = ["alertname": String(repeating: "🔥磁", count: 200)]
    /// 560,000 bytes of annotations, which exceeds every limit.
    private static let alerts = (1...56).map { number in
        Attempts.alert(
            LabelSet(labels.labels + [Label("pod", "api-\(number)")]), annotations: ["summary": summary])
    }
    private static let list = "'{{ range .Alerts }}{{ .Annotations.summary }} {{ .Labels.pod }};{{ end }}'"
    private static let hook = "webhook_url: 'http://h/'"

    /// The kind, the entry, and whether the message ends with the number of alerts.
    private static let services: [(String, String, Bool)] = [
        ("discord", "\(hook), message: \(list)", true),
        ("discord", "\(hook), message: \(list), content: \(list)", true),
        ("incidentio", "url: 'http://h/', alert_source_token: t", false),
        ("jira", "api_url: 'http://h/rest/api/2/', project: P, issue_type: Bug, description: \(list)", true),
        ("jira", "api_url: 'http://h/rest/api/3/', project: P, issue_type: Bug, description: \(list)", true),
        ("mattermost", "\(hook), text: \(list)", true),
        ("mattermost", "\(hook), fallback: \(list), text: t", true),
        (
            "mattermost", "\(hook), text: t, fields: [{title: t, value: \(list)}], props: {card: \(list)}",
            true
        ),
        ("mattermost", "\(hook), text: \(list), attachments: [{pretext: \(list)}, {text: \(list)}]", true),
        ("msteams", "\(hook), text: \(list)", true), ("msteamsv2", "\(hook), text: \(list)", true),
        (
            "opsgenie",
            "api_key: k, api_url: 'http://h/', description: \(list), note: \(list), tags: \(list)",
            true
        ),
        ("pagerduty", "routing_key: k, url: 'http://h/', details: {all: \(list)}", false),
        ("pushover", "user_key: u, token: t, message: \(list)", true),
        (
            "rocketchat", "api_url: 'http://h/', token: t, token_id: i, text: \(list), message_text: \(list)",
            true
        ),
        (
            "sns", "topic_arn: t, sigv4: {region: r, access_key: a, secret_key: s}, message: \(list)", false
        ),
        ("telegram", "bot_token: t, chat_id: 1, parse_mode: '', message: \(list)", true),
        ("victorops", "api_key: k, routing_key: r, api_url: 'http://h/', state_message: \(list)", true),
        ("webex", "room_id: r, http_config: {authorization: {credentials: c}}, message: \(list)", true),
        ("wechat", "corp_id: c, api_secret: s, api_url: 'http://h/', message: \(list)", true),
    ]

    @Test(arguments: services.indices)
    func `a large group of non-Latin text is accepted`(index: Int) async throws {
        let (kind, entry, isCounted) = Self.services[index]
        let attempts = try Attempts(kind, "{\(entry)}", service: StrictService.service(to: kind))
        #expect(await attempts.attempt(Self.alerts, group: Self.labels) == "delivered", "\(kind)")
        guard isCounted, let request = attempts.sent.last else { return }
        let hasCount = (request.url.replacing("+", with: " ") + request.text).contains(
            "Truncated. 56 firing.")
        #expect(hasCount, "\(kind)")
    }

    @Test(arguments: MockChat.chats)
    func `a chat accepts a large group of non-Latin text`(kind: String) async throws {
        let chat = try MockChat(kind, "message: \(Self.list)")
        #expect(await chat.attempt { $0.alerts = Self.alerts } == "delivered")
    }

    @Test func `a text message of non-Latin text has at most 1600 UTF-16 code units`() async throws {
        let entry = "account_sid: AC1, auth_token: t, from: '+12125550100', to: '+12125550101'"
        let attempts = try Attempts("twilio", "{\(entry), message: \(Self.list)}")
        _ = await attempts.attempt(Self.alerts)
        let form = URLQuery.parse(try #require(attempts.sent.first).text).parameters
        #expect((1...1_600).contains(try #require(form.first { $0.0 == "Body" }).1.utf16.count))
    }

    @Test(arguments: [
        ("mattermost", hook, 20), ("rocketchat", "api_url: 'http://h/', token: t, token_id: i", 56),
    ])
    func `a message that the server accepts is sent whole`(kind: String, entry: String, count: Int)
        async throws
    {
        let attempts = try Attempts(kind, "{\(entry), text: \(Self.list)}") { _ in
            Attempts.response(200, #"{"success":true}"#)
        }
        #expect(await attempts.attempt(Array(Self.alerts.prefix(count))) == "delivered")
        let isWhole = attempts.sent.map { $0.text.contains("api-\(count);") }
        #expect(isWhole == [true])
    }
}
