import AMConfig
import AMCore
import AMNotify
import AMTesting
import AMText
import Testing

@testable import AMServer

/// `amserver check-config`: output and exit code for each command line.
@Suite(.exclusive) struct CheckConfigCommandTests {
    private static let hook = "{name: a, webhook_configs: [{url: 'http://h'}]}"

    private static let contents: [String: String] = [
        "good.yml": "route: {receiver: a}\nreceivers: [\(hook)]\n",
        "doubtful.yml": "route: {receiver: a}\nreceivers: [\(hook), {name: b}]\n",
        "bad.yml": "BAD\n",
        "access.yml": "grants: [{to: [anyone], can: [read]}]",
        "templates.yml": "route: {receiver: a}\nreceivers: [{name: a}]\ntemplates: [x.tmpl]\n",
        "broken.yml": "route: {receiver: a}\nreceivers: [{name: a}]\ntemplates: [broken.tmpl]\n",
        "x.tmpl": "{{ define \"x\" }}x{{ end }}",
        "/own.tmpl": "{{ define \"__subject_brief\" }}\n{{ jiraEscape .Status }}{{ end }}",
        "broken.tmpl": "{{ define \"x\" }}",
        "teams/a.yml": "receivers: [{name: a, webhook_configs: [{url: 'http://h'}]}]",
        "teams/b.yml": "receivers: [{name: b, webhook_configs: [{url: 'http://h', method: PUT}]}]",
        "/secret": "http://h/s3cret/{{ .Status | serviceEscape }}\n",
    ]

    private static let compatFailure =
        "\n\n! --strict failed: warnings or incompatibilities in 1 file(s): /dev/stdin\n= 2"

    private static func environment(_ input: String?) -> CheckConfigRun.Environment {
        let files = FileAccess(
            read: { (path) throws(FileAccess.Failure) in
                guard let text = contents[path] else {
                    throw FileAccess.Failure("open \(path): no such file or directory")
                }
                return Array(text.utf8)
            },
            glob: { (pattern) throws(FileAccess.Failure) in
                contents.keys.filter { $0 == pattern || pattern == "teams/*" && $0.hasPrefix("teams/") }
                    .sorted()
            })
        return CheckConfigRun.Environment(
            files: files, zones: ZoneDatabase { _ in nil }, now: Timestamp(seconds: 1_782_864_000),
            address: { _ in nil },
            isDirectory: { $0 == "folder" ? true : contents[$0] == nil ? nil : false },
            standardInput: { input.map { Array($0.utf8) } },
            standardInputStatus: { _ in (input != nil, false) }, isTerminal: false)
    }

    /// Output, error and exit code of a command line in one text.
    private static func run(_ arguments: [String], input: String? = nil) -> String {
        do throws(FlagError) {
            let flags = CheckConfigCommand.flagSet(program: "amserver")
            switch try flags.parse(arguments, readFile: { _ in .failure(FlagError("no file")) }) {
            case .print(let text): return text
            case .run(let options, _, _):
                let result = CheckConfigCommand(options: options, environment: environment(input)).run()
                return String(decoding: result.out, as: UTF8.self)
                    + (result.problem.isEmpty ? "" : "! \(result.problem)\n") + "= \(result.code)"
            }
        } catch {
            return "? \(error.text)"
        }
    }

