import AMMessages
import AMTesting
import AMText
import Glibc
import Synchronization
import Testing

@testable import AMHTTPClient

/// Which requests dial after a TLS handshake has hung.
@Suite(.exclusive, .timeLimit(.minutes(5))) final class ClientThrottleTests {
    enum Abort: CaseIterable { case requestTimeout, handshakeTimeout, cancellation }

    /// How each request has ended, by its name.
    private final class Outcomes: Sendable {
        let all = Mutex<[String: String]>([:])
    }

    private let directory = TestDirectory()
    private let clock = ManualClock()
    private lazy var client = clock.makeClient()
    private let outcomes = Outcomes()
    /// Reads the start of a handshake, and never responds.
    private let listener = socket(AF_INET, Int32(SOCK_STREAM.rawValue), 0)
    private let port: UInt16
    private var accepted: [Int32] = []
    private var proxy: LoopbackServer?
    private var servers: [HTTP2LoopbackServer] = []

    init() {
        port = LoopbackServer.bindToAnyPort(listener)
        listen(listener, 16)
    }

    deinit {
        client.stop(graceMilliseconds: 0)
        proxy?.stop()
        for server in servers { server.stop() }
        for fd in accepted + [listener] { close(fd) }
    }

    @discardableResult private func send(
        _ name: String, host: String = "127.0.0.1", serverName: String = "", timeout: Int = 0
    ) -> SendID {
        var request = OutgoingRequest(
            method: "POST", url: "https://\(host):\(port)/", timeoutMilliseconds: timeout)
        request.dialer = name
        request.options.tls.insecureSkipVerify = true
        request.options.tls.serverName = serverName
        if let proxy { request.options.proxy = .url(proxy.url(), noProxy: "") }
        return client.send(request) { [outcomes] outcome in
            let text =
                switch outcome {
                case .success(let response): "\(response.status)"
                case .failure(let failure): failure.cause
                }
            outcomes.all.withLock { $0[name] = text }
        }
    }

    /// Gives each connection through a proxy a server that stalls after this many responses. With nil, its
    /// handshake hangs, as do those of all further ones.
    private func serve(responses: [Int?]) throws {
        let identity = OpenSSLServer.identity(in: directory, "own", names: "DNS:far.test")
        let ports = try responses.map { count -> UInt16 in
            guard let count else { return port }
            let server = try #require(HTTP2LoopbackServer(identity, responseCount: count))
            servers.append(server)
            return server.port
        }
        proxy = LoopbackServer { [port] in .tunnel(ports.dropFirst($0.connection - 1).first ?? port) }
    }

    private func outcome(of name: String) async throws -> String? {
        try await pollWhile { outcomes.all.withLock { $0[name] == nil } }
        return outcomes.all.withLock { $0[name] }
    }

    private func awaitHandshake() async throws {
        var state = pollfd(fd: listener, events: Int16(POLLIN), revents: 0)
        try await pollWhile { poll(&state, 1, 0) <= 0 }
        state.fd = accept(listener, nil, nil)
        accepted.append(state.fd)
        try await pollWhile { poll(&state, 1, 0) <= 0 }
    }

    private func advance(milliseconds: Int64) async {
        await client.catchUp()
        clock.advance(milliseconds: milliseconds)
        await client.catchUp()
    }

    /// The requests that have opened a socket, apart from the two of `throttle`.
    private func dialed() async -> Set<String> {
        await advance(milliseconds: 0)
        return Set(client.dialCounts.keys).subtracting(["hung", "probe"])
    }

    /// Aborts a handshake, and starts the first probe, which does not wait.
    private func throttle(by abort: Abort = .cancellation, host: String = "127.0.0.1") async throws {
        let id = send("hung", host: host, timeout: abort == .requestTimeout ? 5_000 : 0)
        try await awaitHandshake()
        if abort == .cancellation { client.cancel(id) } else { await advance(milliseconds: 10_000) }
        try #require(try await outcome(of: "hung") != "200")
        send("probe", host: host)
        try await awaitHandshake()
    }

    @Test(arguments: Abort.allCases, ["127.0.0.1", "localhost"])
    func `after an aborted handshake, the newest request dials each second`(abort: Abort, host: String)
        async throws
    {
        try await throttle(by: abort, host: host)
        for name in ["old", "new"] { send(name, host: host) }
        client.cancel(send("cancelled", host: host))
        await advance(milliseconds: 999)
        #expect(await dialed() == [])
        await advance(milliseconds: 1)
        try await awaitHandshake()
        #expect(await dialed() == ["new"])
        await advance(milliseconds: 1_000)
        try await awaitHandshake()
        #expect(await dialed() == ["new", "old"])
    }

    @Test func `a waiting request fails when its own handshake would have`() async throws {
        try await throttle()
        send("plain")
        send("timed", timeout: 5_000)
        await advance(milliseconds: 10_000)
        #expect(try await outcome(of: "plain") == "net/http: TLS handshake timeout")
        #expect(try await outcome(of: "timed") == "context deadline exceeded")
        // The newest may become a probe, if the clock jumps just after the loop has checked the deadlines.
        #expect(await dialed().isSubset(of: ["timed"]))
    }

    @Test func `the first connection releases all requests`() async throws {
        // While the first probe hangs, libcurl 7.88 needs a connection for each request.
        try serve(responses: [nil, nil, 100, 100, 100, 100])
        try await throttle(host: "far.test")
        for name in ["a", "b", "c"] { send(name, host: "far.test") }
        await advance(milliseconds: 1_000)
        for name in ["a", "b", "c"] { #expect(try await outcome(of: name) == "200") }
        send("later", host: "far.test")
        #expect(try await outcome(of: "later") == "200")
        await advance(milliseconds: 10_000)
        send("reusing", host: "far.test")
        #expect(try await outcome(of: "reusing") == "200")
        #expect(await dialed().contains("reusing") == false)
    }

    @Test func `a connection that is still in its handshake fails and releases no request`() async throws {
        // The retired connection tells libcurl that this server multiplexes.
        try serve(responses: [1])
        send("first", host: "far.test")
        try #require(try await outcome(of: "first") == "200")
        let stalled = send("first", host: "far.test")
        try await pollWhile { servers[0].requests < 2 }
        client.cancel(stalled)
        try await throttle(host: "far.test")
        for name in ["old", "new"] { send(name, host: "far.test") }
        await advance(milliseconds: 1_000)
        try await awaitHandshake()
        #expect(await dialed() == ["first", "new"])
    }

    @Test func `other origins and other TLS settings do not wait`() async throws {
        try await throttle()
        send("origin", host: "localhost")
        send("settings", serverName: "other.test")
        for _ in 0..<2 { try await awaitHandshake() }
        #expect(await dialed() == ["origin", "settings"])
    }

    @Test func `a handshake that is rejected or still in progress delays nothing`() async throws {
        send("rejected")
        try await awaitHandshake()
        shutdown(accepted[0], Int32(SHUT_RDWR))
        try #require(try await outcome(of: "rejected") != "200")
        for name in ["a", "b", "c"] {
            send(name)
            try await awaitHandshake()
        }
        #expect(await dialed() == ["rejected", "a", "b", "c"])
    }

    @Test func `the throttling ends 30 seconds after the last aborted handshake`() async throws {
        try await throttle()
        await advance(milliseconds: 10_000)
        try #require(try await outcome(of: "probe") == "net/http: TLS handshake timeout")
        await advance(milliseconds: 29_999)
        send("a")
        try await awaitHandshake()
        for name in ["b", "c"] { send(name) }
        #expect(await dialed() == ["a"])
        await advance(milliseconds: 1)
        for _ in 0..<2 { try await awaitHandshake() }
        #expect(await dialed() == ["a", "b", "c"])
    }
}
