import AMCore
import AMTesting
import AMText
import Glibc
import Testing

/// What a shadow reports, and what it does not.
@Suite struct ComparisonTests {
    private let members = ShadowScene.members
    private let shadow = ShadowScene.shadow

    @Test(.long, arguments: [(true, 3), (false, 2)])
    func `a page, its repetition and its resolved notification are the same`(sendResolved: Bool, count: Int) {
        var scene = ShadowScene(ShadowScene.settings(sendResolved: sendResolved))
        scene.fire("A")
        scene.run(to: 23)
        #expect(scene.same == 1)
        scene.run(to: 140)
        scene.resolve("A")
        scene.run(to: 170)
        #expect(scene.same == count && scene.sentByMembers.count == count)
        #expect(scene.differences == [] && scene.view?.pending == 0)
        #expect(
            scene.cluster.nodes[shadow].shadowResult?.receivers == ["team": .init(theirs: count, ours: count)]
        )
    }

    @Test func `an alert that reaches only one side is a difference when the window is over`() {
        var scene = ShadowScene()
        scene.fire("Theirs", at: members)
        scene.run(to: 21)
        scene.fire("Ours", at: [shadow])
        scene.run(to: 35)
        #expect(scene.differences == [] && scene.view?.pending == 2)
        scene.run(to: 50)
        #expect(
            scene.differences == [
                "only-theirs team/webhook[0]: no such alert here",
                "only-ours team/webhook[0]: first notification, 1 firing, 0 resolved",
            ])
        #expect(scene.same == 0 && scene.view?.pending == 0)
    }

    @Test(arguments: [
        ([0, 1], "only theirs has this alert: no such alert here"),
        ([2], "only ours has this alert: first notification, 2 firing, 0 resolved"),
    ])
    func `a pair with other alerts is one difference`(nodes: [Int], reason: String) {
        var scene = ShadowScene()
        scene.fire("A")
        scene.fire("A", 1, at: nodes)
        scene.run(to: 60)
        #expect(scene.differences == ["other-alerts team/webhook[0]: " + reason])
        #expect(scene.same == 0)
    }

    @Test func `a changed route says where the alert went`() {
        var changed = ShadowScene.settings { $0.receiver = "other" }
        changed.receivers.append(Receiver(name: "other", integrations: changed.receivers[0].integrations))
        var scene = ShadowScene(shadow: changed)
        scene.fire("A")
        scene.run(to: 60)
        #expect(
            scene.differences?.sorted() == [
                "only-ours other/webhook[0]: first notification, 1 firing, 0 resolved",
                #"only-theirs team/webhook[0]: routed to other, grouped by {alertname="A"}"#,
            ])
    }

    @Test func `a new inhibition rule names the source`() throws {
        var changed = ShadowScene.settings()
        changed.inhibitRules = [try Self.sourceInhibits()]
        var scene = ShadowScene(shadow: changed)
        scene.fire("A")
        scene.run(to: 20.1)
        scene.fire("Source")
        scene.run(to: 60)
        #expect(
            scene.differences == [
                #"only-theirs team/webhook[0]: inhibited by {alertname="Source", instance="0"}"#
            ])
        #expect(scene.same == 1)
    }

    @Test(arguments: [ShadowDifference.Muter.interval, .inhibition])
    func `a difference says what has muted its alert`(muter: ShadowDifference.Muter) throws {
        var changed = ShadowScene.settings { $0.muteTimeIntervals = muter == .interval ? ["always"] : [] }
        changed.timeIntervals = [NamedTimeInterval(name: "always", elements: [TimeInterval()])]
        changed.inhibitRules = [try Self.sourceInhibits()]
        var scene = ShadowScene(shadow: changed)
        if muter == .inhibition { scene.fire("Source") }
        scene.fire("A")
        scene.run(to: 60)
        #expect(scene.view?.result.differences.map(\.mutedBy) == [muter])
    }

    @Test func `a notification that they deliver late says when ours was sent`() {
        var scene = ShadowScene()
        scene.cluster.respond = { node, _, seconds in
            node == ShadowScene.shadow || seconds > 60
                ? .delivered(keep: nil) : .failed(text: "down", retry: true, reason: .serverError)
        }
        scene.fire("A")
        scene.run(to: 110)
        #expect(
            scene.differences?.last
                == "only-theirs team/webhook[0]: we had sent these alerts at 2027-01-15T08:00:22Z")
    }

    @Test func `a new incident that they take for the old one stands apart`() {
        var scene = ShadowScene()
        for instance in 0...1 { scene.fire("A", instance) }
        scene.run(to: 25)
        scene.cluster.silence("A", until: 35, at: 0)
        scene.resolve("A", 1, at: [shadow])
        scene.run(to: 65)
        scene.fire("A", 1)
        scene.run(to: 100)
        let reason =
            "new alerts added, 2 firing, 0 resolved; they had sent these alerts at 2027-01-15T08:00:22Z"
        #expect(scene.view?.result.apart.map(\.reason) == ["\(reason), but one has ended and fires anew"])
        #expect(scene.differences == [] && scene.causes == [.newIncident])
    }

    /// The peers do what Alertmanager does with PagerDuty. The sender may repeat the end after the silence.
    @Test(arguments: [false, true])
    func `a resolution during a mute, and the page for the next incident, are no differences`(repeats: Bool) {
        var ours = ShadowScene.settings()
        ours.receivers[0].integrations[0].notifyResolvedWhenMuted = true
        var scene = ShadowScene(shadow: ours)
        scene.fire("A")
        scene.run(to: 25)
        scene.cluster.silence("A", until: 55, at: 0)
        scene.resolve("A", at: repeats ? ShadowScene.all : [shadow])
        scene.run(to: 60)
        if repeats { scene.resolve("A") }
        scene.run(to: 85)
        scene.fire("A")
        scene.run(to: 120)
        let own = scene.cluster.notifications.filter { $0.node == shadow }
        #expect(own.map(\.notification.names) == ["+A", "-A", "+A"] && own[1].at < 55)
        #expect(scene.differences == [] && scene.causes == (repeats ? [] : [.newIncident]))
    }

    @Test func `a flush between two silences is no difference`() {
        var scene = ShadowScene()
        scene.cluster.silence("A", until: 31.5, at: 0)
        scene.fire("A", at: [1])
        scene.run(to: 25)
        scene.fire("A", at: [0, shadow])
        scene.run(to: 32.5)
        scene.cluster.silence("A", until: 1000, at: 0)
        scene.run(to: 70)
        #expect(scene.cluster.sent == ["34 b +A -"])
        #expect(scene.differences == [])
    }

    @Test func `an end that they dropped in a short silence is no difference`() {
        var scene = ShadowScene()
        for instance in 0...1 { scene.fire("A", instance, at: members) }
        scene.run(to: 25)
        for instance in 0...1 { scene.fire("A", instance, at: [shadow]) }
        scene.run(to: 30)
        scene.cluster.silence("A", until: 35, at: 0)
        scene.resolve("A", 1)
        scene.run(to: 70)
        #expect(scene.cluster.sent == ["22 a +A,A -", "27 c +A,A -", "37 c +A -A"])
        #expect(scene.differences == [])
    }

    @Test func `a broken template is reported in place of any other kind`() {
        var scene = ShadowScene()
        scene.cluster.templateFailure = "title: no such template"
        scene.fire("A")
        scene.fire("A", 1, at: members)
        scene.fire("B", at: [shadow])
        scene.run(to: 60)
        #expect(
            scene.differences
                == Array(repeating: "would-fail team/webhook[0]: title: no such template", count: 2))
        #expect(scene.same == 0)
    }

    @Test func `a repetition differs only if the other side is silent for a whole repeat interval`() {
        var scene = ShadowScene(
            ShadowScene.settings { $0.repeatInterval = .seconds(25) },
            shadow: ShadowScene.settings { $0.repeatInterval = .hours(1) })
        scene.fire("A")
        scene.run(to: 120)
        #expect(scene.sentByMembers.count == 4 && scene.differences == [])
        scene.run(to: 140)
        #expect(
            scene.differences == [
                "only-theirs team/webhook[0]: we had sent these alerts at 2027-01-15T08:00:22Z"
            ])
    }

    @Test(.long) func `nothing is judged in the warm-up, which begins again when the peers are back`() {
        var scene = ShadowScene(warmUp: 40)
        scene.fire("Early", at: [shadow])
        scene.run(to: 60)
        scene.cluster.move(shadow, to: 1)
        scene.fire("Apart")
        scene.run(to: 100)
        #expect(
            scene.view?.peers == [] && scene.view?.judgesAfter == nil && scene.view?.warnings.count == 1)
        scene.cluster.move(shadow, to: 0)
        scene.resolve("Early")
        scene.run(to: 125)
        scene.fire("Warm", at: members)
        scene.run(to: 160)
        scene.fire("Late")
        scene.run(to: 165)
        #expect(scene.differences == [] && scene.same == 1)
    }

    @Test func `an entry that gossip has lost is fetched before the verdict`() {
        var scene = ShadowScene()
        scene.fire("A")
        scene.run(to: 21.9)
        scene.cluster.lossOneIn = 1
        scene.run(to: 24)
        scene.cluster.lossOneIn = 0
        #expect(scene.view?.pending == 1)
        scene.run(to: 37)
        #expect(scene.differences == [] && scene.same == 1)
    }

    /// The shadow starts later, so the timers of the groups `A` and `B` differ. The others come and go.
    /// `SHADOW_SEEDS` asks for more runs.
    @Test(.long, arguments: 1...(getenv("SHADOW_SEEDS").flatMap { UInt64(String(cString: $0)) } ?? 3))
    func `timers that began at other moments make no difference`(seed: UInt64) throws {
        var random = SeededRandom(seed: seed)
        var settings = ShadowScene.settings()
        settings.inhibitRules = [try Self.sourceInhibits()]
        var scene = ShadowScene(members: settings)
        scene.run(to: 15)
        for name in ["A", "B"] { scene.fire(name, at: members) }
        scene.run(to: 20)
        scene.startShadow(settings, warmUp: 20)
        scene.run(to: Double.random(in: 30..<40, using: &random))
        for name in ["A", "B"] {
            scene.cluster.post(ShadowScene.labels(name), from: 15, until: 1000, to: ShadowScene.all)
        }
        var firing: Set<String> = []
        while scene.cluster.seconds < 240 {
            scene.run(to: scene.cluster.seconds + Double.random(in: 0.1..<5, using: &random))
            let name = ["A", "B", "C", "Source"].randomElement(using: &random) ?? ""
            let instance = name == "Source" ? 1 : Int.random(in: 1...2, using: &random)
            if Int.random(in: 0..<8, using: &random) == 0 {
                let end = scene.cluster.seconds + Double.random(in: 1..<25, using: &random)
                scene.cluster.silence(name, until: end, at: 1)
            } else if firing.insert("\(name)\(instance)").inserted {
                scene.fire(name, instance)
            } else {
                firing.remove("\(name)\(instance)")
                scene.resolve(name, instance)
            }
        }
        scene.run(to: 290)
        #expect(scene.differences == [], "\(scene.cluster.sent)")
        let (same, totals) = try #require(scene.view.map { ($0.result.same, $0.result.receivers["team"]) })
        #expect(same > 10)
        // An expected difference, which stands apart, has one or two notifications.
        let inDifferences = try #require(totals.map { $0.theirs + $0.ours - $0.excused - 2 * same })
        let apart = scene.view?.result.apart.count ?? 0
        #expect((apart...2 * apart).contains(inDifferences))
    }

    @Test func `the list has the latest differences of each kind, and the counts have all`() {
        var result = ShadowResult(since: .epoch)
        for second in 0..<Int64(ShadowResult.maxPerKind + 10) {
            result.add(
                ShadowDifference(
                    second == 0 ? .wouldFail : .onlyOurs, .notSent, at: Timestamp(seconds: second),
                    receiver: "r",
                    integration: "i", groupKey: String(repeating: "k", count: 5_000), reason: ""))
        }
        #expect(result.counts == [.wouldFail: 1, .onlyOurs: ShadowResult.maxPerKind + 9])
        #expect(result.differences.count == ShadowResult.maxPerKind + 1)
        #expect(result.differences.prefix(2).map(\.time.seconds) == [0, 10])
        #expect(result.differences[0].groupKey.utf8.count == 2_000)
    }

    private static func sourceInhibits() throws -> InhibitRule {
        InhibitRule(
            source: [try Matcher(name: "alertname", op: .equal, value: "Source")],
            target: [try Matcher(name: "alertname", op: .equal, value: "A")], equal: [])
    }
}
