import AMBytes
import AMCore
import AMMessages
import AMText
import AMWeb
import Testing

@Suite struct LiveUpdateTests {
    /// A page that keeps its alerts up to date.
    private struct Page {
        var query = ""
        var revision = ""
        var alerts: [String: JSONValue] = [:]

        /// Returns the response.
        @discardableResult
        mutating func update(_ server: inout TestServer, until: String = "") throws -> JSONValue {
            let changes = try server.json("alerts?since=\(revision)&until=\(until)&\(query)")
            if changes["full"]?.bool == true { alerts = [:] }
            for alert in changes["alerts"]?.array ?? [] { alerts[alert.shown("fingerprint")] = alert }
            for fingerprint in changes["removed"]?.array ?? [] { alerts[fingerprint.string ?? ""] = nil }
            revision = changes.shown("revision")
            return changes
        }
    }

    /// Publishes, and returns the values of the events that a stream gets, by name.
    private func events(_ stream: HTTPResponse, _ server: TestServer) throws -> [String: String] {
        server.app.live.publish(server.context)
        return try text(stream).split(separator: "\n\n").reduce(into: [:]) { events, event in
            let lines = event.split(separator: "\n")
            let data = try JSONValue(parsing: Array(lines[1].trimmingPrefix("data: ").utf8))
            events[String(lines[0].trimmingPrefix("event: "))] = data.object?.first?.1.string
        }
    }

    @Test func `pages that apply changes have the alerts of pages that were just opened`() throws {
        var server = try TestServer()
        var random = SeededRandom(seed: 3)
        let stream = server.call("stream")
        var pages = [Page(), Page(), Page(query: "silenced=false&filter=team%3Ddb")]
        var partialUpdates = 0
        for step in 0..<150 {
            let name = ["A", "B", "Down", "Slow"][Int(random.next() % 4)]
            let team = ["db", "web", "ops"][Int(random.next() % 3)]
            if random.fraction() < 0.2 { server.silence(name) }
            if random.fraction() < 0.3 { try pages[0].update(&server) }
            server.pass(step % 50 == 49 ? .hours(1) : .seconds(10))
            server.fire(name, team: team, for: .seconds(45))
            let announced = try #require(try events(stream, server)["alerts"])
            for index in pages.indices where index == 0 || random.fraction() < 0.3 {
                let changes = try pages[index].update(&server, until: announced)
                if changes["full"]?.bool == false { partialUpdates += 1 }
                var opened = Page(query: pages[index].query)
                try opened.update(&server)
                #expect(pages[index].alerts == opened.alerts, "step \(step), page \(index)")
            }
        }
        #expect(partialUpdates > 200)
    }

    @Test func `time alone changes alerts, and only these are listed`() throws {
        var (server, page) = (try TestServer(), Page())
        let ending = server.fire("Ending", for: .seconds(30))
        let muted = server.fire("Muted", team: "web")
        let partlyMuted = server.fire("Silenced", team: "db")
        server.silence("Silenced")
        try page.update(&server)
        #expect(page.alerts[muted]?.shown("status.mutedBy", "routes") == "[morning] [2]")
        #expect(page.alerts[partlyMuted]?.shown("status.mutedBy", "routes") == "[] [1,2]")
        for expected in ["[\(ending)] - - -", "[] Silenced active -", "[] Muted active -", "[] - - -"] {
            server.pass(.seconds(45))
            let changes = try page.update(&server)
            #expect(
                changes.shown("removed", "alerts.0.labels.alertname", "alerts.0.status.state", "alerts.1")
                    == expected)
        }
    }

    @Test func `an unknown revision or a reload gives all alerts`() throws {
        var server = try TestServer()
        let fingerprint = server.fire("A")
        let before = try server.json("alerts").shown("revision")
        _ = server.respond(HTTPRequest("POST", "/-/reload"))
        for since in [before, before + "9", "peer-2", "%00"] {
            let changes = try server.json("alerts?since=" + since)
            #expect(changes.shown("full", "generation", "alerts.0.fingerprint") == "true 1 \(fingerprint)")
        }
    }

    @Test func `a revision is too old when a removal after it is forgotten`() throws {
        var server = try TestServer()
        var revisions = AlertRevisions(keptRemovals: 1)
        for name in ["A", "B", "C", "D"] {
            server.fire(name, for: .seconds(1))
            revisions.update(to: server.value.view(), at: server.now.wall)
            server.pass(.seconds(2))
        }
        #expect([2, 3, 4].map { revisions.changes(since: $0)?.removed.count } == [nil, 1, 0])
    }

    @Test func `announced changes are answered without a view, and compressed once`() throws {
        var server = try TestServer()
        let stream = server.call("stream")
        let since = try #require(try events(stream, server)["alerts"])
        for number in 0..<40 { server.fire("A\(number)") }
        let until = try #require(try events(stream, server)["alerts"])
        let target = "/api/amserver/v1/alerts?since=\(since)&until=\(until)"
        let action = server.app.route(HTTPRequest("GET", target, [("Accept-Encoding", "gzip")])).action
        let prepared: [UInt8] = if case .respond(let response) = action { bytes(response) } else { [] }
        #expect(Gzip.decompress(prepared, limit: 1 << 20) == bytes(server.call("alerts?since=\(since)")))
    }

    @Test func `a stream names what has changed, or sends a heartbeat`() throws {
        var server = try TestServer()
        let stream = server.call("stream")
        #expect(stream.headers["Content-Type"] == "text/event-stream")
        #expect(
            try events(stream, server).keys.sorted() == ["alerts", "notifications", "silences", "status"])
        server.silence("A")
        #expect(try events(stream, server).keys.sorted() == ["silences"])
        server.file = "route:"
        _ = server.respond(HTTPRequest("POST", "/-/reload"))
        #expect(try events(stream, server).keys.sorted() == ["status"])
        server.pass(.seconds(15))
        #expect(try events(stream, server) == ["heartbeat": server.now.wall.apiText()])
        #expect(try events(stream, server).isEmpty)
    }

    @Test func `a stream beyond the limit is refused until another is closed`() throws {
        var server = try TestServer("--web.max-streams=1")
        let refused = withExtendedLifetime(server.call("stream")) { server.call("stream") }
        #expect(refused.status == 503 && text(refused).contains("--web.max-streams"))
        #expect(server.call("stream").status == 200)
    }

    @Test(arguments: ["v2/alerts", "v2/alerts/groups", "v2/silences", "amserver/v1/silences"])
    func `a list that has not changed is answered with 304`(path: String) throws {
        var server = try TestServer()
        var tag = "\"none\""
        func status() -> Int {
            let response = server.respond(HTTPRequest("GET", "/api/" + path, [("If-None-Match", tag)]))
            tag = response.headers["ETag"] ?? ""
            return response.status
        }
        server.fire("A")
        #expect([status(), status()] == [200, 304])
        server.silence("A")
        #expect([status(), status()] == [200, 304])
        server.pass(.seconds(61))
        #expect([status(), status()] == [200, 304])
    }
}
