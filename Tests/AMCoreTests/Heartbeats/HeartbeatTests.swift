import AMText
import Testing

@testable import AMCore

/// The rules of heartbeats. Groups wait 1 second, and are flushed every 5.
struct HeartbeatTests {
    private static let watchdog: LabelSet = ["alertname": "Watchdog", "region": "eu", "replica": "a"]

    private static func job(
        _ timeout: Int64 = 100, _ matchers: String = "", labels: LabelSet = ["team": "db"]
    ) throws -> Heartbeat {
        let parsed = try MatcherParser(dialect: .fallback).parseList(matchers, origin: .config).result.get()
        return Heartbeat(name: "job", matchers: parsed, timeout: .seconds(timeout), labels: labels)
    }

    private static func scene(_ heartbeat: Heartbeat, _ change: (inout EngineOptions) -> Void = { _ in })
        -> EngineScene
    {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        change(&options)
        var scene = EngineScene(.watching([heartbeat]), options: options)
        scene.turn([.wake])
        return scene
    }

    @Test func `the alert fires from the deadline to the next beat`() throws {
        var heartbeat = try Self.job()
        heartbeat.annotations = ["summary": "No backup."]
        var scene = Self.scene(heartbeat)
        #expect(scene.beat(at: 30) == .done)
        scene.beat(at: 1_000)
        scene.advance(to: 1_090)
        #expect(scene.pages == ["131.0 fires since 130.0", "1001.0 resolved"])
        let alert = try #require(scene.notifications.first?.notification.alerts.first)
        #expect(alert.labels == ["alertname": "HeartbeatMissing", "heartbeat": "job", "team": "db"])
        #expect(alert.annotations["summary"] == "No backup.")
    }

    @Test(
        arguments: [
            ([:], "summary", ""), (["summary": "S"], "description", ""),
            (["summary": "S", "description": "Look."], "description", "Look. "),
        ] as [(LabelSet, String, String)])
    func `the alert and its end name the time of the last beat`(given: LabelSet, key: String, start: String)
        throws
    {
        var heartbeat = try Self.job()
        heartbeat.annotations = given
        var scene = Self.scene(heartbeat)
        scene.beat(at: 30)
        scene.beat(at: 1_000)
        scene.advance(to: 1_090)
        let time = GoTimeLayout("2006-01-02 15:04:05").format(scene.wall(30), in: .utc)
        let text = "\(start)No beat from job since \(time) UTC."
        #expect(scene.notifications.map { $0.notification.alerts.first?.annotations[key] } == [text, text])
    }

    @Test func `the alert is posted each minute, and ends four minutes ahead`() throws {
        var scene = Self.scene(try Self.job())
        scene.advance(to: 279)
        #expect(scene.missing?.endsAt == scene.wall(220 + 240))
    }

    @Test func `the first beat is awaited from the first start, also after a restart`() throws {
        var scene = Self.scene(try Self.job(500))
        scene.advance(to: 300)
        scene.restart(after: 10)
        scene.advance(to: 600)
        #expect(scene.pages == ["501.0 fires since 500.0"])
    }

    @Test func `an unknown name is no beat`() throws {
        var scene = Self.scene(try Self.job())
        #expect(scene.beat("other", at: 10) == .notFound)
        #expect(scene.lastSeen == nil)
    }

    @Test(arguments: [
        ("alertname=Watchdog", true), ("alertname=Watchdog,region=eu", true), ("region=~eu|us", true),
        ("alertname=Watchdog,region=us", false), ("alertname=~Watch.*", true), ("region=~us.*", false),
        ("alertname!=Watchdog", false), ("replica=a,zone=\"\"", true), ("zone=\"\"", true),
        ("zone=~\"|a\"", true), ("region!~us|asia", true), ("zone=a", false),
    ])
    func `a posted alert is a beat if it matches`(matchers: String, isBeat: Bool) throws {
        var scene = Self.scene(try Self.job(100, matchers))
        scene.advance(to: 10)
        scene.post(Self.watchdog)
        #expect(scene.lastSeen == (isBeat ? scene.wall(10) : nil))
    }

