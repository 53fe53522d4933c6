import AMCore
import AMGossip
import AMText
import Testing

/// What a node puts into the state for its peers, and what it does with theirs.
@Suite struct StateExchangeTests {
    /// A node whose peers the test plays.
    private static func node(
        _ settings: Settings = .onCall(repeatAfter: 100), change: (inout EngineOptions) -> Void = { _ in }
    ) -> EngineScene {
        var gossip = GossipSettings(name: NodeName("a"), advertised: ClusterScene.endpoint(0))
        (gossip.gossipInterval, gossip.probeInterval) = (.seconds(3_600), .seconds(3_600))
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.cluster = ClusterSettings(gossip: gossip)
        options.cluster?.sharesAlerts = false
        options.cluster?.settleTimeout = .zero
        change(&options)
        var scene = EngineScene(settings, options: options)
        scene.turn([.wake])
        return scene
    }

    /// The entry is written at 10 and expires at 210.
    @Test(arguments: [false, true])
    func `the entry of a group that is acknowledged or in its grace is sent with 15 minutes to live`(
        isInGrace: Bool
    ) {
        let steps: [EscalationStep] = isInGrace ? [] : [.to("backup", after: 9_000)]
        var scene = Self.node(.onCall(repeatAfter: 100, steps: steps)) {
            ($0.resolveGrace, $0.limits.maxUnconfirmedTime) = (isInGrace ? .hours(1) : .zero, .minutes(1))
        }
        scene.generatorURL = .prometheusURL
        scene.post(["alertname": "A"], until: isInGrace ? 50 : 9_000)
        if !isInGrace { scene.acknowledge("A", 20...9_000) }
        #expect(scene.sentExpiries(at: 220) == [scene.wall(220 + 900)])
    }

    /// The entry is written at 110 and expires at 310.
    @Test func `the entry of a resolved group is sent for an hour, although it has expired`() {
        var scene = Self.node()
        scene.post(["alertname": "A"], until: 50)
        #expect(scene.sentExpiries(at: 320) == [scene.wall(110 + 3_600)])
    }

    @Test(arguments: [0, 100] as [Int64])
    func `a peer that missed the end of a silence learns of it after the retention`(start: Int64) throws {
        var scene = ClusterScene(.simple(), count: 2) { node, options in
            if node == 0 { (options.retention, options.maintenanceInterval) = (.seconds(1), .seconds(1)) }
        }
        scene.run(to: 0.1)
        scene.turn(0, [.setSilence(SilenceDraft("A", start...900), scene.request())])
        scene.run(to: 1)
        let id = try #require(scene.nodes[1].disk.silences.keys.first)
        scene.kill(1)
        scene.expire(id, at: 0)
        scene.run(to: 4)
        #expect(scene.silence(id, at: 0) == nil)
        scene.restart(1)
        scene.run(to: 5)
        let silence = try #require(scene.silence(id, at: 1))
        #expect(silence.endsAt == scene.wall(1) && silence.startsAt <= silence.endsAt)
    }

    /// By its wrong clock, the first node drops the silence. It remembers the id, because of the edit.
    @Test func `a node whose clock was ahead does not end a silence on its peer`() {
        var scene = ClusterScene(.simple(), count: 2) { _, options in
            (options.retention, options.maintenanceInterval) = (.seconds(1), .seconds(1))
        }
        scene.run(to: 0.1)
        let id = scene.silence("A", until: 900, at: 0)
        scene.run(to: 0.5)
        scene.silence("A", id: id, until: 900, comment: "edited", at: 0)
        scene.run(to: 1.5)
        scene.kill(1)
        scene.skew(0, 1_000)
        scene.run(to: 4)
        #expect(scene.silence(id, at: 0) == nil)
        scene.skew(0, 0)
        scene.restart(1)
        scene.run(to: 5)
        #expect(scene.silence(id, at: 1)?.endsAt == scene.wall(900))
    }

    @Test(arguments: [false, true]) func `an entry that arrives twice is forwarded once`(isShadow: Bool) {
        var scene = Self.node { if isShadow { $0.shadow = ShadowOptions(warmUp: .zero) } }
        let data = ClusterCodec.encode([scene.entry(at: 0, firing: "A")])
        let part = ClusterCodec.encodePart(key: ClusterCodec.logKey, data: data)
        scene.turn([1, 2].map { .gossip(.received(.accepted($0), .user(part))) })
        #expect(scene.value.view().cluster?.counters.entriesPropagated == 1)
    }

    @Test(arguments: [false, true], [0.0, 60])
    func `a silence or an entry from the future causes a warning`(isSilence: Bool, second: Double) {
        var scene = Self.node()
        var state = PeerState()
        if isSilence {
            var record = SilenceRecord()
            (record.id, record.updatedAt) = ("id", scene.wall(second))
            state.silences = [record]
        } else {
            state.entries = [scene.entry(at: second)]
        }
        scene.turn([.mesh(state, isJoin: false)])
        let warnings = scene.value.view().cluster?.warnings ?? []
        #expect(warnings.contains { $0.contains("in the future") } == (second > 0))
    }

    @Test func `the inbound records of a peer do not exceed the limit of this node`() {
        var (scene, peer) = (Self.node { $0.limits.inbound.records = 2 }, EngineScene(.simple()))
        for number in 0..<5 { peer.recover("B\(number)", at: Double(number)) }
        scene.advance(to: 5)
        scene.turn([peer.logForPeers])
        #expect(scene.disk.logEntries.count == 2)
    }

    @Test func `a peer's recovery that is older than the evicted records ends its alert, but is not stored`()
    {
        var (scene, peer) = (Self.node { $0.limits.inbound.records = 2 }, EngineScene(.simple()))
        let failure = InboundPost("A", "critical", isIdentified: false, at: scene.now.wall)
        scene.turn([.alerts(AlertBatch(failure, now: scene.now.wall), scene.request())])
        peer.recover("A", at: 1)
        for number in 2..<5 { scene.recover("B\(number)", at: Double(number)) }
        let changes = scene.step([peer.logForPeers]).changes
        #expect(!changes.contains { if case .logEntry = $0 { true } else { false } })
        #expect(scene.value.view().alerts[0]?.times.endsAt == scene.wall(1))
    }
}

extension EngineScene {
    /// The expiry of each entry in the state that the node would send.
    fileprivate mutating func sentExpiries(at second: Double) -> [Timestamp] {
        advance(to: second)
        for case .encodeState(let state) in step([.gossip(.join([ClusterScene.endpoint(1)]))]).effects {
            return state.entries.map(\.expiresAt)
        }
        return []
    }

    fileprivate mutating func recover(_ id: String, at second: Double) {
        advance(to: second)
        turn([.alerts(AlertBatch(InboundPost(id, nil, at: now.wall), now: now.wall), request())])
    }

    fileprivate var logForPeers: Input {
        var state = PeerState()
        state.entries = disk.logEntries.values.sorted { $0.timestamp < $1.timestamp }
        return .mesh(state, isJoin: false)
    }
}
