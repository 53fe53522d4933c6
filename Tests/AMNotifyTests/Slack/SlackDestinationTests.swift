import AMConfig
import AMCore
import AMNotify
import AMText
import Testing

/// Which entries share a `pause`, and whether a global token overrides a webhook.
@Suite struct SlackDestinationTests {
    private static let environment = DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil })

    private static func source(_ entries: [String], global: String = "slack_app_token: t") -> [UInt8] {
        let list = entries.map { "{pause: 1s, \($0)}" }.joined(separator: ", ")
        let text =
            "{global: {\(global)}, route: {receiver: a}, receivers: [{name: a, slack_configs: [\(list)]}]}"
        return Array(text.utf8)
    }

    private static func destinations(_ source: [UInt8]) throws -> [UInt64?] {
        try ConfigurationLoader(catalogue: .known, environment: environment).load(source, directory: "/")
            .settings.receivers[0].integrations.map(\.destination)
    }

    /// The two entries differ in the place of `?`.
    @Test(arguments: [
        ("channel: c?", false), ("channel: c, title: t?", true), ("channel: c, app_token: t?", false),
        ("channel: c, app_token_file: /t?", false), ("channel: c?, app_url: 'http://h/proxy'", false),
        ("channel: c?, api_url: 'http://h/chat.postMessage', http_config: {bearer_token: t}", false),
        ("channel: c, api_url: 'http://h/chat.postMessage', http_config: {bearer_token: t?}", false),
        ("channel: c?, api_url: 'http://h/'", true), ("api_url: 'http://h/?'", false),
    ])
    func `a pause belongs to a webhook, or to a token and a channel`(entry: String, isShared: Bool) throws {
        let found = try Self.destinations(Self.source(["1", "2"].map { entry.replacing("?", with: $0) }))
        #expect((found[0] == found[1]) == isShared)
    }

    @Test(arguments: [("", true), (", channel: c", false)])
    func `a global token overrides a URL file only with a channel, and with a note`(
        more: String, usesFile: Bool
    ) throws {
        let source = Self.source(["api_url_file: /url" + more])
        let webhook = try Self.destinations(Self.source(["api_url_file: /url"], global: ""))
        let found = try Self.destinations(source)
        #expect((found == webhook) == usesFile)
        let check = ConfigCheck(
            ConfigCheck.Options(environment: Self.environment, explains: true),
            files: FileAccess(read: { _ in [] }, glob: { _ in [] }))
        let notes = check.check(source, path: "am.yml").findings.filter { $0.code == "url-file-ignored" }
        #expect(notes.map(\.severity) == (usesFile ? [] : [.note]))
    }

    @Test(arguments: ["update_message", "post_updates_to_thread"])
    func `a webhook cannot update or reply beside a global token either`(key: String) throws {
        let entry = "api_url_file: /url, \(key): true"
        let error = #expect(throws: (any Error).self) { try Self.destinations(Self.source([entry])) }
        #expect(String(describing: error).contains(key))
        #expect(try Self.destinations(Self.source([entry + ", channel: c"])).count == 1)
    }
}
