import AMBytes
import AMConfig
import AMMessages
import AMTesting
import AMText
import Glibc
import Testing

@testable import AMServer

/// Each credential is replaced while its server runs.
///
/// The server always reads a file again if it is under two seconds old, and compares the `FileStamp` of an older
/// one. To test the latter, both versions of all files are written first, and age together. A file is then replaced
/// by switching a symbolic link, as Kubernetes does.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct CredentialReplacementTests {
    private struct Row {
        enum Replacement {
            case link
            case linkAndReload
            /// The file keeps its inode, size and modification time, as after `cp -p`.
            case overwrite
        }

        var name: String
        var flags: [String] = []
        var configuration = "route: {receiver: a}\nreceivers: [{name: a}]"
        /// The files that stay, by name. Here and in the other texts, `DIR` stands for the server's directory.
        var fixed: [String: String] = [:]
        var replaced: [String: (old: String, new: String)]
        var by = Replacement.link
        var use: any CredentialUse
        var working = ["new"]
    }

    /// Has the self-signed certificates `old`, `new` and `other`, with their keys.
    private let certificates = TestDirectory()

    init() {
        for name in ["old", "new", "other"] {
            _ = RunningProgram.output([
                "openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes",
                "-subj",
                "/CN=\(name)", "-addext", "subjectAltName=DNS:\(name).example,IP:127.0.0.1", "-keyout",
                path(name + ".key"), "-out", path(name + ".pem"),
            ])
        }
        certificates.write("all.pem", text("old.pem") + text("new.pem") + text("other.pem"))
    }

    private func path(_ name: String) -> String { certificates.path + "/" + name }

    private func text(_ name: String) -> String { String(decoding: certificates.read(name), as: UTF8.self) }

    /// The options of openssl's client.
    private func tls(as name: String? = nil, trusting authority: String = "all") -> [String] {
        ["-CAfile", path(authority + ".pem")]
            + (name.map { ["-cert", path($0 + ".pem"), "-key", path($0 + ".key")] } ?? [])
    }

    private var ownCertificate: [String: (old: String, new: String)] {
        ["own.pem": (text("old.pem"), text("new.pem")), "own.key": (text("old.key"), text("new.key"))]
    }

    private var clientCA: [String: (old: String, new: String)] {
        ["ca.pem": (text("old.pem") + text("other.pem"), text("new.pem") + text("other.pem"))]
    }

    private static let ownKeys = "cert_file: DIR/own.pem, key_file: DIR/own.key"
    private static let verifying = "client_auth_type: RequireAndVerifyClientCert, client_ca_file: DIR/ca.pem"
    private var otherKeys: String { "cert_file: \(path("other.pem")), key_file: \(path("other.key"))" }

    private func passwordRows() -> [Row] {
        // The passwords are `old`, `new` and `other`.
        let hashes = [
            "old": "$2b$04$vVAobxnyDrsn1S4oOefOr.00NQTKVioe02t.Js2C2xYRQBm.GP.YC",
            "new": "$2b$04$zE3Kv6ceXI8QNunWi8H6MuUKgk14RJMoiIjY.8yif73XlpuRDclbO",
            "other": "$2b$04$eE.P/LmVgfYxvryF7s2WH.b19UpYxN5zFEfx60NWtKGusBkps6BM6",
        ]
        func users(_ user: String, _ password: String) -> String {
            "basic_auth_users: {\(user): \(hashes[password] ?? ""), other: \(hashes["other"] ?? "")}"
        }
        func basic(_ pair: String) -> WebUse.Client {
            .init(authorization: "Basic " + Base64.standard.encode(Array(pair.utf8)))
        }
        func tokens(_ token: String) -> String {
            """
            tokens: {a: ['\(AccessFile.hash(of: token))'], b: ['\(AccessFile.hash(of: "other"))']}
            grants: [{to: [signed-in], can: [read, send]}, {to: [anyone], can: [reload]}]
            """
        }
        let (flags, working) = (["--web.config.file=DIR/web.yml"], ["new", "other's stream"])
        return [
            Row(
                name: "user", flags: flags, replaced: ["web.yml": (users("a", "old"), users("b", "new"))],
                use: WebUse(old: basic("a:old"), new: basic("b:new"), other: basic("other:other")),
                working: working),
            Row(
                name: "user without streams", flags: flags,
                replaced: ["web.yml": (users("a", "old"), users("b", "new"))],
                use: WebUse(
                    old: basic("a:old"), new: basic("b:new"), other: basic("other:other"), hasStreams: false)),
            Row(
                name: "password", flags: flags, replaced: ["web.yml": (users("a", "old"), users("a", "new"))],
                by: .overwrite,
                use: WebUse(old: basic("a:old"), new: basic("a:new"), other: basic("other:other")),
                working: working),
            Row(
                name: "token", flags: ["--web.access-file=DIR/access.yml"],
                replaced: ["access.yml": (tokens("old"), tokens("new"))], by: .linkAndReload,
                use: WebUse(
                    old: .init(authorization: "Bearer old"), new: .init(authorization: "Bearer new"),
                    other: .init(authorization: "Bearer other")), working: working),
        ]
    }

    private func webCertificateRows() -> [Row] {
        let (flags, working) = (["--web.config.file=DIR/web.yml"], ["new", "other's stream"])
        func file(_ keys: String) -> String { "tls_server_config: {\(otherKeys), \(keys)}" }
        func clients(old: String?) -> WebUse {
            WebUse(
                old: .init(tls: tls(as: old)), new: .init(tls: tls(as: "new")),
                other: .init(tls: tls(as: "other")))
        }
        let (any, verified) = ("client_auth_type: RequireAnyClientCert", Self.verifying)
        let policies: [(name: String, old: String, new: String, client: String?)] = [
            (
                "allowed names", any + ", client_allowed_sans: [old.example, other.example]",
                any + ", client_allowed_sans: [new.example, other.example]", "old"
            ),
            ("any certificate required", "client_auth_type: RequestClientCert", any, nil),
            (
                "valid certificate required",
                verified.replacing("RequireAndVerifyClientCert", with: "VerifyClientCertIfGiven"), verified,
                nil
            ),
            ("verification required", any, verified, "old"),
        ]
        return [
            Row(
                name: "server certificate", flags: flags,
                fixed: ["web.yml": "tls_server_config: {\(Self.ownKeys)}"],
                replaced: ownCertificate,
                use: WebUse(
                    old: .init(tls: tls(trusting: "old")), new: .init(tls: tls(trusting: "new")),
                    other: .init(tls: tls())),
                working: ["old connection", "old stream"] + working),
            Row(
                name: "client CA", flags: flags, fixed: ["web.yml": file(verified)], replaced: clientCA,
                use: clients(old: "old"), working: working),
        ]
            + policies.map { policy in
                Row(
                    name: policy.name, flags: flags, fixed: ["ca.pem": text("new.pem") + text("other.pem")],
                    replaced: ["web.yml": (file(policy.old), file(policy.new))],
                    use: clients(old: policy.client),
                    working: working)
            }
    }

    private func otherRows() throws -> [Row] {
        let cluster = [
            "--cluster.listen-address=127.0.0.1:0", "--cluster.tls-config=DIR/cluster.yml",
            "--cluster.settle-timeout=0s", "--cluster.reconnect-interval=500ms",
        ]
        let client = "{\(Self.ownKeys), ca_file: \(path("other.pem"))}"
        func clusterFile(server: String, client: String = "{insecure_skip_verify: true}") -> [String: String]
        {
            ["cluster.yml": "tls_server_config: {\(server)}\ntls_client_config: \(client)"]
        }
        func notifying(_ integration: String) -> String {
            "route: {receiver: a, group_by: [alertname], group_wait: 0s}\nreceivers: [{name: a, \(integration)}]"
        }
        let servers = try (0..<3).map { _ in
            try OutgoingUse(certificate: certificates.read("other.pem"), key: certificates.read("other.key"))
        }
        let links = try LinkUse()
        return [
            Row(
                name: "cluster port's certificate", flags: cluster, fixed: clusterFile(server: Self.ownKeys),
                replaced: ownCertificate,
                use: ClusterPortUse(old: tls(trusting: "old"), new: tls(trusting: "new"))),
            Row(
                name: "cluster port's client CA", flags: cluster,
                fixed: clusterFile(server: "\(otherKeys), \(Self.verifying)"), replaced: clientCA,
                use: ClusterPortUse(old: tls(as: "old"), new: tls(as: "new"))),
            Row(
                name: "certificate for peers", flags: cluster + ["--cluster.peer=\(servers[0].address)"],
                fixed: clusterFile(server: otherKeys, client: client), replaced: ownCertificate,
                use: servers[0]),
            Row(
                name: "certificate for mail",
                configuration: notifying(
                    "email_configs: [{to: a@example.org, from: b@example.org, html: '', force_implicit_tls: true, "
                        + "smarthost: '\(servers[1].address)', tls_config: \(client)}]"),
                replaced: ownCertificate, use: servers[1]),
            Row(
                name: "certificate for a webhook",
                configuration: notifying(
                    "webhook_configs: [{url: 'https://\(servers[2].address)', http_config: {tls_config: \(client)}}]"
                ),
                replaced: ownCertificate, use: servers[2]),
            Row(
                name: "link key", flags: ["--web.ack-key-file=DIR/key"],
                configuration: TestNode.configuration(links.receiver),
                replaced: ["key": (String(repeating: "o", count: 32), String(repeating: "n", count: 32))],
                by: .linkAndReload, use: links),
        ]
    }

    private static func start(_ row: Row) throws -> TestNode {
        let directory = TestDirectory()
        func filled(_ text: String) -> String { text.replacing("DIR/", with: directory.path + "/") }
        for (name, text) in row.fixed { directory.write(name, filled(text)) }
        for (name, texts) in row.replaced {
            directory.write("old-" + name, filled(texts.old))
            directory.write("new-" + name, filled(texts.new))
            symlink("old-" + name, directory.path + "/" + name)
        }
        return try TestNode(
            filled(row.configuration), row.flags.map(filled) + ["--history.retention=0s"], in: directory)
    }

    private static func replace(_ row: Row, of node: TestNode) async throws {
        for name in row.replaced.keys {
            let path = node.directory.path + "/" + name
            guard row.by == .overwrite else {
                try #require(symlink("new-" + name, path + ".link") == 0 && rename(path + ".link", path) == 0)
                continue
            }
            let (file, bytes) = (open(path, O_WRONLY), node.directory.read("new-" + name))
            defer { close(file) }
            var status = stat()
            try #require(fstat(file, &status) == 0 && write(file, bytes, bytes.count) == status.st_size)
            try #require(futimens(file, [status.st_atim, status.st_mtim]) == 0)
        }
        if row.by == .linkAndReload { try #require(await node.send("POST", "/-/reload").status == 200) }
    }

    @Test func `an old credential stops working and the new one works`() async throws {
        let rows = passwordRows() + webCertificateRows() + (try otherRows())
        var servers: [(row: Row, node: TestNode)] = []
        defer { for (_, node) in servers { node.server.stop() } }
        for row in rows { servers.append((row, try Self.start(row))) }
        for (row, node) in servers {
            // This file is written last.
            try await pollWhile { !FileStamp(node.directory.path + "/alertmanager.yml").isSettled }
            await #expect(throws: Never.self, "\(row.name)") { try await row.use.begin(with: node) }
        }
        for (row, node) in servers { try await Self.replace(row, of: node) }
        for (row, node) in servers { try await row.use.proceed(with: node) }
        for (row, node) in servers {
            #expect(try await row.use.working(with: node) == row.working, "\(row.name)")
            // The log explains exactly those rejections that are about a client's certificate.
            let explained = ["client CA", "allowed names", "verification required"].contains(row.name)
            let warning = "WARN \"Rejected a client certificate\" remote=127.0.0.1:"
            #expect(node.log.messages.count { $0.hasPrefix(warning) } == (explained ? 1 : 0), "\(row.name)")
        }
    }
}