    @Test func `neither a late end nor a resolved alert puts off the deadline`() throws {
        var scene = Self.scene(try Self.job(100, "alertname=Watchdog"))
        scene.post(Self.watchdog, until: 9_000)
        scene.advance(to: 50)
        scene.post(Self.watchdog, from: 0, until: 49)
        scene.advance(to: 200)
        #expect(scene.pages == ["101.0 fires since 100.0"])
    }

    @Test func `a silenced alert is a beat`() throws {
        var scene = Self.scene(try Self.job(100, "alertname=Watchdog"))
        let draft = SilenceDraft(
            matchers: [.init(name: "alertname", value: "Watchdog", op: .equal)], startsAt: scene.wall(0),
            endsAt: scene.wall(900), createdBy: "operator", comment: "always fires")
        scene.turn([.setSilence(draft, scene.request())])
        scene.advance(to: 10)
        scene.post(Self.watchdog)
        scene.advance(to: 20)
        #expect(scene.notifications.isEmpty)
        #expect(scene.lastSeen == scene.wall(10))
    }

    @Test func `the limit of alerts drops neither a beat nor the alert`() throws {
        var scene = Self.scene(try Self.job(100, "region=eu")) { $0.perAlertnameLimit = 1 }
        scene.post(["alertname": "Watchdog"], until: 900)
        scene.post(["alertname": "HeartbeatMissing"], until: 900)
        scene.advance(to: 10)
        scene.post(Self.watchdog)
        scene.advance(to: 120)
        #expect(scene.missing?.startsAt == scene.wall(110))
    }

    @Test func `neither its own alert nor one from the journal is a beat`() throws {
        var scene = Self.scene(try Self.job(100, "alertname=~.+"))
        scene.post(Self.watchdog, until: 9_000)
        scene.advance(to: 20)
        scene.restart()
        scene.advance(to: 900)
        #expect(scene.pages == ["120.0 fires since 100.0"])
    }

    @Test func `at most one beat is written in a second`() throws {
        var scene = Self.scene(try Self.job())
        let seen = [10, 10.5, 10.75, 11].map { second in
            scene.beat(at: second)
            return scene.lastSeen
        }
        #expect(seen == [10, 10, 10, 11].map(scene.wall))
    }

    @Test(arguments: [(180, false, 135.0), (20, false, 20), (180, true, 135), (20, true, 20)])
    func `senders get time after a start and after a standstill`(
        timeout: Int64, isStandstill: Bool, grace: Double
    ) throws {
        var scene = Self.scene(try Self.job(timeout))
        scene.beat(at: 0)
        if isStandstill { scene.standStill(for: 500) } else { scene.restart(after: 500) }
        scene.advance(to: 700)
        #expect(scene.pages == ["\(500 + grace) fires since \(Double(timeout))"])
    }

    @Test func `senders get time after a start although the deadline passed during the shutdown`() throws {
        var scene = Self.scene(try Self.job())
        scene.advance(to: 99)
        scene.turn([.stop])
        scene.standStill(for: 2)
        scene.restart(after: 5)
        scene.beat(at: 120)
        #expect(scene.pages == [])
    }

    @Test func `a machine that stalls all the time raises the alert`() throws {
        var scene = Self.scene(try Self.job())
        while scene.seconds < 600 {
            scene.standStill(for: 15)
            scene.advance(to: scene.seconds + 15)
        }
        #expect(scene.pages.count == 1)
    }

    @Test(arguments: [5.0, 235, 5_000], [false, true])
    func `an alert that was raised goes on after a start and after a standstill`(
        away: Double, isStandstill: Bool
    ) throws {
        var scene = Self.scene(try Self.job())
        scene.advance(to: 110)
        if isStandstill { scene.standStill(for: away) } else { scene.restart(after: away) }
        #expect(scene.missing?.startsAt == scene.wall(100))
        scene.advance(to: scene.seconds + 600)
        #expect(!scene.pages.contains { $0.hasSuffix("resolved") })
    }

