import AMNet
import AMTesting
import Testing

/// Request targets with non-ASCII characters.
@Suite(.exclusive) struct ServerTargetTests {
    @Test func `non-ASCII letters in a target are escaped, in any pieces`() throws {
        let server = try ServerUnderTest(ServerUnderTest.echo)
        let head = "GET /a?filter=team=\"müller\" HTTP/1.1\r\nHost: h\r\nX-Name: müller\r\n\r\n"
        let request = Array(head.utf8)
        let client = try RawClient(server.port)
        var wrong: [Int] = []
        for cut in 1..<request.count {
            client.send(request[..<cut])
            client.send(request[cut...])
            if client.response()?.body != "GET /a?filter=team=\"m%C3%BCller\" " { wrong.append(cut) }
        }
        #expect(wrong == [])
    }

    @Test func `a body is not changed`() throws {
        let server = try ServerUnderTest(ServerUnderTest.echo)
        let body = Array("GET /ü HTTP/1.1\r\n\r\n€".utf8)
        let client = try RawClient(server.port)
        for path in ["/plain", "/ü"] {
            let head = "POST \(path) HTTP/1.1\r\nHost: h\r\nContent-Length: \(body.count)\r\n\r\n"
            client.send(Array(head.utf8))
            for byte in body { client.send([byte]) }
            let target = path == "/plain" ? path : "/%C3%BC"
            #expect(client.response()?.body == "POST \(target) " + String(decoding: body, as: UTF8.self))
        }
    }
}
