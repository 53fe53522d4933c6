import AMBytes
import AMMessages
import AMText
import AMWeb
import Testing

@testable import AMCore
@testable import AMGossip

/// A press does what a post to the link does.
struct ButtonPressTests {
    private var server: TestServer
    private var token = ""

    /// A server that has notified of one alert.
    init() throws {
        let file = """
            route: {receiver: team, group_wait: 1s}
            receivers:
            - name: team
              telegram_configs:
              - {bot_token: t, chat_id: 1}
              - {bot_token: t, chat_id: 2, ack_button: true, ack_duration: 4h}
              - {bot_token: t, chat_id: 3, ack_button: true, ack_duration: 8h}
            """
        server = try TestServer(file: file, flags: ["--web.ack-key-file"])
        var settings = server.value.settings
        settings.ackKeys = .simulated
        server.take(.reload(settings, generation: 0))
        _ = server.respond(HTTPRequest("POST", "/api/v2/alerts", json: #"[{"labels":{"alertname":"A"}}]"#))
        server.pass(.seconds(2))
        for case .deliver(let sent) in server.effects {
            token = AckKeys.simulated.token(for: try #require(AckLink(sent, sentAt: server.now.wall)))
        }
    }

    private var silences: [String] {
        server.value.view().silences(SilenceQuery(), at: server.now.wall).map {
            "\($0.createdBy) \($0.annotations[SilenceAnnotation.channel] ?? "link")"
        }
    }

    private mutating func press(_ press: ButtonPress, after wait: GoDuration = .zero) -> String {
        switch press.decide(in: server.value.view(), at: server.now.wall + wait) {
        case .respond(let result): return "\(result.kind): \(result.notice.title)"
        case .submit(let draft):
            let request = RequestID(number: 1_000)
            server.take(.setSilence(draft, request))
            return PressResult(.silence(id: ""), to: draft).notice.text
        }
    }

    @Test mutating func `buttons and the link extend one acknowledgement`() {
        let advice = "If it still fires in 4 h, whoever is on call is notified again."
        #expect(press(ButtonPress(token: token, via: .telegram)) == "Acknowledged by team. " + advice)
        #expect(silences == ["team telegram"])
        server.pass(.seconds(1))
        #expect(server.respond(HTTPRequest("POST", "/ack/" + token)).status == 200)
        #expect(silences == ["team link"])
        server.pass(.seconds(1))
        #expect(
            press(ButtonPress(token: token, via: .slack, by: "a\nb")) == #"Acknowledged by a\nb. "# + advice)
        #expect(silences == ["a\nb slack"])
    }

    @Test mutating func `a press that acknowledges nothing says why`() {
        let own = ButtonPress(token: token, via: .slack)
        #expect(press(own, after: .hours(1)) == "nothingToDo: Nothing fires any more")
        #expect(press(own, after: .hours(25)) == "nothingToDo: This button has expired")
        #expect(press(ButtonPress(token: "x", via: .slack)) == "invalid: This button is not valid")
        #expect(press(ButtonPress(token: ButtonPress.testToken, via: .slack)) == "tested: This was a test")
        #expect(silences == [])
    }

    @Test func `only a reply that may change is tried again`() {
        let draft = SilenceDraft(matchers: [], startsAt: .zero, endsAt: .zero, createdBy: "", comment: "")
        let replies: [Reply] = [
            .inMemory(id: "", failure: ""), .notFound, .refused("no"), .unavailable("later"),
        ]
        let results = replies.map { PressResult($0, to: draft) }
        #expect(results.map(\.kind) == [.acknowledged, .refused, .refused, .unavailable])
        #expect(results[0].notice.advice.hasSuffix(AckNotice.notKept))
    }

    /// Members in capitals are Alertmanagers. This node is `b`.
    @Test(arguments: [("b c", true, true), ("b c", false, false), ("a b", true, false), ("A b", true, true)])
    func `the first node has settled, and no AMServer sorts before it`(
        names: String, isReady: Bool, isFirst: Bool
    )
        throws
    {
        #expect(PressFetchers(server.value.view(), at: server.now.wall).isOwn("r/telegram[0]"))
        let endpoint = AMBytes.Endpoint(try #require(TestServer.address("127.0.0.1")), 1)
        let peers = names.split(separator: " ").map {
            ClusterView.Peer(name: String($0), endpoint: endpoint, isAMServer: $0.lowercased() == $0)
        }
        let cluster = ClusterView(
            name: "b", isReady: isReady, peers: peers, position: 0, healthScore: 0, failedPeers: 0,
            queuedUpdates: 0, gossip: GossipCounts(), counters: ClusterCounters(), warnings: [])
        let view = AlertmanagerView(server.value, cluster: cluster)
        #expect(PressFetchers(view, at: server.now.wall).isOwn("r/telegram[0]") == isFirst)
    }
}
