import AMCore
import AMMessages
import AMText
import AMWeb
import Testing

/// The ways to escalate a group of 60 warnings and one critical alert.
struct EscalateEndpointTests {
    private var server: TestServer
    private var link = ""

    init() throws {
        let file = """
            global: {resolve_timeout: 1d}
            route: {receiver: one, group_wait: 1s, escalate: [{after: 1h, receiver: two}, {after: 2h, receiver: all}]}
            receivers:
            - {name: one, webhook_configs: &hook [{url: 'http://127.0.0.1/'}]}
            - {name: two, webhook_configs: *hook}
            - {name: all, webhook_configs: *hook}
            """
        server = try TestServer(file: file, flags: ["--web.ack-key-file"])
        var settings = server.value.settings
        settings.ackKeys = .simulated
        server.take(.reload(settings, generation: 0))
        let alerts =
            (0..<60).map { #"{"labels":{"alertname":"Pod","severity":"warning","n":"\#($0)"}}"# }
            + [#"{"labels":{"alertname":"Rare","severity":"critical"}}"#]
        _ = server.respond(HTTPRequest("POST", "/api/v2/alerts", json: "[\(alerts.joined(separator: ","))]"))
        server.pass(.seconds(2))
        for case .deliver(let sent) in server.effects {
            link =
                "/ack/" + AckKeys.simulated.token(for: try #require(AckLink(sent, sentAt: server.now.wall)))
            server.take(.delivered(DeliveryOutcome(id: sent.id, result: .delivered(keep: nil), seconds: 0)))
        }
    }

    private mutating func post(form: String, to path: String) -> String {
        var request = HTTPRequest("POST", path)
        request.body = Array(form.utf8)
        return text(server.respond(request))
    }

    @Test mutating func `the page counts each name above its buttons`() throws {
        let page = text(server.respond(HTTPRequest("GET", link)))
        let top = try #require(page.split(separator: "<form").first)
        #expect(top.contains("<h1>Rare</h1>") && top.contains("<b>60</b> Pod (warning)"))
        #expect(page.contains("Escalating notifies two."))
    }

    @Test mutating func `a form that is sent again advances no further step`() {
        let form = "action=escalate&createdBy=<me>&shownAt=" + server.now.wall.rfc3339Nano()
        server.pass(.seconds(1))
        #expect(post(form: form, to: link).contains("Escalated to two"))
        server.pass(.seconds(60))
        #expect(post(form: form, to: link).contains("Already escalated by &lt;me&gt; to two"))
        #expect(post(form: "Digits=2", to: link + "/call").contains("<Say>Already escalated"))
    }

    @Test mutating func `key 2 wakes nobody else when the step that the call named has come`() {
        server.pass(.seconds(3_601))
        #expect(post(form: "Digits=2", to: link + "/call").contains("<Say>Already escalated to two."))
    }

    @Test mutating func `a link escalates after its acknowledgement, and then acknowledges again`() {
        #expect(post(form: "duration=1h", to: link).contains("Escalating notifies two."))
        server.pass(.seconds(5))
        #expect(post(form: "action=escalate", to: link).contains("Escalated to two"))
        server.pass(.seconds(5))
        #expect(server.value.view().acknowledgedCount(at: server.now.wall) == 0)
        _ = post(form: "duration=1h", to: link)
        #expect(server.value.view().acknowledgedCount(at: server.now.wall) == 61)
    }

    @Test mutating func `the API says whom it would wake, and keeps to that`() throws {
        let path = "/api/amserver/v1/alerts/escalate?filter=alertname=Rare"
        let shown = text(server.respond(HTTPRequest("GET", path)))
        #expect(shown.contains(#"["two"],"escalatedBy":"","alreadyNotified":false"#))
        let shownAt = try #require(try JSONValue(parsing: Array(shown.utf8))["shownAt"]?.string)
        server.pass(.seconds(3_601))
        let done = server.respond(
            HTTPRequest("POST", path, json: #"{"createdBy":"me","shownAt":"\#(shownAt)"}"#))
        #expect(text(done).contains(#"["two"],"escalatedBy":"","alreadyNotified":true"#))
    }

    @Test(arguments: [
        ("?filter=alertname=Rare", "me", 200, #""receivers":["two"],"escalatedBy":"me""#),
        ("?filter=alertname=None", "me", 409, "no firing alert matches"),
        ("?fingerprint=1", "me", 409, "no firing alert matches"), ("", "me", 400, "filter or fingerprint"),
        ("?filter=alertname=Rare", " ", 400, "createdBy must be"),
    ])
    mutating func `the API says what it did`(query: String, author: String, status: Int, expected: String) {
        let response = server.respond(
            HTTPRequest(
                "POST", "/api/amserver/v1/alerts/escalate" + query, json: #"{"createdBy":"\#(author)"}"#))
        #expect(response.status == status && text(response).contains(expected), "\(text(response))")
    }

    @Test func `a confined right covers only the team's alerts`() throws {
        let right = SilencePermission(
            scopes: [[try Matcher(name: "team", op: .equal, value: "db")]], bypassScopes: [])
        let alerts: [LabelSet] = [["team": "db"], ["team": "web"], ["a": "b"]]
        #expect(
            alerts.map { right.rejection(ofEscalating: $0, showsLabels: true) == nil } == [
                true, false, false,
            ])
    }
}
