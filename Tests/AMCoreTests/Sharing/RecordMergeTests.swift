import AMCore
import AMGossip
import AMText
import Testing

/// What a node shows after it has merged the records of its peers with its own posts. The scenes begin at
/// second 10.
@Suite struct RecordMergeTests {
    private typealias Node = NodeWithScriptedPeers
    private typealias Version = NodeWithScriptedPeers.Version

    // MARK: Times

    @Test func `the registers of two peers merge like posts to one node, in whatever order they arrive`() {
        let table: [(older: Version, newer: Version, shown: String)] = [
            // The later of two ends wins, if both fire or both are resolutions.
            (Version("a", at: 1, 0...900), Version("c", at: 2, 1...100), "0...900 x"),
            (Version("a", at: 6, 0...5), Version("c", at: 7, 0...4), "0...5 x"),
            // A resolution counts before an expiry.
            (Version("a", at: 1, 0...5), Version("c", at: 7, 0...4), "0...4 x"),
            // The stamps give the order, even if the first node's clock is ahead.
            (
                Version("a", at: 1, 0...900, updatedAt: 5, isTimeout: true), Version("c", at: 2, 0...100),
                "0...100 x"
            ),
            // An alert that was resolved before the update does not pass on its start.
            (Version("a", at: 5, 0...5), Version("c", at: 6, 4...900), "4...900 x"),
        ]
        var known = Node()
        known.receive(Version("a", at: 0, 0...900))
        for (older, newer, shown) in table {
            for order in [[older, newer], [newer, older]] {
                var node = known
                for version in order { node.receive(version) }
                #expect(node.shown == shown)
            }
        }
    }

    @Test func `a new incident keeps its start when a register of the former one arrives late`() {
        var node = Node()
        node.post(0...900)
        node.post(0...10)
        node.run(to: 12)
        node.post(12...900)
        node.receive(Version("c", at: 5, 0...900))
        #expect(node.shown == "12...900 x")
    }

    /// Only `a` has seen the first incident end. Its next register no longer says so.
    @Test func `a third incident keeps its start while a register of the first one still fires`() {
        var node = Node()
        node.receive(Version("c", at: 1, 0...900, isTimeout: true))
        node.receive(Version("a", at: 5, 5...8)) { $0.records[0].registers[0].followsResolution = true }
        node.post(10...800)
        node.receive(Version("a", at: 10.5, 10...800))
        #expect(node.shown == "10...800 x")
    }

    @Test func `an unsent refresh merges with the records that arrive after it`() {
        let table: [(versions: [Version], shown: String)] = [
            ([Version("a", at: 12, 0...100)], "0...901 x"),
            ([Version("a", at: 12, 0...12), Version("a", at: 13, 13...500)], "13...500 x"),
            // The node had sent this register before a crash, with a clock that was ahead.
            ([Version("b", at: 20, 0...2_000)], "0...2000 x"),
        ]
        var refreshed = Node()
        refreshed.post(0...900)
        refreshed.run(to: 11)
        refreshed.post(0...901)
        refreshed.run(to: 13)
        for (versions, shown) in table {
            var node = refreshed
            for version in versions { node.receive(version, from: "a") }
            #expect(node.shown == shown)
        }
    }

    @Test func `a post wins against a register with a stamp far ahead, and has the time of its own node`() {
        var node = Node()
        node.receive(Version("a", at: 1, 0...900))
        node.receive(Version("a", at: 3_600, 0...900, "y", updatedAt: 14), hasBody: false)
        node.post(0...10)
        #expect(node.shown == "0...10 x")
        #expect(node.suppliedRegisters["b"]?.times.updatedAt == Node.wall(10))
    }

    @Test func `a post wins against whatever a peer got before its last record`() {
        var node = Node()
        node.receive(Version("a", at: 10.5, 0...900), labels: ["alertname": "B"])
        node.post(0...10)
        node.receive(Version("a", at: 10.4, 0...900))
        #expect(node.shown == "0...10 x")
    }

    @Test func `a resolution is kept from its post on, however long ago it says that the alert ended`() {
        var node = Node(
            settings: .simple(wait: 1, interval: 1),
            change: {
                ($0.retention, $0.alertGCInterval) = (.seconds(20), .seconds(2))
                $0.limits.resolvedResendWait = .zero
            })
        let firing = Version("a", at: 1, -200...900)
        node.receive(firing)
        node.post(-200 ... -100)
        node.run(to: 16)
        node.receive(firing)
        #expect(node.shown == "-200...-100 x")
    }

