import AMConfig
import AMCore
import AMMessages
import AMTesting
import AMText
import Testing

@testable import AMNotify

/// The rule of shortened messages, for random groups: the message fits, its counts are true, and apart from the
/// closers its text is the beginning of the whole rendering.
@Suite struct ShorteningPropertyTests {
    private static let resources: IntegrationResources = IntegrationResources(
        files: FileAccess(read: { _ in [] }, glob: { _ in [] }))
    /// The most severe comes first.
    private static let severities: [String] = ["critical", "error", "warning", "info"]
    private static let link: String = "http://am/ack/a-b_c"

    /// An integration that cuts. `entry` ends with the key of the text, `markup` is nil for HTML, `limit` is its
    /// approximate limit, and `template` names its built-in template.
    private typealias Service = (
        kind: String, entry: String, markup: TextMarkup?, limit: Int, template: String
    )

    private static let plain: TextMarkup? = TextMarkup.none
    private static let (hook, telegram) = ("webhook_url: 'http://h/'", "bot_token: t, chat_id: 1")
    private static let (jira, wechat) = ("project: P, issue_type: B", "corp_id: c, api_secret: s")
    private static let services: [Service] = [
        ("dingtalk", "message", .inert, 20_000, "message"),
        ("feishu", "message", .entities, 20_000, "message"),
        ("googlechat", "message", .inert, 32_000, "message"), ("matrix", "message", plain, 60_000, "message"),
        ("ntfy", "message", plain, 4_095, "message"), ("wecom", "message", .inert, 4_096, "message"),
        ("wecom", "message_type: text, message", .inert, 2_048, "text"),
        ("discord", "\(hook), message", .markdown, 4_096, "message"),
        ("jira", "api_url: 'http://h/rest/api/2/', \(jira), description", .jira, 32_767, "description"),
        ("jira", "api_url: 'http://h/rest/api/3/', \(jira), description", plain, 32_767, "description"),
        ("mattermost", "\(hook), attachments: [{title: t, text: t}], text", .markdown, 16_383, "text"),
        ("msteams", "\(hook), text", .markdown, 24_000, "text"),
        ("msteamsv2", "\(hook), text", .markdown, 24_000, "text"),
        ("opsgenie", "api_key: k, api_url: 'http://h/', description", plain, 15_000, "description"),
        ("pushover", "user_key: u, token: t, message", plain, 1_024, "message"),
        ("pushover", "user_key: u, token: t, html: true, message", nil, 1_024, "message"),
        ("rocketchat", "api_url: 'http://h/', token: t, token_id: i, text", .markdown, 5_000, "text"),
        ("telegram", "\(telegram), message", nil, 4_096, "message"),
        ("telegram", "\(telegram), parse_mode: '', message", plain, 4_096, "message"),
        ("telegram", "\(telegram), parse_mode: Markdown, message", .telegramMarkdown, 4_096, "message"),
        ("telegram", "\(telegram), parse_mode: MarkdownV2, message", .telegramMarkdownV2, 4_096, "message"),
        (
            "victorops", "api_key: k, routing_key: r, api_url: 'http://h/', state_message", plain, 20_480,
            "state_message"
        ),
        (
            "webex", "room_id: r, http_config: {authorization: {credentials: c}}, message", .markdown, 7_439,
            "message"
        ),
        ("wechat", "\(wechat), api_url: 'http://h/', message", plain, 2_048, "message"),
        (
            "wechat", "\(wechat), api_url: 'http://h/', message_type: markdown, message", .markdown, 2_048,
            "message"
        ),
    ]

    /// A notification whose summaries have at least `size` characters in all, and the sentences of its remark.
    private static func group(size: Int, _ random: inout TestRandom) -> (Notification, remark: String) {
        var notification = NotificationFixture.notification()
        let reason = random.pick([NotifyReason.newAlertsAdded, .newAlertsAdded, .acknowledged, .silenced])
        let levels: [Int] = (0..<8 + random.below(12)).map { _ in random.below(severities.count) }
        let certain = random.below(levels.count)
        var (causes, resolved): ([Int], [Int]) = ([], [])
        notification.alerts = levels.indices.map { index in
            let words = random.pick([" <b>& x", " *[a]( ", " 磁盘🔥 ab", " full.\n", " http://h/a_b"])
            let count = (1 + size / levels.count / 7) * (random.below(8) == 0 ? 3 : 1)
            var alert = Attempts.alert(
                ["alertname": "Disk", "instance": "db-\(index)", "severity": severities[levels[index]]],
                annotations: ["summary": String(repeating: words, count: count)])
            if index == certain || random.below(8) == 0 {
                causes.append(index)
                if reason.isNotice { alert.hold(by: "primary", for: reason) } else { alert.isNew = true }
            } else if random.below(4) == 0 {
                resolved.append(index)
                alert.isResolved = true
            }
            return alert
        }
        (notification.reason, notification.ackURL) = (reason, link)
        func name(_ word: String, _ indices: [Int]) -> String {
            indices.min { levels[$0] < levels[$1] }
                .map { " \(word): Disk (\(severities[levels[$0]])) on db-\($0)." } ?? ""
        }
        let counts =
            "\(levels.count - resolved.count) firing"
            + (resolved.isEmpty ? "." : ", \(resolved.count) resolved.")
        return (
            notification,
            reason.isNotice
                ? "\(causes.count) \(reason.rawValue) of " + counts + name("Latest", causes)
                : counts + name("New", causes) + name("Resolved", resolved)
        )
    }

