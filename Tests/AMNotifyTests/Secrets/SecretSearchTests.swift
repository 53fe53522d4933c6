import AMConfig
import AMCore
import AMMessages
import AMText
import Synchronization
import Testing

@testable import AMNotify

/// Searches everything that an attempt reports for secrets, which all contain `MARK`. `SecretLeakTests` in
/// AMServerTests does so for a whole server.
@Suite struct SecretSearchTests {
    @Test func `no failure at any step of any integration shows a secret`() async throws {
        let faults: [FailingServices.Fault] = [
            .transport(.connection), .status(200), .status(400), .rejection(200), .rejection(400), .smtp(550),
        ]
        let entries = try SampleEntry.examplesWithFiles() + FailingServices.longerEntries()
        var redactingKinds: Set<String> = []
        let findings = try await FailingServices.findings(in: entries, faults) { flow, _, run in
            let texts = run.output + [run.ending.summary]
            if texts.joined().contains(SecretRedactor.mask) { redactingKinds.insert(flow.entry.kind) }
            return texts.first(where: SecretEchoTests.containsSecret)
        }
        for finding in findings { Issue.record("\(finding)") }
        #expect(Set(IntegrationCatalogue.known.names).subtracting(redactingKinds) == [])
    }

    /// An integration that uses a secret, and then repeats it in each of its outputs.
    private struct Careless: Integration {
        let source: Source
        let fails: Bool

        func deliver(_ notification: Notification, over context: IntegrationContext)
            async throws(DeliveryFailure) -> Receipt
        {
            let secret = SecretSearchTests.secret
            await source.use(context)
            context.log(
                LogLine(.warn, secret, [LogField("text", secret), LogField("list", .list([secret]))]))
            context.reportTemplateFailure(notification, TemplateFailure(field: "title", error: secret))
            context.reportRejectedRecipient(notification, "a@x.test", secret)
            if fails { throw DeliveryFailure(secret, mayRetry: false) }
            var receipt = Receipt(unreached: secret)
            receipt.statusRequest = StatusRequest(request: OutgoingRequest(method: "GET", url: "http://far"))
            {
                _ in .failed(secret)
            }
            return receipt
        }
    }

    private static let secret = "MARK-0123456789ab"

    /// A way in which an attempt comes by `secret`.
    struct Source: Sendable, CustomTestStringConvertible {
        let testDescription: String
        var configured = ""
        var change: @Sendable (inout Notification) -> Void = { _ in }
        var use: @Sendable (IntegrationContext) async -> Void = { _ in }

        static func request(_ name: String, _ change: @escaping @Sendable (inout OutgoingRequest) -> Void)
            -> Source
        {
            var source = Source(testDescription: name)
            source.use = { context in
                var request = OutgoingRequest(method: "POST", url: "http://far/")
                change(&request)
                _ = await context.http(request)
            }
            return source
        }

        static func oauth2(_ name: String, _ change: @escaping @Sendable (inout OAuth2Options) -> Void)
            -> Source
        {
            request(name) { request in
                var options = OAuth2Options(
                    clientID: "me", grant: .clientCredentials(secret: nil), tokenURL: "http://far/token")
                change(&options)
                request.options.authorization = .oauth2(options)
            }
        }
    }

