import AMCore
import AMMessages
import AMNotify
import AMText
import Testing

/// What is sent to Slack and Telegram for presses, and what is made of their responses.
@Suite struct ButtonRequestTests {
    private static let held = PressResult(.acknowledged, .held(by: "<!here>", for: .hours(1)))
    private static let updates = Attempts.response(
        200,
        """
        {"ok":true,"result":[{"update_id":7,"message":{}},
        {"update_id":8,"callback_query":{"id":"q","data":"token","from":{"username":"duty","first_name":"x"}}},
        {"update_id":9,"callback_query":{"id":"r","from":{"first_name":"On call"}}}]}
        """)

    private var poll = TelegramPoll(
        AckConnection(.telegram, url: "https://far", client: HTTPClientOptions(), token: "1:hush"))

    private static func slack(_ url: String) -> SlackButton {
        var client = HTTPClientOptions()
        client.authorization = .credentials(type: "Bearer", .inline("xoxb"))
        client.headers = [HTTPHeaderSetting(name: "X-Key", values: [.inline("key")])]
        return SlackButton(AckConnection(.slack, url: url, client: client, token: "xapp"))
    }

    private static func press(responseURL url: String) throws -> SlackPress {
        var mode = SlackSocketMode()
        let text = """
            {"envelope_id":"e","payload":{"type":"block_actions","actions":[{"action_id":"amserver_ack"}],
            "response_url":"\(url)"}}
            """
        let now = SteadyTime(nanoseconds: 0)
        _ = mode.handle(.tick, at: now)
        var press: SlackPress?
        for case .acknowledge(let one) in mode.handle(.message(socket: 1, Array(text.utf8)), at: now) {
            press = one
        }
        return try #require(press)
    }

    private mutating func failure(_ status: Int, _ body: String) -> AckChannelFailure? {
        do throws(AckChannelFailure) {
            _ = try poll.updates(in: Attempts.response(status, body), at: .zero)
            return nil
        } catch {
            return error
        }
    }

    @Test(arguments: [
        ("https://far/api/chat.postMessage?a=b/c", "https://far/api/"), ("https://far", "https://far/"),
        ("https://far/api/", "https://far/api/"),
    ])
    func `a socket is asked for beside app_url, with its own token`(url: String, base: String) {
        let request = Self.slack(url).addressRequest
        #expect(request.url == base + "apps.connections.open")
        #expect(request.options.authorization == .credentials(type: "Bearer", .inline("xapp")))
    }

    @Test(arguments: [("https", "s", true), ("https", "", false), ("http", "", true), ("http", "s", true)])
    func `an address without TLS is used only if app_url has none`(scheme: String, s: String, isUsed: Bool)
        throws
    {
        let slack = Self.slack(scheme + "://far/api/chat.postMessage")
        let response = Attempts.response(200, #"{"ok":true,"url":"ws\#(s)://far/link"}"#)
        #expect(((try? slack.address(in: response, at: .zero).get()) != nil) == isUsed)
        #expect(
            (slack.reply(to: try Self.press(responseURL: "http\(s)://far/r"), Self.held) != nil) == isUsed)
    }

