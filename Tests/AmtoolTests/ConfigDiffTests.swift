import AMText
import Testing

@testable import amtool

@Suite struct ConfigDiffTests {
    private static let old = """
        route:
          receiver: team
          group_by: [alertname]
          routes:
          - {matchers: [severity=critical], receiver: pager, routes: [{matchers: ['team=~"db|cache.*"'], receiver: dba}]}
          - {matchers: ['job=~"node-[0-9]+"'], receiver: chat, mute_time_intervals: [nights]}
        receivers:
        - {name: team, webhook_configs: [{url: http://a/one, max_alerts: 5}]}
        - {name: pager}
        - {name: chat}
        - {name: dba}
        inhibit_rules: [{name: smoke, source_matchers: [a=b], target_matchers: [c=d]}]
        time_intervals: [{name: nights, time_intervals: [{weekdays: [monday]}]}]
        """

    /// Compares `old` with a copy in which strings are replaced.
    private static func run(
        _ changes: [(String, String)], _ arguments: [String] = [], _ files: [String: String] = [:],
        server: @escaping FakeMachine.Server = { _, _, _ in (500, "") }
    ) async -> FakeMachine.Outcome {
        let new = changes.reduce(old) { $0.replacing($1.0, with: $1.1) }
        let machine = FakeMachine(
            files: files.merging(["old.yml": old, "new.yml": new]) { $1 }, server: server)
        return await machine.run(["config", "diff", "old.yml", "new.yml"] + arguments)
    }

    @Test func `configurations with the same effect are equal`() async {
        let run = await Self.run([("severity=critical", "'severity = \"critical\"'")])
        #expect(run == .init(out: "same: old.yml and new.yml do the same with 49 made-up alerts\n"))
    }

    @Test func `a change of a field with the name of a secret is reported, but not shown`() async {
        func file(_ key: String) -> String {
            Self.old.replacing("max_alerts: 5", with: "form: {api_key: \(key)}")
        }
        let machine = FakeMachine(files: ["old.yml": file("hush1"), "new.yml": file("hush2")])
        let run = await machine.run(["config", "diff", "old.yml", "new.yml"])
        #expect(run.code == 1 && run.out.contains("some differ") && !run.out.contains("hush"))
    }

