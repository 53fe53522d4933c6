import AMCore
import AMNotify
import AMText
import Testing

@testable import AMConfig

/// `--config.expand-env`.
struct VariableTests {
    private static let variables = [
        "A": "one", "EMPTY": "", "AGAIN": "${A}", "YAML": "x, b: [c]\n# d", "NULL": "null", "N": "7",
        "NO": "false",
    ]

    private static func receiver(_ keys: String, _ variables: [String: String] = variables) -> TeamFiles {
        TeamFiles(added: ["a.yml": "receivers:\n- name: all\n  " + keys], variables: variables)
    }

    @Test(arguments: [
        ("${A}-${A}", "one-one"), ("${UNSET:-a:-b}", "a:-b"), ("${EMPTY:-d}", "d"), ("${A:-d}", "one"),
        ("a${EMPTY}${UNSET:-}", "a"), ("$${A} $A ${1} $ $$ ${", "${A} $A ${1} $ $$ ${"), ("${AGAIN}", "${A}"),
        ("${YAML}", "x, b: [c]\n# d"), ("${NULL}", "null"), ("é${A} # ${UNSET}", "éone"),
    ])
    func `a variable is replaced once, inside its value`(written: String, value: String) throws {
        let loaded = try Self.receiver("labels:\n    ${KEY}: " + written).load()
        #expect(loaded.written.document.receivers[0].labels == ["${KEY}": value])
    }

    @Test(arguments: ["a\nb\n", "a\nb\r\n", "a\nb\n\n"])
    func `line ends after a value are dropped`(value: String) throws {
        let loaded = try Self.receiver("labels: {x: '<${A}>', y: '${END:-d}'}", ["A": value, "END": "\n"])
            .load()
        #expect(loaded.written.document.receivers[0].labels == ["x": "<a\nb>", "y": "d"])
    }

    @Test func `without the flag a variable is text`() throws {
        let loaded = try TeamFiles(added: ["a.yml": "receivers: [{name: '${A}'}]"]).load()
        #expect(loaded.receivers.map(\.name) == ["all", "${A}"])
    }

    @Test func `a quoted variable may be a number or a boolean, but stays text in a payload`() throws {
        let hook =
            "{url: 'http://127.0.0.1/', max_alerts: '${N}', send_resolved: '${NO}', payload: {id: '${N}'}}"
        let written = try Self.receiver("webhook_configs: [\(hook)]").load().written
        let original = YAMLEmitter.text(of: written.section.print(written.document))
        #expect(original.contains("max_alerts: 7"))
        #expect(original.contains("send_resolved: false"))
        #expect(original.contains(#"id: "7""#))
    }

    @Test func `all variables of a file that are not set are refused by name`() {
        #expect(
            Self.receiver("labels:\n    a: ${X}\n    b: ${Y}").rejection == """
                teams/a.yml:4:8: environment variable X is not set
                teams/a.yml:5:8: environment variable Y is not set
                """)
    }

    @Test(arguments: ["${A", "${A-d}", "${A:?no}", "${A B}", "${UNSET:-${A}}"])
    func `other forms of a shell are refused`(written: String) {
        let rejection = Self.receiver("labels:\n    a: " + written).rejection
        #expect(rejection?.hasPrefix("teams/a.yml:4:8: a variable is written ${NAME}") == true)
    }

    @Test func `variables cannot make a small file large`() {
        let long = ["A": String(repeating: "a", count: ConfigLimits.scalarBytes)]
        let many = (0...16).map { "a\($0): '${A}'" }.joined(separator: ", ")
        #expect(
            Self.receiver("labels: {a: '${A}b'}", long).rejection?.contains("value is longer than") == true)
        #expect(Self.receiver("labels: {\(many)}", long).rejection?.contains("bytes together") == true)
    }

    @Test(
        arguments: [
            "webhook_configs: '${X}'", "webhook_configs: [{url: '${X}'}]",
            "webhook_configs: [{timeout: '${X}'}]",
            "webhook_configs: [{max_alerts: '${X}'}]", "pagerduty_configs: [{url: '${X}'}]",
            "escalate: [{after: '1${X}', receiver: a}]", "escalate: [{after: 1m, receiver: '${X}'}]",
            "email_configs: [{smarthost: '${X}'}]", "on_call: [{location: '${X}'}]", "labels: {name: '${X}'}",
            "labels: {a: !!int '${X}'}",
        ], ["hunterhunter", "Hunter2:hunter/3", "hunter\"\nhunter"])
    func `an error names the variable and has no piece of its value`(keys: String, value: String) {
        let files = Self.receiver(keys, ["X": value])
        let shown = (files.rejection ?? "") + files.checked.explanation
        #expect(!shown.lowercased().contains("hunter"), "\(shown)")
        // A check across the keys of a receiver is reported where the receiver begins.
        #expect(shown.contains("teams/a.yml:\(keys.hasPrefix("labels: {name") ? 2 : 3):"))
        #expect(shown.contains("${X}"))
    }

    @Test func `variables in an integration are hidden and not reported`() throws {
        let files = Self.receiver(
            "pagerduty_configs: [{routing_key: '${X}', url: 'http://127.0.0.1/${PROXY_TOKEN}'}]",
            ["X": "hunter$MY_PASSWORD", "PROXY_TOKEN": "hunter3"])
        let original = try files.load().original
        #expect(!original.contains("hunter"))
        #expect(original.contains("url: http://127.0.0.1/<secret>"))
        #expect(files.checked.findings.map(\.code) == [])
    }
}
