import AMMessages
import AMNotify
import AMText
import Testing

/// Messages to Pushover, and failures that do not show its keys.
@Suite struct PushoverTests {
    /// The parameters of the only request.
    private static func parameters(_ entry: String) async throws -> [String: String] {
        let attempts = try Attempts("pushover", "{user_key: u, token: t, \(entry)}")
        _ = await attempts.attempt()
        let query = attempts.sent.first?.url.split(separator: "?", maxSplits: 1).last ?? ""
        return Dictionary(URLQuery.parse(String(query)).parameters) { $1 }
    }

    @Test func `durations are whole seconds, and a lifetime below one second is left out`() async throws {
        let short = try await Self.parameters("retry: 1999ms, expire: 1h0.5s, ttl: 999ms")
        let long = try await Self.parameters("ttl: 1s, html: true, message: '{{ \"<b>\" }}'")
        let found = [
            short["retry"], short["expire"], short["ttl"], long["ttl"], long["html"], long["message"],
        ]
        #expect(found == ["30", "3600", nil, "1", "1", "&lt;b&gt;"])
    }

    @Test func `all texts and the durations of an emergency message are within the limits`() async throws {
        let long = String(repeating: "x", count: 2_000)
        let table = [
            "title: \(long), message: \(long), url: 'http://h/\(long)', url_title: \(long)",
            "retry: 1s, expire: 24h", "retry: 0s", "priority: high", "priority: ' 1 '", "priority: '2.0'",
        ]
        var faults: [String] = []
        for entry in table {
            let attempts = try Attempts(
                "pushover", "{user_key: u, token: t, \(entry)}",
                service: StrictService.service(to: "pushover")
            )
            let result = await attempts.attempt()
            if result != "delivered" { faults.append("\(entry.prefix(30)): \(result)") }
        }
        #expect(faults == [])
    }

    @Test func `the URL, which contains the keys, is never shown`() async throws {
        let cause = "dial tcp 127.0.0.1:1: connect: connection refused"
        let table = [
            ("{user_key: u, token: t}", "retry, other: Post \"<redacted>\": \(cause)"),
            (
                "{user_key_file: /u, token: t}",
                "failed, other: read user_key_file error: open /u: no such file or directory"
            ),
            (
                "{user_key: u, token_file: /t}",
                "failed, other: read token_file error: open /t: no such file or directory"
            ),
        ]
        var faults: [String] = []
        for (entry, expected) in table {
            let result = await (try Attempts("pushover", entry, service: Attempts.refuses)).attempt()
            if result != expected { faults.append(result) }
        }
        #expect(faults == [])
    }
}
