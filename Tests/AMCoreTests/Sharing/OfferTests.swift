import AMCore
import AMGossip
import AMTesting
import AMText
import Testing

/// How new annotations spread between nodes.
@Suite struct OfferTests {
    /// So long that the counters of bytes show whether it was sent.
    private static let padding = String(repeating: "x", count: 100_000)

    @Test(.long, arguments: [["a", "a", "a"], ["a", "b", "a"]])
    func `nodes that two senders reach agree on the last post, and exchange annotations only if they differ`(
        first: [String]
    ) {
        var network = AlertSharingTests.threeNodes()
        var before: UInt64 = 0
        var held: Set<[String]> = []
        for round in 0..<8 {
            let at = 20 + 60 * Double(round)
            for (step, senders) in [first, first.map { $0 == "a" ? "b" : "a" }].enumerated() {
                for node in 0..<3 {
                    network.run(to: at + Double(step) + 0.3 * Double(node))
                    network.post(value: "\(senders[node])\(round)", to: node, padding: Self.padding)
                }
            }
            network.run(to: at + 59)
            if round == 0 { before = network.sharedBytes }
            held.insert(network.values.map { String($0.prefix(1)) })
        }
        // Annotations that one peer asks for go to both; two nodes have them to offer.
        let annotations = first.contains("b") ? 7 * 2 * 2 * UInt64(Self.padding.count) : 0
        #expect(held == [["b", "b", "b"]])
        #expect(network.sharedBytes - before < network.digestBytes(seconds: 7 * 60) + 50_000 + annotations)
        #expect(network.summaries == ["+1 -0"])
    }

    @Test func `a post that repeats what its node holds is offered`() {
        var network = AlertSharingTests.threeNodes()
        network.post(value: "first", to: 0, until: 9000)
        for (second, values) in [["a", "b"], ["b", "a"]].enumerated() {
            network.run(to: 40 + Double(second))
            for node in 0..<2 { network.post(value: values[node], to: node, until: 9000) }
        }
        network.run(to: 60)
        network.post(value: "b", to: 0, until: 9000)
        network.run(to: 67)
        #expect(network.values == ["b", "b", "b"])
    }

    @Test(.long, arguments: [1, 2, 3] as [UInt64])
    func `the newest annotations reach all nodes within seven seconds, however posts are spread`(seed: UInt64)
    {
        var network = AlertSharingTests.threeNodes(seed: seed)
        var faults: [String] = []
        var value = ""
        for _ in 0..<25 {
            // Few values, so that they recur. The updates of a burst never reach one node twice.
            let bursts = [[[0, 1, 2]], [[0]], [[1]], [[2]], [[0, 1]], [[2], [0]], [[1], [2], [0]]]
            for nodes in bursts[network.random.below(bursts.count)] {
                network.run(to: network.seconds + 0.05 + Double(network.random.below(30)) / 10)
                value = "\(network.random.below(3))"
                for node in nodes { network.post(value: value, to: node) }
            }
            network.run(to: network.seconds + 7)
            if network.values != [value, value, value] {
                faults.append("\(network.seconds): \(network.values), not \(value)")
            }
            network.run(to: network.seconds + 4)
        }
        #expect(faults == [])
        #expect(network.summaries == ["+1 -0"])
    }

    @Test func `annotations that change all the time still spread`() {
        var network = AlertSharingTests.threeNodes()
        var longest = 0
        for second in 20..<80 {
            network.run(to: Double(second))
            network.post(value: "\(second)", to: 2)
            if second > 20 { longest = max(longest, second - (Int(network.values[0]) ?? 0)) }
        }
        #expect(longest <= 7)
    }

    @Test func `a post that repeats what its node holds replaces what another node got in between`() {
        var network = AlertSharingTests.threeNodes()
        network.post(value: "a", to: 0, until: 9000)
        network.run(to: 40)
        network.post(value: "b", to: 1, until: 9000)
        network.run(to: 41)
        network.post(value: "a", to: 0, until: 9000)
        network.run(to: 48)
        #expect(network.values == ["a", "a", "a"])
    }

    /// The values that the first node gets, one a second, and when the second node gets the first one again.
    @Test(
        arguments: [(["a", "b"], 9.0), (["a", "b"], 3.5), (["a", "b", "b", "b"], 4)] as [([String], Double)])
    func `a value that returns at another node is not taken for that of a second sender`(
        values: [String], returnsAt: Double
    ) {
        var network = AlertSharingTests.threeNodes()
        network.post(value: "first", to: 0, until: 9000)
        for (second, value) in values.enumerated() {
            network.run(to: 40 + Double(second))
            network.post(value: value, to: 0, until: 9000)
        }
        network.run(to: 40 + returnsAt)
        network.post(value: "a", to: 1, until: 9000)
        network.run(to: 47 + returnsAt)
        #expect(network.values == ["a", "a", "a"])
    }

    @Test func `an alert that ends takes its annotations along at once`() {
        var network = AlertSharingTests.threeNodes()
        network.post(value: "first", to: 2)
        network.run(to: 79)
        network.post(value: "last", to: 2, until: 79)
        network.run(to: 79.5)
        #expect(network.values == ["last", "last", "last"])
    }

