package import AMBytes

/// A stream between two nodes. It carries one message, and at most one response.
package enum StreamID: Hashable, Sendable {
    /// A stream that another node opened. The code that accepts connections chooses the number.
    case accepted(UInt64)
    /// A stream that this node opened. `Membership` chooses the number.
    case dialled(UInt64)
}

/// How a stream ended without a message for this node.
package enum StreamEnd: Sendable, Equatable {
    /// Everything was written, and no response was expected.
    case written
    /// The stream could not be opened, broke, timed out, or was closed too early.
    case failed(String)
    /// Its bytes are not a valid message.
    case unreadable(WireError)
}

/// The input of `Membership.handle`.
package enum GossipEvent: Sendable {
    /// The node starts. Must be the first event, and occur once.
    case start
    /// A datagram, or a packet of the TLS transport.
    case datagram(from: Endpoint, [UInt8])
    /// The whole message of a stream, as `StreamReader` gives it.
    case received(StreamID, StreamMessage)
    /// A stream ended without a message. An accepted stream with unreadable bytes is still open; the returned
    /// actions respond to it or close it.
    case ended(StreamID, StreamEnd)
    /// The application state, in reply to `askState`.
    case localState([UInt8])
    /// An application message to gossip. It must fit into a packet. With `about`, it replaces a queued
    /// message about the same subject.
    case broadcast([UInt8], about: NodeName? = nil)
    /// An application message to send to the named members that are live, each on its own stream. With
    /// `isCompact`, the message is not compressed. For `awaitsReceipt`, see `Dial`.
    case sendToMembers([NodeName], [UInt8], tag: UInt64, isCompact: Bool = false, awaitsReceipt: Bool = false)
    /// Exchange state with these nodes, to join a cluster or to heal a network partition.
    case join([Endpoint])
    /// Leave the cluster.
    case leave
    /// The time `nextWake` has been reached.
    case wake
    /// This node was suspended for this duration. Must come before the input that arrived meanwhile.
    case wasSuspended(Nanoseconds)
}
