import AMMessages
import AMText
import Testing

/// How attempts at chat services fail: the error text, whether they are retried, and the reason in the
/// metrics.
@Suite struct ChatFailureTests {
    /// An entry of each kind whose templates are plain strings.
    private static let entries = [
        ("discord", "{webhook_url: 'http://h/secret', title: t, message: m}"),
        ("msteams", "{webhook_url: 'http://h/secret', title: t, text: x, summary: s}"),
        ("msteamsv2", "{webhook_url: 'http://h/secret', title: t, text: x}"),
        (
            "webex",
            "{api_url: 'http://h/secret', room_id: r, message: m, http_config: {authorization: {credentials: c}}}"
        ),
        (
            "mattermost",
            "{webhook_url: 'http://h/secret', username: u, text: t, fallback: f, color: c, title: t, title_link: l}"
        ),
        (
            "rocketchat",
            """
            {api_url: 'http://h/secret', token: t, token_id: i, color: c, title: t, title_link: l, text: x, \
            emoji: e, icon_url: u}
            """
        ),
        ("incidentio", "{url: 'http://h/secret', alert_source_token: t}"),
        ("telegram", "{api_url: 'http://h', bot_token: secret, chat_id: 1, message: m, parse_mode: ''}"),
    ]

    @Test func `a status is a success, retried or a failure as each service requires`() async throws {
        var faults: [String] = []
        for (kind, settings) in Self.entries where kind != "telegram" {
            let prefix = ["rocketchat", "mattermost"].contains(kind) ? #"channel "": "# : ""
            let body = kind == "rocketchat" ? #"{"success":true}"# : #"{"message":"b"}"#
            let shown = kind == "incidentio" ? "b" : body
            let table: [(Int, String)] = [
                (200, "delivered"), (204, "delivered"), (302, "failed, other"), (401, "failed, authError"),
                (404, "failed, clientError"), (429, "retry, rateLimited"), (500, "retry, serverError"),
                (599, "retry, serverError"), (600, "failed, other"),
            ]
            for (status, expected) in table {
                let end = try await OneAttempt(kind, settings, service: OneAttempt.responding(status, body))
                let message =
                    expected == "delivered" ? "" : ": \(prefix)unexpected status code \(status): \(shown)"
                if end.outcome != expected + message { faults.append("\(kind) \(status): \(end.outcome)") }
            }
        }
        #expect(faults == [])
    }

    @Test func `no transport failure shows a secret URL`() async throws {
        var faults: [String] = []
        for (kind, settings) in Self.entries {
            let prefix = kind == "telegram" ? "telebot: " : ""
            let table: [(TransportFailure.Kind, String)] = [
                (.timeout, "retry, contextDeadlineExceeded"), (.cancelled, "failed, contextCanceled"),
                (.setup, "retry, other"), (.connection, "retry, other"),
            ]
            for (failure, expected) in table {
                let end = try await OneAttempt(kind, settings) { request in
                    .failure(TransportFailure(failure, operation: "Post", url: request.url, cause: "why"))
                }
                if end.outcome != expected + ": \(prefix)Post \"<redacted>\": why" {
                    faults.append("\(kind) \(failure): \(end.outcome)")
                }
            }
        }
        #expect(faults == [])
    }

    @Test func `a URL in a file is read at each attempt, and a missing file ends the notification`()
        async throws
    {
        var faults: [String] = []
        for (kind, settings) in Self.entries where settings.contains("url: 'http://h/secret'") {
            let key = kind == "incidentio" ? "url_file" : "webhook_url_file"
            let inFile = settings.replacing(
                "\(key.dropLast(5)): 'http://h/secret'", with: "\(key): /u")
            guard inFile != settings else { continue }
            let files = ["/u": " http://h/other\n"]
            let delivered = try await OneAttempt(
                kind, inFile, files: files, service: OneAttempt.responding(200))
            let lost = try await OneAttempt(kind, inFile, service: OneAttempt.responding(200))
            let message = "failed, other: read \(key): open /u: no such file or directory"
            let urls = delivered.sent.map { $0.url.replacing("?wait=true", with: "") }
            if urls != ["http://h/other"] || lost.outcome != message {
                faults.append("\(kind): \(delivered.sent.map(\.url)), \(lost.outcome)")
            }
        }
        #expect(faults == [])
    }

