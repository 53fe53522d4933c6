import AMSystem
import AMTesting
import AMText
import Testing

@testable import AMServer

/// The cluster port of a server whose web port keeps strangers out.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct LockedClusterTests {
    private static let plain: String = "route: {receiver: a}\nreceivers: [{name: a}]"
    private static let everywhere: String = "--web.listen-address=:0"
    private static let users: String =
        "basic_auth_users: {admin: $2b$04$Gs.krccO3bYnX7.M0Z0VkuapAGSC5GqEUaFjoRnQebHP3POz7ilj6}"

    private static let webFile: [String] = [everywhere, "--web.config.file=FILE"]
    private static let logins: [(flags: [String], file: String, lock: WebLock)] = [
        (webFile, users, .users),
        (webFile, tls("RequireAndVerifyClientCert"), .clientCertificates),
        (webFile, tls("RequireAnyClientCert"), .clientCertificates),
        (webFile, tls("VerifyClientCertIfGiven, client_allowed_sans: [a]"), .clientCertificates),
        ([everywhere, "--web.access-file=FILE"], "grants: [{to: [anyone], can: [send]}]", .accessFile),
        (["--web.access-file=FILE"], "grants: [{to: [anyone], can: [send]}]", .accessFile),
    ]

    private static func tls(_ policy: String) -> String {
        "tls_server_config: {cert_file: node.crt, key_file: node.key, client_auth_type: \(policy)}"
    }

    /// Starts a server. In the flags, `FILE` stands for a file with the given text.
    /// - Parameter hasClusterFlag: With false, the flag that chooses a free cluster port does not count.
    private static func start(
        _ flags: [String], file: String = "", on address: String = "127.0.0.1:0", hasClusterFlag: Bool,
        in directory: TestDirectory = TestDirectory()
    ) throws -> TestNode {
        directory.write("file.yml", file)
        if file.contains("node.crt") {
            _ = RunningProgram.output([
                "openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                "-subj", "/CN=node", "-keyout", directory.path + "/node.key", "-out",
                directory.path + "/node.crt",
            ])
        }
        let given: [String] = flags.map {
            $0.hasSuffix("FILE") ? String($0.dropLast(4)) + directory.path + "/file.yml" : $0
        }
        let cluster: [String] = ["--cluster.listen-address=\(address)", "--cluster.gossip-interval=20ms"]
        return try TestNode(plain, cluster + given, in: directory) { $0.cluster.hasFlag = hasClusterFlag }
    }

    private static func cluster(of node: TestNode) async throws -> JSONValue {
        try JSONValue(parsing: Array(try await node.get("/api/v2/status").text.utf8))["cluster"] ?? .null
    }

    /// Starts a node that tries to join the server.
    private static func stranger(joining server: TestNode) async throws -> TestNode {
        let address: String = try await cluster(of: server)["peers"]?[0]?["address"]?.string ?? ""
        return try start(
            ["--cluster.peer=\(address)", "--cluster.reconnect-interval=50ms"], hasClusterFlag: true)
    }

    private static func warnings(of node: TestNode) -> [String] {
        node.log.messages.filter { $0.hasPrefix("WARN \"Anybody who reaches the cluster port") }
    }

    @Test func `each cluster flag counts, even with its default value, and no other does`() throws {
        #expect(try !TestNode.options([]).cluster.hasFlag)
        #expect(
            try !TestNode.options(["--config.file=--cluster.peer", "--shadow.warm-up=1m"]).cluster.hasFlag)
        for flag in [
            "--cluster.listen-address=0.0.0.0:9094", "--cluster.peer-timeout=15s", "--cluster.label=",
            "--cluster.share-alerts", "--no-cluster.share-alerts", "--cluster.peer=am-1:9094",
            "--cluster.advertise-address=10.0.0.1:9094", "--cluster.tls-config=",
        ] {
            #expect(try TestNode.options([flag]).cluster.hasFlag, "\(flag)")
        }
    }

    @Test(arguments: ["0.0.0.0:9094", "[::]:9094", ":9094", ""])
    func `an unspecified advertise address is no cluster flag`(address: String) throws {
        let flag: String = "--cluster.advertise-address=\(address)"
        #expect(try !TestNode.options([flag]).cluster.hasFlag)
        #expect(try TestNode.options([flag, "--cluster.label=a"]).cluster.hasFlag)
    }

    @Test func `only a written and empty TLS flag trusts the network`() throws {
        let lines: [[String]] = [
            [], ["--cluster.tls-config=a"], ["--cluster.tls-config="], ["--cluster.tls-config", ""],
        ]
        #expect(
            try lines.map { try TestNode.options($0).cluster.trustsNetwork } == [false, false, true, true])
    }

    @Test func `with each login, a new node with a peer does not start, and creates nothing`() {
        for (flags, file, lock) in Self.logins {
            let directory = TestDirectory()
            let failure = #expect(throws: StartFailure.self) {
                try Self.start(
                    flags + ["--cluster.peer=127.0.0.1:1"], file: file, on: "0.0.0.0:0", hasClusterFlag: true,
                    in: directory)
            }
            for part in [lock.text, "client_ca_file", "--cluster.tls-config= with an empty value"] {
                #expect(failure?.text.contains(part) == true, "\(file)")
            }
            #expect(!SystemFile.names(in: directory.path).contains("data"))
        }
    }

    @Test(arguments: [("silences", true), ("nflog", true), ("amserver.db", true), ("lost+found", false)])
    func `only a file of either program shows an earlier run`(name: String, counts: Bool) throws {
        let directory = TestDirectory()
        directory.write(name, "")
        let storage: String = "--storage.path=\(directory.path)"
        #expect(try TestNode.options([storage, "--cluster.peer=a:1"]).isNewClusterNode() == !counts)
        for flags in [[], ["--cluster.peer="], ["--cluster.peer=a:1", "--cluster.listen-address="]] {
            #expect(try !TestNode.options([storage] + flags).isNewClusterNode())
        }
        withExtendedLifetime(directory) {}
    }

    @Test(arguments: [
        ("127.0.0.1:9094", true), ("[::1]:9094", true), ("0.0.0.0:9094", false), (":9094", false),
        ("10.0.0.1:9094", false), ("localhost:9094", false),
    ])
    func `a cluster port on loopback needs no decision, but a host name means all addresses`(
        address: String, isAdmitting: Bool
    ) throws {
        let options = try TestNode.options(["--cluster.listen-address=\(address)", "--cluster.peer=a:1"])
        let admission = try ClusterAdmission(options.cluster, login: .users, isNew: false)
        #expect((admission.isolationWarning == nil) == isAdmitting)
    }

    @Test func `without a cluster flag, a locked server shares nothing, stays ready and logs who tried`()
        async throws
    {
        let server = try Self.start([], hasClusterFlag: false)
        defer { server.server.stop() }
        _ = try await server.silence("A", comment: "private")
        let stranger = try await Self.stranger(joining: server)
        defer { stranger.server.stop() }
        _ = try await stranger.silence("B", comment: "foreign")
        try await pollWhile {
            try await stranger.metric("alertmanager_cluster_reconnections_failed_total") ?? 0 < 5
        }
        try await pollWhile { try await Self.cluster(of: server)["status"]?.string != "ready" }
        #expect(try await Self.cluster(of: server)["peers"]?.array?.count == 1)
        #expect(try await !server.get("/api/v2/silences").text.contains("foreign"))
        #expect(try await !stranger.get("/api/v2/silences").text.contains("private"))
        let lines: [String] = server.log.messages.filter {
            $0.hasPrefix("WARN") && $0.contains("component=cluster")
        }
        try #require(lines.count == 1, "\(lines)")
        #expect(lines[0].contains("rejected gossip from 127.0.0.1:"))
        #expect(lines[0].contains("To admit peers, set --cluster.listen-address="))
    }

    @Test(arguments: [(false, true), (true, false)])
    func `a server with a cluster flag or an open web port admits peers`(isOpen: Bool, hasFlag: Bool)
        async throws
    {
        let server = try Self.start(
            ["--web.listen-address=127.0.0.1:0"] + (isOpen ? [Self.everywhere] : []), hasClusterFlag: hasFlag)
        defer { server.server.stop() }
        _ = try await server.silence("A", comment: "shared")
        let peer = try await Self.stranger(joining: server)
        defer { peer.server.stop() }
        try await pollWhile { try await !peer.get("/api/v2/silences").text.contains("shared") }
        #expect(Self.warnings(of: server).isEmpty)
    }

    @Test func `the warning about an open cluster port names the lock, and an open web port has none`() throws
    {
        let webFile: [String] = Self.webFile
        let others: [(flags: [String], file: String, lock: WebLock?)] = [
            (["--web.listen-address=localhost:0", "--web.listen-address=127.0.0.2:0"], "", .loopback),
            (["--web.listen-address=127.0.0.1:0", Self.everywhere], "", nil),
            (webFile, "", nil),
            (webFile, "basic_auth_users: {}\nhttp_server_config: {http2: false}", nil),
            (webFile, Self.tls("NoClientCert"), nil),
            (webFile, Self.tls("VerifyClientCertIfGiven"), nil),
        ]
        let trusting: [(flags: [String], file: String, lock: WebLock?)] = Self.logins.map {
            ($0.flags + ["--cluster.tls-config="], $0.file, $0.lock)
        }
        for (flags, file, lock) in trusting + others {
            let node = try Self.start(flags, file: file, on: "0.0.0.0:0", hasClusterFlag: true)
            node.server.stop()
            let named: [Bool] = Self.warnings(of: node).map {
                $0.contains(lock?.text ?? "") && $0.contains("TLS")
            }
            #expect(named == (lock == nil ? [] : [true]), "\(flags) \(file)")
        }
    }

    @Test(arguments: [
        ("RequireAndVerifyClientCert, client_ca_file: node.crt", false, true),
        ("RequireAndVerifyClientCert", true, false),
        ("VerifyClientCertIfGiven, client_ca_file: node.crt", true, true),
        ("VerifyClientCertIfGiven, client_ca_file: node.crt", false, false),
        ("VerifyClientCertIfGiven", true, false),
        ("RequireAnyClientCert, client_ca_file: node.crt", true, false),
        ("NoClientCert", true, false), ("''", true, false),
    ])
    func `only cluster TLS that verifies each peer with its own CA protects the port`(
        policy: String, hasClientCertificate: Bool, isProtected: Bool
    ) throws {
        let directory = TestDirectory()
        let own: String = hasClientCertificate ? ", cert_file: node.crt, key_file: node.key" : ""
        let node = try Self.start(
            ["--cluster.tls-config=FILE"],
            file: Self.tls(policy) + "\ntls_client_config: {ca_file: node.crt\(own)}",
            on: "0.0.0.0:0", hasClusterFlag: true, in: directory)
        node.server.stop()
        #expect(Self.warnings(of: node).count == (isProtected ? 0 : 1))
        let options = try TestNode.options([
            "--cluster.tls-config=\(directory.path)/file.yml", "--cluster.peer=a:1",
        ])
        let admission = try ClusterAdmission(options.cluster, login: .accessFile, isNew: false)
        #expect((admission.isolationWarning == nil) == isProtected)
    }
}
