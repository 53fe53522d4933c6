import AMCore
import AMMessages
import AMText
import AMWeb
import Testing

/// Acknowledgement links, and what the API shows of acknowledgements, schedules and escalations.
struct OnCallTests {
    private static let file = """
        route: {receiver: rota, group_by: [team], group_wait: 1s, escalate: [{receiver: two, after: 15m}]}
        receivers:
        - {name: rota, on_call: [{receivers: [one, two], start: 2026-11-21 07:00, every: 1d}]}
        - {name: one, webhook_configs: [{url: 'http://x'}]}
        - {name: two, webhook_configs: [{url: 'http://x'}]}
        """
    private static let key = String(repeating: "k", count: 32)

    private var server: TestServer
    private var link = ""

    /// A server that has notified of two alerts.
    init() throws {
        server = try TestServer(file: Self.file, flags: ["--web.ack-key-file"])
        let keys = try load(keys: Self.key)
        for name in ["A.1", "B"] { fire(name) }
        server.now = Now(wall: server.now.wall + .seconds(1), steady: server.now.steady + .seconds(1))
        for case .deliver(let sent) in server.step(.wake).effects {
            link = "/ack/" + keys.token(for: try #require(AckLink(sent, sentAt: server.now.wall)))
        }
    }

    @discardableResult
    private mutating func load(keys text: String) throws -> AckKeys {
        var settings = server.value.settings
        let keys = try AckKeys(file: Array(text.utf8))
        settings.ackKeys = keys
        server.take(.reload(settings, generation: 0))
        return keys
    }

    private mutating func fire(_ name: String) {
        let body = #"[{"labels":{"alertname":"\#(name)","team":"<db>"}}]"#
        _ = server.respond(HTTPRequest("POST", "/api/v2/alerts", json: body))
    }

    private mutating func get(_ target: String) -> HTTPResponse { server.respond(HTTPRequest("GET", target)) }

    private mutating func post(_ form: String = "") -> HTTPResponse {
        server.respond(HTTPRequest(method: "POST", target: link, body: Array(form.utf8)))
    }

    private var silences: [Silence] {
        let all = server.value.view().silences
        return all.indices.compactMap { all[$0] }
    }

    @Test mutating func `opening a link shows the group and changes nothing`() {
        let page = get(link)
        #expect(page.status == 200 && silences.isEmpty)
        #expect(text(page).contains("2 alerts firing") && text(page).contains("team=<b>&lt;db&gt;</b>"))
        #expect(
            page.headers["Cache-Control"] == "no-store" && page.headers["Referrer-Policy"] == "no-referrer")
        #expect(!text(get("/metrics")).contains(link))
    }

    @Test mutating func `a link holds the alerts of its message, and a second post extends that`() throws {
        fire("C")
        let page = text(post())
        #expect(page.contains("Acknowledged by one") && page.contains("1 newer alert"))
        #expect(text(post("createdBy=%22%3Eme&duration=4h")).contains("value=\"&#34;&gt;me\""))
        let silence = try #require(silences.first)
        #expect(silences.count == 1 && silence.endsAt > server.now.wall + .hours(3))
        #expect(silence.matcherSets[0].map(\.value) == ["<db>", "A\\.1|B"])
        #expect(text(get("/metrics")).contains("\namserver_alerts_acknowledged 2\n"))
    }

    @Test(arguments: [
        "duration=25h", "duration=0", "duration=soon", "createdBy=" + String(repeating: "x", count: 101),
    ])
    mutating func `a wrong form makes no silence`(form: String) {
        let page = post(form)
        #expect(page.status == 400 && text(page).contains("Not acknowledged") && silences.isEmpty)
    }

    @Test mutating func `a link says when its alerts are over, and expires after a day`() {
        server.now.wall = server.now.wall + .hours(23)
        let late = text(post())
        server.now.wall = server.now.wall + .hours(1)
        let status = post().status
        #expect(late.contains("Nothing fires any more") && status == 410 && silences.isEmpty)
    }

    @Test mutating func `a link works only unchanged and while its key is in the file`() throws {
        var statuses = [get(String(link.dropLast())).status]
        for index in 5..<link.count {
            var letters = Array(link)
            letters[index] = letters[index] == "A" ? "B" : "A"
            statuses.append(get(String(letters)).status)
        }
        #expect(Set(statuses) == [403])
        try load(keys: "\u{FEFF}new\(Self.key)\r\n\r\n\(Self.key)\r\n")
        #expect(get(link).status == 200)
        try load(keys: "new" + Self.key)
        #expect(post().status == 403)
    }

    @Test mutating func `a read-only server refuses links`() {
        var options = server.app.options
        options.interface.isReadOnly = true
        server.app = WebApp(options)
        let status = post().status
        #expect(status == 403 && silences.isEmpty)
    }

    @Test func `only the path of links needs no user`() {
        let targets = [link, "/ack/../api/v2/silences", "/ack/%2e%2e/metrics", "/acknowledge", "/?/ack/"]
        #expect(targets.filter { server.app.match(HTTPRequest("GET", $0)).access.isSigned } == [link])
    }

    @Test(arguments: ["", "short", key + "\nshort", "# " + key, key + "\0"])
    func `a file without proper keys is refused`(text: String) {
        #expect(throws: AckKeys.Invalid.self) { try AckKeys(file: Array(text.utf8)) }
    }

    @Test mutating func `explain says who is on call, what comes next and who has an alert`() {
        let before = text(get("/api/amserver/v1/explain"))
        #expect(before.contains(#""onCall":"one","escalation":{"since":"2026-11-21T08:00:01."#))
        #expect(before.contains(#""next":[{"receiver":"two","at":"2026-11-21T08:15:01."#))
        _ = post()
        let after = text(get("/api/amserver/v1/explain"))
        #expect(after.contains(#""acknowledgedBy":"one""#) && !after.contains("escalation"))
    }

    @Test mutating func `shifts are listed for at most ninety days`() {
        let path = "/api/amserver/v1/oncall"
        let expected = """
            [{"receiver":"rota","shifts":[{"member":"one","startsAt":"2026-11-21T07:00:00.000Z",\
            "endsAt":"2026-11-22T07:00:00.000Z"}],"members":["one","two"]}]

            """
        #expect(text(get(path)) == expected)
        let ends = ["2027-02-19T00:00:00Z", "2027-02-20T00:00:00Z", "2026-01-01T00:00:00Z", "soon"]
        let statuses = ends.map { get(path + "?end=" + $0).status }
        #expect(statuses == [200, 400, 400, 400])
        #expect(text(get("/metrics")).contains(#"amserver_on_call{member="one",receiver="rota"} 1"#))
    }
}
