import AMMessages
import AMSystem
import AMTesting
import Synchronization
import Testing

@testable import AMNet

/// HTTP/2 to the server, with curl as the client.
@Suite(.exclusive) struct ServerHTTP2Tests {
    private let authority: TestAuthority
    private let settings: ServerTLS

    init() throws {
        authority = try TestAuthority()
        var settings = ServerTLS(
            certificate: authority.bytes("server.pem"), key: authority.bytes("server.key"))
        settings.allowsHTTP2 = true
        self.settings = settings
    }

    private func start(
        _ handler: @escaping HTTPServer.Handler = ServerUnderTest.echo,
        change: (inout HTTPServerConfiguration) -> Void = { _ in }
    ) throws -> ServerUnderTest {
        try ServerUnderTest(
            change: {
                $0.tls = { [settings] in .success(settings) }
                change(&$0)
            }, handler)
    }

    /// Starts curl. Its output has each body, followed by version, status and number of new connections.
    private func curl(_ server: ServerUnderTest, _ path: String, _ options: String..., input: String = "")
        -> () -> String
    {
        let arguments = [
            "curl", "-q", "--no-progress-meter", "--noproxy", "*", "--cacert", authority.path("ca.pem"),
            "-m", "50", "-w", "[%{http_version} %{http_code} %{num_connects}]",
            "https://127.0.0.1:\(server.port)\(path)",
        ]
        let output = BlockingQueue<String>()
        SystemThread.detached { output.put(Command.run(arguments + options, input: input).output) }
        return { withExtendedLifetime(server) { output.take(within: 60_000) ?? "" } }
    }

    @Test func `the client chooses the version, unless the settings exclude HTTP 2`() throws {
        #expect(curl(try start(), "/[1-2]")() == "GET /1 [2 200 1]GET /2 [2 200 0]")
        #expect(curl(try start(), "/", "--http1.1")() == "GET / [1.1 200 1]")
        var (off, old) = (settings, settings)
        off.allowsHTTP2 = false
        old.cipherSuites = ["TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA"]
        for other in [off, old] {
            #expect(curl(try start(change: { $0.tls = { .success(other) } }), "/")() == "GET / [1.1 200 1]")
        }
    }

    @Test func `bodies of any size pass in both directions`() throws {
        let server = try start()
        let body = String(repeating: "0123456789", count: 300_000)
        let echo = curl(server, "/", "--data-binary", "@-", "-H", "Expect: 100-continue", input: body)()
        let isWhole = echo == "POST / \(body)[2 200 1]"
        #expect(isWhole)
        let head = curl(server, "/", "--head")()
        #expect(head.contains("content-length: 7") && head.contains("date: ") && head.hasSuffix("[2 200 1]"))
    }

    @Test(arguments: [24_000, 50_000])
    func `the first request of a connection may have large cookies`(bytes: Int) throws {
        let server = try start { request, responder in
            let count = request.headers["Cookie"]?.utf8.count ?? 0
            responder.respond(HTTPResponse(status: 200, body: .bytes(Array("\(count)".utf8))))
        }
        let cookie = "Cookie: a=" + String(repeating: "x", count: bytes - 2)
        #expect(curl(server, "/[1-2]", "-H", cookie)() == "\(bytes)[2 200 1]\(bytes)[2 200 0]")
    }

    @Test func `a streamed response has no chunks`() throws {
        let pieces = Mutex([[0x62], [], [UInt8](repeating: 0x61, count: 300_000)])
        let server = try start {
            $1.respond(HTTPResponse(status: 200, body: .stream { pieces.withLock { $0.popLast() } }))
        }
        #expect(curl(server, "/")().dropFirst(299_999) == "ab[2 200 1]")
    }

    @Test func `requests of one connection are handled at the same time`() throws {
        let waiting = BlockingQueue<HTTPResponder>()
        let server = try start { waiting.put($1) }
        let output = curl(server, "/[1-20]", "--parallel")
        for responder in (1...20).map({ _ in waiting.take() }) {
            responder?.respond(HTTPResponse(status: 204))
        }
        #expect(output().ranges(of: "[2 204 0]").count == 19)
    }

    @Test func `a request beyond a limit is refused, and its connection stays open`() throws {
        let waiting = BlockingQueue<HTTPResponder>()
        let server = try start({ waiting.put($1) }) {
            ($0.limits.bodyBytes, $0.limits.headFields, $0.limits.responseMilliseconds) = (4, 5, 1)
        }
        #expect(curl(server, "/[1-2]", "-d", "12345")().hasSuffix("[2 413 0]"))
        #expect(curl(server, "/[1-2]", "-H", "a: 1", "-H", "b: 2", "-H", "c: 3")().hasSuffix("[2 431 0]"))
        #expect(curl(server, "/[1-2]")().hasSuffix("[2 503 0]"))
    }