    @Test(.long, arguments: [0, 300, 1000])
    func `offers, replies and annotations that are lost are made up for`(lost: Int) {
        var network = AlertSharingTests.threeNodes(seed: 7)
        let names = (0..<12).map { "A\($0)" }
        for name in names { network.post(name, to: 1, from: 20, until: 9000, annotations: ["value": "old"]) }
        network.run(to: 30)
        network.brokenStreams = lost
        for (number, name) in names.enumerated() {
            network.run(to: 30 + 2 * Double(number))
            network.post(name, to: number % 3, from: 20, until: 9000, annotations: ["value": "new"])
        }
        network.run(to: 62)
        network.brokenStreams = 0
        network.run(to: 120)
        let expected = names.map { "\($0) {value=\"new\"}" }.sorted()
        #expect((0..<3).map { network.names($0) } == [expected, expected, expected])
    }

    @Test(.long) func `a new node gets annotations that were never sent, and then nothing more`() {
        var network = AlertSharingTests.threeNodes()
        network.post(value: "first", to: 0, until: 9000)
        network.run(to: 40)
        for senders in [["a", "b", "a"], ["b", "a", "b"]] {
            for node in 0..<3 { network.post(value: senders[node], to: node, until: 9000) }
            network.run(to: network.seconds + 1)
        }
        network.run(to: 60)
        network.add("delta")
        network.run(to: 100)
        let before = network.sharedAlerts
        network.run(to: 200)
        #expect(Set(network.values).isSubset(of: ["a", "b"]), "\(network.values)")
        #expect(network.sharedAlerts == before)
    }

    @Test func `a node that is replaced sends no annotations that its peers have`() {
        var network = AlertSharingTests.threeNodes()
        for value in ["first", "second"] {
            for node in 0..<3 { network.post(value: value, to: node, until: 9000) }
            network.run(to: network.seconds + 15)
        }
        network.add("delta")
        network.run(to: network.seconds + 2)
        network.keepsMessages = true
        network.stop(2)
        let records = network.messages.flatMap { (try? PeerMessage(parsing: $0.data).records) ?? [] }
        #expect(!network.messages.isEmpty && records.allSatisfy { $0.body == nil })
        #expect(Set(network.values) == ["second"])
    }

    @Test func `alerts of a node that was alone reach its first peer, also after a restart`() {
        var network = SharingNetwork()
        network.add("alpha")
        network.post("restored", to: 0, from: 0, until: 9000, annotations: ["value": "a"])
        network.post("posted", to: 0, from: 0, until: 9000, annotations: ["value": "a"])
        network.run(to: 10)
        network.kill(0)
        network.start(0)
        network.run(to: 15)
        network.post("posted", to: 0, from: 0, until: 9100, annotations: ["value": "b"])
        network.add("bravo")
        network.run(to: 30)
        #expect(
            network.listed(1) == ["posted 0.0 9100.0 {value=\"b\"}", "restored 0.0 9000.0 {value=\"a\"}"])
    }

    @Test func `a node that leaves sends what it has not offered yet`() {
        var network = AlertSharingTests.threeNodes()
        network.post(value: "old", to: 2, until: 9000)
        network.run(to: 40)
        network.post(value: "new", to: 2, until: 9000)
        network.stop(2)
        #expect(network.values == ["new", "new", "new"])
    }

    @Test func `only empty digests are compressed`() {
        var network = SharingNetwork()
        network.keepsMessages = true
        for name in ["alpha", "bravo", "charlie"] {
            network.add(name) { $0.gossip.form.isCompressing = true }
        }
        network.run(to: 60)
        #expect(Set(network.messages.filter { $0.data.count < 8000 }.map(\.isCompressed)) == [false])
        #expect(Set(network.messages.filter { $0.data.count > 8000 }.map(\.isCompressed)) == [true])
    }
}

extension SharingNetwork {
    /// Posts the alert `A` with a value. By default it ends after four minutes.
    fileprivate mutating func post(
        value: String, to node: Int, until end: Double? = nil, padding: String = ""
    ) {
        post(
            "A", to: node, from: 20, until: end ?? seconds + 240,
            annotations: ["value": value, "text": padding])
    }

    /// The value that each node holds of its first alert.
    fileprivate var values: [String] {
        nodes.map { node in
            let alerts = node.value.view().alerts
            return (alerts.count > 0 ? alerts[0]?.annotationsAndURL.annotations["value"] : nil) ?? "none"
        }
    }

    private var sentCounters: [ClusterCounters.Volume] {
        nodes.compactMap { $0.value.view().cluster?.counters.sharedSent }
    }

    fileprivate var sharedBytes: UInt64 { sentCounters.reduce(0) { $0 + $1.bytes } }
    fileprivate var sharedAlerts: UInt64 { sentCounters.reduce(0) { $0 + $1.alerts } }

    /// The bytes that the digests of all nodes use in the given time.
    fileprivate func digestBytes(seconds: Int) -> UInt64 {
        UInt64(nodes.count * (seconds / 10 + 1) * 8 * PeerMessage.buckets)
    }
}
