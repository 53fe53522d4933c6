import AMCore
import AMGossip
import AMText
import Testing

/// The time of the cluster when clocks differ.
@Suite struct ClusterTimeTests {
    private static let epoch = Timestamp(seconds: 1_800_000_000)

    private func time(_ others: [Int64]) -> [Int64] {
        var time = ClusterTime(tolerance: .seconds(5))
        _ = time.begin(Now(wall: Self.epoch, steady: SteadyTime(nanoseconds: 0)))
        time.consider(others.map { GoDuration.seconds($0) })
        return [time.correction.nanoseconds / 1_000_000_000, time.behind.nanoseconds / 1_000_000_000]
    }

    @Test func `the order of the peers does not choose between two majorities`() {
        #expect(time([600, 602, 604, 607]) == time([607, 604, 602, 600]))
    }

    @Test func `a node uses the clock of the majority or the median, and of two the earlier one`() {
        let table: [(others: [Int64], correction: Int64, behind: Int64)] = [
            ([], 0, 0), ([3], 0, 0), ([3600], 0, 0), ([-3600], 0, -3600), ([0, 3600], 0, 0),
            ([1, -3600], 0, 0), ([3600, 3601], 3601, 0), ([-3600, -3602], -3600, 0),
            ([3600, -3600], 0, 0), ([3600, 7200], 3600, 0), ([3600, 3600, 0], 0, 0),
            ([600, 600, 600, 0], 600, 0),
        ]
        let faults = table.filter { time($0.others) != [$0.correction, $0.behind] }.map(\.others)
        #expect(faults.isEmpty)
    }

    @Test func `a correction ends when the only other node does not agree with it`() {
        let table: [(last: Int64, correction: Int64)] = [(0, 0), (600, 600), (603, 600), (-600, 0)]
        for (last, correction) in table {
            var time = ClusterTime(tolerance: .seconds(5))
            _ = time.begin(Now(wall: Self.epoch, steady: SteadyTime(nanoseconds: 0)))
            time.consider([.seconds(600), .seconds(600)])
            time.consider([])
            time.consider([.seconds(last)])
            #expect(time.correction == .seconds(correction), "the other is \(last) s ahead")
        }
    }

    @Test(arguments: [2, 3]) func `a node whose clock is ahead lists an alert as firing`(nodes: Int) {
        var scene = ClusterScene(.paced(), count: nodes) { $1.cluster?.sharesAlerts = true }
        scene.skew(1, 20)
        scene.run(to: 35)
        scene.post(["alertname": "A"], until: 50, to: [0])
        scene.run(to: 38)
        let view = scene.nodes[1].value.view()
        let firing = [38.0, 55].map { second in
            let own = Now(wall: scene.wall(second + 20), steady: view.takenAt.steady)
            let now = view.corrected(own).wall
            return view.select(AlertQuery(), at: now).compactMap { view.alerts[$0]?.times }
                .count { view.life(of: $0, at: now) == .firing }
        }
        #expect(firing == [1, 0])
    }

    /// The node's clock is an hour behind. The sender gives either both times or none.
    @Test(arguments: [false, true])
    func `a node with a wrong clock corrects the times that it chooses, but not those of the sender`(
        hasTimes: Bool
    ) {
        var options = EngineOptions(dispatchAt: EngineScene.epoch.steady)
        options.cluster = ClusterSettings(
            gossip: GossipSettings(name: NodeName("a"), advertised: ClusterScene.endpoint(0)))
        var scene = EngineScene(.simple(), options: options)
        for (number, name) in [(1, "b"), (2, "c")] as [(UInt64, String)] {
            var status = PeerMessage(from: NodeName(name))
            status.wall = scene.wall(3_600)
            let data = status.encoded()
            let part = ClusterCodec.encodePart(key: PeerMessage.key, data: data)
            scene.turn([.gossip(.received(.accepted(number), .user(part)))])
        }
        scene.post(["alertname": "A"], from: hasTimes ? 3_500 : nil, until: hasTimes ? 4_000 : nil)
        let expected = AlertTimes(
            startsAt: scene.wall(hasTimes ? 3_500 : 3_600), endsAt: scene.wall(hasTimes ? 4_000 : 3_900),
            updatedAt: scene.wall(3_600), isTimeout: !hasTimes)
        #expect(scene.value.view().alerts[0]?.times == expected)
    }

    @Test func `a clock that is set right no longer waits for the slower clock of the peer`() {
        var time = ClusterTime(tolerance: .seconds(5))
        _ = time.begin(Now(wall: Self.epoch + .hours(1), steady: SteadyTime(nanoseconds: 0)))
        time.consider([.hours(-1)])
        _ = time.begin(Now(wall: Self.epoch, steady: SteadyTime(nanoseconds: 1)))
        #expect(time.behind == .zero)
    }

    @Test func `setting the clock discards the correction`() {
        var time = ClusterTime(tolerance: .seconds(5))
        _ = time.begin(Now(wall: Self.epoch, steady: SteadyTime(nanoseconds: 0)))
        time.consider([.seconds(600), .seconds(600)])
        let second = SteadyTime(nanoseconds: 1_000_000_000)
        let kept = time.begin(Now(wall: Self.epoch + .seconds(1), steady: second))
        let set = time.begin(
            Now(wall: Self.epoch + .seconds(602), steady: SteadyTime(nanoseconds: 2_000_000_000)))
        #expect(
            kept.now.wall == Self.epoch + .seconds(601) && !kept.wasSet && set.wasSet
                && set.now.wall == Self.epoch + .seconds(602))
    }
}
