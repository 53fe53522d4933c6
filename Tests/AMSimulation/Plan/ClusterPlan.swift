package import AMCore
package import AMText

/// The nodes of a run and how they are configured.
package struct ClusterPlan: Sendable, Equatable {
    /// The values of `--cluster.peer`.
    package enum PeerStyle: Sendable, Equatable {
        /// The addresses of all nodes.
        case addresses
        /// The address of the first node.
        case first
        /// One name for all nodes.
        case service
        /// A name for each node.
        case hosts
    }
    /// How senders reach the nodes.
    package enum SenderRoute: Sendable, Equatable {
        /// Each post goes to every node, as from Prometheus.
        case everyNode
        /// Each post goes to one node, as through a load balancer.
        case anyNode
        /// The first sender never reaches the first node.
        case gapped
    }

    /// The number of nodes. A single node runs without a cluster.
    package var nodes = 1
    package var label = "ours"
    package var peers = PeerStyle.addresses
    package var senderRoute = SenderRoute.everyNode
    /// The number of nodes in another cluster, and its label.
    package var strangers = 0
    package var strangersLabel = "theirs"
    package var sharesAlerts = true
    /// This and the following intervals are in seconds.
    package var peerTimeout = 15.0
    package var settleTimeout = 60.0
    package var gossipInterval = 0.2
    package var probeInterval = 1.0
    package var pushPullInterval = 60.0
    /// How long expired silences are kept.
    package var retention = GoDuration.hours(24)
    package var resolveGrace = EngineOptions.defaultResolveGrace

    package init() {}

    package init(nodes: Int) { self.nodes = nodes }

    /// A random plan. Two of three runs have one node. Settings that only make the simulation slower, such as
    /// short intervals, are rarer than in practice.
    package init(using random: inout SeededRandom) {
        guard random.fraction() < 0.33 else { return }
        nodes = 2 + Int(random.next() % 4)
        label = random.fraction() < 0.5 ? "" : "ours"
        peers = [.addresses, .service, .hosts][Int(random.next() % 3)]
        senderRoute = [.everyNode, .everyNode, .anyNode, .gapped][Int(random.next() % 4)]
        sharesAlerts = random.fraction() < 0.7
        if !sharesAlerts, senderRoute == .anyNode { senderRoute = .everyNode }
        probeInterval = [2.0, 5, 10][Int(random.next() % 3)]
        gossipInterval = random.fraction() < 0.7 ? 0.2 : 1
        pushPullInterval = random.fraction() < 0.7 ? 60 : 20
        settleTimeout = random.fraction() < 0.8 ? 60 : 0
        strangers = random.fraction() < 0.3 ? 1 : 0
    }
}
