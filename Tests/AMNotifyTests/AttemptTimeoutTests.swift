import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMText
import Synchronization
import Testing

/// The key `timeout`, with services that never respond.
@Suite struct AttemptTimeoutTests {
    /// Returns how the attempt ended, and how long it took in milliseconds.
    /// - Parameter responses: The response bodies before the service hangs; each takes two seconds.
    private static func attempt(
        _ entry: SampleEntry, responses: [String] = []
    ) async throws -> (result: DeliveryOutcome.Result, took: Int) {
        let files = FileAccess(read: { _ in [] }, glob: { _ in [] })
        let ready = try entry.load().receivers[0].build(IntegrationResources(files: files))[0]
        let state = Mutex((took: 0, responses: responses[...]))
        var context = IntegrationContext(
            http: { request in
                let body: String? = state.withLock { state in
                    state.took += state.responses.isEmpty ? request.timeoutMilliseconds : 2_000
                    return state.responses.popFirst()
                }
                let failure = TransportFailure(.timeout, operation: "Post", url: request.url, cause: "late")
                return body.map { Attempts.response(200, $0) } ?? .failure(failure)
            },
            readFile: { .success(Array(SampleEntry.content(of: $0).utf8)) }, externalURL: "http://am",
            userAgent: "AM/1",
            millisecondsLeft: { _ in 300_000 - state.withLock { $0.took } })
        context.mail = MailConnector(hostname: "h", zone: .utc) { server in
            state.withLock { $0.took += server.timeoutMilliseconds }
            return .failure(TransportFailure(.timeout, "late"))
        }
        let ending = await DeliveryAttempt.make(
            OneAttempt.notification(ready.reference, isResolved: false), by: ready.integration, over: context)
        return (ending.result, state.withLock { $0.took })
    }

    private static func retried(_ result: DeliveryOutcome.Result) -> String {
        if case .failed(let text, true, _) = result { text } else { "" }
    }

    @Test func `every integration ends an attempt at its timeout, and is retried`() async throws {
        for entry in try SecretEchoTests.entries() {
            let (result, took) = try await Self.attempt(entry.setting("timeout: 5s"))
            #expect(took == 5_000, "\(entry)")
            #expect(Self.retried(result).contains("timeout reached (5s)"), "\(entry)")
        }
    }

    @Test(arguments: [("[]", false), (#"[{"key":"P-1"}]"#, true)])
    func `Jira's update is retried after the timeout, but not its creation`(found: String, isRetried: Bool)
        async throws
    {
        let (result, took) = try await Self.attempt(
            SampleEntry("jira", "{api_url: 'http://far/', project: P, issue_type: T, timeout: 5s}"),
            responses: [#"{"issues":\#(found)}"#])
        var error: String = ""
        if case .failed(let text, isRetried, _) = result { error = text }
        #expect(took == 5_000 && error.contains("timeout reached (5s)"))
    }

    @Test func `the requests of an attempt share the time`() async throws {
        let (_, took) = try await Self.attempt(
            SampleEntry("wechat", "{api_url: 'http://far/', corp_id: c, api_secret: s, timeout: 5s}"),
            responses: [#"{"access_token":"t"}"#])
        #expect(took == 5_000)
    }

    @Test(arguments: ["", ", timeout: 0s", ", timeout: 1h"])
    func `without a shorter timeout the flush ends the attempt`(_ timeout: String) async throws {
        let (result, took) = try await Self.attempt(
            SampleEntry("discord", "{webhook_url: 'http://far/'\(timeout)}"))
        #expect(took == 300_000)
        #expect(Self.retried(result) == #"Post "<redacted>": late"#)
    }

    @Test func `the key is an own one where Alertmanager lacks it, and is printed only if it is set`() throws
    {
        let discord = try SecretEchoTests.load("discord", "webhook_url: 'http://far/', timeout: 5s")
        let plain = try SecretEchoTests.load("discord", "webhook_url: 'http://far/'")
        #expect(discord.ownKeys.map(\.name) == ["timeout"])
        #expect(discord.original.replacing("    timeout: 5s\n", with: "") == plain.original)
        #expect(!plain.original.contains(" timeout:"))
        #expect(try SecretEchoTests.load("webhook", "url: 'http://far/', timeout: 5s").ownKeys.isEmpty)
        #expect(try SecretEchoTests.load("telegram", "bot_token: t, chat_id: 1, timeout: 5s").ownKeys.isEmpty)
    }

    @Test(arguments: ["-1s", "5"])
    func `a negative time and a number without a unit are refused`(_ value: String) {
        #expect(throws: ConfigError.self) {
            try SecretEchoTests.load("discord", "webhook_url: 'http://far/', timeout: \(value)")
        }
    }
}
