import AMCore
import AMNotify
import AMText
import Testing

@testable import AMConfig

/// `--config.dir`.
struct ConfigDirectoryTests {
    private static func team(_ name: String) -> String {
        "routes: [{matchers: [team=\(name)], receiver: \(name)}]\nreceivers: [{name: \(name)}]\n"
    }

    @Test(arguments: [
        "route: {receiver: all, routes: [{receiver: all}]}\nreceivers: [{name: all}]",
        "route: {<<: {receiver: all, routes: [{receiver: all}]}}\nreceivers: [{name: all}]",
        "<<: {route: {receiver: all, routes: [{receiver: all}]}, receivers: [{name: all}]}",
    ])
    func `routes come before those of the main file, and receivers after`(main: String) throws {
        let added = [
            "web.yaml": Self.team("web"), "db.yml": Self.team("db"), ".old.yml": "{", "db.yml~": "{",
            "empty.yml": "# nothing yet\n", "null.yml": "---\nroutes:\n",
        ]
        let settings = try TeamFiles(main: main, added: added).load().settings
        #expect(settings.route.children.map(\.receiver) == ["db", "web", "all"])
        #expect(settings.receivers.map(\.name) == ["all", "db", "web"])
    }

    @Test func `the files are the same configuration as one file with all of them`() throws {
        let rest = "inhibit_rules: [{equal: [team]}]\ntime_intervals: [{name: night}]\n"
        let one = """
            route: {receiver: all, routes: [{matchers: [team=db], receiver: db}]}
            receivers: [{name: all}, {name: db}]
            \(rest)
            """
        let joined = try TeamFiles(added: ["db.yml": Self.team("db") + rest]).load()
        #expect(joined.original == (try Loading.load(one).original))
    }

    @Test func `an empty directory changes nothing, and any file changes what is hashed`() throws {
        #expect(try TeamFiles().load().source == Array(TeamFiles.plain.utf8))
        let sources = try ["db", "web"].map { try TeamFiles(added: ["a.yml": Self.team($0)]).load().source }
        #expect(sources[0] != sources[1])
    }

    @Test(arguments: [
        ("", "---\n"), ("---\n---\n", ""), ("---\n# generated\n...\n---\n", "...\n--- # end\n"),
        ("---\r\n---\r\n", "---\r\n---\r\n"),
    ])
    func `documents without content do not count`(before: String, after: String) throws {
        let loaded = try TeamFiles(added: ["a.yml": before + Self.team("db") + after]).load()
        #expect(loaded.settings.route.children.map(\.receiver) == ["db"])
    }

    @Test func `the main file may lie in the directory`() {
        #expect(TeamFiles(directory: "etc/").rejection == nil)
    }

    @Test func `a receiver takes the place of its placeholder`() throws {
        let file = "receivers: [{name: all, webhook_configs: [{url: 'http://127.0.0.1/'}]}]"
        let loaded = try TeamFiles(added: ["a.yml": file]).load()
        #expect(loaded.receivers.map(\.integrations.count) == [1])
        #expect(loaded.statusWarnings == [])
    }

    @Test func `a receiver that misses its placeholder is a warning in log, status and review`() throws {
        let files = TeamFiles(added: ["a.yml": "receivers:\n- name: al"])
        let loaded = try files.load()
        #expect(loaded.warnings.map(\.level) == [.warn])
        #expect(
            loaded.statusWarnings == [
                #"No route, escalation step or rotation names the receiver "al" (teams/a.yml:2)."#
            ])
        #expect(
            files.checked.explanation.contains(#"teams/a.yml:2:3: warning: no route names receiver "al""#))
    }

