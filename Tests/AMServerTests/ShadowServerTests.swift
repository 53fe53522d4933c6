import AMMessages
import AMSystem
import AMTesting
import AMText
import Testing

@testable import AMServer

/// A shadow beside a peer, on the loopback interface.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct ShadowServerTests {
    private static let route = "/api/amserver/v1/shadow"
    private static let quick = [
        "--cluster.listen-address=127.0.0.1:0", "--cluster.gossip-interval=20ms",
        "--cluster.settle-timeout=0s",
    ]

    private static func json(_ node: TestNode, _ target: String) async throws -> JSONValue {
        try JSONValue(parsing: Array(try await node.get(target).text.utf8))
    }

    /// Starts a shadow of a peer, and returns when it begins to compare notifications.
    private static func shadow(
        _ configuration: String, of member: TestNode, _ flags: [String] = [],
        in directory: TestDirectory = TestDirectory()
    ) async throws -> TestNode {
        let address =
            try await json(member, "/api/v2/status")["cluster"]?["peers"]?[0]?["address"]?.string ?? ""
        let own = ["--shadow", "--shadow.warm-up=0s", "--cluster.peer-name=a", "--cluster.peer=\(address)"]
        let node = try TestNode(configuration, quick + own + flags, in: directory)
        try await pollWhile { try await json(node, route)["warmUpEndsAt"] == nil }
        return node
    }

    /// Posts new alerts until the result meets a condition. A stalled process compares nothing for that time.
    private static func post(to nodes: [TestNode], until holds: (JSONValue) -> Bool) async throws -> JSONValue
    {
        for number in 0... {
            for node in nodes { _ = try await node.post("Alert\(number)") }
            for _ in 0..<200 {
                let result = try await json(nodes[0], route)
                if holds(result) { return result }
            }
        }
        preconditionFailure("the time limit ends the test")
    }

    @Test(arguments: [
        ([String](), "--cluster.listen-address is empty"),
        (["--cluster.listen-address=127.0.0.1:0"], "give its address with --cluster.peer"),
    ])
    func `a shadow without a peer does not start`(flags: [String], text: String) {
        let failure = #expect(throws: StartFailure.self) {
            try TestNode("route: {receiver: a}\nreceivers: [{name: a}]", ["--shadow"] + flags)
        }
        #expect(failure?.text.contains(text) == true)
    }

    @Test func `it sends nothing, keeps its result, and pages what is owed when it is promoted`() async throws
    {
        let (theirs, ours, directory) = (try TestReceiver(), try TestReceiver(), TestDirectory())
        let member = try TestNode(TestNode.configuration(theirs), Self.quick + ["--cluster.peer-name=z"])
        #expect(try await member.get(Self.route).status == 404)
        let pretended = TestNode.configuration(ours, path: "/pretended")
        var shadow = try await Self.shadow(pretended, of: member, in: directory)
        let result = try await Self.post(to: [shadow, member]) { $0["same"]?.integer ?? 0 > 0 }
        #expect(
            try await Self.json(member, "/api/v2/status")["cluster"]?["peers"]?[1]?["name"]?.string == "~a")
        #expect(try await shadow.metric(#"amserver_shadow_notifications_total{outcome="same"}"#) ?? 0 > 0)
        for name in [
            "notifications_total", "notification_requests_total", "notification_latency_seconds_count",
        ] {
            let series: String = #"alertmanager_\#(name){integration="webhook"}"#
            #expect(try await shadow.metric(series) == 0)
            #expect(try await member.metric(series) ?? 0 > 0)
        }
        #expect(try await !shadow.get("/metrics").text.contains(/last_success\w*\{receiver=/))
        let rejection = try await shadow.silence("X")
        #expect(rejection.status == 403 && rejection.text.contains("--shadow"))
        shadow.server.stop()

        shadow = try await Self.shadow(pretended, of: member, in: directory)
        let kept = try await Self.json(shadow, Self.route)
        #expect(kept["since"] == result["since"] && kept["same"]?.integer ?? 0 > 0)
        #expect(kept["receivers"]?[0]?["ours"]?.integer ?? 0 > 0 && kept["hasAlerts"] == .bool(true))
        member.server.stop()
        _ = try await shadow.post("Owed")
        try await pollWhile {
            try await !shadow.get("/api/amserver/v1/groups?filter=alertname=Owed").text.contains(
                "first notif")
        }
        shadow.server.stop()

        let promoted = try TestNode(TestNode.configuration(ours, path: "/real"), in: directory)
        defer { promoted.server.stop() }
        while let request = await ours.next() {
            #expect(request.target == "/real")
            if String(decoding: request.body, as: UTF8.self).contains("Owed") { break }
        }
    }

    @Test func `it needs no secret file, and reports the templates that fail`() async throws {
        let url = "http://127.0.0.1:9/"
        let broken = #"'{{ template "missing" . }}'"#
        let configuration = """
            route: {receiver: team, group_by: [alertname], group_wait: 1ms}
            tracing: {client_type: http, endpoint: '127.0.0.1:9', tls_config: {ca_file: /missing/ca}}
            receivers:
            - name: team
              webhook_configs:
              - {url_file: /missing/url, success_pattern: stored, http_config: {tls_config: {ca_file: /missing/ca}}}
              - {url: '\(url)', signing_secret_file: /missing/key}
              - {url: '\(url){{ template "missing" . }}'}
              telegram_configs:
              - {api_url: '\(url)', bot_token_file: /missing/token, chat_id_file: /missing/chat, ack_button: true}
              - {api_url: '\(url)', bot_token_file: /missing/token, chat_id_file: /missing/chat, message: \(broken)}
              slack_configs:
              - {api_url_file: /missing/url}
              - {api_url_file: /missing/url, title: \(broken)}
              pagerduty_configs: [{url: '\(url)', routing_key_file: /missing/key}]
              rocketchat_configs: [{api_url: '\(url)', token_file: /missing/token, token_id_file: /missing/id}]
              email_configs:
              - {to: a@localhost, from: b@localhost, smarthost: '127.0.0.1:9', auth_username: b, auth_password_file: /missing/p}
            """
        let member = try TestNode("route: {receiver: a}\nreceivers: [{name: a}]", Self.quick)
        defer { member.server.stop() }
        let shadow = try await Self.shadow(configuration, of: member, ["--web.ack-key-file=/missing/keys"])
        defer { shadow.server.stop() }
        func failed(_ result: JSONValue) -> Set<String> {
            let all = result["differences"]?.array ?? []
            return Set(
                all.filter { $0["kind"]?.string == "would-fail" }.compactMap { $0["integration"]?.string })
        }
        // The others wait for the peers' notification.
        let result = try await Self.post(to: [shadow]) {
            failed($0).count >= 3 && $0["pending"]?.integer ?? 0 >= 7
        }
        #expect(failed(result) == ["webhook[2]", "telegram[1]", "slack[1]"])
        #expect(
            result["differences"]?.array?.allSatisfy { $0["reason"]?.string?.contains("missing") == true }
                == true)
    }

    @Test func `a key file that would stop the promoted server stops the shadow`() {
        let directory = TestDirectory()
        directory.write("keys", "short")
        let flags = ["--shadow", "--cluster.peer=127.0.0.1:9", "--web.ack-key-file=\(directory.path)/keys"]
        let error = #expect(throws: StartFailure.self) {
            try TestNode("route: {receiver: a}\nreceivers: [{name: a}]", Self.quick + flags, in: directory)
                .server.stop()
        }
        #expect("\(error as Any)".contains("--web.ack-key-file"))
    }

    @Test func `it warns of the secret files that exist and cannot be read`() throws {
        // Not even root can read a directory.
        let directory = TestDirectory()
        for name in ["keys", "token", "url"] { directory.makeDirectory(name) }
        directory.write("readable", "http://127.0.0.1:9/")
        let configuration = """
            route: {receiver: a}
            receivers:
            - name: a
              webhook_configs:
              - {url_file: '\(directory.path)/url', http_config: {authorization: {credentials_file: token}}}
              - {url_file: '\(directory.path)/url'}
              - {url_file: '\(directory.path)/readable', signing_secret_file: /missing/key}
            """
        let flags = ["--shadow", "--cluster.peer=127.0.0.1:9", "--web.ack-key-file=\(directory.path)/keys"]
        let shadow = try TestNode(configuration, Self.quick + flags, in: directory)
        shadow.server.stop()
        let warnings = shadow.log.messages.filter { $0.contains("Failed to read a file") }
        #expect(warnings.count == 3)
        for (line, name) in zip(warnings, ["keys", "token", "url"]) {
            #expect(line.hasPrefix("WARN") && line.contains("\(directory.path)/\(name): is a directory"))
        }
    }

    @Test func `it leaves the files of an Alertmanager in its directory alone`() async throws {
        let (configuration, directory) = ("route: {receiver: a}\nreceivers: [{name: a}]", TestDirectory())
        directory.makeDirectory("data")
        for name in ["silences", "nflog"] { directory.write("data/" + name, "of another program") }
        let member = try TestNode(configuration, Self.quick)
        defer { member.server.stop() }
        _ = try await member.silence("X")
        try await Self.shadow(configuration, of: member, in: directory).server.stop()
        for name in ["silences", "nflog"] {
            let bytes = try FileAccess.system(limit: 100).read("\(directory.path)/data/\(name)")
            #expect(bytes == Array("of another program".utf8))
        }
    }

    @Test func `the result of 0.3.0 is read whole, and survives the next start`() async throws {
        let (configuration, directory) = ("route: {receiver: a}\nreceivers: [{name: a}]", TestDirectory())
        directory.makeDirectory("data")
        let old = #"""
            {"version":1,"since":"2026-01-01T00:00:00Z","same":3,"only-theirs":2,"only-ours":0,"other-alerts":0,\#
            "would-fail":0,"differences":[["only-theirs","2026-01-02T00:00:00Z","db","slack[0]","{}:{}","muted"]]}
            """#
        directory.write("data/shadow.json", old)
        let member = try TestNode(configuration, Self.quick)
        defer { member.server.stop() }
        for _ in 0..<2 {
            let shadow = try await Self.shadow(configuration, of: member, in: directory)
            defer { shadow.server.stop() }
            _ = try await shadow.post("A")
            let result = try await Self.json(shadow, Self.route)
            #expect(result["same"]?.integer == 3 && result["counts"]?["only-theirs"]?.integer == 2)
            #expect(
                result["differences"]?[0]?["reason"]?.string == "muted"
                    && result["causes"]?[0]?["count"]?.integer == 2)
        }
    }

    @Test(arguments: ["", #"{"version":1,"since":"2026-01-01T00:00:00Z","same":3,"differ"#, "[]"])
    func `a damaged result is set aside, and the comparison begins anew`(content: String) async throws {
        let (configuration, directory) = ("route: {receiver: a}\nreceivers: [{name: a}]", TestDirectory())
        directory.makeDirectory("data")
        directory.write("data/shadow.json", content)
        let member = try TestNode(configuration, Self.quick)
        defer { member.server.stop() }
        let shadow = try await Self.shadow(configuration, of: member, in: directory)
        defer { shadow.server.stop() }
        #expect(try await Self.json(shadow, Self.route)["same"]?.integer == 0)
        #expect(
            shadow.log.all.contains {
                $0.contains("starting a new one") && $0.contains("shadow.json.damaged-")
            })
    }
}
