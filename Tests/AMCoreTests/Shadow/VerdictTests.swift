import AMCore
import AMTesting
import AMText
import Testing

/// The totals and causes of a trial, and what must neither pass nor count.
@Suite struct VerdictTests {
    private let members = ShadowScene.members
    private let shadow = ShadowScene.shadow

    @Test func `the totals count both sides, and a difference names its alert`() {
        var scene = ShadowScene()
        scene.fire("Both")
        scene.fire("Ours", at: [shadow])
        scene.fire("Theirs", at: members)
        scene.fire("AlsoTheirs", at: members)
        scene.run(to: 60)
        #expect(scene.view?.result.receivers == ["team": .init(theirs: 3, ours: 2)])
        #expect(scene.causes == [.alertMissing, .notSent])
        let alerts = scene.view?.result.differences.compactMap(\.alert)
        #expect(alerts?.map(\.fingerprint) == [Fingerprint(of: ShadowScene.labels("Ours"))])
    }

    @Test(.long) func `only the time with peers and past the warm-up counts as compared`() {
        var scene = ShadowScene(warmUp: 40)
        scene.run(to: 100)
        scene.cluster.move(shadow, to: 1)
        scene.run(to: 400)
        let seconds = scene.view?.result.comparedFor.inSeconds ?? 0
        #expect((55...75).contains(seconds), "\(seconds)")
    }

    /// The pause is too short for the shadow to lose its peers.
    @Test func `the warm-up begins again after a pause`() throws {
        var scene = ShadowScene(warmUp: 5)
        scene.cluster.pause(shadow)
        scene.run(to: 24)
        scene.cluster.resume(shadow)
        scene.run(to: 25)
        #expect(try #require(scene.view?.judgesAfter) >= scene.cluster.wall(29))
    }

    @Test func `a shadow that gets no alert says so`() {
        var scene = ShadowScene()
        scene.run(to: 60)
        #expect(scene.view?.warnings.contains { $0.contains("no alert") } == true)
        #expect(scene.cluster.logged(shadow) { $0.message.contains("no alert") }.count == 1)
        scene.fire("A")
        #expect(scene.view?.warnings == [])
    }

    @Test(.long, arguments: [false, true])
    func `a longer group_wait does not excuse the page that it loses`(
        nodeJoins: Bool
    ) {
        var scene = ShadowScene(shadow: ShadowScene.settings { $0.groupWait = .seconds(60) })
        if nodeJoins { scene.cluster.add(peers: members) }
        scene.fire("Brief")
        scene.run(to: 28)
        scene.resolve("Brief")
        scene.run(to: 200)
        #expect(scene.causes == [.slowerTimers])
        #expect(scene.view?.result.receivers["team"]?.ours == 0)
    }

    @Test(.long) func `a longer group_interval does not excuse the page that it loses`() {
        var scene = ShadowScene(shadow: ShadowScene.settings { $0.groupInterval = .seconds(300) })
        for instance in 0...2 {
            scene.fire("A", instance)
            scene.run(to: 35 + 15 * Double(instance))
        }
        scene.resolve("A", 2)
        scene.run(to: 800)
        #expect(scene.causes == [.slowerTimers])
    }

    @Test(.long, arguments: [0.001, 0.06, 0.2, 0.8])
    func `an end that comes just before their flush and just after ours is excused`(delay: Double) {
        var scene = ShadowScene()
        scene.fire("Brief")
        scene.run(to: 21.95)
        scene.resolve("Brief", at: members)
        scene.run(to: 22 + delay)
        scene.resolve("Brief", at: [shadow])
        scene.run(to: 70)
        #expect(scene.differences == [])
        #expect(scene.view?.result.receivers == ["team": .init(ours: 2, excused: 2)])
    }

    @Test(.long, arguments: [(40.0, ShadowDifference.Cause.afterStart), (400, .muted)])
    func `an inhibited alert that a node sends stands apart just after its start`(
        time: Double, cause: ShadowDifference.Cause
    ) throws {
        var settings = ShadowScene.settings { $0.repeatInterval = .hours(4) }
        settings.inhibitRules = [
            InhibitRule(
                source: [try Matcher(name: "alertname", op: .equal, value: "Source")],
                target: [try Matcher(name: "alertname", op: .equal, value: "A")], equal: [])
        ]
        var scene = ShadowScene(settings)
        scene.fire("Source")
        scene.run(to: 25)
        let new = scene.cluster.add(peers: members) { $0.cluster?.sharesAlerts = false }
        scene.run(to: time)
        scene.fire("A", at: ShadowScene.all + [new])
        scene.run(to: time + 100)
        #expect(scene.causes == [cause])
    }

