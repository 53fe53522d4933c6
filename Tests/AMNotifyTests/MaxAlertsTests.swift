import AMCore
import AMMessages
import AMText
import Testing

/// `max_alerts` shortens the list of alerts, and does not change the status.
@Suite struct MaxAlertsTests {
    private static let facts: String = "{{ .Status }} {{ len .Alerts }} {{ .CommonLabels.pod }}"

    /// The body for two alerts, of which the resolved one is listed.
    private static func body(_ kind: String, _ keys: String, isCutResolved: Bool = false) async throws
        -> String
    {
        let attempts = try Attempts(kind, "{url: 'http://h/', max_alerts: 1, \(keys)}")
        let alerts: [NotifiedAlert] = [
            Attempts.alert(["pod": "listed"], isResolved: true),
            Attempts.alert(["pod": "cut"], isResolved: isCutResolved),
        ]
        #expect(await attempts.attempt(alerts) == "delivered")
        return try #require(attempts.sent.first).text
    }

    @Test(arguments: [("webhook", ""), ("incidentio", "alert_source_token: t")])
    func `the status covers the alerts that are cut`(kind: String, keys: String) async throws {
        for (isCutResolved, status) in [(false, "firing"), (true, "resolved")] {
            let text: String = try await Self.body(kind, keys, isCutResolved: isCutResolved)
            let json = try JSONValue(parsing: Array(text.utf8))
            #expect(json["status"]?.string == status)
            #expect(json["alerts"]?.array?.map { $0["status"]?.string } == ["resolved"])
            #expect(json["commonLabels"]?["pod"]?.string == "listed")
        }
    }

    @Test(arguments: [
        ("webhook", "payload: {text: 'TEXT'}"), ("webhook", #"body: '"TEXT"'"#),
        ("incidentio", "alert_source_token: t, metadata: {text: 'TEXT'}"),
    ])
    func `templates get the status of the whole group`(kind: String, keys: String) async throws {
        let setting: String = keys.replacing("TEXT", with: Self.facts)
        #expect(try await Self.body(kind, setting).contains("firing 1 listed"))
        #expect(try await Self.body(kind, setting, isCutResolved: true).contains("resolved 1 listed"))
    }

    @Test func `the summary and the fallback text do not report a resolution`() async throws {
        #expect(try await Self.body("webhook", "payload: {text: '{{ .Summary }}'}").contains("cut"))
        let fallback: String = try await Self.body("webhook", "payload: {text: '{{ .No.Such }}'}")
        #expect(fallback.contains("[FIRING:1]") && fallback.contains("pod = listed"))
        #expect(!fallback.contains("pod = cut"))
    }
}
