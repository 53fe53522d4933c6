import AMConfig
import AMCore
import AMTemplate
import AMText
import Testing

@testable import AMNotify

/// A load compiles each text once, and renderings compile each pattern once.
struct CompilingOnceTests {
    private static let zones = ZoneDatabase { _ in nil }
    private static let files = FileAccess(read: { _ in [] }, glob: { _ in [] })

    /// The programs that the check and the integrations of some receivers need.
    private static func programs(receivers: Int, _ entry: (Int) -> String) throws -> Int {
        let names = (0..<receivers).map { "team-\($0)" }
        let source =
            "global: {smtp_from: a@example.org, smtp_smarthost: '127.0.0.1:25'}\n"
            + "route: {receiver: team-0}\nreceivers:\n"
            + names.enumerated().map { "- {name: \($1), \(entry($0))}\n" }.joined()
        let environment = DecodingEnvironment(dialect: .fallback, zones: zones)
        let configuration = try ConfigurationLoader(catalogue: .known, environment: environment)
            .load(Array(source.utf8), directory: ".")
        let cache = TemplateCache(try TemplateLoading(zones: zones).load([], files: files))
        #expect(TemplateCheck(cache).faults(of: configuration).isEmpty)
        _ = try LoadedConfiguration(
            configuration, IntegrationResources(files: files, cache: cache), receivers: Set(names))
        return cache.programCount
    }

    @Test(arguments: [
        "email_configs: [{to: b@example.org}]", "slack_configs: [{api_url: 'http://127.0.0.1/'}]",
        "pagerduty_configs: [{routing_key: k}]", "telegram_configs: [{bot_token: t, chat_id: 1}]",
    ])
    func `more receivers with the same texts need no more programs`(entry: String) throws {
        let one = try Self.programs(receivers: 1) { _ in entry }
        #expect(one > 0)
        #expect(try Self.programs(receivers: 20) { _ in entry } == one)
    }

    @Test func `a page of its own around the default one takes one program for each receiver`() throws {
        func entry(_ team: Int) -> String {
            #"email_configs: [{to: b@example.org, html: '\#(team) {{ template "email.default.html" . }}'}]"#
        }
        #expect(try Self.programs(receivers: 20, entry) == Self.programs(receivers: 1, entry) + 19)
    }

    @Test func `a pattern in use is kept while others come and go`() throws {
        let cache = PatternCache()
        let (used, idle) = (try cache.regexp(#"\s+"#), try cache.regexp("idle"))
        for number in 0..<2 * PatternCache.capacity {
            _ = try cache.regexp(TemplateText("pod-\(number)"))
            _ = try cache.regexp(#"\s+"#)
        }
        #expect(try cache.regexp(#"\s+"#) === used)
        #expect(try cache.regexp("idle") !== idle)
    }

    @Test func `a long pattern is not kept`() throws {
        let cache = PatternCache()
        let pattern = TemplateText(String(repeating: "a", count: PatternCache.maxPatternBytes + 1))
        let first = try cache.regexp(pattern)
        #expect(try cache.regexp(pattern) !== first)
    }
}
