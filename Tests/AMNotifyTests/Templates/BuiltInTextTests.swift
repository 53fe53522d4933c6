import AMConfig
import AMCore
import AMTemplate
import AMText
import Testing

@testable import AMNotify

/// What templates say about manual pages, notices and unconfirmed alerts.
struct BuiltInTextTests {
    private static let resources = IntegrationResources(
        files: FileAccess(
            read: { (_) throws(FileAccess.Failure) in [] }, glob: { (_) throws(FileAccess.Failure) in [] }))
    /// The templates that list alerts.
    private static let lists = ["__alerts_dense", "__alerts_airy", "__alerts_markdown", "__alerts_brief"]
    private static let email = "email.default.html"
    private static let descriptions =
        "{{ range .Alerts }}{{ .Annotations.description }}|{{ end }}{{ .CommonAnnotations.description }}"

    private static let sentences = "Swap ended\ntwo takes rota"
    private static let change = Attempts.alert(
        ["alertname": "OnCallChange", "on_call": "rota", "member": "two"],
        annotations: ["summary": sentences, "description": sentences])
    private static let handover = Attempts.alert(
        ["alertname": "OnCallHandover", "on_call": "rota", "member": "two"],
        annotations: ["summary": "two takes rota", "description": "two takes rota"])

    private static func page(_ text: String, by sender: String = "support") -> NotifiedAlert {
        Attempts.alert(
            [
                "alertname": ManualPage.alertname, ManualPage.idLabel: "\(text.count)",
                ManualPage.targetLabel: "db",
            ],
            annotations: ["summary": text, "description": "Paged by \(sender)."])
    }

    private struct Message {
        let notification: Notification

        init(_ alerts: [NotifiedAlert], _ reason: NotifyReason = .firstNotification) {
            notification = Notification(
                id: DeliveryID(number: 1), generation: 0, receiver: "a", receiverLabels: [:],
                integration: IntegrationRef(kind: "webhook", index: 0, sendResolved: true), groupKey: "{}:{}",
                groupLabels: reason == .handover ? alerts[0].labels : [:], routeLabels: [:], alerts: alerts,
                reason: reason, flushedAt: alerts[0].startsAt,
                deadline: SteadyTime(nanoseconds: 1), attempt: 1, repeatInterval: .hours(4),
                receiverValues: [])
        }

        var webhook: [UInt8] { MessageJSON(notification, maxAlerts: 0, externalURL: "http://am").bytes() }
        var fallback: String {
            PlainMessage(notification, externalURL: "http://am").text(
                listing: notification.alerts, error: nil)
        }

        func rendering(_ markup: TextMarkup = .none) -> Rendering {
            let context = IntegrationContext(
                http: Attempts.refuses, readFile: { _ in .success([]) }, externalURL: "http://am",
                userAgent: "AM/1", millisecondsLeft: { _ in 9_000 })
            var rendering = Rendering(notification, over: context, markup: markup)
            rendering.data = rendering.data.forSMS(hasBareValues: true)
            return rendering
        }

        func text(_ source: String) throws -> String { try rendering().text(resources.text(source)) }

        func builtIn(_ name: String, _ markup: TextMarkup = .none) throws -> String {
            let source = "{{ template \"\(name)\" . }}"
            return try rendering(markup).text(name == email ? resources.html(source) : resources.text(source))
        }
    }

    @Test func `only templates get the text of a page in its description, also in a preview`() throws {
        let ordinary = Attempts.alert(
            ["alertname": ManualPage.alertname], annotations: ["summary": "a", "description": "b"])
        let cases: [([NotifiedAlert], String)] = [
            ([Self.page("a")], "Paged by support.\na|Paged by support.\na"),
            ([Self.page("a"), Self.page("bb")], "Paged by support.\na|Paged by support.\nbb|"),
            ([ordinary], "b|b"),
        ]
        for (alerts, expected) in cases {
            let message = Message(alerts)
            #expect(try message.text(Self.descriptions) == expected)
            let body = try JSONValue(parsing: message.webhook)
            #expect(body["commonAnnotations"]?["description"]?.string == alerts[0].annotations["description"])
            var preview = message.rendering()
            preview.data = try TemplateData(json: body)
            #expect(try preview.text(Self.resources.text(Self.descriptions)) == expected)
        }
    }

    @Test(arguments: [
        ["alertname": ManualPage.alertname, ManualPage.targetLabel: "db"],
        ["alertname": "Disk", ManualPage.idLabel: "1", ManualPage.targetLabel: "db"],
    ])
    func `an alert that lacks the ID or the name of a page has the texts of any other alert`(
        labels: [String: String]
    ) throws {
        // Each pair has the same length and position among the labels, so nothing else can differ.
        let (mark, other) =
            labels[ManualPage.idLabel] == nil
            ? (ManualPage.alertname, "ManualTask") : (ManualPage.idLabel, "__amserver_task__")
        let messages = [mark, other].map { name in
            let pairs = labels.map { Label($0.replacing(mark, with: name), $1.replacing(mark, with: name)) }
            return Message([
                Attempts.alert(LabelSet(pairs), annotations: ["summary": "a", "description": "b\na"])
            ])
        }
        let names = BuiltInTemplates.set(zones: ZoneDatabase { _ in nil }).definedNames.filter {
            $0.contains(".default.") && $0 != "pagerduty.default.instances"
        }
        #expect(names.count > 70)
        for name in names {
            let texts = try messages.map { try $0.builtIn(name).replacing(mark, with: other) }
            #expect(texts[0] == texts[1], "\(name)")
        }
    }

