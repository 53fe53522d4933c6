import AMConfig
import AMCore
import AMNotify
import AMTesting
import AMText
import Glibc
import Testing

/// An unchanged file may start to fail `check-config --strict` only if it loses pages.
struct PassingTimeTests {
    private static func findings(
        _ configuration: Configuration<any Integration>, in year: Int,
        atLeast severity: ReviewFinding.Severity = .note
    ) -> Set<String> {
        let files = FileAccess(read: { _ in [] }, glob: { _ in [] })
        var options = ReviewOptions(year: year, looksForFiles: false)
        options.now = Timestamp(rfc3339: "\(year)-07-01T00:00:00Z")
        let all: [ReviewFinding] = configuration.review(options, files: files)
        return Set(all.filter { $0.severity >= severity }.map { "\($0.severity.name) \($0.code)" })
    }

    /// The YAML files below a path, and the YAML blocks of its pages.
    private static func examples(in path: String) throws -> [String] {
        if path.hasSuffix(".yml") { return [try VectorFile.text("../../" + path)] }
        if path.hasSuffix(".md") {
            let parts = try VectorFile.read("../../" + path).split(separator: UInt8(ascii: "`"))
            return parts.filter { $0.starts(with: "yaml\n".utf8) }.map {
                String(decoding: $0.dropFirst(5), as: UTF8.self)
            }
        }
        return path.contains(".")
            ? [] : try VectorFile.list("../../" + path).flatMap { try examples(in: path + "/" + $0) }
    }

    @Test func `no example has a new warning five years from now`() throws {
        let year: Int = CivilTime(Timestamp(seconds: Int64(time(nil)))).date.year
        let texts: [String] = try ["examples", "docs", "README.md"].flatMap(Self.examples)
        let people: String = ["a", "phone-1", "phone-2", "phone-3"].map { "- {name: \($0)}\n" }.joined()
        var checked: Int = 0
        for text in texts {
            // Complete the fragments of the manual. What still does not load belongs to another kind of file.
            let routed: String = "route: {receiver: a}\n" + text
            let forms: [String] = [
                text, routed + "receivers:\n" + people,
                routed.replacing("\nreceivers:\n", with: "\nreceivers:\n" + people),
            ]
            guard let loaded = forms.compactMap({ try? Loading.load($0) }).first else {
                #expect(!text.contains("years:"), "an example with years is not checked: \(text)")
                continue
            }
            checked += 1
            let later: Set<String> = Self.findings(loaded, in: year + 5, atLeast: .warning)
            let first: Set<String> = Self.findings(loaded, in: 2026)
            #expect(later.subtracting(first) == [], "\(text)")
            #expect(!first.contains { $0.contains(" shift-start-") }, "\(text)")
            // The people who complete a fragment have no integrations.
            if text.contains("_configs") {
                #expect(!first.contains("warning member-notifies-nobody"), "\(text)")
            }
        }
        #expect(checked > 40)
    }

    private static let past: String = "{years: ['2026'], months: [october]}"
    private static let never: String = "note interval-never"

    /// Each row has a route's settings, rotations, the elements of the interval `t`, and the findings that the
    /// file has in 2031 but not in 2026.
    private static let table: [(String, String, String, Set<String>)] = [
        ("mute_time_intervals: [t]", "", past, [never]),
        ("mute_time_intervals: [t]", "", past + ", {years: ['2031'], months: [may]}", [never]),
        ("mute_time_intervals: [t]", "", "{years: ['2026'], months: [february], days_of_month: ['30']}", []),
        ("active_time_intervals: [t]", "", past, [never, "warning route-never-tells"]),
        ("", rotation("b", "t"), past, [never]),
        ("", rotation("a", "monday") + rotation("b", "monday, t"), past, [never, "note shift-unreachable"]),
        ("", rotation("a, b, b, b, b, b, b", "monday, t"), past, [never, "note member-never-on-call"]),
        (
            "", rotation("a", "t") + rotation("b", "summer"), "{years: ['2028:2099']}",
            ["note shift-unreachable"]
        ),
    ]

    private static func rotation(_ people: String, _ intervals: String) -> String {
        "{receivers: [\(people)], start: 2026-01-05 00:00, every: 1d, active_time_intervals: [\(intervals)]}, "
    }

