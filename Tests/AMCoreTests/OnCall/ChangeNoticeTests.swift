import AMCore
import AMText
import Testing

extension Notification {
    fileprivate var isChange: Bool { groupLabels["alertname"] == "OnCallChange" }
}

extension EngineScene {
    /// The attempts to send the notice of a change, each on one line, without the time of the request and the
    /// scene's day and zone.
    fileprivate var changes: [String] {
        notifications.filter(\.notification.isChange).map { at, sent in
            "\(Int(at)) \(sent.receiver): \(sent.alerts[0].annotations["summary"] ?? "")"
                .split(separator: "\n").dropLast().joined(separator: " ")
                .replacing("Fri 15 Jan ", with: "").replacing(" UTC", with: "")
        } + value.brokenInvariants()
    }

    fileprivate func changes(to person: String) -> [String] {
        changes.filter { $0.split(separator: " ")[1] == person + ":" }
    }
}

/// Scenes begin at 08:00. From 08:05, `two` has a week of `rota`, and `one` a week of `second`.
struct ChangeNoticeTests {
    private static let day: Int64 = 86_400
    private static let takeover = SilenceDraft.override(by: "team", 7_200...10_800)
    private static let down = DeliveryOutcome.Result.failed(text: "down", retry: true, reason: .serverError)

    private static func settings(pause: Int64 = 0) -> Settings {
        var settings = Settings.rotating()
        for i in settings.schedules.indices { settings.schedules[i].notifiesChanges = true }
        for i in settings.receivers.indices where !settings.receivers[i].integrations.isEmpty {
            settings.receivers[i].integrations[0].notifyHandover = true
            if pause > 0 { settings.receivers[i].integrations[0].pause = .seconds(pause) }
        }
        settings.schedules[0].announce = ["all"]
        return settings
    }

