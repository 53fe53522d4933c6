import Testing

@testable import AMClient

@Suite struct ClusterTests {
    /// Returns when the task is cancelled.
    private static func hang() async {
        let (stream, sink) = AsyncStream.makeStream(of: Void.self)
        for await _ in stream {}
        sink.finish()
    }

    private static let accepting: AlertmanagerClient.Transport = { _ in .init(status: 200) }
    private static let down: AlertmanagerClient.Transport = { _ in throw ClientError(.unreachable, "down") }
    private static let frozen: AlertmanagerClient.Transport = { _ in
        await hang()
        throw CancellationError()
    }

    private static func cluster(
        _ transports: AlertmanagerClient.Transport..., wait: @escaping @Sendable () async -> Void = hang
    ) throws -> AlertmanagerCluster {
        var cluster = try AlertmanagerCluster(
            clients: transports.enumerated().map {
                try AlertmanagerClient("http://u:secret@n\($0.offset)", transport: $0.element)
            })
        cluster.wait = wait
        return cluster
    }

    @Test func `one node that accepts is enough, and nothing waits once all have responded`() async throws {
        #expect(try await Self.cluster(Self.accepting, Self.accepting).post([]) == [])
        #expect(
            try await Self.cluster(Self.down, Self.accepting).post([]).map(\.description) == [
                "http://n0: down"
            ])
    }

    @Test func `a slower node still gets the alerts after the first success`() async throws {
        let (began, sink) = AsyncStream.makeStream(of: Void.self)
        let slow: AlertmanagerClient.Transport = { _ in
            for await _ in began {}
            try Task.checkCancellation()
            return .init(status: 200)
        }
        let cluster = try Self.cluster(
            slow, Self.accepting,
            wait: {
                sink.finish()
                await Self.hang()
            })
        #expect(try await cluster.post([]) == [])
    }

    @Test func `a frozen node is given up after the wait`() async throws {
        let errors = try await Self.cluster(Self.frozen, Self.accepting, wait: {}).post([])
        #expect(errors.map(\.description) == ["http://n0: no response 2s after another node's"])
        #expect(errors.first?.kind == .timeout && errors.first?.isCancelled == false)
    }

    @Test func `if no node accepts, the error has the rejection and names each node`() async throws {
        let cluster = try Self.cluster(
            Self.down, { _ in .init(status: 503, body: "busy") },
            wait: { Issue.record("a failure must not start the wait") })
        let error = await failure { try await cluster.post([]) }
        #expect(error?.kind == .refused(status: 503))
        #expect(
            error?.description
                == "no node accepted the alerts: http://n0: down; http://n1: [POST /alerts] postAlerts (status 503): busy"
        )
    }

    @Test func `cancelling the task ends the post`() async throws {
        let cluster = try Self.cluster(Self.down, Self.frozen)
        let task = Task { await failure { try await cluster.post([]) } }
        task.cancel()
        #expect(await task.value?.isCancelled == true)
    }

    @Test func `a cluster needs valid URLs`() async {
        for urls in [[], ["http://h", "http://h:x"]] {
            #expect(await failure { _ = try AlertmanagerCluster(urls) }?.kind == .setup)
        }
    }
}
