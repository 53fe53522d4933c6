import AMCore
import AMMessages
import AMText
import AMWeb
import Testing

/// What follows from knowing the caller's receiver: their shifts, swaps, and escalating past them.
struct OwnShiftsTests {
    private typealias Scene = TeamsScene

    /// - Parameter shifts: The schedule, the member, and the Monday in November 2026 on which the week begins.
    private static func swap(_ shifts: (String, String, Int)..., more: String = "") -> String {
        let objects = shifts.map { schedule, member, day in
            #"{"receiver":"\#(schedule)","member":"\#(member)","startsAt":"2026-11-\#(day)T09:00:00Z","endsAt":"2026-11-\#(day + 7)T09:00:00Z"}"#
        }
        return #"{"shifts":[\#(objects.joined(separator: ","))]\#(more)}"#
    }

    private static func members(_ scene: inout Scene) throws -> [String] {
        try ["22", "24"].compactMap {
            try scene.get(Scene.admin, "oncall?receiver=db&start=2026-11-\($0)T00:00:00Z")[0]?["shifts"]?[0]?[
                "member"]?.string
        }
    }

    @Test(arguments: [(0, "db-1"), (1, "db-2"), (2, "db-lead"), (3, "")])
    func `a login decides who the caller is, whatever name they give`(index: Int, member: String) throws {
        var scene = try Scene()
        let person = [Scene.dba, Scene.backup, .bearer("pager"), Scene.admin][index]
        #expect(try scene.get(person, "oncall/me?createdBy=web-2")["member"]?.string == member)
    }

    @Test func `own shifts cover all schedules, by their start`() throws {
        var scene = try Scene()
        let shifts = try scene.get(Scene.dba, "oncall/me")["shifts"]?.array ?? []
        let lines = shifts.prefix(2).map {
            "\($0["receiver"]?.string ?? "") \($0["endsAt"]?.string?.prefix(10) ?? "") \($0["current"]?.bool == true)"
        }
        #expect(lines == ["db 2026-11-23 true", "db-backup 2026-11-30 false"])
    }

    @Test func `shifts can be swapped again and again, and a dry run changes nothing`() throws {
        var scene = try Scene()
        var members = ["db-1", "db-2"]
        for _ in 0..<4 {
            let (first, second) = (("db", members[0], 16), ("db", members[1], 23))
            #expect(
                text(
                    scene.ask(
                        Scene.dba, "POST", "oncall/swap", Self.swap(first, second, more: #","dryRun":true"#))
                ).contains("warnings"))
            #expect(try Self.members(&scene) == members)
            #expect(scene.ask(Scene.dba, "POST", "oncall/swap", Self.swap(first, second)).status == 200)
            #expect(scene.ask(Scene.dba, "POST", "oncall/swap", Self.swap(first, second)).status == 409)
            members.reverse()
            #expect(try Self.members(&scene) == members)
        }
    }

    @Test func `a swap passes on a shift that was taken over from somebody who is away`() throws {
        var scene = try Scene()
        let start = try #require(Timestamp(rfc3339: "2026-11-23T09:00:00Z"))
        _ = try scene.access.silence(
            Scene.admin, "amserver_member=db-2", for: .hours(400),
            startingIn: start - scene.access.server.now.wall,
            #","annotations":{"amserver_override":"db-lead"}"#)
        _ = scene.ask(Scene.dba, "POST", "oncall/swap", Self.swap(("db", "db-1", 16), ("db", "db-lead", 23)))
        #expect(try Self.members(&scene) == ["db-lead", "db-1"])
    }

    @Test(
        arguments: [
            ("web", "web-2", [], 403), ("db", "db-lead", [], 409), ("db", "nobody", [], 400),
            ("db", "db-2", ["--silences.max-silences=1"], 400),
        ] as [(String, String, [String], Int)])
    func `a swap whose second half fails creates no override`(
        schedule: String, member: String, flags: [String], status: Int
    ) throws {
        var scene = try Scene(flags: flags)
        #expect(
            scene.ask(Scene.dba, "POST", "oncall/swap", Self.swap(("db", "db-1", 16), (schedule, member, 23)))
                .status == status)
        #expect(scene.access.silences.isEmpty)
    }

    @Test(arguments: [false, true], [false, true])
    func `escalating passes over the backup who asks`(hasAcknowledged: Bool, hasUserKey: Bool) throws {
        var scene = try Scene()
        // In the next week, db-1 is the backup.
        if hasUserKey { scene.access.server.now.wall = scene.access.server.now.wall + .hours(72) }
        let asker = hasUserKey ? Scene.dba : Scene.backup
        _ = scene.access.ask(
            Scene.admin, "POST", "/api/v2/alerts", #"[{"labels":{"alertname":"Disk","team":"db"}}]"#)
        scene.deliver(for: .seconds(2))
        if hasAcknowledged {
            _ = try scene.access.silence(asker, "team=db", #","annotations":{"amserver_ack":"true"}"#)
            scene.deliver(for: .seconds(2))
        }
        let path = "alerts/escalate?filter=team=db"
        #expect(try scene.get(asker, path)["groups"]?[0]?["receivers"]?[0]?.string == "db-lead")
        _ = scene.ask(asker, "POST", path, "{}")
        #expect(scene.deliver(for: .seconds(3)) == ["db-lead"])
    }

    @Test func `escalating passes over a backup who is working on another alert of the group`() throws {
        var scene = try Scene()
        let path = "alerts/escalate?filter=team=db"
        scene.fire("first")
        scene.deliver(for: .seconds(2))
        _ = scene.ask(Scene.dba, "POST", path, "{}")
        #expect(scene.deliver(for: .seconds(3)) == ["db-2"])
        _ = try scene.access.silence(Scene.backup, "team=db", #","annotations":{"amserver_ack":"true"}"#)
        scene.deliver(for: .seconds(20))
        scene.fire("second")
        #expect(scene.deliver(for: .minutes(5)).contains("db-1"))
        scene.deliver(for: .seconds(1))
        _ = scene.ask(Scene.backup, "POST", path, "{}")
        #expect(scene.deliver(for: .seconds(3)) == ["db-lead"])
    }

    @Test func `a backup who was passed over is paged for an alert that begins afterwards`() throws {
        var scene = try Scene()
        scene.fire("first")
        scene.deliver(for: .seconds(2))
        _ = scene.ask(Scene.backup, "POST", "alerts/escalate?filter=team=db", "{}")
        #expect(scene.deliver(for: .seconds(3)) == ["db-lead"])
        scene.fire("second")
        #expect(scene.deliver(for: .minutes(5)).sorted() == ["db-1", "db-2", "db-lead"])
    }
}

extension TeamsScene {
    fileprivate mutating func fire(_ disk: String) {
        let alerts = #"[{"labels":{"alertname":"Disk","team":"db","disk":"\#(disk)"}}]"#
        _ = access.ask(Self.admin, "POST", "/api/v2/alerts", alerts)
    }
}
