import AMBytes
import AMGossip
import AMHTTPClient
import AMMessages
import AMSystem
import AMTesting
import AMText
import Glibc
import Testing

@testable import AMNet

/// What the web port and the cluster port say about clients that they reject.
@Suite(.exclusive) struct ClientRejectionTests {
    private let authority: TestAuthority
    private let settings: ServerTLS

    private static let unverified = "tls: failed to verify certificate: x509: certificate "
    private static let expired = unverified + "has expired or is not yet valid"
    private static let longNames = (10..<40).map { "host-\($0).example" }

    init() throws {
        authority = try TestAuthority()
        var settings = ServerTLS(
            certificate: authority.bytes("server.pem"), key: authority.bytes("server.key"))
        settings.clientAuth = .requireAndVerifyClientCert
        settings.clientCA = authority.bytes("ca.pem")
        self.settings = settings
    }

    /// A server, and its warnings so far.
    private func start(_ settings: @escaping @Sendable () -> ServerTLS) throws -> (ServerUnderTest, Warnings)
    {
        let warnings = Warnings([])
        let server = try ServerUnderTest(
            change: {
                $0.tls = { .success(settings()) }
                $0.notice = { notice in
                    if case .handshakeFailed = notice { return }
                    guard case .certificateRejected(let remote, let text, _) = notice else {
                        return warnings.withLock { $0.append("\(notice)") }
                    }
                    warnings.withLock { $0.append("from \(remote): \(text)") }
                }
            }, ServerUnderTest.echo)
        return (server, warnings)
    }

    private func startNode(_ settings: ServerTLS) throws -> (TestGossipNode, Warnings) {
        let warnings = Warnings([])
        var client = HTTPClientOptions.TLS()
        client.ca = .file(authority.path("ca.pem"))
        let node = try TestGossipNode {
            $0.tls = GossipTLS(server: { .success(settings) }, client: client)
            $0.notice = { notice in
                if notice.isWarning { warnings.withLock { $0.append(notice.text) } }
            }
        }
        return (node, warnings)
    }

    private typealias Warnings = ConditionLock<[String]>

    /// Sends a request with this certificate, or without one. Returns what openssl's client prints.
    @discardableResult
    private func get(_ port: UInt16, as name: String?, _ options: [String] = []) -> String {
        let identity = name.map {
            ["-cert", authority.path("\($0).pem"), "-key", authority.path("\($0).key")]
        }
        let client = ["timeout", "60", "openssl", "s_client", "-ign_eof", "-connect", "127.0.0.1:\(port)"]
        return Command.run(
            client + ["-CAfile", authority.path("ca.pem")] + (identity ?? []) + options,
            input: "GET / HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n"
        ).output
    }

    /// The reasons in the warnings that name a client on the loopback interface. Other warnings stay whole.
    private static func reasons(_ warnings: Warnings) -> [String] {
        warnings.withLock { $0 }.map { text in
            guard let address = text.firstRange(of: "from 127.0.0.1:") else { return text }
            return String(text[address.upperBound...].drop(while: \.isNumber).dropFirst(2))
        }
    }

    @Test(arguments: ["-tls1_2", "-tls1_3"])
    func `each kind of reason gets one warning with the client's address`(version: String) throws {
        try authority.issue("expired", until: time(nil) - 60)
        try authority.issue("for-servers", ["extendedKeyUsage=serverAuth"])
        try authority.issue("not-signing", ["keyUsage=keyAgreement", "subjectAltName=DNS:client.example"])
        try authority.issue(
            "long", ["subjectAltName=" + Self.longNames.map { "DNS:" + $0 }.joined(separator: ",")])
        let table: [(client: String, reason: String?)] = [
            ("expired", Self.expired), ("stranger", Self.unverified + "signed by unknown authority"),
            ("for-servers", Self.unverified + "specifies an incompatible key usage"),
            ("not-signing", MailFailures.keyUsage(in: "KEY_USAGE_BIT_INCORRECT")),
            (
                "long",
                "could not find allowed SANs in client cert, found: "
                    + "[\(Self.longNames.joined(separator: " ").prefix(197))…]"
            ),
            // Other names are the same kind of reason.
            ("other", nil), ("stranger", nil),
        ]
        var named = settings
        named.allowedSANs = ["client.example"]
        let (server, web) = try self.start { [named] in named }
        let (node, cluster) = try startNode(named)
        let start = ContinuousClock.now
        for (client, _) in table {
            let outputs = [server.port, node.port].map { get($0, as: client, [version]) }
            #expect(!outputs[0].contains("200 OK"), "\(client)")
            // With TLS 1.3, a reset may overtake the alert, because the client has sent its request by then.
            if version == "-tls1_2", ["expired", "stranger", "for-servers"].contains(client) {
                #expect(outputs.allSatisfy { $0.contains("SSL alert number") }, "\(client)")
            }
        }
        let expected = table.compactMap(\.reason)
        for (warnings, interval) in [(web, 60), (cluster, 10)] {
            // On a very busy machine, the last rows may be due for a warning again.
            let mayRepeat = ContinuousClock.now - start >= .seconds(interval)
            #expect(Array(Self.reasons(warnings).prefix(mayRepeat ? expected.count : .max)) == expected)
        }
    }

