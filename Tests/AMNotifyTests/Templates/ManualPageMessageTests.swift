import AMCore
import AMText
import Testing

@testable import AMNotify

/// The default messages about a manual page.
struct ManualPageMessageTests {
    private static func page(_ id: String = "1", _ summary: String, by sender: String = "support")
        -> NotifiedAlert
    {
        let labels: LabelSet = [
            "alertname": ManualPage.alertname, ManualPage.idLabel: "id-" + id, ManualPage.targetLabel: "db",
            "severity": "critical", "service": "manual",
        ]
        return Attempts.alert(
            labels, annotations: ["summary": summary, "description": "Paged by \(sender).\nhttps://host/42"])
    }

    private static func texts(in json: JSONValue) -> [String] {
        json.string.map { [$0] } ?? (json.array ?? json.object?.map(\.1) ?? []).flatMap(texts)
    }

    private static func message(_ kind: String, _ entry: String, _ alerts: [NotifiedAlert]) async throws
        -> String
    {
        let accepted: Attempts.Service = { _ in Attempts.response(200, #"{"id":"1"}"#) }
        let service = kind == "ntfy" ? accepted : StrictService.service(to: kind)
        let attempts = try Attempts(kind, "{\(entry)}", service: service)
        #expect(await attempts.attempt(alerts) == "delivered")
        return texts(in: StrictService.json(try #require(attempts.sent.last))).joined(separator: "\n")
    }

    private static let chats = [
        ("slack", "api_url: 'http://h/'"), ("discord", "webhook_url: 'http://h/'"),
        ("mattermost", "webhook_url: 'http://h/'"), ("msteamsv2", "webhook_url: 'http://h/'"),
        ("rocketchat", "token: t, token_id: i"), ("telegram", "bot_token: t, chat_id: 1"),
        ("ntfy", "server_url: 'http://h/', topic: t"),
    ]

    @Test(arguments: chats)
    func `a chat has the text, the sender and the link of each page`(kind: String, entry: String) async throws
    {
        let pages = [Self.page("1", "Orders fail"), Self.page("2", "Logins fail", by: "sales")]
        for alerts in [[pages[0]], pages, pages + [Attempts.alert(["alertname": "Disk"])]] {
            let message = try await Self.message(kind, entry, alerts)
            let wanted =
                ["Orders fail", "Paged by support", "https://host/42"]
                + (alerts.count > 1 ? ["Logins fail", "Paged by sales"] : [])
            #expect(wanted.filter { !message.contains($0) } == [], "\(message)")
            #expect(!message.contains("id-1"), "\(message)")
        }
    }

    @Test(arguments: chats.dropLast())
    func `the text is neither markup nor a template`(kind: String, entry: String) async throws {
        let message = try await Self.message(
            kind, entry, [Self.page("1", "<b>x</b> <!channel> {{ len .Alerts }}")])
        #expect(!message.contains("<b>x</b> <!channel>"), "\(message)")
        #expect(message.contains("len .Alerts"))
    }

    @Test func `the subject has the schedule and the text`() async throws {
        let message = try await Self.message("slack", "api_url: 'http://h/'", [Self.page("1", "Orders fail")])
        #expect(message.contains("[FIRING:1] ManualPage for db: Orders fail\n"), "\(message)")
    }

    @Test(arguments: [
        (false, "Orders fail. Paged by support. https://host/42"),
        (true, "ManualPage, critical, 1 alert. Orders fail. Paged by support."),
    ])
    func `a phone gets the text and the sender, without the labels for routing`(isSpoken: Bool, text: String)
    {
        #expect(
            TelephoneText(
                [Self.page("1", "Orders fail")], groupLabels: [:], isSpoken: isSpoken, isSMS: !isSpoken
            ).text == text)
    }

    @Test func `a phone gets the longest text whole, and that of a page beside a worse alert`() {
        let longest = String(repeating: "word ", count: 99) + "final"
        #expect(
            TelephoneText([Self.page("1", longest)], groupLabels: [:], isSpoken: false).text.contains(
                "final. Paged by"))
        let worse = Attempts.alert(["alertname": "Disk", "severity": "critical"])
        #expect(
            TelephoneText([worse, Self.page("1", "Orders fail")], groupLabels: [:], isSpoken: false).text
                .contains("Orders fail. Paged by support"))
    }
}
