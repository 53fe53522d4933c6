package import AMBytes
package import AMGossip
package import AMText

/// The cluster as readers see it.
package struct ClusterView: Sendable {
    /// A live node, this node included.
    package struct Peer: Sendable, Hashable {
        package var name: String
        package var endpoint: Endpoint
        /// Whether it is an AMServer node.
        package var isAMServer: Bool
    }
    /// A node that the cluster lacks, as `LostPeers` defines it.
    package struct LostPeer: Sendable, Hashable {
        package var endpoint: Endpoint
        /// When it last answered, or else when it first failed to.
        package var since: Timestamp
    }
    /// The name of this node.
    package var name: String
    /// Whether the cluster has settled: after startup, the node waits until the number of nodes is stable, or
    /// until a timeout. Once true, it stays true.
    package var isReady: Bool
    /// Sorted by the bytes of their names.
    package var peers: [Peer]
    /// How many nodes notify before this one.
    package var position: Int
    /// 0 is healthy; higher values mean that the node misses deadlines.
    /// Source: memberlist awareness.
    package var healthScore: Int
    /// Peers that failed and are tried again.
    package var failedPeers: Int
    package var queuedUpdates: Int
    /// The counters of the memberlist protocol.
    package var gossip: GossipCounts
    /// The counters of what is built on that protocol, such as the exchange of silences and log entries.
    package var counters: ClusterCounters
    /// Warnings for operators.
    /// Whole sentences, sorted.
    package var warnings: [String]
    /// The oldest first.
    package var lostPeers: [LostPeer] = []
}

/// Counters of the cluster, except those of the memberlist protocol (`GossipCounts`).
package struct ClusterCounters: Sendable {
    /// Counters of messages that are too long for a packet. `sent` counts a message once for each node.
    /// `seconds` is the time needed to send a message to all nodes.
    package struct Oversized: Sendable {
        package var sent: UInt64 = 0
        package var failed: UInt64 = 0
        package var seconds = Histogram(bounds: Histogram.defaultBounds, isNative: true)

        package init() {}
    }
    /// Silences too long for a packet.
    package var oversizedSilences = Oversized()
    /// Entries of the notification log too long for a packet.
    package var oversizedEntries = Oversized()
    /// Successful attempts to reconnect to failed peers.
    package var reconnections: UInt64 = 0
    package var failedReconnections: UInt64 = 0
    /// Successful joins of peers that were found by repeating the DNS lookup of the configured peer names.
    package var refreshJoins: UInt64 = 0
    package var failedRefreshJoins: UInt64 = 0
    /// Received silences that were forwarded.
    package var silencesPropagated: UInt64 = 0
    /// Received entries of the notification log that were forwarded.
    package var entriesPropagated: UInt64 = 0
    /// Round-trip times of direct pings by peer, in seconds.
    package var pings: [NodeName: Histogram] = [:]
    /// Messages about shared alerts that were sent to other AMServer nodes.
    package var sharedSent = Volume()
    /// Messages about shared alerts that were received from other AMServer nodes.
    package var sharedReceived = Volume()

    /// Counts messages, the alerts in them, and their bytes.
    package struct Volume: Sendable {
        package var messages: UInt64 = 0
        package var alerts: UInt64 = 0
        package var bytes: UInt64 = 0

        package init() {}
    }

    package init() {}
}
