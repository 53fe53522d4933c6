import AMConfig
import AMCore
import AMMessages
import AMText
import Synchronization
import Testing

@testable import AMNotify

struct PushoverReceiptTests {
    private static func build(_ keys: String) throws -> (IntegrationRef, Pushover) {
        let entry = "user_key: user, token: HUSH-token, api_url: 'http://far/', \(keys)"
        let files = FileAccess(read: { _ in [] }, glob: { _ in [] })
        let ready = try SecretEchoTests.load("pushover", entry).receivers[0].build(
            IntegrationResources(files: files))
        return (ready[0].reference, try #require(ready[0].integration as? Pushover))
    }

    private static func context(
        _ status: Int, _ body: String, note: @escaping @Sendable (OutgoingRequest) -> Void = { _ in }
    ) -> IntegrationContext {
        IntegrationContext(
            http: { request in
                note(request)
                return .success(IncomingResponse(status: status, body: Array(body.utf8)))
            }, readFile: { _ in .success([]) }, externalURL: "", userAgent: "AM/1",
            millisecondsLeft: { _ in 9_000 })
    }

    private static func kept(_ keys: String, receipt: String = "r1") async throws -> [LogEntry.ReceiverPair]?
    {
        let (reference, pushover) = try build(keys)
        var notification = OneAttempt.notification(reference, isResolved: false)
        notification.ackToken = "TOKEN"
        let context = context(200, #"{"status":1,"receipt":"\#(receipt)"}"#)
        let ending = await DeliveryAttempt.make(notification, by: pushover, over: context)
        guard case .delivered(let keep) = ending.result else { throw TextFailure(ending.summary) }
        return keep
    }

    private static func receipt() async throws -> ButtonReceipt {
        let key = LogKey(groupKey: "{}:{}", receiver: "r", integration: "pushover", index: 0)
        let values = try #require(try await kept("ack_button: true"))
        let entry = LogEntry(
            key: key, timestamp: .zero, firing: [], resolved: [], receiverValues: values, expiresAt: .zero)
        return try #require(ButtonReceipt(entry, ButtonReceipt.valueKey))
    }

    @Test func `only a message of priority 2 with a button keeps its receipt`() async throws {
        #expect(try await Self.receipt().id == "r1")
        #expect(try await Self.kept("") == nil)
        #expect(try await Self.kept("ack_button: true, priority: '1'") == nil)
        #expect(try await Self.kept("ack_button: true", receipt: "../x") == nil)
    }

    @Test func `a message whose firing alerts are all acknowledged starts no siren`() async throws {
        let (reference, pushover) = try Self.build("ack_button: true")
        var notification = OneAttempt.notification(reference, isResolved: false)
        notification.reason = .someAlertsResolved
        for i in notification.alerts.indices { notification.alerts[i].acknowledgedBy = "on-call" }
        let body = Mutex("")
        let context = Self.context(200, #"{"status":1}"#) { request in
            body.withLock { $0 = request.url + request.text }
        }
        #expect(await DeliveryAttempt.make(notification, by: pushover, over: context).summary == "delivered")
        #expect(body.withLock { $0 }.contains("priority=0"))
    }

    @Test func `receipts are read and cancelled below api_url`() async throws {
        let receipt = try await Self.receipt()
        let lines = Mutex<[String]>([])
        let receipts = try #require(try Self.build("ack_button: true").1.receipts)
        let context = Self.context(200, #"{"status":1}"#) { request in
            lines.withLock { $0.append("\(request.method) \(request.url) \(request.text)") }
        }
        for request in [ReceiptRequest.read(receipt), .cancel(receipt)] {
            #expect(await receipts.send(request, over: context) == .unpressed)
        }
        #expect(
            lines.withLock { $0 } == [
                "GET http://far/1/receipts/r1.json?token=HUSH-token ",
                "POST http://far/1/receipts/r1/cancel.json token=HUSH-token",
            ])
    }

    @Test(arguments: [
        (200, #"{"status":1,"acknowledged":0,"expired":0}"#, "unpressed"),
        (200, #"{"status":1,"acknowledged":1,"expired":1}"#, "pressed"),
        (200, #"{"status":1,"acknowledged":0,"expired":1}"#, "over"),
        (404, #"{"status":0,"receipt":"not found"}"#, "over"), (404, "<html>", "failed"),
        (400, #"{"status":0,"token":"invalid","errors":["HUSH-token"]}"#, "failed"),
        (200, #"{"status":0,"acknowledged":1}"#, "failed"), (200, "<html>", "failed"), (500, "", "failed"),
    ])
    func `only Pushover's own confirmation counts`(status: Int, body: String, expected: String) async throws {
        let receipts = try #require(try Self.build("ack_button: true").1.receipts)
        let outcome =
            "\(await receipts.send(.read(try await Self.receipt()), over: Self.context(status, body)))"
        #expect(outcome.hasPrefix(expected))
        #expect(!outcome.contains("HUSH"))
    }

    @Test func `a broken connection does not show the token`() async throws {
        let receipts = try #require(try Self.build("ack_button: true").1.receipts)
        var context = Self.context(200, "")
        context.http = { .failure(TransportFailure(.connection, "malformed response \($0.url)")) }
        #expect(
            await receipts.send(.read(try await Self.receipt()), over: context)
                == .failed(
                    "malformed response http://far/1/receipts/r1.json?token=<secret>", retryAfter: .zero))
    }

    @Test func `with a button, the token cannot be a template`() {
        let error = #expect(throws: ConfigError.self) {
            try SecretEchoTests.load("pushover", "user_key: u, token: '{{ .Receiver }}', ack_button: true")
        }
        #expect(error?.text.contains("token must not be a template") == true)
    }
}
