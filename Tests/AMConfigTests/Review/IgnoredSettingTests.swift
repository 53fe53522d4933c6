import AMConfig
import AMCore
import AMNotify
import AMTesting
import AMText
import Testing

/// The findings about escalation steps and time intervals that do not do what they seem to.
struct IgnoredSettingTests {
    private static let codes = ["escalation-without-route", "interval-without-effect"]
    private static let hook = "webhook_configs: [{url: 'http://h/'}]"

    private static func findings(_ configuration: Configuration<any Integration>) -> [ReviewFinding] {
        let files = FileAccess(read: { _ in [] }, glob: { _ in [] })
        return configuration.review(ReviewOptions(looksForFiles: false), files: files)
            .filter { codes.contains($0.code) }
    }

    /// Each row has child routes, and the receivers whose steps get the note.
    private static let steps: [(String, [Int])] = [
        ("", [1, 2]),
        ("{matchers: [a=b], receiver: backup}", [2]),
        ("{matchers: [a=b], routes: [{matchers: [c=d], receiver: person}]}", [1]),
        ("{matchers: [a=b], receiver: backup, escalate: []}, {receiver: person}", []),
        ("{matchers: [a=b], escalate: [{after: 1m, receiver: person}]}", [1, 2]),
    ]

    @Test(arguments: steps)
    func `steps of a participant or of a step's receiver get a note`(routes: String, found: [Int]) throws {
        let text = """
            route: {receiver: primary, routes: [\(routes)]}
            receivers:
            - {name: primary, on_call: [{receivers: [person]}], escalate: [{after: 5m, receiver: backup}]}
            - {name: backup, \(Self.hook), escalate: [{after: 5m, receiver: lead}]}
            - {name: person, \(Self.hook), escalate: [{after: 5m, receiver: lead}]}
            - {name: lead, \(Self.hook), escalate: []}
            """
        let findings = Self.findings(try Loading.load(text))
        #expect(findings.map { "\($0.path)" } == found.map { "receivers[\($0)].escalate" })
        #expect(findings.allSatisfy { $0.severity == .note && $0.code == Self.codes[0] })
    }

    private static let active = "active_time_intervals"
    private static let mute = "mute_time_intervals"

    /// Each row has the settings of a route below a root that notifies nobody, and the key that gets the warning.
    private static let intervals: [(String, String?)] = [
        ("receiver: discard, \(active): [t]", active), ("receiver: discard, \(mute): [t]", mute),
        ("\(mute): [t]", mute), ("\(active): [t], routes: [{receiver: chat}]", active),
        ("receiver: relay, \(active): [t], escalate: []", active),
        ("receiver: discard", nil), ("receiver: discard, \(active): []", nil),
        ("receiver: chat, \(active): [t]", nil), ("receiver: schedule, \(mute): [t]", nil),
        ("receiver: discard, \(active): [t], continue: true", nil),
        ("receiver: discard, \(active): [t], escalate: [{after: 5m, receiver: chat}]", nil),
        ("receiver: relay, \(active): [t]", nil),
    ]

    @Test(arguments: intervals)
    func `time intervals of a route that drops its alerts get a warning`(route: String, key: String?) throws {
        let text = """
            route: {receiver: discard, routes: [{matchers: [a=b], \(route)}]}
            receivers:
            - {name: discard}
            - {name: chat, \(Self.hook)}
            - {name: schedule, on_call: [{receivers: [chat]}]}
            time_intervals: [{name: t, time_intervals: [{weekdays: [monday]}]}]
            """
        let relay = "- {name: relay, escalate: [{after: 5m, receiver: chat}]}\n- {name: discard}"
        let whole = route.contains("relay") ? text.replacing("- {name: discard}", with: relay) : text
        let findings = Self.findings(try Loading.load(whole))
        let wanted: [String] = key.map { ["route.routes[0].\($0)"] } ?? []
        #expect(findings.map { "\($0.path)" } == wanted)
        let severity: ReviewFinding.Severity = route.contains("relay") ? .note : .warning
        #expect(findings.allSatisfy { $0.severity == severity && $0.code == Self.codes[1] })
    }

    private static func files(in path: String) throws -> [String] {
        if path.contains(".") { return path.hasSuffix(".yml") ? [path] : [] }
        return try VectorFile.list("../../" + path).flatMap { try files(in: path + "/" + $0) }
    }

    @Test func `no example gets these findings`() throws {
        var checked: [String] = []
        for path in try Self.files(in: "examples") {
            // What does not load is another kind of file, such as a test suite.
            guard let loaded = try? Loading.load(try VectorFile.text("../../" + path)) else { continue }
            #expect(Self.findings(loaded) == [], "\(path)")
            checked.append(path)
        }
        #expect(
            checked.contains("examples/on-call.yml") && checked.contains("examples/routing/alertmanager.yml"))
    }
}