    @Test(arguments: [false, true])
    func `senders get time after a start although the end of an earlier alert was muted`(hasBeat: Bool) throws
    {
        var scene = Self.scene(try Self.job())
        scene.advance(to: 110)
        let draft = SilenceDraft(
            matchers: [.init(name: "heartbeat", value: "job", op: .equal)], startsAt: scene.wall(110),
            endsAt: scene.wall(300), createdBy: "operator", comment: "under repair")
        scene.turn([.setSilence(draft, scene.request())])
        for second in stride(from: 150.0, through: 4_200, by: 90) { scene.beat(at: second) }
        scene.restart(after: 500)
        scene.advance(to: 4_799)
        #expect(scene.missing == nil)
        if hasBeat { scene.beat(at: 4_799) }
        scene.advance(to: 4_815)
        #expect(scene.missing?.startsAt == (hasBeat ? nil : scene.wall(4_300)))
        #expect(scene.pages.dropFirst() == (hasBeat ? [] : ["4800.0 fires since 4300.0"]))
    }

    @Test func `the next alert pages anew although a crash held the resolved notification back`()
        throws
    {
        var scene = Self.scene(try Self.job())
        scene.beat(at: 112)
        scene.restart(after: 388)
        scene.advance(to: 700)
        #expect(scene.pages == ["101.0 fires since 100.0", "600.0 fires since 212.0"])
    }

    @Test func `a beat is answered when it is on disk`() throws {
        var scene = Self.scene(try Self.job())
        let written = scene.value.counters.turns
        let turn = scene.step([.beat("job", scene.request())], durableUpTo: written)
        #expect(turn.effects.isEmpty)
        scene.turn([])
        #expect(Array(scene.replies.values) == [.done])
    }

    @Test(arguments: [false, true])
    func `a beat counts while the disk fails, and is written later`(failsBefore: Bool) throws {
        var scene = Self.scene(try Self.job())
        scene.advance(to: 50)
        if failsBefore { scene.turn([.journal(failure: "full")]) }
        let request = scene.request()
        scene.turn([.beat("job", request), .journal(failure: "full")])
        let text = "the beat counts, but a restart would lose it: the journal cannot write: full"
        #expect(scene.replies[request] == .unavailable(text))
        scene.turn([.journal(failure: nil)])
        scene.restart()
        #expect(scene.lastSeen == scene.wall(50))
    }

    @Test func `a reload that removes a heartbeat or lengthens its timeout resolves the alert`() throws {
        for heartbeats in [[], [try Self.job(900)]] {
            var scene = Self.scene(try Self.job())
            scene.advance(to: 110)
            scene.turn([.reload(.watching(heartbeats), generation: 1)])
            scene.advance(to: 800)
            #expect(scene.pages == ["101.0 fires since 100.0", "110.0 resolved"])
        }
    }

    @Test func `a reload that changes the labels replaces the alert at once`() throws {
        var scene = Self.scene(try Self.job())
        scene.advance(to: 110)
        scene.turn([.reload(.watching([try Self.job(labels: ["team": "web"])]), generation: 1)])
        scene.advance(to: 115)
        let alerts = try #require(scene.notifications.last?.notification.alerts)
        #expect(alerts.map { "\($0.labels["team"] ?? "") \($0.isResolved)" } == ["db true", "web false"])
    }

    @Test func `a heartbeat that a reload brings back gives its sender time`() throws {
        let heartbeat = try Self.job(100, "alertname=Watchdog")
        var scene = Self.scene(heartbeat)
        scene.post(Self.watchdog)
        scene.turn([.reload(.watching([]), generation: 1)])
        scene.advance(to: 500)
        scene.turn([.reload(.watching([heartbeat]), generation: 2)])
        scene.advance(to: 560)
        scene.post(Self.watchdog)
        scene.advance(to: 600)
        #expect(scene.pages == [])
    }