    @Test func `the access file is checked, alone or with a configuration`() {
        let flag = "--web.access-file=access.yml"
        #expect(Self.run([flag]) == "Checking 'access.yml'  SUCCESS\n\n= 0")
        let strict = Self.run(["--strict", flag, "good.yml"])
        #expect(strict.contains("Checking 'good.yml'") && strict.contains("[nobody-may-send]"))
        #expect(strict.hasSuffix("= 2"))
        let broken = Self.run(["--web.access-file=bad.yml"])
        #expect(
            broken.contains("FAILED: bad.yml:1:1: the file: expected a mapping") && broken.hasSuffix("= 1"))
    }

    private static func success(_ path: String, receivers: Int = 1, templates: String = "0") -> String {
        """
        Checking '\(path)'  SUCCESS
        Found:
         - global config
         - route
         - 0 inhibit rules
         - \(receivers) receivers
         - \(templates) templates


        """
    }

    private static let failure = """
        Checking 'bad.yml'  FAILED: yaml: unmarshal errors:
          line 1: cannot unmarshal !!str `BAD` into config.plain


        """

    /// Each row has arguments, standard input, result.
    private static let table: [([String], String?, String)] = [
        (["good.yml"], nil, success("good.yml") + "= 0"),
        (
            ["good.yml", "bad.yml"], nil,
            success("good.yml") + failure + "! failed to validate 1 file(s)\n= 1"
        ),
        (["bad.yml", "bad.yml"], nil, failure + failure + "! failed to validate 2 file(s)\n= 1"),
        (
            ["templates.yml"], nil,
            success("templates.yml", templates: "1").dropLast() + "  SUCCESS\n\n= 0"
        ),
        (
            ["broken.yml"], nil,
            success("broken.yml", templates: "1").dropLast()
                + "  FAILED: template: broken.tmpl:1: unexpected EOF\n\n! failed to validate 1 file(s)\n= 1"
        ),
        (["good.yml", "nofile.yml"], nil, "! path 'nofile.yml' does not exist\n= 1"),
        (["folder"], nil, "! 'folder' is a directory\n= 1"),
        ([], contents["good.yml"], success("/dev/stdin") + "= 0"),
        (
            [], "",
            "Checking '/dev/stdin'  FAILED: no route provided in config\n\n! failed to validate 1 file(s)\n= 1"
        ),
        ([], nil, "! Failed to read from standard input\n= 1"),
        (["--nope"], nil, "? unknown long flag '--nope'"),
        (
            ["--enable-feature=nope", "good.yml"], nil,
            "! error parsing the feature flag list: unknown option 'nope' for --enable-feature\n= 1"
        ),
        (["doubtful.yml"], nil, success("doubtful.yml", receivers: 2) + "= 0"),
        (
            ["--compat", "good.yml"], nil, success("good.yml") + "= 0"
        ),
        (
            ["--strict", "doubtful.yml"], nil,
            success("doubtful.yml", receivers: 2) + """
                doubtful.yml:2:62: warning: no route names receiver "b" [receiver-unused]
                    Give it a route, or remove it.

                Timetable:
                 - notified 30s after the first alert, changes every 5m, repeated every 4h5m: route (line 1)

                ! --strict failed: warnings in 1 file(s): doubtful.yml
                = 2
                """
        ),
        (
            ["--explain", "good.yml"], nil,
            success("good.yml") + """
                No findings.

                Timetable:
                 - notified 30s after the first alert, changes every 5m, repeated every 4h5m: route (line 1)

                = 0
                """
        ),
        (
            ["--json", "--explain", "doubtful.yml", "bad.yml"], nil,
            #"{"failed":1,"files":[{"path":"doubtful.yml","ok":true,"#
                + #""found":{"inhibit_rules":0,"receivers":2,"templates":0},"findings":[{"severity":"warning","#
                + #""code":"receiver-unused","path":"receivers[1]","line":2,"column":62,"#
                + #""message":"no route names receiver \"b\"","suggestion":"Give it a route, or remove it."}],"#
                + #""original_refuses":[],"routes":[{"path":"route","receiver":"a","line":1,"column":1,"#
                + #""group_wait":"30s","group_interval":"5m","repeat_interval":"4h","#
                + #""effective_repeat_interval":"4h5m"}]},{"path":"bad.yml","ok":false,"error":{"text":"#
                + #""yaml: unmarshal errors:\n  line 1: cannot unmarshal !!str `BAD` into config.plain","#
                + #""line":1,"column":1},"#
                + #""findings":[{"severity":"error","code":"refused","path":"","line":1,"column":1,"#
                + #""message":"cannot unmarshal !!str `BAD` into config.plain"}],"#
                + #""original_refuses":[],"routes":[]}]}"#
                + "\n! failed to validate 1 file(s)\n= 1"
        ),
    ]

    @Test func `reports match those of amtool, and options add findings`() {
        var failures: [String] = []
        for (arguments, input, expected) in Self.table {
            let found = Self.run(arguments, input: input)
            if found != expected { failures.append("\(arguments):\n\(found)\nnot:\n\(expected)") }
        }
        #expect(failures == [], "\(failures.joined(separator: "\n"))")
    }

    private static func compat(_ text: String, templates: String = "") -> String {
        let file = """
            route: {receiver: a}
            global: {smtp_smarthost: 'localhost:25', smtp_from: a@localhost}
            receivers: [{name: a, email_configs: [{to: b@localhost, headers: {subject: '\(text)'}}]}]
            templates: [\(templates)]
            """
        return run(["--strict", "--compat"], input: file)
    }

    @Test(arguments: [
        ("{{ .Status | slackEscape }}", #"function "slackEscape""#),
        ("{{ if true }}{{ else }}{{ print (serviceEscape .Status) }}{{ end }}", #"function "serviceEscape""#),
        ("{{ with .CommonLabels }}{{ $.AckURL }}{{ end }}", #"field "AckURL""#),
        ("{{ range $a := .Alerts }}{{ $a.AcknowledgedBy }}{{ end }}", #"field "AcknowledgedBy""#),
        ("{{ (index .Alerts 0).SilencedBy }}", #"field "SilencedBy""#),
        ("{{ $x := .CommonLabels }}{{ if true }}{{ $x = . }}{{ end }}{{ $x.AckURL }}", #"field "AckURL""#),
        ("{{ $x := . }}{{ if false }}{{ $x = .CommonLabels }}{{ end }}{{ $x.AckURL }}", #"field "AckURL""#),
        ("{{ $x := .CommonLabels }}{{ with $x = . }}{{ end }}{{ $x.AckURL }}", #"field "AckURL""#),
        ("{{ $x := dict }}{{ range .Alerts }}{{ $x.AckURL }}{{ $x = $ }}{{ end }}", #"field "AckURL""#),
        (
            "{{ $x := dict }}{{ if 1 }}{{ $x = dict }}{{ if 1 }}{{ $x = . }}{{ end }}{{ end }}{{ $x.AckURL }}",
            #"field "AckURL""#
        ),
        ("{{ (or .CommonLabels .).AckURL }}", #"field "AckURL""#),
        ("{{ (. | or .CommonLabels).AckURL }}", #"field "AckURL""#),
        ("{{ (and .CommonLabels .).AckURL }}", #"field "AckURL""#),
        (#"{{ block "b" . }}{{ .Summary }}{{ end }}"#, #"field "Summary""#),
        (#"{{ template "ntfy.default.title" . }}"#, #"template "ntfy.default.title""#),
    ])
    func `a name that Alertmanager lacks is reported`(text: String, name: String) {
        #expect(
            Self.compat(text).hasSuffix(
                "Alertmanager cannot render this: it has no \(name)" + Self.compatFailure))
    }

    @Test(arguments: [
        #"{{ template "__subject" . }} .AckURL {{/* slackEscape */}} {{ "slackEscape" | toUpper }}"#,
        "{{ .CommonAnnotations.Summary }}{{ with .CommonLabels }}{{ .AckURL }}{{ end }}",
        "{{ range .Alerts }}{{ $l := .Labels }}{{ $l.Summary }}{{ .StartsAt.Unix }}{{ end }}",
        "{{ $a := or .CommonAnnotations .CommonLabels }}{{ $a.Summary }}",
        "{{ with and .Alerts .CommonLabels }}{{ .Summary }}{{ end }}",
        "{{ $x := . }}{{ $x = .CommonLabels }}{{ $x.Summary }}",
        "{{ $x := . }}{{ if true }}{{ $x = .CommonLabels }}{{ $x.Summary }}{{ end }}",
        "{{ $x := .CommonLabels }}{{ if true }}{{ $x := 1 }}{{ $x = . }}{{ end }}{{ $x.Summary }}",
        #"{{ $x := "" }}{{ range .Alerts }}{{ $x = .Labels }}{{ end }}{{ with $x }}{{ .Summary }}{{ end }}"#,
        #"{{ block "b" (dict "Summary" 1) }}{{ .Summary }}{{ end }}"#,
    ])
    func `the same words as labels or as text are not reported`(text: String) {
        #expect(Self.compat(text).hasSuffix("= 0"))
    }

    @Test func `a template file is searched too, and what it defines is not ours`() {
        let lines = Self.compat(#"{{ template "__subject_brief" . }}"#, templates: "/own.tmpl").split(
            separator: "\n")
        #expect(
            lines.filter { $0.contains("Alertmanager") } == [
                #"/own.tmpl:2:4: Alertmanager cannot render this: it has no function "jiraEscape""#
            ])
    }

    /// The lines about Alertmanager, and the exit code.
    private static func incompatibilities(_ flags: String..., of file: String) -> [Substring] {
        run(["--strict", "--compat"] + flags, input: file).split(separator: "\n")
            .filter { $0.contains("Alertmanager") || $0.hasPrefix("= ") }
    }

    @Test func `each file of the directory is reported, with its settings of AMServer`() {
        let file = "route: {receiver: a, routes: [{receiver: b, matchers: [x=y]}]}"
        #expect(
            Self.incompatibilities("--config.dir=teams", of: file) == [
                "teams/a.yml:1:1: Alertmanager does not read this file: it has no --config.dir",
                "teams/b.yml:1:1: Alertmanager does not read this file: it has no --config.dir",
                "teams/b.yml:1:59: Alertmanager refuses this: field method not found in type webhook.plain",
                "= 2",
            ])
        #expect(
            Self.run(["--json", "--config.dir=teams"], input: file)
                .contains(#""original_ignores":[{"file":"teams/a.yml","line":1,"column":1,"kind":"file"},"#))
    }

    @Test(arguments: [("${AM_UNSET:-job}", true), ("$${job}", true), ("job$", false)])
    func `a value that the expansion changes is reported`(value: String, isChanged: Bool) {
        let file = "route: {receiver: a, group_by: ['\(value)']}\nreceivers: [\(Self.hook)]"
        let line: Substring =
            "/dev/stdin:1:33: Alertmanager takes this value as it is written: it has no --config.expand-env"
        #expect(
            Self.incompatibilities("--config.expand-env", of: file) == (isChanged ? [line, "= 2"] : ["= 0"]))
    }

    @Test(arguments: ["webhook_configs: [{url_file", "pagerduty_configs: [{routing_key_file"])
    func `a template in the file of a secret is searched, but not shown`(setting: String) {
        let file = "route: {receiver: a}\nreceivers: [{name: a, \(setting): /secret}]}]"
        let report = Self.run(["--strict", "--compat"], input: file)
        #expect(report.hasSuffix("it has no function \"serviceEscape\"" + Self.compatFailure))
        #expect(report.contains("/dev/stdin:2:") && !report.contains("s3cret"))
        #expect(Self.incompatibilities("--no-look-for-files", of: file) == ["= 0"])
    }

    @Test func `the default pattern of a Helm chart may match no file`() {
        #expect(Self.compat("a", templates: "/etc/alertmanager/config/*.tmpl").hasSuffix("= 0"))
        #expect(Self.compat("a", templates: "/etc/alertmanager/confg/*.tmpl").hasSuffix("= 2"))
    }

    @Test func `the help lists all flags`() {
        let help = Self.run(["--help"])
        let missing = ["--[no-]explain", "--[no-]strict", "--[no-]compat", "--[no-]json", "<check-files>"]
            .filter { !help.contains($0) }
        #expect(missing == [])
    }
}
