import AMBytes
import AMMessages
import AMSystem
import AMTesting
import AMText
import Glibc
import Synchronization
import Testing

@testable import AMHTTPClient
@testable import AMNet

/// Services, files and names that hang concern only those who need them.
@Suite(.exclusive, .timeLimit(.minutes(1))) struct ClientIsolationTests {
    private let directory = TestDirectory()

    private func pipe() -> String {
        let path = directory.path + "/pipe"
        mkfifo(path, 0o600)
        return path
    }

    private static func post(_ url: String, of owner: String) -> OutgoingRequest {
        var request = OutgoingRequest(method: "POST", url: url, body: [1], timeoutMilliseconds: 50_000)
        request.owner = owner
        return request
    }

    @Test func `the requests of one owner hang at a host, and those of another pass`() async throws {
        let server = LoopbackServer { $0.target == "/tickets" ? .silence : .respond(200) }
        let client = HTTPClient()
        for _ in 0..<100 { client.send(Self.post(server.url("/tickets"), of: "tickets")) { _ in } }
        let response = try await client.send(Self.post(server.url("/pager"), of: "pager"))
        #expect(response.status == 200)
        client.stop(graceMilliseconds: 0)
        server.stop()
    }

    @Test func `a new request takes the place of one that hangs`() async throws {
        let server = LoopbackServer { $0.target == "/lost" ? .silence : .respond(200) }
        var limits = ClientLimits()
        (limits.total, limits.hungAfter) = (1, .milliseconds(1))
        let client = HTTPClient(limits: limits)
        let lost = Task { try await client.send(Self.post(server.url("/lost"), of: "pager")) }
        try await pollWhile { server.received.isEmpty }
        #expect(try await client.send(Self.post(server.url(), of: "pager")).status == 200)
        let failure = await #expect(throws: TransportFailure.self) { try await lost.value }
        #expect(failure?.kind == .connection)
        client.stop(graceMilliseconds: 0)
        server.stop()
    }

    @Test func `a handshake that hangs is given up before its request's time is over`() async {
        let listener = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
        defer { close(listener) }
        let port = LoopbackServer.bindToAnyPort(listener)
        listen(listener, 1)
        var limits = ClientLimits()
        (limits.handshakeMilliseconds, limits.connectSeconds) = (1, 3_600)
        let client = HTTPClient(limits: limits)
        var request = Self.post("https://127.0.0.1:\(port)/", of: "pager")
        request.options.tls.insecureSkipVerify = true
        let failure = await #expect(throws: TransportFailure.self) { try await client.send(request) }
        #expect(failure?.cause == "net/http: TLS handshake timeout")
        client.stop(graceMilliseconds: 0)
    }

    @Test func `the time for a handshake does not run while an HTTPS proxy is asked to connect`() async throws
    {
        let identity = OpenSSLServer.identity(in: directory, "proxy", names: "IP:127.0.0.1")
        let proxy = try #require(OpenSSLServer(identity, mode: "-no_ticket", isTalking: true))
        defer { proxy.stop() }
        var request = Self.post("https://127.0.0.1:\(proxy.port)/", of: "pager")
        request.options.tls.insecureSkipVerify = true
        request.options.proxy = .url("https://127.0.0.1:\(proxy.port)", noProxy: "")
        var limits = ClientLimits()
        (limits.handshakeMilliseconds, request.timeoutMilliseconds) = (10, 20)
        let clock = ManualClock()
        let client = clock.makeClient(limits: limits)
        defer { client.stop(graceMilliseconds: 0) }
        let outcomes = BlockingQueue<HTTPClient.Outcome>()
        client.send(request) { outcomes.put($0) }
        var printed = HTTP2LoopbackServer.Bytes(proxy.output)
        let hasConnect = printed.skip(behind: Array("CONNECT 127.0.0.1".utf8))
        try #require(hasConnect)
        for _ in 0..<2 {
            clock.advance(milliseconds: 10)
            await client.catchUp()
        }
        let failure = #expect(throws: TransportFailure.self) { try outcomes.take(within: 0)?.get() }
        #expect(failure?.cause == "context deadline exceeded")
    }

    @Test func `an option that libcurl refuses fails its request by name, and no other`() async throws {
        let server = LoopbackServer { _ in .respond(200) }
        let client = HTTPClient()
        let usual = Self.post(server.url(), of: "pager")
        var refused = usual
        // libcurl rejects strings of over 8 MB.
        refused.options.unixSocket = String(repeating: "a", count: 8_000_001)
        let failure = await #expect(throws: TransportFailure.self) { try await client.send(refused) }
        #expect(failure?.cause.hasPrefix("\(CurlLibrary.name) refuses the option UNIX_SOCKET_PATH: ") == true)
        #expect(try await client.send(usual).status == 200)
        #expect(server.received.count == 1)
        client.stop(graceMilliseconds: 0)
        server.stop()
    }

    private static let uses: [@Sendable (inout HTTPClientOptions, String) -> Void] = [
        { $0.authorization = .basic(username: .file($1), password: nil) },
        { $0.authorization = .basic(username: .inline("me"), password: .file($1)) },
        { $0.authorization = .credentials(type: "Bearer", .file($1)) },
        { $0.headers = [HTTPHeaderSetting(name: "X-Key", values: [.file($1)])] },
        { $0.proxyConnectHeaders = [HTTPHeaderSetting(name: "X-Key", values: [.file($1)])] },
        { $0.tls.ca = .file($1) },
        { ($0.tls.certificate, $0.tls.key) = (.inline(""), .file($1)) },
    ]

    @Test(arguments: uses.indices)
    func `a file that hangs fails its request by name, and no other`(_ index: Int) async throws {
        let server = LoopbackServer { _ in .respond(200) }
        var limits = ClientLimits()
        limits.fileMilliseconds = 3_600_000
        let client = HTTPClient(limits: limits)
        let path = pipe()
        var request = Self.post(server.url(), of: "files")
        Self.uses[index](&request.options, path)
        let hasEnded = Mutex(false)
        client.send(request) { _ in hasEnded.withLock { $0 = true } }
        #expect(try await client.send(Self.post(server.url(), of: "pager")).status == 200)
        let isStillWaiting = hasEnded.withLock { !$0 }
        #expect(isStillWaiting)
        request.timeoutMilliseconds = 1
        let failure = await #expect(throws: TransportFailure.self) {
            try await client.send(request)
        }
        #expect(failure?.cause == "read \(path): i/o timeout")
        client.stop(graceMilliseconds: 0)
        server.stop()
    }

    @Test func `a pipe with a writer is read`() async {
        let path = pipe()
        SystemThread.detached { TestFile.write("secret", to: path) }
        #expect(await SecretFiles().read(path) == .success(Array("secret".utf8)))
    }

    @Test func `a call that hangs is made once, and delays no other argument`() async {
        let (calls, release) = (BlockingQueue<String>(), Latch())
        let blocking = BlockingCalls<String> { argument in
            calls.put(argument)
            if argument == "hangs" { release.wait() }
            return argument
        }
        let never = SystemClock.steady() + .hours(1)
        let first = blocking.result(for: "hangs")
        #expect(calls.take() == "hangs")
        for _ in 0..<1_000 { _ = blocking.result(for: "hangs") }
        #expect(await blocking.result(for: "works").value(until: never) == "works")
        #expect(await first.value(until: SystemClock.steady()) == nil)
        release.open()
        #expect(await first.value(until: never) == "hangs")
        #expect([calls.take(), calls.take(within: 0)] == ["works", nil])
    }

    @Test func `a token's secret file that hangs is named, and a wait for a fetch has its own limit`()
        async throws
    {
        let server = LoopbackServer { _ in .silence }
        let client = HTTPClient()
        let path = pipe()
        func failure(_ secret: HTTPClientOptions.Secret, within milliseconds: Int) async -> TransportFailure?
        {
            let options = OAuth2Options(
                clientID: "me", grant: .clientCredentials(secret: secret), tokenURL: server.url())
            do throws(TransportFailure) {
                _ = try await client.authorization(options, userAgent: "", timeoutMilliseconds: milliseconds)
                return nil
            } catch {
                return error
            }
        }
        #expect(await failure(.file(path), within: 1)?.text.hasSuffix("read \(path): i/o timeout") == true)
        let options = OAuth2Options(
            clientID: "me", grant: .clientCredentials(secret: .inline("s")), tokenURL: server.url())
        let fetch = Task {
            try? await client.authorization(options, userAgent: "", timeoutMilliseconds: 3_600_000)
        }
        try await pollWhile { server.received.isEmpty }
        #expect(await failure(.inline("s"), within: 1)?.kind == .timeout)
        fetch.cancel()
        #expect(await fetch.value == nil)
        client.stop(graceMilliseconds: 0)
        server.stop()
    }

    private static func mail(
        _ host: String, _ port: UInt16, of owner: String, within milliseconds: Int = 50_000
    ) -> MailServer {
        var server = MailServer(
            host: host, port: String(port), isImplicitTLS: false, tls: .init(),
            timeoutMilliseconds: milliseconds)
        server.tls.insecureSkipVerify = true
        server.owner = owner
        return server
    }

    @Test func `the mails of one owner hang at a server, and those of another pass`() async throws {
        let server = LoopbackServer { _ in .silence }
        let client = MailClient(connections: 8, hungAfter: .hours(1))
        var open: [any MailConnection] = []
        for _ in 0..<2 { open.append(try await client.connect(Self.mail("127.0.0.1", server.port, of: "a"))) }
        let third = await #expect(throws: TransportFailure.self) {
            try await client.connect(Self.mail("127.0.0.1", server.port, of: "a", within: 1))
        }
        #expect(third?.text == "dial tcp 127.0.0.1:\(server.port): i/o timeout")
        open.append(try await client.connect(Self.mail("127.0.0.1", server.port, of: "b")))
        for connection in open { connection.close() }
        client.stop()
        server.stop()
    }

    @Test func `a mail server's name or CA file that hangs delays no other server`() async throws {
        let server = LoopbackServer { _ in .silence }
        let release = Latch()
        let loopback = try #require(IPAddress("127.0.0.1"))
        let names = NameResolver { name in
            if name == "hangs.test" { release.wait() }
            return .addresses([loopback])
        }
        let client = MailClient(names: names)
        let name = await #expect(throws: TransportFailure.self) {
            try await client.connect(Self.mail("hangs.test", server.port, of: "a", within: 1))
        }
        #expect(name?.text == "dial tcp: lookup hangs.test: i/o timeout")
        let path = pipe()
        var settings = Self.mail("works.test", server.port, of: "b", within: 1)
        settings.tls.ca = .file(path)
        let file = await #expect(throws: TransportFailure.self) {
            try await client.connect(settings)
        }
        #expect(file == TransportFailure(.connection, "read \(path): i/o timeout"))
        try await client.connect(Self.mail("works.test", server.port, of: "c")).close()
        release.open()
        client.stop()
        server.stop()
    }
}