    @Test func `the last beat stays for longer than its entry lives`() throws {
        var scene = Self.scene(try Self.job()) { $0.limits.heartbeats.entryLife = .minutes(5) }
        scene.beat(at: 10)
        scene.advance(to: 2_000)
        scene.restart()
        #expect(scene.lastSeen == scene.wall(10))
    }

    @Test func `a timeout below a minute is kept to the second`() throws {
        var scene = Self.scene(try Self.job(20))
        scene.beat(at: 10)
        scene.advance(to: 40)
        #expect(scene.pages == ["31.0 fires since 30.0"])
    }

    @Test func `the wait for the first beat is written once`() throws {
        var scene = Self.scene(try Self.job())
        scene.advance(to: 90)
        #expect(scene.disk.logEntries.values.map(\.timestamp) == [scene.wall(0)])
    }

    @Test func `a name that is used again has its last beat`() throws {
        var scene = Self.scene(try Self.job())
        scene.beat(at: 10)
        scene.turn([.reload(.watching([]), generation: 1)])
        scene.advance(to: 2_000)
        scene.turn([.reload(.watching([try Self.job()]), generation: 2)])
        #expect(scene.lastSeen == scene.wall(10))
    }

    @Test(arguments: [("", 600.0), ("alertname=Watchdog", 610)])
    func `a reload gives senders new time only for new matchers, and takes none away`(
        matchers: String, second: Double
    ) throws {
        var scene = Self.scene(try Self.job())
        scene.beat(at: 0)
        scene.restart(after: 500)
        scene.advance(to: 510)
        var changed = try Self.job(100, matchers)
        changed.annotations = ["summary": "No backup."]
        scene.turn([.reload(.watching([changed]), generation: 1)])
        scene.advance(to: 620)
        #expect(scene.pages == ["\(second) fires since 100.0"])
    }

    // MARK: Peers

    @Test(arguments: [false, true])
    func `the end of an earlier alert does not end the one that a peer raises`(restarts: Bool) throws {
        var scene = Self.scene(try Self.job(200))
        scene.advance(to: 210)
        if restarts { scene.restart() }
        scene.beat(at: 220)
        scene.advance(to: 250)
        scene.post(try Self.job().alertLabels, from: 250, until: 900)
        scene.advance(to: 400)
        #expect(scene.pages.map { $0.hasSuffix("resolved") } == [false, true, false])
    }

    @Test func `the late end of an earlier alert does not put off the next post`() throws {
        var scene = Self.scene(try Self.job())
        scene.advance(to: 130)
        scene.post(try Self.job().alertLabels, from: 20, until: 50)
        scene.advance(to: 165)
        #expect(scene.missing != nil)
    }

    /// A peer had the new labels first, raised the alert with them, and stopped.
    @Test func `a peer's alert that has merely run out does not put off the next post`() throws {
        let changed = try Self.job(labels: ["team": "web"])
        var scene = Self.scene(try Self.job())
        scene.advance(to: 100)
        scene.post(changed.alertLabels, until: 120)
        scene.advance(to: 130)
        scene.turn([.reload(.watching([changed]), generation: 1)])
        scene.advance(to: 131)
        #expect(scene.missing != nil)
    }

    @Test func `a node that has just started does not wait if a peer has notified of the alert`() throws {
        var (scene, peer) = (Self.scene(try Self.job()), Self.scene(try Self.job()))
        peer.advance(to: 150)
        scene.restart(after: 150)
        #expect(scene.missing == nil)
        let log = ClusterSnapshot(silences: [], entries: peer.value.tables.notificationLog.all)
        scene.turn([.mesh(PeerState(decoding: log.encoded()), isJoin: false)])
        #expect(scene.missing?.startsAt == scene.wall(100))
    }

    @Test func `a node that has only the log continues an alert that began after the last beat`() throws {
        var scene = Self.scene(try Self.job())
        scene.beat(at: 10)
        scene.advance(to: 120)
        (scene.disk.alerts, scene.disk.groups) = ([:], [:])
        scene.restart()
        #expect(scene.missing?.startsAt == scene.wall(110))
    }

