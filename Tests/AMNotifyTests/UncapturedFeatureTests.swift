import AMConfig
import AMCore
import AMNotify
import AMText
import Testing

/// What Alertmanager 0.35 has added to notifications. The expectations follow its source.
@Suite struct UncapturedFeatureTests {
    private static func body(_ attempts: Attempts, _ alerts: [NotifiedAlert] = [Attempts.firing]) async throws
        -> JSONValue
    {
        _ = await attempts.attempt(alerts)
        return StrictService.json(try #require(attempts.sent.first))
    }

    private static func rocketchat(_ template: String) throws -> Attempts {
        try Attempts("rocketchat", "{token: t, token_id: i, message_text: '\(template)'}")
    }

    @Test(arguments: [
        (#"{{ (index .Alerts 0).StartsAt | addDuration "-30m" }}"#, "1799997200000"),
        (#"{{ addDuration "1h1.5ms" (index .Alerts 0).StartsAt }}"#, "1800002600001"),
        (#"{{ list "a" 1 2.5 true nil (list 1 2) | join "," }}"#, "a,1,2.5,true,<nil>,[1 2]"),
        (#"{{ .GroupLabels.SortedPairs | join "," }}"#, "{alertname Disk}"),
        (#"({{ join "," nil }}{{ join "," list }})"#, "()"),
    ])
    func `message_text of Rocketchat has the results of addDuration and join`(template: String, text: String)
        async throws
    {
        #expect(try await Self.body(Self.rocketchat(template))["text"]?.string == text)
    }

    @Test(arguments: [
        (#"{{ addDuration "1d" now }}"#, "unknown unit"),
        (#"{{ join "," "a" }}"#, "join expects a slice or array, got string"),
    ])
    func `wrong arguments are named`(template: String, error: String) async throws {
        let attempts = try Self.rocketchat(template)
        _ = await attempts.attempt()
        #expect("\(attempts.failures)".contains(error))
    }

    @Test(arguments: ["007", "true", "", "a: b # c", "two\nlines <&> \"é\" 😀"])
    func `a text that passes toJson arrives as that text`(value: String) async throws {
        let attempts = try Attempts(
            "webhook", "{url: 'http://h/', payload: {id: '{{ .CommonAnnotations.id | toJson }}'}}")
        #expect(
            try await Self.body(attempts, [Attempts.alert(annotations: ["id": value])])["id"]
                == .string(value))
    }

    @Test func `incidentio gets its metadata, also if one template fails`() async throws {
        let metadata = "{count: '{{ len .Alerts }}', broken: '{{ .Nope }}'}"
        let attempts = try Attempts(
            "incidentio", "{url: 'http://h/', alert_source_token: t, max_alerts: 1, metadata: \(metadata)}")
        _ = await attempts.attempt([Attempts.firing, Attempts.firing])
        #expect(
            attempts.sent[0].text.hasSuffix(
                #""truncatedAlerts":1,"metadata":{"broken":"","count":"1"}}"# + "\n"))
        #expect(attempts.failures.count == 1)
    }

    @Test(arguments: ["corp_id: '{{ .Nope }}', api_secret: s", "corp_id: c, api_secret: '{{ .Nope }}'"])
    func `WeChat is not asked for a token if a template fails`(keys: String) async throws {
        let attempts = try Attempts("wechat", "{\(keys)}")
        #expect(await attempts.attempt().hasPrefix("failed"))
        #expect(attempts.sent.isEmpty)
    }
}
