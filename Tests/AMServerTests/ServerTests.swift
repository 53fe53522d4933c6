import AMCore
import AMMessages
import AMStore
import AMSystem
import AMTesting
import AMText
import Glibc
import Testing

@testable import AMServer

/// The whole server in this process.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct ServerTests {
    @Test(.needsAmpleOpenFiles)
    func `an alert is notified, listed and silenced, and a stop is logged`() async throws {
        let receiver = try TestReceiver()
        let node = try TestNode(TestNode.configuration(receiver))
        let ready = try await node.get("/-/ready")
        let posted = try await node.post("Up", ",\"annotations\":{\"a\":\"b\"}")
        let listed = try await node.get("/api/v2/alerts").text
        let notification = await receiver.next()
        let silenced = try await node.silence("Up")
        let seen = try await node.get("/api/v2/silences").text
        let muted = try await node.get("/api/v2/alerts?active=false").text
        node.server.stop()
        #expect(ready.status == 200)
        #expect(posted == .init(status: 200, text: ""))
        #expect(listed.contains("\"Up\""))
        #expect(notification?.method == "POST")
        #expect(notification?.target == "/hook")
        let body: String = notification.map { String(decoding: $0.body, as: UTF8.self) } ?? ""
        #expect(body.contains("\"alertname\":\"Up\""))
        #expect(silenced.status == 200)
        #expect(seen.contains("\"comment\":\"c\""))
        #expect(muted.contains("\"suppressed\""))
        let address = node.server.addresses[0]
        let lines = [
            "INFO \"Listening on\" address=\(address)",
            "INFO \"TLS is disabled.\" http2=false address=\(address)",
            "INFO \"Shutting down gracefully\"",
            "INFO \"Received shutdown signal, exiting gracefully...\"",
        ]
        #expect(node.log.messages == lines)
    }

    @Test func `a request sees everything that was answered before it`() async throws {
        let node = try TestNode("route: {receiver: a}\nreceivers: [{name: a}]")
        var missing: [Int] = []
        for i in 0..<200 {
            _ = try await node.post("A\(i)")
            let text = try await node.get("/api/v2/alerts?filter=alertname%3D%22A\(i)%22").text
            if !text.contains("\"A\(i)\"") { missing.append(i) }
        }
        node.server.stop()
        #expect(missing == [])
    }

    @Test func `a restart keeps the state and repeats no notification`() async throws {
        let receiver = try TestReceiver()
        let directory = TestDirectory()
        let first = try TestNode(TestNode.configuration(receiver), in: directory)
        _ = try await first.post("Up")
        let notification = await receiver.next()
        _ = try await first.silence("Other", comment: "kept")
        // A shutdown cancels an attempt whose response is still on its way, and the restart would repeat it.
        try await pollWhile { try await first.metric("amserver_notification_log_entries") != 1 }
        first.server.stop()
        let second = try TestNode(TestNode.configuration(receiver, path: "/second"), in: directory)
        let alerts = try await second.get("/api/v2/alerts").text
        let silences = try await second.get("/api/v2/silences").text
        _ = try await second.post("New")
        let next = await receiver.next()
        second.server.stop()
        let body = next.map { String(decoding: $0.body, as: UTF8.self) } ?? ""
        #expect(notification?.target == "/hook")
        #expect(alerts.contains("\"Up\""))
        #expect(silences.contains("\"kept\""))
        #expect(next?.target == "/second")
        #expect(body.contains("\"alertname\":\"New\""))
    }

    @Test func `a reload applies a valid configuration and ignores an invalid one`() async throws {
        let receiver = try TestReceiver()
        let node = try TestNode(TestNode.configuration(receiver))
        let name = "alertmanager_config_last_reload_successful"
        let before = try await node.metric("alertmanager_config_hash")
        node.directory.write("alertmanager.yml", "route: {receiver: nobody}\nreceivers: [{name: a}]")
        let bad = try await node.send("POST", "/-/reload")
        let failed = try await node.metric(name)
        let kept = try await node.metric("alertmanager_config_hash")
        node.directory.write(
            "alertmanager.yml",
            TestNode.configuration(receiver) + "\n        http_config: {tls_config: {ca_file: /none.pem}}\n")
        let unusable = try await node.send("POST", "/-/reload").status
        node.directory.write("alertmanager.yml", TestNode.configuration(receiver, path: "/new"))
        var statuses: [Int] = []
        for _ in 0..<12 { statuses.append(try await node.send("POST", "/-/reload").status) }
        let works = try await node.metric(name)
        let after = try await node.metric("alertmanager_config_hash")
        _ = try await node.post("Up")
        let notification = await receiver.next()
        node.server.stop()
        let errors = node.log.messages.filter { $0.hasPrefix("ERROR") }.map { $0.prefix(50) }
        let expected = [
            "ERROR \"Loading configuration file failed\" componen",
            "ERROR \"one or more config change subscribers faile",
        ]
        let text = "failed to reload config: undefined receiver \"nobody\" used in route\n"
        #expect(bad == .init(status: 500, text: text))
        #expect(unusable == 500)
        #expect(errors.map(String.init) == expected)
        #expect(failed == 0)
        #expect(kept == before)
        #expect(statuses == Array(repeating: 200, count: 12))
        #expect(works == 1)
        #expect(after != before)
        #expect(notification?.target == "/new")
    }

    @Test func `while the disk is full, silences are refused and alerts accepted, and later all is written`()
        async throws
    {
        let node = try TestNode(
            """
            route: {receiver: a, group_by: [alertname], group_wait: 1ms, group_interval: 20ms}
            receivers: [{name: a}]
            """, ["--alerts.gc-interval=20ms"]
        ) {
            $0.journal.pageLimit = 256
            $0.journalProbe = .milliseconds(20)
        }
        let first = try await node.post("Small")
        // It is larger than the file may grow, and does not repeat, so that the journal cannot shorten it.
        var random = SeededRandom(seed: 1)
        let large = (0..<160_000).map { _ in String(random.next(), radix: 36) }.joined()
        let second = try await node.post("Large", ",\"annotations\":{\"a\":\"\(large)\"}")
        let refused = try await node.silence("Refused")
        let shown = try await node.get("/api/v2/alerts?filter=alertname%3D%22Large%22").text.count
        let failures = try await node.metric("amserver_journal_failures_total") ?? 0
        // Once resolved it is removed, and the rest fits.
        _ = try await node.post("Large", ",\"endsAt\":\"2020-01-01T00:00:00Z\"")
        var kept = try await node.silence("Kept")
        while kept.status != 200 { kept = try await node.silence("Kept") }
        let healthy = try await node.metric("amserver_journal_healthy")
        // The state that a kill would leave.
        let copy = TestDirectory()
        for name in ["amserver.db", "amserver.db-wal"] {
            copy.write(name, node.directory.read("data/" + name))
        }
        node.server.stop()
        let journal = try SQLiteJournal.start(directory: copy.path, at: SystemClock.now().wall)
        try #require(journal.failure == nil)
        let recovered = try journal.load()
        journal.close()
        let names = recovered.silences.values.flatMap { $0.matcherSets.joined() }.map { "\($0)" }
        #expect(first.status == 200)
        #expect(second.status == 200)
        #expect(refused.status == 503)
        #expect(shown > 1 << 20)
        #expect(failures > 0)
        #expect(healthy == 1)
        #expect(names.contains { $0.contains("Kept") })
        #expect(recovered.alerts.count >= 1)
        let lines: [Substring] = node.log.messages.map { $0.prefix(120) }
        #expect(lines.contains { $0.hasPrefix("ERROR \"The journal cannot be written") })
        #expect(lines.contains { $0.hasPrefix("INFO \"The journal works again") })
    }

    @Test func `the metrics include those of the journal`() async throws {
        let node = try TestNode("route: {receiver: a}\nreceivers: [{name: a}]")
        _ = try await node.post("Up")
        let commits = try await node.metric("amserver_journal_commit_duration_seconds_count") ?? 0
        let healthy = try await node.metric("amserver_journal_healthy")
        let damaged = try await node.metric("amserver_journal_damaged_files")
        let frames = try await node.metric("amserver_journal_log_frames") ?? 0
        node.server.stop()
        #expect(commits > 0 && healthy == 1 && damaged == 0 && frames > 0)
    }

    @Test func `a failed start names the reason`() throws {
        let plain = "route: {receiver: a}\nreceivers: [{name: a}]"
        let taken = try TestNode(plain)
        defer { taken.server.stop() }
        let busy = taken.server.addresses[0]
        let file = TestDirectory()
        file.write("file", "")
        let table: [([String], String, String)] = [
            (["--config.file=/none.yml"], plain, "open /none.yml: no such file or directory"),
            ([], "receivers: [{name: a}]", "error loading configuration file: no routes provided"),
            (
                [],
                """
                route: {receiver: a}
                receivers:
                  - name: a
                    webhook_configs: [{url: "http://x", http_config: {tls_config: {ca_file: /none.pem}}}]
                """,
                "failed to apply initial configuration: "
                    + "unable to read CA cert: unable to read file /none.pem: open /none.pem: no such file"
            ),
            (["--web.external-url=ftp://x"], plain, "failed to determine external URL: \"ftp://x\": invalid"),
            (
                ["--alerts.gc-interval=0s"], plain,
                "alertmanager/app: Options.AlertGCInterval must be positive"
            ),
            (["--data.retention=-1h"], plain, "alertmanager/app: Options.Retention must be positive"),
            (["--storage.path=\(file.path)/file/x"], plain, "unable to create data directory: "),
            (
                ["--web.listen-address=127.0.0.1:0", "--web.listen-address=\(busy)"], plain,
                "alertmanager/app: listen \"\(busy)\": listen tcp \(busy): bind: address already in use"
            ),
            (
                ["--web.listen-address=127.0.0.1:99999"], plain,
                "alertmanager/app: listen \"127.0.0.1:99999\": listen tcp: address 99999: invalid port"
            ),
            (
                ["--web.systemd-socket"], plain,
                "alertmanager/app: no socket activation file descriptors found"
            ),
            (["--web.config.file=/none.yml"], plain, "alertmanager: HTTP listener failed: open /none.yml: "),
        ]
        var failures: [String] = []
        for (flags, configuration, expected) in table + Self.clusterRejections.map({ ($0.0, plain, $0.1) }) {
            do {
                let node = try Self.start(flags, configuration)
                node.server.stop()
                failures.append("\(flags) starts")
            } catch let failure as StartFailure {
                if !failure.text.contains(expected) { failures.append("\(flags): \(failure.text)") }
            }
        }
        #expect(failures == [])
    }

    /// Invalid flags of the cluster, and their errors.
    private static let clusterRejections: [([String], String)] = [
        (
            ["--cluster.listen-address=bad"],
            "unable to initialize gossip mesh: invalid listen address: address bad: missing port in address"
        ),
        (
            ["--cluster.listen-address=127.0.0.1:x"],
            "unable to initialize gossip mesh: address 127.0.0.1:x: invalid port: "
                + "strconv.Atoi: parsing \"x\": invalid syntax"
        ),
        (
            ["--cluster.listen-address=127.0.0.1:0", "--cluster.peer=bad"],
            "unable to initialize gossip mesh: resolve peers: split host/port for peer bad: "
                + "address bad: missing port in address"
        ),
        (
            ["--cluster.listen-address=127.0.0.1:0", "--cluster.advertise-address=x"],
            "unable to initialize gossip mesh: invalid advertise address: address x: missing port in address"
        ),
        (
            ["--cluster.listen-address=127.0.0.1:0", "--cluster.probe-interval=0s"],
            "alertmanager/app: Options.ProbeInterval must be positive when clustering is enabled"
        ),
        (
            ["--cluster.listen-address=127.0.0.1:0", "--cluster.tls-config=/none.yml"],
            "unable to initialize TLS transport configuration for gossip mesh: open /none.yml: "
        ),
    ]

    /// Flags of the list replace those that a test node sets.
    private static func start(_ flags: [String], _ configuration: String) throws -> TestNode {
        try TestNode(configuration, flags.filter { $0.hasPrefix("--web.listen-address") }) { options in
            for flag in flags {
                let parts = flag.split(separator: "=", maxSplits: 1).map(String.init)
                let argument = parts.count > 1 ? parts[1] : ""
                switch parts[0] {
                case "--config.file": options.configFile = argument
                case "--storage.path": options.storagePath = argument
                case "--web.external-url": options.externalURL = argument
                case "--web.config.file": options.webConfigFile = argument
                case "--web.systemd-socket": options.usesSystemdSocket = true
                case "--alerts.gc-interval": options.alertGCInterval = .zero
                case "--data.retention": options.retention = .hours(-1)
                case "--cluster.listen-address": options.cluster.listenAddress = argument
                case "--cluster.peer": options.cluster.peers.append(argument)
                case "--cluster.advertise-address": options.cluster.advertiseAddress = argument
                case "--cluster.probe-interval": options.cluster.probeInterval = .zero
                case "--cluster.tls-config": options.cluster.tlsConfig = argument
                default: break
                }
            }
        }
    }
}