    @Test func `port checks, clients without a certificate and valid clients get no warning`() throws {
        var optional = settings
        (optional.clientAuth, optional.allowedSANs) = (.verifyClientCertIfGiven, ["client.example"])
        var unverified = settings
        unverified.clientAuth = .requireAnyClientCert
        let servers = try [settings, optional, unverified].map { settings in try start { settings } }
        let (node, cluster) = try startNode(settings)
        for port in servers.map(\.0.port) + [node.port] {
            _ = try RawClient(port)
            let plain = try RawClient(port)
            plain.send([UInt8](repeating: 0x2A, count: 600))
            _ = plain.readToEnd()
            for version in ["-tls1_2", "-tls1_3"] { get(port, as: nil, [version]) }
            // This client rejects the server's certificate.
            get(port, as: "client", ["-verify_return_error", "-verify_hostname", "elsewhere.example"])
        }
        #expect(servers.allSatisfy { get($0.0.port, as: "client").contains("200 OK") })
        try authority.issue("expired", until: time(nil) - 60)
        #expect(["stranger", "expired"].allSatisfy { get(servers[2].0.port, as: $0).contains("200 OK") })
        try #require(authority.sendWithHandshake(GossipFrame.packet(from: "", [1]).encoded, to: node.port))
        #expect(node.next() == "packet 1: [1]")
        #expect((servers.map(\.1) + [cluster]).flatMap(Self.reasons) == [])
    }

    @Test func `a warning repeats after a minute with its count, and other rejections keep their reason`() {
        let notices = ConditionLock<[HTTPServerNotice]>([])
        var configuration = HTTPServerConfiguration(listen: [])
        configuration.notice = { notice in notices.withLock { $0.append(notice) } }
        let (shared, start) = (ServerShared(configuration: configuration) { _, _ in }, ContinuousClock.now)
        for second in [0, 59, 60] { shared.report(.invalid("x"), from: "a", at: start + .seconds(second)) }
        #expect(
            notices.withLock { $0 } == [
                .certificateRejected(remote: "a", text: "x", times: 1),
                .handshakeFailed(remote: "a", text: "x"),
                .certificateRejected(remote: "a", text: "x", times: 2),
            ])
    }

    @Test func `a session cannot be resumed after its certificate has expired`() async throws {
        let (server, warnings) = try start { [settings] in settings }
        let session = authority.path("session")
        var (end, lifetime) = (0, 1)
        // On a busy machine, the certificate may expire before its session is resumed for the first time.
        try await pollWhile {
            (end, lifetime) = (time(nil) + lifetime, lifetime * 2)
            try authority.issue("brief", until: end)
            get(server.port, as: "brief", ["-sess_out", session])
            let output = get(server.port, as: nil, ["-sess_in", session])
            return !(output.contains("Reused,") && output.contains("200 OK"))
        }
        try await pollWhile { time(nil) <= end }
        let output = get(server.port, as: nil, ["-sess_in", session])
        #expect(output.contains("Reused,") && !output.contains("200 OK"))
        #expect(Self.reasons(warnings) == [Self.expired])
    }

    @Test func `an open connection that was rejected once is rejected for each further request`() throws {
        var relaxed = settings
        relaxed.clientAuth = .verifyClientCertIfGiven
        let accepting = try ServerTLSContext(relaxed)
        let admission = ClientAdmission(
            source: ServerTLSSource { [settings] in .success(settings) }, layer: accepting.layer { _ in },
            accepting)
        let reasons = (0..<2).map { _ in admission.problem()?.text }
        #expect(reasons == [String?](repeating: "tls: client didn't provide a certificate", count: 2))
    }

    @Test func `a client with an intermediate certificate gets no warning when it must reconnect`()
        async throws
    {
        try authority.issue("lower", ["basicConstraints=critical,CA:true"])
        let (certificate, key) = (authority.path("leaf.pem"), authority.path("leaf.key"))
        OpenSSLServer.run([
            "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj",
            "/CN=leaf",
            "-CA", authority.path("lower.pem"), "-CAkey", authority.path("lower.key"), "-keyout", key, "-out",
            certificate,
        ])
        TestFile.write(authority.bytes("leaf.pem") + authority.bytes("lower.pem"), to: certificate)
        let current = ConditionLock(settings)
        let (server, warnings) = try start { current.withLock { $0 } }
        let client = HTTPClient()
        defer { client.stop(graceMilliseconds: 0) }
        var options = HTTPClientOptions()
        options.tls.ca = .file(authority.path("ca.pem"))
        (options.tls.certificate, options.tls.key) = (.file(certificate), .file(key))
        let request = OutgoingRequest(
            method: "GET", url: "https://127.0.0.1:\(server.port)/", options: options)
        #expect(try await client.send(request).status == 200)
        current.withLock {
            ($0.certificate, $0.key) = (authority.bytes("other.pem"), authority.bytes("other.key"))
        }
        try await pollWhile { (try? await client.send(request))?.status != 200 }
        #expect(server.server.counts.acceptedConnections > 1 && Self.reasons(warnings) == [])
    }
}
