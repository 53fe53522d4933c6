import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMTemplate
import AMTesting
import AMText
import AMWeb
import Testing

@testable import AMServer

/// Sending and cancelling notifications.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct NotificationSenderTests {
    /// An integration whose behaviour a test defines.
    private struct Probe: Integration {
        var body: @Sendable (Notification, IntegrationContext) async throws(DeliveryFailure) -> Receipt

        func deliver(
            _ notification: Notification, over out: IntegrationContext
        ) async throws(DeliveryFailure) -> Receipt { try await body(notification, out) }
    }

    private static func notification(_ number: UInt64, kind: String = "webhook") -> Notification {
        Notification(
            id: DeliveryID(number: number), generation: 0, receiver: "team", receiverLabels: [:],
            integration: IntegrationRef(kind: kind, index: 0, sendResolved: true), groupKey: "{}:{}",
            groupLabels: [:], routeLabels: [:], alerts: [], reason: .firstNotification,
            flushedAt: Timestamp(seconds: 1_800_000_000), deadline: SteadyTime(nanoseconds: 7), attempt: 1,
            repeatInterval: .hours(4), receiverValues: [])
    }

    private static let context = IntegrationContext(
        http: { _ in .success(IncomingResponse(status: 200)) }, readFile: { _ in .success([]) },
        externalURL: "", userAgent: "", millisecondsLeft: { Int($0.deadline.nanoseconds) })

    /// A configuration in which all webhooks are a test's own integration.
    private static func configuration(_ probe: Probe) throws -> LoadedConfiguration {
        let kind = IntegrationKind<any Integration>(WebhookSection.self) { _, _ in probe }
        let loader = ConfigurationLoader(
            catalogue: IntegrationCatalogue([kind]),
            environment: DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil }))
        let file =
            "route: {receiver: team}\nreceivers: [{name: team, webhook_configs: [{url: 'http://x/'}]}]\n"
        let files = FileAccess(read: { _ in [] }, glob: { _ in [] })
        return try LoadedConfiguration(
            loader.load(Array(file.utf8), directory: "."),
            IntegrationResources(files: files, templates: TemplateSet(functions: FunctionTable())))
    }

    /// A sender for one integration, and its reports: number and outcome.
    private static func sender(
        _ body:
            @escaping @Sendable (Notification, IntegrationContext) async throws(DeliveryFailure) -> Receipt
    ) throws -> (NotificationSender, AsyncStream<String>) {
        let configurations = ConfigurationStore(try configuration(Probe(body: body)))
        let (reports, report) = AsyncStream.makeStream(of: String.self)
        let sender = NotificationSender(configurations, in: context) { outcome in
            let summary =
                switch outcome.result {
                case .delivered(let keep): "delivered, keeps \(keep?.count ?? 0)"
                case .failed(let text, let retry, let reason): "\(text), \(retry), \(reason)"
                }
            report.yield("\(outcome.id.number): \(summary)")
        }
        return (sender, reports)
    }

    private static func first(_ count: Int, of reports: AsyncStream<String>) async -> [String] {
        var all: [String] = []
        for await one in reports.prefix(count) { all.append(one) }
        return all.sorted()
    }

    @Test func `each notification has one outcome`() async throws {
        let (sender, reports) = try Self.sender { notification, out throws(DeliveryFailure) in
            if notification.id.number == 2 {
                throw DeliveryFailure("no", mayRetry: true, reason: .serverError)
            }
            if notification.id.number == 3 {
                throw DeliveryFailure("\(out.millisecondsLeft(notification)) ms", mayRetry: false)
            }
            return Receipt()
        }
        for number in 1...3 { sender.deliver(Self.notification(UInt64(number))) }
        sender.deliver(Self.notification(4, kind: "slack"))
        let all = await Self.first(4, of: reports)
        let expected = [
            "1: delivered, keeps 0", "2: no, true, serverError", "3: 7 ms, false, other",
            "4: team/slack[0] is not configured any more, false, other",
        ]
        #expect(all == expected && sender.count == 0)
    }

    @Test func `a cancelled notification has no outcome, whether its delivery had begun or not`() async throws
    {
        let (begun, began) = AsyncStream.makeStream(of: Void.self)
        let (ended, end) = AsyncStream.makeStream(of: Bool.self)
        let (sender, reports) = try Self.sender { notification, _ throws(DeliveryFailure) in
            guard notification.id.number == 2 else { return Receipt() }
            began.yield()
            // Ends when it is cancelled, as a request of the client does.
            let (never, hold) = AsyncStream.makeStream(of: Void.self)
            for await _ in never {}
            withExtendedLifetime(hold) {}
            end.yield(Task.isCancelled)
            throw DeliveryFailure("context canceled", mayRetry: false, reason: .contextCanceled)
        }
        sender.cancel(DeliveryID(number: 1))
        sender.deliver(Self.notification(1))
        sender.deliver(Self.notification(2))
        var starts = begun.makeAsyncIterator()
        await starts.next()
        sender.cancel(DeliveryID(number: 2))
        var ends = ended.makeAsyncIterator()
        let wasCancelled = await ends.next()
        sender.deliver(Self.notification(3))
        let all = await Self.first(1, of: reports)
        // Both were sent before, so nothing is kept of them.
        sender.cancel(DeliveryID(number: 1))
        sender.cancel(DeliveryID(number: 3))
        #expect(wasCancelled == true && all == ["3: delivered, keeps 0"] && sender.count == 0)
    }

    @Test func `a configuration is found by its generation until it is old`() throws {
        let configuration = try Self.configuration(Probe { _, _ throws(DeliveryFailure) in Receipt() })
        let store = ConfigurationStore(configuration)
        for generation in 1...7 { #expect(store.add(configuration) == generation) }
        let isKept = store.configuration(of: 0) != nil
        _ = store.add(configuration)
        #expect(isKept && store.configuration(of: 0) == nil && store.configuration(of: 8) != nil)
    }

    @Test func `a failed reload shows until the engine has taken a later configuration`() throws {
        let configuration = try Self.configuration(Probe { _, _ throws(DeliveryFailure) in Receipt() })
        let store = ConfigurationStore(configuration)
        let before = store.status(of: 0).isCurrent
        store.loadFailed("no route")
        let next = store.add(configuration)
        #expect(before && !store.status(of: 0).isCurrent && store.status(of: next).isCurrent)
    }
}
