import AMMessages
import AMNet
import AMTesting
import Testing

/// Requests in forms that Go's server accepts, and the ones among them that could hide another request.
@Suite(.exclusive) struct ServerLineEndTests {
    private static let next = "GET /next HTTP/1.1\r\nHost: h\r\n\r\n"

    /// Responds with the target, the header `X` and the body.
    private static let echo: HTTPServer.Handler = { request, responder in
        let text = "\(request.target) [\(request.headers["X"] ?? "")] "
        responder.respond(HTTPResponse(status: 200, body: .bytes(Array(text.utf8) + request.body)))
    }

    private static let served: [(request: String, echo: String)] = [
        ("GET /a HTTP/1.1\nHost: h\nX: 1\n\n", "/a [1] "),
        ("\n\r\nPOST /a HTTP/1.1\nHost: h\nContent-Length: 5\n\na\n\n b", "/a [] a\n\n b"),
        ("GET /a HTTP/1.1\r\nX: 1\r\n \t2\r\n \r\n\t3\r\nHost: h\r\n\r\n", "/a [1 2 3] "),
        ("POST /a HTTP/1.1\r\nHost: h\r\nContent-Length: 1\r\nX: 1\n\t2\n\t3\r\n\r\nb", "/a [1 2 3] b"),
        ("POST /a HTTP/1.1\r\nHost: h\r\nContent-Length: 1\r\ncontent-length:1 \r\n\r\nb", "/a [] b"),
        (
            "POST /ü HTTP/1.1\nHost: h\nTransfer-Encoding: chunked\n\n5\r\n\n\n ab\r\n0\r\nT: u\r\n\r\n",
            "/%C3%BC [] \n\n ab"
        ),
    ]

    @Test(arguments: served.indices)
    func `a request is served as by Go, in any pieces and right behind another one`(_ index: Int) throws {
        let server = try ServerUnderTest(Self.echo)
        let client = try RawClient(server.port)
        let (request, echo) = Self.served[index]
        let bytes = Array((request + request).utf8)
        var wrong: [Int] = []
        for cut in 0..<bytes.count {
            client.send(bytes[..<cut])
            client.send(bytes[cut...])
            if [client.response()?.body, client.response()?.body] != [echo, echo] { wrong.append(cut) }
        }
        #expect(wrong == [])
    }

    @Test(arguments: [
        "GET /a HTTP/1.1\r\nHost: h\r\n\n", "GET /a HTTP/1.1\r\nHost: h\n\r\n",
        "POST /a HTTP/1.1\r\nHost: h\r\nY: 1\nContent-Length: 0\r\n\r\n",
        "POST /a HTTP/1.1\r\nHost: h\r\nY: 1\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
        "GET /a HTTP/1.0\r\nConnection: keep-alive\n\n",
    ]) func `a request with both kinds of line ends is the last of its connection`(_ request: String) throws {
        let server = try ServerUnderTest(Self.echo)
        let client = try RawClient(server.port)
        client.send(request + Self.next)
        #expect(client.response()?.body == "/a [] ")
        #expect(client.readToEnd() == "")
    }

    @Test(arguments: [
        ("Content-Length:\r\n 0\r\n\r\n", "folded Content-Length or Transfer-Encoding"),
        ("Transfer-Encoding:\n\tchunked\r\n\r\n0\r\n\r\n", "folded Content-Length or Transfer-Encoding"),
        ("X: 1\r\n Content-Length: 31\r\n\r\n", "folded Content-Length or Transfer-Encoding"),
        ("X: 1\rContent-Length: 31\r\n\r\n", "CR without LF in the header section"),
        ("Content-Length: 0\r\nContent-Length: 00\r\n\r\n", "different Content-Length headers"),
        ("Content-Length : 31\r\n\r\n", "invalid header name or value"),
        ("Transfer-Encoding: chunked\nContent-Length: 0\n\n", "both Content-Length and Transfer-Encoding"),
        ("Transfer-Encoding: chunked\r\n\r\n1;a\nb\r\n0\r\n\r\n", ""),
        ("Transfer-Encoding: chunked\r\n\r\n0\r\n\n", ""),
    ]) func `a request whose end is in doubt is refused, with all that follows`(rest: String, cause: String)
        throws
    {
        let server = try ServerUnderTest(Self.echo)
        let client = try RawClient(server.port)
        client.send("POST /a HTTP/1.1\r\nHost: h\r\n" + rest + Self.next)
        let body = client.response()?.body ?? ""
        #expect(body.hasPrefix("400 Bad Request: " + cause), "\(body)")
        #expect(client.readToEnd() == "")
    }
}
