import AMCore
import AMMessages
import AMText
import AMWeb
import Testing

/// Keys that are pressed in a call.
struct CallEndpointTests {
    private var server: TestServer
    private var path = ""

    init() throws { try self.init(flags: []) }

    /// A server that has called about one alert.
    private init(flags: [String]) throws {
        let file = """
            route: {receiver: phone, group_wait: 1s}
            receivers:
            - name: phone
              twilio_configs:
              - {account_sid: AC1, auth_token: t, from: '+15550100', to: '+15550101', call: true,
                 ack_button: true, ack_duration: 30m}
            """
        server = try TestServer(file: file, flags: ["--web.ack-key-file"] + flags)
        var settings = server.value.settings
        settings.ackKeys = .simulated
        server.take(.reload(settings, generation: 0))
        _ = server.respond(HTTPRequest("POST", "/api/v2/alerts", json: #"[{"labels":{"alertname":"A"}}]"#))
        server.pass(.seconds(2))
        for case .deliver(let sent) in server.effects {
            let token = AckKeys.simulated.token(for: try #require(AckLink(sent, sentAt: server.now.wall)))
            path = AckLink.callURL(base: "", token: token)
        }
    }

    private var silences: [Silence] { server.value.view().silences(SilenceQuery(), at: server.now.wall) }

    /// Returns the status and the TwiML.
    private mutating func press(_ form: String = "Digits=1", at other: String? = nil) -> String {
        var request = HTTPRequest("POST", other ?? path)
        request.body = Array(form.utf8)
        let response = server.respond(request)
        #expect(response.headers["Content-Type"] == "application/xml; charset=utf-8")
        return "\(response.status) "
            + text(response).replacing(#"<?xml version="1.0" encoding="UTF-8"?>"#, with: "")
    }

    @Test mutating func `the key 1 acknowledges in the name of the receiver, and says so`() {
        let said = press("CallSid=CA1&createdBy=other&duration=24h&%zz&Digits=1")
        #expect(said.hasPrefix("200 <Response><Say>Acknowledged by phone. If it still fires in 30 minutes, "))
        #expect(press().contains("Acknowledged by phone"))
        #expect(
            silences.map { "\($0.createdBy) \($0.annotations["amserver_ack_via"] ?? "")" } == ["phone call"])
    }

    @Test(arguments: ["", "Digits=3", "Digits=11", "Digits=%23", "digits=1"])
    mutating func `anything else asks again`(form: String) {
        let gather = #"<Gather action="\#(path)" numDigits="1"><Say>Press 1 to acknowledge.</Say></Gather>"#
        #expect(press(form) == "200 <Response>\(gather)</Response>")
        #expect(silences.isEmpty)
    }

    @Test mutating func `the key 2 without a next step says so and asks again`() {
        #expect(press("Digits=2").contains("there is no next step. Press 1 to acknowledge.</Say></Gather>"))
        #expect(silences.isEmpty)
    }

    @Test mutating func `a wrong signature gets 403, and another method 405`() {
        for token in ["x", "a/b"] { #expect(press(at: "/ack/\(token)/call").hasPrefix("403 ")) }
        let response = server.respond(HTTPRequest("GET", path))
        #expect(response.status == 405)
        #expect(response.headers["Allow"] == "POST")
        #expect(server.respond(HTTPRequest("POST", path + "/")).status == 403)
        #expect(silences.isEmpty)
    }

    @Test mutating func `every other response is said with status 200`() throws {
        #expect(press(at: "/ack/test/call").hasPrefix("200 <Response><Say>This was a test."))
        let end = #"[{"labels":{"alertname":"A"},"endsAt":"\#(server.now.wall.rfc3339Nano())"}]"#
        _ = server.respond(HTTPRequest("POST", "/api/v2/alerts", json: end))
        #expect(press().hasPrefix("200 <Response><Say>Nothing fires any more."))
        server.pass(.hours(24))
        #expect(press().hasPrefix("200 <Response><Say>This call has expired."))
        self = try Self(flags: ["--web.read-only"])
        #expect(press().hasPrefix("200 <Response><Say>This server is read-only."))
        #expect(silences.isEmpty)
    }
}
