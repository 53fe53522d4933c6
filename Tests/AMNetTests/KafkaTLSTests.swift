import AMBytes
import AMNet
import Testing

/// The handshake of librdkafka with `openssl s_server`.
@Suite(.timeLimit(.minutes(2))) struct KafkaTLSTests {
    /// Whether the handshake succeeds. The server is no broker, so the first request fails after it.
    private static func connects(
        version: String = "-tls1_3",
        _ change: (inout HTTPClientOptions.TLS) -> Void
    ) async throws -> Bool {
        let folder = TestFolder()
        let identity = OpenSSLServer.identity(in: folder, "broker", names: "DNS:broker.test")
        let server = try #require(OpenSSLServer(identity, [version]))
        defer { withExtendedLifetime(folder) { server.stop() } }
        var tls = HTTPClientOptions.TLS()
        tls.ca = .file(identity.certificate)
        change(&tls)
        let properties = [
            "bootstrap.servers": "127.0.0.1:\(server.port)", "api.version.request.timeout.ms": "1",
        ]
        let producer = try KafkaProducer(topic: "events", properties: properties, tls: tls)
        _ = try producer.send([1], key: [1])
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

    @Test(arguments: [("", "-tls1_2", true), ("TLS13", "-tls1_2", false), ("TLS13", "-tls1_3", true)])
    func `the lowest version holds`(lowest: String, offered: String, expected: Bool) async throws {
        let connects = try await Self.connects(version: offered) {
            ($0.minVersion, $0.insecureSkipVerify) = (lowest, true)
        }
        #expect(connects == expected)
    }
}