    @Test func `a stop ends live bodies and waits for other responses`() throws {
        /// Responds when the server releases it with the live body.
        final class LastResponse: Sendable {
            let responder: HTTPResponder?
            init(_ responder: HTTPResponder?) { self.responder = responder }
            deinit { responder?.respond(HTTPResponse(status: 201)) }
        }
        let (waiting, wanted) = (BlockingQueue<HTTPResponder>(), BlockingQueue<HTTPBody.Deliver>())
        let server = try start { waiting.put($1) }
        let output = curl(server, "/[1-2]", "--parallel")
        func liveBody(_ last: LastResponse) -> HTTPBody {
            .live { deliver in withExtendedLifetime(last) { wanted.put(deliver) } }
        }
        waiting.take()?.respond(HTTPResponse(status: 200, body: liveBody(LastResponse(waiting.take()))))
        wanted.take()?(Array("event".utf8))
        _ = wanted.take()
        server.server.stop(deadlineMilliseconds: 50_000)
        let text = output()
        #expect(
            ["event", "[2 200", "[2 201"].allSatisfy { text.contains($0) } && !text.contains("curl:"),
            "\(text)")
    }

    @Test func `a client that is no longer allowed loses its connection`() throws {
        var first = settings
        (first.clientAuth, first.clientCA) = (.requireAndVerifyClientCert, authority.bytes("ca.pem"))
        let current = Mutex(first)
        let server = try start({ request, responder in
            current.withLock { $0.allowedSANs = ["other.example"] }
            ServerUnderTest.echo(request, responder)
        }) { $0.tls = { .success(current.withLock { $0 }) } }
        let (certificate, key) = (authority.path("client.pem"), authority.path("client.key"))
        let output = curl(server, "/[1-3]", "--cert", certificate, "--key", key, "--silent")()
        #expect(output.contains("GET /1 [2 200 1]") && output.ranges(of: "GET").count == 1, "\(output)")
    }

    /// curl always sends `:authority`, so the frames are written here.
    @Test(arguments: [
        ([("host", "a.test")], "a.test"), ([(":authority", "b.test")], "b.test"),
        ([(":authority", "c.test"), ("host", "c.test")], "c.test"), ([], ""),
    ])
    func `a request may name its host in either field, or in none`(
        fields: [(String, String)], host: String
    ) throws {
        func frame(type: UInt8, flags: UInt8, stream: UInt8, _ payload: [UInt8]) -> [UInt8] {
            [0, 0, UInt8(payload.count), type, flags, 0, 0, 0, stream] + payload
        }
        func text(_ value: String) -> [UInt8] { [UInt8(value.utf8.count)] + Array(value.utf8) }
        func block(_ fields: [(String, String)]) -> [UInt8] { fields.flatMap { [0] + text($0) + text($1) } }
        let seen = BlockingQueue<String>()
        let server = try start { request, responder in
            let body = String(decoding: request.body, as: UTF8.self)
            seen.put("\(request.headers["Host"] ?? "none") \(body)")
            responder.respond(HTTPResponse(status: 204))
        }
        let head = block([(":method", "POST"), (":scheme", "https"), (":path", "/")] + fields)
        let parts = [
            Array("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".utf8), frame(type: 4, flags: 0, stream: 0, []),
            frame(type: 1, flags: 4, stream: 1, head),
            frame(type: 0, flags: 0, stream: 1, Array("alerts".utf8)),
            frame(type: 1, flags: 5, stream: 1, block([("x-trailer", "1")])),
        ]
        let client = ["openssl", "s_client", "-quiet", "-alpn", "h2", "-connect", "127.0.0.1:\(server.port)"]
        SystemThread.detached {
            _ = Command.run(["timeout", "50"] + client, bytes: parts.flatMap { $0 })
            seen.put("disconnected")
        }
        #expect(seen.take() == "\(host) alerts")
        server.server.stop(deadlineMilliseconds: 0)
        #expect(seen.take() == "disconnected")
    }

    @Test func `an idle connection is closed at its limit`() throws {
        let server = try start(change: {
            ($0.limits.idleMilliseconds, $0.limits.headMilliseconds) = (50, 100_000)
        })
        let preface = Array("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".utf8) + [0, 0, 0, 4, 0, 0, 0, 0, 0]
        let client = ["openssl", "s_client", "-quiet", "-alpn", "h2", "-connect", "127.0.0.1:\(server.port)"]
        let timedOut = Command.run(["timeout", "50"] + client, bytes: preface).status == 124 << 8
        #expect(!timedOut && server.server.counts.acceptedConnections == 1)
    }

    @Test(arguments: ["", "GET / HTTP/1.1\r\nHost: example\r\n\r\n"])
    func `a client that chooses HTTP 2 and does not speak it is disconnected`(input: String) throws {
        let server = try start(change: { $0.limits.headMilliseconds = input.isEmpty ? 300 : 100_000 })
        let client = ["openssl", "s_client", "-quiet", "-alpn", "h2", "-connect", "127.0.0.1:\(server.port)"]
        let timedOut = Command.run(["timeout", "50"] + client, input: input).status == 124 << 8
        #expect(!timedOut && server.server.counts.acceptedConnections == 1)
    }
}
