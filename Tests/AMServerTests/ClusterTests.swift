import AMCore
import AMMessages
import AMNet
import AMSystem
import AMTesting
import AMText
import Glibc
import Testing

@testable import AMServer

/// Clusters of servers on the loopback interface.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct ClusterTests {
    /// Failure detection takes longer than a test, so a busy node is never suspected, and only a leave removes one.
    private static let quick = [
        "--cluster.gossip-interval=20ms", "--cluster.settle-timeout=0s", "--cluster.probe-interval=10m",
        "--cluster.probe-timeout=5m", "--cluster.reconnect-interval=200ms",
    ]
    private static let plain = "route: {receiver: a}\nreceivers: [{name: a}]"

    /// A node with a name; its peers are given by their addresses.
    private static func node(
        _ name: String, _ configuration: String = plain, peers: [String] = [], flags: [String] = [],
        in directory: TestDirectory = TestDirectory()
    ) throws -> TestNode {
        try TestNode(
            configuration,
            ["--cluster.listen-address=127.0.0.1:0", "--cluster.peer-name=\(name)"] + quick
                + peers.map { "--cluster.peer=\($0)" } + flags, in: directory)
    }

    /// The part of the status about the cluster.
    private static func cluster(_ node: TestNode) async throws -> JSONValue {
        let text = try await node.get("/api/v2/status").text
        return try JSONValue(parsing: Array(text.utf8))["cluster"] ?? .null
    }

    private static func names(_ node: TestNode) async throws -> [String] {
        try await cluster(node)["peers"]?.array?.map { $0["name"]?.string ?? "" } ?? []
    }

    /// The address of a node's first peer, which is the node itself while it is alone.
    private static func address(_ node: TestNode) async throws -> String {
        try await cluster(node)["peers"]?[0]?["address"]?.string ?? ""
    }

    private static func until(
        sourceLocation: SourceLocation = #_sourceLocation, _ holds: () async throws -> Bool
    ) async throws {
        try await pollWhile(sourceLocation: sourceLocation) { try await !holds() }
    }

    /// A node may hear of its peer by gossip before its own join has ended, and is not ready until then.
    private static func untilJoined(_ nodes: TestNode...) async throws {
        for node in nodes {
            try await until { try await names(node) == ["alpha", "bravo"] }
            try await until { try await cluster(node)["status"]?.string == "ready" }
        }
    }

    @Test func `members join, exchange silences, and leave at a stop`() async throws {
        let first = try Self.node("alpha")
        let address = try await Self.address(first)
        let second = try Self.node("bravo", peers: [address])
        try await Self.untilJoined(first, second)
        let status = try await Self.cluster(second)
        _ = try await first.silence("X", comment: "from alpha")
        try await Self.until { try await second.get("/api/v2/silences").text.contains("from alpha") }
        // Too long for a packet.
        _ = try await second.silence("Y", comment: String(repeating: "long", count: 500))
        try await Self.until { try await first.get("/api/v2/silences").text.contains("longlong") }
        let numbers = [
            try await first.metric("alertmanager_cluster_members"),
            try await first.metric("alertmanager_cluster_enabled"),
            try await first.metric("alertmanager_peer_position"),
            try await second.metric("alertmanager_peer_position"),
            try await second.metric("alertmanager_cluster_peers_joined_total"),
            try await second.metric("alertmanager_cluster_failed_peers"),
        ]
        second.server.stop()
        try await Self.until { try await Self.names(first) == ["alpha"] }
        let left = try await first.metric("alertmanager_cluster_peers_left_total")
        first.server.stop()
        #expect(status["name"]?.string == "bravo")
        #expect(status["status"]?.string == "ready")
        #expect(status["peers"]?[0]?["address"]?.string == address)
        #expect(numbers == [2, 1, 0, 1, 2, 0])
        #expect(left == 1)
    }

    /// The second node either gets the alert first and must wait, or gets it last and must find the log entry.
    @Test(arguments: [true, false])
    func `an alert that all members receive is notified once`(secondIsEarly: Bool) async throws {
        let receiver = try TestReceiver()
        let file = TestNode.configuration(receiver)
        let flags =
            secondIsEarly
            ? ["--cluster.peer-timeout=1h"] : ["--cluster.peer-timeout=100ms", "--no-cluster.share-alerts"]
        let first = try Self.node("alpha", file, flags: flags)
        let address = try await Self.address(first)
        let second = try Self.node("bravo", file, peers: [address], flags: flags)
        try await Self.untilJoined(first, second)
        let start = #","startsAt":"\#(SystemClock.wall().apiText())""#
        if secondIsEarly { _ = try await second.post("Up", start) }
        _ = try await first.post("Up", start)
        let notification = await receiver.next()
        try await Self.until { try await second.metric("amserver_notification_log_entries") == 1 }
        if !secondIsEarly {
            _ = try await second.post("Up", start)
            try await Self.until { try await (second.metric("alertmanager_nflog_queries_total") ?? 0) > 0 }
        }
        let name = "alertmanager_notifications_total{integration=\"webhook\"}"
        let counts = [try await first.metric(name), try await second.metric(name)]
        second.server.stop()
        first.server.stop()
        #expect(notification?.target == "/hook" && counts == [1, 0], "\(counts)")
    }

    private static func rotation(_ receiver: TestReceiver) -> String {
        """
        route: {receiver: db, group_by: [alertname], group_wait: 1ms, group_interval: 1s}
        receivers:
        - {name: db, on_call: [{receivers: [db-1]}]}
        - {name: db-1, webhook_configs: [{url: 'http://\(receiver.address)/', send_resolved: false}]}
        """
    }

    @Test func `three nodes make one page of a repeated request, and all of them follow it`() async throws {
        let receiver = try TestReceiver()
        let file = Self.rotation(receiver)
        let first = try Self.node("alpha", file)
        let peers = [try await Self.address(first)]
        let nodes = [
            first, try Self.node("bravo", file, peers: peers), try Self.node("charlie", file, peers: peers),
        ]
        defer { for node in nodes { node.server.stop() } }
        let pages = "/api/amserver/v1/pages"
        for node in nodes {
            try await Self.until { try await Self.names(node).count == 3 }
            try await Self.until {
                try await node.get(pages + "/preview?receiver=db").text.contains(#""onlyThisNode":false"#)
            }
        }
        @Sendable func page(_ requestID: String, at node: TestNode) async throws -> JSONValue {
            let body =
                #"{"requestID":"\#(requestID)","receiver":"db","summary":"Page \#(requestID)","createdBy":"support"}"#
            return try JSONValue(parsing: Array(try await node.send("POST", pages, body).text.utf8))
        }
        func allShow(_ state: String, of id: String) async throws {
            for node in nodes {
                try await Self.until {
                    try await node.get("\(pages)/\(id)").text.contains(#""state":"\#(state)""#)
                }
            }
        }
        async let (one, two) = (page("1", at: nodes[1]), page("1", at: nodes[2]))
        let ids = try await [one, two].map { $0["id"]?.string ?? "" }
        #expect(ids[0] == ids[1])
        try await allShow("delivered", of: ids[0])
        let matchers = #"[{"name":"alertname","value":"ManualPage","isRegex":false}]"#
        _ = try await nodes[2].send(
            "POST", "/api/v2/silences",
            #"{"matchers":\#(matchers),"startsAt":"2020-01-01T00:00:00Z","endsAt":"2099-01-01T00:00:00Z","#
                + #""createdBy":"db-1","comment":"","annotations":{"amserver_ack":"true"}}"#)
        try await allShow("acknowledged", of: ids[0])
        try await allShow("delivered", of: try await page("2", at: nodes[2])["id"]?.string ?? "")
        _ = try await nodes[0].send("DELETE", "\(pages)/\(ids[0])?createdBy=support")
        try await allShow("resolved", of: ids[0])
        for node in nodes { #expect(try await page("1", at: node)["state"]?.string == "resolved") }
        // Count requests: the flush of a resolved group counts as a notification even if nothing is sent.
        var requests = 0.0
        for node in nodes {
            requests +=
                try await node.metric(#"alertmanager_notification_requests_total{integration="webhook"}"#)
                ?? 0
        }
        #expect(requests == 2)
    }

    @Test func `a node that shares no alerts says that only it would hold a page`() async throws {
        let node = try Self.node(
            "alpha", Self.rotation(try TestReceiver()), flags: ["--no-cluster.share-alerts"])
        defer { node.server.stop() }
        #expect(
            try await node.get("/api/amserver/v1/pages/preview?receiver=db").text.contains(
                #""onlyThisNode":true"#))
    }

    @Test func `a node that returns without state gets it from its peers, under its old name`()
        async throws
    {
        let first = try Self.node("alpha")
        let address = try await Self.address(first)
        let second = try Self.node("bravo", peers: [address])
        try await Self.untilJoined(first, second)
        let peerAddress = try await Self.cluster(second)["peers"]?[1]?["address"]?.string ?? ""
        second.server.stop()
        _ = try await first.silence("X", comment: "meanwhile")
        let third = try TestNode(
            Self.plain,
            [
                "--cluster.listen-address=\(peerAddress)", "--cluster.peer-name=bravo",
                "--cluster.peer=\(address)",
            ]
                + Self.quick)
        try await Self.until { try await third.get("/api/v2/silences").text.contains("meanwhile") }
        try await Self.until { try await Self.names(first) == ["alpha", "bravo"] }
        let names = try await Self.names(third)
        third.server.stop()
        first.server.stop()
        #expect(names == ["alpha", "bravo"])
    }

    @Test func `nodes with another label do not become members`() async throws {
        let first = try Self.node("alpha", flags: ["--cluster.label=blue"])
        let address = try await Self.address(first)
        let other = try Self.node("other", peers: [address], flags: ["--cluster.label=green"])
        let second = try Self.node("bravo", peers: [address], flags: ["--cluster.label=blue"])
        try await Self.until { try await Self.names(first) == ["alpha", "bravo"] }
        try await Self.until {
            try await (other.metric("alertmanager_cluster_reconnections_failed_total") ?? 0) > 0
        }
        let names = [try await Self.names(first), try await Self.names(other)]
        let failed = try await other.metric("alertmanager_cluster_failed_peers")
        for node in [other, second, first] { node.server.stop() }
        let warnings = other.log.messages.filter { $0.hasPrefix("WARN") }
        #expect(
            names == [["alpha", "bravo"], ["other"]] && failed == 1
                && warnings.contains { $0.contains("unable to join gossip mesh") }, "\(names) \(warnings)")
    }

    @Test func `a node without a name gets one that sorts by its start time`() async throws {
        let node = try TestNode(Self.plain, ["--cluster.listen-address=127.0.0.1:0"])
        let name = try await Self.cluster(node)["name"]?.string ?? ""
        let info = try await node.metric("alertmanager_cluster_peer_info{peer=\"\(name)\"}")
        node.server.stop()
        var random = SystemRandomNumberGenerator()
        let early = ULID.make(at: Timestamp(seconds: 1_700_000_000), using: &random)
        let known = ULID.make(at: Timestamp(seconds: 1_469_918_176, nanoseconds: 385_000_000), using: &random)
        #expect(name.utf8.count == 26)
        #expect(early < name)
        #expect(known.hasPrefix("01ARYZ6S41"))
        #expect(info == 1)
        #expect(!node.log.messages.contains { $0.contains("unable to join") })
    }
}
