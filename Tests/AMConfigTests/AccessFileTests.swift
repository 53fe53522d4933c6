import AMBytes
import AMConfig
import AMCore
import AMMessages
import AMNotify
import AMTesting
import AMText
import Testing

/// The file of `--web.access-file`, and the key `silence_policy`.
struct AccessFileTests {
    private static let grants = "grants: [{to: [anyone], can: [read]}]"
    private static let proxy = "networks: [10.0.0.1], user_header: X, groups_header: G"
    private static let hash = AccessFile.hash(of: "a")
    private static let file = AccessFile(dialect: .fallback) { text in
        IPAddress(text.split(separator: ".").compactMap { UInt8($0) })
    }

    private static func problem(_ text: String) -> String {
        do throws(SourceError) {
            _ = try file.read(Array(text.utf8))
            return "none"
        } catch {
            return "\(error.location?.line ?? 0) \(error.text)"
        }
    }

    private static func problem(grant: String) -> String { problem("grants:\n- {\(grant)}") }

    @Test(arguments: ["bypass-policy", "override"])
    func `the right to bypass the policy has two names, and can be confined`(name: String) throws {
        let text = "grants: [{to: [anyone], can: [\(name)], matchers: [team=db]}]"
        #expect(try Self.file.read(Array(text.utf8)).grants.map(\.rights) == [[.bypassPolicy]])
    }

    @Test func `a group that contains the separator is refused with that cause`() {
        let grants = "grants: [{to: ['group:cn=db,ou=teams'], can: [read]}]"
        #expect(
            Self.problem("proxy: {\(Self.proxy)}\n" + grants).contains(#"contains ",", the groups_separator"#)
        )
        #expect(Self.problem("proxy: {\(Self.proxy), groups_separator: ''}\n" + grants) == "none")
    }

    @Test(arguments: [
        ("token: {}", "the file: expected one of the keys tokens, proxy, origins, grants, not \"token\""),
        ("tokens: [a]", "tokens: expected a mapping"),
        ("tokens: {a: \(hash)}", "tokens: expected a list"),
        ("tokens: {a: ['sha256:9f86']}", "tokens: expected sha256: and 64 hexadecimal digits"),
        ("tokens: {'a b': []}", "tokens: a name must be"),
        ("tokens: {a: ['\(hash)'], b: ['\(hash)']}", "tokens: this hash is listed already, for \"a\""),
        ("tokens: {a: ['\(AccessFile.hash(of: ""))']}", "tokens: this is the hash of an empty string"),
        ("proxy: {user_header: X}", "networks: expected a list with at least one entry"),
        ("proxy: {networks: [10.0.0.0/33], user_header: X}", "networks: expected an address or a network"),
        ("proxy: {networks: [10.0.0.0/], user_header: X}", "networks: expected an address or a network"),
        ("proxy: {networks: [localhost], user_header: X}", "networks: expected an address or a network"),
        ("proxy: {networks: [10.0.0.1]}", "user_header: expected a text"),
        ("proxy: {networks: [10.0.0.1], user_header: Authorization}", "user_header: expected the name"),
        (
            "proxy: {networks: [10.0.0.1], user_header: X, groups_separator: '|'}",
            "groups_separator: it has no effect"
        ),
        ("proxy: {\(proxy), groups_separator: ', '}", "groups_separator: expected one character"),
        ("proxy: {\(proxy), all_groups_headers: all}", "all_groups_headers: expected true or false"),
        ("origins: ['*']", "origins: expected an origin"),
        ("origins: ['https://a/']", "origins: expected an origin"),
        ("grants: []", "grants is set already"),
    ])
    func `a mistake is refused with its line and key`(line: String, expected: String) {
        let found = Self.problem(Self.grants + "\n" + line)
        #expect(found.hasPrefix("2 " + expected), "\(found)")
    }

