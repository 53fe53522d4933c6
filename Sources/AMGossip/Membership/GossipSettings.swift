package import AMBytes

/// The settings of a node: those that Alertmanager sets from its flags, and memberlist's defaults for the
/// others.
/// Source: cluster/cluster.go Create; memberlist config.go DefaultLANConfig.
package struct GossipSettings: Sendable {
    /// The name of this node. It must be unique in the cluster.
    package let name: NodeName
    /// The address at which other nodes reach this one.
    package let advertised: Endpoint
    /// The port that this node listens on. It is also the default for messages without a port.
    package var bindPort: UInt16
    package var form = WireForm()
    /// Metadata about this node, which all members get. It may have up to 512 bytes. Alertmanager has none.
    package var metadata: [UInt8] = []

    /// `--cluster.gossip-interval`. Zero or less disables gossip.
    package var gossipInterval = Nanoseconds.milliseconds(200)
    /// How many nodes get the messages of one round of gossip.
    package var gossipNodes = 3
    /// How long a dead node still gets gossip and stays in the list.
    package var deadNodeRetention = Nanoseconds.seconds(30)
    /// `--cluster.pushpull-interval`. With zero or less, state is exchanged only on a join.
    package var pushPullInterval = Nanoseconds.seconds(60)
    /// `--cluster.tcp-timeout`: for dialling, reading and writing.
    package var streamTimeout = Nanoseconds.seconds(10)
    /// `--cluster.probe-timeout`: how long to wait for a direct response.
    package var probeTimeout = Nanoseconds.milliseconds(500)
    /// `--cluster.probe-interval`. Zero or less disables probes.
    package var probeInterval = Nanoseconds.seconds(1)
    /// How many nodes are asked to probe a node that does not respond.
    package var indirectChecks = 3
    /// Whether a node that does not respond to packets is also pinged on a stream.
    package var pingsOnStreams = true
    /// A suspected node has `suspicionMultiplier` probe intervals to show that it is alive, or more in a
    /// large cluster. While no other node has confirmed the suspicion, it has `suspicionMaximumMultiplier`
    /// times as long.
    package var suspicionMultiplier = 4
    package var suspicionMaximumMultiplier = 6
    /// The health score (see `Awareness`) stays below this.
    package var awarenessCeiling = 8
    /// These decide how many times a membership message and an application message are sent. In a cluster of
    /// n nodes, each is sent at least `multiplier * ceil(log10(n + 1))` times.
    package var membershipMultiplier = 4
    package var userMultiplier = 3
    /// The maximum size of a packet before compression, in bytes.
    package var packetBudget = 1400
    /// Whether this node pings both addresses when a known name is announced for another address. memberlist
    /// does not: it rejects the new address until the known node has left.
    package var checksNames = true
    /// After this time, a dead node's name may be used at another address without a check of the old address.
    /// Zero means never.
    package var deadNodeReclaim = Nanoseconds.zero
    /// Whether this node rejects nodes that it has not learned of through its configured peers, and lists
    /// only itself in a push/pull.
    package var avoidsStrangers = false
    /// How long sending the leave message may take.
    package var leaveTimeout = Nanoseconds.seconds(10)
    /// How often the queue of user messages is pruned to `prunedLength`.
    package var pruneInterval = Nanoseconds.seconds(15 * 60)
    package var prunedLength = 4096

    package init(name: NodeName, advertised: Endpoint) {
        precondition(!name.bytes.isEmpty, "a node has a name")
        self.name = name
        self.advertised = advertised
        bindPort = advertised.port
    }

    /// Adapts the settings to the number of configured peers, as Alertmanager does.
    package mutating func adapt(toPeers count: Int) {
        gossipNodes = max(3, count / 2)
        userMultiplier = gossipNodes
    }

    /// This node's minimum, maximum and current version, first of the protocol and then of the application.
    /// With any other values, peers would reject every push/pull that lists this node.
    static let versions: [UInt8] = [1, 5, 2, 0, 0, 0]
}