    @Test(arguments: lists + ["slack.default.text", "pushover.default.message", "twilio.default.message"])
    func `a built-in text has the words of a page or a notice once`(name: String) throws {
        let page = Self.page("Orders fail")
        for alerts in [[page], [page, Self.page("Slow", by: "sales")], [page, Attempts.firing]] {
            let text = try Message(alerts).builtIn(name)
            #expect(
                ["Orders fail", "Paged by support"].map { text.ranges(of: $0).count } == [1, 1], "\(text)")
        }
        for notice in [Self.change, Self.handover] {
            let text = try Message([notice], .handover).builtIn(name)
            #expect(text.ranges(of: "two takes rota").count == 1, "\(text)")
        }
    }

    @Test func `neither the email nor a list of annotations repeats the added description`() throws {
        let html = try Message([Self.page("Orders fail")]).builtIn(Self.email)
        #expect(html.ranges(of: "Paged by support.</div>").count == 2 && !html.contains("\nOrders fail"))
        for notice in [Self.change, Self.handover] {
            let message = Message([notice], .handover)
            let texts = try ["__text_alert_list", "__text_alert_list_markdown"].map {
                try message.text("{{ template \"\($0)\" .Alerts }}")
            }
            for text in try texts + [
                message.fallback, message.builtIn(Self.email), message.text("{{ .Summary }}"),
            ] {
                #expect(text.ranges(of: "two takes rota").count == 1, "\(text)")
            }
        }
    }

    @Test(arguments: lists + [email])
    func `a sender's description stays whole if it ends with its summary`(name: String) throws {
        let alert = Attempts.alert(
            ["alertname": "Disk", "on_call": "db"],
            annotations: ["summary": "full", "description": "It is\nfull"])
        let text = try Message([alert]).builtIn(name).replacing("\n", with: " ")
        #expect(text.ranges(of: "It is full").count == (name == Self.email ? 2 : 1), "\(text)")
    }

    @Test func `a change notice keeps its lines in each markup`() throws {
        let message = Message([Self.change], .handover)
        for name in Self.lists {
            for (markup, gap) in [
                (TextMarkup.none, "\n"), (.slack, "\n"), (.markdown, "\n\n"), (.inert, "\n\n"),
            ] {
                #expect(try message.builtIn(name, markup).hasPrefix("Swap ended\(gap)two takes rota"))
            }
        }
        #expect(try message.builtIn(Self.email).contains("white-space:pre-wrap;\">" + Self.sentences))
        #expect(
            try message.builtIn("twilio.default.message") == "[ON CALL CHANGE] two (rota)\n" + Self.sentences)
    }

    @Test func `only a change notice links to the calendar`() throws {
        let cases: [(NotifiedAlert, NotifyReason, Int)] = [
            (Self.change, .handover, 1), (Self.handover, .handover, 0), (Self.change, .firstNotification, 0),
        ]
        let names = [
            "__alerts_airy", "__alerts_markdown", "__alerts_brief", "slack.default.titlelink", Self.email,
        ]
        for (alert, reason, links) in cases {
            let message = Message([alert], reason)
            for text in try names.map({ try message.builtIn($0) }) + [message.fallback] {
                #expect(text.ranges(of: "http://am/#/on-call").count == links, "\(text)")
            }
        }
    }

    @Test(arguments: [
        ("OnCallHandover", "rota", "rota"), ("OnCallReminder", "db.eu", "db.eu"),
        ("OnCallHandover", #"a, "b" & (c\d)"#, "a%2C+%5C%22b%5C%22+%26+%28c%5C%5Cd%29"),
    ])
    func `only a handover notice links to the list of its schedule's alerts`(
        alertname: String, schedule: String, encoded: String
    ) throws {
        let alert = Attempts.alert(["alertname": alertname, "on_call": schedule, "member": "two"])
        let list = "http://am/#/alerts?filter=%40receiver%3D%22\(encoded)%22"
        let names = ["__alerts_brief", "__alerts_brief_markdown", "slack.default.titlelink", Self.email]
        let cases: [(NotifyReason, String)] = [
            (.handover, list), (.firstNotification, "http://am/#/alerts?receiver=a"),
        ]
        for (reason, link) in cases {
            let message = Message([alert], reason)
            for text in try names.map({ try message.builtIn($0) }) + [message.fallback] {
                // HTML writes a plus sign as an entity.
                #expect(text.replacing("&#43;", with: "+").contains(link), "\(text)")
                #expect(text.ranges(of: "/#/alerts?").count == 1, "\(text)")
            }
        }
    }

    @Test(arguments: [1, 2]) func `an unconfirmed alert is marked in lists, and nowhere else`(count: Int)
        throws
    {
        var alerts = (0..<count).map { Attempts.alert(["alertname": "Disk", "instance": "db\($0)"]) }
        let firing = Message(alerts)
        alerts[0].isUnconfirmed = true
        let unconfirmed = Message(alerts)
        #expect(
            try unconfirmed.text("{{ range .Alerts.Firing }}{{ .Unconfirmed }} {{ end }}")
                == (count == 1 ? "true " : "true false "))
        for (message, marks) in [(firing, 0), (unconfirmed, 1)] {
            for text in try (Self.lists + [Self.email]).map({ try message.builtIn($0) }) + [message.fallback]
            {
                #expect(text.ranges(of: "Unconfirmed").count == marks, "\(text)")
            }
        }
        for name in [
            "__subject", "__subject_brief", "slack.default.text", "twilio.default.message",
            "twilio.default.call",
        ] {
            #expect(try unconfirmed.builtIn(name) == firing.builtIn(name))
        }
        #expect(try unconfirmed.text("{{ toJson . }}") == firing.text("{{ toJson . }}"))
        #expect(unconfirmed.webhook == firing.webhook)
        #expect(
            TextMarkup.telegramMarkdownV2.escape(BuiltInTemplates.unconfirmed) == BuiltInTemplates.unconfirmed
        )
    }
}
