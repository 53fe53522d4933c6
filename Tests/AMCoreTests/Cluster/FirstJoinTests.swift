import AMGossip
import AMText
import Testing

@testable import AMCore

/// When a new node is ready and may notify, if lookups, exchanges or merges are slow.
@Suite struct FirstJoinTests {
    @Test(arguments: [false, true])
    func `while names have no address yet a node is ready unless lookups time out, and does not notify`(
        timesOut: Bool
    ) {
        var node = HandDrivenCluster(names: 1)
        node.find([], timesOut: timesOut, isPreliminary: true)
        node.run(to: 15)
        node.find([1])
        node.respond(1)
        node.run(to: 30)
        #expect(node.readyAt == (timesOut ? 15 : 0) && node.resumes == [25])
    }

    @Test func `a lookup that times out does not hold up a node that has joined another peer`() {
        var node = HandDrivenCluster(names: 2)
        node.find([1], timesOut: true)
        node.respond(1)
        node.run(to: 15)
        #expect(node.readyAt == 0 && node.resumes == [10])
    }

    @Test func `a lookup that times out does not hold up a node that is ready`() {
        var node = HandDrivenCluster(names: 1)
        node.find([], timesOut: false, isPreliminary: true)
        node.run(to: 15)
        node.find([], timesOut: true)
        node.run(to: 30)
        #expect(node.readyAt == 0 && node.resumes == [25])
    }

    @Test func `even after the settle timeout a node is ready only when it has merged each peer's state`() {
        var node = HandDrivenCluster(names: 2) { $0.settleTimeout = .zero }
        node.find([1, 2])
        node.run(to: 3)
        for number in [1, 2] { node.respond(number, hasState: true) }
        for second in [4.0, 5] {
            node.run(to: second)
            node.handle(.merged)
        }
        #expect(node.readyAt == 5)
    }

    @Test func `a peer that refuses does not let a node notify before a slow peer has responded`() {
        var node = HandDrivenCluster(names: 2) { $0.settleTimeout = .zero }
        node.find([1, 2])
        node.endStream(to: 1)
        node.run(to: 3)
        node.respond(2)
        #expect(node.resumes == [3])
    }

    @Test func `a node waits a second for alerts when no peer is left to fetch from`() {
        var node = HandDrivenCluster(names: 1)
        node.find([1])
        node.respond(1, metadata: "amserver/1 alerts")
        node.handle(.fetched(.running))
        node.run(to: 5)
        node.handle(.fetched(.unavailable))
        node.run(to: 7)
        #expect(node.readyAt == 6)
    }

    /// In the first case the node has found only its own address.
    @Test(arguments: [([], false), ([true, false], false), ([false, false], true)] as [([Bool], Bool)])
    func `a node warns that it failed to join only if it has peers and reached none`(
        responds: [Bool], warns: Bool
    ) {
        var node = HandDrivenCluster(names: 1)
        node.find(Array(0...responds.count))
        for (index, isUp) in responds.enumerated() {
            if isUp { node.respond(index + 1) } else { node.endStream(to: index + 1) }
        }
        #expect(node.loggedWarnings.contains("failed to join cluster") == warns)
    }

    @Test func `a node settles only when the number of members has been the same three times in a row`() {
        var node = HandDrivenCluster()
        node.run(to: 7)
        node.hearAlive(1)
        node.run(to: 20)
        #expect(node.resumes == [16])
    }

    @Test func `a heartbeat that went missing while the node settled pages as soon as it has settled`() {
        var settings = Settings.simple()
        settings.heartbeats = [Heartbeat(name: "job", matchers: [], timeout: .seconds(3), labels: [:])]
        var scene = ClusterScene(settings, count: 1)
        scene.run(to: 11.5)
        #expect(scene.notifications.map { $0.at >= 10 } == [true])
    }
}
