import AMBytes
import AMGossip
import AMTesting
import Testing

/// The actions of one node for different events.
@Suite struct NodeTests {
    private struct Bench {
        var node: Membership
        var random = TestRandom(seed: 1)
        var now = Nanoseconds.zero

        init(_ change: (inout GossipSettings) -> Void = { _ in }) {
            var settings = GossipSettings(name: NodeName("me"), advertised: GossipNetwork.endpoint(0))
            change(&settings)
            node = Membership(settings)
            _ = handle(.start)
        }

        mutating func handle(_ event: GossipEvent) -> [GossipAction] {
            let actions = node.handle(event, at: now, using: TestRandom(seed: random.next()))
            node.checkInvariants()
            return actions
        }

        mutating func receive(_ message: Message, from: Int = 9) -> [GossipAction] {
            handle(.datagram(from: GossipNetwork.endpoint(from), message.encoded(.v1)))
        }

        mutating func addMembers(_ numbers: ClosedRange<Int>, versions: [UInt8] = [1, 5, 2, 0, 0, 0]) {
            for number in numbers { _ = receive(Bench.alive(number, versions: versions)) }
        }

        static func alive(
            _ number: Int, incarnation: UInt32 = 1, versions: [UInt8] = [1, 5, 2, 0, 0, 0],
            metadata: [UInt8]? = []
        ) -> Message {
            let endpoint = GossipNetwork.endpoint(number)
            return .alive(
                Alive(
                    incarnation: incarnation, node: NodeName("n\(number)"), address: endpoint.address,
                    port: endpoint.port, metadata: metadata, versions: versions))
        }

        /// Lets time pass, and wakes the node when it wants to be woken. Returns its actions.
        mutating func wait(_ span: Nanoseconds) -> [GossipAction] {
            let end = now + span
            var actions: [GossipAction] = []
            while let wake = node.nextWake, wake <= end {
                now = max(now, wake)
                actions += handle(.wake)
            }
            now = end
            return actions
        }
    }

    /// The messages of all packets, with their destinations.
    private static func sent(_ actions: [GossipAction]) -> [(to: Endpoint, message: Message)] {
        actions.flatMap { action -> [(to: Endpoint, message: Message)] in
            guard case .send(let to, let bytes) = action else { return [] }
            return Packet.read(bytes[...], label: []).messages.map { (to, $0) }
        }
    }

    private static func dials(_ actions: [GossipAction]) -> [Dial] {
        actions.compactMap { if case .dial(let dial) = $0 { dial } else { nil } }
    }

    private static let ping = Ping(
        sequence: 42, node: NodeName("me"),
        source: MessageSource(
            address: GossipNetwork.endpoint(3).address, port: 77, node: NodeName("asker")))

