import AMMessages
import AMNet
import AMTesting
import Testing

/// The handshake of librdkafka with `openssl s_server`.
@Suite(.exclusive, .timeLimit(.minutes(2))) struct KafkaTLSTests {
    /// Whether the handshake succeeds. The server is no broker, so the first request fails after it.
    private static func connects(
        version: String = "-tls1_3", serverOptions: [String] = [], isAuthorityOfSystem: Bool = false,
        _ change: (inout HTTPClientOptions.TLS) -> Void
    ) async throws -> Bool {
        let directory = TestDirectory()
        let identity = OpenSSLServer.identity(in: directory, "broker", names: "DNS:broker.test")
        let server = try #require(OpenSSLServer(identity, [version] + serverOptions))
        defer { withExtendedLifetime(directory) { server.stop() } }
        var tls = HTTPClientOptions.TLS()
        tls.ca = .file(identity.certificate)
        change(&tls)
        // OpenSSL itself would not look at a file of such a name.
        let environment = isAuthorityOfSystem ? ["SSL_CERT_DIR": directory.path] : [:]
        let properties = [
            "bootstrap.servers": "127.0.0.1:\(server.port)", "api.version.request.timeout.ms": "1",
        ]
        let producer = try KafkaProducer(
            topic: "events", properties: properties, tls: tls, environment: environment)
        try producer.send([1], key: [1])
        while true {
            if let error = producer.poll().connectionErrors.first { return !error.contains("SSL_HANDSHAKE") }
            try Task.checkCancellation()
            await Task.yield()
        }
    }

    @Test(arguments: ["broker.test", "other.test", ""])
    func `the certificate must have the server name, or else the broker's own`(name: String) async throws {
        #expect(try await Self.connects { $0.serverName = name } == (name == "broker.test"))
    }

    @Test(arguments: [false, true])
    func `a server name does not replace the authority`(isInsecure: Bool) async throws {
        let connects = try await Self.connects {
            ($0.serverName, $0.ca, $0.insecureSkipVerify) = ("broker.test", nil, isInsecure)
        }
        #expect(connects == isInsecure)
    }

    @Test func `the authorities are those that the HTTP client trusts`() async throws {
        #expect(
            try await Self.connects(isAuthorityOfSystem: true) {
                ($0.serverName, $0.ca) = ("broker.test", nil)
            })
    }

    @Test func `a system without authorities is named as the cause`() {
        let directory = TestDirectory()
        let environment = ["SSL_CERT_FILE": directory.path + "/none", "SSL_CERT_DIR": directory.path]
        let failure = #expect(throws: KafkaFailure.self) {
            try KafkaProducer(topic: "events", properties: [:], tls: .init(), environment: environment)
        }
        #expect(failure?.text.contains("set ca_file, or install ca-certificates") == true)
    }

    @Test(arguments: [false, true]) func `an inline certificate is sent with its chain`(hasChain: Bool)
        async throws
    {
        let directory = TestDirectory()
        var chain = [OpenSSLServer.identity(in: directory, "root", names: "DNS:root.test")]
        for name in ["intermediate", "client"] {
            let (issuer, path) = (chain[0], "\(directory.path)/\(name)")
            OpenSSLServer.run([
                "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj",
                "/CN=\(name)", "-CA", issuer.certificate, "-CAkey", issuer.key, "-keyout", path + ".key",
                "-out",
                path + ".pem",
            ])
            chain.insert(.init(certificate: path + ".pem", key: path + ".key"), at: 0)
        }
        let options = ["-Verify", "3", "-verify_return_error", "-CAfile", chain[2].certificate]
        // In TLS 1.3 the client's handshake ends before the server has checked its certificate.
        let connects = try await Self.connects(version: "-tls1_2", serverOptions: options) { tls in
            tls.serverName = "broker.test"
            tls.certificate = .inline(
                chain.prefix(hasChain ? 2 : 1).map { TestFile.read($0.certificate) }.joined())
            tls.key = .inline(TestFile.read(chain[0].key))
        }
        #expect(connects == hasChain)
        withExtendedLifetime(directory) {}
    }

    @Test(arguments: [("", "-tls1_2", true), ("TLS13", "-tls1_2", false), ("TLS13", "-tls1_3", true)])
    func `the lowest version holds`(lowest: String, offered: String, expected: Bool) async throws {
        let connects = try await Self.connects(version: offered) {
            ($0.minVersion, $0.insecureSkipVerify) = (lowest, true)
        }
        #expect(connects == expected)
    }
}
