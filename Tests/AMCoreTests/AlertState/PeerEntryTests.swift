import AMCore
import AMText
import Testing

/// What a node that was away concludes from the log entries of its peers.
@Suite struct PeerEntryTests {
    @Test func `a node that stood still during group_wait learns that a peer has resolved the alert`() {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.standStill(for: 200, then: [.log(scene.entry(at: 110, resolved: "A"))])
        #expect(scene.pages(until: 600) == [])
    }

    @Test func `the latest entry of any integration says whether an unheard alert fires`() {
        var settings = Settings.onCall()
        settings.receivers[0].integrations.append(IntegrationRef(kind: "email", index: 0, sendResolved: true))
        var scene = EngineScene(settings, firing: "A")
        scene.stop(during: 60...500)
        scene.turn([.log(scene.entry(at: 200, resolved: "A", of: "email"), scene.entry(at: 300, firing: "A"))]
        )
        #expect(scene.lifeOfFirst(at: 520) == .firing)
    }

    @Test func `a shared post from during the gap counts more than a resolved notification`() {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.stop(during: 60...500)
        // The node stores the peer's copy when it is back.
        let postedAt = scene.wall(199)
        scene.disk.alerts[0]?.times.updatedAt = postedAt
        scene.stop(during: 500...500.5)
        scene.turn([.log(scene.entry(at: 200, resolved: "A"))])
        #expect(scene.lifeOfFirst(at: 520) == .firing)
    }

    /// A peer has shared a post from 199, which has expired at 240.
    @Test(arguments: [(150.0, Life.unconfirmed), (300, .resolved)])
    func `an expired post from during the gap yields only to a later resolved notification`(
        reportedAt: Double, life: Life
    ) {
        var scene = EngineScene(.onCall())
        scene.post(["alertname": "A"], until: 240)
        scene.stop(during: 60...500)
        let postedAt = scene.wall(199)
        scene.disk.alerts[0]?.times.updatedAt = postedAt
        scene.stop(during: 500...500.5)
        scene.turn([.log(scene.entry(at: reportedAt, resolved: "A"))])
        #expect(scene.lifeOfFirst(at: 501) == life)
        #expect(scene.value.view().alerts[0]?.times.startsAt == scene.wall(0))
    }

    @Test func `a resolution that a peer has got during the gap does not wait for its sender`() {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.resolve("A", at: 50)
        scene.stop(during: 60...300)
        let repeatedAt = scene.wall(299)
        scene.disk.alerts[0]?.times.updatedAt = repeatedAt
        scene.stop(during: 300...300.5)
        #expect(scene.pages(until: 320) == ["305 team -A all alerts resolved"])
    }

    @Test func `a resolved notification from before the last post resolves nothing`() {
        var scene = EngineScene(.onCall())
        scene.fire("A", at: 120)
        scene.stop(during: 125...200)
        scene.turn([.log(scene.entry(at: 110, resolved: "A"))])
        #expect(scene.pages(until: 600) == ["205 team +A first notification"])
    }

    @Test
    func `an entry that had expired under a silence before the gap is kept for the resolved notification`() {
        var scene = EngineScene(.onCall(repeatAfter: 100), firing: "A")
        scene.set(SilenceDraft("A", 20...700), at: 20)
        scene.stop(during: 500...800)
        scene.turn([.log(scene.entry(at: 750, firing: "B", group: "other"))])
        scene.resolve("A", at: 801)
        #expect(scene.pages(until: 1000) == ["805 team -A all alerts resolved"])
    }

    /// The entry expires at 210. The peer has notified only before that, or after this node was back.
    @Test(arguments: [150.0, 801])
    func `an entry that expired while all nodes were down is kept for the resolved notification`(
        notifiedAt: Double
    ) {
        var scene = EngineScene(.onCall(repeatAfter: 100), firing: "A")
        scene.stop(during: 60...800)
        scene.advance(to: 801)
        scene.turn([.log(scene.entry(at: notifiedAt, firing: "B", group: "other"))])
        scene.resolve("A", at: 801)
        #expect(scene.pages(until: 1000) == ["805 team -A all alerts resolved"])
    }

    /// The node's entry expires at 210. The peer has resolved A, and its entry for that has expired too. A is
    /// unconfirmed until about 6,200.
    @Test func `an entry that expired while a peer was notifying causes no second resolved notification`() {
        var scene = EngineScene(.onCall(repeatAfter: 100))
        scene.post(["alertname": "A"], until: 240)
        scene.stop(during: 60...5000)
        scene.turn([
            .log(
                scene.entry(at: 150, firing: "B", group: "early"),
                scene.entry(at: 4900, firing: "C", group: "late"))
        ])
        scene.stop(during: 5010...5020)
        #expect(scene.pages(until: 6400) == [])
    }

    /// B may still fire, and the window lasts from 300 to 435.
    @Test func `a standstill begins a resend window`() {
        var scene = EngineScene(.onCall(), options: .withGrace(0))
        scene.fire("A", at: 0)
        scene.advance(to: 200)
        scene.standStill(for: 100, then: [.log(scene.entry(at: 250, firing: "AB"))])
        scene.resolve("A", at: 301)
        #expect(scene.pages(until: 600) == ["500 team -A all alerts resolved"])
    }

    @Test func `a clock that is set back does not prolong the resend window`() {
        var scene = EngineScene(.onCall(), options: .withGrace(0))
        scene.now.wall = scene.wall(-7200)
        scene.turn([.log(scene.entry(at: -7300, firing: "AB"))])
        scene.post(["alertname": "A"], from: -7400, until: -7200)
        #expect(scene.pages(until: 300, after: -1) == ["200 team -A all alerts resolved"])
    }