    private static func template(_ source: String, for service: Service) -> MessageTemplate {
        service.markup == nil ? resources.html(source) : resources.text(source)
    }

    /// Line breaks are ignored, because Jira's documents have none.
    private static func check(
        _ text: String, whole: String, remark: String, closer: String, _ rendering: Rendering
    ) {
        func bytes(_ text: String) -> [UInt8] { text.utf8.filter { $0 != 0x0A } }
        let context: Comment = "\(rendering.markup): \(text.suffix(400))"
        let parts = text.split(separator: "… Truncated", omittingEmptySubsequences: false).map(String.init)
        let (kept, ending) = (bytes(parts[0]), bytes(parts.dropFirst().joined()))
        let hasLink = bytes(whole).contains(bytes(rendering.markup.escape(link)))
        let expected = ". " + remark + (hasLink ? "\n" + rendering.notification.ackLine : "")
        #expect(ending == bytes(rendering.markup.escape(expected)), context)
        #expect(Array(kept.suffix(closer.utf8.count)) == bytes(closer), context)
        let rest = bytes(whole).drop { $0 == 0x20 }
        #expect(rest.starts(with: kept.dropLast(closer.utf8.count).drop { $0 == 0x20 }), context)
        #expect(kept.count > 100, context)
    }

    private static func strings(in json: JSONValue) -> [String] {
        json.string.map { [$0] } ?? (json.array ?? json.object?.map(\.1) ?? []).flatMap(strings)
    }

    /// Sends the notification to a service that rejects what is too long, and returns the text that it accepted.
    private static func sent(_ notification: Notification, _ source: String, to service: Service) async throws
        -> String
    {
        let entry = "\(service.entry): '\(source)'"
        if MockChat.chats.contains(service.kind) {
            let chat = try MockChat(service.kind, "title: '', " + entry)
            let result = await chat.attempt {
                ($0.alerts, $0.reason, $0.ackURL) = (notification.alerts, notification.reason, link)
            }
            #expect(result == "delivered")
            return chat.text
        }
        let attempts = try Attempts(
            service.kind, "{\(entry)}", service: StrictService.service(to: service.kind))
        let result = await attempts.attempt(notification.alerts, reason: notification.reason, ackURL: link)
        #expect(result == "delivered")
        let request = try #require(attempts.sent.last)
        let json = StrictService.json(request)
        if let paragraphs = json["fields"]?["description"]?["content"]?.array {
            let nodes = paragraphs.flatMap { $0["content"]?.array ?? [] }
            return nodes.compactMap { $0["text"]?.string }.joined(separator: "\n")
        }
        let query = URLQuery.parse(String(request.url.split(separator: "?").last ?? "")).parameters.map(\.1)
        return (strings(in: json) + query).first { $0.contains("… Truncated") } ?? ""
    }

    @Test(arguments: services.indices)
    func `each integration sends the beginning, its closer and the true remark`(index: Int) async throws {
        let service = Self.services[index]
        let (opener, closer) =
            switch service.markup {
            case nil: ("<blockquote>", "</blockquote>")
            case .some(.none): ("", "")
            case .jira: ("{noformat}", "{noformat}")
            default: ("```", "```")
            }
        let list = #"{{ range .Alerts }}{{ print .Annotations.summary "\n" | serviceEscape }}{{ end }}"#
        var random = TestRandom(seed: UInt64(index))
        // The strict mock of Telegram takes a code fence for an error in MarkdownV2.
        let isFenced = service.markup != .telegramMarkdownV2
        for source in [list, (isFenced ? opener + list + closer : list) + " {{ serviceEscape .AckURL }}"] {
            let (notification, remark) = Self.group(size: service.limit * 5 / 4, &random)
            let rendering = NotificationFixture().rendering(
                notification, markup: service.markup ?? TextMarkup.none)
            Self.check(
                try await Self.sent(notification, source, to: service),
                whole: try rendering.text(Self.template(source, for: service)), remark: remark,
                closer: source != list && isFenced ? closer : "", rendering)
        }
    }

    @Test(arguments: services.indices)
    func `the built-in templates follow the rule at any limit`(index: Int) throws {
        let service = Self.services[index]
        // Rocket.Chat's text lists only manual pages.
        let name =
            service.kind == "rocketchat" ? "__alerts_airy" : "\(service.kind).default.\(service.template)"
        let template = Self.template(#"{{ template "\#(name)" . }}"#, for: service)
        var random = TestRandom(seed: UInt64(index))
        for _ in 0..<3 {
            let (notification, remark) = Self.group(size: 2_000, &random)
            let rendering = NotificationFixture().rendering(
                notification, markup: service.markup ?? TextMarkup.none)
            let whole = try rendering.text(template)
            let limit = 700 + random.below(whole.utf8.count - 700)
            let text = rendering.fitted(whole, of: template) { $0.utf8.count <= limit }
            #expect(text.utf8.count <= limit && text.utf8.count > limit * 3 / 4)
            Self.check(text, whole: whole, remark: remark, closer: "", rendering)
        }
    }
}