    @Test func `an empty node ends the alert whose resolved notification its peer could not send`() throws {
        var scene = ClusterScene(.watching([try Self.job()]), count: 2)
        scene.respond = { node, sent, _ in
            node == 0 && sent.alerts[0].isResolved ? nil : .delivered(keep: nil)
        }
        scene.run(to: 130)
        scene.turn(0, [.beat("job", scene.request())])
        scene.replace(1)
        scene.run(to: 150)
        scene.kill(0)
        scene.run(to: 200)
        #expect(
            scene.notifications.filter { $0.node == 1 }.map { $0.notification.alerts[0].isResolved } == [true]
        )
    }

    @Test func `a node that returns does not raise the alert before it has the beats of its peer`() throws {
        var scene = ClusterScene(.watching([try Self.job()]), count: 2)
        scene.run(to: 120)
        scene.kill(1)
        for second in [130.0, 220, 310, 400] {
            scene.run(to: second)
            scene.turn(0, [.beat("job", scene.request())])
        }
        scene.restart(1)
        let alerts = scene.nodes[1].value.view().alerts
        #expect(alerts.indices.compactMap { alerts[$0]?.times.isResolved(at: scene.wall(400)) } == [true])
        scene.run(to: 450)
        #expect(scene.notifications.map { $0.notification.alerts[0].isResolved } == [false, true])
    }

    @Test func `a beat of a peer resolves the alert, and is not in the history`() throws {
        var peer = Self.scene(try Self.job())
        var scene = Self.scene(try Self.job()) { $0.events = .all }
        peer.beat(at: 50)
        scene.advance(to: 90)
        scene.merge(peer)
        #expect(scene.events.isEmpty)
        peer.beat(at: 200)
        scene.advance(to: 200)
        scene.merge(peer)
        scene.advance(to: 250)
        #expect(scene.pages == ["151.0 fires since 150.0", "201.0 resolved"])
    }

    @Test func `the earliest start wins, also over a node that came back empty and found no peer`() throws {
        var (old, new) = (Self.scene(try Self.job(500)), Self.scene(try Self.job(500)))
        old.advance(to: 300)
        new.comeBackEmpty(at: 300)
        old.merge(new)
        new.merge(old)
        old.restart()
        #expect([old, new].map { $0.value.view().heartbeats[0].deadline } == [old.wall(500), old.wall(500)])
    }

    /// Both date their own entry one nanosecond after the one from the future.
    @Test func `the earliest start wins if two nodes replace that of a clock which is ahead`() throws {
        var (old, new) = (Self.scene(try Self.job(500)), Self.scene(try Self.job(500)))
        var ahead = Self.scene(try Self.job(500))
        ahead.comeBackEmpty(at: 2_000)
        old.advance(to: 300)
        new.comeBackEmpty(at: 300)
        old.merge(ahead)
        new.merge(ahead)
        old.merge(new)
        new.merge(old)
        #expect([old, new].map { $0.value.view().heartbeats[0].deadline } == [old.wall(500), old.wall(500)])
    }

    @Test func `a node that missed an end and a new deadline gives the alert the new start`() throws {
        var (scene, peer) = (Self.scene(try Self.job()), Self.scene(try Self.job()))
        peer.beat(at: 150)
        scene.advance(to: 300)
        scene.merge(peer)
        scene.advance(to: 340)
        #expect(scene.missing?.startsAt == scene.wall(250))
    }

    @Test func `a beat from a clock that is far ahead counts from now, and later beats count`() throws {
        var (scene, peer) = (Self.scene(try Self.job()), Self.scene(try Self.job()))
        peer.beat(at: 2_000)
        scene.advance(to: 10)
        scene.merge(peer)
        scene.beat(at: 200)
        scene.advance(to: 310)
        #expect(scene.pages == ["111.0 fires since 110.0", "201.0 resolved", "301.0 fires since 300.0"])
    }

    @Test func `the alert of a peer with a shorter timeout is left alone until a beat comes`() throws {
        var scene = Self.scene(try Self.job(900))
        scene.beat(at: 0)
        scene.advance(to: 100)
        scene.post(try Self.job().alertLabels, from: 100, until: 900)
        scene.beat(at: 300)
        scene.advance(to: 310)
        #expect(scene.pages == ["101.0 fires since 100.0", "301.0 resolved"])
    }

    @Test func `an alert that a peer has ended is raised again only after a while`() throws {
        var scene = Self.scene(try Self.job())
        scene.advance(to: 150)
        scene.post(try Self.job().alertLabels, from: 100, until: 150)
        scene.advance(to: 300)
        #expect(scene.pages == ["101.0 fires since 100.0", "151.0 resolved", "260.0 fires since 100.0"])
    }

    @Test(arguments: [false, true])
    func `a node that has only the log continues or ends the alert`(hasBeat: Bool) throws {
        var scene = Self.scene(try Self.job())
        scene.advance(to: 200)
        if hasBeat { scene.beat(at: 200) }
        (scene.disk.alerts, scene.disk.groups) = ([:], [:])
        scene.restart()
        #expect((scene.missing != nil) == !hasBeat)
        scene.advance(to: 290)
        #expect(scene.pages == ["101.0 fires since 100.0"] + (hasBeat ? ["201.0 resolved"] : []))
    }

    /// The second node leaves while the heartbeat is missing, and returns shortly before it is missing again.
    @Test(arguments: [1.0, 8, 15])
    func `a node that returns does not resolve the alert that its peer raises`(early: Double) throws {
        var scene = ClusterScene(.watching([try Self.job()]), count: 2)
        scene.run(to: 150)
        scene.kill(1)
        scene.run(to: 200)
        scene.turn(0, [.beat("job", scene.request())])
        scene.run(to: 290 - early)
        scene.restart(1)
        scene.run(to: 500)
        #expect(scene.notifications.map { $0.notification.alerts[0].isResolved } == [false, true, false])
    }
}

