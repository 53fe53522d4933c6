import AMConfig
import AMCore
import AMNotify
import AMText
import Testing

/// The findings about Slack's `blocks`.
struct BlocksCheckTests {
    private static let block: String = #"{"type": "divider"}"#
    private static let firing: String =
        "{{ range $i, $a := .Alerts.Firing }}{{ if $i }},{{ end }}\(block){{ end }}"
    private static let definitions: String = """
        {{ define "wrapped" }}{"blocks": [\(block)]}{{ end }}
        {{ define "counted" }}[{"type": "x", "count": {{ .CommonLabels.replicas }}}]{{ end }}
        """

    /// The findings about templates, for one receiver with an entry for each list of settings.
    private static func findings(_ entries: String...) throws -> [ReviewFinding] {
        let source: String = """
            global: {slack_api_url: 'http://localhost/'}
            route: {receiver: a}
            receivers: [{name: a, slack_configs: [{\(entries.joined(separator: "}, {"))}]}]
            templates: [team.tmpl]
            """
        let files = FileAccess(read: { _ in Array(definitions.utf8) }, glob: { [$0] })
        let environment = DecodingEnvironment(dialect: .fallback, zones: ZoneDatabase { _ in nil })
        let checked: CheckedConfig = ConfigCheck(
            ConfigCheck.Options(environment: environment, explains: true), files: files
        )
        .check(Array(source.utf8), path: "am.yml")
        try #require(!checked.isFailed, "\(checked.report)")
        return checked.findings.filter { $0.code.hasPrefix("template-") }
    }

    private static let broken: [(String, String)] = [
        ("'[{{ range .Alerts }}\(block),{{ end }}]'", "(with one alert that fires)"),
        ("'[{{ range .Alerts }}\(block){{ end }}]'", "(with three alerts that fire)"),
        ("'[\(block),{{ if gt (len .Alerts) 1 }}\(block){{ end }}]'", "(with one alert that fires)"),
        ("'{\"blocks\": [\(block)]}'", "must be a list"),
        (#"'{{ template "wrapped" . }}'"#, "must be a list"),
        ("'Disk full'", "invalid JSON"),
        ("[{section: {text: '{{ .CommonLabels.team }}'}}]", "blocks[0] is not an object with a type"),
        ("[\(block), divider]", "blocks[1] is not an object with a type"),
        ("[\(String(repeating: block + ",", count: 51))]", "not 51"),
        ("'[{{ .Stats }}]'", "can't evaluate field Stats"),
    ]

    @Test(arguments: broken)
    func `blocks that the sender rejects get one warning with the cause`(blocks: String, cause: String) throws
    {
        let found: [ReviewFinding] = try Self.findings("blocks: \(blocks)")
        #expect(found.map { "\($0.severity.name) \($0.code)" } == ["warning template-fails"])
        #expect(found.first?.message.contains(cause) == true, "\(found)")
    }

    private static let working: [String] = [
        "null", "[\(block)]", "'[\(firing)]'", "'[{{ if .CommonLabels.team }}\(block){{ end }}]'",
        "'{{ if eq .CommonLabels.team `db` }}[\(block)]{{ end }}'", "'{{ .CommonAnnotations.blocks }}'",
        "'[{{ with .CommonLabels.team }}\(block){{ end }}, \(block)]'",
        "[{type: '{{ .CommonLabels.kind }}'}]",
        #"'{{ template "counted" . }}'"#, "'{{ toJson list }}'",
    ]

    @Test(arguments: working)
    func `blocks that are valid, or only lack the user's labels, have no finding`(blocks: String) throws {
        #expect(try Self.findings("send_resolved: true, blocks: \(blocks)") == [])
    }

    @Test func `resolved alerts are tried only where they are sent`() throws {
        let blocks: String = "blocks: '[\(Self.block), \(Self.firing)]'"
        let found: [ReviewFinding] = try Self.findings(blocks, "send_resolved: true, " + blocks)
        #expect(found.map(\.path.description) == ["receivers[0].slack_configs[1].blocks"])
    }
}
