import AMConfig
import AMCore
import AMNotify
import AMTesting
import AMText
import Testing

/// Findings about rotations and escalation steps.
struct ScheduleFindingTests {
    private static let intervals = """
        time_intervals:
        - {name: weekdays, time_intervals: [{weekdays: ['monday:friday']}]}
        - {name: weekend, time_intervals: [{weekdays: [saturday, sunday]}]}
        - {name: office, time_intervals: [{times: [{start_time: '09:00', end_time: '17:00'}], location: UTC}]}
        - {name: swap, time_intervals: [{years: ['2026'], months: [january], days_of_month: ['6'], location: UTC}]}
        - {name: far, time_intervals: [{years: ['2031'], months: [january], location: UTC}]}
        - {name: past, time_intervals: [{years: ['2020'], location: UTC}]}
        - {name: holiday, time_intervals: [{months: [december], days_of_month: ['24:26'], location: UTC}]}
        - {name: august, time_intervals: [{months: [august], location: UTC}]}
        - {name: summer, time_intervals: [{months: ['june:august'], location: UTC}]}
        - name: christmas
          time_intervals: [{years: ['2026'], months: [december], days_of_month: ['24:26'], location: Asia/Shanghai}]
        - name: fourth-thursday
          time_intervals: [{months: [november], days_of_month: ['22:28'], weekdays: [thursday], location: UTC}]
        """
    private static let monday = "start: 2026-01-05 00:00"

    private static func review(_ text: String) throws -> [ReviewFinding] {
        let files = FileAccess(read: { _ in [] }, glob: { _ in [] })
        let others = ["receiver-unused", "interval-unused", "interval-never", "secret-in-configuration"]
        var options = ReviewOptions(year: 2026, looksForFiles: false)
        options.now = Timestamp(rfc3339: "2026-03-04T12:00:00Z")
        return try Loading.load(text).review(options, files: files)
            .filter { !others.contains($0.code) }
    }

    /// The rotations of `first` are in line 3 and those of `second` in line 4. Each participant has its own
    /// server.
    private static func file(_ first: String, _ second: String = "{receivers: [g]}", route: String = "")
        -> String
    {
        let participants = "abcdefg".map { "- {name: \($0), webhook_configs: [{url: 'http://\($0)/'}]}\n" }
        return """
            route: {receiver: first, \(route)}
            receivers:
            - {name: first, on_call: [\(first)]}
            - {name: second, on_call: [\(second)]}
            \(participants.joined())\(intervals)
            """
    }

    private static func codes(_ text: String) throws -> [String] {
        try review(text).map { "\($0.severity.name) \($0.code)" }
    }

    private static func rotation(_ participants: String, _ keys: String = "", in intervals: String = "")
        -> String
    {
        "{receivers: [\(participants)], \(monday), active_time_intervals: [\(intervals)], \(keys)}"
    }

    private static let week = "a, b, c, d, e, f, g"