    @Test func `a stored gap that ends in the future does not hide a later resolution by a peer`() {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.advance(to: 20)
        scene.disk.gaps = [Gap(begin: scene.wall(-10), end: scene.wall(6000), resolveTimeout: .minutes(5))]
        scene.restart(after: 10)
        scene.fire("A", at: 40)
        scene.advance(to: 50)
        scene.standStill(for: 200, then: [.log(scene.entry(at: 110, resolved: "A"))])
        #expect(scene.pages(until: 400) == [])
    }

    @Test func `a stored resolution that a peer has left open is sent after the resend window`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 9000)]), firing: "A", "B")
        scene.resolve("A", at: 50)
        scene.advance(to: 60)
        scene.store(scene.entry(at: 200, firing: "B", open: "A"))
        scene.stop(during: 60...300)
        #expect(scene.pages(until: 900) == ["505 team -A+B some alerts resolved"])
    }

    /// The resend window begins at 300, and would last until 635 if the second standstill restarted it.
    @Test func `standstills at most double the resend window`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 9000)]), firing: "A", "B")
        scene.resolve("A", at: 50)
        scene.advance(to: 60)
        scene.store(scene.entry(at: 200, firing: "B", open: "A"))
        scene.stop(during: 60...300)
        for second in [370.0, 470] {
            scene.advance(to: second)
            scene.standStill(for: 30)
        }
        #expect(scene.pages(until: 900) == ["605 team -A+B some alerts resolved"])
    }

    @Test func `a released alert returns to its group if a peer has listed it as firing since`() {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.resolve("A", at: 50)
        scene.advance(to: 120)
        scene.turn([.log(scene.entry(at: 115, firing: "A"))])
        scene.repeatEnd(of: "A", 0...50, at: 170)
        #expect(scene.pages(until: 600, after: 120) == ["170 team -A all alerts resolved"])
    }

    /// The entry of a peer that has paged for A at 10, and has seen it resolve under a silence.
    private func amendedEntry() throws -> LogEntry {
        var peer = EngineScene(.onCall(), firing: "A")
        peer.set(SilenceDraft("A", 20...150), at: 20)
        peer.resolve("A", at: 50)
        peer.advance(to: 120)
        return try #require(peer.disk.logEntries.values.first)
    }

    @Test func `a running node does not take over the amendment of a peer`() throws {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.advance(to: 120)
        scene.turn([.log(try amendedEntry())])
        #expect(scene.pages(until: 600) == [])
    }

    @Test func `a new node sends the resolved notification that the entry of a peer keeps open`() throws {
        var scene = EngineScene(.onCall())
        scene.advance(to: 200)
        scene.turn([.log(try amendedEntry())])
        scene.repeatEnd(of: "A", 0...50, at: 290)
        #expect(scene.pages(until: 600) == ["290 team -A all alerts resolved"])
    }

    @Test func `the page of a peer during a flush stands although the clock was set back`() {
        var scene = EngineScene(.onCall(), firing: "A")
        scene.advance(to: 20)
        scene.now.wall = scene.wall(7200)
        scene.respond = { _ in nil }
        scene.repeatEnd(of: "A", 0...50, at: 50)
        scene.advance(to: 115)
        scene.now.wall = scene.wall(115)
        scene.fire("A", at: 120)
        scene.turn([.log(scene.entry(at: 120, firing: "A"))])
        #expect(scene.pages(until: 600, after: 110) == [])
    }

    @Test func `a single node forgets a log entry after two repeat intervals`() {
        var scene = EngineScene(.onCall(repeatAfter: 100), firing: "A")
        scene.resolve("A", at: 50)
        scene.advance(to: 1000)
        #expect(scene.notifications.count == 2 && scene.disk.logEntries.isEmpty)
    }

    @Test func `without send_resolved, an incident just after a restart in a cluster pages`() {
        let settings = Settings.simple(wait: 2, interval: 10, groupBy: .names([]), sendResolved: false)
        var scene = ClusterScene(settings, count: 2)
        for (second, name, end) in [
            (20.0, "A", 9000.0), (20, "B", 9000), (40, "B", 40), (90, "A", 90), (120, "B", 9000),
        ] {
            scene.run(to: second)
            scene.post(["alertname": name], until: end, to: [0])
            guard second == 40 else { continue }
            scene.run(to: 60)
            scene.restart(0)
        }
        scene.run(to: 300)
        #expect(scene.notifications.map(\.notification.names) == ["+A+B", "+B"])
    }

    @Test func `a resolution from before the stop waits until its sender could contradict it`() {
        var scene = ClusterScene(.simple(wait: 2, interval: 10), count: 2)
        scene.run(to: 20)
        scene.post(["alertname": "A"], until: 1000, to: [0])
        scene.run(to: 25)
        scene.post(["alertname": "A"], until: 25, to: [0])
        scene.run(to: 28)
        scene.kill(0)
        scene.run(to: 100)
        scene.restart(0)
        scene.run(to: 230)
        #expect(scene.notifications.count == 1)
        scene.run(to: 260)
        #expect(scene.notifications.map(\.notification.names) == ["+A", "-A"])
    }

    /// Only the second node has the alert. Its flush begins at 82, and it waits for its position until 97.
    @Test func `an alert that resolves during the wait for the position has ended for the log`() {
        var scene = ClusterScene(.simple(wait: 2, interval: 60, groupBy: .names([])), count: 2)
        scene.respond = { _, sent, _ in sent.alerts[0].isResolved ? .refused : .delivered(keep: nil) }
        for (second, name, end) in [(20.0, "A", 9000.0), (50, "B", 9000), (90, "A", 90)] {
            scene.run(to: second)
            scene.post(["alertname": name], until: end, to: [1])
        }
        scene.run(to: 110)
        #expect(scene.nodes[1].disk.logEntries.values.map(\.firing) == [[]])
    }
}
