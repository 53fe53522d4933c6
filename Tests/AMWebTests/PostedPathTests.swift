import AMMessages
import AMText
import AMWeb
import Testing

private let file = "route: {receiver: all, group_wait: 1h}\nreceivers: [{name: all}]\n"

/// Paths with extra slashes, as proxies and base URLs with a trailing slash produce them.
@Suite struct PostedPathTests {
    @Test func `a POST to an unclean path works`() throws {
        let cases: [(prefix: String, path: String)] = [
            ("", "//api/v2/alerts"), ("", "/api//v2/alerts/"), ("", "/./api/v2/alerts"),
            ("", "/api/v2//alerts"), ("", "///api///v2///alerts///"), ("", "/x/../api/v2/alerts"),
            ("", "/%2Fapi/v2/alerts"), ("", "/x/%2e%2E/api/v2/alerts"), ("", "/../../api/v2/alerts"),
            ("", "http://h:9093//api/v2/alerts?x=1"), ("/am", "/am//api/v2/alerts"),
            ("/am", "//am/api/v2/alerts"),
        ]
        var wrong: [String] = []
        for (prefix, path) in cases {
            var server = try TestServer(file: file, flags: ["--web.route-prefix=\(prefix)"])
            let status = server.respond(HTTPRequest("POST", path, json: "[{\"labels\":{\"a\":\"b\"}}]"))
                .status
            let list = server.respond(HTTPRequest("GET", prefix + "/api/v2/alerts"))
            let count = try JSONValue(parsing: bytes(list)).array?.count
            if status != 200 || count != 1 { wrong.append("\(path): \(status) \(count ?? -1)") }
        }
        #expect(wrong.isEmpty, "\(wrong)")
    }

    @Test func `every method works with unclean paths`() throws {
        var server = try TestServer(file: file)
        let silence = """
            {"matchers":[{"name":"a","value":"b","isRegex":false}],"startsAt":"2020-01-01T00:00:00Z",
            "endsAt":"2099-01-01T00:00:00Z","createdBy":"on-call","comment":"y"}
            """
        let made = server.respond(HTTPRequest("POST", "//api/v2/silences", json: silence))
        let id = try JSONValue(parsing: bytes(made))["silenceID"]?.string ?? ""
        let ended = server.respond(HTTPRequest("DELETE", "/api/v2//silence/\(id)")).status
        let health = server.respond(HTTPRequest("HEAD", "//-/healthy/")).status
        let preflight = server.respond(
            HTTPRequest("OPTIONS", "//api/v2/alerts", [("Access-Control-Request-Method", "POST")])
        ).status
        #expect([made.status, ended, health, preflight] == [200, 200, 200, 204])
        let targets = [
            "//api/v2/silences?filter=a%3Db", "/api/v2/./silences/", "/x/..//api/v2/silences?a=b",
            "//metrics",
            "/-//healthy", "//", "///favicon.ico",
        ]
        let statuses = targets.map { server.respond(HTTPRequest("GET", $0)).status }
        #expect(statuses == targets.map { _ in 200 })
    }
}
