import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMTesting
import AMText
import Testing

/// Later notifications of a group as replies to its first message.
@Suite struct SlackThreadTests {
    private static let first = values("1.1")
    private static let updating = ", update_message: true"
    private static let button = ", ack_button: true, socket_token: s"
    private static let threaded = #"{"ok":true,"channel":"C1","ts":"2.2","message":{"thread_ts":"1.1"}}"#
    private static let unthreaded = #"{"ok":true,"channel":"C1","ts":"2.2","message":{"ts":"2.2"}}"#

    private static func values(_ timestamp: String, channel: String = "#a") -> [LogEntry.ReceiverPair] {
        [("amserver_channel", channel), ("channelId", "C1"), ("threadTs", timestamp)].map {
            LogEntry.ReceiverPair(key: $0, value: .text($1))
        }
    }

    private static func rejection(_ error: String) -> String { #"{"ok":false,"error":"\#(error)"}"# }

    private static func slack(_ more: String = "", reply: String = threaded, update: String = #"{"ok":true}"#)
        throws -> Attempts
    {
        let entry = "app_token: t, app_url: 'http://h/api/chat.postMessage', post_updates_to_thread: true"
        return try Attempts("slack", "{\(entry), channel: '#a'\(more)}") { request in
            let isReply = StrictService.json(request)["thread_ts"] != nil
            return Attempts.response(
                200, request.url == "http://h/api/chat.update" ? update : isReply ? reply : unthreaded)
        }
    }

    /// Where each request has put its message.
    private static func placements(_ attempts: Attempts) -> [String] {
        attempts.sent.map { request in
            let body = StrictService.json(request)
            let parts = [
                body["channel"]?.string, body["thread_ts"]?.string.map { "reply to \($0)" },
                body["ts"]?.string.map { "update of \($0)" },
                body["reply_broadcast"]?.bool == true ? "in channel" : nil,
            ]
            return parts.compactMap(\.self).joined(separator: " ")
        }
    }

    private static func load(_ entry: String, global: String = "") throws -> Configuration<any Integration> {
        try load(
            file:
                "global: {\(global)}\nroute: {receiver: a}\nreceivers: [{name: a, slack_configs: [\(entry)]}]"
        )
    }

    private static func load(file: String) throws -> Configuration<any Integration> {
        let environment = DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil })
        return try ConfigurationLoader(catalogue: .known, environment: environment)
            .load(Array(file.utf8), directory: "/")
    }

    @Test func `the first message is posted in the channel and kept`() async throws {
        let slack = try Self.slack()
        #expect(await slack.attempt() == "delivered")
        #expect(Self.placements(slack) == ["#a"] && slack.kept == Self.values("2.2"))
    }

