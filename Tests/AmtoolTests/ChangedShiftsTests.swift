import AMText
import Testing

/// What `amtool config diff` says about on-call. It is Thursday 2026-01-01, 12:00 UTC.
struct ChangedShiftsTests {
    private static let old = """
        route:
          receiver: a
          routes:
          - {matchers: [x=page], receiver: on-call}
          - {matchers: [x=step], escalate: [{after: 1m, receiver: on-call}]}
        receivers:
        - name: on-call
          on_call:
          - {receivers: [d], active_time_intervals: [swap]}
          - {receivers: [a, b, c], start: 2025-12-08 09:00}
        - {name: a}
        - {name: b}
        - {name: c}
        - {name: d}
        time_intervals: [{name: swap, time_intervals: [{years: ['2026'], months: [june], days_of_month: ['2']}]}]
        """

    private static func run(_ from: String, _ to: String, _ arguments: String...) async -> FakeMachine.Outcome
    {
        let alerts = #"[{"labels":{"x":"page"}},{"labels":{"x":"step"}},{"labels":{"x":"other"}}]"#
        return await FakeMachine(files: ["old": old, "new": old.replacing(from, with: to), "alerts": alerts])
            .run(["config", "diff", "old", "new", "--alerts=alerts"] + arguments)
    }

    @Test func `a new participant moves the running shift, and the alerts of the receiver differ`() async {
        let run = await Self.run("[a, b, c]", "[a, b, c, d]")
        #expect(run.code == 1)
        #expect(
            run.out.contains(
                """
                  on-call:
                      now to 2026-01-05 09:00:00 UTC: a -> d
                      2026-01-05 09:00:00 UTC to 2026-01-12 09:00:00 UTC: b -> a

                """))
        #expect(run.out.contains("What that means for alerts: 2 of 3 alerts differ:\n"))
        #expect(run.out.contains(" shifts change within a year, now a -> d\n"))
    }

    @Test func `only the extended output lists all shifts`() async {
        func count(_ run: FakeMachine.Outcome) -> Int { run.out.ranges(of: " UTC: ").count }
        #expect(count(await Self.run("[a, b, c]", "[b, c, a]")) == 10)
        // 53 weeks, of which the swap divides one.
        #expect(count(await Self.run("[a, b, c]", "[b, c, a]", "-o", "extended")) == 54)
    }

    @Test func `an edit of a time interval changes the shifts of its rotations`() async {
        let text = await Self.run("['2']", "['3']").out
        #expect(
            text.contains(
                """
                What that means for on-call: 2 shifts change within a year:
                  on-call:
                      2026-06-02 00:00:00 UTC to 2026-06-03 00:00:00 UTC: d -> b
                      2026-06-03 00:00:00 UTC to 2026-06-04 00:00:00 UTC: b -> d

                """))
        let json = await Self.run("['2']", "['2:3']", "-o", "json").out
        #expect(
            json.contains(
                """
                "turns":[{"receiver":"on-call","startsAt":"2026-06-03T00:00:00.000Z",\
                "endsAt":"2026-06-04T00:00:00.000Z","old":"b","new":"d"}]
                """))
    }

    @Test func `an ordinary receiver that gets rotations is compared too`() async {
        let run = await Self.run("- {name: d}", "- {name: d}\n- {name: e}")
        #expect(run.out.contains("What that means for on-call: no shift changes within a year.\n"))
        let files = [
            "old": "{route: {receiver: a}, receivers: [{name: a}, {name: b}]}",
            "new": "{route: {receiver: a}, receivers: [{name: a, on_call: [{receivers: [b]}]}, {name: b}]}",
        ]
        let changed = await FakeMachine(files: files).run("config", "diff", "--no-live", "old", "new")
        #expect(changed.out.contains("  a:\n      from now: a -> b\n"))
    }

    @Test func `a start that is moved by whole rounds changes no shift`() async {
        let run = await Self.run("2025-12-08 09:00", "2025-12-29T09:00")
        #expect(run.out.contains("no shift changes within a year.\n"))
        #expect(run.out.hasSuffix("0 of 3 alerts differ.\n"))
    }
}