    @Test func `paths are relative to the file that has them`() throws {
        let main =
            TeamFiles.plain + "templates: [m.tmpl]\nglobal: {http_config: {tls_config: {ca_file: ca.pem}}}"
        let file = """
            templates: [t.tmpl]
            receivers:
            - name: all
              labels: {log_file: app.log}
              webhook_configs:
              - url_file: &url hook
              - url_file: *url
                http_config: {http_headers: {x-key: {files: [key]}}, tls_config: {ca_file: /ca.pem}}
            """
        let loaded = try TeamFiles(main: main, added: ["a.yml": file]).load()
        let lines = loaded.original.split(separator: "\n").map { String($0.drop { " -".contains($0) }) }
        #expect(loaded.templates == ["etc/m.tmpl", "teams/t.tmpl"])
        #expect(
            lines.filter { $0.contains("_file: ") || $0.hasSuffix("/key") } == [
                "ca_file: etc/ca.pem", "log_file: app.log", "ca_file: etc/ca.pem", "url_file: teams/hook",
                "ca_file: /ca.pem", "teams/key", "url_file: teams/hook",
            ])
    }

    @Test(arguments: [
        (
            "global: {}",
            "1:1: field global is not allowed in a file of --config.dir, which may have: routes, "
        ),
        ("route: {}", "1:1: field route is not allowed"),
        ("- receiver: db", "1:1: expected keys: routes, "),
        ("routes: {receiver: db}", "1:1: routes must be a list"),
        ("routes: []\nroutes: []", "2:1: field routes is already set in teams/b.yml:1"),
        ("routes: []\n---\nroutes: []", "2:1: a file may contain only one YAML document"),
        ("routes: []\n---\n--- {routes: []}", "3:1: a file may contain only one YAML document"),
        ("routes:\n- a: b: c", "2:7: yaml: mapping values are not allowed"),
        ("routes: [*other]", "1:10: yaml: unknown anchor"),
        ("routes:\n- reciever: db", "2:3: field reciever not found"),
        ("routes:\n- receiver: nobody", #"2:13: undefined receiver "nobody""#),
        ("routes:\n- group_wait: soon", "2:15: not a valid duration"),
        ("receivers:\n- name: db", #"2:9: receiver "db" is already defined in teams/a.yml:2"#),
        ("receivers:\n- name: own", #"2:9: receiver "own" is already defined in etc/main.yml:2"#),
        ("receivers:\n- name: all\n- name: all", #"3:9: receiver "all" is already defined in teams/b.yml:2"#),
        ("time_intervals:\n- name: day", #"2:9: time interval "day" is already defined in etc/main.yml:3"#),
        ("receivers:\n- name: x\n  email_configs: [{to: a}]", "3:19: no global SMTP smarthost"),
        ("receivers:\n- {name: x, escalate: [{after: 1m, receiver: y}]}", #"2:46: undefined receiver "y""#),
    ])
    func `an error and its finding name file and line`(text: String, start: String) {
        let main = """
            route: {receiver: all}
            receivers: [{name: all}, {name: own, labels: {a: b}}]
            time_intervals: [{name: day}]
            """
        let files = TeamFiles(main: main, added: ["a.yml": Self.team("db"), "b.yml": text])
        #expect(files.rejection?.hasPrefix("teams/b.yml:" + start) == true, "\(files.rejection ?? "")")
        #expect(files.checked.explanation.hasPrefix("teams/b.yml:\(start.prefix { $0 != " " }) error: "))
    }

    @Test func `type errors of several files are listed together`() {
        let files = TeamFiles(main: TeamFiles.plain + "x: 1", added: ["a.yml": "routes: [{y: 1}]"])
        #expect(files.checked.findings.map(\.location?.shortText) == ["etc/main.yml:3", "teams/a.yml:1"])
    }

    @Test(arguments: [
        "", "[]", "route: 1", "route: {receiver: all}\nreceivers: 1", "&a {route: *a}",
        "receivers: &list [&route {routes: *list}]\nroute: *route",
    ])
    func `a main file of the wrong shape is refused`(main: String) {
        let rejection = TeamFiles(main: main, added: ["a.yml": Self.team("db")]).rejection
        #expect(rejection?.hasPrefix("etc/main.yml:") == true, "\(rejection ?? "")")
    }

    @Test func `a directory that is missing or a file is refused`() {
        #expect(TeamFiles(directory: "team").rejection == "open team: no such file or directory")
        #expect(TeamFiles(directory: "etc/main.yml").rejection == "open etc/main.yml: not a directory")
    }

    @Test func `the limits hold for all files together`() {
        let many = Dictionary(uniqueKeysWithValues: (0...ConfigLimits.addedFiles).map { ("\($0).yml", "") })
        let half = String(repeating: "#", count: ConfigLimits.documentBytes / 2)
        #expect(TeamFiles(added: many).rejection == "teams has more than 1000 files")
        #expect(
            TeamFiles(added: ["a.yml": half, "b.yml": half]).rejection
                == "teams/b.yml: the files are longer than 16777216 bytes together")
    }

    @Test func `a key that Alertmanager lacks is known with its file`() throws {
        let file = "receivers: [{name: all, on_call: [{receivers: [a]}]}, {name: a}]"
        #expect(
            try TeamFiles(added: ["a.yml": file]).load().ownKeys.map(\.location.shortText) == [
                "teams/a.yml:1"
            ])
    }

    @Test func `the policy for silences may be in a file of the directory`() throws {
        let files = TeamFiles(added: ["policy.yml": "silence_policy: {max_duration: 1h}"])
        #expect(try files.load().settings.silencePolicy != nil)
    }

    @Test func `a key for one file only is taken once`() throws {
        func join(_ texts: String...) throws(ConfigError) -> String? {
            func parsed(_ index: Int) throws(ConfigError) -> YAMLDocument {
                try ConfigSources.File(path: "\(index).yml", bytes: Array(texts[index].utf8)).parsed()
            }
            var join = DocumentJoin(try parsed(0), keys: ["policy": .once])
            for index in texts.indices.dropFirst() { try join.add(try parsed(index)) }
            return SourceLocations(try join.joined()).text(at: ConfigPath().key("policy"))
        }
        #expect(try join("a: b", "policy: p") == "p")
        #expect(throws: ConfigError("field policy is already set in 0.yml:1")) {
            try join("policy: a", "policy: b")
        }
        #expect(throws: ConfigError("field policy is already set in 1.yml:1")) {
            try join("a: b", "policy: a", "policy: b")
        }
    }

    @Test func `a route without steps of its own has those of its receiver, also when printed`() throws {
        let loaded = try Loading.load(
            """
            route:
              receiver: duty
              routes:
              - matchers: [a=inherited]
              - {matchers: [a=none], escalate: []}
              - {matchers: [a=own], escalate: [{after: 1m, receiver: chief}]}
              - {matchers: [a=other], receiver: chief}
            receivers:
            - {name: duty, escalate: [{after: 5m, receiver: lead}]}
            - {name: lead, escalate: [{after: 5m, receiver: chief}]}
            - {name: chief}
            """)
        for route in [loaded.settings.route, try Loading.load(loaded.original).settings.route] {
            let steps = ([route] + route.children).map { $0.escalation.map(\.receiver) }
            #expect(steps == [["lead"], ["lead"], [], ["chief"], []])
        }
        #expect(loaded.usedReceivers == ["duty", "lead", "chief"])
    }
}
