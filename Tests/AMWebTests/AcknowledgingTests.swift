import AMCore
import AMMessages
import AMText
import AMWeb
import Testing

/// Acknowledgements through a proxy, on a node that knows nothing, and without a journal.
struct AcknowledgingTests {
    private var server: TestServer
    private var link = ""

    /// A server that has notified of one alert.
    init() throws {
        server = try Self.emptyServer()
        _ = server.respond(HTTPRequest("POST", "/api/v2/alerts", json: #"[{"labels":{"alertname":"A"}}]"#))
        server.pass(.seconds(2))
        let keys = try #require(server.value.settings.ackKeys)
        for case .deliver(let sent) in server.effects {
            link = "/ack/" + keys.token(for: try #require(AckLink(sent, sentAt: server.now.wall)))
        }
    }

    private static func emptyServer() throws -> TestServer {
        let file = """
            route: {receiver: team, group_wait: 1s}
            receivers: [{name: team, webhook_configs: [{url: 'http://x'}]}]
            """
        var server = try TestServer(file: file, flags: ["--web.ack-key-file", "--web.user-header=X-User"])
        var settings = server.value.settings
        settings.ackKeys = try AckKeys(file: [UInt8](repeating: 0x6B, count: 32))
        server.take(.reload(settings, generation: 0))
        return server
    }

    private var silences: [Silence] { server.value.view().silences(SilenceQuery(), at: server.now.wall) }

    /// - Parameter more: Further members, each after a comma.
    private mutating func post(_ more: String) -> HTTPResponse {
        let body = """
            {"matchers":[{"name":"alertname","value":"A","isRegex":false}],"comment":"c",\
            "createdBy":"on-call","startsAt":"2026-11-21T08:00:02Z","endsAt":"2026-11-21T09:00:00Z"\(more)}
            """
        return server.respond(HTTPRequest("POST", "/api/v2/silences", json: body))
    }

    private mutating func acknowledge() -> HTTPResponse { post(#","annotations":{"amserver_ack":"true"}"#) }

    @Test mutating func `the holder of a link cannot act as a user of the proxy`() {
        #expect(!text(server.respond(HTTPRequest("GET", link, [("X-User", "lead")]))).contains("lead<"))
        var request = HTTPRequest("POST", link, [("X-User", "lead")])
        request.body = Array("createdBy=other".utf8)
        _ = server.respond(request)
        #expect(silences.map(\.createdBy) == ["other"])
    }

    @Test mutating func `a node that does not know the alerts says so, and its button fails`() throws {
        server = try Self.emptyServer()
        let (opened, pressed) = (
            server.respond(HTTPRequest("GET", link)), server.respond(HTTPRequest("POST", link))
        )
        #expect(text(opened).contains("does not know these alerts"))
        #expect(!text(opened).contains("Resolved"))
        #expect(pressed.status == 409)
        #expect(text(pressed).contains("Not acknowledged"))
    }

    @Test(arguments: [("", true), (#","annotations":null"#, true), (#","annotations":{}"#, false)])
    mutating func `only an edit with annotations replaces them`(member: String, isKept: Bool) throws {
        _ = acknowledge()
        let id = try #require(silences.first).id
        #expect(post(#","id":"\#(id)""# + member).status == 200)
        #expect(silences.map { $0.acknowledgesUpTo != nil } == [isKept])
    }

    @Test mutating func `without a journal acknowledgements get a warning, and silences the cause`() throws {
        server.take(.journal(failure: "the disk is full"))
        let rejection = post("")
        #expect(rejection.status == 503)
        #expect(text(rejection).contains("the disk is full"))
        let posted = acknowledge()
        let id = try #require(silences.first).id
        #expect(text(posted).contains(id))
        let pressed = server.respond(HTTPRequest("POST", link))
        #expect(text(pressed).contains("would not survive a restart"))
        for response in [posted, pressed, server.respond(HTTPRequest("DELETE", "/api/v2/silence/" + id))] {
            #expect(response.status == 200)
            #expect(response.headers["Warning"]?.contains("would not survive a restart") == true)
        }
    }
}
