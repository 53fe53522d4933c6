import AMBytes
import AMGossip
import AMText
import Testing

@testable import AMCore

/// What a running node tries again, reports and forgets.
@Suite struct MemberUpkeepTests {
    // MARK: Failed and lost peers

    @Test func `lookups do not pile up while one hangs`() {
        var node = HandDrivenCluster(names: 1)
        node.find([0])
        node.run(to: 50)
        #expect(node.lookupCount == 2)
        node.find([0], for: .refresh)
        node.run(to: 65)
        #expect(node.lookupCount == 3)
    }

    @Test func `a reconnect interval of zero turns reconnecting off`() {
        var node = HandDrivenCluster(names: 1) { $0.reconnectInterval = .zero }
        node.find([1])
        node.endStream(to: 1)
        node.run(to: 14)
        #expect(node.dialled == [1])
    }

    @Test func `with a reconnect timeout of zero a failed peer is never forgotten`() {
        var node = HandDrivenCluster(names: 1) { $0.reconnectTimeout = .zero }
        node.find([1])
        node.endStream(to: 1)
        node.run(to: 301)
        #expect(node.view.failedPeers == 1 && node.view.lostPeers.count == 1)
    }

    @Test func `the address of a dead node has not failed if its replacement is there`() {
        var node = HandDrivenCluster.settled(peers: 1)
        node.hearAlive(2, at: 1)
        node.hearGone(1)
        #expect(node.view.peers.map(\.name) == ["a", "c"] && node.view.failedPeers == 0)
    }

    @Test func `at the limit, the peers that failed last are tried again`() {
        var failed = FailedPeers()
        let endpoints = (1...20).map(ClusterScene.endpoint)
        for endpoint in endpoints { failed.add(endpoint, at: EngineScene.epoch.steady, maxCount: 10) }
        #expect(failed.endpoints == Array(endpoints.suffix(10)))
    }

    @Test func `no more lost peers are remembered than the limit allows`() {
        var limits = Limits()
        limits.failedPeers = 2
        var node = HandDrivenCluster(names: 1, limits: limits)
        node.find([1, 2, 3])
        for number in 1...3 { node.respond(number) }
        for number in 1...3 { node.hearGone(number) }
        #expect(node.view.lostPeers.map(\.endpoint) == [2, 3].map(ClusterScene.endpoint))
    }

    /// Pods change their names, so anything that is kept for a name would grow without end.
    @Test func `nothing is kept of the probes of a node that is gone, even if they end later`() throws {
        var node = HandDrivenCluster.settled(peers: 1)
        let member = try #require(node.cluster.membership.member(NodeName("b")))
        node.endProbe(with: .pinged(member.name, .milliseconds(5)))
        node.hearGone(1, hasLeft: true)
        node.endProbe(with: .pinged(member.name, .milliseconds(5)))
        for _ in 0..<10 { node.endProbe(with: .pingedOnlyOnStream(member)) }
        node.handle(.share([0], alerts: 1, to: [member.name], isCompact: false, ticket: 1))
        let roundTrips: [GoDuration] = node.actions.compactMap {
            guard case .recordsEnded(let outcome) = $0 else { return nil }
            return outcome.roundTrip
        }
        #expect(node.view.counters.pings.isEmpty && node.view.warnings == [] && roundTrips == [.zero])
    }

    @Test func `a queued page does not wait for a peer that has died`() {
        var scene = ClusterScene(.paced(20), count: 2) { _, options in
            options.cluster?.settleTimeout = .zero
            options.cluster?.peerTimeout = .seconds(2)
        }
        scene.run(to: 2)
        for name in ["A", "B"] { scene.post(["alertname": name], until: 1_000, to: [0, 1]) }
        scene.run(to: 15)
        scene.kill(0)
        scene.run(to: 33)
        #expect(scene.sent == ["12 a +A -", "32 b +B -"])
    }

    // MARK: Leaving

    @Test func `a node that leaves joins nobody`() {
        var node = HandDrivenCluster(names: 1)
        node.find([1, 2])
        node.respond(1)
        node.endStream(to: 2)
        node.run(to: 9)
        node.handle(.leave)
        node.find([3], for: .refresh)
        node.handle(.exchangeStates)
        node.run(to: 11)
        node.handle(.wake)
        #expect(node.dialled == [1, 2])
    }

    @Test func `a node that leaves sends its waiting changes at once`() {
        var node = HandDrivenCluster.settled(peers: 1)
        let start = EngineScene.epoch.wall
        var silence = Silence(
            id: "a", matcherSets: [[]], startsAt: start, endsAt: start, updatedAt: start, expiresAt: start)
        silence.comment = String(repeating: "x", count: 1_000)
        node.handle(.publish(.silence(silence)))
        node.endStream(to: 1, .written)
        node.handle(.publish(.silence(silence)))
        #expect(node.dialled == [1])
        node.handle(.leave)
        #expect(node.dialled == [1, 1])
    }

    // MARK: Warnings

    @Test(arguments: [false, true])
    func `a member that never answers is reported if it dies twice, but not if it leaves`(hasLeft: Bool) {
        var node = HandDrivenCluster()
        for incarnation: UInt32 in [1, 2] {
            node.hearAlive(1, incarnation: incarnation)
            node.hearGone(1, incarnation: incarnation, hasLeft: hasLeft)
        }
        #expect(node.view.warnings.count == (hasLeft ? 0 : 1))
    }

    @Test func `the warning about an address ends when its member moves, also at the limit of peers`() {
        var limits = Limits()
        limits.failedPeers = 2
        // The move is accepted without pings.
        var node = HandDrivenCluster(limits: limits) { $0.gossip.checksNames = false }
        for incarnation: UInt32 in [1, 2, 3] {
            node.hearAlive(1, incarnation: incarnation)
            node.hearGone(1, incarnation: incarnation, hasLeft: incarnation == 3)
        }
        #expect(node.view.warnings.count == 1)
        node.hearAlive(1, incarnation: 4, at: 2)
        #expect(node.view.warnings == [])
    }

    @Test func `a warning is logged once, and shown until its cause has been absent for five minutes`() {
        var node = HandDrivenCluster()
        for second in [0.0, 200] {
            node.run(to: second)
            node.handle(.newest(EngineScene.epoch.wall + .hours(1)))
        }
        node.run(to: 499)
        #expect(node.view.warnings.count == 1 && node.loggedWarnings == node.view.warnings)
        node.run(to: 501)
        #expect(node.view.warnings == [])
    }

    @Test func `the number of warnings is limited, and old ones make room`() {
        var warnings = RecentWarnings()
        let (start, later) = (EngineScene.epoch.steady, EngineScene.epoch.steady + .minutes(10))
        for number in 0..<100 { _ = warnings.add("\(number)", at: start, forgetting: start) }
        #expect(warnings.all(since: start).count == 64)
        _ = warnings.add("new", at: later, forgetting: later)
        #expect(warnings.all(since: later) == ["new"])
    }

    // MARK: Metadata

    @Test(arguments: [(true, "amserver/1 alerts #7"), (false, "amserver/1 #7")])
    func `the metadata has all the words that the previous release reads`(sharesAlerts: Bool, text: String) {
        let metadata = PeerMetadata(sharesAlerts: sharesAlerts, configuration: 7)
        #expect(metadata.bytes == Array(text.utf8) && PeerMetadata(Array(text.utf8)) == metadata)
    }

    @Test func `unknown words in the metadata are ignored`() {
        let metadata = PeerMetadata(Array("amserver/1 alerts offers pages fetches #7".utf8))
        #expect(metadata == PeerMetadata(sharesAlerts: true, configuration: 7))
    }
}