    @Test func `both people learn what each request changes, and who made it if that is known`() {
        var scene = EngineScene(Self.settings())
        let id = scene.set(Self.takeover, at: 0)
        var edit = SilenceDraft.override(by: "team", 7_200...14_400, id: id)
        scene.set(edit, at: 10)
        (edit.user, edit.startsAt) = ("lead", scene.wall(9_000))
        scene.set(edit, at: 20)
        scene.expire(id, at: 30)
        scene.restart()
        scene.advance(to: 20_000)
        #expect(
            scene.changes(to: "two") == [
                "0 two: Override created by me. team takes rota from two: 10:00 to 11:00.",
                "10 two: Override edited. team takes rota from two: 11:00 to 12:00.",
                "20 two: Override edited by lead. two takes rota from team: 10:00 to 10:30.",
                "30 two: Override ended. two takes rota from team: 10:30 to 12:00.",
            ])
        #expect(scene.changes(to: "team").count == 4 && scene.changes.count == 8)
    }

    @Test func `each sentence has a line, and a retry states the time of the request`() throws {
        var scene = EngineScene(Self.settings())
        scene.respond = { $0.attempt < 5 ? Self.down : .delivered(keep: nil) }
        scene.set(Self.takeover, at: 7)
        scene.advance(to: 200)
        let sent = try #require(scene.notifications.last?.notification)
        let text = """
            Override created by me.
            team takes rota from two: Fri 15 Jan 10:00 UTC to Fri 15 Jan 11:00 UTC.
            Changed on Fri 15 Jan 08:00:07 UTC.
            """
        #expect(sent.attempt == 5)
        #expect(sent.alerts[0].annotations == ["summary": text, "description": text])
    }

    @Test func `a swap of many shifts in two schedules is one message for each, and so is its undo`() throws {
        var scene = EngineScene(Self.settings())
        let sides = [("rota", "two"), ("second", "one")].map {
            ShiftSwap.Shift(
                schedule: $0, participant: $1, startsAt: scene.wall(300), endsAt: scene.wall(55 * 86_400))
        }
        let swap = try ShiftSwap(
            sides[0], sides[1], by: "one", comment: "", .standard, in: scene.value.view(), at: scene.wall(0))
        scene.expire(scene.set(swap.draft, at: 0), at: 10)
        scene.advance(to: 100)
        let times = "4 shifts between 08:05 and Fri 5 Mar 08:05"
        #expect(
            scene.changes(to: "two") == [
                "0 two: Swap created by one. one takes rota from two: \(times). two takes second from one: \(times).",
                "10 two: Swap ended. two takes rota from one: \(times). one takes second from two: \(times).",
            ])
        #expect(scene.changes.count == 4)
    }

    @Test func `a displaced stand-in is told, and the planner's copy adds nothing`() {
        var scene = EngineScene(Self.settings())
        scene.set(Self.takeover, at: 0)
        scene.set(.override(by: "one", 3_600...14_400), at: 10)
        scene.advance(to: 100)
        #expect(scene.disk.silences.count == 3 && scene.changes.count == 5)
        #expect(
            scene.changes(to: "team").last
                == "10 team: Override created by me. one takes rota from team: 10:00 to 11:00.")
    }

    @Test func `the copy of an earlier, long override does not lengthen a change`() {
        var scene = EngineScene(Self.settings())
        scene.set(.override(by: "team", 0...(100 * Self.day)), at: 0)
        scene.set(.override(by: "two", of: nil, for: "one", 600...900), at: 10)
        #expect(scene.disk.silences.count == 3)
        #expect(
            scene.changes(to: "one").last
                == "10 one: Override created by me. two takes second from one: 08:10 to 08:15.")
    }

    @Test func `a distant change has its year, and a long one its end`() {
        var scene = EngineScene(Self.settings())
        let id = scene.set(.override(by: "team", (200 * Self.day)...(400 * Self.day)), at: 0)
        scene.set(.override(by: "team", (200 * Self.day)...(401 * Self.day), id: id), at: 10)
        scene.set(.override(by: "team", (201 * Self.day)...(402 * Self.day), id: id), at: 20)
        let endings = [
            "lasts until Sat 19 Feb 2028 08:00.", ": Sat 19 Feb 2028 08:00 to Sun 20 Feb 2028 08:00.",
            "lasts until Mon 21 Feb 2028 08:00.",
        ]
        #expect(scene.changes(to: "team").elementsEqual(endings) { $0.hasSuffix($1) }, "\(scene.changes)")
    }

    @Test func `the shifts that a notice does not list are counted`() {
        var settings = Self.settings()
        let names = (1...8).map { "member\($0)" }
        settings.receivers += names.map { Receiver(name: $0) }
        settings.schedules[0].rotations[0].participants = names
        var scene = EngineScene(settings)
        scene.set(.override(by: "team", 300...(300 + 56 * Self.day)), at: 0)
        #expect(scene.changes(to: "team").map { $0.hasSuffix(" 2 more shifts change hands.") } == [true])
    }

    @Test func `a change of two schedules is told for the one that has the setting`() {
        var settings = Self.settings()
        settings.schedules[0].notifiesChanges = false
        var scene = EngineScene(settings)
        scene.set(.override(by: "team", of: nil, for: "one", 60...900), at: 0)
        #expect(
            scene.changes(to: "team") == [
                "0 team: Override created by me. team takes second from one: 08:05 to 08:15."
            ])
    }

    @Test func `nobody is told without the setting, or if no request moves a shift`() {
        var settings = Self.settings()
        settings.schedules[1].notifiesChanges = false
        var scene = EngineScene(settings)
        scene.set(.override(by: "team", of: "second", 600...900), at: 0)
        scene.set(.override(by: "team", for: "one", 600...900), at: 0)
        scene.set(.override(by: "nobody", 600...900), at: 0)
        var ofPeer = SilenceDraft.override(by: "team", 1_000...2_000, id: "7")
        scene.merge(ofPeer, at: 10)
        ofPeer.comment = "dentist"
        #expect(scene.set(ofPeer, at: 20) == "7")
        scene.turn([.reload(Self.settings(), generation: 1)])
        scene.expire("7", at: 3_000)
        #expect(scene.changes == [])
    }

    @Test func `handover notices and reminders are the same with and without it`() {
        let sent = [false, true].map { isOn -> [String] in
            var settings = Self.settings()
            (settings.schedules[0].notifiesChanges, settings.schedules[0].remindBefore) = (isOn, .hours(1))
            var scene = EngineScene(settings)
            scene.set(.override(by: "team", 10...100), at: 10)
            scene.set(Self.takeover, at: 20)
            return scene.pages(until: 12_000, after: 0).filter { !$0.contains("OnCallChange") }
        }
        #expect(sent[0] == sent[1] && sent[1].contains("10 team +OnCallHandover handover"))
    }

    @Test(arguments: [0, 20] as [Int64]) func `an undo does not overtake its change`(pause: Int64) {
        var scene = EngineScene(Self.settings(pause: pause))
        scene.respond = { $0.attempt < 4 && $0.isChange ? Self.down : .delivered(keep: nil) }
        scene.expire(scene.set(Self.takeover, at: 0), at: 0)
        scene.turn([.reload(Self.settings(pause: pause), generation: 1)])
        scene.advance(to: 4_000)
        #expect(scene.changes(to: "team").map { $0.contains("ended") ? "e" : "c" }.joined() == "cccceeee")
    }

    @Test(arguments: [0, 20] as [Int64], [false, true])
    func `failures are retried for an hour, and each lost notice is reported`(pause: Int64, hangs: Bool)
        throws
    {
        var scene = EngineScene(Self.settings(pause: pause))
        scene.respond = { $0.receiver != "team" ? .delivered(keep: nil) : hangs ? nil : Self.down }
        scene.expire(scene.set(Self.takeover, at: 0), at: 0)
        scene.advance(to: 9_000)
        let last = try #require(scene.notifications.last { $0.notification.isChange })
        #expect((3_200...3_600).contains(last.at))
        #expect(scene.logs.count { $0.level == .error } == 2)
        #expect(scene.value.counters.notifications.values.flatMap(\.failed.values).reduce(0, +) == 2)
    }

    @Test func `above the limit the oldest is dropped`() {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady + .seconds(50))
        options.limits.changeNotices = 2
        var scene = EngineScene(Self.settings(), options: options)
        scene.expire(scene.set(Self.takeover, at: 0), at: 10)
        scene.advance(to: 100)
        #expect(scene.changes.map { $0.contains("ended") } == [true, true])
        #expect(scene.logs.count { $0.level == .error } == 2)
    }

    @Test(arguments: [false, true]) func `a restart, or a reload without the setting, ends the retries`(
        restarts: Bool
    ) {
        var scene = EngineScene(Self.settings())
        scene.respond = { _ in Self.down }
        scene.set(Self.takeover, at: 0)
        if restarts { scene.restart() } else { scene.turn([.reload(.rotating(), generation: 1)]) }
        scene.advance(to: 200)
        #expect(scene.changes.count == 2 && scene.participants(at: 8_000) == ["team"])
    }

    @Test func `the node that accepts the request sends it at once, and no other does`() {
        var scene = ClusterScene(Self.settings(), count: 3)
        scene.run(to: 60)
        let request = scene.request()
        scene.turn(2, [.setSilence(Self.takeover, request)])
        scene.run(to: 100)
        scene.replace(0)
        scene.run(to: 200)
        let sent = scene.notifications.map { "\(Int($0.at)) \($0.node) \($0.notification.receiver)" }
        #expect(sent == ["60 2 team", "60 2 two"])
    }
}
