import AMMessages
import AMText
import AMWeb
import Testing

private let file = """
    route: {receiver: all, group_wait: 1h, group_by: [alertname]}
    receivers: [{name: all, labels: {team: db}}, {name: other}]
    """

@Suite struct FilterParameterTests {
    /// A server with two alerts, and a silence with two matchers.
    private static func server() throws -> TestServer {
        var server = try TestServer(file: file)
        let alerts = """
            [{"labels":{"alertname":"Disk","severity":"critical"}},{"labels":{"alertname":"Net"}}]
            """
        let silence = """
            {"matchers":[{"name":"alertname","value":"Off","isRegex":false},
            {"name":"severity","value":"c.*","isRegex":true}],"startsAt":"2020-01-01T00:00:00Z",
            "endsAt":"2099-01-01T00:00:00Z","createdBy":"on-call","comment":"y"}
            """
        _ = server.respond(HTTPRequest("POST", "/api/v2/alerts", json: alerts))
        _ = server.respond(HTTPRequest("POST", "/api/v2/silences", json: silence))
        server.pass(.seconds(1))
        return server
    }

    private static let lists = [
        "/api/v2/alerts", "/api/v2/alerts/groups", "/api/amserver/v1/explain", "/api/v2/silences",
    ]

    /// The response of each list to a query: the number of its elements, or the status.
    private static func counts(_ server: inout TestServer, _ query: String) throws -> [Int] {
        try lists.map { path in
            let response = server.respond(HTTPRequest("GET", "\(path)?\(query)"))
            return response.status == 200
                ? try JSONValue(parsing: bytes(response)).array?.count ?? -1 : response.status
        }
    }

    @Test func `a selector in braces works with every list`() throws {
        var server = try Self.server()
        let cases: [(String, [Int])] = [
            (#"{alertname="Disk"}"#, [1, 1, 1, 0]),
            (#"{alertname="Disk",severity="critical"}"#, [1, 1, 1, 0]),
            (#"{alertname="Disk",severity="low"}"#, [0, 0, 0, 0]),
            (#"{ alertname =~ "D.*|N.*" , }"#, [2, 2, 2, 0]),
            (#" {severity!=""} "#, [1, 1, 1, 0]), (#"{"alertname"="Net"}"#, [1, 1, 1, 0]),
            (#"{alertname="Off",severity=~"c.*"}"#, [0, 0, 0, 1]), (#"{alertname="a,b}"}"#, [0, 0, 0, 0]),
            (#"{alertname=~"("}"#, [400, 400, 400, 400]), ("{}", [400, 400, 400, 400]),
            ("{", [400, 400, 400, 400]), (#"{alertname="Disk""#, [400, 400, 400, 400]),
        ]
        var wrong: [String] = []
        for (selector, wanted) in cases {
            let raw = selector.replacing(" ", with: "+")
            for text in [URLEscape.queryComponent(selector), raw] {
                let got = try Self.counts(&server, "filter=" + text)
                if got != wanted { wrong.append("\(text): \(got)") }
            }
        }
        #expect(wrong.isEmpty, "\(wrong)")
        let named = server.respond(HTTPRequest("GET", #"/api/v2/receivers?receiver_matchers={team="db"}"#))
        #expect(try JSONValue(parsing: bytes(named)).array?.count == 1)
    }

    @Test func `a query that cannot be read is rejected and never answered with too much`() throws {
        var server = try Self.server()
        let many = String(repeating: "x=1&", count: 10_000)
        let queries = [
            many + "filter=alertname%3DNone", "filter=alertname%3DNone&" + many, "filter=%zz",
            "filter=a%3Db%",
            "filter=a=b;c", "silenced=false;filter=a=b", "%zz=1", "receiver=%f", "receiver=(",
            "receiver_matchers=%zz", "active=%zz",
        ]
        var wrong: [String] = []
        for query in queries {
            let got = try Self.counts(&server, query)
            // Silences have no receivers.
            let isOfReceivers = query.hasPrefix("receiver=(")
            if got != [400, 400, 400, isOfReceivers ? 1 : 400] {
                wrong.append("\(query.suffix(40)): \(got)")
            }
        }
        #expect(wrong.isEmpty, "\(wrong)")
        let receivers = server.respond(HTTPRequest("GET", "/api/v2/receivers?" + many))
        let status = server.respond(HTTPRequest("GET", "/api/v2/status?%zz"))
        #expect(
            receivers.status == 400 && status.status == 200
                && text(receivers)
                    == "\"failed to parse query: number of URL query parameters exceeded limit\"\n"
        )
    }
}
