import AMHTTPClient
import AMMessages
import AMNotify
import AMSystem
import AMTesting
import AMText
import Testing

@testable import AMServer

/// A button works in the same way whether the server has started with it, or a reload has added, restored or changed it.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct ButtonReloadTests {
    private struct Button: Sendable {
        /// The name of the integration, and of its receiver.
        let name: String
        /// The integration's settings without the button. `URL` stands for the URL of its service, and `FILE` for the file with its token.
        let keys: String
        var buttonKeys = "ack_button: true"
        /// Presses the button of a message, if it has one.
        let press: @Sendable (HTTPRequest, MockButtonServices, TestNode) async throws -> Void
    }

    /// One version of the configuration.
    private struct Step {
        /// The integrations that have a button.
        var enabled: [String]
        var token = "xapp-first"
    }

    private static let buttons = [
        Button(
            name: "slack", keys: "app_url: 'URL/chat.postMessage', app_token: xoxb-bot, channel: '#a'",
            buttonKeys: "ack_button: true, socket_token_file: FILE"
        ) { message, services, _ in
            let blocks = try JSONValue(parsing: message.body)["attachments"]?.array?.last?["blocks"]
            if let token = blocks?[0]?["elements"]?[0]?["value"]?.string { services.pressInSlack(token) }
        },
        Button(name: "telegram", keys: "api_url: 'URL', bot_token_file: FILE, chat_id: 1") {
            message, services, _ in
            let keyboard = try JSONValue(parsing: message.body)["reply_markup"]?["inline_keyboard"]
            if let token = keyboard?[0]?[0]?["callback_data"]?.string { services.pressInTelegram(token) }
        },
        Button(name: "pushover", keys: "api_url: 'URL', token_file: FILE, user_key: u") { _, _, _ in },
        Button(name: "ntfy", keys: "server_url: 'URL', topic: t") { message, _, node in
            guard let action = try JSONValue(parsing: message.body)["actions"]?[0] else { return }
            try await post(
                action["body"]?.string ?? "", as: action["headers"]?["Content-Type"]?.string ?? "text/plain",
                to: action["url"]?.string ?? "", node)
        },
        Button(
            name: "twilio",
            keys:
                "api_url: 'URL', account_sid: AC1, auth_token: t, from: '+12125550100', to: '+12125550101', call: true"
        ) { message, _, node in
            let form = URLQuery.parse(String(decoding: message.body, as: UTF8.self)).parameters
            let parts = form.first { $0.0 == "Twiml" }?.1.split(separator: "\"") ?? []
            guard let url = parts.first(where: { $0.hasPrefix(ackURL) }) else { return }
            try await post("Digits=1", as: "application/x-www-form-urlencoded", to: String(url), node)
        },
    ]

    private static let ackURL = "https://ack.example.org"

    /// Posts to a link, as a reverse proxy at `ackURL` would.
    private static func post(_ body: String, as type: String, to url: String, _ node: TestNode) async throws {
        let client = HTTPClient()
        defer { client.stop(graceMilliseconds: 0) }
        try #require(url.hasPrefix(ackURL + "/"))
        let request = OutgoingRequest(
            method: "POST", url: "http://\(node.server.addresses[0])\(url.dropFirst(ackURL.count))",
            headers: HTTPFields([.init("Content-Type", type)]), body: Array(body.utf8),
            timeoutMilliseconds: 120_000)
        #expect(try await client.send(request).status == 200)
    }

    /// Writes the token's file, and returns the configuration.
    private static func prepare(_ step: Step, _ services: MockButtonServices, in directory: TestDirectory)
        -> String
    {
        directory.write("token", step.token)
        let routes = buttons.map { "{receiver: \($0.name), matchers: ['alertname=~\"\($0.name).*\"']}" }
        let receivers = buttons.map { button in
            let keys = button.keys.replacing("URL", with: "http://\(services.address)/\(button.name)")
            let more = step.enabled.contains(button.name) ? ", " + button.buttonKeys : ""
            return "{name: \(button.name), \(button.name)_configs: [{\(keys)\(more), pause: 0s}]}"
        }
        return """
            route: {receiver: slack, group_by: [alertname], group_wait: 0s, routes: [\(routes.joined(separator: ", "))]}
            receivers: [\(receivers.joined(separator: ", "))]
            """.replacing("FILE", with: directory.path + "/token")
    }

    /// The names of the acknowledged alerts, sorted.
    private static func acknowledged(_ node: TestNode) async throws -> [String] {
        let silences =
            try JSONValue(parsing: Array(try await node.get("/api/v2/silences").text.utf8)).array ?? []
        return silences.compactMap { $0["matchers"]?[0]?["value"]?.string }.sorted()
    }

    /// Starts with the first step, and reloads with each further one. Each time, all receivers are paged,
    /// and all buttons in their messages are pressed.
    private static func run(_ steps: [Step], opening sockets: Int) async throws {
        let (services, directory) = (try MockButtonServices(), TestDirectory())
        directory.write("key", String(repeating: "k", count: 32))
        let node = try TestNode(
            prepare(steps[0], services, in: directory),
            ["--web.ack-key-file=\(directory.path)/key", "--web.ack-url=" + ackURL], in: directory)
        defer { node.server.stop() }
        let start = SystemClock.steady()
        var expected: [String] = []
        for (number, step) in steps.enumerated() {
            let enabled = step.enabled
            if number > 0 {
                directory.write("alertmanager.yml", prepare(step, services, in: directory))
                try #require(await node.send("POST", "/-/reload").status == 200)
            }
            if step.token != steps[0].token { services.revoke(steps[0].token) }
            // Pushover is asked about this message before the next one, and says that nobody has pressed it.
            _ = try await node.post("pushover-unpressed\(number)")
            try #require(services.message(about: "unpressed\(number)") != nil)
            for button in buttons {
                _ = try await node.post("\(button.name)\(number)")
                let message = try #require(services.message(about: "\(button.name)\(number)"))
                try await button.press(message, services, node)
            }
            expected = (expected + enabled.map { "\($0)\(number)" }).sorted()
            try #require(services.waitUntilPressesAreFetched(withPushover: enabled.contains("pushover")))
            try await pollWhile { try await acknowledged(node).count < expected.count }
            #expect(try await acknowledged(node) == expected)
            // A removed button must not keep the app or the bot from other programs.
            try await pollWhile { services.slackSocket.hasClient != enabled.contains("slack") }
            let metric = #"amserver_ack_channel_up{integration="telegram"}"#
            try await pollWhile { try await node.metric(metric) != (enabled.contains("telegram") ? 1 : nil) }
        }
        try await pollWhile {
            !node.log.messages.contains { $0.contains("Failed to respond to a button press") }
        }
        #expect(node.log.all.filter { $0.contains("hush") } == [])
        // A reload keeps an unchanged socket. On a very busy machine, the mock's silence may have ended one.
        let mayHaveTimedOut = SystemClock.steady() - start >= SlackSocketMode.idleTimeout
        #expect(services.slackSocket.acceptedCount == sockets || mayHaveTimedOut)
    }

    @Test(arguments: [false, true])
    func `each button works exactly while the configuration has it`(reloads: Bool) async throws {
        let all = Self.buttons.map(\.name)
        let changes =
            [[], all, ["slack"], [], all].map { Step(enabled: $0) } + [
                Step(enabled: all, token: "xapp-second")
            ]
        try await Self.run(reloads ? changes : [Step(enabled: all)], opening: reloads ? 3 : 1)
    }
}
