import AMMessages
import AMNet
import AMTesting
import Glibc
import Synchronization
import Testing

/// Streamed responses and large ones.
@Suite(.exclusive) struct ServerStreamTests {
    /// A stream that counts the pieces it has produced and reports the number when it is released.
    private final class Source: Sendable {
        let produced = Mutex(0)
        let count: Int
        let size: Int
        let released: BlockingQueue<Int>

        init(count: Int, size: Int, released: BlockingQueue<Int> = BlockingQueue()) {
            self.count = count
            self.size = size
            self.released = released
        }

        deinit { released.put(produced.withLock { $0 }) }

        func next() -> [UInt8]? {
            let number = produced.withLock { produced -> Int in
                produced += 1
                return produced
            }
            return number > count ? nil : [UInt8](repeating: 0x61 + UInt8(number % 26), count: size)
        }

        func respond(to responder: HTTPResponder) {
            responder.respond(HTTPResponse(status: 200, body: .stream { self.next() }))
        }
    }

    @Test func `a stream is sent in chunks between other responses, and empty pieces do not end it`()
        throws
    {
        let server = try ServerUnderTest { request, responder in
            guard request.target == "/stream" else { return ServerUnderTest.echo(request, responder) }
            let pieces = Mutex(["ab", "", "", "cd", ""])
            responder.respond(
                HTTPResponse(
                    status: 200,
                    body: .stream { pieces.withLock { $0.isEmpty ? nil : Array($0.removeFirst().utf8) } }))
        }
        let client = try RawClient(server.port)
        let get = { (target: String) in "GET \(target) HTTP/1.1\r\nHost: h\r\n\r\n" }
        client.send(get("/1") + get("/stream") + get("/2") + get("/stream"))
        let responses = (0..<4).map { _ in client.response() }
        #expect(responses.map { $0?.body } == ["GET /1 ", "abcd", "GET /2 ", "abcd"])
        #expect(
            responses[1]?.fields["transfer-encoding"] == "chunked"
                && responses[1]?.fields["content-length"] == nil)
    }

    @Test func `a stream to an HTTP 1.0 client ends with the connection, and HEAD produces no piece`() throws
    {
        let server = try ServerUnderTest { _, responder in Source(count: 3, size: 2).respond(to: responder) }
        let old = try RawClient(server.port)
        old.send("GET / HTTP/1.0\r\nConnection: keep-alive\r\n\r\n")
        #expect(try #require(old.readToEnd()).hasSuffix("\r\n\r\nbbccdd"))
        let head = try RawClient(server.port)
        head.send("HEAD / HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n")
        let text = try #require(head.readToEnd())
        #expect(text.hasSuffix("\r\n\r\n") && !text.contains("chunked") && !text.contains("Content-Length"))
    }

    @Test func `a stream pauses while the client does not read`() throws {
        let source = Source(count: 400, size: 65_536)
        let server = try ServerUnderTest { _, responder in source.respond(to: responder) }
        let client = try RawClient(server.port, receiveBuffer: 65_536)
        client.send("GET / HTTP/1.1\r\nHost: h\r\n\r\n")
        // The kernel buffers a few megabytes on both sides; the complete response has 26.
        var farthestAhead = 0
        while client.unread.count < 400 * 65_536, client.receive() {
            farthestAhead = max(farthestAhead, source.produced.withLock { $0 } * 65_536 - client.unread.count)
        }
        #expect(farthestAhead < 16 << 20 && client.response()?.body.utf8.count == 400 * 65_536)
    }

    @Test func `a stream is released when the client disconnects`() throws {
        let released = BlockingQueue<Int>()
        let server = try ServerUnderTest { _, responder in
            Source(count: 1_000_000, size: 65_536, released: released).respond(to: responder)
        }
        var client: RawClient? = try RawClient(server.port)
        client?.send("GET / HTTP/1.1\r\nHost: h\r\n\r\n")
        #expect(client?.receive() == true)
        client = nil
        let produced = try #require(released.take())
        #expect(produced < 1_000_000)
    }

    @Test func `a client that does not read is cut, and the stream is released`() throws {
        let released = BlockingQueue<Int>()
        let server = try ServerUnderTest(change: { $0.limits.stallMilliseconds = 100 }) { _, responder in
            Source(count: 1_000_000, size: 65_536, released: released).respond(to: responder)
        }
        let client = try RawClient(server.port, receiveBuffer: 65_536)
        client.send("GET / HTTP/1.1\r\nHost: h\r\n\r\n")
        let produced = try #require(released.take())
        #expect(produced < 1_000_000)
        #expect(client.descriptor >= 0)
    }

    @Test func `a slow stream does not count as a slow client`() throws {
        let go = BlockingQueue<Bool>()
        let server = try ServerUnderTest(change: { $0.limits.stallMilliseconds = 30 }) { _, responder in
            let pieces = Mutex(["x", "y"])
            let body = HTTPBody.stream {
                _ = go.take()
                return pieces.withLock { $0.isEmpty ? nil : Array($0.removeFirst().utf8) }
            }
            responder.respond(HTTPResponse(status: 200, body: body))
        }
        let client = try RawClient(server.port)
        client.send("GET / HTTP/1.1\r\nHost: h\r\n\r\n")
        #expect(client.receive())
        for _ in 0..<3 {
            // The pause is several times the time limit for clients.
            _ = client.receive(milliseconds: 100)
            go.put(true)
        }
        #expect(client.response()?.body == "xy")
    }

    @Test func `large requests and responses arrive complete`() throws {
        let server = try ServerUnderTest { request, responder in
            responder.respond(HTTPResponse(status: 200, body: .bytes(request.body)))
        }
        let client = try RawClient(server.port)
        let pattern = String(decoding: UInt8(0x20)..<0x7A, as: UTF8.self)
        let body = Array(String(repeating: pattern, count: 100_000).utf8)
        let sender = Mutex(false)
        client.send("POST / HTTP/1.1\r\nHost: h\r\nContent-Length: \(body.count)\r\n\r\n")
        sender.withLock { $0 = client.send(body) }
        let response = client.response()
        #expect(response?.body == String(decoding: body, as: UTF8.self))
        #expect(sender.withLock { $0 } && server.server.counts.heldBodyBytes == 0)
    }
}
