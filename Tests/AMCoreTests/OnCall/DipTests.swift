import AMCore
import AMTesting
import AMText
import Testing

/// In a *dip*, an alert resolves and fires again before a flush has reported its end.
struct DipTests {
    private static let settings: Settings = .onCall(steps: [.to("backup", after: 80)])

    @Test(arguments: [true, false]) func `dips do not move a step`(sendsResolved: Bool) {
        let settings = Settings.onCall(steps: [.to("backup", after: 350)]) { $0.sendResolved = sendsResolved }
        var scene = EngineScene(settings, firing: "A")
        for start in [30, 130, 230, 330] as [Double] { scene.dip("A", start...start + 15) }
        #expect(scene.pages(until: 450) == ["360 backup +A not acknowledged"])
    }

    @Test func `a dip does not move a delayed integration`() {
        var scene = EngineScene(Settings.onCall().calling("team", after: 80), firing: "A")
        scene.dip("A", 30...45)
        #expect(scene.times(of: "call", until: 300) == [90])
    }

    @Test func `a dip does not move a step for a failure if another integration has the alert`() {
        let settings = Settings.onCall(steps: [.to("backup", after: 80, if: .failed)]).withMail
        var scene = EngineScene(settings, firing: "A")
        scene.reject("team/webhook[0]")
        scene.dip("A", 30...45)
        #expect(scene.times(of: "backup", until: 150) == [90])
    }

    @Test func `a step that was sent before a dip is not sent again`() {
        var scene = EngineScene(
            .onCall(steps: [.to("backup", after: 20), .to("all", after: 90)]), firing: "A")
        scene.dip("A", 40...55)
        #expect(scene.pages(until: 400) == ["30 backup +A not acknowledged", "100 all +A not acknowledged"])
    }

    @Test func `a step that falls due in a dip is sent at the return`() {
        var scene = EngineScene(Self.settings, firing: "A")
        scene.dip("A", 80...100)
        #expect(scene.pages(until: 400) == ["101 backup +A not acknowledged"])
    }

    @Test func `a step is sent at the return although another alert was acknowledged in the dip`() {
        var scene = EngineScene(Self.settings, firing: "A")
        scene.resolve("A", at: 80)
        scene.fire("B", at: 95)
        scene.acknowledge("B", 95...900)
        scene.fire("A", at: 100)
        #expect(scene.times(of: "backup", until: 200) == [101])
    }

    @Test func `the timer survives a restart after a dip`() {
        var scene = EngineScene(Self.settings, firing: "A")
        scene.dip("A", 30...45)
        scene.advance(to: 60)
        scene.restart()
        #expect(scene.times(of: "backup", until: 200) == [90])
    }

