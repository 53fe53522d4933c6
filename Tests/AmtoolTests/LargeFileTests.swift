import AMText
import Testing

@testable import amtool

/// A file that exceeds its limit is an error. Tests/scenarios checks real files and pipes.
@Suite struct LargeFileTests {
    private static let limit = 1_000
    private static let settings = "/home/.config/amtool/config.yml"
    private static let files = [
        "am.yml": """
        templates: [t.tmpl]
        route: {receiver: a}
        receivers: [{name: a, webhook_configs: [{url_file: url}]}]
        inbound_webhooks: [{name: hook, labels: {alertname: Down}, lasts: 1h}]
        """,
        "t.yml": """
        config: am.yml
        tests: [{name: t, alerts: [{labels: {alertname: A}}], until: 1m, expect: [{at: 30s, receiver: a}]}]
        """,
        "t.tmpl": "", "url": "http://127.0.0.1/", "d/more.yml": "", "list": "[]", "object": "{}",
        "token": "a",
        "export": "", "flags": "alert", "access.yml": "grants: [{to: [anyone], can: [read]}]",
        "http.yml": "tls_config: {ca_file: ca.pem}", "ca.pem": "-----BEGIN CERTIFICATE-----",
        "/dev/stdin": "[]", settings: "author: on-call",
    ]

    @Test(arguments: [
        ("check-config am.yml", "am.yml"), ("check-config am.yml", "t.tmpl"), ("check-config", "/dev/stdin"),
        ("check-config /dev/stdin", "/dev/stdin"), ("check-config --config.dir=d am.yml", "d/more.yml"),
        ("check-config --web.access-file=access.yml am.yml", "access.yml"),
        ("check-config --explain am.yml", "url"), ("config routes --config.file=am.yml", "am.yml"),
        ("config test t.yml", "t.yml"), ("config test t.yml", "am.yml"), ("config test t.yml", "t.tmpl"),
        ("config test t.yml", "url"), ("config diff am.yml am.yml", "am.yml"),
        ("config diff am.yml am.yml", "t.tmpl"), ("config diff am.yml am.yml --alerts=list", "list"),
        ("config diff am.yml am.yml --alerts=-", "/dev/stdin"),
        ("config diff am.yml am.yml --replay-file=export", "export"),
        ("config diff am.yml am.yml --replay-file=-", "/dev/stdin"), ("silence import list", "list"),
        ("silence import", "/dev/stdin"), ("inbound test --config.file=am.yml hook object", "object"),
        ("inbound test --config.file=am.yml hook", "/dev/stdin"),
        ("template render --template.glob=t.tmpl --template.text=a", "t.tmpl"),
        ("template render --template.glob=t.tmpl --template.text=a --template.data=object", "object"),
        ("alert --token-file=token", "token"), ("alert --http.config.file=http.yml", "http.yml"),
        ("alert --http.config.file=http.yml", "ca.pem"), ("@flags", "flags"), ("alert", settings),
    ])
    func `each command reports a file beyond the limit, and reads one at the limit`(
        command: String, path: String
    ) async throws {
        let content = try #require(Self.files[path])
        for size in [Self.limit, Self.limit + 1] {
            var files = Self.files
            files[path] = content + String(repeating: "\n", count: size - content.utf8.count)
            let outcome = await FakeMachine(files: files, fileLimit: Self.limit)
                .run(command.split(separator: " ").map(String.init))
            let text = outcome.out + outcome.errors
            guard size > Self.limit else {
                #expect(!text.contains("too large"))
                continue
            }
            #expect(text.contains("read \(path): file too large: the limit is 1,000 bytes"), "\(outcome)")
            #expect(!text.contains("Failure("))
            // To `check-config`, any unreadable secret file is only a note.
            #expect(outcome.code != 0 || command.contains("--explain"))
        }
    }

    @Test func `the rest of a pipe that was too large is not read`() throws {
        let whole = WholeFiles()
        var parts: [[UInt8]] = [[1, 2, 3], [4]]
        for limit in [2, 100] {
            #expect(throws: FileAccess.Failure("read pipe: file too large: the limit is 2 bytes")) {
                try whole.read("pipe", limit: limit) { _ in parts.removeFirst() }
            }
        }
        #expect(try whole.read("other", limit: 2) { _ in parts.removeFirst() } == [4])
    }
}
