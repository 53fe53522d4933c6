import AMHTTPClient
import AMMessages
import AMNet
import AMTesting
import Glibc
import Testing

/// When connections are reused, and how they are counted.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct ClientConnectionTests {
    private let clock = ManualClock()

    /// Sends a request, and lets its timeout expire once the server has it.
    private func timeOut(_ client: HTTPClient, at server: LoopbackServer) async throws -> String {
        let before = server.received.count
        async let status = client.status(of: Self.post(server.url("/late")))
        try await pollWhile { server.received.count == before }
        clock.advance(milliseconds: 10)
        return await status
    }

    private static func post(_ url: String, dialer: String = "a") -> OutgoingRequest {
        var request = OutgoingRequest(method: "POST", url: url, timeoutMilliseconds: 10)
        request.dialer = dialer
        return request
    }

    @Test func `connections of HTTP 1 and mail are not reused after a timeout`() async throws {
        let server = LoopbackServer { $0.connection == 1 && $0.target == "/late" ? .silence : .respond(200) }
        let client = clock.makeClient()
        let found = try await [
            client.status(of: Self.post(server.url())), timeOut(client, at: server),
            client.status(of: Self.post(server.url("/late"))), client.status(of: Self.post(server.url())),
        ]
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

    @Test func `connections are counted by the dialler's name`() async throws {
        let server = LoopbackServer { $0.target == "/late" ? .silence : .respond(200) }
        let free = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        let closed = LoopbackServer.bindToAnyPort(free)
        defer { close(free) }
        let client = clock.makeClient()
        for _ in 0..<2 { _ = await client.status(of: Self.post(server.url())) }
        _ = try await timeOut(client, at: server)
        let others = [
            ("b", "http://127.0.0.1:\(closed)/"), ("c", "http://nope.invalid/"), ("", server.url()),
        ]
        for (name, url) in others { _ = await client.status(of: Self.post(url, dialer: name)) }
        var (a, b, c) = (DialCounts(), DialCounts(), DialCounts())
        (a.attempted, a.established, a.closed) = (1, 1, 1)
        (b.attempted, b.failed) = (1, [.refused: 1, .unknown: 1])
        (c.attempted, c.failed) = (1, [.resolution: 1])
        #expect(client.dialCounts == ["a": a, "b": b, "c": c])
        client.stop(graceMilliseconds: 0)
        server.stop()
    }
}
