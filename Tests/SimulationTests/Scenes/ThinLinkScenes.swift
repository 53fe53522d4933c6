import AMCore
import AMSimulation
import AMText
import Testing

/// Nodes share alerts over links with little bandwidth.
@Suite struct ThinLinkScenes {
    /// Three nodes at second 20, 80 ms apart.
    private static func world(megabits: Double) -> World {
        var world = SceneSetup.world(nodes: 3, seconds: 300) { plan in
            (plan.network.fastest, plan.network.slowest) = (0.04, 0.04)
            plan.network.link = ThinLink(megabits: megabits, queue: 2)
        }
        world.run(until: 20)
        return world
    }

    /// 150 alerts in 15 groups. Their 1.5 MB cannot be compressed.
    private static let storm: [Posted] = (0..<150).map { number in
        var random = SeededRandom(seed: UInt64(number))
        let text = (0..<1_000).map { _ in String(random.next() >> 12, radix: 36) }.joined()
        let labels: LabelSet = ["alertname": "Rule\(number / 10)", "instance": "\(number)"]
        var alert = Posted(labels, from: 20, until: 5_000)
        alert.body = AlertBody(labels: labels, annotations: ["description": text], generatorURL: "")
        return alert
    }

    @Test(arguments: [1, 2])
    func `a storm is sent once, disturbs no other traffic, and leaves the links quiet`(megabits: Double) {
        var world = Self.world(megabits: megabits)
        for machine in 0..<3 { world.post(Self.storm, to: machine) }
        let disturbance = SceneSetup.wait(&world, atMost: 60) { world in
            !world.seeEachOther([0, 1, 2]) || (0..<3).contains { world.view($0)?.cluster?.warnings != [] }
        }
        #expect(disturbance == nil)
        // Each node sends its version to two peers.
        let sent = world.messageBytes
        #expect(sent < 7 * 1_600_000)
        world.run(until: 110)
        #expect(world.messageBytes - sent < 100_000)
        #expect(world.notifications.count == 15)
    }

    @Test func `an end overtakes the alerts that wait for the link`() {
        var world = Self.world(megabits: 1)
        world.post([Posted(SceneSetup.labels("Down"), from: 20, until: 5_000)], to: 0)
        world.post(Self.storm, to: 0, after: 1)
        world.run(until: 24)
        let down = Fingerprint(of: SceneSetup.labels("Down"))
        #expect(world.firing(1).contains(down))
        world.post([Posted(SceneSetup.labels("Down"), from: 20, until: 24)], to: 0)
        world.run(until: 27)
        #expect(!world.firing(1).contains(down) && (1..<100).contains(world.firing(1).count))
    }

    @Test func `a node that stops first sends the alerts that wait`() {
        var world = Self.world(megabits: 10)
        world.post(Self.storm, to: 0)
        world.run(until: 20.3)
        world.stop(0)
        world.run(until: 25)
        #expect(world.view(0) == nil && [1, 2].map { world.firing($0).count } == [150, 150])
    }

    @Test func `a node stops within five seconds, however much waits`() {
        var world = Self.world(megabits: 0.5)
        world.post(Self.storm, to: 0)
        world.run(until: 21)
        world.stop(0)
        world.run(until: 25)
        #expect(world.view(0) != nil && world.seeEachOther([1, 2]))
        world.run(until: 26.5)
        #expect(world.view(0) == nil)
    }

    @Test func `a lost refresh is repeated while comparisons wait for the link`() {
        var world = SceneSetup.world(nodes: 2, seconds: 300) { plan in
            plan.network.link = ThinLink(megabits: 0.1, queue: 5)
            plan.cluster.probeInterval = 60
        }
        world.post([Posted(SceneSetup.labels("Down"), from: 20, until: 80)], to: 0, after: 20)
        world.post(Self.storm, to: 0, after: 21)
        world.run(until: 25)
        world.cut([0], [1])
        world.post([Posted(SceneSetup.labels("Down"), from: 20, until: 5_000)], to: 0)
        world.run(until: 50)
        world.healNetwork()
        world.run(until: 81)
        #expect(world.firing(1).contains(Fingerprint(of: SceneSetup.labels("Down"))))
        #expect(world.firing(1).count < 100)
    }

    @Test func `a frozen peer delays no other`() {
        var world = Self.world(megabits: 1_000)
        world.cut([0], [2])
        world.post(Self.storm, to: 0)
        world.run(until: 21.5)
        #expect(world.firing(1).count == 150)
    }

    @Test(arguments: [1, 1_000])
    func `a node that replaces another is ready with all alerts, which travel once`(megabits: Double) {
        var world = Self.world(megabits: megabits)
        world.post(Self.storm, to: 0)
        world.run(until: 60)
        let before = world.messageBytes
        world.kill(2)
        world.wipe(2)
        world.start(2, renamed: true)
        #expect(SceneSetup.wait(&world, atMost: 30) { $0.isReady(2) } != nil)
        #expect(world.firing(2).count == 150)
        world.run(until: 110)
        #expect(world.messageBytes - before < 2_000_000)
    }

    @Test func `a new node whose peer fails gets the remaining alerts from another`() throws {
        var world = Self.world(megabits: 1)
        world.post(Self.storm, to: 0)
        world.run(until: 60)
        world.kill(2)
        world.wipe(2)
        func sent(_ machine: Int) -> UInt64 { world.view(machine)?.cluster?.counters.sharedSent.alerts ?? 0 }
        let before = sent(0)
        world.start(2)
        try #require(SceneSetup.wait(&world, atMost: 30) { $0.firing(2).count > 30 } != nil)
        world.kill(sent(0) > before ? 0 : 1)
        #expect(SceneSetup.wait(&world, atMost: 35) { $0.isReady(2) } != nil)
        #expect(world.firing(2).count == 150)
    }
}
