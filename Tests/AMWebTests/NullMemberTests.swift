import AMMessages
import AMText
import AMWeb
import Testing

/// Clients in Go and Python write `null` for a member without a value.
@Suite struct NullMemberTests {
    /// The list of alerts after one was posted with these further members.
    private static func listed(after members: String) throws -> String {
        var server = try TestServer(file: "route: {receiver: a}\nreceivers: [{name: a}]\n")
        let body = #"[{"labels":{"a":"b"}\#(members)}]"#
        #expect(server.respond(HTTPRequest("POST", "/api/v2/alerts", json: body)).status == 200)
        return text(server.respond(HTTPRequest("GET", "/api/v2/alerts")))
    }

    @Test(arguments: ["annotations", "startsAt", "endsAt", "generatorURL"])
    func `null for an optional member of an alert is the same as leaving it out`(member: String) throws {
        let listed = try Self.listed(after: #","\#(member)":null"#)
        #expect(listed.contains(#""labels":{"a":"b"}"#))
        #expect(try listed == Self.listed(after: ""))
    }
}
