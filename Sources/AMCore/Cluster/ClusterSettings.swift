package import AMGossip
package import AMText

/// The cluster settings of this node, set by flags. They never change while the process runs.
package struct ClusterSettings: Sendable {
    /// Name, address and timing of the gossip protocol. `Cluster` fills in the metadata (`PeerMetadata`).
    package var gossip: GossipSettings
    /// Whether packets are sent over TLS instead of UDP.
    package var usesTLS = false
    /// The configured peers as given, `HOST:PORT` each.
    package var peers: [String]
    /// How long this node delays a notification for each node with a lower position.
    package var peerTimeout: GoDuration = .seconds(15)
    /// The maximum time to wait for the cluster to settle. Zero means no wait.
    package var settleTimeout: GoDuration = .seconds(60)
    /// How often peers that failed are tried again.
    package var reconnectInterval: GoDuration = .seconds(10)
    /// How long failed peers are tried again.
    package var reconnectTimeout: GoDuration = .hours(6)
    /// Whether alerts are shared with other AMServer nodes.
    package var sharesAlerts = true
    /// A warning about the flags, which the status lists as long as the process runs.
    package var warning: String?

    package init(gossip: GossipSettings, peers: [String] = []) {
        self.gossip = gossip
        self.peers = peers
    }
}