extension Settings {
    fileprivate static func watching(_ heartbeats: [Heartbeat]) -> Settings {
        var settings = simple(repeatAfter: 86_400)
        settings.heartbeats = heartbeats
        return settings
    }
}

extension EngineScene {
    @discardableResult
    fileprivate mutating func beat(_ name: String = "job", at second: Double) -> Reply? {
        advance(to: second)
        let request = request()
        turn([.beat(name, request)])
        return replies[request]
    }

    /// Merges a peer's heartbeat entries, through the encoding of gossip and of the file `nflog`.
    fileprivate mutating func merge(_ peer: EngineScene) {
        let entries = peer.value.tables.notificationLog.all.filter { $0.key.heartbeat != nil }
        let bytes = ClusterSnapshot(silences: [], entries: entries).encoded()
        turn([.mesh(PeerState(decoding: bytes), isJoin: false)])
    }

    fileprivate mutating func comeBackEmpty(at second: Double) {
        disk = JournalContents()
        restart(after: second - seconds)
    }

    fileprivate var lastSeen: Timestamp? { value.view().heartbeats[0].lastSeen }

    /// The times of the alert, if it fires.
    fileprivate var missing: AlertTimes? {
        let fingerprint = Fingerprint(of: value.settings.heartbeats[0].alertLabels)
        let times = value.tables.alerts.find(fingerprint).map { value.tables.alerts[$0].times }
        return times?.isResolved(at: now.wall) == false ? times : nil
    }

    /// What the notifications said of the heartbeat.
    fileprivate var pages: [String] {
        notifications.flatMap { at, notification in
            notification.alerts.filter { $0.labels["heartbeat"] != nil }.map {
                $0.isResolved ? "\(at) resolved" : "\(at) fires since \(($0.startsAt - wall(0)).inSeconds)"
            }
        }
    }
}
