import AMCore
import AMText
import Testing

/// Which shifts a list, a calendar or a sheet shows.
struct ShiftListTests {
    private static func time(_ second: Int64) -> Timestamp { EngineScene.epoch.wall + .seconds(second) }

    private static func row(_ name: String?, until end: Timestamp?) -> String {
        "\(name ?? "?") " + (end.map { "\($0.seconds - time(0).seconds)" } ?? "-")
    }

    @Test func `a person's shifts in all schedules are listed, and an override extends the adjacent one`() {
        var scene = EngineScene(.rotating())
        scene.set(.override(by: "one", 300...400), at: 0)
        let shifts = scene.value.view().settings.shifts(of: "one", at: scene.now.wall).prefix(3)
        #expect(
            shifts.map { Self.row($0.schedule, until: $0.period.endsAt) } == [
                "rota 400", "second 605100", "rota 1209900",
            ])
    }

    @Test(arguments: [
        ("", "", true), ("rota", "one", true), ("", "team", true), ("team", "", false), ("", "gone", false),
    ])
    func `a filter may name a schedule, and anybody who can be on call`(
        receiver: String, participant: String, isKnown: Bool
    ) {
        let filter = ShiftFilter(receiver: receiver, participant: participant)
        #expect((filter.unknownName(in: .rotating()) == nil) == isKnown)
    }

    @Test func `a filter may name a participant of a schedule that no route reaches`() {
        #expect(ShiftFilter(receiver: "", participant: "one").unknownName(in: .onCall()) == nil)
    }

    @Test(arguments: [("", [true, true]), ("one", [true, false])])
    func `a filter selects the name that it has, or all without one`(name: String, expected: [Bool]) {
        let filter = ShiftFilter(receiver: name, participant: name)
        #expect(["one", "two"].map { filter.includes($0) } == expected)
        #expect(["one", "two"].map { filter.includes(participant: $0) } == expected)
    }

    private static func record(_ name: String, _ span: ClosedRange<Int64>, cover: (String, String)? = nil)
        -> ShiftRecord
    {
        ShiftRecord(
            receiver: "rota", participant: name,
            cover: cover.map { .init(id: $0.0, replaces: $0.1, createdBy: "", comment: "") },
            startsAt: time(span.lowerBound), endsAt: time(span.upperBound))
    }

    @Test func `a sheet has a row for each override and replaced person in its range`() {
        let records = [
            Self.record("one", 0...100, cover: ("a", "two")),
            Self.record("one", 100...200, cover: ("b", "two")),
            Self.record("one", 200...300, cover: ("b", "all")), Self.record("team", 300...300),
            Self.record("two", 300...400), Self.record("one", 400...500),
        ]
        let sheet = ShiftSheet(nil, records, in: Self.time(0)...Self.time(350), at: Self.time(1_000))
        #expect(
            sheet.rows.map { Self.row($0.participant, until: $0.endsAt) } == [
                "one 100", "one 200", "one 300", "two 400",
            ])
    }

    @Test func `a past shift that lasts beyond the history that was read has no end`() {
        let month: Int64 = 30 * 86_400
        let sheet = ShiftSheet(
            nil, [Self.record("one", 0...month)], in: Self.time(0)...Self.time(10), at: Self.time(month))
        #expect(sheet.rows.map { Self.row($0.participant, until: $0.endsAt) } == ["one -"])
    }

    @Test func `a peer's override with a further annotation of the server gives no shift`() {
        var scene = EngineScene(.rotating())
        var draft = SilenceDraft.override(by: "two", 0...100, id: "a")
        draft.annotations = LabelSet(draft.annotations.labels + [Label("amserver_future", "1")])
        scene.merge(draft, at: 0)
        #expect(scene.participants(at: 50) == ["one"])
    }
}
