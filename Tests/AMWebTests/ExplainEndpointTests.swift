import AMCore
import AMMessages
import AMText
import Testing

@Suite struct ExplainEndpointTests {
    private static let file = """
        route: {receiver: all, group_by: [alertname], group_wait: 10s, routes: [{matchers: [team=db], receiver: db, \
        continue: true, mute_time_intervals: [always]}, {matchers: [team=db], receiver: all}]}
        receivers: [{name: all}, {name: db, webhook_configs: [{url: 'http://x'}, {url: 'http://y'}]}]
        time_intervals: [{name: always, time_intervals: [{years: ['2000:2100']}]}]
        """

    @Test func `an alert is shown with its groups`() throws {
        var server = try TestServer(file: Self.file, flags: ["--web.route-prefix=/am"])
        let body = """
            [{"labels":{"alertname":"A","team":"db","x":"<"},"endsAt":"2099-01-01T00:00:00Z"},\
            {"labels":{"alertname":"B"}}]
            """
        let post = HTTPRequest("POST", "/am/api/v2/alerts", json: body)
        let posted = server.respond(post).status
        let target = "/am/api/amserver/v1/explain?filter=alertname%3D"
        let response = server.respond(HTTPRequest("GET", target + "A"))
        let alert = text(server.respond(HTTPRequest("GET", "/am/api/v2/alerts?filter=alertname%3DA")))
        let head =
            "{\"alerts\":1,\"dueAt\":\"2026-11-21T08:00:10.500Z\",\"key\":\"{}/{team=\\\"db\\\"}:{alertname=\\\"A\\\"}\","
        let rest = "\"labels\":{\"alertname\":\"A\"},\"mutedBy\":"
        #expect(posted == 200 && response.headers["Content-Type"] == "application/json")
        #expect(
            text(response)
                == "[{\"alert\":" + alert.dropFirst().dropLast(2) + ",\"resolvable\":true,\"groups\":[" + head
                + rest
                + "[\"always\"],\"receiver\":\"db\",\"state\":\"unprocessed\",\"integrations\":["
                + "{\"name\":\"webhook\",\"index\":0},{\"name\":\"webhook\",\"index\":1}]}," + head + rest
                + "[],\"receiver\":\"all\",\"state\":\"unprocessed\",\"integrations\":[]}]}]\n")
    }

    @Test func `an alert that ran out during a stop is unconfirmed until it is posted again`() throws {
        var server = try TestServer(file: Self.file)
        let stop = server.now.wall - .hours(2)
        var disk = JournalContents()
        disk.aliveAt = stop
        disk.alerts[.lowest] = AlertRow(
            body: AlertBody(labels: ["alertname": "A"], annotations: [:], generatorURL: ""),
            times: AlertTimes(startsAt: stop, endsAt: stop + .minutes(4), updatedAt: stop), groups: [])
        server.disk = disk
        server.value = Alertmanager(
            options: EngineOptions(dispatchAt: server.now.steady), settings: server.value.settings,
            recovered: disk, randomSource: SeededRandom(seed: 1), now: server.now)
        let explain = HTTPRequest("GET", "/api/amserver/v1/explain")
        #expect(text(server.respond(explain)).contains("\"unconfirmed\":true"))
        #expect(text(server.respond(HTTPRequest("GET", "/api/amserver/v1/alerts"))).contains("unconfirmed"))
        _ = server.respond(HTTPRequest("POST", "/api/v2/alerts", json: #"[{"labels":{"alertname":"A"}}]"#))
        #expect(!text(server.respond(explain)).contains("unconfirmed"))
    }

    @Test func `invalid queries are rejected, and no alerts give an empty list`() throws {
        var server = try TestServer(file: Self.file)
        let table: [(String, String, Int, String)] = [
            ("GET", "", 200, "[]\n"),
            ("GET", "?filter=a%3D~(", 400, "\"error parsing regexp: missing closing )"),
            ("GET", "?receiver=(", 400, "\"failed to parse receiver param: "), ("POST", "", 405, ""),
        ]
        var wrong: [String] = []
        for (method, query, status, start) in table {
            let response = server.respond(HTTPRequest(method, "/api/amserver/v1/explain" + query))
            if response.status != status || !text(response).hasPrefix(start) {
                wrong.append("\(query): \(response.status) \(text(response))")
            }
        }
        #expect(wrong == [])
    }
}
