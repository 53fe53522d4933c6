import AMConfig
import AMCore
import AMNotify
import AMText
import Testing

/// A reload cancels a request if, and only if, the settings of its integration may have changed.
@Suite struct SettingsHashTests {
    /// The hash of the first integration. The word is the content of every file, and replaces `WORD`.
    private func hash(_ entries: String, _ global: String, value: String) throws -> UInt64? {
        let text = "{global: {\(global)}, route: {receiver: r}, receivers: [{name: r, \(entries)}]}"
        let environment = DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil })
        let configuration = try ConfigurationLoader<any Integration>(
            catalogue: .known, environment: environment
        )
        .load(Array(text.replacing("WORD", with: value).utf8), directory: "/")
        let files = FileAccess(read: { _ in Array(value.utf8) }, glob: { _ in [] })
        let loaded = try LoadedConfiguration(configuration, IntegrationResources(files: files))
        return loaded.settings.receivers[0].integrations[0].settingsHash
    }

    @Test(arguments: [
        ("webhook_configs: [{url: 'http://WORD/'}]", "", true),
        ("webhook_configs: [{url_file: address}]", "", true),
        ("webhook_configs: [{url: 'http://far/'}]", "http_config: {proxy_url: 'http://WORD/'}", true),
        ("slack_configs: [{channel: c}]", "slack_api_url: 'http://far/WORD'", true),
        ("email_configs: [{to: a@example.org, from: b@example.org}]", "smtp_smarthost: 'WORD:25'", true),
        ("email_configs: [{to: a@b, from: a@b, smarthost: 'far:25', headers: {X: WORD}}]", "", true),
        (
            "email_configs: [{to: a@b, from: a@b, smarthost: 'far:25', headers: {A: a, B: b, C: c}}]", "",
            false
        ),
        (
            "webhook_configs: [{url: 'http://far/', http_config: {authorization: {credentials: WORD}}}]", "",
            true
        ),
        ("slack_configs: [{api_url_file: address}]", "", true),
        ("dingtalk_configs: [{webhook_url_file: address}]", "", true),
        ("dingtalk_configs: [{webhook_url: 'http://far/WORD'}]", "", true),
        ("pagerduty_configs: [{routing_key: WORD}]", "", true),
        ("pagerduty_configs: [{routing_key_file: key}]", "", false),
        ("webhook_configs: [{url: 'http://far/'}, {url: 'http://WORD/'}]", "", false),
        ("webhook_configs: [{url: 'http://far/'}]", "slack_api_url: 'http://far/WORD'", false),
    ])
    func `the hash follows the settings of one integration`(entries: String, global: String, differs: Bool)
        throws
    {
        let (old, new) = (try hash(entries, global, value: "old"), try hash(entries, global, value: "new"))
        #expect((new == nil || old != new) == differs)
    }

    @Test(arguments: [
        ("a: x, b: {c: 1, d: 2}", "b: {d: 2, c: 1}, a: x", false), ("a: x, b: y", "a: y, b: x", true),
        ("a: 1", "a: '1'", true), ("a: 1", "a: true", true), ("a: [x, z]", "a: [z, x]", true),
    ])
    func `the hash follows the values of a payload, and not the order of its keys`(
        old: String, new: String, differs: Bool
    ) throws {
        let entries = "webhook_configs: [{url: 'http://far/', payload: {WORD}}]"
        #expect(try (hash(entries, "", value: old) != hash(entries, "", value: new)) == differs)
    }

    @Test func `another Unicode spelling of a secret changes the hash`() throws {
        let entries = "pagerduty_configs: [{routing_key: WORD}]"
        #expect(try hash(entries, "", value: "e\u{301}") != hash(entries, "", value: "\u{E9}"))
    }
}
