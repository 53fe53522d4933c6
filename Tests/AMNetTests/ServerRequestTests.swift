import AMMessages
import AMNet
import AMTesting
import Synchronization
import Testing

/// How requests are parsed and responses written.
@Suite(.exclusive) struct ServerRequestTests {
    @Test func `a response has the server's own fields once, and no injected ones`() throws {
        let server = try ServerUnderTest { _, responder in
            let fields = HTTPFields([
                .init("X-Two\r\nX-Forged", "no"), .init("X-One", "a\r\nX-Forged: yes"),
                .init("Content-Length", "77"), .init("Date", "never"), .init("Connection", "upgrade"),
            ])
            responder.respond(HTTPResponse(status: 201, headers: fields, body: .bytes(Array("hello".utf8))))
        }
        let client = try RawClient(server.port)
        client.send("GET / HTTP/1.1\r\nHost: h\r\n\r\n")
        var response = try #require(client.response())
        let date = response.fields.removeValue(forKey: "date") ?? ""
        let expected = RawClient.Response(
            line: "HTTP/1.1 201 Created",
            fields: ["x-one": "a  X-Forged: yes", "content-length": "5"], body: "hello")
        #expect(response == expected)
        #expect(date.hasSuffix(" GMT") && date.utf8.count == 29)
    }

    @Test func `a request may arrive in any pieces`() throws {
        let server = try ServerUnderTest(ServerUnderTest.echo)
        let request = Array("POST /a?b=c HTTP/1.1\r\nHost: h\r\nContent-Length: 5\r\n\r\nhello".utf8)
        let client = try RawClient(server.port)
        var wrong: [Int] = []
        for cut in 1..<request.count {
            client.send(request[..<cut])
            client.send(request[cut...])
            if client.response()?.body != "POST /a?b=c hello" { wrong.append(cut) }
        }
        for byte in request { client.send([byte]) }
        if client.response()?.body != "POST /a?b=c hello" { wrong.append(0) }
        #expect(wrong == [])
    }

    @Test func `a chunked body may arrive in any pieces`() throws {
        let server = try ServerUnderTest(ServerUnderTest.echo)
        let head = "POST / HTTP/1.1\r\nHost: h\r\nTransfer-Encoding: chunked\r\n\r\n"
        let request = Array("\(head)3;x=y\r\nabc\r\nA\r\n0123456789\r\n0\r\nTrailer: t\r\n\r\n".utf8)
        let client = try RawClient(server.port)
        var wrong: [Int] = []
        for cut in 1..<request.count {
            client.send(request[..<cut])
            client.send(request[cut...])
            if client.response()?.body != "POST / abc0123456789" { wrong.append(cut) }
        }
        #expect(wrong == [])
    }

    @Test func `responses keep the order of pipelined requests`() throws {
        let waiting = BlockingQueue<(String, HTTPResponder)>()
        let server = try ServerUnderTest { waiting.put(($0.target, $1)) }
        let client = try RawClient(server.port)
        client.send((0..<8).map { "GET /\($0) HTTP/1.1\r\nHost: h\r\n\r\n" }.joined())
        var responders = (0..<8).compactMap { _ in waiting.take() }
        #expect(responders.map(\.0) == (0..<8).map { "/\($0)" })
        responders.swapAt(0, 5)
        for (target, responder) in responders.reversed() {
            responder.respond(HTTPResponse(status: 200, body: .bytes(Array(target.utf8))))
        }
        let bodies = (0..<8).map { _ in client.response()?.body }
        #expect(bodies == (0..<8).map { "/\($0)" })
    }

    @Test func `the number of pipelined requests in progress is limited`() throws {
        let waiting = BlockingQueue<(String, HTTPResponder)>()
        let begun = Mutex(0)
        let open = Mutex((now: 0, most: 0))
        let server = try ServerUnderTest(change: { $0.limits.pipelined = 3 }) { request, responder in
            begun.withLock { $0 += 1 }
            open.withLock { $0 = ($0.now + 1, max($0.most, $0.now + 1)) }
            waiting.put((request.target, responder))
        }
        let client = try RawClient(server.port)
        client.send((0..<50).map { "GET /\($0) HTTP/1.1\r\nHost: h\r\n\r\n" }.joined())
        var bodies: [String?] = []
        for _ in 0..<50 {
            let (target, responder) = try #require(waiting.take())
            open.withLock { $0.now -= 1 }
            responder.respond(HTTPResponse(status: 200, body: .bytes(Array(target.utf8))))
            bodies.append(client.response()?.body)
        }
        #expect(bodies == (0..<50).map { "/\($0)" })
        #expect(open.withLock(\.most) == 3)
    }

    @Test func `a responder that is dropped sends 500, and only the first response counts`() throws {
        let server = try ServerUnderTest { request, responder in
            guard request.target == "/twice" else { return }
            responder.respond(HTTPResponse(status: 200))
            responder.respond(HTTPResponse(status: 404))
        }
        let client = try RawClient(server.port)
        client.send("GET /never HTTP/1.1\r\nHost: h\r\n\r\nGET /twice HTTP/1.1\r\nHost: h\r\n\r\n")
        let lines = [client.response()?.line, client.response()?.line]
        #expect(lines == ["HTTP/1.1 500 Internal Server Error", "HTTP/1.1 200 OK"])
    }

