import AMConfig
import AMCore
import AMNotify
import AMText
import Testing

/// What integrations get from their templates.
@Suite struct RenderingTests {
    private static let resources = IntegrationResources(
        files: FileAccess(
            read: { path throws(FileAccess.Failure) in throw FileAccess.Failure("open \(path)") },
            glob: { _ in [] }))

    private static let texts: [(template: String, html: Bool, output: String)] = [
        ("", false, ""), ("", true, ""), ("plain < text", false, "plain < text"),
        ("{{ .Receiver }}", false, #"team\.x"#), ("{{ .Status }}", false, "firing"),
        ("{{ .GroupLabels.alertname }}", true, "High&lt;Latency&gt;"),
        ("{{ len .Alerts.Firing }} of {{ len .Alerts }}", false, "2 of 3"),
        ("{{ .CommonLabels }}", false, "alertname=High<Latency>, job=node"),
        (
            "{{ range .Alerts }}{{ .StartsAt }};{{ end }}", false,
            "2027-01-15 07:43:20.5 +0000 UTC;2027-01-15 09:43:20.5 +0200 +0200;"
                + "2027-01-15 07:43:20.5 +0000 UTC;"
        ),
        (
            "{{ (index .Alerts 0).EndsAt.IsZero }} {{ (index .Alerts 2).EndsAt.Unix }}", false,
            "true 1800000000"
        ),
        ("{{ now.Unix }} {{ since (index .Alerts 0).StartsAt }}", false, "1800000000 16m39.5s"),
        ("{{ .NotificationReason }}|{{ .ExternalURL }}", false, "first notification|http://am.example:9093"),
        ("{{ routeLabels \"team\" }}|{{ .RouteLabels }}", false, "{{ not again }}|team={{ not again }}"),
        ("{{ printf \"%T\" . }}", false, "*template.Data"),
        ("{{ slice \"é\" 0 1 }}", false, "\u{FFFD}"),
    ]

    @Test func `templates see the data of a notification`() throws {
        let rendering = NotificationFixture().rendering(
            NotificationFixture.notification(routeLabels: ["team": "{{ not again }}"]))
        let faults = try Self.texts.compactMap { text -> String? in
            let template = text.html ? Self.resources.html(text.template) : Self.resources.text(text.template)
            let output = try rendering.text(template)
            return output == text.output ? nil : "\(text.template): \(output)"
        }
        #expect(faults == [])
    }

    @Test(arguments: [1, 7])
    func `the default mail leads with the common annotations and the links`(count: Int) throws {
        var notification = NotificationFixture.notification()
        notification.ackURL = "https://am/ack/t"
        notification.alerts = (1...count).map {
            Attempts.alert(
                ["host": "h\($0)"],
                annotations: [
                    "summary": "Disk <full>", "description": "At h\($0).", "runbook_url": "https://r/1",
                ])
        }
        let page = try NotificationFixture().rendering(notification).text(
            Self.resources.html(#"{{ template "email.default.html" . }}"#))
        let parts = [
            "Disk &lt;full&gt;</div>", #"href="https://am/ack/t""#, #"href="https://r/1""#,
            "Labels",
        ]
        let positions = try parts.map { try #require(page.firstRange(of: $0), "\($0)").lowerBound }
        #expect(positions == positions.sorted())
        #expect(page[..<positions[1]].contains("At h") == (count == 1))
    }

    @Test func `a template that fails is a failure that is not retried`() {
        let rendering = NotificationFixture().rendering()
        let text =
            #"template: :1:3: executing "" at <.Nope>: can't evaluate field Nope in type *template.Data"#
        let failure = #expect(throws: DeliveryFailure.self) {
            try rendering.required(Self.resources.text("{{ .Nope }}"), "to_user")
        }
        #expect(failure == DeliveryFailure("to_user: " + text, mayRetry: false, isFromTemplate: true))
    }

    @Test func `bytes that are not UTF-8 are kept if bytes are requested`() throws {
        let bytes = try NotificationFixture().rendering().bytes(Self.resources.text("{{ slice \"é\" 0 1 }}"))
        #expect(bytes == [0xC3])
    }

    @Test func `plain facts and the error replace a message whose template fails`() {
        let fixture = NotificationFixture()
        let message = fixture.rendering().message(Self.resources.text("{{ template \"nope\" }}"), "text")
        let error = #"template: :1:12: executing "" at <{{template "nope"}}>: template "nope" not defined"#
        let alert = """
            Labels:
             - alertname = High<Latency>
             - instance = web-N
             - job = node
            Annotations:
             - summary = it is & "slow"
            Source: http://prom/g?a=1&b=2

            """
        let wanted = """
            [FIRING:2] High<Latency>

            Alerts Firing:
            \(alert.replacing("web-N", with: "web-1"))
            \(alert.replacing("web-N", with: "web-2"))
            Alerts Resolved:
            \(alert.replacing("web-N", with: "web-3"))
            Alertmanager: http://am.example:9093/#/alerts?receiver=team%5C.x
            The template of this message failed: \(error)
            """
        #expect(message == wanted)
        #expect(fixture.noted.all == ["text: " + error])
    }

    @Test func `plain facts are escaped in a field for HTML`() {
        let fixture = NotificationFixture()
        let message = fixture.rendering().message(Self.resources.html("<b>{{ .Nope }}</b>"), "html")
        #expect(
            message.hasPrefix("<pre>[FIRING:2] High&lt;Latency&gt;\n") && message.hasSuffix("</pre>")
                && message.contains("it is &amp; &#34;slow&#34;") && fixture.noted.all.count == 1)
    }

    @Test func `a message whose template succeeds reports no failure`() {
        let fixture = NotificationFixture()
        #expect(fixture.rendering().message(Self.resources.text("{{ .Status }}"), "text") == "firing")
        #expect(fixture.noted.all == [])
    }
}
