import AMMessages
import AMNotify
import AMText
import Testing

/// An error in the template of one field does not prevent the notification, and is reported. The notification
/// fails only if it needs the field; the failure has the field's name.
@Suite struct FieldFailureTests {
    /// The usual mistake: a template asks the group for the labels of an alert.
    private static let mistake = "'{{ .Labels.severity }}'"
    private static let message = "can't evaluate field Labels in type *template.Data"

    /// An integration, the keys that it requires, and its fields.
    private struct Kind {
        var name: String
        /// Has the form `key: value, …`.
        var base: String
        /// Has the form `key` or, with `?` for the template, `key: {job: ?}`, then the field's name in the
        /// log.
        var fields: [(String, String)]
        /// Fields without which no notification is sent. They are written like `fields`.
        var required: [(String, String)] = []
    }

    private static func same(_ names: String) -> [(String, String)] {
        names.split(separator: " ").map { (String($0), String($0)) }
    }

    private static let pagers = [
        Kind(
            name: "pagerduty", base: "routing_key: k, url: 'http://h/'",
            fields: same("description client client_url source severity class component group") + [
                ("details: {job: ?}", "details.job"), ("details: {a: {b: [?]}}", "details.a"),
                ("images: [{src: ?}]", "images[0].src"), ("links: [{href: ?}]", "links[0].href"),
            ]),
        Kind(
            name: "pagerduty", base: "url: 'http://h/'", fields: [],
            required: same("routing_key service_key")),
        Kind(
            name: "opsgenie", base: "api_key: k, api_url: 'http://h/'",
            fields: same("message description source entity actions tags note priority") + [
                ("details: {job: ?}", "details.job"),
                ("responders: [{name: ?, type: team}, {name: t, type: team}]", "responders[0]"),
            ],
            required: [("responders: [{name: ?, type: team}]", "responders[0]")]),
        Kind(
            name: "victorops", base: "api_key: k, api_url: 'http://h/', routing_key: r",
            fields: same("message_type state_message entity_display_name monitoring_tool") + [
                ("custom_fields: {job: ?}", "custom_fields.job")
            ]),
        Kind(
            name: "victorops", base: "api_key: k, api_url: 'http://h/'", fields: [],
            required: same("routing_key")),
        Kind(
            name: "pushover", base: "user_key: u, token: t",
            fields: same("title message url url_title device sound priority")),
        Kind(name: "pushover", base: "user_key: u", fields: [], required: same("token")),
        Kind(
            name: "sns", base: "topic_arn: t, sigv4: {region: r, access_key: a, secret_key: s}",
            fields: same("subject message") + [("attributes: {job: ?}", "attributes.job")],
            required: same("api_url")),
        Kind(
            name: "sns", base: "sigv4: {region: r, access_key: a, secret_key: s}", fields: [],
            required: same("topic_arn phone_number target_arn")),
    ]

    private static let chats = [
        Kind(
            name: "slack", base: "api_url: 'http://h/'",
            fields: same(
                """
                title title_link pretext text fallback callback_id image_url thumb_url footer color username \
                icon_emoji icon_url message_text channel
                """) + [
                    ("fields: [{title: t, value: ?}]", "fields[0].value"),
                    ("actions: [{type: button, text: ?, url: u}]", "actions[0].text"),
                ]),
        Kind(name: "discord", base: "webhook_url: 'http://h/'", fields: same("title message content")),
        Kind(name: "msteams", base: "webhook_url: 'http://h/'", fields: same("title summary text")),
        Kind(name: "msteamsv2", base: "webhook_url: 'http://h/'", fields: same("title text")),
        Kind(
            name: "mattermost", base: "webhook_url: 'http://h/'",
            fields: same("username text fallback color pretext title title_link footer icon_url icon_emoji"),
            required: same("channel")),
        Kind(
            name: "rocketchat", base: "api_url: 'http://h/', token: t, token_id: i",
            fields: same("title title_link text color emoji icon_url image_url thumb_url"),
            required: same("channel")),
        Kind(name: "telegram", base: "bot_token: t, chat_id: 1", fields: same("message")),
        Kind(
            name: "webex", base: "room_id: r, http_config: {authorization: {credentials: c}}",
            fields: same("message")),
        Kind(
            name: "wechat", base: "api_secret: s, corp_id: c", fields: same("message"),
            required: same("to_user to_party to_tag agent_id")),
        Kind(
            name: "jira", base: "api_url: 'http://h/rest/api/2/', project: P, issue_type: Bug",
            fields: same("summary description priority") + [
                ("labels: [?]", "labels[0]"), ("fields: {team: ?}", "fields.team"),
            ]),
        Kind(
            name: "webhook", base: "url: 'http://h/'",
            fields: [("payload: {text: ?, n: 1}", "payload"), ("payload: ?", "payload")]),
    ]

