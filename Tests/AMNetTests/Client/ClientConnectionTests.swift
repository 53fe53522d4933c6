import AMBytes
import AMHTTPClient
import AMNet
import AMTesting
import Glibc
import Testing

/// When connections are reused, and how they are counted.
@Suite(.exclusive) struct ClientConnectionTests {
    private static func status(_ client: HTTPClient, _ request: OutgoingRequest) async -> String {
        do throws(TransportFailure) {
            return "\(try await client.send(request).status)"
        } catch {
            return "\(error.kind)"
        }
    }

    @Test(arguments: [1, 3])
    func `a connection on which a request timed out is not used again`(_ together: Int) async throws {
        let folder = TestFolder()
        let own = OpenSSLServer.identity(in: folder, "own", names: "DNS:far.test")
        // The first connection leads to a server that stops answering after one response, the others to one
        // each.
        let servers = try (0..<4).map { number in
            try #require(HTTP2LoopbackServer(own, answers: number == 0 ? 1 : 100))
        }
        let ports = servers.map(\.port)
        let proxy = LoopbackServer { .tunnel(ports[min($0.connection, ports.count) - 1]) }
        let client = HTTPClient()
        func request(_ milliseconds: Int) -> OutgoingRequest {
            var options = HTTPClientOptions()
            options.tls.ca = .file(own.certificate)
            options.proxy = .url("http://127.0.0.1:\(proxy.port)", noProxy: "")
            return OutgoingRequest(
                method: "POST", url: "https://far.test/", options: options, timeoutMilliseconds: milliseconds)
        }
        let first = await Self.status(client, request(20_000))
        // Other requests are in progress on the same connection when one times out.
        let others = (1..<together).map { _ in Task { await Self.status(client, request(20_000)) } }
        try await pollWhile { servers[0].requests < together }
        let late = await Self.status(client, request(200))
        let next = await Self.status(client, request(20_000))
        let last = await Self.status(client, request(20_000))
        for task in others { task.cancel() }
        for task in others { _ = await task.value }
        let afterwards = await Self.status(client, request(20_000))
        #expect([first, late, next, last, afterwards] == ["200", "timeout", "200", "200", "200"])
        #expect(servers[0].requests == together + 1)
        client.stop(graceMilliseconds: 0)
        proxy.stop()
        for server in servers { server.stop() }
    }

    @Test func `connections of HTTP 1 and mail are not reused after a timeout either`() async throws {
        let server = LoopbackServer { $0.connection == 1 && $0.target == "/late" ? .silence : .answer(200) }
        let client = HTTPClient()
        var found: [String] = []
        for (path, milliseconds) in [("/", 20_000), ("/late", 200), ("/late", 20_000), ("/", 20_000)] {
            let request = OutgoingRequest(
                method: "POST", url: server.url(path), timeoutMilliseconds: milliseconds)
            found.append(await Self.status(client, request))
        }
        #expect(found == ["200", "timeout", "200", "200"])
        #expect(server.received.map(\.connection) == [1, 1, 2, 2])
        client.stop(graceMilliseconds: 0)
        server.stop()
        // Each mail has a connection of its own, so a silent one is never reused.
        let mailServer = LoopbackServer { _ in .silence }
        let mail = MailClient()
        let settings = MailServer(
            host: "127.0.0.1", port: String(mailServer.port), isImplicitTLS: false, tls: .init(),
            timeoutMilliseconds: 20_000)
        let connections = [try await mail.connect(settings), try await mail.connect(settings)]
        try await pollWhile { mailServer.connections < 2 }
        for connection in connections { connection.close() }
        mail.stop()
        mailServer.stop()
    }

    @Test func `connections are counted by the dialler's name`() async {
        let server = LoopbackServer { $0.target == "/late" ? .silence : .answer(200) }
        let free = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        let closed = LoopbackServer.bindToAnyPort(free)
        close(free)
        let client = HTTPClient(names: .withoutHosts)
        let requests: [(name: String, url: String, milliseconds: Int)] = [
            ("a", server.url(), 20_000), ("a", server.url(), 20_000), ("a", server.url("/late"), 200),
            ("b", "http://127.0.0.1:\(closed)/", 20_000), ("c", "http://nope.invalid/", 20_000),
            ("", server.url(), 20_000),
        ]
        for entry in requests {
            var request = OutgoingRequest(
                method: "POST", url: entry.url, timeoutMilliseconds: entry.milliseconds)
            request.dialer = entry.name
            _ = await Self.status(client, request)
        }
        var (a, b, c) = (DialCounts(), DialCounts(), DialCounts())
        (a.attempted, a.established, a.closed) = (1, 1, 1)
        (b.attempted, b.failed) = (1, [.refused: 1, .unknown: 1])
        (c.attempted, c.failed) = (1, [.resolution: 1])
        #expect(client.dialCounts == ["a": a, "b": b, "c": c])
        client.stop(graceMilliseconds: 0)
        server.stop()
    }
}
