/// Limits for what this module accepts from peers and what it stores. "AMServer only" marks a limit that
/// memberlist does not have.
/// Source: memberlist net.go, util.go, label.go, state.go; version 0.6 where versions differ.
package enum GossipLimits {
    /// Parts of one compound message.
    package static let compoundParts = 255
    /// Bytes of the cluster label (`--cluster.label`).
    package static let label = 255
    /// Bytes of a node's metadata.
    package static let metadata = 512
    /// Bytes of a node name. AMServer only. With this limit, an alive message fits into a packet even with
    /// the longest cluster label.
    package static let name = 384
    /// Bytes of a node's list of protocol versions. AMServer only; the protocol defines six bytes.
    package static let versions = 32
    /// Bytes of a datagram.
    package static let datagram = 65536
    /// Bytes of all decompressed parts of one packet. AMServer only; real packets have a few thousand.
    package static let unpackedPacket = 1 << 20
    /// Levels of nested compound and compressed messages. AMServer only; real packets have two.
    package static let depth = 8
    /// Bytes of a stream, compressed or not. AMServer only.
    package static let stream = 128 << 20
    /// Bytes of the application state in a push/pull (a full state exchange). memberlist 0.6 accepts 20 MiB,
    /// and memberlist 0.5, which Alertmanager 0.35 uses, accepts any size.
    package static let userState = 100 << 20
    /// Bytes of an application message on a stream.
    package static let userMessage = 20 << 20
    /// Nodes that one push/pull may list.
    package static let listedNodes = 1 << 20
    /// Nodes that this node knows, dead ones included. AMServer only.
    package static let knownNodes = 16384
    /// Incoming push/pulls that wait for a response. Further streams are closed without a response.
    package static let pushPulls = 127
    /// Pings in flight on behalf of other nodes. AMServer only.
    package static let relays = 1024
    /// Concurrent checks of a name that was announced at two addresses, and remembered former addresses of
    /// nodes. AMServer only.
    package static let nameChecks = 64
    package static let formerAddresses = 64
    /// Application messages that wait for gossip. If there are more, those that were already sent most often
    /// are dropped at once. AMServer only; Alertmanager has just the periodic pruning to 4096 messages.
    package static let userQueue = 65536
    /// Node names for which `GossipCounts.aliveMessages` has a counter. AMServer only.
    package static let countedNames = 4096
    /// Streams that this node has opened and that have not ended. AMServer only.
    package static let outgoingStreams = 4096
}
