import Testing

/// `--map-dir`: a repository whose configuration names its files by their paths on the server.
@Suite struct MappedDirectoryTests {
    private static let flag = "--map-dir=/etc/am=."

    private static let configuration = """
        templates: ['/etc/am/templates/*.tmpl']
        route: {receiver: team}
        receivers:
        - name: team
          slack_configs:
          - {api_url_file: /etc/am/slack, channel: '#a', title: '{{ template "team.title" . }}'}
        """

    private static let suite = """
        config: am.yml
        tests:
        - name: the title
          alerts: [{labels: {alertname: Down}}]
          until: 1m
          expect: [{at: 30s, receiver: team, contains: Team title}]
        """

    private static func template(_ body: String = "Team title") -> String {
        "\n{{ define \"team.title\" }}\n\(body){{ end }}"
    }

    private static func run(_ command: String, _ changes: [String: String?] = [:]) async
        -> FakeMachine.Outcome
    {
        var files = [
            "am.yml": configuration, "t.yml": suite, "templates/team.tmpl": template(), "slack": "http://h/",
        ]
        for (path, text) in changes { files[path] = text }
        return await FakeMachine(files: files).run(command.split(separator: " ").map(String.init))
    }

    @Test(arguments: [
        flag, "--map-dir=/etc/am/=./", "--map-dir=/etc=templates --map-dir=/etc/am=.",
        "--map-dir=/etc/am/temp=templates --map-dir=/etc/am=.",
    ])
    func `the longest directory that contains a path maps it`(flags: String) async {
        let check = await Self.run("check-config --strict \(flags) am.yml")
        #expect(check.code == 0 && check.out.contains("No findings."), "\(check)")
        let test = await Self.run("config test \(flags) t.yml")
        #expect(test.code == 0, "\(test)")
    }

    @Test(arguments: [("", "warning", Int32(2)), ("--no-look-for-files", "note", 0)])
    func `templates that were not read are reported with the flag`(
        flag: String, severity: String, code: Int32
    )
        async
    {
        let outcome = await Self.run("check-config --strict \(flag) am.yml")
        #expect(outcome.code == code && outcome.out.contains("am.yml:1:13: \(severity): no file matches"))
        #expect(outcome.out.contains("--map-dir=/etc/am/templates=DIR"))
    }

    @Test(arguments: [
        ("{{ .Status | toUper }}", "3:1: error", "template-broken"),
        ("a {{ .Nope }}", "3:6: warning", "template-fails"),
        ("{{ print “a” }}", "3:1: warning", "typographic-quotes"),
    ])
    func `a fault in a template has its file and line`(body: String, position: String, code: String) async {
        let outcome = await Self.run(
            "check-config --strict --no-look-for-files \(Self.flag) am.yml",
            ["templates/team.tmpl": Self.template(body), "templates/z.tmpl": ""])
        let line = outcome.out.split(separator: "\n").first { $0.hasSuffix("[\(code)]") }
        #expect(outcome.code != 0 && line?.hasPrefix("templates/team.tmpl:\(position)") == true, "\(outcome)")
    }

    @Test func `of two files with the same name, the broken one is reported`() async {
        let outcome = await Self.run(
            "check-config --explain --json \(Self.flag) am.yml",
            [
                "am.yml": Self.configuration.replacing("*.tmpl'", with: "*.tmpl', b/*.tmpl, c/*.tmpl"),
                "b/team.tmpl": "\n{{ if }}", "c/team.tmpl": "",
            ])
        #expect(outcome.out.contains(#""file":"b/team.tmpl","line":2,"#), "\(outcome)")
    }

    @Test func `a local directory is no pattern, and a relative pattern is not mapped`() async {
        let outcome = await Self.run(
            "check-config --strict --map-dir=/=[r] /ci/am.yml",
            [
                "/ci/am.yml": Self.configuration.replacing("*.tmpl'", with: "*.tmpl', own.tmpl"),
                "/ci/own.tmpl": "", "[r]/etc/am/templates/a.tmpl": Self.template(), "[r]/etc/am/slack": "x",
            ])
        #expect(outcome.code == 0 && outcome.out.contains("No findings."), "\(outcome)")
    }

    @Test(arguments: [("Team title", Int32(0)), ("Other title", 1)])
    func `each side of a diff has its own templates`(old: String, code: Int32) async {
        let outcome = await Self.run(
            "config diff \(Self.flag) base/am.yml am.yml",
            ["base/am.yml": Self.configuration, "base/templates/team.tmpl": Self.template(old)])
        #expect(outcome.code == code && outcome.out.contains("team.tmpl") == (code == 1), "\(outcome)")
    }

    @Test func `a directory that only one side of a diff has is a change`() async {
        let outcome = await Self.run(
            "config diff --map-dir=/etc/am/templates=templates base/am.yml am.yml",
            ["base/am.yml": Self.configuration])
        #expect(outcome.code == 1 && outcome.out.contains("team.tmpl"), "\(outcome)")
    }

    @Test(arguments: [
        ("/etc/am", "expected an absolute"), ("etc=.", "expected an absolute"),
        ("/etc=", "expected an absolute"),
        ("/a=. --map-dir=/a/=.", "mapped twice"), ("/a=tempaltes", "no directory tempaltes"),
        ("/a=slack", "no directory slack"),
    ])
    func `a bad value is rejected`(value: String, message: String) async {
        let commands = [
            ("check-config am.yml", 1), ("config test t.yml", 2), ("config diff am.yml am.yml", 2),
        ]
        for (command, code) in commands {
            let outcome = await Self.run("\(command) --map-dir=\(value)")
            #expect(outcome.code == code && outcome.errors.contains(message), "\(outcome)")
        }
    }

    @Test(arguments: [nil, "encrypted"])
    func `a simulation reads no TLS files`(content: String?) async {
        let tls = "tls_config: {ca_file: ca.pem, cert_file: /etc/tls/cert.pem, key_file: /etc/tls/key.pem}"
        let oauth2 =
            "oauth2: {client_id: a, client_secret: b, token_url: 'http://h/', tls_config: {ca_file: /o.pem}}"
        let configuration = """
            global: {http_config: {tls_config: {ca_file: global.pem}}, smtp_smarthost: 'h:25', smtp_from: a@h}
            route: {receiver: team}
            receivers:
            - name: team
              webhook_configs: [{url: 'https://h/'}, {url: 'https://h/', http_config: {\(tls), \(oauth2)}}]
              email_configs: [{to: b@h, \(tls)}]
            """
        let suite = """
            config: am.yml
            tests:
            - name: all are notified
              alerts: [{labels: {alertname: Down}}]
              until: 1m
              expect: [{at: 30s, receiver: team, firing: 1}]
            """
        let outcome = await Self.run(
            "config test d/t.yml", ["d/am.yml": configuration, "d/t.yml": suite, "d/ca.pem": content])
        #expect(outcome.code == 0 && outcome.out.contains("3 notifications"), "\(outcome)")
    }
}