    @Test func `100 Continue is sent if the client expects it, after earlier responses`() throws {
        let server = try ServerUnderTest(ServerUnderTest.echo)
        let client = try RawClient(server.port)
        client.send(
            "GET /1 HTTP/1.1\r\nHost: h\r\n\r\n"
                + "POST /2 HTTP/1.1\r\nHost: h\r\nExpect: 100-Continue\r\nContent-Length: 3\r\n\r\n")
        let first = client.response()?.body
        let interim = client.response()?.line
        client.send("abc")
        #expect(
            [first, interim, client.response()?.body] == ["GET /1 ", "HTTP/1.1 100 Continue", "POST /2 abc"])
    }

    @Test func `bodiless responses have no length, and HEAD has only the length`() throws {
        let server = try ServerUnderTest { request, responder in
            let body = HTTPBody.bytes(request.target == "/empty" ? [] : Array("text".utf8))
            responder.respond(HTTPResponse(status: Int(request.target.dropFirst()) ?? 200, body: body))
        }
        let client = try RawClient(server.port)
        var lengths: [String?] = []
        for request in ["GET /204", "GET /304", "HEAD /200", "HEAD /empty", "GET /empty", "GET /200"] {
            client.send("\(request) HTTP/1.1\r\nHost: h\r\n\r\n")
            lengths.append(client.response(isHead: request.hasPrefix("HEAD"))?.fields["content-length"])
        }
        #expect(lengths == [nil, nil, "4", nil, "0", "4"])
        #expect(client.unread.isEmpty)
    }

    @Test(arguments: [
        ("GET / HTTP/1.1\r\nHost: h\r\n\r\n", "HTTP/1.1 200 OK", nil, true),
        ("GET / HTTP/1.1\r\nHost: h\r\nConnection: close\r\n\r\n", "HTTP/1.1 200 OK", "close", false),
        ("GET / HTTP/1.0\r\n\r\n", "HTTP/1.0 200 OK", nil, false),
        ("GET / HTTP/1.0\r\nConnection: keep-alive\r\n\r\n", "HTTP/1.0 200 OK", "keep-alive", true),
        (
            "GET / HTTP/1.1\r\nHost: h\r\nConnection: upgrade\r\nUpgrade: h2c\r\n\r\n", "HTTP/1.1 200 OK",
            "close", false
        ),
    ]) func `the version and the Connection field decide whether a connection is kept`(
        request: String, line: String, field: String?, stays: Bool
    ) throws {
        let server = try ServerUnderTest(ServerUnderTest.echo)
        let client = try RawClient(server.port)
        client.send(request)
        let response = client.response()
        client.send("GET /again HTTP/1.1\r\nHost: h\r\n\r\n")
        let again = client.response()?.body
        #expect(response?.line == line && response?.fields["connection"] == field)
        #expect(again == (stays ? "GET /again " : nil))
    }

    @Test func `a target that is a complete URL is reduced to its path`() throws {
        let server = try ServerUnderTest(ServerUnderTest.echo)
        let client = try RawClient(server.port)
        var bodies: [String?] = []
        for target in ["http://h:1/a?b", "HTTP://h", "https://h?q", "*", "/http://x"] {
            client.send("OPTIONS \(target) HTTP/1.1\r\nHost: h\r\n\r\n")
            bodies.append(client.response()?.body)
        }
        #expect(bodies == ["/a?b", "/", "/?q", "*", "/http://x"].map { "OPTIONS \($0) " })
    }

    @Test func `several event loops serve many connections, and the counts include all`() throws {
        let server = try ServerUnderTest(change: { $0.loops = 3 }, ServerUnderTest.echo)
        let clients = try (0..<60).map { _ in try RawClient(server.port) }
        for round in 0..<5 {
            for (number, client) in clients.enumerated() {
                client.send("GET /\(round)/\(number) HTTP/1.1\r\nHost: h\r\n\r\n")
            }
            let bodies = clients.map { $0.response()?.body }
            #expect(bodies == (0..<60).map { "GET /\(round)/\($0) " })
        }
        #expect(server.server.counts.openConnections == 60)
    }

    @Test func `a client that closes its sending side still gets its responses`() throws {
        let waiting = BlockingQueue<HTTPResponder>()
        let server = try ServerUnderTest { waiting.put($1) }
        let client = try RawClient(server.port)
        client.send("GET /1 HTTP/1.1\r\nHost: h\r\n\r\nGET /2 HTTP/1.1\r\nHost: h\r\n\r\nGET /half HT")
        client.finish()
        let responders = (0..<2).compactMap { _ in waiting.take() }
        for responder in responders { responder.respond(HTTPResponse(status: 204)) }
        let text = try #require(client.readToEnd())
        #expect(text.components("HTTP/1.1 204 No Content") == 2)
    }
}

extension String {
    /// How often a string occurs.
    fileprivate func components(_ text: String) -> Int {
        split(separator: text, omittingEmptySubsequences: false).count - 1
    }
}
