import AMCore
import AMMessages
import AMText
import AMWeb
import Testing

/// What the page of a link says while its alert resolves and returns.
struct AckPageFlappingTests {
    private static let advice =
        "An alert that resolves notifies again if it returns. A <a href=\"\(interface)/#/alerts?receiver=one\" "
        + "rel=\"noreferrer\">silence in the web interface</a> stops that."
    private static let interface = "https://127.0.0.1/am"

    private var server: TestServer
    private let keys: AckKeys

    init() throws {
        keys = try AckKeys(file: Array(String(repeating: "k", count: 32).utf8))
        server = try Self.server(receiver: "one", keys: keys)
    }

    private static func server(receiver: String, keys: AckKeys) throws -> TestServer {
        let file = """
            route: {receiver: '\(receiver)', group_by: [alertname], group_wait: 1s, group_interval: 1s}
            receivers: [{name: '\(receiver)', webhook_configs: [{url: 'http://127.0.0.1/'}]}]
            """
        var server = try TestServer(file: file, flags: ["--web.ack-key-file"])
        var options = server.app.options
        options.externalURL = interface
        server.app = WebApp(options)
        var settings = server.value.settings
        settings.ackKeys = keys
        server.take(.reload(settings, generation: 0))
        return server
    }

    /// Posts the alert, and delivers its notification.
    private mutating func notify(_ times: String = "") throws -> Notification {
        let body = #"[{"labels":{"alertname":"Burn","instance":"db-1","__rule__":"HUSH"}\#(times)}]"#
        server.effects = []
        _ = server.respond(HTTPRequest("POST", "/api/v2/alerts", json: body))
        server.pass(.seconds(1))
        var notifications: [Notification] = []
        for case .deliver(let sent) in server.effects { notifications.append(sent) }
        let sent = try #require(notifications.first)
        server.take(.delivered(DeliveryOutcome(id: sent.id, result: .delivered(keep: nil), seconds: 0)))
        return sent
    }

    /// Returns the link of the notification.
    private mutating func fire() throws -> String {
        let sent = try notify()
        return "/ack/" + keys.token(for: try #require(AckLink(sent, sentAt: server.now.wall)))
    }

    private mutating func resolve() throws {
        _ = try notify(#","endsAt":"\#(server.now.wall.rfc3339Nano())""#)
    }

    private mutating func page(_ link: String, method: String = "GET") -> String {
        text(server.respond(HTTPRequest(method, link)))
    }

    @Test mutating func `each page of a cycle names the silence`() throws {
        let link = try fire()
        var pages = [(page(link), "1 alert firing"), (page(link, method: "POST"), "Acknowledged by one")]
        try resolve()
        pages.append((page(link), "Nothing fires any more"))
        server.pass(.seconds(5))
        let nextLink = try fire()
        pages += [(page(link), "This link is out of date"), (page(nextLink), "1 alert firing")]
        for (page, state) in pages {
            #expect(page.contains(state), "\(state)")
            #expect(page.ranges(of: Self.advice).count == 1, "\(state)")
            #expect(!page.contains("HUSH"), "\(state)")
        }
    }

    @Test mutating func `the page of a resolved alert shows no labels`() throws {
        let link = try fire()
        try resolve()
        let resolved = page(link)
        #expect(resolved.contains(Self.advice))
        #expect(!resolved.contains("Burn") && !resolved.contains("db-1"))
    }

    @Test mutating func `the link cannot silence`() throws {
        var request = HTTPRequest("POST", try fire())
        request.body = Array("action=silence".utf8)
        let response = server.respond(request)
        #expect(response.status == 400)
        #expect(try JSONValue(parsing: Array(page("/api/v2/silences").utf8)).array?.isEmpty == true)
    }

    @Test mutating func `the receiver's name is escaped as a pattern and for the URL`() throws {
        server = try Self.server(receiver: #"db|web "<a>" & c++"#, keys: keys)
        let link = try fire()
        #expect(page(link).contains("/#/alerts?receiver=db%5C%7Cweb+%22%3Ca%3E%22+%26+c%5C%2B%5C%2B\""))
    }

    @Test mutating func `a node that does not know the receiver links to the list`() throws {
        let link = try fire()
        server = try Self.server(receiver: "other", keys: keys)
        #expect(page(link).contains("href=\"\(Self.interface)/#/alerts\""))
    }
}