    @Test(arguments: [
        ("can: [read]", "to: expected a list with at least one entry"),
        ("to: [anyone]", "can: expected a list with at least one entry"),
        (
            "to: [anyone], can: [write]",
            "can: expected one of send, page, read, silence, bypass-policy, reload, not"
        ),
        ("to: [everyone], can: [read]", "to: expected anyone, signed-in,"),
        ("to: [token:a], can: [read]", "to: expected token: and a name from tokens, not \"token:a\""),
        ("to: [group:a], can: [read]", "to: nobody is in a group"),
        ("to: [anyone], can: [silence], matcher: [a=b]", "grants: expected one of the keys"),
        (
            "to: [anyone], can: [send], matchers: [a=b]",
            "matchers: they confine only silence and bypass-policy"
        ),
        ("to: [anyone], can: [silence], matchers: []", "matchers: expected a list with at least one entry"),
        ("to: [anyone], can: [silence], matchers: ~", "matchers: expected a list with at least one entry"),
        ("to: [anyone], can: [silence], matchers: ['{}']", "matchers: expected a matcher"),
        ("to: [anyone], can: [silence], matchers: ['a=~\"(\"']", "matchers: "),
    ])
    func `a grant that would not do what it says is refused`(grant: String, expected: String) {
        let found = Self.problem(grant: grant)
        #expect(found.hasPrefix("2 " + expected), "\(found)")
    }

    @Test func `an empty file is refused`() {
        #expect(Self.problem("") == "0 grants: expected a list with at least one entry")
    }

    @Test(arguments: [
        "TOKEN", "TOKEN: a", "tokens: TOKEN", "tokens: {a: TOKEN}", "tokens: {a: [TOKEN]}",
        "tokens: {TOKEN: []}",
        "tokens: {a: ['sha256:TOKEN']}", "origins: [TOKEN]", "grants: [{to: [token:TOKEN], can: [read]}]",
        "grants: [{to: [TOKEN], can: [read]}]", "grants: [{to: [anyone], can: [TOKEN]}]",
        "grants: [{to: [anyone], can: [silence], matchers: [TOKEN]}]", "tokens:\n  TOKEN\n  a: []",
    ])
    func `no error repeats a token`(text: String) {
        let found = Self.problem(text.replacing("TOKEN", with: "amst_" + String(repeating: "x", count: 43)))
        #expect(found != "none")
        #expect(!found.contains("amst_"))
    }

    @Test func `the limits hold`() {
        func origins(_ count: Int) -> String {
            Self.grants + "\norigins: [" + (0..<count).map { "http://h\($0)" }.joined(separator: ",") + "]"
        }
        #expect(Self.problem(origins(AccessFile.maxEntries)) == "none")
        #expect(Self.problem(origins(AccessFile.maxEntries + 1)) == "2 origins: 1001 entries (limit: 1000)")
        let large = Self.grants + String(repeating: "\n", count: AccessFile.maxBytes)
        #expect(Self.problem(large) == "0 the file is larger than 1 MiB")
    }

    @Test func `the examples of the manual load`() throws {
        let blocks = try VectorFile.text("../../docs/guides/access.md").split(separator: "```")
        let examples = blocks.filter { $0.hasPrefix("yaml\n# /etc/amserver/access.yml") }.map { block in
            ["PROMETHEUS", "JOBS"].reduce(String(block.dropFirst(4))) {
                $0.replacing("sha256:HASH_OF_" + $1, with: AccessFile.hash(of: $1))
            }
        }
        #expect(examples.map { Self.problem($0) } == ["none"])
    }

    private static func load(policy: String) throws(ConfigError) -> Configuration<any Integration> {
        let environment = DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil })
        let text = "route: {receiver: a}\nreceivers: [{name: a}]\nsilence_policy: {\(policy)}"
        return try ConfigurationLoader(catalogue: .known, environment: environment)
            .load(Array(text.utf8), directory: ".")
    }

    @Test(arguments: [
        "max_duration: 0s", "comment_pattern: '('", "require_one_of: ['']", "max_alerts: 0",
        "max_alerts: few",
        "max_silences: 1",
    ])
    func `a wrong policy is refused with its key and line`(policy: String) {
        let error = #expect(throws: ConfigError.self) { try Self.load(policy: policy) }
        #expect(error?.text.contains(policy.prefix { $0 != ":" }) == true)
        #expect(error?.location?.line == 3)
    }

    @Test func `the policy is printed as it was written`() throws {
        let lines = ["max_duration: 1w", "comment_pattern: OPS-[0-9]+", "max_alerts: 5"]
        let printed = try Self.load(policy: "max_duration: 1w, comment_pattern: 'OPS-[0-9]+', max_alerts: 5")
        #expect(printed.original.hasSuffix("silence_policy:\n" + lines.map { "  \($0)\n" }.joined()))
    }
}