    @Test func `differences are shown by structure and by their effect on alerts`() async {
        let run = await Self.run([
            ("receiver: pager, ", "receiver: pager, group_wait: 10s, "), ("[0-9]+", "[0-9]*"),
            ("max_alerts: 5", "max_alerts: 9"), ("monday", "sunday"), ("a/one", "a/two"),
            ("- {name: chat}", "- {name: chat}\n- {name: new}"), ("c=d", "c=e"),
        ])
        #expect(run.code == 1 && run.errors == "")
        // The whole list of generated alerts would be long, so only some entries are checked.
        let parts = run.out.split(separator: "\n\n", maxSplits: 1).map(String.init)
        #expect(
            parts[0] == """
                What differs between old.yml and new.yml:
                  ~ route {severity="critical"}
                      group_wait: 30s -> 10s
                  - route {job=~"node-[0-9]+"} removed
                      receiver: chat
                  + route {job=~"node-[0-9]*"} added
                      receiver: chat
                  ~ inhibit_rule smoke
                      source {a="b"}, target {c="d"} -> source {a="b"}, target {c="e"}
                  ~ receiver team
                      webhook_configs[0].max_alerts: 5 -> 9
                  + receiver new added
                  ~ time_interval nights
                      time_intervals[0].weekdays[0]: monday -> sunday
                  ~ secrets
                      some differ; they are not shown
                """)
        #expect(
            parts[1].hasPrefix(
                """
                What that means for alerts: 51 of 60 made-up alerts differ:
                  6 made-up alerts:
                      pager: group_wait: 30s -> 10s
                    {severity="critical"}
                    {a="other", severity="critical"}
                    {c="other", severity="critical"}
                    and 3 more

                """))
        let others = [
            """
                  chat: its time intervals are defined in another way
                  chat: group key: {}/{job=~"node-[0-9]+"} -> {}/{job=~"node-[0-9]*"} (groups begin anew)
                {job="node-0"}
            """,
            """
                  no longer a source of the inhibit rule smoke: source {a="b"}, target {c="d"}
                  now a source of the inhibit rule smoke: source {a="b"}, target {c="e"}
                {a="b"}
            """,
            """
                  now a target of the inhibit rule smoke: source {a="b"}, target {c="e"}
                {c="e"}
            """,
        ]
        #expect(others.filter { !parts[1].contains($0) } == [])
    }

    @Test func `alerts come from a file, from standard input or from a server`() async {
        let change = [("severity=critical", "severity=~\"critical|page\"")]
        let alerts = """
            [{"labels":{"alertname":"A","severity":"page"}},{"labels":{"alertname":"B","severity":"info"}}]
            """
        let full = """
            [{"labels":{"alertname":"A","severity":"page"},"annotations":{},"startsAt":"2026-01-01T10:00:00Z",\
            "endsAt":"2026-01-01T11:00:00Z","updatedAt":"2026-01-01T10:00:00Z","fingerprint":"a","receivers":[],\
            "status":{"state":"active","silencedBy":[],"inhibitedBy":[],"mutedBy":[]}}]
            """
        let server: FakeMachine.Server = { _, target, _ in
            target.hasPrefix("/alerts") ? (200, full) : (500, "")
        }
        let file = await Self.run(change, ["--alerts=a.json"], ["a.json": alerts])
        let input = await Self.run(change, ["--alerts", "-"], ["/dev/stdin": alerts])
        let url = ["--alertmanager.url=http://localhost:9093"]
        let live = await Self.run(change, url, server: server)
        let offline = await Self.run(change, url + ["--no-live"])
        let json = await Self.run(change, url + ["-o", "json"], server: server)
        let end = """
            What that means for alerts: 1 of 2 alerts differ:
              1 alert:
                  receivers: team -> pager
                {alertname="A", severity="page"}

            """
        #expect(file == input && file.code == 1 && file.out.hasSuffix(end))
        #expect(live.out.hasSuffix(end.replacing("1 of 2 alerts", with: "1 of 1 alert")))
        #expect(offline.out.contains(" made-up alerts differ"))
        #expect(
            json.out == """
                {"old":"old.yml","new":"new.yml","same":false,"origin":"server","alerts":1,"structure":[\
                {"change":"removed","what":"route","name":"{severity=\\"critical\\"}","details":["receiver: pager"]},\
                {"change":"removed","what":"route","name":"{severity=\\"critical\\"} \\u003e {team=~\\"db|cache.*\\"}",\
                "details":["receiver: dba"]},\
                {"change":"added","what":"route","name":"{severity=~\\"critical|page\\"}","details":["receiver: pager"]},\
                {"change":"added","what":"route","name":"{severity=~\\"critical|page\\"} \\u003e {team=~\\"db|cache.*\\"}",\
                "details":["receiver: dba"]}],"turns":[],"changes":[{"differences":["receivers: team -\\u003e pager"],\
                "labels":[{"labels":{"alertname":"A","severity":"page"}}]}]}

                """)
    }

    @Test func `an unreadable input ends with exit code 2`() async {
        let table: [(arguments: [String], files: [String: String], text: String)] = [
            (["--alerts=no.json"], [:], "open no.json: no such file or directory\n"),
            (
                ["--alerts=a.json"], ["a.json": "{}"],
                "a.json: not a list of alerts, as GET /api/v2/alerts answers it\n"
            ),
            (["--alerts=a.json"], ["a.json": "[{}]"], "a.json: element 0 has no labels\n"),
            (
                ["--alerts=a.json"], ["a.json": "[{\"labels\":{\"a\":1}}]"],
                "a.json: element 0: the label a is not a string\n"
            ),
            (
                ["--alertmanager.url=http://localhost:9093"], [:],
                "[GET /alerts][500] getAlertsInternalServerError \"\"\n"
            ),
        ]
        var got: [FakeMachine.Outcome] = []
        for row in table { got.append(await Self.run([], row.arguments, row.files)) }
        let bad = await Self.run([("receiver: pager", "receiver: paper")])
        #expect(got == table.map { .init(out: "", errors: "amtool: error: \($0.text)\n", code: 2) })
        #expect(
            bad
                == .init(
                    out: "",
                    errors: "amtool: error: new.yml:5:47: undefined receiver \"paper\" used in route\n",
                    code: 2))
    }

    @Test func `the contents of template files and the order of routes are compared`() async {
        let files = [
            "/a/am.yml":
                "{templates: ['t.tmpl'], route: {receiver: a, routes: [{matchers: [a=b]}, {matchers: [c=d]}]}, receivers: [{name: a}]}",
            "/b/am.yml":
                "{templates: ['t.tmpl', 'u.tmpl'], route: {receiver: a, routes: [{matchers: [c=d]}, {matchers: [a=b]}]}, receivers: [{name: a}]}",
            "/a/t.tmpl": "one", "/b/t.tmpl": "two", "/b/u.tmpl": "",
        ]
        let run = await FakeMachine(files: files).run("config", "diff", "/a/am.yml", "/b/am.yml")
        #expect(
            run.out == """
                What differs between /a/am.yml and /b/am.yml:
                  ~ route default-route
                      the routes below it come in another order
                  ~ templates
                      [1]: none -> u.tmpl
                  ~ template_file t.tmpl
                  + template_file u.tmpl added

                What that means for alerts: 1 of 8 made-up alerts differ:
                  1 made-up alert:
                      a: group key: {}/{a="b"} -> {}/{c="d"} (groups begin anew)
                    {a="b", c="d"}

                """)
    }
}
