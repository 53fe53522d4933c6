import Testing

/// `config diff` names the patterns of `templates` for which it found no file.
@Suite struct UnreadTemplateTests {
    private static func run(old: String, new: String? = nil, files: [String] = [], flags: [String] = []) async
        -> FakeMachine.Outcome
    {
        var all = Dictionary(uniqueKeysWithValues: files.map { ($0, "") })
        for (path, patterns) in [("/old/am/am.yml", old), ("/new/am/am.yml", new ?? old)] {
            all[path] = "{templates: [\(patterns)], route: {receiver: a}, receivers: [{name: a}]}"
        }
        return await FakeMachine(files: all).run(
            ["config", "diff", "/old/am/am.yml", "/new/am/am.yml"] + flags)
    }

    private static func named(by outcome: FakeMachine.Outcome) -> [Substring] {
        outcome.errors.split(separator: "\n").map { $0.split(separator: "\"").dropFirst().first ?? $0 }
    }

    @Test(arguments: [
        "/srv/*.tmpl", "/etc/alertmanager/config/*.tmpl", "/etc/alertmanager/*.tmpl", "team.tmpl", "t/*.tmpl",
    ])
    func `a pattern without files is named, and the output and the exit code stay`(pattern: String) async {
        for flags in [[], ["-o", "json"], ["--map-dir=/srv=."], ["--map-dir=/misspelled=."]] {
            let outcome = await Self.run(old: "'\(pattern)'", flags: flags)
            let without = await Self.run(old: "", flags: flags)
            #expect(outcome.code == 0 && outcome.out == without.out)
            #expect(Self.named(by: outcome) == [pattern[...]])
            #expect(outcome.errors.contains("--map-dir") == pattern.hasPrefix("/"))
        }
    }

    @Test func `each is named once, even beside one that has files, or if only one side lists it`() async {
        let outcome = await Self.run(
            old: "../b.tmpl, a.tmpl, ../b.tmpl, gone.tmpl", new: "added.tmpl, a.tmpl, ../b.tmpl",
            files: ["/old/am/a.tmpl", "/new/am/a.tmpl"])
        #expect(outcome.code == 1 && Self.named(by: outcome) == ["../b.tmpl", "gone.tmpl", "added.tmpl"])
    }

    @Test(arguments: [["/old/am/t/a.tmpl"], ["/new/am/t/a.tmpl"], ["/old/am/t/a.tmpl", "/new/am/t/a.tmpl"]])
    func `a pattern with a file on either side is not named`(files: [String]) async {
        for patterns in ["'t/*.tmpl'", "'../am/t/*.tmpl'", "'/srv/t/*.tmpl'"] {
            let outcome = await Self.run(old: patterns, files: files, flags: ["--map-dir=/srv=."])
            #expect(outcome.errors == "" && outcome.code == (files.count == 2 ? 0 : 1), "\(patterns)")
        }
    }

    @Test(arguments: ["", "''"])
    func `without a pattern there is no warning`(patterns: String) async {
        #expect(await Self.run(old: patterns).errors == "")
    }
}
