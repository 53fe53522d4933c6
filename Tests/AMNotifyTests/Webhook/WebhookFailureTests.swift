import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMText
import Synchronization
import Testing

/// How attempts fail: the error text, whether they are retried, and the reason in the metrics.
@Suite struct WebhookFailureTests {
    private static let notification = Notification(
        id: DeliveryID(number: 1), generation: 0, receiver: "team-x", receiverLabels: [:],
        integration: IntegrationRef(kind: "webhook", index: 0, sendResolved: true),
        groupKey: "{}:{}", groupLabels: [:], routeLabels: [:], alerts: [], reason: .firstNotification,
        flushedAt: Timestamp(seconds: 1_800_000_000), deadline: SteadyTime(nanoseconds: 10_000_000_000),
        attempt: 1,
        repeatInterval: .hours(4), receiverValues: [])

    private static let resources = IntegrationResources(
        files: FileAccess(
            read: { (path) throws(FileAccess.Failure) in
                throw FileAccess.Failure("open \(path): no such file or directory")
            }, glob: { (_) throws(FileAccess.Failure) in [] }))

    /// Returns `delivered`, or `retry` or `failed` with the reason and the error text.
    private static func attempt(
        _ address: String = "url: 'http://h/secret'", timeout: GoDuration = .zero,
        file: Result<[UInt8], TextFailure> = .failure(TextFailure("open /u: no such file or directory")),
        _ service: @escaping @Sendable (OutgoingRequest) -> Result<IncomingResponse, TransportFailure>
    ) async throws -> String {
        let entry = try SampleEntry("webhook", "{\(address), timeout: \(timeout)}")
        let webhook = try entry.load().receivers[0].build(resources)[0].integration
        let context = IntegrationContext(
            http: { service($0) }, readFile: { _ in file }, externalURL: "http://am", userAgent: "AM/1",
            millisecondsLeft: { _ in 9_000 })
        return await DeliveryAttempt.make(notification, by: webhook, over: context).summary
    }

    @Test func `the status decides`() async throws {
        let table: [(Int, String, String)] = [
            (200, "", "delivered"), (204, "", "delivered"), (299, "what", "delivered"),
            (300, "", "failed, other: unexpected status code 300"),
            (302, "go", "failed, other: unexpected status code 302: go"),
            (400, "bad\nline", "failed, clientError: unexpected status code 400: bad\nline"),
            (401, "", "failed, authError: unexpected status code 401"),
            (403, "", "failed, authError: unexpected status code 403"),
            (404, "", "failed, clientError: unexpected status code 404"),
            (429, "slow", "retry, rateLimited: unexpected status code 429: slow"),
            (500, "", "retry, serverError: unexpected status code 500"),
            (599, "x", "retry, serverError: unexpected status code 599: x"),
            (600, "", "failed, other: unexpected status code 600"),
        ]
        var faults: [String] = []
        for (status, body, expected) in table {
            let result = try await Self.attempt { _ in
                .success(IncomingResponse(status: status, body: Array(body.utf8)))
            }
            if result != expected { faults.append("\(status): \(result)") }
        }
        #expect(faults == [])
    }

    @Test func `no transport failure shows the URL, and each says whether a retry makes sense`()
        async throws
    {
        let table: [(TransportFailure.Kind, GoDuration, String)] = [
            (.timeout, .zero, "retry, contextDeadlineExceeded: Post \"<redacted>\": why"),
            (
                .timeout, .milliseconds(300),
                "retry, other: Post \"<redacted>\": configured webhook timeout reached (300ms)"
            ),
            (.timeout, .seconds(60), "retry, contextDeadlineExceeded: Post \"<redacted>\": why"),
            (.cancelled, .zero, "failed, contextCanceled: Post \"<redacted>\": why"),
            (.setup, .zero, "retry, other: Post \"<redacted>\": why"),
            (.connection, .zero, "retry, other: Post \"<redacted>\": why"),
        ]
        var faults: [String] = []
        for (kind, timeout, expected) in table {
            let result = try await Self.attempt(timeout: timeout) { request in
                .failure(TransportFailure(kind, operation: "Post", url: request.url, cause: "why"))
            }
            if result != expected { faults.append("\(kind): \(result)") }
        }
        #expect(faults == [])
    }

    @Test func `an attempt gets the shorter of its own time limit and the time of the flush`() async throws {
        let limits = Mutex<[Int]>([])
        for timeout in [GoDuration.zero, .milliseconds(300), .seconds(60)] {
            _ = try await Self.attempt(timeout: timeout) { request in
                limits.withLock { $0.append(request.timeoutMilliseconds) }
                return .success(IncomingResponse(status: 200))
            }
        }
        #expect(limits.withLock { $0 } == [9_000, 300, 9_000])
    }

    @Test func `a URL in a file is read at each attempt, without the white space around it`() async throws {
        let urls = Mutex<[String]>([])
        let texts = [" http://h/a \n", "\thttp://h/b", "  \n", "http://h/{{ .Status }}"]
        var results: [String] = []
        for text in texts {
            results.append(
                try await Self.attempt("url_file: /u", file: .success(Array(text.utf8))) {
                    request in
                    urls.withLock { $0.append(request.url) }
                    return .success(IncomingResponse(status: 200))
                })
        }
        results.append(
            try await Self.attempt("url_file: /u") { _ in
                .success(IncomingResponse(status: 200))
            })
        let expected = [
            "delivered", "delivered", "failed, other: webhook URL is empty after templating", "delivered",
            "failed, other: read url_file: open /u: no such file or directory",
        ]
        let sent = ["http://h/a", "http://h/b", "http://h/resolved"]
        #expect(results == expected && urls.withLock { $0 } == sent)
    }
}
