import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMText
import Synchronization
import Testing

/// The default messages of Alertmanager's chats for an escalation step.
struct StepMessageTests {
    private static let hook = "webhook_url: 'http://h/'"
    private static let entries = [
        "slack": "api_url: 'http://h/'", "msteams": hook, "msteamsv2": hook, "mattermost": hook,
        "discord": hook, "rocketchat": "api_url: 'http://h/', token: t, token_id: i",
        "webex": "room_id: r, http_config: {authorization: {credentials: c}}",
    ]
    private static let kinds = entries.keys.sorted()
    /// The token has the characters that Markdown could take for emphasis.
    private static let url = "https://am/ack/-_a_-b_"
    private static let reason = "Not acknowledged for 15 minutes. "

    private static func link(in kind: String) -> String {
        kind == "slack" ? "<\(url)|Acknowledge>" : "[Acknowledge](\(url))"
    }

    /// The last request for a step's notification, which the service has accepted.
    private static func request(
        _ kind: String, _ settings: String, _ change: (inout Notification) -> Void = { _ in }
    ) async throws -> OutgoingRequest {
        let files = FileAccess(read: { _ in [] }, glob: { _ in [] })
        let built = try SecretEchoTests.load(kind, settings).receivers[0]
            .build(IntegrationResources(files: files))[0]
        var notification = OneAttempt.notification(built.reference, isResolved: false)
        notification.stepCause = .unacknowledged(for: .minutes(15))
        (notification.ackToken, notification.ackURL) = ("TOKEN", url)
        change(&notification)
        let sent = Mutex<[OutgoingRequest]>([])
        let service = StrictService.service(to: kind)
        let context = IntegrationContext(
            http: { request in
                sent.withLock { $0.append(request) }
                return service(request)
            },
            readFile: { _ in .success([]) }, externalURL: "http://am", userAgent: "AM/1",
            millisecondsLeft: { _ in 9_000 }, log: { _ in })
        let ending = await DeliveryAttempt.make(notification, by: built.integration, over: context)
        #expect(ending.summary == "delivered")
        let last = sent.withLock { $0.last }
        return try #require(last)
    }

    /// The title and the text. Webex has one field for both.
    private static func message(
        _ kind: String, _ keys: String = "", _ change: (inout Notification) -> Void = { _ in }
    ) async throws -> (title: String, text: String) {
        let json = StrictService.json(try await request(kind, "\(entries[kind] ?? ""), \(keys)", change))
        let (attachment, embed) = (json["attachments"]?[0], json["embeds"]?[0])
        let card = attachment?["content"]?["body"]
        let parts: (JSONValue?, JSONValue?) =
            switch kind {
            case "msteams": (json["title"], json["text"])
            case "msteamsv2": (card?[0]?["text"], card?[1]?["text"])
            case "discord": (embed?["title"], embed?["description"])
            case "webex": (json["markdown"], json["markdown"])
            default: (attachment?["title"], attachment?["text"])
            }
        return (parts.0?.string ?? "", parts.1?.string ?? "")
    }

    @Test(arguments: kinds)
    func `a step adds its reason and the link to the ordinary message`(kind: String) async throws {
        let ordinary = try await Self.message(kind) { $0.stepCause = nil }
        let step = try await Self.message(kind)
        let link = Self.link(in: kind)
        #expect(step.title == Self.reason + ordinary.title + (kind == "webex" ? link : ""))
        #expect(step.text == (kind == "webex" ? Self.reason : "") + ordinary.text + link)
        #expect(ordinary.text.isEmpty || ordinary.text.hasSuffix("\n\n"))
    }

    @Test(arguments: kinds)
    func `without a step, a signing key changes nothing`(kind: String) async throws {
        let entry = try #require(Self.entries[kind])
        let signed = try await Self.request(kind, entry) { $0.stepCause = nil }
        let unsigned = try await Self.request(kind, entry) {
            ($0.stepCause, $0.ackToken, $0.ackURL) = (nil, "", "")
        }
        #expect(signed.text == unsigned.text)
    }

