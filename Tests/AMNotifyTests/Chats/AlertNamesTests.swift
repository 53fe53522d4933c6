import AMCore
import AMMessages
import AMText
import Testing

/// The default text of Slack and Rocket.Chat, whose title shows only the common labels.
@Suite struct AlertNamesTests {
    private static let entries: [String: String] = [
        "slack": "{api_url: 'http://h/'}", "rocketchat": "{api_url: 'http://h/', token: t, token_id: i}",
    ]
    private static let kinds: [String] = entries.keys.sorted()

    private static func alerts(
        _ name: String, _ count: Int = 1, severity: String = "warning", isResolved: Bool = false
    ) -> [NotifiedAlert] {
        (0..<count).map {
            Attempts.alert(
                ["alertname": name, "severity": severity, "pod": "\($0)-\(isResolved)"],
                isResolved: isResolved)
        }
    }

    private static func text(_ kind: String, _ alerts: [NotifiedAlert]) async throws -> String {
        let attempts = try Attempts(kind, entries[kind] ?? "", service: StrictService.service(to: kind))
        #expect(await attempts.attempt(alerts) == "delivered")
        let request: OutgoingRequest = try #require(attempts.sent.last)
        return StrictService.json(request)["attachments"]?[0]?["text"]?.string ?? ""
    }

    @Test(arguments: kinds)
    func `several names are listed with their counts, the firing and most severe ones first`(kind: String)
        async throws
    {
        let parts: [[NotifiedAlert]] = [
            Self.alerts("Backup", 2, isResolved: true), Self.alerts("Restarts", 3),
            Self.alerts("Restarts", severity: "info"), Self.alerts("Unreachable", severity: "critical"),
        ]
        let text: String = try await Self.text(kind, Array(parts.joined()))
        #expect(text == "Firing: Unreachable (1), Restarts (4)\nResolved: Backup (2)")
    }

    @Test(arguments: kinds)
    func `alerts of one name, or without any, get no text`(kind: String) async throws {
        let named: [NotifiedAlert] =
            Self.alerts("Disk", 2) + Self.alerts("Disk", severity: "info", isResolved: true)
        #expect(try await Self.text(kind, named) == "")
        #expect(
            try await Self.text(kind, [Attempts.alert(["pod": "a"]), Attempts.alert(["pod": "b"])]) == "")
    }

    @Test(arguments: kinds)
    func `twenty names are listed, and the other alerts are counted`(kind: String) async throws {
        let firing: [NotifiedAlert] = (10..<35).flatMap { Self.alerts("N\($0)", 2) }
        let text: String = try await Self.text(kind, Self.alerts("Backup", isResolved: true) + firing)
        let names: String = (10..<30).map { "N\($0) (2)" }.joined(separator: ", ")
        #expect(text == "Firing: \(names), 10 more alerts\nResolved: 1 more alert")
    }

    @Test(arguments: kinds)
    func `a name mentions nobody`(kind: String) async throws {
        let text: String = try await Self.text(kind, Self.alerts("<!channel>") + Self.alerts("Disk"))
        #expect(text.contains("channel") && !text.contains("<!channel>"))
    }
}
