import AMCore
import AMGossip
import AMText
import Testing

/// What a node learns from a peer's message besides its alerts: the clock, the status, and the progress of a
/// transfer. The scenes begin at second 10.
@Suite struct PeerStatusTests {
    private typealias Node = NodeWithScriptedPeers
    private typealias Version = NodeWithScriptedPeers.Version

    // MARK: Clocks

    /// The node remembers no more peers than it has.
    @Test(arguments: [["a"], ["a", "c"]])
    func `the clock in a message already counts for its own records`(senders: [String]) throws {
        var node = Node(change: { $0.limits.sharing.peers = 2 })
        node.peerSkew = -8
        for name in senders.dropLast() { node.receive(from: name) }
        node.receive(Version(senders[senders.count - 1], at: 2, 2...6))
        let (view, times) = (node.engine.view(), try #require(node.alert()?.times))
        #expect(view.life(of: times, at: view.corrected(node.now).wall) == .firing)
    }

    /// By the node's own clock, the alert has already expired.
    @Test func `an alert pages if its message is the one that outvotes the node's fast clock`() {
        var node = Node(0, settings: .simple(wait: 0, interval: 600))
        node.peerSkew = -8
        node.receive(from: "b")
        node.receive(Version("c", at: 2, 2...6))
        node.run(to: 11)
        #expect(node.engine.tableSizes.logEntries == 1)
    }

    /// The message of `d` arrives before the news that it has joined.
    @Test(arguments: [true, false], ["a", "d"])
    func `an unsent update of a node with a fast clock loses against a later resolution`(
        isRestored: Bool, peer: String
    ) {
        var node = isRestored ? Node.restarted(withAlertUntil: 900) : Node()
        if !isRestored {
            for name in ["B", "A"] { node.post(0...900, labels: ["alertname": name]) }
        }
        node.peerSkew = -4
        node.receive(Version(peer, at: isRestored ? 1 : 7, 0...1))
        #expect(node.shown == "0...1 x")
    }

    @Test func `a register that was sent keeps its stamp when the node learns that its clock is fast`() {
        var node = Node()
        node.post(0...900)
        node.peerSkew = -4
        node.receive(from: "a")
        #expect(node.suppliedRegisters["b"]?.stamp == HybridStamp(Node.wall(10)))
    }

    @Test func `a fast clock is corrected once, and only in the node's own registers`() {
        var node = Node.restarted(withAlertUntil: 900)
        node.peerSkew = -4
        node.receive(Version("c", at: 1, 0...901)) { $0.isLeaving = true }
        for _ in 0..<3 { node.receive(from: "a") }
        let stamps = node.suppliedRegisters.mapValues(\.stamp)
        #expect(stamps == ["b": HybridStamp(Node.wall(-2)), "c": HybridStamp(Node.wall(1))])
    }

    // MARK: Status

    @Test func `an expired alert gets no extra time for a peer that has shut down`() {
        var scene = ClusterScene(.simple(wait: 1, interval: 1), count: 2) { _, options in
            options.cluster?.sharesAlerts = true
            options.cluster?.settleTimeout = .zero
        }
        scene.run(to: 2)
        scene.post(["alertname": "A"], until: 5.5, to: [0])
        scene.stop(1)
        scene.run(to: 7)
        #expect(scene.notifications.map(\.notification.names) == ["+A", "-A"])
    }

    @Test func `a peer's missing sender is reported, also if its last message had only records`() {
        var node = Node(change: { $0.limits.sharing.heartbeat = .seconds(40) })
        node.receive(from: "a") {
            ($0.names, $0.missingSenders) = ([NodeName("c")], PeerMessage.MissingSenders(alerts: 2, via: [0]))
        }
        node.receive(Version("a", at: 1, 0...900))
        node.receive(from: "a") { $0.graceChunk = PeerMessage.GraceChunk(start: 0) }
        node.run(to: 120)
        #expect(node.engine.view().cluster?.warnings == ["the senders of 2 alerts reach c and not a"])
    }

    /// Three updates through a peer are enough here. Repeated records and those before a post do not count.
    @Test func `a sender is missing only after several updates through peers since its last post`() {
        let table: [(before: [Double], after: [Double], missing: Int)] = [
            ([], [4, 5, 6], 1), ([], [4, 4, 4], 0), ([1, 2, 3], [], 0),
        ]
        let empty = Node(change: {
            ($0.limits.sharing.heartbeat, $0.limits.sharing.missingFor) = (.seconds(13), .seconds(2))
            $0.limits.sharing.missingRefreshes = 3
        })
        for (before, after, missing) in table {
            var node = empty
            node.post(0...900)
            for stamp in before { node.receive(Version("a", at: stamp, 0...900)) }
            node.post(0...900)
            for stamp in after { node.receive(Version("a", at: stamp, 0...900)) }
            node.run(to: 13)
            #expect(node.sent.last?.message.missingSenders.alerts == missing)
        }
    }

    // MARK: Transfers

    @Test func `a fetch ignores offers, and begins again after 10 seconds without a requested record`() throws
    {
        var waiting = Node(
            at: 0.1,
            change: {
                $0.cluster?.settleTimeout = .seconds(60)
                $0.limits.sharing.heartbeat = .seconds(10)
            })
        waiting.run(to: 1)
        let request = try #require(waiting.sent.last { $0.message.fetchStep != nil })
        let (source, lacked) = (request.to, Fingerprint(of: ["alertname": "B"]))
        waiting.receive(from: source) {
            ($0.fetchStep, $0.markedBuckets) = (request.message.fetchStep, [PeerMessage.bucket(of: lacked)])
            $0.marks = [PeerMessage.Mark(fingerprint: lacked, mark: 1)]
        }
        let offer = PeerMessage.Offer(fingerprint: lacked, details: 1, postedAt: 1)
        #expect(waiting.responses { ($0.offers, $0.offerNumber) = ([offer], 1) }.isEmpty)
        waiting.run(to: 5)
        for (steps, hasRecord, againAt) in [(1, true, 15.0), (0, true, 11), (1, false, 11)] {
            var node = waiting
            node.sent = []
            node.receive(Version(source, at: 1, 0...900)) {
                $0.steps = steps
                if !hasRecord { $0.records = [] }
            }
            node.run(to: 15)
            #expect(node.sent.first { $0.message.fetchStep != nil }?.at == againAt)
        }
    }

    /// The source has all alerts by the second step, but may have lacked some in the buckets of the first.
    @Test func `a source that was still fetching in an earlier step is not enough`() throws {
        var asking = Node(at: 0.1, change: { $0.cluster?.settleTimeout = .seconds(60) })
        asking.run(to: 1)
        for peer in ["a", "c"] { asking.receive(from: peer) { $0.graceChunk = .init(start: 0) } }
        for wasFetching in [true, false] {
            var node = asking
            for (next, isFetching) in [(5, wasFetching), (PeerMessage.buckets, false)] {
                let request = try #require(node.sent.last { $0.message.fetchStep != nil })
                var step = try #require(request.message.fetchStep)
                step.bucket = next
                if isFetching { step.isPeerFetching = true }
                node.receive(from: request.to) { $0.fetchStep = step }
            }
            #expect(node.engine.hasClusterState == !wasFetching)
        }
    }

    /// The node has paged, so it tells a peer that asks for how long it may lack such alerts itself.
    @Test func `a new node has all alerts in their resolve grace only after the last chunk that it awaits`() {
        var paged = Node(
            settings: .simple(wait: 1, interval: 600), change: { $0.resolveGrace = .seconds(400) })
        paged.post(10...900)
        paged.run(to: 12)
        for (start, next, isComplete) in [(0, 0, true), (0, 5, false), (5, 0, false)]
            as [(UInt32, UInt32, Bool)]
        {
            var node = paged
            var chunk = PeerMessage.GraceChunk(start: start)
            chunk.next = next
            node.receive(from: "a") { $0.graceChunk = chunk }
            let answers = node.responses { $0.graceRequest = 0 }.compactMap(\.graceChunk)
            #expect(answers.map { $0.incompleteFor == .zero } == [isComplete])
        }
    }
}
