import AMConfig
import AMCore
import AMNotify
import AMText
import Testing

/// An entry that sets a secret or its file inherits neither from `global`.
struct SecretInheritanceTests {
    private static let mail = "to: a@b, from: a@b, smarthost: 'h:25'"

    @Test(arguments: [
        ("opsgenie", "api_key", "opsgenie", ""), ("victorops", "api_key", "victorops", "routing_key: r"),
        ("telegram", "bot_token", "telegram", "chat_id: 1"), ("wechat", "api_secret", "wechat", "corp_id: c"),
        ("rocketchat", "token", "rocketchat", "token_id: i"),
        ("rocketchat", "token_id", "rocketchat", "token: t"),
        ("mattermost", "webhook_url", "mattermost", ""), ("slack", "api_url", "slack", ""),
        ("slack", "app_token", "slack", ""),
        ("slack", "socket_token", "slack", "app_token: t, ack_button: true"),
        ("email", "auth_password", "smtp", mail), ("email", "auth_secret", "smtp", mail),
        ("twilio", "auth_token", "twilio", "account_sid: AC1, from: '+4930100', to: '+4930123'"),
    ])
    func `the nearer key counts`(kind: String, key: String, prefix: String, others: String) throws {
        let loader = ConfigurationLoader(
            catalogue: .known,
            environment: DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil }))
        let forms = ["\(key): 'http://h/inline'", "\(key)_file: /file"]
        let shown = ["\(key): <secret>", "\(key)_file: /file"]
        for (global, own) in [(0, 1), (1, 0), (0, nil), (1, nil)] {
            let entry = [own.map { forms[$0] } ?? "", others].filter { !$0.isEmpty }.joined(separator: ", ")
            let text = """
                global: {\(prefix)_\(forms[global])}
                route: {receiver: r}
                receivers: [{name: r, \(kind)_configs: [{\(entry)}]}]
                """
            let lines = try loader.load(Array(text.utf8), directory: "/").original.split(separator: "\n")
                .map { String($0.drop { " -".contains($0) }) }
            #expect(lines.filter(shown.contains) == [shown[own ?? global]], "\(text)")
        }
    }
}
