import AMCore
import AMMessages
import AMText
import AMWeb
import Testing

private let file = "route: {receiver: all, group_wait: 1h}\nreceivers: [{name: all}]\n"

@Suite struct SilenceWarningTests {
    private static func silence(_ names: [(String, String)]) -> String {
        let matchers = names.map { "{\"name\":\"\($0.0)\",\"value\":\"\($0.1)\",\"isRegex\":false}" }
        return """
            {"matchers":[\(matchers.joined(separator: ","))],"startsAt":"2020-01-01T00:00:00Z",
            "endsAt":"2099-01-01T00:00:00Z","createdBy":"on-call","comment":"weekend"}
            """
    }

    @Test func `a silence without effect is created, with a warning in the response and in the log`() throws {
        var server = try TestServer(file: file)
        let body = Self.silence([("alertname", "CPUHigh"), ("alertname", "Über\\n")])
        let response = server.respond(HTTPRequest("POST", "/api/v2/silences", json: body))
        let members = try JSONValue(parsing: bytes(response)).object ?? []
        #expect(response.status == 200 && members.map(\.0) == ["silenceID"])
        #expect(
            response.headers["Warning"] == "299 - \"No alert matches both alertname=\\\"CPUHigh\\\" and "
                + "alertname=\\\"\\u00dcber\\\\n\\\", so this silence never has an effect.\"")
        let lines = server.log.filter { $0.message == "Silence without effect" }
        #expect(lines.count == 1 && lines[0].fields[0].value.text == members[0].1.string)
    }

    @Test func `only AMServer's own list of silences has warnings`() throws {
        var server = try TestServer(file: file)
        let lists = [
            [("a", "b"), ("a", "c")], [("a", "b"), ("c", "d")], [("x", "1"), ("a", "b"), ("x", "2")],
        ]
        for names in lists {
            _ = server.respond(HTTPRequest("POST", "/api/v2/silences", json: Self.silence(names)))
        }
        func list(_ target: String) throws -> [JSONValue] {
            try JSONValue(parsing: bytes(server.respond(HTTPRequest("GET", target)))).array ?? []
        }
        let page = try list("/api/amserver/v1/silences")
        let plain = try list("/api/v2/silences")
        let warned = page.filter { $0["warning"] != nil }
        #expect(warned.count == 2 && warned.allSatisfy { $0["warning"]?.string?.contains("never") == true })
        #expect(plain.count == 3 && plain.allSatisfy { $0["warning"] == nil })
        #expect(page.map { $0["id"]?.string } == plain.map { $0["id"]?.string })
        #expect(try list("/api/amserver/v1/silences?filter=c%3Dd").map { $0["warning"] == nil } == [true])
        #expect(server.respond(HTTPRequest("GET", "/api/amserver/v1/silences?filter=%zz")).status == 400)
    }

    @Test func `there is no warning about other silences, or about a rejected one`() throws {
        var server = try TestServer(file: file)
        let fine = server.respond(
            HTTPRequest("POST", "/api/v2/silences", json: Self.silence([("a", "b"), ("c", "d")])))
        let bad = Self.silence([("", "b"), ("", "c")])
        let refused = server.respond(HTTPRequest("POST", "/api/v2/silences", json: bad))
        #expect([fine.status, refused.status] == [200, 400])
        #expect(fine.headers["Warning"] == nil && refused.headers["Warning"] == nil && server.log.isEmpty)
    }
}