    @Test func `an ack goes to the source in the ping, or else to its sender`() {
        var bench = Bench()
        let first = Self.sent(bench.receive(.ping(Self.ping)))
        var bare = Self.ping
        bare.source = MessageSource()
        bare.node = NodeName("")
        let second = Self.sent(bench.receive(.ping(bare)))
        var other = Self.ping
        other.node = NodeName("you")
        let third = Self.sent(bench.receive(.ping(other)))
        let ack = Message.ack(Ack(sequence: 42, payload: []))
        #expect(
            first.first?.message == ack && first.first?.to == Endpoint(GossipNetwork.endpoint(3).address, 77))
        #expect(second.first?.message == ack && second.first?.to == GossipNetwork.endpoint(9))
        #expect(third.isEmpty)
    }

    @Test func `an indirect ping is forwarded, and its result is returned`() {
        for (isResponsive, wantsNack, expected) in [
            (true, true, "ack"), (false, true, "nack"), (false, false, ""), (true, false, "ack"),
        ] {
            var bench = Bench { $0.gossipInterval = .zero }
            let target = GossipNetwork.endpoint(5)
            let request = IndirectPing(
                sequence: 900, target: target.address, port: 0, node: NodeName("n5"), wantsNack: wantsNack,
                source: Self.ping.source)
            let pings = Self.sent(bench.receive(.indirectPing(request)))
            var replies: [Message] = []
            var isPing = false
            if case .ping(let ping)? = pings.first?.message {
                isPing = pings[0].to == target && ping.node == NodeName("n5") && ping.sequence != 900
                if isResponsive {
                    let ack = Ack(sequence: ping.sequence, payload: [])
                    replies += Self.sent(bench.receive(.ack(ack), from: 5)).map(\.message)
                }
            }
            let early = Self.sent(bench.wait(.milliseconds(499)))
            let late = Self.sent(bench.wait(.milliseconds(2)))
            replies += (early + late).map(\.message)
            let kinds = replies.compactMap { message in
                switch message {
                case .ack(Ack(sequence: 900, payload: nil)): "ack"
                case .nack(900): "nack"
                default: nil
                }
            }
            #expect(
                isPing && early.isEmpty && kinds.joined() == expected, "\(isResponsive) \(wantsNack) \(kinds)"
            )
        }
    }

    @Test func `a silent node is pinged by packet and stream, then suspected, then declared dead`() {
        var bench = Bench { $0.gossipInterval = .zero }
        bench.addMembers(1...1)
        var log: [String] = []
        for action in bench.wait(.seconds(12)) {
            switch action {
            case .send(_, let bytes):
                for case .ping in Packet.read(bytes[...], label: []).messages { log.append("ping") }
            case .dial: log.append("dial")
            case .notice(.gone): log.append("gone")
            default: break
            }
        }
        // The node's health gets worse with each failure, so the second probe takes two seconds.
        #expect(log.starts(with: ["ping", "dial", "ping", "dial"]) && log.last == "gone")
        #expect(bench.node.liveCount == 1 && bench.node.healthScore > 0)
    }

    @Test func `missing nacks make the health of the node worse`() {
        for (nacks, score) in [(3, 0), (2, 1), (0, 3)] {
            var bench = Bench { $0.gossipInterval = .zero }
            bench.addMembers(1...1)
            var number: UInt32?
            while number == nil {
                for case (_, .ping(let ping)) in Self.sent(bench.wait(.milliseconds(1))) {
                    number = ping.sequence
                }
            }
            // The other members join only now, so that the first one is probed.
            bench.addMembers(2...4)
            let requests = Self.sent(bench.wait(.milliseconds(500))).filter { _, message in
                if case .indirectPing(let request) = message { request.wantsNack } else { false }
            }
            for _ in 0..<nacks { _ = bench.receive(.nack(number ?? 0)) }
            _ = bench.wait(.milliseconds(500))
            let isSuspect = bench.node.member(NodeName("n1"))?.state == .suspect
            #expect(requests.count == 3 && isSuspect && bench.node.healthScore == score)
        }
    }

    @Test func `a suspected node gets the suspect message with its ping, after a checksum`() {
        var bench = Bench { $0.gossipInterval = .zero }
        bench.addMembers(1...1)
        let report = FailureReport(incarnation: 1, node: NodeName("n1"), from: NodeName("n7"))
        _ = bench.receive(.suspect(report))
        let packets = bench.wait(.seconds(1)).compactMap { action in
            if case .send(_, let bytes) = action { bytes } else { nil }
        }
        let messages = Packet.read((packets.first ?? [])[...], label: []).messages
        let own = Message.suspect(FailureReport(incarnation: 1, node: NodeName("n1"), from: NodeName("me")))
        #expect(packets.first?.first == 12 && messages.count == 2 && messages.last == own)
    }

    @Test func `stale, unknown and invalid messages about nodes change nothing`() {
        var bench = Bench()
        bench.addMembers(1...1)
        let before = bench.node.members
        let useless: [Message] = [
            Bench.alive(1), Bench.alive(2, versions: []), Bench.alive(2, versions: [0, 5, 2, 0, 0, 0]),
            Bench.alive(2, versions: [5, 1, 2, 0, 0, 0]), Bench.alive(2, versions: [1, 5, 2]),
            .suspect(FailureReport(incarnation: 0, node: NodeName("n1"), from: NodeName("x"))),
            .dead(FailureReport(incarnation: 9, node: NodeName("n2"), from: NodeName("n2"))),
        ]
        let actions = useless.flatMap { bench.receive($0) }
        let notices = actions.filter { if case .notice = $0 { true } else { false } }
        #expect(bench.node.members == before && notices.isEmpty)
    }

    @Test func `metadata may change, and none is the same as empty`() {
        var bench = Bench()
        bench.addMembers(1...1)
        let none = bench.receive(Bench.alive(1, incarnation: 2, metadata: nil))
        let some = bench.receive(Bench.alive(1, incarnation: 3, metadata: [1]))
        #expect(none.isEmpty && some.count == 1 && bench.node.counts.updated == 1)
    }

    @Test func `each message about nodes is sent four times, each of the layer above three times`() {
        var bench = Bench()
        bench.addMembers(1...1)
        _ = bench.handle(.broadcast(Array("news".utf8)))
        let sent = Self.sent(bench.wait(.milliseconds(900))).map(\.message)
        let alive = sent.count { $0 == Bench.alive(1) }
        let news = sent.count { $0 == .user(Array("news".utf8)) }
        #expect(alive == 4 && news == 3 && bench.node.queuedUpdates == 0)
        #expect(bench.node.counts.updatesSent.count == 3 && bench.node.counts.updatesSent.bytes == 12)
    }

    /// A node that misses a log entry sends its notification again.
    @Test(arguments: 4...6)
    func `two rounds of gossip reach up to six other nodes`(others: Int) {
        for rounds in 0..<20 {
            var bench = Bench { $0.probeInterval = .seconds(3600) }
            bench.addMembers(1...others)
            _ = bench.wait(.milliseconds(Int64(200 * rounds)))
            _ = bench.handle(.broadcast(Array("news".utf8)))
            let news = Self.sent(bench.wait(.milliseconds(400))).filter {
                $0.message == .user(Array("news".utf8))
            }
            #expect(Set(news.map(\.to)).count == others)
        }
    }

    @Test func `no packet is longer than the budget before compression`() {
        var longest = 0
        var bench = Bench {
            $0.form = WireForm(label: Array("label".utf8), isCompressing: false)
        }
        for number in 1...60 {
            let bytes = Packet.labelled(Bench.alive(number).encoded(.v2), Array("label".utf8))
            _ = bench.handle(.datagram(from: GossipNetwork.endpoint(1), bytes))
            _ = bench.handle(.broadcast([UInt8](repeating: 7, count: number * 11)))
        }
        for case .send(_, let bytes) in bench.wait(.seconds(3)) { longest = max(longest, bytes.count) }
        #expect(longest > 1300 && longest <= 1400 + 5)
    }

    @Test func `a message that is too long for a packet is dropped`() {
        var bench = Bench()
        bench.addMembers(1...1)
        for count in [1395, 1396] { _ = bench.handle(.broadcast([UInt8](repeating: 1, count: count))) }
        let sent = Self.sent(bench.wait(.seconds(3))).map(\.message)
        #expect(sent.count { $0 == .user([UInt8](repeating: 1, count: 1395)) } == 3)
        #expect(bench.node.queuedUpdates == 0 && bench.node.counts.pruned == 1)
    }

    @Test func `an exchange of states is answered before the received state is merged`() throws {
        var bench = Bench()
        bench.addMembers(1...1)
        let theirs = ListedNode(
            name: NodeName("n2"), address: GossipNetwork.endpoint(2).address, port: 0, metadata: nil,
            incarnation: 3, state: .alive, versions: [1, 5, 2, 0, 0, 0])
        let exchange = PushPull(isJoin: true, nodes: [theirs], userState: [5, 6])
        let asked = bench.handle(.received(.accepted(4), .pushPull(exchange)))
        let actions = bench.handle(.localState([1, 2, 3]))
        guard case .reply(let reply)? = actions.first, case .pushPull(let own) = reply.message else {
            Issue.record("no answer")
            return
        }
        let names = own.nodes.map(\.name).sorted()
        #expect(asked == [.askState] && reply.id == .accepted(4) && own.isJoin)
        #expect(names == [NodeName("me"), NodeName("n1")] && own.userState == [1, 2, 3])
        #expect(actions.contains(.deliverState([5, 6], isJoin: true)))
        // A missing port stands for the port of this node.
        #expect(bench.node.member(NodeName("n2"))?.endpoint == GossipNetwork.endpoint(2))
    }

    @Test func `a node that is listed as dead becomes suspect, one listed as left is left`() {
        var bench = Bench()
        bench.addMembers(1...3)
        let states: [MemberState] = [.dead, .suspect, .left]
        let nodes = states.enumerated().map { number, state in
            ListedNode(
                name: NodeName("n\(number + 1)"), address: GossipNetwork.endpoint(number + 1).address,
                port: 9094, metadata: [], incarnation: 1, state: state, versions: [1, 5, 2, 0, 0, 0])
        }
        _ = bench.handle(
            .received(.accepted(1), .pushPull(PushPull(isJoin: false, nodes: nodes, userState: []))))
        _ = bench.handle(.localState([]))
        let known = (1...3).map { bench.node.member(NodeName("n\($0)"))?.state }
        #expect(known == [.suspect, .suspect, .left])
    }

    @Test func `a list with an incompatible node is refused as a whole`() {
        for versions: [UInt8] in [[1, 1, 1, 0, 0, 0], [3, 5, 3, 0, 0, 0], [1, 5, 2, 0, 1, 1], [1, 5], []] {
            var bench = Bench()
            let nodes = [2, 3].map { number in
                ListedNode(
                    name: NodeName("n\(number)"), address: GossipNetwork.endpoint(number).address, port: 1,
                    metadata: [], incarnation: 1, state: .alive,
                    versions: number == 2 ? [1, 5, 2, 0, 0, 0] : versions)
            }
            let exchange = PushPull(isJoin: true, nodes: nodes, userState: [1])
            _ = bench.handle(.received(.accepted(1), .pushPull(exchange)))
            let actions = bench.handle(.localState([]))
            let delivered = actions.contains(.deliverState([1], isJoin: true))
            #expect(bench.node.members.count == 1 && !delivered, "\(versions)")
        }
    }

    @Test func `pings, messages and errors on streams are handled`() {
        var bench = Bench()
        let id = StreamID.accepted(1)
        let ack = bench.handle(.received(id, .ping(Self.ping)))
        let user = bench.handle(.received(id, .user([1, 2])))
        let broken = bench.handle(.ended(id, .unreadable(.encrypted)))
        let foreign = bench.handle(.ended(id, .unreadable(.otherLabel)))
        let messages = (ack + broken).compactMap { action -> StreamMessage? in
            if case .reply(let reply) = action { reply.message } else { nil }
        }
        let text = "remote state is encrypted and encryption is not configured"
        #expect(messages == [.ack(Ack(sequence: 42, payload: nil)), .error(text)])
        #expect(user == [.deliver([1, 2]), .close(id)] && foreign.last == .close(id))
    }

    @Test func `a failed join reports its error`() throws {
        var bench = Bench()
        let asked = bench.handle(.join([GossipNetwork.endpoint(1), GossipNetwork.endpoint(2)]))
        let dials = Self.dials(bench.handle(.localState([9])))
        let first = bench.handle(.ended(try #require(dials.first).id, .failed("connection refused")))
        let second = bench.handle(.received(try #require(dials.last).id, .error("no")))
        let again = bench.handle(.ended(try #require(dials.last).id, .failed("late")))
        #expect(asked == [.askState] && dials.count == 2 && again.isEmpty)
        #expect(
            first == [
                .notice(.joinEnded(GossipNetwork.endpoint(1), failure: "connection refused"))
            ])
        #expect(second == [.notice(.joinEnded(GossipNetwork.endpoint(2), failure: "remote error: no"))])
    }

    @Test func `a node whose name is its address gets checksums on all packets`() {
        var bench = Bench()
        let endpoint = GossipNetwork.endpoint(1)
        let alive = Alive(
            incarnation: 1, node: NodeName(endpoint.address.description), address: endpoint.address,
            port: endpoint.port, metadata: nil, versions: [1, 5, 2, 0, 0, 0])
        _ = bench.receive(.alive(alive))
        var bare = Self.ping
        bare.source = MessageSource()
        let starts = [1, 2].map { number -> UInt8? in
            for case .send(_, let bytes) in bench.receive(.ping(bare), from: number) { return bytes.first }
            return nil
        }
        #expect(starts[0] == 12 && starts[1] != 12)
    }

    @Test func `a suspect message with the largest incarnation does not kill a node`() {
        var bench = Bench()
        for _ in 0..<3 {
            _ = bench.receive(
                .suspect(FailureReport(incarnation: .max, node: NodeName("me"), from: NodeName("x"))))
        }
        #expect(bench.node.member(NodeName("me"))?.state == .alive)
    }

    @Test(.long) func `the numbers of known nodes and counted names are limited`() {
        var bench = Bench()
        for number in 0..<20_000 {
            let endpoint = GossipNetwork.endpoint(number % 250)
            let alive = Alive(
                incarnation: 1, node: NodeName("flood \(number)"), address: endpoint.address, port: 1,
                metadata: nil, versions: [1, 5, 2, 0, 0, 0])
            let generator = TestRandom(seed: bench.random.next())
            _ = bench.node.handle(
                .datagram(from: endpoint, Message.alive(alive).encoded(.v2)), at: .zero, using: generator)
        }
        bench.node.checkInvariants()
        #expect(bench.node.members.count == GossipLimits.knownNodes)
        #expect(bench.node.counts.aliveMessages.count == GossipLimits.countedNames)
    }

    @Test(.long) func `random and damaged packets break no invariant`() {
        var bench = Bench()
        bench.addMembers(1...5)
        var random = TestRandom(seed: 44)
        var actions = 0
        for round in 0..<4000 {
            var bytes = Self.randomMessage(&random).encoded(round % 2 == 0 ? .v1 : .v2)
            if random.below(3) == 0 { bytes[random.below(bytes.count)] ^= UInt8(1 << random.below(8)) }
            actions += bench.handle(.datagram(from: GossipNetwork.endpoint(random.below(9)), bytes)).count
            if random.below(4) == 0 { actions += bench.wait(.milliseconds(Int64(random.below(400)))).count }
        }
        #expect(actions > 2000)
    }

    private static func randomMessage(_ random: inout TestRandom) -> Message {
        let names = ["me", "n1", "n2", "n3", "n4", "n5", "n6", "", "10.0.0.2"].map { NodeName($0) }
        let number = UInt32(truncatingIfNeeded: random.next() >> UInt64(32 + random.below(32)))
        let report = FailureReport(incarnation: number, node: random.pick(names), from: random.pick(names))
        let endpoint = GossipNetwork.endpoint(random.below(9))
        switch random.below(8) {
        case 0: return .ping(Ping(sequence: number, node: random.pick(names), source: MessageSource()))
        case 1:
            return .indirectPing(
                IndirectPing(
                    sequence: number, target: endpoint.address, port: 5, node: random.pick(names),
                    wantsNack: random.below(2) == 0, source: MessageSource()))
        case 2: return .ack(Ack(sequence: UInt32(random.below(50)), payload: nil))
        case 3: return .nack(UInt32(random.below(50)))
        case 4: return .suspect(report)
        case 5: return .dead(report)
        case 6: return .user(Array("\(number)".utf8))
        default:
            return .alive(
                Alive(
                    incarnation: number, node: random.pick(names), address: endpoint.address,
                    port: endpoint.port, metadata: nil, versions: [1, 5, 2, 0, 0, 0]))
        }
    }
}