    @Test(arguments: [20.0, 21.5, 22.9])
    func `their duplicate is excused, whether our notification comes before or after it`(arrival: Double)
        throws
    {
        var scene = ShadowScene()
        scene.fire("A", at: members)
        scene.run(to: arrival)
        scene.fire("A", at: [shadow])
        scene.run(to: 23)
        var state = PeerState()
        state.entries = [try #require(scene.cluster.nodes[0].disk.logEntries.values.first)]
        state.entries[0].timestamp = scene.cluster.wall(23)
        scene.cluster.turn(shadow, [.mesh(state, isJoin: false)])
        scene.run(to: 70)
        #expect(scene.differences == [] && scene.same == 1)
        #expect(scene.view?.result.receivers == ["team": .init(theirs: 2, ours: 1, excused: 1)])
    }

    @Test(arguments: [(25, 45), (45, 25)])
    func `repetitions that only one side sends are excused`(theirs: Int64, ours: Int64) throws {
        var scene = ShadowScene(
            ShadowScene.settings { $0.repeatInterval = .seconds(theirs) },
            shadow: ShadowScene.settings { $0.repeatInterval = .seconds(ours) })
        scene.fire("A")
        scene.run(to: 150)
        let totals = try #require(scene.view?.result.receivers["team"])
        #expect([totals.theirs, totals.ours] == (theirs < ours ? [5, 3] : [3, 5]))
        #expect(totals.excused == 2 && scene.same == 3 && scene.differences == [])
    }

    @Test(arguments: [true, false])
    func `the partner of a failing template is not excused`(oursIsFirst: Bool) {
        var scene = ShadowScene()
        scene.cluster.templateFailure = "title: no such template"
        scene.fire("A", at: oursIsFirst ? [shadow] : members)
        // Both sides have the alert before either notifies.
        scene.run(to: 21.5)
        scene.fire("A", at: oursIsFirst ? members : [shadow])
        scene.run(to: 60)
        #expect(scene.view?.result.receivers == ["team": .init(theirs: 1, ours: 1)] && scene.same == 0)
    }

    @Test(arguments: [true, false]) func `an integration that one side lacks is named`(weLackIt: Bool) {
        let fewer = ShadowScene.settings()
        var more = fewer
        more.receivers[0].integrations.append(IntegrationRef(kind: "email", index: 0, sendResolved: true))
        var scene = weLackIt ? ShadowScene(more, shadow: fewer) : ShadowScene(fewer, shadow: more)
        scene.fire("A")
        scene.run(to: 60)
        let expected =
            weLackIt
            ? "only-theirs team/email[0]: team has no email[0] here"
            : "only-ours team/email[0]: first notification, 1 firing, 0 resolved; "
                + "they notified team, but not by email[0]"
        #expect(scene.differences == [expected] && scene.same == 1)
        // The alert is gone from the shadow by the time that the resolution is judged.
        scene.resolve("A")
        scene.run(to: 100)
        #expect(scene.causes == [weLackIt ? .otherReceiver : .notSent])
    }

    @Test func `routes are not blamed for a notification from before their reload`() {
        var scene = ShadowScene(shadow: ShadowScene.settings { $0.groupBy = .all })
        scene.fire("A")
        scene.run(to: 30)
        scene.cluster.turn(shadow, [.reload(ShadowScene.settings { $0.groupBy = .all }, generation: 1)])
        scene.run(to: 60)
        #expect(scene.causes == [.notDue, .notSent])
    }

    @Test func `alerts that reach their receiver in another group have a cause of their own`() {
        var scene = ShadowScene(shadow: ShadowScene.settings { $0.groupBy = .all })
        scene.fire("A")
        scene.run(to: 60)
        #expect(scene.differences?.count == 2 && scene.causes == [.otherGroup])
    }
}