    // MARK: Details

    @Test func `the details that were posted last win, in whatever record a node learns of that post`() {
        let first = Version("a", at: 3, 0...900)
        let scripts: [(inout Node) -> Void] = [
            { $0.receive(first, details: ("last", 8)) },
            {
                $0.receive(first)
                $0.receive(first, details: ("last", 8))
            },
            {
                $0.receive(first, details: ("last", 4))
                $0.receive(first, details: ("last", 8))
            },
            {
                $0.receive(Version("a", at: 3, 0...900, "last"))
                $0.receive(Version("a", at: 3, 0...900, "last"), details: ("last", 8))
            },
            {
                $0.receive(Version("a", at: 3, 0...900, "last"))
                $0.receive(Version("a", at: 8, 0...900, "last"), hasBody: false)
            },
        ]
        let empty = Node()
        for (number, script) in scripts.enumerated() {
            var node = empty
            script(&node)
            node.receive(Version("c", at: 2, 0...900), details: ("between", 7))
            #expect(node.shown == "0...900 last", "script \(number)")
        }
    }

    @Test func `a refresh with other details does not renew those that the node has`() {
        var node = Node()
        node.receive(Version("a", at: 3, 0...900))
        node.receive(Version("a", at: 8, 0...900, "unsent"), hasBody: false)
        node.receive(Version("c", at: 7, 0...900, "newer"))
        #expect(node.shown == "0...900 newer")
    }

    // MARK: Comparisons

    @Test func `a comparison shows a missed refresh, and leaves out a resolved alert`() {
        var node = Node()
        node.receive(Version("a", at: 1, 0...900))
        let before = node.marks
        node.receive(Version("a", at: 2, 0...901), hasBody: false)
        let after = node.marks
        node.receive(Version("a", at: 3, 0...3), hasBody: false)
        #expect(before.count == 1 && after.count == 1 && before != after)
        #expect(node.marks.isEmpty)
    }

    @Test func `a comparison shows outdated details only until the node gets a post of its own`() {
        var (current, outdated) = (Node(), Node())
        current.receive(Version("a", at: 8, 0...900, "new"))
        outdated.receive(Version("a", at: 3, 0...900))
        outdated.receive(Version("a", at: 8, 0...900, "new"), hasBody: false)
        #expect(outdated.marks != current.marks)
        outdated.post(0...900, "new")
        #expect(outdated.marks == current.marks && outdated.marks.count == 1)
    }

    @Test func `names that no register uses make room for new nodes`() {
        var node = Node()
        node.receive(Version("former", at: 1, 0...900), from: "a") {
            $0.names += (0..<1_022).map { NodeName("gone-\($0)") }
        }
        node.receive(Version("c", at: 2, 0...901))
        #expect(node.suppliedRegisters.keys.sorted() == ["c", "former"])
    }

    // MARK: Withheld copies

    /// The copy was posted at second 2, and expired at second 5 while its node was down.
    @Test func `a withheld copy takes a peer's record, unless that may be about an earlier incident`() {
        let table: [(version: Version, isInGrace: Bool, shown: String)] = [
            (Version("a", at: 1, 0...900), false, "0...900 x"),
            (Version("a", at: 1, 0...1), false, "0...5 x"),
            (Version("a", at: 1, 0...6), false, "0...5 x"), (Version("a", at: 1, 0...6), true, "0...6 x"),
        ]
        let restarted = Node.restarted(withAlertUntil: 5) { $0.resolveGrace = .seconds(400) }
        for (version, isInGrace, shown) in table {
            var node = restarted
            node.receive(version) { if isInGrace { $0.graceChunk = PeerMessage.GraceChunk(start: 0) } }
            #expect(node.shown == shown)
            #expect(node.suppliedRegisters.isEmpty == (shown == "0...5 x"))
        }
    }

    @Test func `a post confirms a withheld copy, and is sent`() {
        var node = Node.restarted(withAlertUntil: 5)
        node.post(0...900)
        #expect(node.records.map(\.at) == [10] && node.suppliedRegisters.count == 1)
    }

