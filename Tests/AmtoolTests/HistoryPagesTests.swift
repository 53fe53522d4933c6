import AMTesting
import AMText
import Testing

/// How `amtool history --summary` counts pages. `report.test.js` reads the same cases for the web interface.
struct HistoryPagesTests {
    private static func record(_ sent: JSONValue) throws -> String {
        func text(_ key: String, _ standard: String) -> String { sent[key]?.string ?? standard }
        let (minute, name) = (try #require(sent["minute"]?.integer), text("name", "Disk"))
        return """
            {"time":"2026-01-01T10:\(minute < 10 ? "0" : "")\(minute):00Z","kind":"notification",\
            "outcome":"delivered","receiver":"\(text("receiver", "engineer"))",\
            "integration":"\(text("integration", "twilio[0]"))","groupKey":"\(name)",\
            "reason":"\(text("reason", "first notification"))",\
            "alerts":[{"fingerprint":"\(name)","status":"\(text("status", "firing"))",\
            "labels":{"alertname":"\(name)","severity":"\(text("severity", "critical"))"}}]}
            """
    }

    /// The name, pages, notifications and escalations of each alert name, and then of each receiver.
    private static func rows(_ sent: [JSONValue]) async throws -> [String] {
        let records: String = try sent.reversed().map(record).joined(separator: ",")
        let machine = FakeMachine { _, target, _ in
            guard target.contains("/oncall") else { return (200, #"{"records":[\#(records)]}"#) }
            let shifts: String = target.contains("start=") ? #"{"member":"stand-in"}"# : ""
            return (200, #"[{"receiver":"db","members":["engineer"],"shifts":[\#(shifts)]}]"#)
        }
        return await machine.run("history", "--summary").out.split(separator: "\n")
            .filter { !$0.contains("Pages") }.map {
                $0.split(separator: " ").prefix(4).joined(separator: " ")
            }
    }

    @Test func `pages are counted as in the web interface`() async throws {
        let examples: [JSONValue] = try #require(try VectorFile.json("pages/counts.json").array)
        #expect(!examples.isEmpty)
        for example in examples {
            let rows: [String] = try await Self.rows(try #require(example["sent"]?.array))
            #expect(rows == example["rows"]?.array?.compactMap(\.string), "\(example["name"]?.string ?? "")")
        }
    }
}
