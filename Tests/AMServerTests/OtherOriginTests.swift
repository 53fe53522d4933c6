import AMMessages
import AMTesting
import AMText
import Testing

@testable import AMServer

/// `--web.cors.origin`, and a server without it.
@Suite(.exclusive) struct OtherOriginTests {
    private static let plain = "route: {receiver: team}\nreceivers: [{name: team}]"
    private static let (karma, allowOrigin) = ("https://karma.example.org", "Access-Control-Allow-Origin")

    private static func post(on node: TestNode, from origin: String) async throws -> Int {
        try await node.send("POST", "/api/v2/alerts", "[]", [.init("Origin", origin)]).status
    }

    /// A change that needs no preflight.
    private static func reload(_ node: TestNode, from origin: String) async throws -> Int {
        try await node.send("POST", "/-/reload", "", [.init("Origin", origin)]).status
    }

    @Test func `behind a proxy that replaces Host, only what needs a preflight passes`() async throws {
        let node = try TestNode(Self.plain)
        defer { node.server.stop() }
        let origin = HTTPFields.Field("Origin", "http://alerts.example.org:8080")
        for (type, status) in [
            ("application/json", 200), ("Application/JSON; charset=utf-8", 200), ("text/plain", 403),
            ("text/plain; application/json", 403), ("application/json;, text/plain", 403),
            ("application/jsonp", 403), ("application/x-www-form-urlencoded", 403),
            ("multipart/form-data", 403),
        ] {
            let response = try await node.send(
                "POST", "/-/reload", "", [origin, .init("Content-Type", type)])
            #expect(response.status == status, "\(type)")
        }
        let unknown = "/api/v2/silence/00000000-0000-4000-8000-000000000000"
        #expect(try await node.send("DELETE", unknown, "", [origin]).status == 404)
    }

    @Test(arguments: [nil, "", "none", #"https://(karma|grafana)\.example\.org"#] as [String?])
    func `only origins that match as a whole may read and change`(pattern: String?) async throws {
        let node = try TestNode(Self.plain, pattern.map { ["--web.cors.origin=" + $0] } ?? [])
        defer { node.server.stop() }
        for origin in [Self.karma, Self.karma + ".test", Self.karma + ":8443", "null"] {
            let allowed = origin == Self.karma && pattern?.contains("karma") == true ? origin : nil
            let asking: [HTTPFields.Field] = [
                .init("Origin", origin), .init("Access-Control-Request-Method", "DELETE"),
                .init("Access-Control-Request-Headers", "x-trace"),
            ]
            for method in ["OPTIONS", "GET"] {
                let headers = try await node.send(method, "/api/v2/silences", "", asking).cors
                #expect(
                    headers[Self.allowOrigin] == allowed && headers["Access-Control-Allow-Credentials"] == nil
                )
            }
            #expect(try await Self.reload(node, from: origin) == (allowed == nil ? 403 : 200))
        }
        for _ in 0..<10 { _ = try await Self.reload(node, from: "null") }
        #expect(node.log.messages.count { $0.contains("Rejected a cross-origin request") } == 10)
    }

    @Test func `senders, signed links and the own pages behind a proxy always pass`() async throws {
        let directory = TestDirectory()
        directory.write("key", String(repeating: "k", count: 64))
        let flags = [
            "--web.external-url=http://alerts.example.org", "--web.ack-key-file=\(directory.path)/key",
        ]
        let node = try TestNode(Self.plain, flags, in: directory)
        defer { node.server.stop() }
        #expect(try await node.send("POST", "/api/v2/alerts", "[]").status == 200)
        #expect(try await Self.reload(node, from: "http://alerts.example.org") == 200)
        #expect(try await node.send("POST", "/ack/test", "", [.init("Origin", Self.karma)]).status == 200)
    }

    @Test func `the flag adds to the origins of an access file`() async throws {
        let directory = TestDirectory()
        directory.write("access.yml", "origins: ['http://listed']\ngrants: [{to: [anyone], can: [send]}]")
        let flags = ["--web.access-file=\(directory.path)/access.yml", "--web.cors.origin=http://matched"]
        let node = try TestNode(Self.plain, flags, in: directory)
        defer { node.server.stop() }
        for (host, status) in [("listed", 200), ("matched", 200), ("other", 403)] {
            #expect(try await Self.post(on: node, from: "http://" + host) == status)
        }
    }
}
