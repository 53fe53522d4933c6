import AMClient
import Testing

@Suite struct ScopedSilenceTests {
    private struct Broken: Error {}

    private static let silence = PostableSilence(
        matchers: [APIMatcher(name: "service", value: "shop")], lasting: .seconds(1800), createdBy: "ci",
        comment: "deployment")

    private let log = RequestLog()

    private var methods: [String] { log.all.map(\.method) }

    private func client(
        failing method: String = "", options: ClientOptions = ClientOptions()
    ) throws -> AlertmanagerClient {
        try log.client(options: options) { request in
            try Task.checkCancellation()
            return .init(status: request.method == method ? 503 : 200, body: #"{"silenceID":"s1"}"#)
        }
    }

    @MainActor @Test func `the closure runs during the silence, on the caller's actor`() async throws {
        var during: [String] = []
        let value = try await client().withSilence(Self.silence) {
            MainActor.assertIsolated()
            during = methods
            return 7
        }
        #expect(value == 7 && during == ["POST"] && log.all.last?.url == "http://h/api/v2/silence/s1")
        #expect(methods == ["POST", "DELETE"])
    }

    @Test(arguments: ["", "DELETE"])
    func `the closure's error reaches the caller`(failing: String) async throws {
        await #expect(throws: Broken.self) {
            try await client(failing: failing).withSilence(Self.silence) { throw Broken() }
        }
        #expect(methods == ["POST", "DELETE"])
    }

    @Test func `a cancelled task still expires its silence, within a time limit`() async throws {
        var options = ClientOptions()
        options.timeoutMilliseconds = 0
        let client = try client(options: options)
        let error = await inOwnTask {
            await failure { try await client.withSilence(Self.silence) { cancelThisTask() } }
        }
        #expect(error == nil && methods == ["POST", "DELETE"])
        #expect(log.all.map(\.timeoutMilliseconds) == [30_000, 30_000])
    }

    @Test func `a task that is cancelled during the post expires the silence and does no work`() async throws
    {
        let (tasks, sink) = AsyncStream.makeStream(of: Task<ClientError?, Never>.self)
        let client = try log.client { request in
            if request.method == "POST" { await tasks.first { _ in true }?.cancel() }
            try Task.checkCancellation()
            return .init(status: 200, body: #"{"silenceID":"s1"}"#)
        }
        let task = Task { await failure { try await client.withSilence(Self.silence) { throw Broken() } } }
        sink.yield(task)
        #expect(await task.value?.isCancelled == true && methods == ["POST", "DELETE"])
    }

    @Test func `a task that is already cancelled creates no silence`() async throws {
        let client = try client()
        let error = await inOwnTask {
            cancelThisTask()
            return await failure { try await client.withSilence(Self.silence) { throw Broken() } }
        }
        #expect(error?.isCancelled == true && methods == [])
    }

    @Test func `a silence that cannot be created or expired is an error`() async throws {
        let creating = await failure {
            try await client(failing: "POST").withSilence(Self.silence) { throw Broken() }
        }
        let expiring = await failure { try await client(failing: "DELETE").withSilence(Self.silence) {} }
        #expect(creating?.kind == .refused(status: 503) && methods == ["POST", "POST", "DELETE"])
        #expect(expiring?.description.hasPrefix("the work is done, but silence s1 was not expired") == true)
    }
}
