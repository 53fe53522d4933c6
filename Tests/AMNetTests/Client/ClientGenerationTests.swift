import AMMessages
import AMTesting
import AMText
import Testing

@testable import AMHTTPClient

/// Which HTTP/2 connections are used after a request got no response.
@Suite(.exclusive, .timeLimit(.minutes(5))) final class ClientGenerationTests {
    enum Abort: CaseIterable { case timeout, cancellation, displacement }

    private let directory = TestDirectory()
    private let clock = ManualClock()
    private var limits = ClientLimits()
    private lazy var client = clock.makeClient(limits: limits)
    private var servers: [HTTP2LoopbackServer] = []
    private var proxy: LoopbackServer?

    deinit {
        client.stop(graceMilliseconds: 0)
        proxy?.stop()
        for server in servers { server.stop() }
    }

    /// Gives each connection a server that stalls after this many responses. Further ones are rejected.
    private func serve(responses: [Int]) throws {
        let identity = OpenSSLServer.identity(in: directory, "own", names: "DNS:far.test")
        servers = try responses.map { try #require(HTTP2LoopbackServer(identity, responseCount: $0)) }
        let ports = servers.map(\.port)
        proxy = LoopbackServer { $0.connection <= ports.count ? .tunnel(ports[$0.connection - 1]) : .hangUp }
    }

    /// The number of requests on each connection.
    private var requests: [Int] { servers.map(\.requests) }

    /// Requests with another `minVersion` have the same origin and generation, but their own connection.
    private func send(to host: String = "far.test", timeout: Int = 0, minVersion: String = "") -> Task<
        String, Never
    > {
        var request = OutgoingRequest(method: "POST", url: "https://\(host)/", timeoutMilliseconds: timeout)
        request.options.tls.insecureSkipVerify = true
        request.options.tls.minVersion = minVersion
        request.options.proxy = .url(proxy?.url() ?? "", noProxy: "")
        return Task { [client, request] in await client.status(of: request) }
    }

    /// Sends a request, and waits until it has arrived on this connection.
    private func send(
        on connection: Int, to host: String = "far.test", timeout: Int = 0
    ) async throws -> Task<String, Never> {
        let before = requests
        let task = send(to: host, timeout: timeout)
        try await pollWhile { requests == before }
        try #require(requests[connection] == before[connection] + 1)
        return task
    }

    private func cancel(_ task: Task<String, Never>) async {
        task.cancel()
        #expect(await task.value == "cancelled")
    }

    @Test(arguments: Abort.allCases)
    func `after an aborted request, all later ones share one new connection`(abort: Abort) async throws {
        if abort == .displacement { (limits.total, limits.hungAfter) = (1, .milliseconds(10)) }
        limits.patience = .zero
        try serve(responses: [1, 100])
        #expect(try await send(on: 0).value == "200")
        let stalled = try await send(on: 0, timeout: abort == .timeout ? 10 : 0)
        clock.advance(milliseconds: 10)
        if abort == .timeout { #expect(await stalled.value == "timeout") }
        if abort == .cancellation { await cancel(stalled) }
        for _ in 0..<3 { #expect(try await send(on: 1).value == "200") }
        if abort == .displacement { #expect(await stalled.value == "connection") }
    }

    @Test func `a connection that has responded since a request was sent outlives that request`() async throws
    {
        try serve(responses: [1, 100])
        #expect(try await send(on: 0).value == "200")
        let (hanging, working) = (try await send(on: 0), try await send(on: 0))
        servers[0].respond()
        #expect(await working.value == "200")
        await cancel(hanging)
        // That response does not count for a later request.
        await cancel(try await send(on: 0))
        #expect(try await send(on: 1).value == "200")
    }

    @Test func `a silent connection is replaced although another one of its origin responds`() async throws {
        try serve(responses: [1, 100, 100])
        #expect(try await send(on: 0).value == "200")
        let stalled = try await send(on: 0)
        for _ in 0..<3 { #expect(await send(minVersion: "TLS13").value == "200") }
        await cancel(stalled)
        #expect(try await send(on: 2).value == "200")
        #expect(requests == [2, 3, 1])
    }

    @Test func `a connection is closed after five idle minutes, but not while a request waits`() async throws
    {
        try serve(responses: [1, 100])
        #expect(try await send(on: 0).value == "200")
        for _ in 0..<2 {
            clock.advance(milliseconds: 299_999)
            await client.catchUp()
            let slow = try await send(on: 0)
            await client.catchUp()
            clock.advance(milliseconds: 300_000)
            await client.catchUp()
            servers[0].respond()
            #expect(await slow.value == "200")
        }
        clock.advance(milliseconds: 300_000)
        await client.catchUp()
        try await pollWhile { proxy?.openConnections != 0 }
        #expect(try await send(on: 1).value == "200")
    }

    @Test func `earlier generations count among the eight idle connections, and the oldest go first`()
        async throws
    {
        limits.generationInterval = .zero
        try serve(responses: Array(repeating: 1, count: 9) + [100])
        for connection in 0..<9 {
            #expect(try await send(on: connection).value == "200")
            await cancel(try await send(on: connection))
            clock.advance(milliseconds: 10_000)
            await client.catchUp()
        }
        try await pollWhile { proxy?.openConnections != 8 }
        #expect(try await send(on: 9).value == "200")
        clock.advance(milliseconds: 2_000)
        await client.catchUp()
        try await pollWhile { proxy?.openConnections != 8 }
        #expect(try await send(on: 9).value == "200")
    }

    @Test func `other requests and origins keep their connections`() async throws {
        try serve(responses: [1, 100, 100])
        #expect(try await send(on: 0).value == "200")
        #expect(try await send(on: 1, to: "other.test").value == "200")
        let slow = try await send(on: 0)
        await cancel(try await send(on: 0))
        for _ in 0..<3 { #expect(try await send(on: 2).value == "200") }
        #expect(try await send(on: 1, to: "other.test").value == "200")
        // It belongs to an old generation, so it says nothing about the new connection.
        await cancel(slow)
        clock.advance(milliseconds: 60_000)
        #expect(try await send(on: 2).value == "200")
        #expect(requests == [3, 2, 4])
    }

    @Test func `a second stalled connection is replaced when the minute ends`() async throws {
        try serve(responses: [1, 1, 100])
        for connection in [0, 1] {
            #expect(try await send(on: connection).value == "200")
            await cancel(try await send(on: connection))
        }
        clock.advance(milliseconds: 59_999)
        await cancel(try await send(on: 1))
        clock.advance(milliseconds: 1)
        #expect(try await send(on: 2).value == "200")
    }

    @Test func `a request that was never sent replaces no connection`() async throws {
        try serve(responses: [100])
        #expect(try await send(on: 0).value == "200")
        let (working, silent) = (proxy, LoopbackServer { _ in .silence })
        defer { silent.stop() }
        proxy = silent
        let unsent = send()
        try await pollWhile { silent.received.isEmpty }
        await cancel(unsent)
        proxy = working
        #expect(await send().value == "200")
    }

    @Test func `an origin in use keeps its generation, and a forgotten one gets an unused number`() {
        var generations = ConnectionGenerations(limits)
        func time(_ minutes: Int64) -> SteadyTime { SteadyTime(nanoseconds: 0) + .seconds(60 * minutes) }
        let first = generations.current(of: "a", at: time(0))
        for step: Int64 in 1...12 { #expect(generations.current(of: "a", at: time(5 * step)) == first) }
        generations.retire(first, of: "a", at: time(60))
        let later = [60, 70, 80].map { generations.current(of: "a", at: time($0)) }
        #expect(Set([first] + later).count == 4)
    }
}
