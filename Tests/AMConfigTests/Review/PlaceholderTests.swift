import Testing

@testable import AMConfig

/// Strings that a tool should have replaced, and strings that only look like them.
struct PlaceholderTests {
    /// Each row has the keys above a string, the string, and the placeholder as shown, which is empty if the
    /// placeholder has more than a name.
    private static let placeholders: [(String, String, String)] = [
        ("slack_api_url", "${SLACK_WEBHOOK_URL}", "${SLACK_WEBHOOK_URL}"),
        ("api_url", "https://hooks.slack.com/services/${SLACK_TOKEN}", "${SLACK_TOKEN}"),
        ("api_url", "$SLACK_WEBHOOK_URL", "$SLACK_WEBHOOK_URL"),
        ("api_url", "$(SLACK_URL)", "$(SLACK_URL)"),
        ("api_url", "%SLACK_URL%", "%SLACK_URL%"), ("api_url", "@SLACK_URL@", "@SLACK_URL@"),
        ("api_url", "__SLACK_URL__", "__SLACK_URL__"),
        ("api_url", "<your-webhook-url>", "<your-webhook-url>"),
        ("api_url", "https://hooks.slack.com/services/XXXXXXXXX/YYYY/ZZZZ", ""),
        ("url", "https://example.org/{{ .Values.hook }}", "{{ .Values.hook }}"),
        ("url", "{{ env \"HOOK_URL\" }}", "{{ env \"HOOK_URL\" }}"),
        ("url", "{{ hook_url }}", "{{ hook_url }}"),
        ("url", "{% if x %}a{% endif %}", "{% … %}"), ("url", "#{HOOK_URL}#", "#{HOOK_URL}"),
        ("url", "((slack.url))", "((slack.url))"), ("url", "<%= @url %>", "<%= @url %>"),
        ("auth_password", "[[ .Password ]]", "[[ .Password ]]"),
        ("auth_password", "ENC[AES256_GCM,data:x,iv:y,tag:z,type:str]", "ENC[AES256_GCM,…"),
        ("api_url", "op://team/slack/url", "op://…"),
        ("bot_token", "<path:team/data/bot#token>", "<path:team/data/bot#token>"),
        ("to", "${ALERT_EMAIL_TO}", "${ALERT_EMAIL_TO}"), ("to", "$ALERT_EMAIL_TO", "$ALERT_EMAIL_TO"),
        ("smarthost", "${SMTP_HOST}:${SMTP_PORT}", "${SMTP_HOST}"),
        ("smarthost", "${SMTP_HOST:-mail}:25", "${SMTP_HOST}"),
        ("auth_password", "${SMTP_PASSWORD}", "${SMTP_PASSWORD}"),
        ("auth_password", "$SMTP_PASSWORD", "$SMTP_PASSWORD"),
        ("auth_password", "${SMTP_PASSWORD:-s3cr3t}", "${SMTP_PASSWORD}"),
        ("bot_token", "YOUR_BOT_TOKEN", ""), ("bot_token", "changeme", ""),
        ("routing_key", "your-routing-key-here", ""),
        ("service_key", "<service key>", "<service key>"),
        ("chat_id", "${CHAT_ID}", "${CHAT_ID}"), ("group_wait", "${GROUP_WAIT}", "${GROUP_WAIT}"),
        ("receiver", "${RECEIVER}", "${RECEIVER}"), ("text", "see ${GRAFANA_URL}/d/1", "${GRAFANA_URL}"),
        ("matchers", "env=\"${ENVIRONMENT}\"", "${ENVIRONMENT}"),
    ]

    /// Each row has the keys above a string, and the string.
    private static let plain: [(String, String)] = [
        ("api_url", "https://hooks.slack.com/services/T0/B0/x1"), ("to", "team@example.org"),
        ("url", "https://example.org/?q=%C3%A4%20b"), ("url", "https://example.org/a_b__c"),
        ("url", "https://example.org/{{ .GroupLabels.team }}"),
        ("channel", "#{{ .CommonLabels.team }}"), ("auth_password", "a((b))c"), ("name", "db (main)"),
        ("channel", "{{ template \"channel\" . }}"),
        ("from", "Alerts <alerts@example.org>"), ("to", "\"Team\" <team@example.org>"),
        ("auth_password", "pa$$word"), ("auth_password", "a$Bc%D9%x@F@"), ("auth_password", "$2y$10$abc"),
        ("auth_password", "x${y}z"), ("auth_password", "$ecret"), ("auth_password", "correct horse"),
        ("bot_token", "123456:AAE-here-is-4"), ("auth_password", "{{abc"),
        ("matchers", "instance=~\"db.*$\""), ("matchers", "name=~\"^(a|b)$\""), ("matchers", "path=\"$\""),
        ("match_re.service", "^(foo|bar)$"), ("match_re.name", "a$B"),
        ("text", "costs $5 or US$ 7"), ("text", "{{ range .Alerts }}{{ .Labels.x }}{{ end }}"),
        ("text", "{{ $x := .Alerts }}{{ $x }}"), ("text", "<b>bold</b> <https://example.org|link>"),
        ("text", "{{ .CommonLabels.ENV_NAME }} 100%CPU%"), ("text", "{{ now }}"),
        ("description", "use $HOME"), ("receiver", "null"), ("username", "DOMAIN\\user"),
    ]

    private static func found(_ keys: String, _ text: String) -> Placeholder? {
        let steps = keys.split(separator: ".").map { ConfigPath.Step.key(String($0)) }
        return Placeholder.first(in: text, of: KeyPurpose(of: ConfigPath(steps + [.index(0)])))
    }

    @Test func `placeholders are found, and no secret is shown`() {
        var faults: [String] = []
        for (keys, text, expected) in Self.placeholders {
            let found = Self.found(keys, text)
            if found?.shown != expected { faults.append("\(keys): \(text): \(found?.shown ?? "nothing")") }
        }
        #expect(faults == [], "\(faults.joined(separator: "\n"))")
    }

    @Test func `passwords, expressions, templates and prose are no placeholders`() {
        var faults: [String] = []
        for (keys, text) in Self.plain {
            if let found = Self.found(keys, text) { faults.append("\(keys): \(text): \(found.shown)") }
        }
        #expect(faults == [], "\(faults.joined(separator: "\n"))")
    }
}
