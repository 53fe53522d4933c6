import AMCore
import AMGossip
import AMTesting
import AMText
import Testing

/// Sharing of alerts while networks, clocks and processes fail.
@Suite struct SharingFaultTests {
    @Test(.long) func `after a partition all nodes list the same, and no notification is repeated`() {
        var network = AlertSharingTests.threeNodes(seed: 3)
        _ = network.feed("A", from: 20, to: 200)
        network.nodes[2].group = 1
        // The load balancer sends posts to both sides. One alert begins on each side, and one ends.
        _ = network.feed("B", from: 220, to: 700, choose: { _ in [2] })
        _ = network.feed("C", from: 710, to: 800, choose: { _ in [0] })
        network.nodes[2].group = 0
        network.run(to: 830)
        let disagreement = network.disagreement([0, 1, 2])
        let names = network.names(1)
        let before = network.summaries.count
        _ = network.feed("B", from: 840, to: 1300)
        #expect(
            disagreement == nil && names == ["B {}", "C {}"]
                && network.sent.dropFirst(before).allSatisfy {
                    $0.notification.alerts.allSatisfy(\.isResolved)
                },
            "\(disagreement ?? "") \(network.summaries)")
    }

    @Test(.long) func `a node that was down does not bring back alerts that ended meanwhile`() {
        var network = AlertSharingTests.threeNodes()
        _ = network.feed("A", from: 20, to: 200, choose: { _ in [0] })
        network.post("B", to: 0, from: 201, until: 4000)
        network.run(to: 210)
        network.kill(0)
        network.run(to: 230)
        network.post("B", to: 1, from: 201, until: 230)
        // Meanwhile A expires, and the other nodes report its end.
        network.run(to: 640)
        let before = network.summaries.count
        network.start(0)
        network.run(to: 1300)
        #expect(
            network.sent.dropFirst(before).isEmpty && (0..<3).allSatisfy { network.listed($0).isEmpty },
            "\(network.summaries) \(network.listed(0))")
    }

    @Test func `a node that was down receives alerts that began meanwhile`() {
        var network = AlertSharingTests.threeNodes()
        network.post("A", to: 1, from: 20, until: 900)
        network.run(to: 60)
        network.kill(1)
        network.run(to: 100)
        network.post("B", to: 2, from: 100, until: 900)
        network.post("A", to: 2, from: 20, until: 1000)
        network.run(to: 130)
        network.start(1)
        network.run(to: 150)
        #expect(network.disagreement([0, 1, 2]) == nil && network.listed(1).count == 2)
    }

    @Test(.long)
    func `with any one wrong clock of three, an alert is reported once and resolved once`() {
        var faults: [String] = []
        for (wrong, skew) in [(0, 3600), (1, -3600), (2, 3600)] as [(Int, Int64)] {
            var network = SharingNetwork(seed: 4)
            for (number, name) in ["alpha", "bravo", "charlie"].enumerated() {
                network.add(name, skew: number == wrong ? .seconds(skew) : .zero)
            }
            network.run(to: 40)
            _ = network.feed("A", from: 40, to: 500)
            network.run(to: 510)
            network.post("A", to: 1, from: 40, until: 509)
            network.run(to: 600)
            _ = network.feed("B", from: 620, to: 900, choose: { _ in [0, 1, 2] })
            // The sender posts no end of B, so the resolve grace passes first.
            network.run(to: 1400 + 1200)
            let sent = network.sent.map { one in
                one.notification.alerts.map { ($0.labels["alertname"] ?? "") + ($0.isResolved ? "-" : "+") }
                    .joined()
            }
            if sent != ["A+", "A-", "B+", "B-"] { faults.append("\(wrong) \(skew): \(sent)") }
            let name = ["alpha", "bravo", "charlie"][wrong]
            let direction = skew > 0 ? "ahead of" : "behind"
            let sentence = "the clock of \(name) is 3600 s \(direction) those of the other nodes"
            for node in 0..<3 where network.warnings(node) != [sentence] {
                faults.append("\(wrong) \(skew): node \(node) warns \(network.warnings(node))")
            }
        }
        #expect(faults.isEmpty, "\(faults.joined(separator: "\n"))")
    }

    @Test(.long) func `with one wrong clock of two, no alert is reported as resolved while it fires`() {
        var faults: [String] = []
        for skew in [3600, -3600] as [Int64] {
            // Repeated notifications depend on the wall clocks, so they are disabled here.
            var network = SharingNetwork(
                seed: 5, settings: .simple(wait: 5, interval: 60, repeatAfter: 100_000))
            network.add("alpha")
            network.add("bravo", skew: .seconds(skew))
            network.run(to: 40)
            _ = network.feed("A", from: 40, to: 600, choose: { _ in [0, 1] })
            if network.summaries != ["+1 -0"] { faults.append("\(skew): \(network.summaries)") }
            network.run(to: 4700)
            let over = network.sent.dropFirst().map { $0.notification.alerts.filter(\.isResolved).count }
            if over != [1] { faults.append("\(skew): end \(network.summaries)") }
        }
        #expect(faults.isEmpty, "\(faults.joined(separator: "\n"))")
    }

    @Test func `a wrong clock does not count twice when its node returns under a new name`() {
        var network = SharingNetwork(settings: .simple(wait: 5, interval: 20, repeatAfter: 100_000))
        network.add("alpha")
        network.add("bravo", skew: .hours(1))
        network.run(to: 40)
        network.post("A", to: 0, from: 40, until: 900)
        network.run(to: 100)
        network.kill(1)
        network.run(to: 102)
        network.add("charlie", skew: .hours(1))
        network.run(to: 400)
        #expect(network.summaries == ["+1 -0"])
    }

    @Test(.long) func `setting a clock back by ten minutes neither loses nor repeats a notification`() {
        var network = AlertSharingTests.threeNodes(seed: 6)
        _ = network.feed("A", from: 20, to: 500)
        network.setClock(0, ahead: .seconds(-600))
        let faults = network.feed(
            "A", from: 560, to: 1600,
            check: { network in
                let lists = (0..<3).map { network.listed($0) }
                return lists.allSatisfy { $0.count == 1 } ? nil : "\(lists)"
            })
        network.run(to: 2600 + 1200)
        #expect(faults.isEmpty && network.summaries == ["+1 -0", "+0 -1"], "\(faults) \(network.summaries)")
    }

    @Test func `while a peer cannot be reached, an expired alert gets extra time`() {
        var network = AlertSharingTests.threeNodes()
        network.post("A", to: 2, from: 20, until: 260)
        network.run(to: 200)
        network.brokenStreams = 1000
        network.post("A", to: 2, from: 20, until: 440)
        // The refresh does not arrive, so the end that the others know passes.
        network.run(to: 280)
        network.brokenStreams = 0
        network.run(to: 400)
        #expect(
            network.summaries == ["+1 -0"] && network.disagreement([0, 1, 2]) == nil, "\(network.summaries)")
    }

    @Test func `a stalled disk delays changes, but not refreshes`() {
        var network = AlertSharingTests.threeNodes()
        network.post("A", to: 2, from: 20, until: 260)
        network.run(to: 30)
        network.nodes[2].commitDelay = 3_600_000
        network.post("B", to: 2, from: 30, until: 900)
        network.run(to: 200)
        network.post("A", to: 2, from: 20, until: 440)
        network.run(to: 205)
        #expect((0..<2).map { network.listed($0) } == Array(repeating: ["A 20.0 440.0 {}"], count: 2))
    }

    /// The last message of the peer came at second 20, and the group is flushed at 47.
    @Test func `an expired alert gets extra time as soon as a peer has been silent for 25 seconds`() {
        var network = SharingNetwork(settings: .simple(wait: 5, interval: 22))
        for name in ["alpha", "bravo"] { network.add(name) }
        network.run(to: 20)
        network.post("A", to: 1, from: 20, until: 46)
        network.run(to: 20.5)
        network.brokenStreams = 1000
        network.run(to: 49)
        #expect(network.summaries == ["+1 -0"])
    }

    @Test func `a node that joins does not end the extra time for an unreachable peer`() {
        var network = SharingNetwork(settings: .simple(wait: 1, interval: 2))
        for name in ["alpha", "bravo"] { network.add(name) }
        network.run(to: 20)
        network.post("A", to: 1, from: 20, until: 70)
        network.run(to: 25)
        network.kill(1)
        network.run(to: 65)
        network.add("charlie")
        network.run(to: 80)
        #expect(network.summaries == ["+1 -0"])
    }

    @Test func `a slow clock that is corrected resolves no alert`() {
        var network = SharingNetwork(settings: .simple(wait: 1, interval: 2))
        network.add("alpha", skew: .hours(-1))
        for name in ["bravo", "charlie"] { network.add(name) }
        network.run(to: 20)
        network.post("A", to: 1, from: 20, until: 300)
        network.run(to: 25)
        let now = Now(wall: network.wall(25 - 3_600), steady: SteadyTime(nanoseconds: 26_000_000_000))
        var engine = network.nodes[0].value
        #expect(abs(engine.turn([.wake], at: now).clockCorrection.inSeconds - 3_600) < 1)
        network.setClock(0, ahead: .zero)
        network.run(to: 45)
        #expect(network.summaries == ["+1 -0"])
    }

    @Test func `in classic mode a node takes only the alerts with valid label names`() {
        var network = SharingNetwork()
        network.add("alpha")
        network.add("bravo", options: { $0.dialect = .classic })
        network.run(to: 5)
        network.post(["alertname": "A"], to: 0)
        network.post(["alertname": "B", "not valid": "1"], to: 0)
        network.run(to: 6)
        #expect(network.names(1) == ["A {}"])
    }

    @Test(arguments: [false, true])
    func `a node exits once, as soon as its peer has the last change`(isDiskSlow: Bool) {
        var scene = ClusterScene(.simple(), count: 2) { $1.cluster?.sharesAlerts = true }
        scene.run(to: 2)
        let post = Input.alerts(
            AlertBatch(alerts: [PlainAlert(labels: ["alertname": "A"])], now: scene.wall(2)), scene.request())
        guard isDiskSlow else {
            scene.turn(1, [post, .stop])
            scene.run(to: 6)
            #expect(scene.nodes[1].hasLeftAt ?? 6 < 4 && scene.nodes[0].value.tableSizes.alerts == 1)
            return
        }
        // The commit takes three seconds, and the peer has not yet confirmed the record when the scene ends.
        var engine = scene.nodes[1].value
        for tenth: Int64 in 0...30 {
            let elapsed = GoDuration.milliseconds(2_000 + 100 * tenth)
            let now = Now(
                wall: ClusterScene.epoch.wall + elapsed, steady: ClusterScene.epoch.steady + elapsed)
            let turn = engine.turn(
                tenth == 0 ? [post, .stop] : [.wake], at: now, durableUpTo: tenth < 30 ? 0 : .max)
            #expect(!turn.effects.contains { if case .hasLeft = $0 { true } else { false } })
        }
    }
}
