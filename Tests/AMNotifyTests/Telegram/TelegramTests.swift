import AMCore
import AMMessages
import AMNotify
import AMText
import Synchronization
import Testing

/// Messages that Telegram does not accept as they are.
@Suite struct TelegramTests {
    private static func entry(_ more: String = "") -> String {
        "{api_url: 'http://h', bot_token: t, chat_id: -5\(more)}"
    }

    private static func rejection(_ description: String, _ more: String = "") -> String {
        #"{"ok":false,"error_code":400,"description":"Bad Request: \#(description)"\#(more)}"#
    }

    private static func field(_ request: OutgoingRequest, _ key: String) -> String? {
        StrictService.json(request)[key]?.string
    }

    @Test func `markup that cannot be read is left out`() async throws {
        let service: Attempts.Service = { request in
            Self.field(request, "parse_mode") == nil
                ? Attempts.response(200, #"{"ok":true,"result":{}}"#)
                : Attempts.response(400, Self.rejection("can't parse entities: Unsupported start tag"))
        }
        let table = [
            (", message: '<foo>Disk &amp; more</foo>'", "Disk & more"),
            (", message: '<b>Disk'", "Disk"),
            (#", parse_mode: MarkdownV2, message: '*Disk* a\_b\.'"#, "*Disk* a_b."),
        ]
        for (more, text) in table {
            let attempts = try Attempts("telegram", Self.entry(more), service: service)
            #expect(await attempts.attempt() == "delivered")
            #expect(attempts.sent.count == 2 && Self.field(attempts.sent[1], "text") == text)
        }
    }

    @Test func `a refusal that remains after a correction is a failure`() async throws {
        let attempts = try Attempts("telegram", Self.entry()) { _ in
            Attempts.response(400, Self.rejection("can't parse entities: x"))
        }
        #expect(await attempts.attempt().hasPrefix("retry, clientError: telegram:"))
        #expect(attempts.sent.count == 2)
    }

    @Test func `a chat that was migrated is followed`() async throws {
        let attempts = try Attempts("telegram", Self.entry()) { request in
            Self.field(request, "chat_id") == "-1007"
                ? Attempts.response(200, #"{"ok":true,"result":{}}"#)
                : Attempts.response(
                    400,
                    Self.rejection(
                        "group chat was upgraded to a supergroup chat",
                        #","parameters":{"migrate_to_chat_id":-1007}"#))
        }
        let result = await attempts.attempt()
        #expect(result == "delivered" && attempts.sent.count == 2 && attempts.lines.count == 1)
    }

    @Test func `a text that is too long lists as many alerts as fit`() async throws {
        let alerts = (0..<200).map { number in
            Attempts.alert(
                ["alertname": "Disk", "instance": "host-\(number)"], annotations: ["summary": "full & slow"])
        }
        for more in ["", ", parse_mode: ''", ", parse_mode: MarkdownV2"] {
            let attempts = try Attempts(
                "telegram", Self.entry(more), service: StrictService.service(to: "telegram"))
            let result = await attempts.attempt(alerts)
            let text = Self.field(try #require(attempts.sent.first), "text") ?? ""
            let expected = ["alertname", "host", "… Truncated", "200 firing"]
            #expect(
                result == "delivered" && expected.allSatisfy(text.contains), "\(result) \(text.prefix(500))")
            #expect(text.unicodeScalars.count > 2_000 && attempts.sent.count == 1, "\(text.suffix(200))")
        }
    }

    private static func alerts(_ count: Int, link: String) -> [NotifiedAlert] {
        (0..<count).map { number in
            var alert = Attempts.alert(["alertname": "Disk", "pod": "pod-\(number)"])
            alert.generatorURL = "http://prom/" + link
            return alert
        }
    }

    private static let linking =
        #", message: '{{ range .Alerts }}<a href="{{ .GeneratorURL }}">graph</a> "#
        + "{{ .Labels.pod }} {{ end }}'"

    @Test(arguments: [20, 60])
    func `long links limit the number of alerts`(_ count: Int) async throws {
        let attempts = try Attempts(
            "telegram", Self.entry(Self.linking), service: StrictService.service(to: "telegram"))
        _ = await attempts.attempt(Self.alerts(count, link: String(repeating: "q", count: 700)))
        let sent = try #require(attempts.sent.first)
        #expect(Self.field(sent, "parse_mode") == "HTML")
        #expect(Self.field(sent, "text")?.contains("pod-11\n\n… Truncated. \(count) firing.") == true)
    }

    @Test(
        arguments: [
            "<a\nhref='http://graph'>graph</a>", "<B>Disk</b>", "<b>\u{FE0F}Disk</b>", "<b>Disk</b >",
        ], [1, 400])
    func `unusual HTML is left for Telegram to judge, also in a shortened message`(html: String, count: Int)
        async throws
    {
        let line = html.replacing("\n", with: "\\n")
        let attempts = try Attempts(
            "telegram",
            Self.entry(#", message: "\#(line){{ range .Alerts }} down: {{ .Labels.pod }}{{ end }}""#),
            service: StrictService.service(to: "telegram"))
        #expect(await attempts.attempt(Self.alerts(count, link: "")) == "delivered")
        #expect(attempts.sent.map { Self.field($0, "parse_mode") } == ["HTML"])
        let text = Self.field(try #require(attempts.sent.first), "text") ?? ""
        #expect(text.hasPrefix(html))
        #expect(text.contains("Truncated. 400 firing.") == (count > 1))
    }

    @Test func `if one link is too long, all alerts are listed without links`() async throws {
        let attempts = try Attempts(
            "telegram", Self.entry(Self.linking), service: StrictService.service(to: "telegram"))
        _ = await attempts.attempt(Self.alerts(2, link: String(repeating: "q", count: 12_000)))
        #expect(attempts.sent.map { Self.field($0, "text") } == ["graph pod-0 graph pod-1 "])
    }

    @Test(arguments: ["ENTITIES_TOO_LONG", "Text is too long", "message is too long"], ["HTML", "Markdown"])
    func `a message whose size is refused is sent without markup`(_ description: String, _ mode: String)
        async throws
    {
        let attempts = try Attempts("telegram", Self.entry(", parse_mode: \(mode)")) { request in
            Self.field(request, "parse_mode") == nil
                ? Attempts.response(200, #"{"ok":true,"result":{}}"#)
                : Attempts.response(400, Self.rejection(description))
        }
        #expect(await attempts.attempt() == "delivered")
    }

    @Test func `one alert that is too long keeps its markup`() async throws {
        let long = Attempts.alert(annotations: ["summary": "<" + String(repeating: "x", count: 9_000)])
        let attempts = try Attempts(
            "telegram", Self.entry(", message: '<b>{{ .CommonAnnotations.summary }}</b>'"),
            service: StrictService.service(to: "telegram"))
        let result = await attempts.attempt([long])
        let sent = try #require(attempts.sent.first)
        let text = try #require(Self.field(sent, "text"))
        #expect(result == "delivered" && Self.field(sent, "parse_mode") == "HTML")
        #expect(text.hasPrefix("<b>&lt;xxx"))
        #expect(text.hasSuffix("x</b>\n\n… Truncated. 1 firing. Firing: Disk (page)."))
    }

    @Test(arguments: [1, 600])
    func `a message without its markup keeps the link that acknowledges`(count: Int) async throws {
        let message = #"<a href="{{ .AckURL }}">Take</a>{{ range .Alerts }} {{ .Labels.pod }}{{ end }}"#
        let attempts = try Attempts("telegram", Self.entry(", message: '\(message)'")) { request in
            Self.field(request, "parse_mode") == nil
                ? Attempts.response(200, #"{"ok":true,"result":{}}"#)
                : Attempts.response(400, Self.rejection("can't parse entities: x"))
        }
        #expect(
            await attempts.attempt(Self.alerts(count, link: ""), ackURL: "http://am/ack/t") == "delivered")
        let texts = attempts.sent.compactMap { Self.field($0, "text") }
        #expect(texts.map { $0.hasSuffix("\nAcknowledge: http://am/ack/t") } == [false, true])
        #expect(texts.allSatisfy { $0.contains("Truncated. 600 firing.") == (count > 1) })
        #expect(try #require(texts.last).utf16.count <= 4_096)
    }
}