    private static let idleParticipants: [([String], String)] = [
        ([rotation(week, "every: 1d", in: "weekdays"), rotation("a")], #""f", "g" are never"#),
        ([rotation(week, "every: 1d", in: "weekdays"), rotation(week)], #""f", "g" are never"#),
        (
            [rotation("a", in: "weekdays"), rotation("b, c, d, e, f, g, g", "every: 1d")],
            #""b", "c", "d", "e", "f" are"#
        ),
        ([rotation("a, b, c", "every: 8h", in: "office"), rotation("d")], #""a" is never"#),
        ([rotation("a, b", in: "swap"), rotation("c")], #""b" is never"#),
        (
            [rotation("a", in: "weekdays"), rotation("b", in: "weekend"), rotation("c, d")],
            #""c", "d" are never"#
        ),
    ]

    @Test(arguments: idleParticipants)
    func `participants who are never on call are named`(rotations: [String], expected: String) throws {
        let text = Self.file(rotations.joined(separator: ", "))
        #expect(try Self.codes(text) == ["warning member-never-on-call"])
        #expect(try Self.review(text).first?.message.contains(expected) == true)
        #expect(try Self.review(text).first?.location?.line == 3)
    }

    private static let schedules: [([String], [String])] = [
        ([rotation("a, b, c", "every: 1d", in: "weekdays"), rotation("d, e")], []),
        ([rotation("a, b, c, d, e, f", "every: 1d", in: "weekdays"), rotation("g")], []),
        ([rotation(week, "every: 52w")], []), ([rotation("a, b", "every: 12h")], []),
        ([rotation("a, b, c", in: "swap"), rotation("a, b, c")], []),
        ([rotation("a", in: "past"), rotation("b")], []), ([rotation("a", in: "far"), rotation("b")], []),
        ([rotation("a", in: "weekdays"), rotation("b", in: "weekend"), rotation("b")], []),
        (
            [rotation("a", in: "weekdays"), rotation("b", in: "weekend"), rotation("c")],
            ["note member-never-on-call"]
        ),
        (
            [rotation("a", in: "weekdays"), rotation("b", in: "swap"), rotation("c")],
            ["warning shift-unreachable"]
        ),
        (
            [rotation("a", "location: Asia/Shanghai", in: "weekdays"), rotation("b")],
            ["warning shift-interval-in-utc"]
        ),
        (
            [rotation("a", in: "weekdays"), rotation("b, c", "location: Europe/London")],
            ["warning shift-interval-in-utc"]
        ),
        ([rotation("a", "location: Asia/Shanghai", in: "office"), rotation("b")], []),
        ([rotation("a", "location: Etc/UTC", in: "weekdays"), rotation("b")], []),
        ([rotation("a, b", in: "weekdays"), rotation("c", "location: Asia/Shanghai")], []),
        ([rotation("a", in: "holiday"), rotation("b")], ["warning shift-interval-without-year"]),
        ([rotation("a", in: "august"), rotation("b")], ["warning shift-interval-without-year"]),
        (
            [rotation("a, b, c", "every: 52w", in: "holiday"), rotation("d")],
            ["note shift-interval-without-year"]
        ),
        ([rotation("a", in: "summer"), rotation("b")], []),
        ([rotation("a, b", "every: 1d", in: "christmas"), rotation("c")], ["warning shift-start-in-utc"]),
        ([rotation("a, b", "every: 1d, location: UTC", in: "christmas"), rotation("c")], []),
        ([rotation("a", in: "christmas"), rotation("b, c")], []),
        ([rotation("a", in: "fourth-thursday"), rotation("b")], []),
    ]

    @Test(arguments: schedules)
    func `rotations have the findings that they deserve and no others`(rotations: [String], codes: [String])
        throws
    {
        #expect(try Self.codes(Self.file(rotations.joined(separator: ", "))) == codes)
    }

    private static func christmas(from start: String) -> String {
        "{receivers: [a, b], start: \(start), every: 1d, location: Asia/Shanghai, "
            + "active_time_intervals: [christmas]}, {receivers: [c]}"
    }

    /// It is Wednesday 2026-03-04, 12:00 UTC.
    private static let starts: [(String, String?)] = [
        (
            "{receivers: [a, b, c], start: 2026-03-09 09:00}",
            #"until 2026-03-09 09:00 (UTC), it puts "c" on call"#
        ),
        ("{receivers: [a, b, c], start: 2026-03-16 09:00}", #"puts "b", then "c" on call"#),
        ("{receivers: [a, b], start: 9999-01-01 09:00, every: 1h}", #", then "#),
        ("{receivers: [a, b], start: 2026-03-04 12:01}", #"puts "b" on call"#),
        ("{receivers: [a, b], start: 2026-03-04 12:00}", nil),
        ("{receivers: [a, b], start: 2026-03-04 19:00, location: Asia/Shanghai}", nil),
        ("{receivers: [a], start: 2026-03-09 09:00}", nil),
        (christmas(from: "2026-12-24 00:00"), nil),
        (christmas(from: "2026-12-24 09:00"), nil),
        ("{receivers: [a, b, c], start: 2026-03-16 09:00}, " + rotation("a, b"), nil),
        (
            "{receivers: [c], start: 2026-03-16 09:00}, {receivers: [a, b], start: 2026-03-09 09:00}",
            #"puts "b" on call"#
        ),
        // An earlier rotation applies until the start, or only for a part of that time.
        (rotation("c", in: "weekdays") + ", {receivers: [a, b], start: 2026-03-07 00:00}", nil),
        (
            rotation("c", in: "weekdays") + ", {receivers: [a, b], start: 2026-03-09 00:00}",
            #"puts "b" on call"#
        ),
    ]

    @Test(arguments: starts)
    func `a future start is reported if the rotation applies before it`(rotations: String, text: String?)
        throws
    {
        let found = try Self.review(Self.file(rotations))
        #expect(
            found.map { "\($0.severity.name) \($0.code)" }
                == (text == nil ? [] : ["warning shift-start-in-future"]))
        if let text {
            #expect(found.first?.message.contains(text) == true)
            #expect(found.first?.suggestion.contains("above the old one") == true)
        }
    }

    private static func new(_ start: String, in intervals: String = "") -> String {
        "{receivers: [a, b, c], start: \(start) 09:00, active_time_intervals: [\(intervals)]}"
    }

    private static let replacements: [([String], [String])] = [
        ([new("2026-12-28"), rotation("d, e")], []), ([new("2031-01-06"), rotation("d, e")], []),
        ([new("2026-12-28"), "{receivers: [d]}"], []),
        ([new("2026-06-01"), new("2026-05-04"), rotation("d, e")], []),
        ([new("2026-03-02"), rotation("d, e")], ["note shift-unreachable"]),
        ([new("2026-01-12", in: "weekdays"), rotation("d, e, f", in: "weekdays"), rotation("g")], []),
        (
            [new("2026-01-12", in: "summer"), rotation("d", in: "summer"), rotation("g")],
            ["note shift-unreachable"]
        ),
        (
            [new("2026-01-12", in: "weekdays, weekend"), "{receivers: [d, e], start: 2020-01-06 09:00}"], []
        ),
        (
            [new("2025-01-13", in: "weekdays, weekend"), "{receivers: [d, e], start: 2020-01-06 09:00}"],
            ["note member-never-on-call"]
        ),
        // The new rotation is below the old one, or the one above has no start.
        ([rotation("d, e"), new("2026-02-02")], ["warning shift-unreachable"]),
        ([rotation("d, e"), rotation("a, b")], ["warning shift-unreachable"]),
        ([new("2026-05-04"), new("2026-06-01"), rotation("d, e")], ["warning shift-unreachable"]),
        (["{receivers: [d]}", "{receivers: [e], location: Asia/Shanghai}"], ["warning shift-unreachable"]),
        (
            [
                new("2025-01-13", in: "weekdays"), "{receivers: [d], active_time_intervals: [swap]}",
                rotation("g"),
            ], ["warning shift-unreachable"]
        ),
        // The start is after its only day.
        ([new("2026-02-02", in: "swap"), rotation("d, e")], ["warning shift-unreachable"]),
    ]

    @Test(arguments: replacements)
    func `a new rotation above the old one causes no warning, before or after its start`(
        rotations: [String], codes: [String]
    ) throws {
        #expect(try Self.codes(Self.file(rotations.joined(separator: ", "))) == codes)
    }

    private static let step = "escalate: [{after: 1m, receiver: second}]"

    private static let gaps: [(String, Bool)] = [
        (step, true), ("", false), ("routes: [{matchers: [x=y], \(step)}]", true),
        ("routes: [{matchers: [x=y], active_time_intervals: [weekdays], \(step)}]", false),
        ("routes: [{matchers: [x=y], mute_time_intervals: [weekend], \(step)}]", false),
        ("routes: [{matchers: [x=y], mute_time_intervals: [office], \(step)}]", true),
        ("\(step), routes: [{matchers: [x=y], active_time_intervals: [weekdays], \(step)}]", true),
        ("\(step), routes: [{active_time_intervals: [weekdays], \(step)}]", false),
        ("\(step), routes: [{matchers: [x=y], \(step)}]", true),
    ]

    @Test(arguments: gaps)
    func `a participant without integrations is reported once if steps run in their shifts`(
        route: String, isReported: Bool
    ) throws {
        let text = Self.file(Self.rotation("a", in: "weekdays") + ", {receivers: [nobody]}", route: route)
            .replacing("- {name: a,", with: "- {name: nobody}\n- {name: a,")
        #expect(try Self.codes(text) == (isReported ? ["warning member-notifies-nobody"] : []))
    }

    private static let backups: [([String], [String], [String])] = [
        ([rotation("a, b, c")], [rotation("b, c, a")], []),
        ([rotation("b", in: "swap"), rotation("a, b, c")], [rotation("b, c, a")], ["warning own-backup 3"]),
        ([rotation("a, b, c")], [rotation("a", in: "swap"), rotation("b, c, a")], ["warning own-backup 4"]),
        ([rotation("b", in: "far"), rotation("a, b, c")], [rotation("b, c, a")], ["warning own-backup 3"]),
        ([rotation("c", in: "swap"), rotation("a, b, c")], [rotation("b, c, a")], []),
        (
            [rotation("b", in: "swap"), rotation("a, b, c")],
            [rotation("c", in: "swap"), rotation("b, c, a")], []
        ),
        ([rotation("b", in: "past"), rotation("a, b, c")], [rotation("b, c, a")], []),
        ([rotation("a, b, c, d")], [rotation("b, c, a")], ["warning own-backup 4"]),
        // Only one of the schedules gets a new rotation, or both do.
        (
            ["{receivers: [b], start: 2031-01-06 09:00}", rotation("a")], [rotation("b")],
            ["warning own-backup 4"]
        ),
        (
            ["{receivers: [b], start: 2031-01-06 09:00}", rotation("a")],
            ["{receivers: [a], start: 2031-01-06 09:00}", rotation("b")], []
        ),
    ]

    @Test(arguments: backups)
    func `a participant who is their own backup is found at the rotation that causes it`(
        first: [String], second: [String], found: [String]
    ) throws {
        let text = Self.file(
            first.joined(separator: ", "), second.joined(separator: ", "),
            route: "escalate: [{after: 15m, receiver: second}]")
        #expect(
            try Self.review(text).map { "\($0.severity.name) \($0.code) \($0.location?.line ?? 0)" } == found)
    }

    @Test(
        arguments: [
            ("escalate: [{after: 1m, receiver: b}]", ["note own-backup"]),
            ("escalate: [{after: 1m, receiver: c}, {after: 2m, receiver: c}]", []),
            ("escalate: [{after: 1m, receiver: c}, {after: 2m, receiver: second}]", ["note own-backup"]),
            ("escalate: [{after: 1m, receiver: c}, {after: 2m, if: failed, receiver: second}]", []),
            (
                "routes: [{matchers: [x=y], mute_time_intervals: [weekend], escalate: [{after: 1m, receiver: b}]}]",
                []
            ),
        ] as [(String, [String])])
    func `steps are compared with the receiver and with each other while the route notifies`(
        route: String, codes: [String]
    ) throws {
        let rotations = Self.rotation("a", in: "weekdays") + ", " + Self.rotation("b")
        #expect(try Self.codes(Self.file(rotations, Self.rotation("c"), route: route)) == codes)
    }

    private static func sns(_ region: String) -> String {
        "sns_configs: [{phone_number: '+1', sigv4: {region: \(region)}}]"
    }

    private static func webhook(_ url: String) -> String { "webhook_configs: [{url: '\(url)'}]" }

    private static func mail(_ host: String) -> String {
        "email_configs: [{to: a@b, from: a@b, smarthost: '\(host):25'}]"
    }

    private static let push = "pushover_configs: [{user_key_file: u, token_file: t}]"

    private static let fallbacks: [(String, [String], String?)] = [
        (sns("eu"), [sns("eu")], "warning"), (sns("eu"), [sns("us")], nil), (sns("eu"), [push], nil),
        (push, [push], "warning"), (push, [push + ", " + sns("eu")], nil), (push, [push, sns("eu")], nil),
        (push + ", " + sns("eu"), [push], "note"), (mail("x"), [mail("X")], "warning"),
        (mail("x"), [mail("y")], nil),
        (webhook("http://h/1"), [webhook("http://u:p@h/{{ .Status }}")], "warning"),
        (webhook("http://h:1/"), [webhook("http://h:2/")], nil),
        (
            "slack_configs: [{api_url_file: f}]", ["slack_configs: [{api_url: 'https://hooks.slack.com/1'}]"],
            "warning"
        ),
    ]

    @Test(arguments: fallbacks)
    func `a fallback that fails with the service that it replaces is found`(
        own: String, fallbacks: [String], severity: String?
    ) throws {
        let steps = fallbacks.indices.map { "{after: 1m, if: failed, receiver: r\($0)}" }
        let text = """
            route: {receiver: on-call, escalate: [\(steps.joined(separator: ", "))]}
            receivers:
            - {name: on-call, on_call: [{receivers: [other, own], \(Self.monday)}]}
            - {name: other, \(Self.webhook("http://other/"))}
            - {name: own, \(own)}
            \(fallbacks.enumerated().map { "- {name: r\($0), \($1)}" }.joined(separator: "\n"))
            """
        #expect(try Self.review(text).first { $0.code == "fallback-same-service" }?.severity.name == severity)
    }

    @Test func `the swap in the manual has no findings and moves exactly one shift of both receivers`() throws
    {
        let page = try VectorFile.text("../../docs/reference/on-call-rules.md")
        let section = page[try #require(page.firstRange(of: "### Swap a shift in the file")).upperBound...]
        let start = try #require(section.firstRange(of: "```yaml\n")).upperBound
        let block = section[start..<(try #require(section[start...].firstRange(of: "```")).lowerBound)]
        let participants = (1...3).map { "- {name: phone-\($0), \(Self.webhook("http://h/"))}\n" }
        let text =
            "route: {receiver: on-call, escalate: [{after: 15m, receiver: backup}]}\n"
            + block.replacing("receivers:\n", with: "receivers:\n" + participants.joined())
        #expect(try Self.codes(text) == [])
        let schedules = try Loading.load(text).settings.schedules
        let times = ["05-03T06:59", "05-03T07:00", "05-06T12:00", "05-10T06:59", "05-10T07:00"]
        let onCall = try times.map { time in
            let moment = try #require(Timestamp(rfc3339: "2027-\(time):00Z"))
            return schedules.map { $0.participant(at: moment).suffix(1) }.joined()
        }
        #expect(onCall == ["32", "32", "32", "32", "21"])
    }
}