    @Test(arguments: [200, 429])
    func `Slack refuses with any status, and may ask for a pause`(status: Int) {
        let response = IncomingResponse(
            status: status, headers: HTTPFields([.init("Retry-After", "30")]),
            body: Array(#"{"ok":false,"error":"ratelimited"}"#.utf8))
        let text = "apps.connections.open: status \(status): ratelimited"
        let expected = AckChannelFailure(text, retryAfter: .seconds(30))
        #expect(Self.slack("https://far/x").address(in: .success(response), at: .zero) == .failure(expected))
        #expect(SlackButton.failure(ofReply: .success(response)) != nil)
    }

    @Test func `the reply in Slack has no credentials, and a name stays text`() throws {
        let press = try Self.press(responseURL: "https://far/r")
        let request = try #require(Self.slack("https://far/x").reply(to: press, Self.held))
        #expect(request.options == HTTPClientOptions())
        let body = try JSONValue(parsing: request.body)
        #expect(body["text"]?.string?.hasPrefix("Acknowledged by &lt;!here&gt;. If") == true)
        #expect(body["mrkdwn"]?.bool == false)
    }

    @Test mutating func `the offset passes each update, and is dropped by an empty response`() throws {
        #expect(poll.request.url == "https://far/bot1:hush/getUpdates")
        let updates = try poll.updates(in: Self.updates, at: .zero)
        #expect(updates.map(\.press?.author) == [nil, "duty", "On call"])
        #expect(try poll.finish(updates[0], nil) == nil)
        #expect(try poll.finish(updates[1], Self.held)?.text.contains(#""callback_query_id":"q""#) == true)
        #expect(
            try poll.finish(updates[2], PressResult(.invalid, .invalid(.button)))?.text.contains("show_alert")
                == true)
        #expect(
            poll.request.text
                == #"{"offset":10,"limit":10,"timeout":25,"allowed_updates":[]}"# + "\n")
        #expect(failure(200, #"{"ok":true,"result":[]}"#) == nil)
        #expect(poll.offset == nil)
    }

    @Test mutating func `a press that cannot be stored is read again`() throws {
        let updates = try poll.updates(in: Self.updates, at: .zero)
        _ = try poll.finish(updates[0], nil)
        #expect((try? poll.finish(updates[1], PressResult(.unavailable, .failed("busy")))) == nil)
        #expect(poll.offset == 8)
    }

    @Test(
        arguments: [
            (
                409, #"{"description":"Conflict"}"#,
                "the bot is used elsewhere: getUpdates: status 409: Conflict", 25
            ),
            (200, #"{"ok":false,"description":"No"}"#, "getUpdates: status 200: No", 0),
            (502, "<html>", "getUpdates: status 502: unreadable response", 0),
            (200, #"{"ok":true}"#, "getUpdates: the response has no list of updates", 0),
            (200, #"{"ok":true,"result":[{}]}"#, "getUpdates: the response has no list of updates", 0),
        ] as [(Int, String, String, Int)])
    mutating func `only after a conflict does the next poll wait`(
        status: Int, body: String, text: String, wait: Int
    ) {
        #expect(failure(status, body)?.text == text)
        #expect(poll.request.text.contains("\"timeout\":\(wait),"))
    }

    @Test mutating func `Telegram asks for a pause in its body`() {
        #expect(failure(429, #"{"ok":false,"parameters":{"retry_after":7}}"#)?.retryAfter == .seconds(7))
    }

    @Test mutating func `a reply in Telegram has at most 200 characters`() throws {
        let update = try poll.updates(in: Self.updates, at: .zero)[1]
        let name = String(repeating: "🔥", count: 100)
        var texts: [String] = []
        var long = AckNotice(.unknown, .button)
        long.advice += " " + AckNotice.notKept
        for notice in [long, .held(by: name, for: .hours(1))] {
            let request = try poll.finish(update, PressResult(.nothingToDo, notice))
            texts.append(try JSONValue(parsing: request?.body ?? [])["text"]?.string ?? "")
        }
        #expect(texts[0] == AckNotice(.unknown, .button).text)
        #expect(texts[1].hasPrefix("Acknowledged by 🔥"))
        #expect(texts.allSatisfy { $0.utf16.count <= 200 })
    }

    @Test func `the status names a channel that has been broken for a minute`() {
        var health = AckChannelHealth()
        let begin = SteadyTime(nanoseconds: 0)
        _ = health.failed("first", at: begin)
        _ = health.failed("second\n", at: begin + .seconds(30))
        #expect(!health.isUp)
        #expect(health.warning(about: "r/slack[0]", at: begin + .seconds(59)) == nil)
        let warning = health.warning(about: "r/slack[0]", at: begin + .seconds(60))
        #expect(warning == #"the buttons of r/slack[0] do not reach this node: second\n"#)
        health.succeeded()
        #expect(health.warning(about: "r/slack[0]", at: begin + .seconds(61)) == nil)
    }
}
