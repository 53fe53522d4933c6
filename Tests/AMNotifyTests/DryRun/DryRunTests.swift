import AMConfig
import AMCore
import AMMessages
import AMText
import Testing

@testable import AMNotify

/// Shows what would be sent, without sending it.
@Suite struct DryRunTests {
    /// What a dry run recorded, and how it ended.
    private struct Shown {
        var script: String
        var count: Int
        var isDelivered: Bool
        /// The texts of its messages, as `PATH=TEXT`.
        var texts: [String] = []
    }

    private static let files = [
        "/address": "https://far/HUSH-file\n", "/key": " HUSH-key ", "/template": "HUSH-{{ .Status }}",
    ]

    private static func content(of path: String) -> [UInt8] {
        Array((files[path] ?? SampleEntry.content(of: path)).utf8)
    }

    /// - Parameter holders: Who has acknowledged each alert, for an acknowledgement notice. Empty for a page.
    private static func run(
        _ entry: SampleEntry, holders: [String] = [], isHandover: Bool = false,
        change: (inout Notification) -> Void = { _ in }
    )
        async throws -> Shown
    {
        let configuration = try entry.load()
        let access = FileAccess(
            read: { (path) throws(FileAccess.Failure) in content(of: path) },
            glob: { (_) throws(FileAccess.Failure) in [] })
        let ready = try configuration.receivers[0].build(IntegrationResources(files: access))[0]
        var context = IntegrationContext(
            http: { _ in .failure(TransportFailure(.connection, "this must not leave the machine")) },
            readFile: { .success(content(of: $0)) }, externalURL: "http://am",
            userAgent: "AM/1", millisecondsLeft: { _ in 9_000 })
        context.machine.now = { Timestamp(seconds: 1_800_000_000) }
        context.machine.variable = { $0 == "AWS_SESSION_TOKEN" ? "HUSH-session" : nil }
        let alert = TestAlert(
            labels: [Label("severity", "page"), Label("empty", "")], annotations: [Label("summary", "mine")],
            isResolved: false, source: "http://am", at: Timestamp(seconds: 1_800_000_000))
        var notification = alert.notification(
            to: configuration.settings.receivers[0], ready.reference, number: 1,
            until: SteadyTime(nanoseconds: 9))
        if !holders.isEmpty {
            notification.reason = .acknowledged
            notification.alerts = Array(repeating: notification.alerts[0], count: holders.count)
            for (i, holder) in holders.enumerated() { notification.alerts[i].acknowledgedBy = holder }
        }
        if isHandover {
            notification.reason = .handover
            notification.alerts[0].labels = [
                "alertname": "OnCallHandover", "member": "two", "on_call": "rota",
            ]
            notification.alerts[0].annotations = ["summary": "two takes over"]
        }
        change(&notification)
        let dryRun = DryRun(hiding: DryRunSecrets(of: configuration))
        let ending = await DeliveryAttempt.make(
            notification, by: ready.integration, over: dryRun.recordingContext(in: context))
        var isDelivered = false
        if case .delivered = ending.result { isDelivered = true }
        return Shown(
            script: String(decoding: dryRun.script, as: UTF8.self), count: dryRun.count,
            isDelivered: isDelivered,
            texts: dryRun.messages.flatMap(\.fields).map { "\($0.path)=\($0.redacted)" })
    }

