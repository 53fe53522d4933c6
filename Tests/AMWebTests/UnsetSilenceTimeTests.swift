import AMCore
import AMMessages
import AMText
import AMWeb
import Testing

/// Clients in Go and C# send the year 1 for a time that they have not set.
struct UnsetSilenceTimeTests {
    private static let file = "route: {receiver: all}\nreceivers: [{name: all}]\n"

    private static func request(start: String, end: String) -> HTTPRequest {
        let body = """
            {"matchers":[{"name":"a","value":"b","isRegex":false}],"startsAt":"\(start)","endsAt":"\(end)",
            "createdBy":"deploy","comment":"rollout"}
            """
        return HTTPRequest("POST", "/api/v2/silences", json: body)
    }

    @Test(arguments: ["0001-01-01T00:00:00Z", "0001-01-01T00:00:00", "0001-01-01T00:00:00.000+00:00"])
    func `a silence with an unset start begins now`(start: String) throws {
        var server = try TestServer(file: Self.file)
        let now = server.now.wall
        #expect(server.respond(Self.request(start: start, end: "2099-01-01T00:00:00Z")).status == 200)
        let listed = try JSONValue(parsing: bytes(server.respond(HTTPRequest("GET", "/api/v2/silences"))))
        #expect(listed[0]?["startsAt"]?.string == now.apiText())
    }

    @Test func `a silence with an unset end is rejected as one that ends before it starts`() throws {
        var server = try TestServer(file: Self.file)
        let response = server.respond(
            Self.request(start: "2020-01-01T00:00:00Z", end: "0001-01-01T00:00:00Z"))
        #expect(response.status == 400)
        #expect(text(response).contains("start time must be before end time"))
    }
}