    /// The alert expires while the server is down, and is unconfirmed from 300 until its sender returns.
    @Test(arguments: [0.0, 400]) func `the timer resumes when an unconfirmed alert returns`(start: Double) {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 500)]))
        scene.post(["alertname": "A"], until: 240)
        scene.advance(to: 100)
        scene.restart(after: 200)
        scene.advance(to: 400)
        scene.post(["alertname": "A"], from: start, until: 9_000)
        #expect(scene.pages(until: 950) == ["510 backup +A not acknowledged"])
    }

    @Test func `the timer resumes for an alert that has expired in a short restart`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 500)]))
        scene.post(["alertname": "A"], until: 240)
        scene.advance(to: 230)
        scene.restart(after: 20)
        scene.fire("A", at: 350)
        #expect(scene.pages(until: 950) == ["510 backup +A not acknowledged"])
    }

    /// The first page is sent at 30, and the step is due at 110.
    @Test(.long, arguments: [(70.0, 110), (100, 116)], [false, true])
    func `three nodes send the step once`(dip: (start: Double, step: Int), losesFirstNode: Bool) {
        var scene = ClusterScene(Self.settings, count: 3) { $1.cluster?.sharesAlerts = true }
        scene.deliveryTime = 2
        for (second, end) in [(20, 9_000), (dip.start, dip.start), (dip.start + 15, 9_000)] {
            scene.run(to: second)
            if losesFirstNode, second > dip.start { scene.kill(0) }
            for host in 0..<40 {
                scene.post(["alertname": "A", "host": "\(host)"], until: end, to: [0, 1, 2])
            }
        }
        let steps: [Int] = scene.times(of: "backup", until: 400)
        #expect(steps.map((dip.step...dip.step + (losesFirstNode ? 15 : 0)).contains) == [true], "\(steps)")
        #expect(scene.times(of: "team", until: 400) == [30] && scene.faults == [])
    }

    // MARK: What is no dip

    /// B keeps the group alive.
    @Test(arguments: [true, false]) func `an end that a flush has seen starts the timer again`(
        sendsResolved: Bool
    ) {
        let settings = Settings.onCall(steps: [.to("backup", after: 150)]) { $0.sendResolved = sendsResolved }
        var scene = EngineScene(settings, firing: "A", "B")
        scene.set(SilenceDraft("B", 0...5_000), at: 0)
        scene.dip("A", 50...120)
        #expect(scene.times(of: "backup", until: 400) == [360])
    }

    @Test func `a peer's page for the next incident does not resume the timer`() {
        var scene = EngineScene(.onCall(steps: [.to("backup", after: 150)]), firing: "A", "B")
        scene.set(SilenceDraft("B", 0...5_000), at: 0)
        scene.dip("A", 50...120)
        scene.turn([.log(scene.entry(at: 120, firing: "A"))])
        #expect(scene.times(of: "backup", until: 400) == [270])
    }

    @Test func `another alert does not resume the timer`() {
        var scene = EngineScene(Self.settings, firing: "A")
        scene.resolve("A", at: 30)
        scene.fire("B", at: 45)
        #expect(scene.times(of: "backup", until: 250) == [190])
    }

    @Test func `the page of a delayed integration alone does not resume the timer`() {
        var scene = EngineScene(Self.settings.calling("team", after: 60), firing: "A")
        scene.reject("team/webhook[0]")
        scene.dip("A", 30...45)
        #expect(scene.times(of: "backup", until: 250) == [190])
    }

    @Test func `a second sender resumes the timer after a return that has not`() {
        var scene = EngineScene(Self.settings, firing: "A")
        scene.reject("team")
        scene.dip("A", 30...45)
        scene.advance(to: 60)
        scene.post(["alertname": "A"], from: 0, until: 9_000)
        #expect(scene.times(of: "backup", until: 150) == [90])
    }

    @Test func `an alert that was acknowledged starts the timer again`() {
        var scene = EngineScene(Self.settings, firing: "A", "B")
        scene.acknowledge("A", 20...900)
        scene.resolve("B", at: 30)
        scene.dip("A", 30...45)
        #expect(scene.times(of: "backup", until: 250) == [190])
    }

    /// The alert dips from 30 to 45. The end of the first silence pages again, and the last never begins.
    @Test(
        arguments: [(15...20, 100), (35...40, 125), (35...60, 140), (500...900, 90)]
            as [(ClosedRange<Int64>, Int)])
    func `a silence since the last page starts the timer again`(span: ClosedRange<Int64>, step: Int) {
        var scene = EngineScene(Self.settings, firing: "A")
        let id: String = scene.set(SilenceDraft("A", span), at: 12)
        scene.resolve("A", at: 30)
        if span.lowerBound > 45 { scene.expire(id, at: 35) }
        scene.fire("A", at: 45)
        #expect(scene.times(of: "backup", until: 250) == [step])
    }

    /// A silence that never began is forgotten after a second, so it is expired just before the return's review.
    @Test(arguments: [45, 45.5])
    func `a silence that is expired before it begins does not start the timer again`(second: Double) {
        var scene = EngineScene(Self.settings, firing: "A")
        let id: String = scene.set(SilenceDraft("A", 500...900), at: 12)
        scene.dip("A", 30...45)
        scene.expire(id, at: second)
        #expect(scene.times(of: "backup", until: 250) == [90])
    }

    /// Without a step, the end of an inhibition pages nobody, and only the review at 106 notices it.
    @Test(arguments: [("A", 186), ("B", 90)])
    func `an alert that returns while it is inhibited starts the timer again`(inhibited: String, call: Int)
        throws
    {
        var settings = Settings.onCall().calling("team", after: 80)
        settings.inhibitRules = [try InhibitRule("S", inhibits: inhibited)]
        var scene = EngineScene(settings, firing: "A")
        scene.set(SilenceDraft("S", 0...900), at: 0)
        scene.resolve("A", at: 30)
        scene.advance(to: 40)
        scene.post(["alertname": "S"], until: 60)
        if inhibited == "B" { scene.fire("B", at: 40) }
        scene.fire("A", at: 45)
        #expect(scene.times(of: "call", until: 200).first == call)
    }

    /// The node is paused for 300 seconds, before the dip or in it.
    @Test(arguments: [(true, 410), (false, 755)])
    func `a node that was paused for long does not take a return for a dip`(isBefore: Bool, step: Int) {
        let settings = Settings.onCall(
            steps: [.to("backup", after: 400)], route: { $0.groupInterval = .hours(1) })
        var scene = EngineScene(settings, firing: "A")
        if !isBefore { scene.resolve("A", at: 15) }
        scene.advance(to: 20)
        scene.standStill(for: 300)
        if isBefore { scene.resolve("A", at: 340) }
        scene.fire("A", at: 355)
        #expect(scene.times(of: "backup", until: 900) == [step])
    }
}

extension EngineScene {
    fileprivate mutating func dip(_ name: String, _ span: ClosedRange<Double>) {
        resolve(name, at: span.lowerBound)
        fire(name, at: span.upperBound)
    }
}
