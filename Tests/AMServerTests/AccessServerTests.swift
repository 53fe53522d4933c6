import AMConfig
import AMCore
import AMMessages
import AMSystem
import AMTesting
import AMText
import AMWeb
import Testing

@testable import AMServer

/// The file of `--web.access-file` while the server runs.
@Suite(.exclusive) struct AccessServerTests {
    private static let plain = "route: {receiver: team}\nreceivers: [{name: team}]"
    private static let (admin, viewer) = ("amst_of-the-admin", "amst_of-the-viewer")

    private static func rules(viewerCan rights: String = "read") -> String {
        """
        tokens: {admin: ['\(AccessFile.hash(of: admin))'], viewer: ['\(AccessFile.hash(of: viewer))']}
        proxy: {networks: ['::1', 127.0.0.0/8], user_header: X-User}
        grants:
          - {to: [token:admin, user:lead], can: [send, read, silence, reload]}
          - {to: [token:viewer], can: [\(rights)]}
        """
    }

    private static func start(_ rules: String = rules(), _ flags: [String] = []) throws -> TestNode {
        let directory = TestDirectory()
        directory.write("access.yml", rules)
        return try TestNode(plain, ["--web.access-file=\(directory.path)/access.yml"] + flags, in: directory)
    }

    private static func bearer(_ token: String) -> [HTTPFields.Field] {
        [.init("Authorization", "Bearer " + token)]
    }

    @Test func `refused posts, and a file that lets nobody send, are in log, status and metrics`()
        async throws
    {
        let node = try Self.start("grants: [{to: [anyone], can: [read, reload]}]")
        defer { node.server.stop() }
        #expect(try await node.send("POST", "/api/v2/silences", "{}").status == 401)
        #expect(try await node.send("POST", "/api/v2/alerts", "[]").status == 401)
        let (status, metrics) = (
            try await node.get("/api/v2/status").text, try await node.get("/metrics").text
        )
        #expect(status.contains("1 so far. The last came from 127.0.0.1 and got 401: this request needs"))
        #expect(status.contains("The access file gives nobody the permission send"))
        #expect(metrics.contains(#"amserver_alert_posts_refused_total{code="401"} 1"#))
        #expect(metrics.contains("amserver_config_problems 1"))
        for expected in ["Rejected a request with alerts", "nobody-may-send"] {
            #expect(node.log.messages.contains { $0.hasPrefix("WARN") && $0.contains(expected) })
        }
        node.directory.write("access.yml", "grants: [{to: [anyone], can: [read, send]}]")
        #expect(try await node.send("POST", "/-/reload").status == 200)
        #expect(try await node.get("/metrics").text.contains("amserver_config_problems 0"))
    }