    private static func load(_ route: String, _ rotations: String, _ elements: String) throws
        -> Configuration<any Integration>
    {
        try Loading.load(
            """
            route: {receiver: on-call, routes: [{matchers: [x=y], \(route)}]}
            receivers:
            - {name: on-call, on_call: [\(rotations){receivers: [a]}]}
            - {name: a, webhook_configs: [{url: 'http://a/'}]}
            - {name: b, webhook_configs: [{url: 'http://b/'}]}
            time_intervals:
            - {name: t, time_intervals: [\(elements)]}
            - {name: monday, time_intervals: [{weekdays: [monday]}]}
            - {name: summer, time_intervals: [{months: ['june:august']}]}
            """)
    }

    @Test(arguments: table)
    func `time adds only notes, unless pages are lost`(
        route: String, rotations: String, elements: String, added: Set<String>
    ) throws {
        let loaded = try Self.load(route, rotations, elements)
        #expect(Self.findings(loaded, in: 2031).subtracting(Self.findings(loaded, in: 2026)) == added)
    }

    @Test func `a rotation that never applied stays a warning`() throws {
        let loaded = try Self.load(
            "", Self.rotation("a", "summer, t") + Self.rotation("b", "summer"), Self.past)
        #expect(Self.findings(loaded, in: 2031).contains("warning shift-unreachable"))
    }

    private static let holiday: String = "matchers: [team=db], active_time_intervals: [past], continue: true"

    /// Each row has the routes below one that matches `env=prod`, and the severity of `route-never-tells`.
    private static let holidayRoutes: [(String, String)] = [
        ("{\(holiday)}, {matchers: [team=db], mute_time_intervals: [past]}", "note"),
        ("{\(holiday)}, {matchers: ['team=~\"db|web\"', env=prod], receiver: on-call}", "note"),
        ("{\(holiday)}, {matchers: [team=web], receiver: nobody}, {matchers: [x=y]}, {receiver: a}", "note"),
        ("{\(holiday)}, {receiver: nobody, continue: true}, {receiver: a}", "note"),
        // No later route gets all of its alerts.
        ("{\(holiday)}", "warning"),
        ("{\(holiday)}, {matchers: [team=web]}", "warning"),
        ("{\(holiday)}, {matchers: [team=db, severity=critical]}", "warning"),
        ("{\(holiday)}, {matchers: [x=y], receiver: nobody}, {receiver: a}", "warning"),
        ("{active_time_intervals: [past]}, {receiver: a}", "warning"),
        // The later route cannot notify.
        ("{\(holiday)}, {receiver: nobody}", "warning"),
        ("{\(holiday)}, {active_time_intervals: [past]}", "warning"),
        ("{\(holiday)}, {mute_time_intervals: [always]}", "warning"),
        // Past years are not the only cause.
        ("{\(holiday), mute_time_intervals: [past]}, {receiver: a}", "warning"),
        ("{active_time_intervals: [past, impossible], continue: true}, {receiver: a}", "warning"),
        ("{active_time_intervals: [mixed], continue: true}, {receiver: a}", "warning"),
    ]

    @Test(arguments: holidayRoutes)
    func `a past route is a note only if a later route delivers its alerts`(routes: String, severity: String)
        throws
    {
        let impossible: String = "{months: [february], days_of_month: ['30']}"
        let loaded = try Loading.load(
            """
            route: {receiver: a, routes: [{matchers: [env=prod], routes: [\(routes)]}]}
            receivers:
            - {name: a, webhook_configs: [{url: 'http://a/'}]}
            - {name: on-call, on_call: [{receivers: [a]}]}
            - {name: nobody}
            time_intervals:
            - {name: past, time_intervals: [\(Self.past)]}
            - {name: impossible, time_intervals: [\(impossible)]}
            - {name: mixed, time_intervals: [\(Self.past), \(impossible)]}
            - {name: always, time_intervals: [{weekdays: ['sunday:saturday']}]}
            """)
        let found: Set<String> = Self.findings(loaded, in: 2031).filter { $0.hasSuffix("route-never-tells") }
        #expect(found == ["\(severity) route-never-tells"])
    }
}
