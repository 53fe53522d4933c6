import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMText
import Testing

/// The keys for buttons, the messages that get one, and the connections that follow from them.
@Suite struct ButtonKeysTests {
    private static let slack = "api_url: 'http://far/hook'"
    private static let telegram = "api_url: 'http://far', chat_id: 1"

    private static func load(_ entries: String, global: String = "") throws -> LoadedConfiguration {
        let text = "{global: {\(global)}, route: {receiver: r}, receivers: [{name: r, \(entries)}]}"
        let environment = DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil })
        let configuration = try ConfigurationLoader<any Integration>(
            catalogue: .known, environment: environment
        )
        .load(Array(text.utf8), directory: "/")
        let files = FileAccess(read: { _ in [] }, glob: { _ in [] })
        return try LoadedConfiguration(configuration, IntegrationResources(files: files), ackKeys: .simulated)
    }

    @Test(arguments: [
        ("ack_button: true", "ack_button needs socket_token or socket_token_file"),
        ("socket_token: t", "socket_token needs ack_button: true"),
        ("ack_button: true, socket_token: t, socket_token_file: f", "at most one of socket_token &"),
        ("ack_duration: 2h", "ack_duration needs ack_button: true"),
        ("ack_button: true, socket_token: t, ack_duration: 25h", "at most 24h"),
        ("ack_button: true, socket_token: t, ack_duration: 0s", "more than 0s"),
    ])
    func `wrong keys are refused`(keys: String, text: String) {
        let error = #expect(throws: ConfigError.self) {
            try Self.load("slack_configs: [{\(Self.slack), \(keys)}]")
        }
        #expect(error?.text.contains(text) == true)
    }

    @Test(arguments: [
        ("slack_configs: [{\(slack), ack_button: true}]", true), ("slack_configs: [{\(slack)}]", false),
        ("telegram_configs: [{\(telegram), ack_button: true}]", true),
        ("telegram_configs: [{\(telegram)}]", false),
    ])
    func `only a message with unacknowledged alerts has a button`(entries: String, isOn: Bool) async throws {
        let loaded = try Self.load(entries, global: "slack_socket_token: xapp-1, telegram_bot_token: '1:bot'")
        #expect(loaded.ackSources.isEmpty == !isOn)
        #expect(!loaded.original.contains("xapp-1"))
        var held = Attempts.firing
        held.acknowledgedBy = "duty"
        var buttons: [Bool] = []
        for alerts in [[Attempts.firing], [held, Attempts.firing], [held], [Attempts.resolved]] {
            var notification = OneAttempt.notification(
                loaded.settings.receivers[0].integrations[0], isResolved: false)
            notification.alerts = alerts
            let context = IntegrationContext(
                http: {
                    Attempts.response(
                        400, #"{"description":"\#($0.text.filter { !"\"\\\n".contains($0) })"}"#)
                },
                readFile: { _ in .success([]) }, externalURL: "http://am", userAgent: "AM/1",
                millisecondsLeft: { _ in 9_000 })
            // The service repeats the message in its rejection, which hides the token.
            let result = "\(await loaded.deliver(notification, in: context).result)"
            buttons.append(result.contains("value:<secret>") || result.contains("callback_data:<secret>"))
        }
        #expect(buttons == [isOn, isOn, false, false])
    }

    @Test(
        arguments: ["slack_configs: [{\(slack)", "telegram_configs: [{\(telegram)"],
        ["", ", ack_duration: 1h"])
    func `the button of a manual page says that it lasts, unless a duration is set`(
        entry: String, keys: String
    )
        async throws
    {
        let loaded = try Self.load(
            entry + ", ack_button: true\(keys)}]",
            global: "slack_socket_token: xapp-1, telegram_bot_token: '1:bot'")
        var page = Attempts.firing
        page.labels = ["alertname": ManualPage.alertname, ManualPage.idLabel: "1"]
        var lasts: [Bool] = []
        for alerts in [[page], [page, Attempts.resolved], [page, Attempts.firing], [Attempts.firing]] {
            var notification = OneAttempt.notification(
                loaded.settings.receivers[0].integrations[0], isResolved: false)
            notification.alerts = alerts
            let context = IntegrationContext(
                http: {
                    Attempts.response(400, #"{"description":"lasts:\#($0.text.contains("until it ends"))"}"#)
                },
                readFile: { _ in .success([]) }, externalURL: "http://am", userAgent: "AM/1",
                millisecondsLeft: { _ in 9_000 })
            lasts.append("\(await loaded.deliver(notification, in: context).result)".contains("lasts:true"))
        }
        #expect(lasts == [keys.isEmpty, keys.isEmpty, false, false])
    }

    @Test func `each app and bot has one connection, wherever its token is written`() throws {
        let (slack, telegram) = ("\(Self.slack), ack_button: true", "\(Self.telegram), ack_button: true")
        var sources = try Self.load(
            """
            slack_configs: [{\(slack), socket_token: a}, {\(slack), socket_token_file: f}, \
            {\(slack), socket_token: b}], telegram_configs: [{\(telegram), bot_token_file: f}, \
            {\(telegram), bot_token: a}]
            """
        ).ackSources
        func names(_ hasSettled: Bool, _ isFirst: Bool) -> [String] {
            sources.wanted(hasSettled: hasSettled, fetches: { _ in isFirst }).map { $0.obstacle ?? $0.name }
        }
        #expect(sources.files == ["f"])
        sources.read("f", .success([]))
        #expect(names(true, false) == ["r/slack[0]", "the token cannot be read: f is empty", "r/slack[2]"])
        sources.read("f", .success(Array("a\n".utf8)))
        #expect(names(true, true) == ["r/slack[0]", "r/slack[2]", "r/telegram[0]"])
        sources.read("f", .failure(TextFailure("gone")))
        #expect(names(true, false) == ["r/slack[0]", "r/slack[2]"])
        #expect(names(false, false) == [])
    }
}
