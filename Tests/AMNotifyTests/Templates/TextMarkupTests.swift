import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMText
import Testing

/// Alert texts reach services unchanged: they mention nobody, and do not become links or commands that
/// the author of the alert did not mean.
@Suite struct TextMarkupTests {
    /// Renders a template for a service that reads this markup.
    private static func rendered(_ template: String, _ markup: TextMarkup = .none) throws -> String {
        let resources = IntegrationResources(
            files: FileAccess(
                read: { (_) throws(FileAccess.Failure) in [] }, glob: { (_) throws(FileAccess.Failure) in [] }
            ))
        return try NotificationFixture().rendering(markup: markup).text(resources.text(template))
    }

    private static let harmless = [
        "", "node_disk-full on web-1:9100 (90 %)", "a < b and 5 > 3", "3 * 4 = 12", "ops@example.org",
        "C:\\data",
        "http://prom/graph?g0.expr=a%2Bb*c_&g0.tab=1", "sum(rate(up[5m])) by (job) = 1 | x ~ y", "Ärger\n磁盘",
    ]

    @Test func `harmless texts stay as they are, byte by byte`() {
        #expect(Self.harmless.map(TextMarkup.markdown.escape) == Self.harmless)
        let plain = ["@timestamp @allowed"] + Self.harmless.filter { !$0.contains("<") && !$0.contains("&") }
        #expect(plain.map(TextMarkup.slack.escape) == plain)
    }

    /// Each row has a string, and its escaped form for Markdown. `·` stands for a zero-width space.
    private static let markdown = [
        ("**bold** `code`", #"\*\*bold\*\* \`code\`"#), ("_x_ a_b", #"\_x\_ a_b"#),
        ("~~gone~~ ||hidden||", #"\~\~gone\~\~ \|\|hidden\|\|"#), ("# a\n# b\n> c", "\\# a\n\\# b\n\\> c"),
        ("[log in](http://evil)", #"[log in]\(http://evil)"#), (#"a\*b"#, #"a\\\*b"#),
        ("@everyone @bob", "@·everyone @·bob"), ("<@U1> <!here>", "<·@·U1> <·!here>"),
        ("<at>Bob</at>", "<·at>Bob<·/at>"), ("https://x/@here", "https://x/@·here"),
    ]

    @Test func `text that a chat would read as markup is escaped`() {
        let found = Self.markdown.map { TextMarkup.markdown.escape($0.0).replacing("\u{200B}", with: "·") }
        #expect(found == Self.markdown.map(\.1))
        let table: [(TextMarkup, String, String)] = [
            (
                .slack, "<!channel> & <http://evil|x> @here",
                "&lt;!channel&gt; &amp; &lt;http://evil|x&gt; @·here"
            ),
            (.telegramMarkdown, "a_b *c* [d](e)", #"a\_b \*c\* \[d](e)"#),
            (.telegramMarkdownV2, "a.b-c (1)!", #"a\.b\-c \(1\)\!"#),
            (.jira, "{code} [~bob]", #"\{code} \[~bob]"#), (.none, "<b>", "<b>"),
        ]
        for (markup, text, expected) in table {
            #expect(markup.escape(text).replacing("\u{200B}", with: "·") == expected)
        }
    }

    @Test func `templates have a function for each markup, and one for that of the current service`() throws {
        let text = "*<b>* {x}"
        let found = try ["slack", "markdown", "telegram", "jira"].map {
            try Self.rendered("{{ \"\(text)\" | \($0)Escape }}").replacing("\u{200B}", with: "·")
        }
        #expect(found == ["*&lt;b&gt;* {x}", #"\*<·b>\* {x}"#, #"\*<b\>\* \{x\}"#, #"*<b>* \{x}"#])
        let same = try [TextMarkup.none, .slack, .telegramMarkdownV2].map {
            try Self.rendered("{{ \"\(text)\" | serviceEscape }}", $0)
        }
        #expect(same == [text, "*&lt;b&gt;* {x}", #"\*<b\>\* \{x\}"#])
    }

    /// Each row has an integration, its entry, a string that it could take for markup, and the field of its
    /// text.
    private static let services = [
        ("slack", "api_url: 'http://h/'", "<!channel>", "text"),
        ("discord", "webhook_url: 'http://h/'", "<!channel>", "message"),
        ("msteams", "webhook_url: 'http://h/'", "<!channel>", "text"),
        ("msteamsv2", "webhook_url: 'http://h/'", "<!channel>", "text"),
        ("mattermost", "webhook_url: 'http://h/'", "<!channel>", "text"),
        ("rocketchat", "api_url: 'http://h/', token: t, token_id: i", "<!channel>", "text"),
        ("telegram", "bot_token: t, chat_id: 1", "<b>", "message"),
        ("telegram", "bot_token: t, chat_id: 1, parse_mode: Markdown", "[x](http://evil)", "message"),
        ("telegram", "bot_token: t, chat_id: 1, parse_mode: MarkdownV2", "[x](http://evil)", "message"),
        ("webex", "room_id: r, http_config: {authorization: {credentials: c}}", "<@all>", "message"),
        ("wechat", "api_secret: s, corp_id: c, message_type: markdown", "<@all>", "message"),
        (
            "jira", "api_url: 'http://h/rest/api/2/', project: P, issue_type: Bug, summary: s", "[~bob]",
            "description"
        ),
    ]

    @Test func `default messages and plain facts escape the texts of alerts for each service`()
        async throws
    {
        var faults: [String] = []
        for (kind, entry, trap, field) in Self.services {
            let labels: LabelSet = ["alertname": "Disk", "instance": "plain1", "job": trap]
            for text in ["", ", \(field): '{{ .Mistake }}'"] {
                let attempts = try Attempts(
                    kind, "{\(entry)\(text)}", service: StrictService.service(to: kind))
                let result = await attempts.attempt([Attempts.alert(labels)], group: labels)
                var sent = attempts.sent.last?.text ?? ""
                for (json, plain) in [("\\u003c", "<"), ("\\u003e", ">"), (#"\\"#, #"\"#)] {
                    sent = sent.replacing(json, with: plain)
                }
                let isEscaped = !sent.replacing("\\" + trap, with: "").contains(trap)
                if result != "delivered" || !isEscaped || !sent.contains("plain1") {
                    faults.append("\(kind) \(text): \(result), \(sent)")
                }
            }
        }
        #expect(faults == [])
    }
}
