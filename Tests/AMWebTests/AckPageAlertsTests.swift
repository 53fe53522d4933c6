import AMBytes
import AMCore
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
        var server = try TestServer(file: file, flags: ["--web.ack-key-file"])
        var settings = server.value.settings
        let keys = try AckKeys(file: Array(String(repeating: "k", count: 32).utf8))
        settings.ackKeys = keys
        server.take(.reload(settings, generation: 0))
        _ = server.answer(HTTPRequest("POST", "/api/v2/alerts", json: "[\(alerts.joined(separator: ","))]"))
        server.pass(.seconds(1))
        var link = ""
        for case .deliver(let sent) in server.effects {
            link = "/ack/" + keys.token(for: try #require(AckLink(sent, sentAt: server.now.wall)))
            guard isConfirmed else { continue }
            server.take(.delivered(DeliveryOutcome(id: sent.id, result: .delivered(keep: nil), seconds: 0)))
        }
        _ = server.answer(HTTPRequest("POST", "/api/v2/alerts", json: "[\(alert("later"))]"))
        return text(server.answer(HTTPRequest("GET", link)))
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
        #expect(try !Self.page([Self.alert("db-1", #""runbook_url":"javascript:x""#)]).contains("<a "))
    }

    @Test func `it shows nothing of alerts that are not known to have been sent`() throws {
        let page = try Self.page([Self.alert("db-1", #""summary":"Full""#)], isConfirmed: false)
        #expect(page.contains("1 alert firing") && !page.contains("db-1") && !page.contains("Full"))
    }
}
