import Testing

/// The flags that `amtool check-config` shares with the server's command.
struct CheckConfigFlagTests {
    private static func file(_ settings: String = "", _ receivers: String = "") -> String {
        "route: {receiver: a, repeat_interval: 4h}\n"
            + "receivers: [{name: a, webhook_configs: [{url: 'http://h', \(settings)}]}, \(receivers)]\n"
    }

    private static let files: [String: String] = [
        "good.yml": file(), "doubtful.yml": file("", "{name: b}"), "own.yml": file("method: PUT"),
        "bad.yml": "BAD",
        "templates.yml": file() + "templates: [missing.tmpl]",
        "access.yml": "grants: [{to: [anyone], can: [read]}]",
        "/dev/stdin": file("", "{name: b}"),
    ]

    /// Each row has the arguments, a part of the output, and the exit code.
    private static let table: [(String, String, Int32)] = [
        ("doubtful.yml", "SUCCESS", 0), ("--explain doubtful.yml", "[receiver-unused]", 0),
        ("--strict good.yml", "No findings.", 0), ("--strict good.yml doubtful.yml", "[receiver-unused]", 2),
        ("--strict", "/dev/stdin:2:", 2), ("--strict doubtful.yml bad.yml", "FAILED", 1),
        ("--compat own.yml", "Alertmanager refuses", 0),
        ("--strict --compat own.yml", "Alertmanager refuses", 2),
        ("--json bad.yml", #"{"failed":1,"#, 1), ("-o json good.yml", "Checking 'good.yml'", 0),
        ("--strict templates.yml", "[templates-match-no-file]", 2),
        ("--strict --no-look-for-files templates.yml", "note: no file matches", 0),
        ("--explain --data.retention=1h good.yml", "[repeat-above-retention]", 0),
        ("--strict --web.access-file=access.yml", "[nobody-may-send]", 2),
    ]

    @Test(arguments: table)
    func `the flags choose the report and the exit code`(arguments: String, part: String, code: Int32) async {
        let outcome: FakeMachine.Outcome = await FakeMachine(files: Self.files).run(
            ["check-config"] + arguments.split(separator: " ").map(String.init))
        #expect(outcome.out.contains(part) && outcome.code == code, "\(outcome)")
        // Standard input is a pipe, which is not read beside an access file.
        let unread: String =
            "amtool: warning: no configuration was checked; name /dev/stdin to check standard input\n"
        let warning: String = arguments.hasSuffix("access.yml") ? unread : ""
        let what: String = arguments.contains("--compat") ? "warnings or incompatibilities" : "warnings"
        let file: Substring =
            arguments.split { " =".contains($0) }.last { $0.hasSuffix(".yml") } ?? "/dev/stdin"
        let verdicts: [String] = [
            "", "amtool: error: failed to validate 1 file(s)\n\n",
            "amtool: error: --strict failed: \(what) in 1 file(s): \(file)\n",
        ]
        #expect(outcome.errors == warning + verdicts[Int(code)])
    }
}
