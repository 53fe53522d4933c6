/// Limits for what this module accepts from peers and what it stores. Those marked AMServer do not exist in
/// memberlist.
/// Source: memberlist net.go, util.go, label.go, state.go; version 0.6 where versions differ.
package enum GossipLimits {
    /// Parts of one compound message.
    package static let compoundParts = 255
    /// Bytes of a label.
    package static let label = 255
    /// Bytes of a node's metadata.
    package static let metadata = 512
    /// Bytes of a node name. AMServer: with this limit, an alive message fits into a packet even with the
    /// longest label.
    package static let name = 384
    /// Bytes of a version list. AMServer: the protocol defines only six.
    package static let versions = 32
    /// Bytes of a datagram.
    package static let datagram = 65536
    /// Bytes of all decompressed parts of one packet. AMServer: real packets have a few thousand.
    package static let unpackedPacket = 1 << 20
    /// Nested compound and compressed messages. AMServer: real packets have two levels.
    package static let depth = 8
    /// Bytes of a stream, compressed or not. AMServer.
    package static let stream = 128 << 20
    /// Bytes of the application state in a push/pull. AMServer: memberlist 0.6 accepts 20 MiB, and 0.5, to
    /// which Alertmanager 0.35 has returned, accepts any size.
    package static let userState = 100 << 20
    /// Bytes of an application message on a stream.
    package static let userMessage = 20 << 20
    /// Nodes that one push/pull may list.
    package static let listedNodes = 1 << 20
    /// Nodes that this node knows, dead ones included. AMServer.
    package static let knownNodes = 16384
    /// Incoming push/pulls that wait for a response. Further streams are closed without a response.
    package static let pushPulls = 127
    /// Pings in flight on behalf of other nodes. AMServer.
    package static let relays = 1024
    /// Concurrent name checks, and remembered former addresses of nodes. AMServer.
    package static let nameChecks = 64
    package static let formerAddresses = 64
    /// User messages that wait for gossip. If there are more, those sent most often are dropped at once.
    /// AMServer: regular pruning leaves 4096.
    package static let userQueue = 65536
    /// Names for which alive messages are counted. AMServer.
    package static let countedNames = 4096
    /// Streams that this node has opened and that have not ended. AMServer.
    package static let outgoingStreams = 4096
}
