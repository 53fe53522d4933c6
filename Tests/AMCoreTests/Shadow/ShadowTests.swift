import AMCore
import AMText
import Testing

/// A shadow changes nothing in its cluster, and can take its place.
@Suite struct ShadowTests {
    private let shadow = ShadowScene.shadow

    @Test func `the peers page although the shadow has pretended to, and keep their positions`() {
        var scene = ShadowScene()
        scene.fire("A", at: [shadow])
        scene.run(to: 25)
        scene.fire("A", at: ShadowScene.members)
        scene.run(to: 150)
        #expect(scene.cluster.sent.prefix(2) == ["22 c +A -", "27 a +A -"])
        #expect(scene.cluster.nodes.map(\.value.position) == [0, 1, 0])
        let peers = scene.cluster.nodes[0].value.view().cluster?.peers
        #expect(peers?.map(\.isAMServer) == [true, true, false])
        #expect(scene.cluster.faults == [])
    }

    @Test func `its disk has the log of the peers, and nothing that it has pretended`() {
        var scene = ShadowScene()
        scene.fire("Both")
        scene.fire("Pretended", at: [shadow])
        scene.run(to: 90)
        let theirs = scene.cluster.nodes[0].disk.logEntries
        #expect(theirs.count == 1)
        #expect(scene.cluster.nodes[shadow].disk.logEntries == theirs)
        var whole = JournalContents()
        for change in scene.cluster.nodes[shadow].value.wholeState() { whole.apply(change) }
        #expect(whole.logEntries == theirs)
        let attempts = scene.cluster.nodes[shadow].events.map { event in
            guard case .notification(let sent) = event else { return "" }
            if case .own = sent.origin { return "own" } else { return "peer" }
        }
        #expect(attempts.filter { !$0.isEmpty } == ["peer"])
    }

    @Test func `it takes silences, and gives none to peers that come back empty`() {
        var scene = ShadowScene()
        scene.cluster.silence("A", until: 1000, comment: "theirs", at: 0)
        scene.cluster.silence("B", until: 1000, comment: "own", at: shadow)
        scene.fire("C")
        scene.run(to: 40)
        #expect(scene.cluster.comments(at: shadow) == ["own", "theirs"])
        #expect(scene.cluster.comments(at: 1) == ["theirs"])
        for member in ShadowScene.members { scene.cluster.kill(member) }
        scene.cluster.replace(0)
        scene.run(to: 130)
        #expect(scene.view?.peers.map(\.name) == ["a"])
        #expect(scene.cluster.comments(at: 0) == [])
        #expect(scene.cluster.nodes[0].disk.logEntries.isEmpty)
    }

    @Test func `it leaves a silence that ends itself to the others`() {
        var scene = ShadowScene()
        let draft = SilenceDraft(
            matchers: [.init(name: "alertname", value: "A", op: .equal)], startsAt: scene.cluster.wall(20),
            endsAt: scene.cluster.wall(1000), createdBy: "me", comment: "c",
            annotations: [SilenceAnnotation.untilResolved: "5s"])
        scene.fire("A", at: [shadow])
        let request = scene.cluster.request()
        scene.cluster.turn(0, [.setSilence(draft, request)])
        scene.run(to: 40)
        let marks = scene.cluster.nodes.flatMap(\.disk.silences.values).map {
            $0.annotations[SilenceAnnotation.matched]
        }
        #expect(marks == [nil, nil, nil])
    }

    @Test func `it takes the beats that the others get`() {
        var settings = ShadowScene.settings()
        settings.heartbeats = [Heartbeat(name: "job", matchers: [], timeout: .hours(1), labels: [:])]
        var scene = ShadowScene(settings)
        let request = scene.cluster.request()
        scene.cluster.turn(0, [.beat("job", request)])
        scene.run(to: 25)
        #expect(
            scene.cluster.nodes[shadow].value.view().heartbeats.map(\.lastSeen) == [scene.cluster.wall(20)])
        #expect(scene.view?.pending == 0)
    }

    @Test func `its log begins as a copy of theirs`() {
        var scene = ShadowScene(members: ShadowScene.settings())
        scene.fire("A", at: ShadowScene.members)
        scene.run(to: 30)
        scene.startShadow(ShadowScene.settings(), warmUp: 0)
        scene.run(to: 45)
        scene.fire("A")
        scene.run(to: 90)
        #expect(scene.cluster.sent.count == 1)
        #expect(scene.differences == [])
    }

    @Test func `a promoted shadow pages at once what it has only pretended, and nothing else`() {
        var scene = ShadowScene(
            ShadowScene.settings { ($0.groupInterval, $0.repeatInterval) = (.hours(1), .hours(4)) })
        scene.fire("Paged")
        scene.run(to: 30)
        for member in ShadowScene.members { scene.cluster.kill(member) }
        scene.fire("Owed")
        scene.run(to: 40)
        let before = scene.cluster.sent.count
        scene.promote()
        scene.run(to: 60)
        #expect(
            scene.cluster.notifications[before...].map(\.notification.groupKey) == [#"{}:{alertname="Owed"}"#]
        )
    }

    @Test func `a promoted shadow sends the resolved notification that is owed`() {
        var scene = ShadowScene()
        scene.fire("A")
        scene.run(to: 25)
        for member in ShadowScene.members { scene.cluster.kill(member) }
        scene.resolve("A")
        scene.run(to: 50)
        #expect(scene.cluster.sent.last == "32 c + -A")
        let before = scene.cluster.sent.count
        scene.promote()
        // Its peers may know of a later incident, so it waits until the sender repeats the end.
        scene.resolve("A", at: [shadow])
        scene.run(to: 90)
        #expect(scene.cluster.sent[before...].map { $0.drop { $0 != "+" } } == ["+ -A"])
    }

    @Test func `a promoted shadow sends an owed resolved notification that no sender repeats`() {
        var scene = ShadowScene()
        scene.fire("A")
        scene.run(to: 25)
        for member in ShadowScene.members { scene.cluster.kill(member) }
        scene.resolve("A")
        scene.run(to: 35)
        let before = scene.cluster.sent.count
        scene.promote()
        scene.run(to: 190)
        #expect(scene.cluster.sent[before...].map { $0.drop { $0 != "+" } } == ["+ -A"])
    }

    @Test func `a shadow gives its alerts to no peer`() {
        var scene = ClusterScene(.simple(), count: 2) { number, options in
            options.cluster?.sharesAlerts = true
            if number == 1 { options.shadow = ShadowOptions(warmUp: .zero) }
        }
        scene.run(to: 2)
        scene.post(["alertname": "A"], until: 1_000, to: [1])
        scene.run(to: 4)
        #expect(scene.nodes.map(\.value.tableSizes.alerts) == [0, 1])
    }
}