    private static func entry(_ kind: Kind, _ field: String) -> String {
        let text = field.contains("?") ? field.replacing("?", with: mistake) : "\(field): \(mistake)"
        return "{\(kind.base), \(text)}"
    }

    @Test func `the service accepts the message whatever field is wrong, and the error is reported`()
        async throws
    {
        var faults: [String] = []
        for kind in Self.pagers + Self.chats {
            for (field, name) in kind.fields {
                let attempts = try Attempts(
                    kind.name, Self.entry(kind, field), service: StrictService.service(to: kind.name))
                let result = await attempts.attempt()
                let isNoted = attempts.failures.map(\.field) == [name]
                let sent = attempts.sent.map { $0.url + $0.text }.joined()
                if result != "delivered" || !isNoted || !sent.contains("Disk") {
                    faults.append("\(kind.name) \(field): \(result), \(attempts.failures), \(sent)")
                }
            }
        }
        #expect(faults == [])
    }

    @Test func `an error in a required field fails the notification with the name of the field`() async throws
    {
        var faults: [String] = []
        for kind in Self.pagers + Self.chats {
            for (field, name) in kind.required {
                let attempts = try Attempts(
                    kind.name, Self.entry(kind, field), service: StrictService.service(to: kind.name))
                let result = await attempts.attempt()
                if !result.contains(name) || !result.contains(Self.message) {
                    faults.append("\(kind.name) \(field): \(result)")
                }
            }
        }
        #expect(faults == [])
    }

    @Test func `plain facts replace a blank text, which services refuse`() async throws {
        let table = [
            ("pagerduty", "routing_key: k, url: 'http://h/', description: ?"),
            ("opsgenie", "api_key: k, api_url: 'http://h/', message: ?"),
            ("victorops", "api_key: k, routing_key: r, api_url: 'http://h/', state_message: ?"),
            ("sns", "topic_arn: t, sigv4: {region: r, access_key: a, secret_key: s}, message: ?, subject: ?"),
            ("telegram", "bot_token: t, chat_id: 1, message: ?"),
            ("telegram", "bot_token: t, chat_id: 1, parse_mode: MarkdownV2, message: ?"),
            ("webex", "room_id: r, http_config: {authorization: {credentials: c}}, message: ?"),
            ("msteams", "webhook_url: 'http://h/', title: ?, summary: ?, text: ?"),
            ("msteamsv2", "webhook_url: 'http://h/', title: ?, text: ?"),
            ("jira", "api_url: 'http://h/rest/api/2/', project: P, issue_type: Bug, summary: ?"),
            (
                "jira",
                "api_url: 'http://h/rest/api/3/', project: P, issue_type: Bug, summary: ?, description: ?"
            ),
        ]
        var faults: [String] = []
        for (kind, entry) in table {
            for blank in [
                "'{{ .CommonAnnotations.nothing }}'", "\"{{ if true }} \\n {{ end }}\"", #""\u200B\u00A0""#,
                "'{{ .CommonAnnotations.nothing }}: ({{ .CommonAnnotations.nothing }})'",
            ] {
                let attempts = try Attempts(
                    kind, "{\(entry.replacing("?", with: blank))}", service: StrictService.service(to: kind))
                let result = await attempts.attempt()
                let sent = attempts.sent.map { $0.url + $0.text }.joined()
                if result != "delivered" || !sent.contains("Disk") || attempts.failures != [] {
                    faults.append("\(kind) \(blank): \(result), \(sent)")
                }
            }
        }
        #expect(faults == [])
    }
}
