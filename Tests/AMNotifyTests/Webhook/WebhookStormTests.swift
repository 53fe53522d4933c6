import AMCore
import AMMessages
import AMNotify
import AMText
import Testing

/// Custom bodies whose templates exceed a limit for a large group.
@Suite struct WebhookStormTests {
    /// Exceeds the size of a string above `maxAlerts`, as a template that collects its text does. Doubling reaches
    /// the limit much sooner than appending.
    private static func exceeding(above maxAlerts: Int) -> String {
        #"{{ if gt (len .Alerts) \#(maxAlerts) }}{{ $s := "x" }}{{ range 40 }}{{ $s = print $s $s }}{{ end }}{{ end }}"#
    }

    /// The resolved alerts come first, and only the last firing alert is new and in another zone.
    private static let alerts: [NotifiedAlert] = (0..<128).map { number in
        var alert: NotifiedAlert = Attempts.alert(
            ["pod": "p\(number)", "zone": number == 127 ? "b" : "a"], isResolved: number < 100)
        alert.isNew = number == 127
        return alert
    }

    private static let facts: String =
        "{{ .Status }} {{ len .Alerts }} {{ len .Alerts.Firing }} {{ (index .Alerts 0).Labels.pod }}"
        + "{{ .CommonLabels.zone }}"

    @Test(arguments: [
        ("payload: {text: 'TEXT'}", 128, #"{"text":"firing 128 28 p0"}"#),
        ("payload: {text: 'TEXT'}", 100, #"{"text":"firing 64 28 p127"}"#),
        (#"payload: '{"text": "TEXT"}'"#, 1, #"{"text":"firing 1 1 p127"}"#),
        (#"body: '{"text":"TEXT"}'"#, 20, #"{"text":"firing 16 16 p127"}"#),
    ])
    func `a body keeps its structure and its status, with the most urgent alerts`(
        keys: String, maxAlerts: Int, body: String
    ) async throws {
        let setting: String = keys.replacing("TEXT", with: Self.exceeding(above: maxAlerts) + Self.facts)
        let attempts = try Attempts("webhook", "{url: 'http://h/', \(setting)}")
        #expect(await attempts.attempt(Self.alerts) == "delivered")
        #expect(attempts.sent.map { $0.text.trimmingWhiteSpace() } == [body])
        #expect(attempts.failures == [])
        let warnings: [String] =
            maxAlerts == 128 ? [] : ["Omitted alerts because a template exceeded a limit"]
        #expect(attempts.lines.map(\.message) == warnings)
    }

    @Test func `a limit keeps only alerts that max_alerts admits`() async throws {
        let text: String = Self.exceeding(above: 60) + Self.facts
        let attempts = try Attempts(
            "webhook", "{url: 'http://h/', max_alerts: 102, payload: {text: '\(text)'}}")
        #expect(await attempts.attempt(Self.alerts) == "delivered")
        #expect(attempts.sent.map { $0.text.trimmingWhiteSpace() } == [#"{"text":"firing 51 2 p100a"}"#])
    }

    /// The last error quotes the words of a limit.
    @Test(arguments: [
        exceeding(above: 0), "{{ if gt (len .Alerts) 1 }}{{ .No.Such }}{{ end }}",
        #"{{ if gt (len .Alerts) 1 }}{{ match "(: exceeded maximum size" "" }}{{ end }}"#,
    ])
    func `another error, or a limit that one alert exceeds, sends the facts of all alerts`(template: String)
        async throws
    {
        let attempts = try Attempts("webhook", "{url: 'http://h/', payload: {text: '\(template)'}}")
        #expect(await attempts.attempt(Array(Self.alerts.suffix(2))) == "delivered")
        #expect(attempts.sent.map { $0.text.contains("p126") && $0.text.contains("p127") } == [true])
        #expect(attempts.failures.map(\.field) == ["payload"])
        #expect(attempts.lines.isEmpty)
    }
}
