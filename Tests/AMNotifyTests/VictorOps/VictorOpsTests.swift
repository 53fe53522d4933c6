import AMMessages
import AMNotify
import Testing

/// Messages to VictorOps, and failures that do not show its key.
@Suite struct VictorOpsTests {
    @Test func `the type of a message is one that VictorOps supports`() async throws {
        let table = [
            ("INFO", Attempts.firing, "INFO"), ("info", Attempts.firing, "CRITICAL"),
            ("", Attempts.firing, "CRITICAL"), ("WARNING", Attempts.resolved, "RECOVERY"),
        ]
        var faults: [String] = []
        for (type, alert, expected) in table {
            let attempts = try Attempts(
                "victorops", "{api_key: k, routing_key: r, message_type: '\(type)'}")
            _ = await attempts.attempt([alert])
            let text = attempts.sent.first?.text ?? ""
            if !text.contains("\"message_type\":\"\(expected)\"") { faults.append("\(type): \(text)") }
        }
        #expect(faults == [])
    }

    @Test func `the URL, which contains the key, is never shown`() async throws {
        let cause = "dial tcp 127.0.0.1:1: connect: connection refused"
        let table = [
            ("{api_key: k, routing_key: r}", "retry, other: Post \"<redacted>\": \(cause)"),
            (
                "{api_key_file: /k, routing_key: r}",
                "failed, other: failed to read API key from file: open /k: no such file or directory"
            ),
            (
                "{api_key: k, routing_key: '{{ .X }}'}",
                "failed, other: routing_key: template: :1:3: executing \"\" at <.X>: can't evaluate field X "
                    + "in type *template.Data"
            ),
        ]
        var faults: [String] = []
        for (entry, expected) in table {
            let result = await (try Attempts("victorops", entry, service: Attempts.refuses)).attempt()
            if result != expected { faults.append(result) }
        }
        #expect(faults == [])
    }
}
