import AMCore
import AMMessages
import AMNotify
import AMText
import Testing

/// Later notifications of a group as replies to its first message.
@Suite struct TelegramThreadTests {
    private static func values(_ text: String) -> [LogEntry.ReceiverPair] {
        [LogEntry.ReceiverPair(key: "amserver_thread", value: .text(text))]
    }

    /// The chat -1 has become -5, where the message 7 exists and the next one is 8.
    private static func telegram(_ keys: String = "chat_id: -5, threading: {enabled: true}") throws
        -> Attempts
    {
        try Attempts("telegram", "{api_url: 'http://h', bot_token: t, \(keys)}") { request in
            let (body, rejection) = (StrictService.json(request), #"{"ok":false,"error_code":400,"#)
            if body["chat_id"]?.string == "-1" {
                return Attempts.response(400, rejection + #""parameters":{"migrate_to_chat_id":-5}}"#)
            }
            return body["reply_parameters"]?["message_id"]?.integer ?? 7 == 7
                ? Attempts.response(200, #"{"ok":true,"result":{"message_id":8}}"#)
                : Attempts.response(
                    400, rejection + #""description":"Bad Request: message to be replied not found"}"#)
        }
    }

    private static func replies(_ attempts: Attempts) -> [Int?] {
        attempts.sent.map { StrictService.json($0)["reply_parameters"]?["message_id"]?.integer }
    }

    @Test func `later notifications reply to the first message until the incident is over`() async throws {
        let telegram = try Self.telegram()
        #expect(await telegram.attempt() == "delivered" && telegram.kept == Self.values("-5 0 8"))
        _ = await telegram.attempt(kept: Self.values("-5 0 7"), reason: .newAlertsAdded)
        #expect(telegram.kept == nil)
        _ = await telegram.attempt(
            [Attempts.resolved], kept: Self.values("-5 0 7"), reason: .allAlertsResolved)
        #expect(telegram.kept == [] && Self.replies(telegram) == [nil, 7, 7])
    }

    @Test func `if the first message is gone, the reply takes its place`() async throws {
        let telegram = try Self.telegram()
        #expect(await telegram.attempt(kept: Self.values("-5 0 3"), reason: .newAlertsAdded) == "delivered")
        #expect(Self.replies(telegram) == [3, nil] && telegram.kept == Self.values("-5 0 8"))
    }

    @Test(arguments: ["-6 0 7", "-5 2 7", "7", "a b c"])
    func `a message in another chat or topic gets no reply`(kept: String) async throws {
        let telegram = try Self.telegram()
        _ = await telegram.attempt(kept: Self.values(kept), reason: .newAlertsAdded)
        #expect(Self.replies(telegram) == [nil] && telegram.kept == Self.values("-5 0 8"))
    }

    @Test(arguments: [("-5 0 7", [nil, 7]), ("-1 0 7", [7, nil])] as [(String, [Int?])])
    func `in a migrated chat only its own messages get replies`(kept: String, replies: [Int?]) async throws {
        let telegram = try Self.telegram("chat_id: -1, threading: {enabled: true}")
        #expect(await telegram.attempt(kept: Self.values(kept), reason: .newAlertsAdded) == "delivered")
        #expect(Self.replies(telegram) == replies)
    }

    @Test func `without the key there are no replies`() async throws {
        let telegram = try Self.telegram("chat_id: -5")
        _ = await telegram.attempt(kept: Self.values("-5 0 7"), reason: .newAlertsAdded)
        #expect(Self.replies(telegram) == [nil] && telegram.kept == nil)
    }
}