    @Test(arguments: kinds)
    func `without a signing key, a step has only its reason`(kind: String) async throws {
        let step = try await Self.message(kind) { ($0.ackToken, $0.ackURL) = ("", "") }
        #expect(step.title.hasPrefix(Self.reason) && !step.text.contains("Acknowledge"))
    }

    @Test(arguments: kinds)
    func `the author of an escalation is text`(kind: String) async throws {
        let step = try await Self.message(kind) { $0.stepCause = .escalated(by: "<!here> [a](b)") }
        let author = kind == "slack" ? "&lt;!here&gt; [a](b)" : "<\u{200B}!here> [a]\\(b)"
        #expect(step.title.hasPrefix("Escalated by \(author). "))
    }

    @Test(arguments: kinds, [40, 400])
    func `a shortened message keeps its link`(kind: String, count: Int) async throws {
        let summary = String(repeating: "The disk is full. ", count: 50)
        let alerts = (1...count).map { Attempts.alert(Self.page($0), annotations: ["summary": summary]) }
        let text = try await Self.message(kind) { $0.alerts = alerts }.text
        // Slack gets the whole text, but shows only its beginning.
        let shown = kind == "slack" ? String(decoding: text.utf8.prefix(8_000), as: UTF8.self) : text
        let isWhole = kind == "mattermost" && count == 40
        #expect(shown.contains(isWhole ? Self.link(in: kind) : "Acknowledge: \(Self.url)"))
    }

    /// Slack and Rocket.Chat list only manual pages.
    private static func page(_ number: Int) -> LabelSet {
        ["alertname": ManualPage.alertname, ManualPage.idLabel: "\(number)", ManualPage.targetLabel: "db"]
    }

    @Test(arguments: ["slack", "rocketchat"])
    func `the link is a paragraph of its own after manual pages`(kind: String) async throws {
        let annotations: LabelSet = ["summary": "Help", "description": "Paged by db."]
        let pages = (1...2).map { Attempts.alert(Self.page($0), annotations: annotations) }
        let text = try await Self.message(kind) { $0.alerts = pages }.text
        #expect(text.hasSuffix("Paged by db.\n\n" + Self.link(in: kind)))
        let mixed = try await Self.message(kind) { $0.alerts = [Attempts.firing] + pages }.text
        #expect(mixed.hasSuffix("Paged by db.\n\nFiring: Disk (1), ManualPage (2)\n\n" + Self.link(in: kind)))
    }

    @Test func `the button of Slack replaces the link`() async throws {
        let entry = "api_url: 'http://h/', ack_button: true, socket_token: xapp-1"
        let body = try await Self.request("slack", entry).text
        #expect(body.contains("amserver_ack") && body.contains(Self.reason) && !body.contains(Self.url))
        let own = try await Self.request("slack", entry + ", text: '{{ .HasAckButton }} {{ .AckURL }}'").text
        #expect(own.contains("true \(Self.url)"))
    }

    @Test(arguments: ["slack", "rocketchat"])
    func `a message with nothing but the link gets the facts`(kind: String) async throws {
        let entry = "\(Self.entries[kind] ?? ""), title: '{{ .CommonAnnotations.summary }}'"
        let body = try await Self.request(kind, entry).text
        #expect(body.contains("alertname = A") && body.contains(Self.url))
    }

    @Test(arguments: kinds.filter { $0 != "webex" })
    func `a title and a text of the user get nothing added`(kind: String) async throws {
        let step = try await Self.message(kind, "title: a, \(kind == "discord" ? "message" : "text"): b")
        #expect(step.title == "a" && step.text == "b")
    }

    @Test func `the helpers that other integrations share are the same for a step`() async throws {
        let names = ["__subject", "__alerts_airy", "__alerts_markdown", "__manual_pages"]
        let text = "text: '" + names.map { "{{ template \"\($0)\" . }}" }.joined() + "'"
        let ordinary = try await Self.message("msteamsv2", text) { $0.stepCause = nil }
        #expect(try await Self.message("msteamsv2", text).text == ordinary.text)
    }
}