    @Test func `the body of a Telegram response decides, not its status`() async throws {
        let entry = Self.entries.last?.1 ?? ""
        let bad = #"{"ok":false,"error_code":400,"description":"Bad Request: "#
        let table = [
            (#"{"ok":true,"result":{"chat":{"id":1}}}"#, "delivered"), (#"{"ok":true}"#, "delivered"),
            (#"{"ok":true,"result":true}"#, "retry, other: telebot: result is True"),
            ("", "retry, other: telebot: unexpected end of JSON input"),
            (bad + #"chat not found"}"#, "retry, clientError: telegram: chat not found (400)"),
            (
                bad + #"IMAGE_PROCESS_FAILED"}"#,
                "retry, clientError: telegram: Image process failed (400)"
            ),
            (
                bad + #"wrong remote file id specified: Wrong string length"}"#,
                "retry, clientError: telegram: Bad Request: wrong remote file id specified: Wrong string length (400)"
            ),
            (
                bad + #"something new"}"#, "retry, clientError: telegram: Bad Request: something new (400)"
            ),
            (
                #"{"ok":false,"error_code":403,"description":"Forbidden: user is deactivated"}"#,
                "retry, authError: telegram: user is deactivated (403)"
            ),
            (
                #"{"ok":false,"error_code":404,"description":"Not Found"}"#,
                "retry, clientError: telegram: Not Found (404)"
            ),
        ]
        var faults: [String] = []
        for (body, expected) in table {
            let end = try await OneAttempt("telegram", entry, service: OneAttempt.responding(500, body))
            if end.outcome != expected { faults.append("\(body): \(end.outcome)") }
        }
        #expect(faults == [])
    }

    @Test func `a 2xx of Rocket Chat must report a success`() async throws {
        let entry = Self.entries.first { $0.0 == "rocketchat" }?.1 ?? ""
        let table = [
            (#"{"success":true,"x":1}"#, "delivered"),
            (
                #"{"success":false,"error":"no room"}"#,
                #"failed, clientError: channel "": error response from Rocketchat: no room"#
            ),
            ("{}", #"failed, clientError: channel "": error response from Rocketchat: "#),
            (
                "<p>",
                #"retry, clientError: channel "": could not unmarshal JSON response "<p>": "#
                    + "invalid character '<' looking for beginning of value"
            ),
        ]
        var faults: [String] = []
        for (body, expected) in table {
            let end = try await OneAttempt("rocketchat", entry, service: OneAttempt.responding(200, body))
            if end.outcome != expected { faults.append("\(body): \(end.outcome)") }
        }
        #expect(faults == [])
    }

    @Test func `the error text of incident io is shown if there is one`() async throws {
        let entry = Self.entries.first { $0.0 == "incidentio" }?.1 ?? ""
        let table = [
            (#"{"message":"m","error":"e","errors":["a","b"]}"#, ": m: e: a, b"),
            (#"{"errors":["a"]}"#, ": a"), (#"{"message":1}"#, ""), ("{}", ""), ("[1]", ""), ("<p>", ""),
        ]
        var faults: [String] = []
        for (body, message) in table {
            let end = try await OneAttempt("incidentio", entry, service: OneAttempt.responding(400, body))
            if end.outcome != "failed, clientError: unexpected status code 400" + message {
                faults.append("\(body): \(end.outcome)")
            }
        }
        #expect(faults == [])
    }

    @Test func `a message to Webex is cut between characters`() async throws {
        let long = String(repeating: "ä", count: 3_800)
        let entry =
            "{api_url: 'http://h', room_id: r, message: \(long), http_config: {authorization: {credentials: c}}}"
        let end = try await OneAttempt("webex", entry, service: OneAttempt.responding(200))
        let sent = try end.sent.map { try JSONValue(parsing: $0.body)["markdown"]?.string ?? "" }
        #expect(sent == [String(repeating: "ä", count: 3_718) + "…"])
    }
}
