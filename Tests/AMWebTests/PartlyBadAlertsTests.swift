import AMCore
import AMMessages
import AMTesting
import AMText
import AMWeb
import Testing

private let file = "route: {receiver: all, group_wait: 1h}\nreceivers: [{name: all}]\n"

/// Small mistakes of clients: they lose the part that has the mistake, and nothing else.
@Suite struct PartlyBadAlertsTests {
    private static func labels(_ server: inout TestServer) throws -> [JSONValue] {
        let list = try JSONValue(parsing: bytes(server.respond(HTTPRequest("GET", "/api/v2/alerts"))))
        return (list.array ?? []).compactMap { $0["labels"] }
    }

    /// The result for a bad alert between two good ones: status, text, and the number of stored alerts.
    private static func outcome(of bad: String) throws -> (status: Int, text: String, stored: Int) {
        var server = try TestServer(file: file)
        let body = "[{\"labels\":{\"a\":\"1\"}},\(bad),{\"labels\":{\"a\":\"2\"}}]"
        let response = server.respond(HTTPRequest("POST", "/api/v2/alerts", json: body))
        let json = try? JSONValue(parsing: bytes(response))
        return (response.status, json?["message"]?.string ?? json?.string ?? "", try labels(&server).count)
    }

    @Test func `an invalid alert does not affect the others`() throws {
        let string = "json: cannot unmarshal"
        let cases: [(String, Int, String)] = [
            ("{\"labels\":{\"code\":500}}", 400, "\(string) number into Go struct field Alert.labels.code"),
            ("{\"labels\":{\"x\":{}}}", 400, "\(string) object into Go struct field Alert.labels.x"),
            ("{\"labels\":{\"x\":true}}", 400, "\(string) bool into Go struct field Alert.labels.x"),
            ("{\"labels\":[]}", 400, "\(string) array into Go struct field Alert.labels of type"),
            ("{\"labels\":{\"a\":\"b\"},\"annotations\":{\"k\":1}}", 400, "field .annotations.k of type"),
            (
                "{\"labels\":{\"a\":\"b\"},\"annotations\":\"x\"}", 400,
                "string into Go struct field .annotations"
            ),
            ("{\"labels\":{\"a\":\"b\"},\"startsAt\":\"soon\"}", 400, "cannot parse \\\"soon\\\""),
            ("{\"labels\":{\"a\":\"b\"},\"endsAt\":1700000000}", 400, "\(string) number into Go value"),
            ("{\"labels\":{\"a\":\"b\"},\"generatorURL\":5}", 400, "\(string) number into Go value"),
            ("null", 400, "\(string) null into Go value"), ("7", 400, "\(string) number into Go value"),
            ("[{}]", 400, "\(string) array into Go value"),
            ("{\"labels\":null}", 422, "1.labels in body is required"), ("{}", 422, "1.labels in body"),
            ("{\"labels\":{\"a\":\"b\"},\"generatorURL\":\"foo\"}", 422, "1.generatorURL in body must be"),
            ("{\"labels\":{}}", 400, "at least one label pair required"),
            ("{\"labels\":{\"a\":\"b\"},\"annotations\":{\"\":\"v\"}}", 400, "invalid annotations"),
        ]
        var wrong: [String] = []
        for (bad, status, part) in cases {
            let got = try Self.outcome(of: bad)
            let text = part.replacing("\\\"", with: "\"")
            if got.status != status || !got.text.contains(text) || got.stored != 2 {
                wrong.append("\(bad): \(got)")
            }
        }
        #expect(wrong.isEmpty, "\(wrong.joined(separator: "\n"))")
    }

