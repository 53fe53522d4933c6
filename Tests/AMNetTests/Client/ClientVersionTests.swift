import AMMessages
import AMTesting
import AMText
import Glibc
import Testing

@testable import AMHTTPClient

/// Which connections are opened and shared, depending on the HTTP versions of a host's backends.
@Suite(.exclusive, .timeLimit(.minutes(5))) final class ClientVersionTests {
    private let directory = TestDirectory()
    private lazy var identity = OpenSSLServer.identity(in: directory, "own", names: "DNS:far.test")
    private let clock = ManualClock()
    private lazy var client = clock.makeClient()
    private var http1: [HTTP1TLSServer] = []
    private var http2: [HTTP2LoopbackServer] = []
    private var proxy: LoopbackServer?
    /// A held tunnel waits for the end of this socket pair.
    private var barrier: [Int32] = [-1, -1]

    init() throws {
        try #require(socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue), 0, &barrier) == 0)
    }

    deinit {
        client.stop(graceMilliseconds: 0)
        releaseTunnels()
        proxy?.stop()
        for server in http1 { server.stop() }
        for server in http2 { server.stop() }
        for end in barrier { close(end) }
    }

    private func addHTTP1(acceptsHTTP2: Bool = false) throws -> LoopbackServer.Reply {
        let server = try #require(HTTP1TLSServer(identity, acceptsHTTP2: acceptsHTTP2))
        http1.append(server)
        return .tunnel(server.port)
    }

    private func addHTTP2() throws -> LoopbackServer.Reply {
        let server = try #require(HTTP2LoopbackServer(identity, responseCount: .max))
        http2.append(server)
        return .tunnel(server.port)
    }

    /// Gives each connection the next backend. Further ones hang.
    /// - Parameter held: The connections, from 0, that wait for `releaseTunnels`.
    private func serve(_ backends: [LoopbackServer.Reply], held: Set<Int> = []) {
        proxy = LoopbackServer { [end = barrier[0]] request in
            var byte: UInt8 = 0
            if held.contains(request.connection - 1) { _ = read(end, &byte, 1) }
            return backends.dropFirst(request.connection - 1).first ?? .silence
        }
    }

    private func releaseTunnels() { shutdown(barrier[1], Int32(SHUT_WR)) }

    private func request(to host: String = "far.test", _ change: (inout OutgoingRequest) -> Void = { _ in })
        -> OutgoingRequest
    {
        var request = OutgoingRequest(method: "POST", url: "https://\(host)/")
        request.dialer = host
        request.options.tls.insecureSkipVerify = true
        request.options.proxy = .url(proxy?.url() ?? "", noProxy: "")
        change(&request)
        return request
    }

    private func send(_ request: OutgoingRequest) -> Task<String, Never> {
        Task { [client] in await client.status(of: request) }
    }

    /// Sends a request, and waits until it has reached this one of `http1`.
    @discardableResult
    private func send(on index: Int, to host: String = "far.test") async throws -> Task<String, Never> {
        let before = http1.map(\.versions.count)
        let task = send(request(to: host))
        try await pollWhile { http1.map(\.versions.count) == before }
        try #require(http1[index].versions.count == before[index] + 1)
        return task
    }

    private func cancel(_ task: Task<String, Never>) async {
        task.cancel()
        #expect(await task.value == "cancelled")
    }

    private func advance(milliseconds: Int64) async {
        await client.catchUp()
        clock.advance(milliseconds: milliseconds)
        for _ in 0..<2 { await client.catchUp() }
    }

    private var dials: UInt64 { client.dialCounts["far.test"]?.attempted ?? 0 }

    @Test func `after an HTTP 1 handshake, an old libcurl offers that host no HTTP 2 for an hour`()
        async throws
    {
        serve(try [false, true, true, true].map(addHTTP1))
        await cancel(try await send(on: 0))
        await advance(milliseconds: 3_599_999)
        await cancel(try await send(on: 1))
        try await send(on: 2, to: "other.test")
        await advance(milliseconds: 1)
        try await send(on: 3)
        let downgraded: String = CurlLibrary.sharesBusyHTTP1Connections ? "1.1" : "2.0"
        #expect(http1.map(\.versions) == [["1.1"], [downgraded], ["2.0"], ["2.0"]])
    }

    @Test func `the attempt after a failure offers HTTP 2 again`() async throws {
        serve([try addHTTP1(), .hangUp, try addHTTP1(acceptsHTTP2: true)])
        await cancel(try await send(on: 0))
        #expect(await send(request()).value == "connection")
        try await send(on: 1)
        #expect(http1[1].versions == ["2.0"])
    }

    @Test(arguments: [true, false])
    func `two requests never share a busy HTTP 1 connection`(isVersionForgotten: Bool) async throws {
        serve([try addHTTP1(), try addHTTP2(), try addHTTP1()])
        let first = try await send(on: 0)
        if isVersionForgotten { await advance(milliseconds: 3_600_000) }
        // From now on, an old libcurl believes that all connections to this host multiplex.
        #expect(await send(request { $0.options.tls.minVersion = "TLS13" }).value == "200")
        let second = try await send(on: 1)
        http1[0].respond(503)
        #expect(await first.value == "503")
        http1[1].respond(200)
        #expect(await second.value == "200")
        #expect(http1.map(\.versions.count) == [1, 1])
    }

    @Test func `an aborted HTTP 1 request leaves the idle connections in use`() async throws {
        serve([try addHTTP1(), try addHTTP1(), try addHTTP1()])
        let (hanging, working) = (try await send(on: 0), try await send(on: 1))
        http1[1].respond(200)
        #expect(await working.value == "200")
        await cancel(hanging)
        try await send(on: 1)
    }

    /// If the second handshake overtakes the first, libcurl 7.88 chooses the unfinished connection.
    @Test(arguments: [0, 1], [1, 40])
    func `a storm to a distant HTTP 2 host shares eight connections`(fastest: Int, owners: Int) async throws {
        serve(try (0..<8).map { _ in try addHTTP2() }, held: Set(0..<8).subtracting([fastest]))
        let storm = (0..<40).map { number in send(request { $0.owner = "\(number % owners)" }) }
        try await pollWhile { http2[fastest].requests == 0 }
        await advance(milliseconds: 999)
        releaseTunnels()
        for task in storm { #expect(await task.value == "200") }
        #expect(dials <= 8)
    }

    @Test(arguments: [true, false])
    func `a storm that cannot share connections waits for no handshake`(offersHTTP2: Bool) async throws {
        serve([try addHTTP1()], held: [0])
        for _ in 0..<30 { client.send(request { $0.options.enableHTTP2 = offersHTTP2 }) { _ in } }
        try await pollWhile { dials < 8 }
        if offersHTTP2 {
            await advance(milliseconds: 500)
            #expect(dials == 8)
            releaseTunnels()
            try await pollWhile { http1[0].versions.isEmpty }
        }
        // The requests that were held make up for it.
        for _ in 0..<3 {
            for _ in 0..<2 { await client.catchUp() }
            await advance(milliseconds: offersHTTP2 ? 5 : 20)
        }
        try await pollWhile { dials < 30 }
    }

    @Test func `hosts whose handshakes hang take no time from another`() async throws {
        serve([])
        for number in 0..<70 { client.send(request(to: "hangs-\(number).test")) { _ in } }
        await advance(milliseconds: 20)
        for _ in 0..<8 { client.send(request()) { _ in } }
        try await pollWhile { dials < 8 }
    }
}