    @Test func `a node whose clock is ahead still asks for the alerts that it withholds`() {
        var node = Node.restarted(withAlertUntil: 5)
        node.peerSkew = -4
        node.receive(from: "a")
        #expect(node.marks.count == 1)
    }

    // MARK: Admission

    @Test func `an unknown alert that is over is taken only in its resolve grace`() {
        let table: [(version: Version, isInGrace: Bool, shown: String)] = [
            (Version("a", at: 1, 0...5), true, "0...5 x"), (Version("a", at: 1, 0...5), false, "none"),
            (Version("a", at: 5, 0...5), true, "none"),
        ]
        let empty = Node(change: { $0.resolveGrace = .seconds(400) })
        for (version, isInGrace, shown) in table {
            var node = empty
            node.receive(version) { if isInGrace { $0.graceChunk = PeerMessage.GraceChunk(start: 0) } }
            #expect(node.shown == shown)
        }
    }

    @Test func `a message with the node's own name is ignored`() {
        var node = Node()
        node.receive(Version("b", at: 1, 0...900))
        #expect(node.shown == "none")
    }

    @Test func `a peer's alert counts against the limit of its name, unless an inbound webhook sent it`() {
        var node = Node(change: { $0.perAlertnameLimit = 1 })
        let all: [LabelSet] = [
            ["alertname": "A", "not classic": "1"], ["alertname": "A"],
            ["alertname": "A", "severity": "critical"],
        ]
        node.receive(key: ClusterCodec.logKey, Self.logEntries(afterReports: [(1, "critical")]))
        for labels in all { node.receive(Version("a", at: 1, 0...900), labels: labels) }
        #expect(all.map { node.alert($0) != nil } == [true, false, true])
    }

    @Test func `at the limit on all alerts, a peer's alert ends a resolve grace for good`() throws {
        var node = Node(change: { ($0.totalAlertLimit, $0.resolveGrace) = (1, .seconds(400)) })
        var expiring = Version("a", at: 1, 0...11)
        expiring.times.isFromRuleEvaluator = true
        let other: LabelSet = ["alertname": "A", "i": "2"]
        node.receive(expiring)
        node.run(to: 12)
        node.receive(Version("a", at: 12, 12...900), labels: other)
        node.receive(expiring) { $0.graceChunk = PeerMessage.GraceChunk(start: 0) }
        let times = try #require(node.alert()?.times)
        #expect(node.alert(other) != nil)
        #expect(node.engine.view().life(of: times, at: node.now.wall) == .resolved)
    }

    // MARK: Inbound webhooks

    /// A peer got the recovery at second 12, and this node learns of it at 15.
    @Test func `a recovery that a peer reports counts from when the peer got it`() {
        let labels: LabelSet = ["alertname": "A", "severity": "critical"]
        var recovered = Node()
        recovered.post(AlertBatch(InboundPost("A", "critical", at: Node.wall(10)), now: Node.wall(10)))
        recovered.run(to: 15)
        recovered.receive(
            key: ClusterCodec.logKey, Self.logEntries(afterReports: [(9, "critical"), (12, nil)]))
        recovered.run(to: 16)
        var (earlier, later) = (recovered, recovered)
        earlier.receive(Version("c", at: 11, 10...900), labels: labels)
        later.receive(Version("c", at: 13, 13...900, "again"), labels: labels)
        #expect(earlier.alert(labels)?.times.endsAt == Node.wall(12))
        #expect(later.alert(labels)?.times.endsAt == Node.wall(900))
        #expect(later.alert(labels)?.annotationsAndURL.annotations["v"] == "again")
    }

    /// The encoded log of a node to which an inbound webhook has reported these severities.
    private static func logEntries(afterReports reports: [(at: Double, severity: String?)]) -> [UInt8] {
        var scene = ClusterScene(.simple(wait: 600))
        scene.add(peers: []) { $0.cluster = nil }
        for (second, severity) in reports {
            scene.run(to: second)
            let now = scene.wall(second)
            scene.turn(
                0, [.alerts(AlertBatch(InboundPost("A", severity, at: now), now: now), scene.request())])
        }
        return ClusterCodec.encode(scene.nodes[0].disk.logEntries.values)
    }
}
