import AMCore
import AMText
import Testing

/// What links, buttons and their responses carry.
struct ButtonValueTests {
    @Test func `a token gives its link back to the nanosecond, and a part of it gives none`() {
        let link = AckLink(
            groupHash: 1, receiverHash: 2, latestStart: Timestamp(seconds: 1_800_000_000, nanoseconds: 3),
            sentAt: Timestamp(seconds: 1_800_000_004))
        let token = AckKeys.simulated.token(for: link)
        #expect(AckKeys.simulated.link(from: token) == link)
        #expect(
            (0..<token.count).allSatisfy { AckKeys.simulated.link(from: String(token.prefix($0))) == nil })
    }

    @Test(arguments: [
        (20, "less than a minute"), (60, "1 min"), (3_600, "1 h"), (5_400, "1 h 30 min"), (172_800, "2 days"),
    ])
    func `the response says how long an acknowledgement lasts`(seconds: Int, text: String) {
        #expect(AckNotice.held(by: "me", for: .seconds(Int64(seconds))).advice.contains(" in \(text), "))
    }

    @Test(arguments: [
        ("r1 T T", true), ("r1 T", false), ("../r1 T T", false), ("ré T T", false),
        (String(repeating: "r", count: 65) + " T T", false),
    ])
    func `a stored receipt counts only if it is complete, and safe in a URL`(text: String, isValid: Bool) {
        let value = text.replacing("T", with: EngineScene.epoch.wall.rfc3339Nano())
        let entry = LogEntry(
            key: LogKey(groupKey: "{}:{}", receiver: "team", integration: "pushover", index: 0),
            timestamp: .zero,
            firing: [], resolved: [],
            receiverValues: [.init(key: ButtonReceipt.valueKey, value: .text(value))],
            expiresAt: .zero)
        #expect((ButtonReceipt(entry, ButtonReceipt.valueKey) != nil) == isValid)
    }
}
