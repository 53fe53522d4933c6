import AMHTTPClient
import AMMessages
import AMSystem
import AMTesting
import Testing

/// How many idle connections stay open, and for how long.
@Suite(.exclusive, .timeLimit(.minutes(5))) final class ClientIdleTests {
    /// An HTTP/1.1 server that responds when the test says so.
    private struct Receiver {
        let server: LoopbackServer
        /// The connections from this number on may respond.
        let firstReleased: ConditionLock<Int>

        /// The first `closing` connections are closed after a response that does not announce it.
        init(closing: Int = 0) {
            let firstReleased = ConditionLock(Int.max)
            self.firstReleased = firstReleased
            server = LoopbackServer { request in
                _ = firstReleased.wait { request.connection >= $0 ? true : nil }
                let response = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n"
                return request.connection <= closing ? .bytes(response) : .respond(200)
            }
        }
    }

    private let clock = ManualClock()
    private lazy var client = clock.makeClient()
    private var receiver = Receiver()
    private let other = Receiver()
    private var pending: [Task<String, Never>] = []

    deinit {
        client.stop(graceMilliseconds: 0)
        for each in [receiver, other] {
            each.firstReleased.change { $0 = 0 }
            each.server.stop()
        }
    }

    /// Starts requests one by one, and leaves each unanswered on a connection of its own.
    private func start(_ count: Int, to receiver: Receiver) async throws {
        receiver.firstReleased.change { $0 = .max }
        for _ in 0..<count {
            let before = receiver.server.received.count
            let request = OutgoingRequest(method: "POST", url: receiver.server.url(), timeoutMilliseconds: 0)
            pending.append(Task { [client] in await client.status(of: request) })
            try await pollWhile { receiver.server.received.count == before }
        }
        await client.catchUp()
    }

    /// Answers the pending requests, except on the first `held` connections.
    private func respond(from receiver: Receiver, holding held: Int = 0) async {
        receiver.firstReleased.change { $0 = held + 1 }
        while pending.count > held { #expect(await pending.removeLast().value == "200") }
    }

    /// Sends concurrent requests. Returns how many of them needed a new connection.
    @discardableResult
    private func burst(_ count: Int, to receiver: Receiver) async throws -> Int {
        let before = receiver.server.connections
        try await start(count, to: receiver)
        await respond(from: receiver)
        return receiver.server.connections - before
    }

    private func advance(milliseconds: Int64) async {
        clock.advance(milliseconds: milliseconds)
        await client.catchUp()
    }

    @Test func `eight connections stay for five minutes, and the others for two seconds`() async throws {
        try await burst(12, to: receiver)
        for _ in 0..<2 {
            await advance(milliseconds: 1_999)
            #expect(try await burst(12, to: receiver) == 0)
        }
        await advance(milliseconds: 2_000)
        try await pollWhile { receiver.server.openConnections > 8 }
        await advance(milliseconds: 297_999)
        #expect(try await burst(12, to: receiver) == 4)
        await advance(milliseconds: 300_000)
        try await pollWhile { receiver.server.openConnections > 0 }
    }

    @Test func `older connections to another destination neither delay that nor count`() async throws {
        try await burst(8, to: other)
        await advance(milliseconds: 10_000)
        try await burst(12, to: receiver)
        await advance(milliseconds: 2_000)
        #expect(try await burst(12, to: receiver) == 4)
        #expect(try await burst(8, to: other) == 0)
    }

    @Test func `busy connections do not count, and the most recently used ones stay`() async throws {
        try await start(12, to: receiver)
        await respond(from: receiver, holding: 4)
        await advance(milliseconds: 10_000)
        await respond(from: receiver)
        await advance(milliseconds: 2_000)
        #expect(try await burst(12, to: receiver) == 4)
        #expect(Set(receiver.server.received.suffix(12).map(\.connection)).isSuperset(of: 1...4))
    }

    @Test func `connections that the server has closed do not count`() async throws {
        receiver.server.stop()
        receiver = Receiver(closing: 4)
        try await start(12, to: receiver)
        await respond(from: receiver, holding: 4)
        await advance(milliseconds: 10_000)
        await respond(from: receiver)
        try await pollWhile { receiver.server.openConnections > 8 }
        await client.catchUp()
        await advance(milliseconds: 2_000)
        // libcurl 8.23 checks a connection only once a second, so it may try the closed ones first.
        #expect(try await burst(12, to: receiver) == 4)
    }
}