    private static let sources: [Source] = [
        Source(testDescription: "a setting", configured: secret),
        Source(testDescription: "the path of a secret URL", configured: "http://far/\(secret)/send"),
        Source(testDescription: "the query of a secret URL", configured: "http://far/?a=\(secret)"),
        Source(testDescription: "the user of a secret URL", configured: "http://\(secret)@far/"),
        Source(testDescription: "the link", change: { $0.ackURL = "http://am/ack/\(secret)" }),
        Source(
            testDescription: "the button",
            change: { ($0.ackToken, $0.integration.ackDuration) = (secret, .hours(1)) }),
        Source(testDescription: "a file", use: { _ = await $0.readFile("/secret") }),
        Source(testDescription: "a value of the attempt", use: { $0.recordSecret(secret) }),
        .request("a password in the URL") { $0.url = "http://me:\(secret)@far/" },
        .request("a parameter") { $0.url = "http://far/?access_token=\(secret)" },
        .request("a header") { $0.headers.add("X-Auth-Token", secret) },
        .request("a header with a scheme") { $0.headers.add("Authorization", "Key \(secret)") },
        .request("a header from a file") { $0.options.headers = [.init(name: "A", values: [.file("/s")])] },
        .request("a header for the proxy") {
            $0.options.proxyConnectHeaders = [.init(name: "A", values: [.file("/s")])]
        },
        .request("the proxy") { $0.options.proxy = .url("http://me:\(secret)@proxy", noProxy: "") },
        .request("basic authentication") {
            $0.options.authorization = .basic(username: .inline("me"), password: .file("/s"))
        },
        .request("credentials") { $0.options.authorization = .credentials(type: "Key", .inline(secret)) },
        .oauth2("a client's secret") { $0.grant = .clientCredentials(secret: .file("/s")) },
        .oauth2("a parameter for tokens") { $0.parameters = [.init(name: "password", value: secret)] },
        .oauth2("the URL of tokens") { $0.tokenURL = "http://me:\(secret)@far/" },
        .oauth2("the proxy for tokens") { $0.proxy = .url("http://me:\(secret)@proxy", noProxy: "") },
    ]

    @Test(arguments: sources) func `a secret from any source is redacted in each output`(source: Source) async
    {
        let outputs = Mutex<[String]>([])
        let show: @Sendable (String) -> Void = { text in outputs.withLock { $0.append(text) } }
        var context = IntegrationContext(
            http: { _ in Attempts.response(200) },
            readFile: { _ in .success(Array("\(Self.secret)\n".utf8)) },
            externalURL: "http://am", userAgent: "AM/1", millisecondsLeft: { _ in 9_000 },
            log: { line in ([line.message] + line.fields.map { "\($0)" }).forEach(show) })
        context.reportTemplateFailure = { show($1.error) }
        context.reportRejectedRecipient = { show($2) }
        var notification = OneAttempt.notification(
            IntegrationRef(kind: "careless", index: 0, sendResolved: true), isResolved: false)
        source.change(&notification)
        for fails in [false, true] {
            let ending = await DeliveryAttempt.make(
                notification, by: Careless(source: source, fails: fails), over: context,
                hiding: LazyValue { SecretRedactor(tracesOf: [Secret(source.configured)]) })
            show(ending.summary)
            if let request = ending.statusRequest { show("\(await request.ask(over: context))") }
        }
        let texts = outputs.withLock { $0 }
        #expect(texts.count == 13)
        #expect(texts.filter { $0.contains("MARK") || !$0.contains(SecretRedactor.mask) } == [])
    }

    @Test func `a failed request for button presses does not show its URL`() {
        let request = OutgoingRequest(method: "POST", url: "http://far/botMARK-token/getUpdates")
        let failure = #expect(throws: AckChannelFailure.self) {
            try Attempts.refuses(request).acceptedJSON(of: "getUpdates", at: .zero)
        }
        let cause = #"Post "<redacted>": dial tcp 127.0.0.1:1: connect: connection refused"#
        #expect(failure?.text == "getUpdates: " + cause)
        #expect(SlackButton.failure(ofReply: Attempts.refuses(request)) == cause)
    }

    @Test func `a dry run does not show a secret in the envelope of an email`() async throws {
        let configuration = try SecretEchoTests.load(
            "email", "to: MARK-key@x.test, from: c@x.test, html: '', smarthost: 'far:25'")
        let files = FileAccess(read: { _ in [] }, glob: { _ in [] })
        let ready = try configuration.receivers[0].build(IntegrationResources(files: files))[0]
        let dryRun = DryRun(hiding: DryRunSecrets([Secret("MARK-key")]))
        _ = await DeliveryAttempt.make(
            OneAttempt.notification(ready.reference, isResolved: false), by: ready.integration,
            over: dryRun.recordingContext(in: NotificationFixture().context))
        let script = String(decoding: dryRun.script, as: UTF8.self)
        #expect(script.contains("RCPT TO:<<secret>@x.test>") && !script.contains("MARK"))
    }
}