    @Test func `a wrong file leaves the old one in force, and no token is shown`() async throws {
        let node = try Self.start()
        node.directory.write("access.yml", "tokens: {admin: [\(Self.admin)]}")
        let reload = try await node.send("POST", "/-/reload", "", Self.bearer(Self.admin))
        var shown = [reload]
        for path in ["/api/amserver/v1/status", "/api/amserver/v1/history", "/api/v2/status", "/metrics"] {
            shown.append(try await node.send("GET", path, "", Self.bearer(Self.viewer)))
        }
        shown.append(try await node.send("GET", "/metrics", "", Self.bearer("amst_wrong")))
        node.server.stop()
        #expect(shown.map(\.status) == [500, 200, 200, 200, 200, 401])
        #expect(
            reload.text.contains(
                "--web.access-file: \(node.directory.path)/access.yml:1:18: tokens: expected"))
        #expect(shown[1].text.contains(#""success":false"#))
        #expect(node.log.messages.contains { $0.hasPrefix("ERROR \"Loading the access file failed\"") })
        #expect((shown.map(\.text) + node.log.all).filter { $0.contains("amst_") } == [])
    }

    @Test func `a reload takes a right away and ends its streams, even if the configuration is wrong`()
        async throws
    {
        let node = try Self.start()
        let streams = [Self.admin, Self.viewer].map { token in
            RequestHandlerTests.SilentClient(
                node.server.addresses[0], "/api/amserver/v1/stream",
                header: "Host: x\r\nAuthorization: Bearer " + token)
        }
        for stream in streams { #expect(stream.read(until: "event: alerts")) }
        node.directory.write("access.yml", Self.rules(viewerCan: "send"))
        node.directory.write("alertmanager.yml", "route: [")
        #expect(try await node.send("GET", "/metrics", "", Self.bearer(Self.viewer)).status == 200)
        #expect(try await node.send("POST", "/-/reload", "", Self.bearer(Self.admin)).status == 500)
        #expect(try await node.send("GET", "/metrics", "", Self.bearer(Self.viewer)).status == 403)
        _ = try await node.send(
            "POST", "/api/v2/alerts", #"[{"labels":{"alertname":"A"}}]"#, Self.bearer(Self.admin))
        #expect(streams[0].read(until: "event: alerts"))
        #expect(!streams[1].read(until: "event: heartbeat"))
        for stream in streams { stream.end() }
        node.server.stop()
    }

    @Test func `the history names who has reloaded and silenced, also after a restart`() async throws {
        let node = try Self.start()
        let silence = """
            {"matchers":[{"name":"a","value":"b","isRegex":false}],"createdBy":"posted","comment":"c",
            "startsAt":"2020-01-01T00:00:00Z","endsAt":"2200-01-01T00:00:00Z"}
            """
        for headers in [Self.bearer(Self.admin), [.init("X-User", "lead")]] {
            _ = try await node.send("POST", "/-/reload", "", headers)
            _ = try await node.send("POST", "/api/v2/silences", silence, headers)
        }
        node.server.stop()
        let again = try TestNode(Self.plain, in: node.directory)
        let page = try await again.get("/api/amserver/v1/history").text
        again.server.stop()
        let records = try JSONValue(parsing: Array(page.utf8))["records"]?.array ?? []
        let found = records.filter { $0["action"]?.string != "loaded" }.map { record in
            ["action", "changedBy", "createdBy"].compactMap { record[$0]?.string }.joined(separator: " ")
        }
        #expect(
            found.sorted() == [
                "created lead lead", "created token:admin posted", "reloaded lead", "reloaded token:admin",
            ])
    }

    @Test(arguments: [
        ("fd00::1", "[fd00::1]", true), ("fd00::1", "[fd00::2]", false), ("fd00::1", "[fd00:0:1::1]", false),
        ("fd00::/64", "[fd00::2]", true), ("fd00::/64", "[fd00:0:0:1::2]", false),
        ("10.0.0.1", "10.0.0.1", true), ("10.0.0.1", "10.0.0.0", false), ("0.0.0.0/0", "[fd00::1]", false),
    ])
    func `the proxy's header counts only from its networks, and an address is a network of one`(
        network: String, remote: String, isTrusted: Bool
    ) throws {
        let directory = TestDirectory()
        directory.write(
            "access.yml",
            "proxy: {networks: ['\(network)'], user_header: X-User}\ngrants: [{to: [signed-in], can: [read]}]"
        )
        let options = try TestNode.options(["--web.access-file=\(directory.path)/access.yml"])
        let control = try WebAccessControl.start(options) { _ in }
        _ = try AccessSetup(options, try FeatureFlags(options.features), control) { _ in }
        let request = HTTPRequest(
            method: "GET", target: "/", headers: HTTPFields([.init("X-User", "lead")]),
            remote: remote + ":4000")
        var isAllowed = false
        if case .allowed = control.decide(request, needing: .user(.read), at: SystemClock.steady()) {
            isAllowed = true
        }
        #expect(isAllowed == isTrusted)
    }

    @Test func `a wrong file or a header that anybody can set prevents the start`() {
        let wrong = #expect(throws: StartFailure.self) { try Self.start(Self.rules(viewerCan: "write")) }
        #expect(wrong?.text.contains("access.yml:5:32: can: expected one of") == true)
        let both = #expect(throws: StartFailure.self) {
            try Self.start(Self.rules(), ["--web.user-header=X"])
        }
        #expect(both?.text.hasPrefix("--web.user-header trusts every client") == true)
    }
}
