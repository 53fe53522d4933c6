import AMCore
import AMNotify
import AMText
import Testing

@testable import AMConfig

/// Mistakes between the main file and `--config.dir` with which the server runs, and says so.
struct DirectoryProblemTests {
    private static let hook = "webhook_configs: [{url: 'http://127.0.0.1/'}]"
    private static let filling = "receivers: [{name: all, \(hook)}]"
    /// A main file from which the operator has left out the object `shop/gone`.
    private static let generated = """
        route:
          receiver: all
          routes: [{receiver: shop/kept/chat, matchers: [namespace=shop], continue: true}]
        receivers:
        - {name: all, \(hook)}
        - {name: shop/kept/chat, \(hook)}
        - {name: shop/kept/empty}
        - {name: a, \(hook)}
        - {name: b, \(hook)}
        time_intervals: [{name: day}]
        """

    /// The codes of the problems. `check-config --strict` must fail for each.
    private static func codes(_ files: TeamFiles) throws -> [String] {
        let problems = try files.load().problems(ReviewOptions())
        let warnings = files.checked.findings.filter { $0.severity == .warning }.map(\.message)
        #expect(problems.map(\.message).allSatisfy(warnings.contains))
        return problems.map(\.code)
    }

    private static func joined(_ file: String) -> TeamFiles {
        TeamFiles(main: generated, added: ["a.yml": file])
    }

    @Test(arguments: [
        [:], ["on-call": filling], ["on-call.YML": filling], ["on-call.yml": ""], ["a.yml": "receivers: []"],
    ])
    func `a directory that adds nothing is a problem, with what it has`(added: [String: String]) throws {
        let files = TeamFiles(added: added)
        #expect(try Self.codes(files) == ["folder-empty", "placeholder-empty"])
        let sentence = try files.load().problems(ReviewOptions())[0].sentence
        #expect(added.keys.allSatisfy { sentence.contains("teams/" + $0) })
    }

    @Test func `beside a file that is read, only one that looks like YAML is missed`() throws {
        #expect(try Self.codes(TeamFiles(added: ["a.yml": Self.filling, "pager.url": ""])) == [])
        #expect(try Self.codes(TeamFiles(added: ["a.yml": Self.filling, "b.Yaml": ""])) == ["file-skipped"])
    }

    @Test(arguments: [("duty", ["placeholder-empty"]), ("'null'", []), ("shop/x/default", [])])
    func `a placeholder that stays empty is a problem, unless it is meant`(name: String, codes: [String])
        throws
    {
        let main =
            "route: {receiver: all, routes: [{receiver: \(name)}]}\nreceivers: [{name: all}, {name: \(name)}]"
        #expect(try Self.codes(TeamFiles(main: main, added: ["a.yml": Self.filling])) == codes)
    }

    @Test func `without a directory a receiver may be empty`() throws {
        #expect(try Self.codes(TeamFiles(directory: "")) == [])
    }

    @Test func `steps and notices for a missing object are left out, and the others stay`() throws {
        let files = Self.joined(
            """
            receivers:
            - name: duty
              on_call: [{receivers: [a]}]
              announce: [&gone shop/gone/chat, b]
              escalate: [{after: 1m, receiver: *gone}, {after: 2m, receiver: b}]
            routes: [{receiver: duty, continue: true}]
            """)
        let settings = try files.load().settings
        #expect(settings.route.children[0].escalation.map(\.receiver) == ["b"])
        #expect(settings.schedules.map(\.announce) == [["b"]])
        #expect(try Self.codes(files) == ["object-missing"])
    }

    @Test(arguments: [
        ("{receiver: shop/gone/chat}", []),
        ("{receiver: a, routes: [{receiver: shop/gone/chat}, {receiver: b}]}", ["a", "b"]),
        ("{receiver: shop/gone/chat, routes: [{receiver: b}, {continue: true}]}", ["all", "b", "all"]),
        (
            "{receiver: shop/gone/chat, escalate: [{after: 1m, receiver: all}, {after: 2m, receiver: b}]}",
            ["all+b"]
        ),
        ("{receiver: a, mute_time_intervals: [shop/gone/night, day]}", ["a+day"]),
        ("{receiver: a, active_time_intervals: [shop/gone/night, day]}", ["a"]),
    ])
    func `the alerts of a route that names a missing object still reach somebody`(
        route: String, expected: [String]
    ) throws {
        let files = Self.joined("routes: [\(route)]")
        let routes = try files.load().routesWithPaths.dropFirst().dropLast().map { _, route in
            ([route.receiver] + route.escalation.map(\.receiver) + route.muteTimeIntervals
                + route.activeTimeIntervals).joined(separator: "+")
        }
        #expect(routes == expected)
        #expect(try Self.codes(files).contains("object-missing"))
    }

    @Test(arguments: [
        ("{receivers: [a, shop/gone/x, b, shop/gone/y], start: 2026-01-05 09:00}", [["a", "b", "b", "a"]]),
        ("{receivers: [a], active_time_intervals: [day]}, {receivers: [shop/gone/x]}", [["a"]]),
        ("{receivers: [a], active_time_intervals: [shop/gone/night]}, {receivers: [b]}", [["b"]]),
        ("{receivers: [shop/gone/x]}", []),
    ])
    func `another participant stands in for a missing one`(rotations: String, participants: [[String]]) throws
    {
        let files = Self.joined("receivers: [{name: duty, announce: [b], on_call: [\(rotations)]}]")
        #expect(try files.load().settings.schedules.flatMap(\.rotations).map(\.participants) == participants)
        #expect(try Self.codes(files).contains("object-missing"))
    }

    @Test func `the directory's receiver counts when an object fills it too`() throws {
        let files = Self.joined("receivers: [{name: shop/kept/chat, on_call: [{receivers: [a]}]}]")
        #expect(try files.load().settings.schedules.map(\.name) == ["shop/kept/chat"])
        #expect(try Self.codes(files) == ["object-replaced"])
    }

    @Test func `a name of an object is refused in the main file, and twice in the directory`() {
        let main = "route: {receiver: all, routes: [{receiver: a/b/c}]}\nreceivers: [{name: all}]"
        #expect(
            TeamFiles(main: main, added: ["a.yml": Self.filling]).rejection?.contains("undefined") == true)
        let twice = "receivers: [{name: shop/kept/empty}, {name: shop/kept/empty}]"
        #expect(Self.joined(twice).rejection?.contains("already defined") == true)
    }

    @Test(arguments: [
        "routes: &l [{routes: *l}]", "routes: [1, null, [a/b/c]]", "receivers: [{on_call: [1]}]",
    ])
    func `a file of the wrong shape is still refused`(file: String) {
        #expect(Self.joined(file).rejection != nil)
    }

    @Test(arguments: [
        ("matchers: [severity=critical]", ["route-takes-alerts"]),
        ("matchers: [severity=critical], continue: true", []), ("matchers: [namespace=db]", []),
    ])
    func `a route that takes alerts from an object is a problem`(keys: String, codes: [String]) throws {
        #expect(try Self.codes(Self.joined("routes: [{receiver: a, \(keys)}]")) == codes)
    }
}
