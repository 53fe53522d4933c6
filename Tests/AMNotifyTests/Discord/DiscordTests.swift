import AMMessages
import AMNotify
import AMText
import Testing

@Suite struct DiscordTests {
    @Test func `Discord responds after the message is posted`() async throws {
        let table = [
            ("https://h/api/webhooks/1/t", "https://h/api/webhooks/1/t?wait=true"),
            ("https://h/w?thread_id=5", "https://h/w?thread_id=5&wait=true"),
            ("https://h/w?wait=false", "https://h/w?wait=false"),
        ]
        for (given, expected) in table {
            let attempts = try Attempts("discord", "{webhook_url: '\(given)'}")
            #expect(await attempts.attempt() == "delivered" && attempts.sent.map(\.url) == [expected])
        }
    }
}
