import AMText
import Testing

@testable import amtool

/// Files in the encodings and line endings of Windows, spreadsheets and old editors.
struct SavedFormTests {
    private static let configuration = """
        templates: [words.tmpl]
        route: {receiver: team}
        receivers:
        - name: team
          webhook_configs: [{url: http://hook/, payload: {text: '{{ template "words" . }}'}}]
        """

    private static let template = """
        {{ define "words" }}Müde: {{ .Status }}
        seit heute{{ end }}
        """

    private static let suite = """
        config: am.yml
        routes: [{labels: {a: ü}, receivers: [team]}]
        tests:
        - name: müde
          alerts: [{labels: {alertname: Ü}}]
          until: 1m
          expect: [{at: 30s, receiver: team, firing: [Ü], contains: "Müde: firing\\nseit heute"}]
        """

    /// A suite that includes its configuration.
    private static let whole = """
        config:
          route: {receiver: team}
          receivers: [{name: team}]
        routes: [{labels: {severity: ü}, receivers: [team]}]
        """

    private static func wide(_ text: String, isLittle: Bool) -> [UInt8] {
        ([0xFEFF] + Array(text.utf16)).flatMap { (unit: UInt16) -> [UInt8] in
            let bytes = [UInt8(truncatingIfNeeded: unit), UInt8(unit >> 8)]
            return isLittle ? bytes : bytes.reversed()
        }
    }

    private static let encodings: [(name: String, save: @Sendable (String) -> [UInt8])] = [
        ("UTF-8", { Array($0.utf8) }), ("UTF-8 with a mark", { [0xEF, 0xBB, 0xBF] + Array($0.utf8) }),
        ("UTF-16LE with a mark", { wide($0, isLittle: true) }),
        ("UTF-16BE with a mark", { wide($0, isLittle: false) }),
        ("CRLF", { Array($0.replacing("\n", with: "\r\n").utf8) }),
        ("CR", { Array($0.replacing("\n", with: "\r").utf8) }),
        ("UTF-16LE, CRLF", { wide($0.replacing("\n", with: "\r\n"), isLittle: true) }),
    ]

    /// Runs a command with all files in one encoding.
    private static func run(
        _ arguments: [String], _ files: [String: String], _ save: (String) -> [UInt8]
    ) async -> FakeMachine.Outcome {
        await FakeMachine(bytes: files.mapValues(save)).run(arguments)
    }

    private static let commands: [(arguments: [String], code: Int32)] = [
        (["config", "test", "suite.yml"], 0), (["config", "test", "whole.yml"], 0),
        (["check-config", "am.yml"], 0), (["config", "diff", "am.yml", "other.yml"], 1),
        (["config", "routes", "show", "--config.file=am.yml"], 0),
        (["config", "routes", "test", "--config.file=am.yml", "a=ü"], 0),
        (
            [
                "template", "render", "--template.glob=words.tmpl",
                "--template.text={{ template \"words\" . }}",
            ], 0
        ),
    ]

    @Test func `every command reads every encoding`() async {
        let files = [
            "am.yml": Self.configuration, "words.tmpl": Self.template, "suite.yml": Self.suite,
            "whole.yml": Self.whole,
            "other.yml": Self.configuration.replacing("http://hook/", with: "http://new/"),
        ]
        var faults: [String] = []
        for (arguments, code) in Self.commands {
            let expected = await Self.run(arguments, files) { Array($0.utf8) }
            if expected.code != code { faults.append("\(arguments): \(expected)") }
            for (name, save) in Self.encodings {
                let found = await Self.run(arguments, files, save)
                if found != expected { faults.append("\(arguments) \(name): \(found)") }
            }
        }
        #expect(faults == [], "\(faults.joined(separator: "\n"))")
    }

    private static func western(_ text: String) -> [UInt8] {
        text.unicodeScalars.map { UInt8(truncatingIfNeeded: $0.value) }
    }

    @Test func `an old code page is reported with its line, and a template in one fails only --strict`() async
    {
        let files = [
            "am.yml": Self.configuration, "words.tmpl": Self.template, "suite.yml": Self.suite,
            "routes.yml": "config: am.yml\nroutes: [{labels: {a: b}, receivers: [team]}]",
        ]
        let table: [(foreign: String, command: String, location: String, fails: Bool)] = [
            ("suite.yml", "config test suite.yml", "suite.yml:2", true),
            ("words.tmpl", "config test routes.yml", "words.tmpl:1", false),
            ("words.tmpl", "check-config am.yml", "words.tmpl:1", false),
            ("words.tmpl", "check-config --explain am.yml", "words.tmpl:1", false),
            ("words.tmpl", "check-config --strict am.yml", "words.tmpl:1", true),
            (
                "words.tmpl", "template render --template.glob=words.tmpl --template.text=x", "words.tmpl:1",
                false
            ),
        ]
        for (foreign, command, location, fails) in table {
            var bytes = files.mapValues { Array($0.utf8) }
            bytes[foreign] = Self.western(files[foreign] ?? "")
            let run = await FakeMachine(bytes: bytes).run(command.split(separator: " ").map { String($0) })
            let output: String = run.out + run.errors
            #expect((run.code != 0) == fails, "\(command): \(run)")
            #expect(output.contains(location) && output.contains("save it as UTF-8"), "\(command): \(run)")
        }
    }
}
