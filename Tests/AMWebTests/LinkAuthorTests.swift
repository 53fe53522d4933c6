import AMMessages
import AMText
import AMWeb
import Testing

@testable import AMCore

/// Links, buttons and calls record the `user` of their receiver, and never reveal it.
struct LinkAuthorTests {
    private static let user: String = "dba@example.org"

    private var server: TestServer
    private var token: String = ""

    /// A server that has paged `db-1` for an alert that can be resolved by hand.
    init() throws {
        let file = """
            route: {receiver: db-1, group_wait: 1s, escalate: [{after: 1h, receiver: lead}]}
            receivers:
            - {name: db-1, user: \(Self.user), webhook_configs: [{url: 'http://127.0.0.1/'}]}
            - {name: lead, user: lead@example.org, webhook_configs: [{url: 'http://127.0.0.1/'}]}
            """
        server = try TestServer(file: file, flags: ["--web.ack-key-file"])
        var settings = server.value.settings
        settings.ackKeys = .simulated
        server.take(.reload(settings, generation: 0))
        let alert: String = #"[{"labels":{"alertname":"A"},"endsAt":"2099-01-01T00:00:00Z"}]"#
        _ = server.respond(HTTPRequest("POST", "/api/v2/alerts", json: alert))
        server.pass(.seconds(2))
        for case .deliver(let sent) in server.effects {
            token = AckKeys.simulated.token(for: try #require(AckLink(sent, sentAt: server.now.wall)))
            server.take(.delivered(DeliveryOutcome(id: sent.id, result: .delivered(keep: nil), seconds: 0)))
        }
    }

    private var authors: [String] {
        server.value.view().silences(SilenceQuery(), at: server.now.wall).map(\.createdBy)
    }

    private mutating func get(_ target: String) -> String { text(server.respond(HTTPRequest("GET", target))) }

    /// Posts a form to the link, and checks that neither the response nor the link's page has an address.
    private mutating func post(_ form: String, to suffix: String = "") -> String {
        var request = HTTPRequest("POST", "/ack/" + token + suffix)
        request.body = Array(form.utf8)
        let response: String = text(server.respond(request))
        let page: String = get("/ack/" + token)
        #expect(!(response + page).contains("example.org"))
        return response
    }

    /// The button of ntfy posts only a duration.
    @Test(arguments: [
        ("createdBy=db-1", ""), ("createdBy=+", ""), ("duration=1h", ""), ("Digits=1", "/call"),
    ])
    mutating func `an unchanged name acknowledges as the user`(form: String, suffix: String) {
        #expect(post(form, to: suffix).contains("Acknowledged by db-1"))
        #expect(authors == [Self.user])
        #expect(get("/ack/" + token).contains("Acknowledged by db-1"))
    }

    @Test(arguments: ["colleague", "lead"])
    mutating func `a changed name is recorded as it is`(name: String) {
        #expect(post("createdBy=" + name).contains("Acknowledged by " + name))
        #expect(authors == [name])
    }

    @Test(arguments: [(AckChannel.pushover, "", user), (.slack, "duty", "duty")])
    func `a button has the user, unless the service says who pressed it`(
        channel: AckChannel, name: String, author: String
    ) {
        let press = ButtonPress(token: token, via: channel, by: name)
        guard case .submit(let draft) = press.decide(in: server.value.view(), at: server.now.wall) else {
            Issue.record("the press acknowledges nothing")
            return
        }
        #expect(draft.createdBy == author)
    }

    @Test(arguments: [("action=escalate", ""), ("Digits=2", "/call")])
    mutating func `an escalation is the user's`(form: String, suffix: String) {
        #expect(post(form, to: suffix).contains("Escalated to lead"))
        server.pass(.seconds(1))
        var reasons: [NotifyReason] = []
        for case .deliver(let sent) in server.effects { reasons.append(sent.reason) }
        #expect(reasons.last == .escalated(by: Self.user))
        #expect(post(form, to: suffix).contains("Already escalated by db-1"))
    }

    @Test mutating func `a resolution is the user's`() {
        #expect(post("action=resolve").contains("Resolved by db-1"))
        server.pass(.minutes(5))
        var authors: [String?] = []
        for case .deliver(let sent) in server.effects {
            authors += sent.alerts.map { $0.annotations[EndAnnotation.author] }
        }
        #expect(authors.last == Self.user)
    }
}
