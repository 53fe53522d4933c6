import AMCore
import AMTesting
import AMText
import Testing

struct InboundClusterTests {
    private static let critical = [#"A {summary="critical"}"#]

    private static func network(seed: UInt64 = 1, shares: Bool = true) -> SharingNetwork {
        var network = SharingNetwork(seed: seed)
        for name in ["first", "second", "third"] { network.add(name, change: { $0.sharesAlerts = shares }) }
        network.run(to: 20)
        return network
    }

    @Test(.long, arguments: [true, false], [nil, 990, 1_010] as [Int64?])
    func `a recovery at a node that lacks the alert ends it, unless it is late`(shares: Bool, time: Int64?) {
        var network = Self.network(shares: shares)
        network.nodes[1].group = 1
        network.report("critical", time: 1_000, to: 0)
        network.run(to: 80)
        #expect(network.names(1) == [])
        network.report(nil, time: time, to: 1)
        network.nodes[1].group = 0
        network.run(to: 300)
        #expect(network.names(0) == (time == 990 ? Self.critical : []))
        #expect(network.summaries == (time == 990 ? ["+1 -0"] : ["+1 -0", "+0 -1"]))
        if shares { #expect(network.names(1) == network.names(0)) }
    }

    /// The alert expires while its node is down.
    @Test func `a recovery at a node that shares no alerts ends an unconfirmed alert`() throws {
        var network = SharingNetwork()
        network.add("first")
        network.report("critical", to: 0)
        network.kill(0)
        network.run(to: 3_700)
        network.start(0)
        network.add("second", change: { $0.sharesAlerts = false })
        network.run(to: 3_701)
        func life() throws -> Life {
            let times = try #require(network.nodes[0].disk.alerts.values.first).times
            return network.nodes[0].value.view().life(of: times, at: network.wall(network.seconds))
        }
        #expect(try life() == .unconfirmed)
        network.report(nil, to: 1)
        network.run(to: 3_703)
        #expect(try life() == .resolved)
    }

    @Test func `an alert that is over leaves its place in the reserve of a peer too`() {
        var network = SharingNetwork(settings: .simple())
        for name in ["first", "second"] {
            network.add(
                name, change: { ($0.settleTimeout, $0.peerTimeout) = (.zero, .seconds(1)) },
                options: { ($0.perAlertnameLimit, $0.limits.inbound.reserve) = (1, 1) })
        }
        network.run(to: 2)
        for node in 0..<2 { network.post(["alertname": "A", "severity": "other"], to: node) }
        for (severity, count) in [("critical", 2), (nil, 1), ("warning", 2)] {
            network.report(severity, to: 0)
            network.run(to: network.seconds + 30)
            #expect(network.names(1).count == count, "\(severity ?? "recovery")")
            #expect(network.names(1) == network.names(0))
        }
    }

    @Test(.long) func `records that have given way stay away, although a peer keeps them`() {
        var network = SharingNetwork()
        for (name, limit) in [("first", 10), ("second", 10), ("third", 1_000)] {
            network.add(name, options: { $0.limits.inbound.records = limit })
        }
        network.run(to: 20)
        network.report("critical", to: 0)
        for i in 0..<40 {
            network.report(i.isMultiple(of: 2) ? "critical" : nil, of: "B\(i / 2)", to: 0)
            network.run(to: network.seconds + 5)
        }
        network.run(to: 500)
        let counts = network.nodes.map { node in
            node.disk.logEntries.values.count { $0.key.receiver == "inbound" }
        }
        #expect(counts[0] <= 10 && counts[1] <= 10 && counts[2] == 42)
        network.report(nil, to: 1)
        network.run(to: 520)
        #expect((0..<3).flatMap(network.names) == [])
    }

    @Test(.long, arguments: 1...12 as ClosedRange<UInt64>)
    func `a monitor that flaps between nodes fires in the end`(seed: UInt64) {
        var network = Self.network(seed: seed)
        // Alerts then lag behind the records, which also travel in packets.
        network.brokenStreams = seed.isMultiple(of: 2) ? 500 : 0
        for severity in ["critical", nil, "warning", "critical", nil, "critical"] {
            network.report(severity, to: network.random.below(3))
            network.run(to: network.seconds + network.random.pick([0.001, 0.02, 0.5, 3]))
        }
        network.brokenStreams = 0
        network.run(to: 180)
        #expect((0..<3).map(network.names) == Array(repeating: Self.critical, count: 3))
    }
}

extension SharingNetwork {
    fileprivate mutating func report(
        _ severity: String?, of id: String = "A", time: Int64? = nil, to node: Int
    ) {
        let now = wall(seconds)
        post(AlertBatch(InboundPost(id, severity, time: time, at: now), now: now), to: node)
    }
}
