import AMConfig
import AMSystem
import AMTesting
import AMText
import Glibc
import Testing

@testable import AMServer
@testable import AMStore

/// Each file that a running server reads again is broken for many attempts, and then repaired.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct FileRepairTests {
    private struct Row {
        /// What makes the server read the file.
        enum Use {
            case notification
            case request
            case tlsRequest
            case clusterHandshake
            case reload
            /// The server itself retries a state file that was unreadable at startup.
            case stateImport
        }

        /// The name in the server's directory, for which `DIR` stands in the other texts.
        var file: String
        var use: Use
        var flags: [String] = []
        var integration: String = ""
        /// Whether the file is moved away. Otherwise it loses its permissions.
        var isMissing: Bool = true
    }

    /// The failures before the threads are first counted, by which the pools have started theirs, and afterwards.
    private static let failures: (before: Int, after: Int) = (2, 8)
    /// The threads that may start or be about to end. A leak adds at least one for each failure.
    private static let spareThreads: Int = 5

    private static func receiverRows(_ service: WireService) -> [Row] {
        let host: String = "127.0.0.1:\(service.ports.http)"
        let client: String = "client_id: me, token_url: 'http://\(host)/token'"
        let signed: String =
            "grant_type: '\(OAuth2Settings.jwtBearer)', client_certificate_key_file: DIR/signing.key"
        let tls: String =
            "tls_config: {ca_file: DIR/server.pem, cert_file: DIR/client.pem, key_file: DIR/client.key}"
        func webhook(_ keys: String) -> String {
            "webhook_configs: [{url: 'https://\(host)/hook', http_config: {\(tls), \(keys)}}]"
        }
        func email(_ keys: String) -> String {
            "email_configs: [{to: a@example.org, from: b@example.org, html: '', "
                + "smarthost: '127.0.0.1:\(service.ports.smtp)', \(tls), \(keys)}]"
        }
        let rows: [(file: String, integration: String)] =
            [
                ("url", "webhook_configs: [{url_file: DIR/url}]"),
                ("secret", webhook("basic_auth: {username_file: secret}")),
                ("secret", webhook("basic_auth: {username: me, password_file: secret}")),
                ("secret", webhook("authorization: {credentials_file: secret}")),
                ("secret", webhook("http_headers: {X-Key: {files: [secret]}}")),
                ("secret", webhook("oauth2: {\(client), client_secret_file: secret}")),
                ("signing.key", webhook("oauth2: {\(client), \(signed)}")),
                ("secret", email("auth_username: me, auth_password_file: DIR/secret")),
                ("secret", email("auth_username: me, auth_secret_file: DIR/secret")),
                ("secret", email("auth_username: me, auth_xoauth2: {\(client), client_secret_file: secret}")),
            ] + ["server.pem", "client.pem", "client.key"].flatMap { [($0, webhook("")), ($0, email(""))] }
        return rows.map { Row(file: $0.file, use: .notification, integration: $0.integration) }
    }

    private static var serverRows: [Row] {
        let web: [String] = ["--web.config.file=DIR/tls.yml"]
        let cluster: [String] = [
            "--cluster.listen-address=127.0.0.1:0", "--cluster.tls-config=DIR/cluster.yml",
        ]
        return [
            Row(file: "web.yml", use: .request, flags: ["--web.config.file=DIR/web.yml"]),
            Row(file: "tls.yml", use: .tlsRequest, flags: web),
            Row(file: "alertmanager.yml", use: .reload), Row(file: "a.tmpl", use: .reload, isMissing: false),
            Row(file: "access.yml", use: .reload, flags: ["--web.access-file=DIR/access.yml"]),
            Row(file: "secret", use: .reload, flags: ["--web.ack-key-file=DIR/secret"]),
            Row(file: "data/silences", use: .stateImport, isMissing: false),
            Row(file: "data/nflog", use: .stateImport, isMissing: false),
        ]
            + ["server.pem", "server.key", "client.pem"].flatMap {
                [
                    Row(file: $0, use: .tlsRequest, flags: web),
                    Row(file: $0, use: .clusterHandshake, flags: cluster),
                ]
            }
    }

    /// The server of one row.
    private final class Trial {
        let node: TestNode
        /// The alerts whose first attempt has failed.
        private(set) var undelivered: [String] = []
        private let row: Row
        private let service: WireService
        private let path: String
        /// How often the server has opened a state file.
        private let opens: ConditionLock<Int> = ConditionLock(0)

        init(_ row: Row, _ service: WireService) throws {
            let directory: TestDirectory = Self.makeFiles(service)
            func filled(_ text: String) -> String { text.replacing("DIR/", with: directory.path + "/") }
            let (path, opens) = (directory.path + "/" + row.file, opens)
            if row.use == .stateImport {
                directory.write(row.file, "")
                try #require(chmod(path, 0) == 0)
            }
            let configuration: String = """
                route: {receiver: a, group_by: [alertname], group_wait: 0s, group_interval: 1s}
                receivers: [{name: a, \(filled(row.integration))}]
                templates: [a.tmpl]
                """
            (self.row, self.service, self.path) = (row, service, path)
            node = try TestNode(
                configuration, row.flags.map(filled) + ["--history.retention=0s"], in: directory
            ) {
                $0.journalProbe = .milliseconds(50)
                $0.journal.calls.openForReading = { opened in
                    if opened == path { opens.change { $0 += 1 } }
                    return SystemCalls().openForReading(opened)
                }
            }
        }

        private static func makeFiles(_ service: WireService) -> TestDirectory {
            let directory: TestDirectory = TestDirectory()
            directory.makeDirectory("data")
            for name in ["server.pem", "server.key", "client.pem", "client.key", "signing.key"] {
                directory.write(name, service.text(name))
            }
            let tls: String = """
                tls_server_config:
                  {cert_file: server.pem, key_file: server.key, client_ca_file: client.pem,
                   client_auth_type: VerifyClientCertIfGiven}

                """
            let files: [String: String] = [
                "secret": String(repeating: "s", count: 32),
                "url": "http://127.0.0.1:\(service.ports.http)/hook",
                "a.tmpl": "", "web.yml": "{}", "access.yml": "grants: [{to: [anyone], can: [reload]}]",
                "tls.yml": tls, "cluster.yml": tls + "tls_client_config: {insecure_skip_verify: true}",
            ]
            for (name, text) in files { directory.write(name, text) }
            return directory
        }

        func setBroken(_ isBroken: Bool) throws {
            guard row.isMissing else { return try #require(chmod(path, isBroken ? 0 : 0o644) == 0) }
            try #require((isBroken ? rename(path, path + ".away") : rename(path + ".away", path)) == 0)
        }

        /// Makes the server read the file once more, and returns whether that works.
        func works() async throws -> Bool {
            switch row.use {
            case .notification:
                let alert: String = "Posted\(SystemClock.uptime())"
                guard case .failed = try await service.deliver(alert, by: node) else { return true }
                undelivered.append(alert)
                return false
            case .request, .tlsRequest:
                let client: WebUse.Client = WebUse.Client(tls: row.use == .request ? nil : trust)
                return client.isServed(on: client.connect(to: node))
            case .clusterHandshake:
                let status = try JSONValue(parsing: Array(try await node.get("/api/v2/status").text.utf8))
                let address: String = try #require(status["cluster"]?["peers"]?[0]?["address"]?.string)
                let connection = ClientConnection(to: address, tls: trust + ["-brief"])
                return connection.wait(for: "CONNECTION ESTABLISHED") == .text
            case .reload: return try await node.send("POST", "/-/reload").status == 200
            case .stateImport:
                // A repaired file is opened at most once more.
                let next: Int = opens.withLock { $0 } + FileStatus.attempts
                var isRead: Bool = false
                try await pollWhile {
                    let end: SteadyTime = SystemClock.steady() + .milliseconds(200)
                    if opens.wait(until: end, { $0 >= next ? true : nil }) == true { return false }
                    isRead = try await node.metric("amserver_snapshot_files_unreadable") == 0
                    return !isRead
                }
                return isRead
            }
        }

        private var trust: [String] { ["-CAfile", service.directory.path + "/server.pem"] }
    }

    /// Leaves out the threads for tasks, whose number may grow up to the number of cores at any time.
    private static var threads: Int {
        SystemFile.names(in: "/proc/self/task").count {
            !ProcessReader.text("/proc/self/task/\($0)/comm").hasPrefix("DispatchWorker")
        }
    }

    private func check(_ row: Row, _ service: WireService) async throws {
        let trial: Trial = try Trial(row, service)
        defer { trial.node.server.stop() }
        if row.use != .stateImport {
            try #require(await trial.works(), "\(row)")
            try trial.setBroken(true)
        }
        for _ in 0..<Self.failures.before { try #require(await !trial.works(), "\(row)") }
        let limit: Int = Self.threads + Self.spareThreads
        for _ in 0..<Self.failures.after {
            try #require(await !trial.works(), "\(row)")
            try #require(Self.threads <= limit, "\(row)")
        }
        try trial.setBroken(false)
        // A retry of a state file may have begun before the repair.
        if row.use == .stateImport { try await pollWhile { try await !trial.works() } }
        try #require(await trial.works(), "\(row)")
        for alert in trial.undelivered { try await pollWhile { service.notification(about: alert) == nil } }
    }

    @Test func `a broken file costs no threads, and service resumes when it is repaired`() async throws {
        let service: WireService = try WireService()
        defer { service.stop() }
        for row in Self.receiverRows(service) + Self.serverRows { try await check(row, service) }
    }
}
