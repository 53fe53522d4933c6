import AMCore
import AMMessages
import AMTesting
import AMText
import AMWeb
import Testing

/// What the page of a link says about its alerts.
struct AckPageAlertsTests {
    private static let file = """
        route: {receiver: one, group_by: [alertname], group_wait: 1s}
        receivers: [{name: one, webhook_configs: [{url: 'http://127.0.0.1/'}]}]
        """

    private static func alert(_ host: String, _ annotations: String = "") -> String {
        #"{"labels":{"alertname":"Down","severity":"critical","instance":"\#(host)"},"annotations":{\#(annotations)}}"#
    }

    /// The page of the notification of some alerts, after one more has begun.
    private static func page(_ alerts: [String], isConfirmed: Bool = true) throws -> String {
        var (server, link) = try notified(alerts, isConfirmed: isConfirmed)
        return text(server.respond(HTTPRequest("GET", link)))
    }

    private static func notified(_ alerts: [String], isConfirmed: Bool = true) throws -> (
        TestServer, link: String
    ) {
        var server = try TestServer(file: file, flags: ["--web.ack-key-file"])
        var settings = server.value.settings
        let keys = try AckKeys(file: Array(String(repeating: "k", count: 32).utf8))
        settings.ackKeys = keys
        server.take(.reload(settings, generation: 0))
        _ = server.respond(HTTPRequest("POST", "/api/v2/alerts", json: "[\(alerts.joined(separator: ","))]"))
        server.pass(.seconds(1))
        var link = ""
        for case .deliver(let sent) in server.effects {
            link = "/ack/" + keys.token(for: try #require(AckLink(sent, sentAt: server.now.wall)))
            guard isConfirmed else { continue }
            server.take(.delivered(DeliveryOutcome(id: sent.id, result: .delivered(keep: nil), seconds: 0)))
        }
        _ = server.respond(HTTPRequest("POST", "/api/v2/alerts", json: "[\(alert("later"))]"))
        return (server, link)
    }

    @Test func `it says what and where, and links the runbook`() throws {
        let texts =
            #""summary":"Disk <full>","description":"At db-1.","runbook_url":"https://r/a?b&c","token":"HUSH""#
        let page = try Self.page([Self.alert("db-1", texts)])
        for part in ["critical", "Disk &lt;full&gt;", "At db-1.", #"href="https://r/a?b&amp;c""#] {
            #expect(page.contains(part), "\(part)")
        }
        #expect(!page.contains("HUSH") && !page.contains("<b>later"))
    }

    @Test(arguments: [1, 20, 60]) func `without texts the labels tell the alerts apart`(count: Int) throws {
        let page = try Self.page((0..<count).map { Self.alert("db-\($0)") })
        #expect(page.ranges(of: "instance=<b>db-").count == min(count, 50))
        #expect(page.contains("10 more are not listed") == (count == 60))
    }

    @Test func `a runbook that is no web address is no link`() throws {
        #expect(try !Self.page([Self.alert("db-1", #""runbook_url":"javascript:x""#)]).contains("javascript"))
    }

    @Test func `it has every label but the hidden ones`() throws {
        let labels = (0..<40).map { #""detail\#($0)":"value-\#($0)""# }.joined(separator: ",")
        let page = try Self.page([
            #"{"labels":{"alertname":"Down","uid":"u-1","__rule__":"HUSH",\#(labels)}}"#
        ])
        #expect(page.ranges(of: "=<b>value-").count == 40)
        #expect(page.contains("uid=<b>u-1"))
        #expect(!page.contains("HUSH"))
    }

    @Test func `it links to the alert in the web interface, and not to its source`() throws {
        let page = try Self.page([
            #"{"labels":{"alertname":"Down"},"generatorURL":"http://prom.internal/graph"}"#
        ])
        #expect(page.contains("/#/alert/\(Fingerprint(of: ["alertname": "Down"]))\""))
        #expect(!page.contains("prom.internal"))
    }

    @Test func `a URL in a text is a whole link`() throws {
        for url in try #require(try VectorFile.json("pages/urls.json")["urls"]?.array).compactMap(\.string) {
            let description = Quote.quote(String(repeating: "word ", count: 95) + "(\(url)).")
            let page = try Self.page([Self.alert("db-1", #""description":\#(description)"#)])
            let decoded = [("&#34;", "\""), ("&#39;", "'"), ("&amp;", "&")].reduce(page) {
                $0.replacing($1.0, with: $1.1)
            }
            #expect(decoded.contains("(<a href=\"\(url)\" rel=\"noreferrer\">\(url)</a>)."))
        }
    }

    @Test func `a comment is optional, and an extension keeps it`() throws {
        var (server, link) = try Self.notified([Self.alert("db-1")])
        func comments(after form: String) throws -> [String] {
            server.pass(.seconds(1))
            var request = HTTPRequest("POST", link)
            request.body = Array(form.utf8)
            _ = server.respond(request)
            let silences = try JSONValue(
                parsing: Array(text(server.respond(HTTPRequest("GET", "/api/v2/silences"))).utf8))
            return silences.array?.compactMap { $0["comment"]?.string } ?? []
        }
        #expect(try comments(after: "comment=" + String(repeating: "a", count: 201)) == [])
        #expect(try comments(after: "comment=") == ["Acknowledged with the link in a notification."])
        #expect(try comments(after: "comment=rolling+back") == ["rolling back (acknowledged with the link)"])
        #expect(try comments(after: "duration=4h") == ["rolling back (acknowledged with the link)"])
    }

    @Test func `it shows nothing of alerts that are not known to have been sent`() throws {
        let page = try Self.page([Self.alert("db-1", #""summary":"Full""#)], isConfirmed: false)
        #expect(page.contains("1 alert firing") && !page.contains("db-1") && !page.contains("Full"))
    }
}
