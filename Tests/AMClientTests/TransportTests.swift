import AMClient
import Synchronization
import Testing

/// Records the requests of a client with a transport of its own.
final class RequestLog: Sendable {
    private let received = Mutex<[AlertmanagerClient.Request]>([])

    var all: [AlertmanagerClient.Request] { received.withLock { $0 } }

    func client(
        _ url: String = "h", options: ClientOptions = ClientOptions(),
        _ respond: @escaping AlertmanagerClient.Transport = { _ in .init(status: 200, body: []) }
    ) throws -> AlertmanagerClient {
        try AlertmanagerClient(url, options: options) { [self] request in
            received.withLock { $0.append(request) }
            return try await respond(request)
        }
    }
}

@Suite struct TransportTests {
    private struct Broken: Error {}

    @Test func `a transport gets the whole request, with the credentials and the timeout`() async throws {
        let log = RequestLog()
        var options = ClientOptions()
        (options.bearerToken, options.timeoutMilliseconds) = ("t", 5)
        try await log.client(options: options).post([PostableAlert(labels: ["a": "b"])])
        try await log.client("http://u:p@h/x").expire("id")
        let got = log.all.map {
            "\($0.method) \($0.url) \($0.headers["Authorization"] ?? "") \($0.timeoutMilliseconds) "
                + String(decoding: $0.body, as: UTF8.self)
        }
        #expect(
            got == [
                #"POST http://h/api/v2/alerts Bearer t 5 [{"labels":{"a":"b"}}]"#,
                "DELETE http://h/x/api/v2/silence/id Basic dTpw 30000 ",
            ])
    }

    @Test func `a transport can produce each failure`() async throws {
        let transports: [AlertmanagerClient.Transport] = [
            { _ in .init(status: 503, body: []) }, { _ in throw ClientError(.timeout, "late") },
            { _ in throw Broken() }, { _ in throw CancellationError() },
        ]
        var got: [String] = []
        for transport in transports {
            let error = try #require(
                await failure { try await AlertmanagerClient("h", transport: transport).post([]) })
            got.append("\(error.kind) \(error.isCancelled)")
        }
        #expect(
            got == ["refused(status: 503) false", "timeout false", "unreachable false", "unreachable true"])
    }
}
