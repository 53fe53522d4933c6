import AMCore
import AMMessages
import AMNotify
import AMText
import Testing

/// Slack's responses, and what is kept of them.
@Suite struct SlackTests {
    private static let hook = "{api_url: 'https://h/secret', channel: '#c'}"
    private static let updating =
        """
        {api_url: 'https://slack.com/api/chat.postMessage', update_message: true, channel: c,
        http_config: {authorization: {credentials: x}}}
        """

    @Test func `if the status is a success, the body decides`() async throws {
        let unreadable = "retry, clientError: channel \"#c\": could not unmarshal JSON response"
        let rejected = "failed, clientError: channel \"#c\": error response from Slack: "
        let table: [(Int, String, String)] = [
            (200, "ok", "delivered"), (200, "{\"ok\":true}", "delivered"),
            (
                200, "ok\n",
                "failed, clientError: channel \"#c\": received an error response from Slack: ok\n"
            ),
            (200, "", "failed, clientError: channel \"#c\": received an error response from Slack: "),
            (
                200, "{\"ok\":false,\"error\":\"x\"}",
                "failed, clientError: channel \"#c\": error response from Slack: x"
            ),
            (200, "{}", "delivered"), (200, #"{"success":true}"#, "delivered"),
            (200, #"{"result":"success","msg":""}"#, "delivered"), (200, #"{"error":""}"#, "delivered"),
            (200, #"{"error":null}"#, "delivered"), (200, #"{"error":false}"#, "delivered"),
            (200, #"{"ok":true,"error":"x","success":false}"#, "delivered"),
            (200, #"{"ok":false}"#, rejected + #"{"ok":false}"#),
            (200, #"{"success":false}"#, rejected + #"{"success":false}"#),
            (200, #"{"success":true,"error":"x"}"#, rejected + "x"),
            (200, #"{"error":{"code":1}}"#, rejected + #"{"error":{"code":1}}"#),
            (200, "{", "\(unreadable) \"{\": unexpected end of JSON input"),
            (429, "slow", "retry, rateLimited: channel \"#c\": unexpected status code 429: slow"),
            (503, "", "retry, serverError: channel \"#c\": unexpected status code 503"),
        ]
        var faults: [String] = []
        for (status, body, expected) in table {
            let attempts = try Attempts("slack", Self.hook) { _ in Attempts.response(status, body) }
            let result = await attempts.attempt()
            if result != expected { faults.append("\(body): \(result)") }
        }
        #expect(faults == [])
    }

    @Test(arguments: [8_000, 8_001])
    func `a text that Slack would cut is sent whole, after the counts and the new alert`(size: Int)
        async throws
    {
        let text = String(repeating: "x", count: size)
        var new = Attempts.alert(["alertname": "Full<b>", "host": "db1"])
        new.isNew = true
        let attempts = try Attempts(
            "slack", "{api_url: 'https://h/', text: \(text)}", service: StrictService.service(to: "slack"))
        #expect(await attempts.attempt([Attempts.firing, new]) == "delivered")
        let sent = StrictService.json(try #require(attempts.sent.last))["attachments"]?[0]?["text"]?.string
        #expect(sent == (size > 8_000 ? "2 firing. New: Full&lt;b&gt; on db1.\n\n" : "") + text)
    }

    @Test func `the URL of a webhook is never shown`() async throws {
        let attempts = try Attempts("slack", Self.hook, service: Attempts.refuses)
        let result = await attempts.attempt()
        let cause = "dial tcp 127.0.0.1:1: connect: connection refused"
        #expect(result == "retry, other: Post \"<redacted>\": \(cause)")
    }

    @Test func `a message is remembered only if Slack identifies it and it is to be updated`() async throws {
        let posted = "{\"ok\":true,\"ts\":\"1.2\",\"channel\":\"C1\"}"
        let kept = [
            LogEntry.ReceiverPair(key: "channelId", value: .text("C1")),
            LogEntry.ReceiverPair(key: "threadTs", value: .text("1.2")),
        ]
        let table: [(String, String, [LogEntry.ReceiverPair]?)] = [
            (Self.updating, posted, kept), (Self.updating, "{\"ok\":true}", nil), (Self.hook, posted, nil),
        ]
        var faults: [String] = []
        for (entry, body, expected) in table {
            let attempts = try Attempts("slack", entry) { _ in Attempts.response(200, body) }
            let result = await attempts.attempt()
            if result != "delivered" || attempts.kept != expected { faults.append("\(body): \(result)") }
        }
        let attempts = try Attempts("slack", Self.updating) { _ in Attempts.response(200, posted) }
        _ = await attempts.attempt(kept: kept)
        let changed = attempts.sent.first
        #expect(faults == [] && changed?.url == "https://slack.com/api/chat.update")
        #expect(changed?.text.hasPrefix("{\"channel\":\"C1\",\"ts\":\"1.2\",") == true)
    }

    @Test func `temporary errors are retried`() async throws {
        let temporary = [
            "internal_error", "fatal_error", "service_unavailable", "request_timeout", "ratelimited",
        ]
        var faults: [String] = []
        for (error, isTemporary) in temporary.map({ ($0, true) }) + [("channel_not_found", false)] {
            let attempts = try Attempts("slack", Self.hook) { _ in
                Attempts.response(200, "{\"ok\":false,\"error\":\"\(error)\"}")
            }
            let result = await attempts.attempt()
            if result.hasPrefix("retry") != isTemporary { faults.append("\(error): \(result)") }
        }
        #expect(faults == [])
    }

    @Test func `a new message is posted if the old one can no longer be updated`() async throws {
        let kept = [
            LogEntry.ReceiverPair(key: "channelId", value: .text("C1")),
            LogEntry.ReceiverPair(key: "threadTs", value: .text("1.2")),
        ]
        for error in ["message_not_found", "edit_window_closed", "cant_update_message"] {
            let attempts = try Attempts("slack", Self.updating) { request in
                request.url.hasSuffix("chat.update")
                    ? Attempts.response(200, "{\"ok\":false,\"error\":\"\(error)\"}")
                    : Attempts.response(200, "{\"ok\":true,\"ts\":\"9.9\",\"channel\":\"C1\"}")
            }
            let result = await attempts.attempt(kept: kept)
            let texts = attempts.sent.map(\.text)
            #expect(result == "delivered" && texts.count == 2 && texts.last?.contains("\"ts\":") == false)
            #expect(attempts.kept?.last?.value == .text("9.9"))
        }
    }

    @Test func `plain facts replace a text whose template fails, and the other fields stay as they are`()
        async throws
    {
        let attempts = try Attempts(
            "slack",
            """
            {api_url: 'https://h/secret', channel: '#c', title: '', text: '{{ .Nope }}', footer: '{{ .Nope }}',
            fields: [~], actions: [~]}
            """
        ) { _ in Attempts.response(200, "ok") }
        let result = await attempts.attempt()
        let text = attempts.sent.first?.text ?? ""
        #expect(result == "delivered" && text.contains("can't evaluate field Nope") && text.contains("Disk"))
        #expect(text.contains("#c") && !text.contains("fields") && text.contains("\"footer\":\"\""))
    }
}
