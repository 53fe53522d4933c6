import AMCore
import AMMessages
import AMText
import AMWeb
import Testing

/// What the API, the metrics and a link's page say about alerts in their resolve grace.
struct UnconfirmedAlertTests {
    private static let own: String = "/api/amserver/v1/"

    private var server: TestServer
    private var link: String = ""
    private let expiry: Timestamp

    /// Notifies of `Old` and of two alerts `Down` in one group. All but `Down` on `live` have expired a minute ago.
    init() throws {
        let file: String = """
            route: {receiver: team, group_wait: 1s}
            receivers: [{name: team, webhook_configs: [{url: 'http://127.0.0.1/'}]}]
            """
        server = try TestServer(file: file, flags: ["--web.ack-key-file"])
        expiry = server.now.wall + .minutes(1)
        var settings: Settings = server.value.settings
        settings.ackKeys = .simulated
        server.take(.reload(settings, generation: 0))
        post("Down", "live", until: expiry + .minutes(3))
        post("Down", "gone", until: expiry)
        post("Old", "gone", until: expiry)
        server.pass(.seconds(2))
        for case .deliver(let sent) in server.effects {
            link =
                "/ack/" + AckKeys.simulated.token(for: try #require(AckLink(sent, sentAt: server.now.wall)))
            server.take(.delivered(DeliveryOutcome(id: sent.id, result: .delivered(keep: nil), seconds: 0)))
        }
        server.pass(.minutes(2))
    }

    private static func labels(_ name: String, _ host: String) -> LabelSet {
        ["alertname": name, "host": host, "severity": "critical"]
    }

    private mutating func post(_ name: String, _ host: String, until end: Timestamp) {
        let alert = PlainAlert(
            labels: Self.labels(name, host), annotations: [:], startsAt: expiry - .minutes(1), endsAt: end,
            generatorURL: "http://prometheus.example.org/graph?g0.expr=up")
        server.take(.alerts(AlertBatch(alerts: [alert], now: server.now.wall), RequestID(number: 0)))
    }

    private mutating func get(_ target: String) -> String { text(server.respond(HTTPRequest("GET", target))) }

    private mutating func hosts(_ query: String) throws -> [String] {
        let list = try JSONValue(parsing: Array(get(Self.own + "alerts" + query).utf8))
        return try #require(list["alerts"]?.array).compactMap { $0["labels"]?["host"]?.string }.sorted()
    }

    @Test(arguments: ["alerts", "explain"])
    mutating func `the API gives the time at which they leave the list`(path: String) throws {
        let end: Timestamp = expiry + .minutes(20)
        let members: String = #""unconfirmed":true,"resolvesAt":"\#(end.apiText())""#
        let response: String = get(Self.own + path)
        #expect(response.ranges(of: members).count == 2 && response.ranges(of: "resolvesAt").count == 2)
        #expect(!get("/api/v2/alerts").contains("resolvesAt"))
        let lastSecond: Timestamp = end - .seconds(1)
        server.pass(lastSecond - server.now.wall)
        #expect(try hosts("") == ["gone", "gone", "live"])
        server.pass(.seconds(1))
        #expect(try hosts("") == ["live"])
    }

    @Test mutating func `a parameter selects them, and a gauge counts them`() throws {
        #expect(try hosts("?onlyUnconfirmed=true") == ["gone", "gone"])
        #expect(try hosts("?onlyUnconfirmed=true&filter=alertname%3DDown") == ["gone"])
        #expect(get("/metrics").contains("\namserver_alerts_unconfirmed 2\n"))
        #expect(get("/metrics").contains("\nalertmanager_alerts{state=\"active\"} 3\n"))
        post("Old", "gone", until: server.now.wall + .minutes(4))
        #expect(get("/metrics").contains("\namserver_alerts_unconfirmed 1\n"))
    }

    @Test mutating func `onlyUnconfirmed spares an alert that was sent again`() throws {
        // Without the member, an alert with so late an end would be resolved.
        post("Old", "gone", until: server.now.wall + .hours(1))
        let (old, down) = (
            Fingerprint(of: Self.labels("Old", "gone")), Fingerprint(of: Self.labels("Down", "gone"))
        )
        let body: String =
            #"{"createdBy":"lead","onlyUnconfirmed":true,"fingerprints":["\#(old)","\#(down)"]}"#
        let response: HTTPResponse = server.respond(
            HTTPRequest("POST", Self.own + "alerts/resolve", json: body))
        #expect(text(response) == #"{"resolved":["\#(down)"],"repeated":["\#(old)"]}\#n"#)
        let wrong: String = body.replacing("true", with: "1")
        #expect(server.respond(HTTPRequest("POST", Self.own + "alerts/resolve", json: wrong)).status == 400)
    }

    @Test mutating func `a link's page leads with the firing alert, and says when the others resolve`() throws
    {
        let mixed: String = get(link)
        #expect(mixed.contains("3 alerts, 2 unconfirmed") && mixed.contains("<h1>Down</h1>"))
        #expect(mixed.ranges(of: "No longer sent. Resolves in 19 min unless it is sent again.").count == 2)
        let kinds: [String] = mixed.matches(of: /<h2>(.*?)<\/h2>/).map { String($0.1) }
        #expect(kinds.map { $0.hasSuffix(", unconfirmed") } == [false, true, true])
        server.pass(.minutes(3))
        let top = try #require(get(link).split(separator: "</header>").first)
        #expect(top.contains("3 alerts unconfirmed") && top.contains("They resolve within 19 min unless"))
    }
}