    @Test(arguments: NotifyReason.examples)
    func `only what pages nobody anew stays in the thread`(reason: NotifyReason) async throws {
        let quiet: [NotifyReason] = [
            .repeatIntervalElapsed, .someAlertsResolved, .allAlertsResolved, .acknowledged, .silenced,
        ]
        let plain = try Self.slack()
        #expect(await plain.attempt(kept: Self.first, reason: reason) == "delivered")
        #expect(Self.placements(plain) == ["C1 reply to 1.1" + (quiet.contains(reason) ? "" : " in channel")])
        #expect(plain.kept == (reason == .allAlertsResolved ? [] : nil))
        let slack = try Self.slack(Self.button)
        #expect(await slack.attempt(kept: Self.first, reason: reason) == "delivered")
        #expect(Self.placements(slack) == [quiet.contains(reason) ? "C1 reply to 1.1" : "#a"])
        #expect(
            slack.kept
                == (reason == .allAlertsResolved ? [] : quiet.contains(reason) ? nil : Self.values("2.2")))
    }

    @Test func `a reply that Slack posts in the channel is the new first message`() async throws {
        let slack = try Self.slack(reply: Self.unthreaded)
        #expect(await slack.attempt(kept: Self.first, reason: .repeatIntervalElapsed) == "delivered")
        #expect(Self.placements(slack) == ["C1 reply to 1.1"] && slack.kept == Self.values("2.2"))
    }

    @Test(arguments: ["cannot_reply_to_message", "restricted_action_thread_locked", "channel_not_found"])
    func `a reply that is refused is posted as the new first message`(error: String) async throws {
        let slack = try Self.slack(reply: Self.rejection(error))
        #expect(await slack.attempt(kept: Self.first, reason: .repeatIntervalElapsed) == "delivered")
        #expect(Self.placements(slack) == ["C1 reply to 1.1", "#a"] && slack.kept == Self.values("2.2"))
    }

    @Test func `a reply that fails for a moment is tried again as a reply`() async throws {
        let slack = try Self.slack(reply: Self.rejection("internal_error"))
        #expect(await slack.attempt(kept: Self.first, reason: .repeatIntervalElapsed).hasPrefix("retry"))
        #expect(Self.placements(slack) == ["C1 reply to 1.1"])
    }

    @Test func `another channel gets a thread of its own`() async throws {
        let slack = try Self.slack()
        _ = await slack.attempt(kept: Self.values("1.1", channel: "#former"), reason: .repeatIntervalElapsed)
        #expect(Self.placements(slack) == ["#a"] && slack.kept == Self.values("2.2"))
    }

    @Test(arguments: [
        NotifyReason.repeatIntervalElapsed, .someAlertsResolved, .allAlertsResolved, .acknowledged,
    ])
    func `the update comes first, so that a retry repeats no reply`(reason: NotifyReason) async throws {
        let busy = try Self.slack(Self.updating, update: Self.rejection("ratelimited"))
        #expect(await busy.attempt(kept: Self.first, reason: reason).hasPrefix("retry, rateLimited"))
        #expect(Self.placements(busy) == ["C1 update of 1.1"])
        let slack = try Self.slack(Self.updating)
        #expect(await slack.attempt(kept: Self.first, reason: reason) == "delivered")
        #expect(Self.placements(slack) == ["C1 update of 1.1", "C1 reply to 1.1"])
        let attachments = slack.sent.map { StrictService.json($0)["attachments"] }
        #expect(attachments[0] != nil && attachments[0] == attachments[1])
    }

    @Test(arguments: ["edit_window_closed", "message_not_found"])
    func `an end that cannot be written into the first message is posted in the channel`(error: String)
        async throws
    {
        let slack = try Self.slack(Self.updating, update: Self.rejection(error))
        #expect(await slack.attempt(kept: Self.first, reason: .allAlertsResolved) == "delivered")
        #expect(Self.placements(slack) == ["C1 update of 1.1", "#a"] && slack.kept == [])
    }

    @Test func `a new first message is copied to its thread, and the previous one points to it`() async throws
    {
        let slack = try Self.slack(Self.updating + Self.button)
        #expect(await slack.attempt(kept: Self.first, reason: .newAlertsAdded) == "delivered")
        #expect(Self.placements(slack) == ["#a", "C1 reply to 2.2", "C1 update of 1.1"])
        let bodies = slack.sent.map(StrictService.json)
        #expect(bodies[0]["attachments"] == bodies[1]["attachments"] && slack.kept == Self.values("2.2"))
        #expect(bodies[2]["text"]?.string == "Disk continues in a newer message.")
        #expect(bodies[2]["attachments"] == .array([]))
        #expect(slack.sent.dropFirst().map(\.timeoutMilliseconds).reduce(0, +) < 9_000)
    }

    @Test func `what fails after a first message does not repeat it, and is made up for at the end`()
        async throws
    {
        let rejection = Self.rejection("ratelimited")
        let busy = try Self.slack(
            Self.updating + Self.button + ", text: status 502", reply: rejection, update: rejection)
        #expect(await busy.attempt(kept: Self.first, reason: .newAlertsAdded) == "delivered")
        let slack = try Self.slack(Self.updating)
        #expect(await slack.attempt(kept: busy.kept ?? [], reason: .allAlertsResolved) == "delivered")
        #expect(Self.placements(slack) == ["C1 update of 2.2", "C1 update of 1.1", "C1 reply to 2.2"])
        #expect(slack.sent.map { $0.text.contains("status 502") } == [false, false, true])
    }

    @Test func `what is kept for later has a bound, and words are quoted once`() async throws {
        let rejection = Self.rejection("ratelimited")
        let text = String(repeating: "x", count: 900)
        let busy = try Self.slack(
            Self.updating + Self.button + ", text: \(text)", reply: rejection, update: rejection)
        for _ in 0..<15 { _ = await busy.attempt(kept: busy.kept ?? [], reason: .newAlertsAdded) }
        let slack = try Self.slack(Self.updating)
        _ = await slack.attempt(kept: busy.kept ?? [], reason: .repeatIntervalElapsed)
        _ = await slack.attempt(kept: slack.kept ?? [], reason: .allAlertsResolved)
        let quotes = slack.sent.compactMap { StrictService.json($0)["attachments"]?[1]?["text"]?.string }
        #expect(quotes.map(\.utf8.count) == [2_000] && slack.sent.count == 2 + 12)
    }

    @Test(arguments: ["post_updates_to_thread", "update_message"])
    func `the keys need an address that returns the message`(key: String) throws {
        let api = "'http://h/api/chat.postMessage'"
        for (entry, global) in [
            ("app_token: t", ""), ("app_token_file: f", ""), ("api_url: \(api)", ""),
            ("channel: c", "slack_app_token: t"), ("channel: c", "slack_api_url: \(api)"),
        ] {
            let own = try Self.load("{\(entry), \(key): true}", global: global).ownKeys.map(\.name)
            #expect(own == (entry.contains(api) ? [key] : []))
        }
        let hook = "'https://hooks.slack.com/services/T/B/x'"
        for (entry, global) in [
            ("api_url: \(hook)", ""), ("api_url_file: f", ""), ("channel: c", "slack_api_url: \(hook)"),
            ("api_url: \(hook)", "slack_app_token: t"),
        ] {
            let error = #expect(throws: ConfigError.self) {
                try Self.load("{\(entry), \(key): true}", global: global)
            }
            #expect(error?.text.hasPrefix(key) == true && error?.text.contains("/chat.postMessage") == true)
        }
    }

    @Test func `only those updates are reported that Alertmanager refuses`() throws {
        let usual = "{api_url: 'https://slack.com/api/chat.postMessage', update_message: true}"
        let entries = [
            usual, "{app_token: t, app_url: 'http://h/', update_message: true}",
            "{app_token: t, update_message: true}", usual,
        ]
        let keys = try Self.load(entries.joined(separator: ",\n ")).ownKeys
        #expect(keys.map(\.location.line) == [4])
        #expect(keys.first?.reason.hasPrefix("update_message can only be used with bot tokens") == true)
    }

    @Test func `the example of the guide loads`() throws {
        let example = try VectorFile.text("../../docs/guides/threads.md").split(separator: "```")[1]
        let keys = try Self.load(file: String(example.dropFirst("yaml".count))).ownKeys.map(\.name)
        #expect(keys == ["notify_resolved_when_muted", "threading"])
    }
}