    @Test func `the error text names the invalid alert`() throws {
        let got = try Self.outcome(of: "{\"labels\":{\"code\":500}}")
        #expect(
            got.text == "parsing alerts body from \"\" failed, because json: cannot unmarshal number into Go "
                + "struct field Alert.labels.code of type string (alert 2 of 3)")
    }

    @Test func `a header names every rejected alert`() throws {
        var server = try TestServer(file: file)
        func warning(_ alerts: [String]) -> String? {
            let body = "[\(alerts.joined(separator: ","))]"
            return server.respond(HTTPRequest("POST", "/api/v2/alerts", json: body)).headers["Warning"]
        }
        let (good, bad, empty) = ("{\"labels\":{\"a\":\"b\"}}", "{\"labels\":{\"a\":5}}", "{\"labels\":{}}")
        #expect(
            warning([good, bad, empty, good, "{}"])
                == "299 - \"Refused of 5 alerts: 2, 3, 5\"")
        #expect(
            warning([String](repeating: empty, count: 60))?.hasSuffix("49, 50 and 10 more\"") == true)
        #expect([warning([good, good]), warning([empty]), warning([])] == [nil, nil, nil])
    }

    @Test func `invalid JSON is rejected as a whole`() throws {
        for bad in [
            "{\"labels\":{\"a\":b}}", "{\"labels\":{\"a\":\"b\"}", "{'labels':{}}", "{\"labels\":5e}",
        ] {
            let got = try Self.outcome(of: bad)
            #expect(got.status == 400 && got.stored == 0, "\(bad): \(got)")
        }
    }

    @Test func `a label without a name or value is left out`() throws {
        var server = try TestServer(file: file)
        let body = """
            [{"labels":{"alertname":"Disk","":"x","empty":"","none":null}},
            {"labels":{"":"y","alertname":"Net"},"annotations":{"summary":"s","":"z"}}]
            """
        let status = server.respond(HTTPRequest("POST", "/api/v2/alerts", json: body)).status
        let names = try Self.labels(&server)
        #expect(status == 200 && names.map { $0.object?.map(\.0) } == [["alertname"], ["alertname"]])
        let lines = server.log.filter { $0.message == "Dropped labels with an empty name" }
        #expect(lines.map(\.fields) == [[.init("count", .int(3)), .init("alertname", "Disk")]])
    }

    @Test func `common variants of times are accepted`() throws {
        var server = try TestServer(file: file)
        let times = [
            "2099-01-01T10:00:00", "2099-01-01 10:00:00", "2099-01-01 10:00:00+00:00",
            "2099-01-01 10:00:00.5Z",
        ]
        var states: [Int] = []
        for (i, time) in times.enumerated() {
            let body = "[{\"labels\":{\"n\":\"\(i)\"},\"startsAt\":\"2020-01-01\",\"endsAt\":\"\(time)\"}]"
            states.append(server.respond(HTTPRequest("POST", "/api/v2/alerts", json: body)).status)
        }
        #expect(try states == [200, 200, 200, 200] && Self.labels(&server).count == 4)
    }

    @Test func `a silence with invalid JSON is reported as such, whatever is wrong before`() throws {
        var server = try TestServer(file: file)
        let cases = [
            ("{\"matchers\":5,\"comment\":", "unexpected EOF"),
            ("{\"id\":[],\"x\":-}", "invalid character '}' in numeric literal"),
        ]
        for (body, cause) in cases {
            let response = server.respond(HTTPRequest("POST", "/api/v2/silences", json: body))
            let text = try JSONValue(parsing: bytes(response))["message"]?.string
            #expect(text == "parsing silence body from \"\" failed, because \(cause)")
        }
    }

    @Test func `errors about bodies have Alertmanager's text`() throws {
        var compared = 0
        for name in ["alerts-post-schema-errors.json", "silences-schema-errors.json"] {
            let steps = try VectorFile.json("api/" + name)["steps"]?.array ?? []
            var server = try TestServer(file: file)
            for step in steps {
                guard let wanted = step["response"]?["json"]?["message"]?.string else { continue }
                let request = step["request"]
                let headers = (request?["headers"]?.object ?? []).map { ($0.0, $0.1.string ?? "") }
                let response = server.respond(
                    HTTPRequest(
                        request?["method"]?.string ?? "", request?["target"]?.string ?? "", headers,
                        json: request?["body"]?.string ?? ""))
                compared += 1
                #expect(try JSONValue(parsing: bytes(response))["message"]?.string == wanted)
            }
        }
        #expect(compared > 30)
    }
}
