import AMTesting
import Testing

@testable import amtool

@Suite struct CommandLineTests {
    @Test func `errors of the command line have the texts of Alertmanager`() async {
        let table: [(line: String, text: String)] = [
            ("bogus", "expected command but got \"bogus\""), ("--bogus", "unknown long flag '--bogus'"),
            ("-x", "unknown short flag '-x'"), ("alert query --foo", "unknown long flag '--foo'"),
            ("template", "must select a subcommand of 'template'"),
            ("--timeout soon alert", "time: invalid duration \"soon\""),
            ("--timeout 1 alert", "time: missing unit in duration \"1\""),
            ("silence expire -d -1h", "unknown short flag '-d'"),
            ("config routes show a", "unexpected a"),
            ("template render", "required flag(s) '--template.glob', '--template.text' not provided"),
            ("--output json -o json alert", "flag 'output' cannot be repeated"),
            ("alert --require-comment", "unknown long flag '--require-comment'"),
            (
                "--enable-feature=muted-alerts-in-nflog,bogus alert",
                "error parsing the feature flag list: unknown option 'bogus' for --enable-feature"
            ),
            ("--http.config.file=no cluster", "path 'no' does not exist"),
            ("check-config .", "'.' is a directory"),
        ]
        let machine = FakeMachine()
        var got: [String] = []
        for row in table {
            got.append(await machine.run(row.line.split(separator: " ").map(String.init)).errors)
        }
        #expect(got == table.map { "amtool: error: \($0.text)\n\n" })
    }

    @Test func `a timeout of zero is no limit, and a negative one is refused`() async {
        let machine = FakeMachine { _, _, _ in (200, "[]") }
        let run = await machine.run("--timeout=0", "--no-version-check", "alert")
        #expect(run.errors == "" && run.code == 0 && machine.requests.count == 1)
        let refused = await machine.run("--timeout=-1s", "alert")
        #expect(refused.errors == "amtool: error: --timeout must not be negative\n\n")
        #expect(machine.requests.count == 1)
    }

    @Test func `the first settings file with a key counts, and the command line overrides it`() async {
        let machine = FakeMachine(
            files: [
                "/home/.config/amtool/config.yml": "output: json\nversion-check: no\n",
                "/etc/amtool/config.yml": "output: extended\nalertmanager.url: http://a:1/x\nnope: 1\n",
                "/home/.config/prometheus/amtool.yml": "version-check: false\nauthor: me\n",
                "/etc/prometheus/amtool.yml": "comment_required: false",
            ], environment: ["HOME": "/home", "ALERTMANAGER_URL": "http://b:2"],
            server: { _, _, _ in (200, "{\"silenceID\":\"i\"}") })
        let refused = await machine.run("silence", "add", "foo")
        let added = await machine.run("silence", "add", "foo", "--version-check")
        #expect(
            refused.errors == "amtool: error: strconv.ParseBool: parsing \"no\": invalid syntax\n\n")
        #expect(
            added
                == .init(out: "i\n", errors: "Warning: /etc/amtool/config.yml: the key \"nope\" is unknown\n")
        )
        #expect(
            machine.requests.last?.hasPrefix("POST http://a:1/x/api/v2/silences ") == true
                && machine.requests.last?.contains("\"createdBy\":\"me\"") == true)
    }

    @Test func `a settings file must be a map of texts`() async {
        let table = [
            ("BAD", "  line 1: cannot unmarshal !!str `BAD` into map[string]string"),
            ("author: [a]", "  line 1: cannot unmarshal !!seq into string"),
        ]
        var got: [String] = []
        for (text, _) in table {
            got.append(await FakeMachine(files: ["/etc/amtool/config.yml": text]).run("alert").errors)
        }
        let head = "amtool: error: could not load config file: yaml: unmarshal errors:\n"
        #expect(got == table.map { head + $0.1 + "\n" })
    }

    @Test func `commands are completed, and shells have completion scripts`() async {
        let machine = FakeMachine()
        let runs = [
            await machine.run("--completion-bash", "silence"), await machine.run("--completion-bash"),
            await machine.run("--completion-bash", "config", "routes", ""),
        ]
        let fish = await machine.run("--completion-script-fish")
        #expect(
            runs.map(\.out) == [
                "add\nexpire\nexport\nextend\nimport\npreview\nquery\nupdate",
                "help\nalert\nsilence\nack\noncall\npage\nheartbeat\nhistory\ncheck-config\ncluster\nconfig\ntemplate\ntoken\ninbound\nshadow\nping",
                "show\ntest",
            ])
        #expect(fish.out.contains("complete --command amtool"))
    }

    @Test func `version and help go to standard output`() async {
        let machine = FakeMachine()
        let version = await machine.run("--version")
        let help = await machine.run("help", "silence", "add")
        let same = await machine.run("silence", "add", "--help")
        let nothing = await machine.run()
        #expect(version.out.hasPrefix("amtool, version 0.35.0 (branch: "))
        #expect(help == same && help.out.hasPrefix("usage: amtool silence add [<flags>]"))
        #expect(nothing.out.hasPrefix("usage: amtool [<flags>] <command>") && nothing.code == 0)
    }

    @Test func `the help says in one line what each command does`() async {
        let help: String = await FakeMachine().run("--help").out
        let lines = help.split(separator: "\n").drop { $0 != "Commands:" }.dropFirst()
        #expect(lines.contains("  heartbeat     Send a beat for a heartbeat."))
        #expect(lines.contains("    explain     Show why alerts notify or not."))
        #expect(lines.filter { !$0.hasSuffix(".") || $0.count > 80 } == [])
        #expect(await FakeMachine().run("alert", "--help").out.contains("\n  query*    Show alerts.\n"))
    }

    @Test func `columns are as wide as their widest cell, line by line`() {
        let table = [
            ("a\tb\n", "a  b\n"), ("a\t\nbcd\t\n", "a    \nbcd  \n"), ("ü\tx\t\n", "ü  x  \n"),
            ("a\tb\t\nplain\nlong\tb\t\n", "a  b  \nplain\nlong  b  \n"), ("", ""),
        ]
        #expect(table.map { Table.aligned($0.0) } == table.map(\.1))
    }
}
