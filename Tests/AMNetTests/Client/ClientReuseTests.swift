import AMBytes
import AMHTTPClient
import AMMessages
import AMTesting
import Glibc
import Synchronization
import Testing

/// What earlier requests leave behind must not affect later ones. `test_caches.py` has the cases over TLS.
@Suite(.exclusive, .timeLimit(.minutes(1))) final class ClientReuseTests {
    /// More than libcurl tries before it gives up.
    private static let burstSize = 12

    private let client = HTTPClient()

    deinit { client.stop(graceMilliseconds: 0) }

    private static func post(_ url: String, bytes: Int = 2) -> OutgoingRequest {
        OutgoingRequest(
            method: "POST", url: url, body: [UInt8](repeating: 0x61, count: bytes),
            timeoutMilliseconds: 50_000)
    }

    /// The status, or the cause of the failure.
    private func result(_ request: OutgoingRequest) async -> String {
        do throws(TransportFailure) {
            return "\(try await client.send(request).status)"
        } catch {
            return error.cause
        }
    }

    /// Starts a server, and leaves the client with `burstSize` idle connections to it.
    /// - Parameter reply: The reply to later requests, given whether they came on one of these connections.
    private func serverAfterBurst(
        _ reply: @escaping @Sendable (_ isReused: Bool) -> LoopbackServer.Reply
    ) async -> LoopbackServer {
        let (arrived, released) = (BlockingQueue<Int>(), BlockingQueue<Int>())
        let server = LoopbackServer { request in
            guard request.target == "/burst" else { return reply(request.connection <= Self.burstSize) }
            arrived.put(request.connection)
            _ = released.take()
            return .respond(200)
        }
        LoopbackServer.thread {
            for connection in (0..<Self.burstSize).compactMap({ _ in arrived.take() }) {
                released.put(connection)
            }
        }
        await withTaskGroup { [client] group in
            for _ in 0..<Self.burstSize {
                group.addTask { _ = try? await client.send(Self.post(server.url("/burst"))) }
            }
        }
        #expect(server.connections == Self.burstSize)
        return server
    }

    /// For each request after the burst, whether it came on a connection of the burst.
    private static func reuses(at server: LoopbackServer) -> [Bool] {
        server.received.dropFirst(burstSize).map { $0.connection <= burstSize }
    }

    @Test(arguments: [LoopbackServer.Reply.hangUp, .reset])
    func `a request that loses a reused connection is repeated on a new one`(
        closing: LoopbackServer.Reply
    ) async {
        let server = await serverAfterBurst { $0 ? closing : .respond(200) }
        defer { server.stop() }
        #expect(await result(Self.post(server.url())) == "200")
        #expect(Self.reuses(at: server) == [true, false])
    }

    @Test func `a request is repeated if its connection breaks while a large body is written`() async {
        let server = await serverAfterBurst { _ in .respond(200) }
        defer { server.stop() }
        server.resetOpenConnectionsOnUse()
        #expect(await result(Self.post(server.url(), bytes: 1_000_000)) == "200")
        #expect(Self.reuses(at: server) == [false])
    }

    @Test func `a server that hangs up on a request gets only one repeat`() async {
        let server = await serverAfterBurst { _ in .hangUp }
        defer { server.stop() }
        #expect(await result(Self.post(server.url())) == "EOF")
        #expect(Self.reuses(at: server) == [true, false])
    }

    @Test func `a request that fails on a new connection is not repeated`() async {
        let server = LoopbackServer { _ in .hangUp }
        defer { server.stop() }
        #expect(await result(Self.post(server.url())) == "EOF")
        #expect(server.received.count == 1)
    }

    @Test(arguments: ["HTTP/1.1 100 Continue\r\n\r\n", "HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nok"])
    func `a request is not repeated after a part of its response`(part: String) async {
        let server = await serverAfterBurst { _ in .bytes(part) }
        defer { server.stop() }
        _ = await result(Self.post(server.url()))
        #expect(Self.reuses(at: server) == [true])
    }

    @Test(arguments: ["", "HTTP/1.1 408 Request Timeout\r\nContent-Length: 0\r\nConnection: close\r\n\r\n"])
    func `no request is sent on a connection that the server has closed`(farewell: String) async {
        let server = await serverAfterBurst { _ in .respond(200) }
        let other = LoopbackServer { _ in .respond(200) }
        defer { for one in [server, other] { one.stop() } }
        server.endOutput(after: farewell)
        // The client sees the hang-ups while it waits for this response.
        #expect(await result(Self.post(other.url())) == "200")
        #expect(await result(Self.post(server.url())) == "200")
        #expect(Self.reuses(at: server) == [false])
    }

    @Test(arguments: ["{}", "\r\n", "HTTP/1.1 408 Request Timeout\r\nContent-Length: 0\r\n\r\n"])
    func `no request is sent on a connection that received data while it was idle`(data: String) async {
        let server = await serverAfterBurst { _ in .respond(200) }
        let other = LoopbackServer { _ in .respond(200) }
        defer { for one in [server, other] { one.stop() } }
        server.sendUnasked(data)
        // The client sees the data while it waits for this response.
        #expect(await result(Self.post(other.url())) == "200")
        #expect(await result(Self.post(server.url())) == "200")
        #expect(Self.reuses(at: server) == [false])
    }

    @Test func `an error does not have the cause of an earlier one`() async {
        let server = LoopbackServer { _ in .hangUp }
        let unused = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        defer {
            server.stop()
            close(unused)
        }
        let refused = await result(Self.post("http://127.0.0.1:\(LoopbackServer.bindToAnyPort(unused))/"))
        #expect(refused.hasSuffix("connection refused"))
        #expect(await result(Self.post(server.url())) == "EOF")
    }

    @Test func `cookies and challenges do not change the next request`() async {
        let fields = [("Set-Cookie", "session=1"), ("WWW-Authenticate", #"Digest realm="r", nonce="n""#)]
        let server = LoopbackServer { _ in .respond(401, fields) }
        defer { server.stop() }
        var request = Self.post(server.url())
        request.options.authorization = .basic(username: .inline("user"), password: .inline("secret"))
        for _ in 0..<2 { #expect(await result(request) == "401") }
        let sent = server.received.map { $0.headers.all.map { "\($0.name): \($0.value)" } }
        #expect(sent.count == 2)
        #expect(sent.first == sent.last)
    }
}