    /// How particular requests are shown. Each row has kind, entry, number of requests, expected texts.
    private static let table: [(String, String, Int, [String])] = [
        ("discord", "{webhook_url: 'https://far/HUSH'}", 1, ["POST <secret>?wait=true\n", "AMServerTest"]),
        (
            "email",
            """
            {to: 'to@far', from: 'from@here', text: '.{{ .Status }}', html: '', smarthost: 'mail:25',
             auth_username: u, auth_password: HUSH}
            """,
            1,
            [
                "Mail through mail:25, with STARTTLS\n", "MAIL FROM:<from@here> BODY=8BITMIME\n",
                "RCPT TO:<to@far>\n", "Subject: [FIRING:1] AMServerTest", "\n.firing\n",
            ]
        ),
        (
            "incidentio", "{url: 'https://far/', alert_source_token: HUSH}", 1,
            ["POST https://far/\n", "Authorization: Bearer <secret>\n"]
        ),
        (
            "jira",
            """
            {api_url: 'https://far/', project: P, issue_type: Bug,
             http_config: {basic_auth: {username: u, password: HUSH}}}
            """, 2, ["POST https://far/search", "POST https://far/issue", "Authorization: Basic <secret>\n"]
        ),
        ("mattermost", "{webhook_url: 'https://far/HUSH'}", 1, ["POST <secret>\n"]),
        ("msteams", "{webhook_url: 'https://far/HUSH'}", 1, ["POST <secret>\n"]),
        ("msteamsv2", "{webhook_url_file: /address}", 1, ["POST <secret>\n"]),
        (
            "opsgenie", "{api_key: HUSH}", 1,
            ["POST https://api.opsgenie.com/v2/alerts\n", "Authorization: GenieKey <secret>\n"]
        ),
        (
            "pagerduty", "{routing_key: 'HUSH-{{ .Status }}'}", 1,
            ["POST https://events.pagerduty.com/v2/enqueue\n", "\"routing_key\":\"<secret>\""]
        ),
        ("pagerduty", "{service_key_file: /template}", 1, ["\"service_key\":\"<secret>\""]),
        ("pushover", "{user_key: 'HUSH / \"u', token: HUSH}", 1, ["user=<secret>", "token=<secret>"]),
        (
            "rocketchat", "{api_url: 'https://far', token: HUSH-t, token_id: HUSH-i, channel: c}", 1,
            ["X-Auth-Token: <secret>\n", "X-User-Id: <secret>\n"]
        ),
        ("slack", "{api_url: 'https://far/HUSH', channel: c}", 1, ["POST <secret>\n"]),
        (
            "sns",
            """
            {sigv4: {region: eu-west-1, access_key: AK, secret_key: HUSH}, topic_arn: 'arn:aws:sns:a:b:c'}
            """, 1, ["Authorization: AWS4-HMAC-SHA256 <secret>\n"]
        ),
        (
            "telegram", "{bot_token: 'HUSH:1', chat_id: 5}", 1,
            ["/bot<secret>/sendMessage\n", "\"chat_id\":\"5\""]
        ),
        ("victorops", "{api_key: 'HUSH 1', routing_key: r}", 1, ["/<secret>/r\n"]),
        (
            "webex", "{room_id: r, http_config: {authorization: {credentials: HUSH}}}", 1,
            ["Authorization: Bearer <secret>\n"]
        ),
        (
            "webhook",
            """
            {url: 'https://far/HUSH/{{ .Status }}', http_config: {http_headers: {
              X-Open: {values: [seen], secrets: [HUSH]}, X-File: {files: [/key]}}}}
            """, 1,
            [
                "POST <secret>\n", "X-Open: seen\nX-Open: <secret>\n", "X-File: <secret>\n",
                "\"summary\":\"mine\"",
            ]
        ),
        ("webhook", "{url_file: /address}", 1, ["POST <secret>\n", "\"amserver_test\":\"This is a test"]),
        (
            "wechat", "{corp_id: c, api_secret: HUSH}", 2,
            ["corpsecret=<secret>", "access_token=made-up", "AMServerTest"]
        ),
        (
            "dingtalk", "{webhook_url: 'https://far/?access_token=HUSH', secret: HUSH-s}", 1,
            ["POST <secret>&timestamp=1800000000000&sign=<secret>\n"]
        ),
        ("feishu", "{webhook_url_file: /address, secret_file: /key}", 1, [#""sign":"<secret>""#]),
        ("wecom", "{webhook_url: 'https://far/?key=HUSH'}", 1, ["POST <secret>\n", "AMServerTest"]),
        ("googlechat", "{webhook_url: 'https://far/?token=HUSH'}", 1, ["POST <secret>&requestId="]),
        (
            "matrix", "{homeserver_url: 'https://far', room_id: '!r:far', access_token_file: /key}", 1,
            ["PUT https://far/_matrix/client/v3/rooms/%21r%3Afar/send/", "Authorization: Bearer <secret>\n"]
        ),
        ("ntfy", "{server_url: 'https://far', topic: HUSH-topic}", 1, [#""topic":"<secret>""#]),
        (
            "twilio", "{account_sid: AC1, auth_token_file: /key, from: '+15550100', to: '+15550101'}", 1,
            ["/AC1/Messages.json\n", "Authorization: Basic <secret>\n", "\n  To: +15550101\n"]
        ),
    ]

    /// The example of each integration, and the entries of `table`, which keep the default templates.
    private static func entries(except kinds: [String] = []) throws -> [SampleEntry] {
        // That row of email has a text of its own.
        let email = try SampleEntry("email", "{to: 'to@far', from: 'from@here', smarthost: 'mail:25'}")
        let rows = try table.map { $0.0 == "email" ? email : try SampleEntry($0.0, $0.1) }
        return try (SampleEntry.examples() + rows).filter { !kinds.contains($0.kind) }
    }

    @Test func `every integration shows what it would send, and no secret`() async throws {
        for entry in try SampleEntry.examples() {
            let shown = try await Self.run(entry)
            #expect(shown.isDelivered && shown.count > 0, "\(entry)\(shown)")
            #expect(!shown.script.contains(SampleEntry.mark), "\(entry)")
        }
    }

    @Test func `a request is shown with a mask in place of each secret`() async throws {
        var faults: [String] = []
        for (kind, entry, count, seen) in Self.table {
            let shown = try await Self.run(SampleEntry(kind, entry))
            let missing = seen.filter { !shown.script.contains($0) }
            let isOpen = shown.script.contains("HUSH") || shown.script.contains("empty")
            if !shown.isDelivered || shown.count != count || isOpen || !missing.isEmpty {
                faults.append("\(kind) \(entry): \(shown), missing \(missing)")
            }
        }
        #expect(faults == [], "\(faults.joined(separator: "\n"))")
    }

    /// The settings of an integration's title and texts, if they are not `title` and `message`.
    private static let textKeys: [String: String] = [
        "email": "headers: {Subject: ?}, text: ?, html: ?", "jira": "summary: ?, description: ?",
        "mattermost": "title: ?, text: ?, fallback: ?", "msteams": "title: ?, text: ?, summary: ?",
        "msteamsv2": "title: ?, text: ?", "opsgenie": "message: ?, description: ?",
        "pagerduty": "description: ?", "rocketchat": "title: ?, text: ?",
        "slack": "title: ?, text: ?, fallback: ?", "sns": "subject: ?, message: ?", "telegram": "message: ?",
        "twilio": "message: ?", "victorops": "entity_display_name: ?, state_message: ?",
        "webex": "message: ?", "wechat": "message: ?",
    ]

    /// Whether the message names the alert although its title and texts are `blank`.
    private static func hasFacts(_ kind: String, blank: String, adding more: String = "") async throws -> Bool
    {
        let entry = try #require(try entries().last { $0.kind == kind })
        let keys = (textKeys[kind] ?? "title: ?, message: ?").replacing("?", with: blank)
        let shown = try await run(entry.setting("\(keys), \(more)"))
        #expect(shown.isDelivered)
        return shown.texts.contains { $0.contains("FIRING:1") && $0.contains("AMServerTest") }
    }

    // Webhooks and incident.io send the alerts as data.
    @Test(arguments: Set(IntegrationCatalogue.known.names).subtracting(["webhook", "incidentio"]).sorted())
    func `no integration sends a blank message`(kind: String) async throws {
        #expect(try await Self.hasFacts(kind, blank: #""{{ .CommonAnnotations.nothing }} \n""#))
    }

    @Test(arguments: [("telegram", "'<b></b> <i></i>'"), ("slack", "'** ``'"), ("discord", "'****'")])
    func `markup around nothing is blank`(kind: String, blank: String) async throws {
        #expect(try await Self.hasFacts(kind, blank: blank))
    }

    @Test(arguments: [
        ("slack", "pretext: a"), ("slack", "message_text: a"), ("slack", "image_url: 'https://far/a'"),
        ("slack", "fields: [{title: a, value: b}]"), ("discord", "content: a"),
        ("mattermost", "attachments: [{color: red}, {text: a}]"), ("rocketchat", "fields: [{value: b}]"),
    ])
    func `a message with any content gets no plain facts`(kind: String, content: String) async throws {
        #expect(try await !Self.hasFacts(kind, blank: "' '", adding: content))
    }

    @Test func `every integration's notice of an acknowledgement says who has the alerts`() async throws {
        // These send the alerts as data.
        for entry in try Self.entries(except: ["webhook", "incidentio"]) {
            let shown = try await Self.run(entry, holders: ["db", "web", "db"])
            let text = shown.script + shown.texts.joined()
            #expect(text.contains("ACKNOWLEDGED by db, web"), "\(entry.kind): \(text)")
            #expect(!text.contains("FIRING"), "\(entry.kind)")
            #expect(!text.contains("Alerts Firing"), "\(entry.kind)")
        }
    }

    @Test(arguments: [
        ("pushover", "{user_key: uu, token: tt}", "priority=0"),
        ("pushover", "{user_key: uu, token: tt, priority: '1'}", "priority=1"),
        ("pushover", "{user_key: uu, token: tt}", "[PARTLY ACKNOWLEDGED by db] "),
        ("telegram", "{bot_token: 'HUSH:1', chat_id: 5}", #""disable_notification":"true""#),
        ("telegram", "{bot_token: 'HUSH:1', chat_id: 5}", #"\nAcknowledged by db\n"#),
        ("slack", "{api_url: 'https://far/HUSH', channel: c}", #""color":"warning""#),
        ("rocketchat", "{api_url: 'https://far', token: HUSH, token_id: HUSH}", #""color":"orange""#),
        ("msteams", "{webhook_url: 'https://far/HUSH'}", #""themeColor":"DAA038""#),
        ("msteamsv2", "{webhook_url: 'https://far/HUSH'}", #""color":"Warning""#),
        ("discord", "{webhook_url: 'https://far/HUSH'}", #""color":14327864"#),
        ("email", "{to: 'to@far', from: 'from@here', smarthost: 'mail:25'}", "#8a6100"),
        (
            "twilio", "{account_sid: AC1, auth_token: HUSH, from: '+15550100', to: '+15550101', call: true}",
            "Acknowledged by db:"
        ),
    ])
    func `the notice has another colour and sound than the page`(kind: String, entry: String, seen: String)
        async throws
    {
        let shown = try await Self.run(SampleEntry(kind, entry), holders: ["db", ""])
        #expect((shown.script + shown.texts.joined()).contains(seen), "\(shown)")
    }

    @Test func `every integration shows a manual page without its borrowed labels`() async throws {
        // These also send the labels as data.
        let others = ["webhook", "incidentio", "opsgenie", "pagerduty"]
        for entry in try Self.entries(except: others) {
            // The example of SNS sends the severity as data.
            let entry = try entry.kind == "sns" ? entry.setting("attributes: {}") : entry
            let shown = try await Self.run(entry) {
                $0.groupLabels = [
                    "alertname": ManualPage.alertname, ManualPage.idLabel: "unreadable",
                    ManualPage.targetLabel: "storage",
                    "env": "staging", "severity": "minor",
                ]
                $0.alerts[0].labels = LabelSet($0.groupLabels.labels + [Label("service", "kafka")])
                $0.alerts[0].annotations = ["summary": "Orders fail", "description": "Paged by support."]
            }
            let text = shown.texts.joined(separator: "\n")
            #expect(
                ["storage", "Orders fail", "Paged by support"].allSatisfy { text.contains($0) },
                "\(entry.kind): \(text)")
            #expect(
                !["staging", "kafka", "minor", "unreadable"].contains { text.contains($0) },
                "\(entry.kind): \(text)")
        }
    }

    @Test func `every integration's notice of a handover says who takes over, and looks like no page`()
        async throws
    {
        // These send the alerts as data, or reject the key.
        let others = ["webhook", "incidentio", "jira", "opsgenie", "pagerduty", "victorops"]
        for entry in try Self.entries(except: others) {
            let shown = try await Self.run(entry, isHandover: true)
            let text = shown.texts.joined(separator: "\n")
            #expect(text.contains("two takes over"), "\(entry.kind): \(text)")
            #expect(!text.lowercased().contains("firing"), "\(entry.kind): \(text)")
            #expect(!text.contains("OnCallHandover"), "\(entry.kind): \(text)")
        }
    }

    @Test(arguments: [
        ("pushover", "{user_key: uu, token: tt}", "priority=0"),
        ("pushover", "{user_key: uu, token: tt}", "title=[ON CALL] two (rota)"),
        ("pushover", "{user_key: uu, token: HUSH}", "url=http://am/#/alerts?filter=%40receiver%3D%22rota%22"),
        ("ntfy", "{server_url: 'https://far', topic: HUSH}", #""priority":3"#),
        ("slack", "{api_url: 'https://far/HUSH', channel: c}", ##""color":"#2f6fde""##),
        ("msteamsv2", "{webhook_url: 'https://far/HUSH'}", #""color":"Accent""#),
    ])
    func `the notice of a handover has a colour and a sound of its own`(
        kind: String, entry: String, seen: String
    ) async throws {
        let shown = try await Self.run(SampleEntry(kind, entry), isHandover: true)
        #expect((shown.script + shown.texts.joined()).contains(seen), "\(shown)")
    }

    @Test func `a secret is hidden in each form, and within another`() {
        let redactor = SecretRedactor(["a/b \"c", "a/b", "<s", "\u{E9}"].map(Secret.init))
        let text = #"a/b "c a/b \"c a%2Fb%20%22c a%2Fb+%22c a/b <s \u003cs é e%C3%A9 <secret>"#
        #expect(
            redactor.hide(text)
                == "<secret> <secret> <secret> <secret> <secret> <secret> <secret> <secret> e<secret> "
                + "<secret>ecret>")
    }

    @Test func `a resolved test closes what the firing one opened`() {
        func notification(_ isResolved: Bool) -> Notification {
            let alert = TestAlert(
                labels: [Label("a", "b")], annotations: [], isResolved: isResolved, source: "",
                at: Timestamp(seconds: 1_800_000_000))
            return alert.notification(
                to: Receiver(name: "r"), IntegrationRef(kind: "k", index: 0, sendResolved: true), number: 1,
                until: SteadyTime(nanoseconds: 9))
        }
        let (first, last) = (notification(false), notification(true))
        #expect(first.groupKey == "test:{alertname=\"AMServerTest\"}")
        #expect(last.groupKey == first.groupKey)
        #expect(last.alerts[0].fingerprint == first.alerts[0].fingerprint)
        #expect(last.alerts[0].isResolved)
        #expect(last.alerts[0].startsAt < last.alerts[0].endsAt)
        #expect(last.reason == .allAlertsResolved)
        #expect(first.alerts[0].labels == ["a": "b", "alertname": "AMServerTest"])
        #expect(first.alerts[0].annotations[TestAlert.mark] == TestAlert.text)
    }

    @Test func `a message is split into its texts, whatever its format`() async throws {
        let table: [(kind: String, entry: String, texts: [String])] = [
            (
                "webhook", "{url: http://far/HUSH-path}",
                ["method=POST", "url=<secret>", "receiver=a", "alerts[0].labels.severity=page"]
            ),
            (
                "pushover", "{user_key: HUSH-user, token: HUSH-token, title: a & b, message: ü c}",
                ["user=<secret>", "title=a & b", "message=ü c"]
            ),
            (
                "email",
                """
                {to: you@far, from: me@far, smarthost: "far:25", require_tls: false, headers: {Subject: "Größe ü"},
                 html: "<p>=é</p>", text: "a line that is so long that it has to be broken into two of them, =3D\\nü"}
                """,
                [
                    "subject=Größe ü", "to=you@far", "html=<p>=é</p>",
                    "text=a line that is so long that it has to be broken into two of them, =3D\nü",
                ]
            ),
        ]
        var missing: [String] = []
        for row in table {
            let shown = try await Self.run(SampleEntry(row.kind, row.entry))
            missing += row.texts.filter { !shown.texts.contains($0) }.map { "\(row.kind): \($0)" }
            missing += shown.texts.filter { $0.contains("HUSH") }
        }
        #expect(missing == [])
    }
}
