import AMCore
import AMText
import Testing

/// Who gets a shift through absences and swaps, and who may give it away. `one` has `rota` until second 300.
struct ShiftRuleTests {
    private static let settings = Settings.rotating(steps: [.to("all", after: 50), .to("backup", after: 90)])

    @Test func `an absence takes back no shift that was given away, whoever else is away`() {
        var scene = EngineScene(Self.settings)
        scene.set(.override(by: "team", of: "rota", for: "two", 0...200), at: 0)
        scene.set(.override(by: "backup", 10...200), at: 0)
        scene.set(.override(by: "team", of: "rota", for: "two", 20...200), at: 0)
        scene.set(.override(by: "all", of: "rota", for: "one", 30...200), at: 0)
        #expect(scene.participants(at: 50) == ["backup"])
    }

    @Test func `an absence keeps the order of the takeovers in each schedule`() {
        var scene = EngineScene(Self.settings)
        for i in 0..<8 as Range<Int64> {
            let schedule = i.isMultiple(of: 2) ? "rota" : "second"
            scene.set(.override(by: i % 4 < 2 ? "team" : "backup", of: schedule, i...(200 - 10 * i)), at: 0)
        }
        scene.set(.override(by: "all", of: nil, for: "one", 30...200), at: 0)
        for schedule in ["rota", "second"] {
            #expect(
                scene.participants(of: schedule, at: 125, 145, 165, 185) == [
                    "backup", "team", "backup", "team",
                ])
        }
    }

    @Test func `two guests who stand in for each other swap the shift that one has taken`() {
        var scene = EngineScene(Self.settings)
        scene.set(.override(by: "team", 0...200), at: 0)
        scene.set(.override(by: "all", of: nil, for: "team", 0...200), at: 0)
        scene.set(.override(by: "team", of: nil, for: "all", 0...200), at: 0)
        #expect(scene.participants(at: 50) == ["all"])
    }

    @Test func `a participant without integrations can be replaced`() {
        var settings = Self.settings
        settings.schedules[0].rotations[0].participants = ["nobody"]
        var scene = EngineScene(settings)
        scene.set(.override(by: "team", for: "nobody", 0...200), at: 0)
        #expect(scene.participants(at: 50) == ["team"])
    }

    @Test func `a step that an override brings forward passes one with another condition`() {
        let steps: [EscalationStep] = [
            .to("second", after: 50), .to("backup", after: 100, if: .failed), .to("all", after: 150),
        ]
        var scene = EngineScene(.rotating(steps: steps), firing: "A")
        scene.respond = {
            $0.receiver == "two" ? .failed(text: "down", retry: false, reason: .other) : .delivered(keep: nil)
        }
        scene.set(.override(by: "two", 0...9_000), at: 0)
        scene.advance(to: 20)
        #expect(scene.forecast.steps.map(\.dueAt) == [60, 110].map(scene.wall))
        #expect(scene.pages(until: 70).contains("60 all +A not acknowledged"))
    }

    @Test func `a step that was brought forward counts as paged for the steps that it has passed`() {
        var settings = Settings.rotating(steps: [
            .to("second", after: 50), .to("third", after: 100, if: .failed), .to("all", after: 150),
            .to("team", after: 200, if: .failed),
        ])
        settings.schedules.append(Schedule(name: "third", rotations: settings.schedules[0].rotations))
        settings.schedules[2].rotations[0].participants = ["backup"]
        settings.receivers.append(Receiver(name: "third"))
        var scene = EngineScene(settings, firing: "A")
        scene.respond = {
            $0.receiver == "two" ? .failed(text: "down", retry: false, reason: .other) : .delivered(keep: nil)
        }
        scene.set(.override(by: "two", 0...9_000), at: 0)
        scene.set(.override(by: "all", of: "third", 0...9_000), at: 0)
        #expect(scene.pages(until: 120).contains { $0.hasPrefix("110 team") })
    }

    @Test func `a route reaches the receivers of its steps, also without any schedule`() {
        #expect(Self.settings.route.receiverNames([]) == ["rota", "all", "backup"])
    }

    /// `one` swaps the shifts from second -100 to `end` with those that `other` has from 300 to 500. Shifts last an hour.
    @Test(arguments: [
        (300, "two", "from 0"), (713_100, "two", "from 0"), (300, "one", "both shifts belong to"),
        (0, "two", "a shift must end after its start"), (300, "team", "has no shift"),
        (720_300, "two", "too many shifts"),
    ])
    func `a swap needs two people with up to 100 shifts that are still to come`(
        end: Double, other: String, expected: String
    ) {
        var settings = Self.settings
        (settings.schedules[0].rotations[0].days, settings.schedules[0].rotations[0].seconds) = (0, 3_600)
        let scene = EngineScene(settings)
        let own = ShiftSwap.Shift(
            schedule: "rota", participant: "one", startsAt: scene.wall(-100), endsAt: scene.wall(end))
        let wanted = ShiftSwap.Shift(
            schedule: "rota", participant: other, startsAt: scene.wall(300), endsAt: scene.wall(500))
        var result = ""
        do {
            let swap = try ShiftSwap(
                own, wanted, by: "one", comment: "", .standard, in: scene.value.view(), at: scene.now.wall)
            result = "from \(Int((swap.result[0].startsAt - scene.now.wall).inSeconds))"
        } catch {
            result = "\(error)"
        }
        #expect(result.contains(expected))
    }

    /// Both teams reach `second` and `team`. Only `db` reaches `rota` and `backup`. `one` has `second` from 200 to 300.
    @Test(arguments: [
        (SilenceDraft.override(by: "two", 0...100), true), (.override(by: "team", 0...100), true),
        (.override(by: "backup", 0...100), true), (.override(by: "all", 0...100), false),
        (.override(by: "two", of: "second", 0...100), false),
        (.override(by: "two", of: nil, for: "team", 0...100), false),
        (.override(by: "two", of: nil, for: "one", 0...100), true),
        (.override(by: "two", of: nil, for: "one", 250...260), false),
        (.override(by: "two", of: nil, for: "one", 400...500), true),
        (.override(by: "one", of: nil, for: "two", 250...260), true),
    ])
    func `a team overrides only the schedules of its own routes, with its own people`(
        draft: SilenceDraft, isAllowed: Bool
    ) throws {
        var settings = Settings.rotating()
        settings.schedules[1].rotations[0].participants = ["all"]
        settings.route.receiver = "nobody"
        settings.route.children = try [("web", "second"), ("db", "rota"), ("db", "team"), ("web", "team")].map
        {
            var route = Route(receiver: $1)
            route.matchers = [try Matcher(name: "team", op: .equal, value: $0)]
            return route
        }
        settings.route.children[1].escalation = [.to("backup", after: 50), .to("second", after: 90)]
        var (scene, draft) = (EngineScene(settings), draft)
        scene.set(.override(by: "one", of: "second", 200...300), at: 0)
        draft.permission = SilencePermission(scopes: [settings.route.children[1].matchers], bypassScopes: [])
        let reply = scene.set(draft, at: 0)
        #expect(isAllowed ? UUIDText.isValid(reply) : reply.hasPrefix("your silence permission"), "\(reply)")
    }
}
