import AMCore
import AMText
import Testing

/// Until second 300, `one` has `rota`, and `two` has `second`. Then they change places.
struct AbsenceConflictTests {
    private static func conflicts(_ scene: EngineScene) -> [String] {
        scene.value.settings.schedules.flatMap { $0.absenceConflicts(from: scene.now.wall) }.map { conflict in
            let shift = conflict.shift
            let seconds = [shift.startsAt, shift.endsAt].map { Int(($0 - scene.wall(0)).inSeconds) }
            return "\(shift.participant) \(shift.schedule) \(seconds)"
        }
    }

    private static let cases: [(SilenceDraft, [String])] = [
        (.override(by: "one", for: "two", 400...500), ["one rota [400, 500]"]),
        (.override(by: "one", for: "two", 150...200), ["two rota [150, 200]"]),
        (.override(by: "one", for: "two", 900...1_000), []),
        (.override(by: "team", for: "two", 150...500), []),
        (.override(by: "one", 400...500), []),
        (.override(by: "one", of: "second", for: "two", 150...200), []),
        (.override(by: "one", for: "one", 150...200), []),
    ]

    @Test(arguments: cases)
    func `the preview and the schedule agree on who is on call while away`(
        draft: SilenceDraft, expected: [String]
    ) throws {
        var scene = EngineScene(.rotating())
        scene.set(.override(by: "two", for: "one", 100...900), at: 0)
        let warnings = try OverridePreview(draft, in: scene.value.view(), at: scene.now.wall).warnings
        scene.set(draft, at: 0)
        #expect(Self.conflicts(scene) == expected)
        #expect(warnings.count { $0.contains("is away, but on call") } == expected.count)
        #expect(!warnings.contains { $0.contains("has no shift") })
    }

    @Test(arguments: [
        (SilenceDraft.override(by: "team", of: "rota", for: "two", 0...900), true),
        // The stand-in gets the step.
        (.override(by: "team", of: nil, for: "two", 0...250), false),
        (.override(by: "team", of: nil, for: "all", 0...900), false),
        // No step names `one`, and the route with the steps does not use `second`.
        (.override(by: "team", of: "rota", for: "one", 0...900), false),
        (.override(by: "team", of: "second", for: "two", 0...900), false),
        // Nobody is away.
        (.override(by: "two", of: nil, for: "two", 0...900), false),
        (.override(by: "two", for: "two", 0...900), false),
        (.override(by: "team", 0...900), false),
    ])
    func `the author of an absence is warned if a step still pages the person`(
        draft: SilenceDraft, warns: Bool
    )
        throws
    {
        let scene = EngineScene(
            .rotating(steps: [.to("two", after: 50), .to("all", after: 90, if: .failed)]))
        let warnings = try OverridePreview(draft, in: scene.value.view(), at: scene.now.wall).warnings
        #expect(
            warnings.count { $0.contains(#"is still paged by an escalation step of "rota""#) }
                == (warns ? 1 : 0))
    }

    @Test(arguments: ["two", "lead"])
    func `the stand-in takes a step to the person or to their schedule`(step: String) throws {
        var settings = Settings.rotating(steps: [.to(step, after: 50)])
        settings.receivers.append(Receiver(name: "lead"))
        settings.schedules.append(Schedule(name: "lead", rotations: [Rotation(participants: ["two"])]))
        var scene = EngineScene(settings, firing: "A")
        let draft = SilenceDraft.override(by: "team", of: nil, for: "two", 0...250)
        let warnings = try OverridePreview(draft, in: scene.value.view(), at: scene.now.wall).warnings
        scene.set(draft, at: 0)
        #expect(scene.pages(until: 100) == ["60 team +A not acknowledged"])
        #expect(!warnings.contains { $0.contains("is still paged") })
    }

    @Test func `an absence whose stand-in has left is one problem, until the stand-in returns`() {
        var scene = EngineScene(.rotating())
        scene.set(.override(by: "two", for: "one", 150...200), at: 0)
        scene.set(.override(by: "team", of: nil, for: "one", 100...900), at: 0)
        var smaller = Settings.rotating()
        smaller.route.children = []
        scene.turn([.reload(smaller, generation: 1)])
        #expect(
            Self.conflicts(scene) == ["one rota [100, 150]", "one rota [200, 300]", "one second [300, 900]"])
        let ignored = IgnoredOverrides(in: scene.value.view(), at: scene.now.wall)
        #expect(ignored.problems.count == 1 && ignored.causes.count == 2)
        #expect(IgnoredOverrides(in: scene.value.view(), at: scene.wall(900)).problems == [])
        scene.turn([.reload(.rotating(), generation: 2)])
        #expect(Self.conflicts(scene) == [])
        #expect(scene.logs.count { $0.level == .warn } == 1)
    }
}
