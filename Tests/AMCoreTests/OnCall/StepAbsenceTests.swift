import AMCore
import AMTesting
import AMText
import Testing

/// A step that names a person who is away. `one` is on call until second 300, and then `two`.
struct StepAbsenceTests {
    private static let lead: [EscalationStep] = [.to("backup", after: 50)]
    private static let both: [EscalationStep] = lead + [.to("all", after: 200)]

    private static func absence(
        of person: String = "backup", by standIn: String, _ span: ClosedRange<Int64> = 0...900
    ) -> SilenceDraft {
        .override(by: standIn, of: nil, for: person, span)
    }

    private static func scene(_ settings: Settings, _ drafts: SilenceDraft...) -> EngineScene {
        var scene = EngineScene(settings, firing: "A")
        for draft in drafts { scene.set(draft, at: 0) }
        return scene
    }

    /// The second and the receiver of each message after the first page.
    private static func paged(_ scene: inout EngineScene, until end: Double = 290) -> [String] {
        scene.pages(until: end).map { $0.split(separator: " ").prefix(2).joined(separator: " ") }
    }

    // MARK: Who is paged

    @Test func `the stand-in gets the step and its resolution, and later steps keep their times`() {
        var scene = Self.scene(.rotating(steps: Self.both), Self.absence(by: "team"))
        scene.resolve("A", at: 70)
        #expect(
            scene.pages(until: 290) == [
                "60 team +A not acknowledged", "160 one -A all alerts resolved",
                "160 team -A all alerts resolved",
            ])
        scene = Self.scene(.rotating(steps: Self.both), Self.absence(by: "team"))
        #expect(Self.paged(&scene) == ["60 team", "210 all"])
    }

    @Test(arguments: ["reload", "restart", "peer"]) func `it needs no schedule`(event: String) {
        var settings = Settings.onCall(steps: Self.lead).twoRoutes {
            ($0.continues, $1.receiver, $1.escalation) = (false, "all", [])
        }
        settings.schedules = []
        var scene = EngineScene(settings, firing: "A")
        var draft: SilenceDraft = Self.absence(by: "all")
        if event == "peer" {
            draft.id = "a"
            scene.merge(draft, at: 20)
        } else {
            scene.set(draft, at: 20)
        }
        if event == "reload" { scene.turn([.reload(settings, generation: 1)]) }
        if event == "restart" { scene.restart() }
        #expect(Self.paged(&scene) == ["60 all"])
    }

    @Test func `the step passes on if the stand-in is away too`() {
        var scene = Self.scene(
            .rotating(steps: Self.lead), Self.absence(by: "two"), Self.absence(of: "two", by: "team"))
        #expect(Self.paged(&scene) == ["60 team"])
    }

    @Test(arguments: [false, true]) func `the start and the end of an absence are handovers of a step`(
        isSudden: Bool
    ) {
        var scene = Self.scene(.rotating(steps: Self.lead))
        let id: String = scene.set(
            Self.absence(by: "team", 100...(isSudden ? 900 : 150)), at: isSudden ? 100 : 0)
        if isSudden { scene.expire(id, at: 150) }
        #expect(Self.paged(&scene) == ["60 backup", "100 team", "150 backup"])
    }

    @Test func `the call of the stand-in follows the step`() {
        let settings = Settings.rotating(steps: Self.lead).calling("team", after: 30).calling(
            "backup", after: 20)
        var scene = Self.scene(settings, Self.absence(by: "team"))
        #expect(Self.paged(&scene) == ["60 team", "90 team"])
    }

    @Test func `a stand-in whom another route has sent the alert still gets the step`() {
        let settings = Settings.onCall().twoRoutes { ($0.escalation, $1.receiver) = (Self.lead, "all") }
        var scene = Self.scene(settings, Self.absence(by: "all"))
        #expect(scene.pages(until: 100) == ["60 all +A not acknowledged"])
    }

    @Test(arguments: [
        SilenceDraft.override(by: "team", of: "second", for: "two", 0...900), absence(of: "two", by: "two"),
        absence(of: "two", by: "team", 0...40), absence(of: "two", by: "team", 500...900),
        absence(by: "team"),
        .override(by: "team", of: "second", 0...900),
    ])
    func `other overrides leave the step alone`(draft: SilenceDraft) {
        var scene = Self.scene(.rotating(steps: [.to("two", after: 50), .to("backup", after: 900)]), draft)
        #expect(Self.paged(&scene) == ["60 two"])
    }

    @Test func `a route's own receiver is paged while away`() {
        let settings = Settings.onCall().calling("team", after: 30).twoRoutes {
            $0.continues = false
            ($1.receiver, $1.escalation) = ("all", [.to("team", after: 50)])
        }
        var scene = Self.scene(settings, Self.absence(of: "team", by: "all", 0...100))
        #expect(scene.times(of: "team", until: 290) == [10, 40] && scene.notifications.count == 2)
    }

    // MARK: A stand-in who was already paged

    @Test(arguments: ["backup", "one"]) func `the next step runs early`(absent: String) {
        let steps: [EscalationStep] = [.to(absent, after: 50), .to("all", after: 200)]
        var scene = Self.scene(
            .rotating(steps: steps), Self.absence(of: absent, by: absent == "one" ? "two" : "one"))
        #expect(Self.paged(&scene) == ["60 all"])
    }

    @Test(
        arguments: [
            [], [.to("all", after: 90, if: .failed)], [.to("one", after: 90)],
        ] as [[EscalationStep]])
    func `the absent person is paged, once, if no later step reaches anybody`(later: [EscalationStep]) {
        var scene = Self.scene(.rotating(steps: Self.lead + later), Self.absence(by: "one", 0...100))
        #expect(Self.paged(&scene) == ["60 backup"])
    }

    @Test func `a step to a schedule that repeats the person on call brings nothing forward`() {
        var settings = Settings.rotating(steps: [.to("second", after: 50), .to("all", after: 200)])
        settings.schedules[1].rotations = settings.schedules[0].rotations
        var scene = Self.scene(settings, Self.absence(of: "all", by: "team"))
        #expect(Self.paged(&scene) == ["210 team"])
    }

    @Test func `a running step for failures is no next step`() {
        let steps: [EscalationStep] = Self.lead + [.to("all", after: 90, if: .failed)]
        var scene = Self.scene(.rotating(steps: steps), Self.absence(by: "one"))
        scene.reject("one")
        #expect(scene.times(of: "backup", until: 150) == [60])
    }

    @Test func `the absent person is paged if an earlier step has paged the stand-in`() {
        var scene = Self.scene(.rotating(steps: Self.both), Self.absence(of: "all", by: "backup"))
        #expect(Self.paged(&scene) == ["60 backup", "210 all"])
    }

    @Test func `of two absent people whose stand-in is on call, only the last is paged`() {
        var scene = Self.scene(
            .rotating(steps: Self.both), Self.absence(by: "one"), Self.absence(of: "all", by: "one"))
        #expect(Self.paged(&scene) == ["60 all"])
    }

    @Test func `a step to the person on call passes to their stand-in later`() {
        var scene = Self.scene(
            .rotating(steps: [.to("one", after: 50)]), Self.absence(of: "one", by: "team", 350...900))
        #expect(Self.paged(&scene, until: 400).last == "350 team")
    }

    // MARK: Escalate now, and views

    @Test(arguments: [("team", "team"), ("one", "backup")], [false, true])
    func `a request to escalate names whom it pages`(
        names: (standIn: String, paged: String), isAcknowledged: Bool
    ) {
        var scene = Self.scene(.rotating(steps: [.to("backup", after: 200)]), Self.absence(by: names.standIn))
        if isAcknowledged { scene.acknowledge("A", 20...900) }
        #expect(scene.escalate(at: 30) == "Escalated to \(names.paged)")
        #expect(Self.paged(&scene) == ["30 \(names.paged)"])
    }

    @Test func `the forecast names the stand-in`() {
        var scene = Self.scene(.rotating(steps: Self.lead), Self.absence(by: "team"))
        scene.advance(to: 20)
        #expect(
            scene.forecast.steps.map { [$0.addressee, $0.integration.receiver] } == [["backup", "team"]])
    }

    // MARK: Previews

    private static func preview(_ draft: SilenceDraft, steps: [EscalationStep]) throws -> (
        steps: [String], warnings: [String]
    ) {
        let scene = EngineScene(.rotating(steps: steps))
        let preview = try OverridePreview(draft, in: scene.value.view(), at: scene.now.wall)
        let transfers: [String] = preview.stepTransfers.map { one in
            let seconds: [Int] = [one.shift.startsAt, one.shift.endsAt].map {
                Int(($0 - scene.wall(0)).inSeconds)
            }
            return "\(one.shift.schedule) \(one.previous) \(one.shift.participant) \(seconds)"
        }
        return (transfers, preview.warnings)
    }

    @Test func `the preview shows the step`() throws {
        let preview = try Self.preview(Self.absence(by: "team"), steps: Self.both)
        #expect(preview.steps == ["rota backup team [0, 900]"] && preview.warnings == [])
    }

    @Test func `the preview shows a step to a schedule only as its shifts`() throws {
        let steps: [EscalationStep] = [
            .to("second", after: 50), .to("two", after: 90), .to("all", after: 99),
        ]
        #expect(
            try Self.preview(Self.absence(of: "two", by: "team"), steps: steps).steps == [
                "rota two team [0, 900]"
            ])
    }

    @Test func `the preview says from when the absent person is still paged`() throws {
        let preview = try Self.preview(Self.absence(by: "two"), steps: Self.lead)
        #expect(preview.steps == ["rota backup two [0, 300]"])
        #expect(
            preview.warnings == [
                #"From 2027-01-15T08:05:00Z, "backup" is still paged by an escalation step of "rota", because "#
                    + #""two" is notified before it and no later step reaches anybody else."#
            ])
    }

    @Test func `the preview says that the next step runs early`() throws {
        let warnings: [String] = try Self.preview(Self.absence(by: "two"), steps: Self.both).warnings
        #expect(warnings.map { $0.hasSuffix("The next step is then due at its time.") } == [true])
    }

    // MARK: Permission

    /// The team `db` has `rota`, and its step pages `backup`. The root route pages `two`, and its step `one`.
    @Test(
        arguments: [
            (absence(by: "two"), nil), (absence(of: "two", by: "one"), nil),
            (absence(of: "one", by: "two"), #"not every route with a step to "one""#),
            (.override(by: "two", for: "one", 0...900), nil),
            (absence(of: "all", by: "two"), #"not every route with a step to "all""#),
            // `two` stands in for `all` then.
            (absence(of: "two", by: "one", 1_000...2_000), #"not every route with a step to "all""#),
            (absence(by: "team"), #"reaches "team""#),
            // Only a step of manual pages names `team`.
            (absence(of: "team", by: "two"), "not every route to"),
        ] as [(SilenceDraft, String?)])
    func `a team hands over only the steps of its own routes`(posted: SilenceDraft, rejection: String?) throws
    {
        let db = try Matcher(name: "team", op: .equal, value: "db")
        var settings = Settings.onCall(
            steps: [.to("one", after: 50), .to("all", after: 90)], route: { $0.receiver = "two" })
        var own = Route(receiver: "rota")
        (own.matchers, own.escalation) = ([db], Self.both)
        settings.route.children = [own, Route(receiver: "team"), Route(receiver: "backup")]
        settings.stepsByReceiver = ["one": [.to("team", after: 50)]]
        var (scene, draft) = (EngineScene(settings), posted)
        scene.set(Self.absence(of: "all", by: "two", 1_000...2_000), at: 0)
        draft.permission = SilencePermission(scopes: [[db]], bypassScopes: [])
        let reply: String = scene.set(draft, at: 0)
        #expect(rejection.map { reply.contains($0) } ?? (scene.disk.silences[reply] != nil), "\(reply)")
    }
}
