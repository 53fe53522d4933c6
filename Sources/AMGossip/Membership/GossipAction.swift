package import AMBytes

/// What the caller of `Membership.handle` must do, in order.
package enum GossipAction: Sendable, Equatable {
    /// Send a packet. Delivery is not confirmed.
    case send(to: Endpoint, [UInt8])
    /// Open a stream, and report exactly one `received` or `ended` for it.
    case dial(Dial)
    /// Write a response to an accepted stream, and close it.
    case reply(StreamReply)
    /// Close an accepted stream.
    case close(StreamID)
    /// Report the application state with the event `localState`. One event satisfies all requests so far.
    case askState
    /// Pass a message to the application.
    case deliver([UInt8])
    /// Pass the state of another node to the application.
    case deliverState([UInt8], isJoin: Bool)
    /// Report an event to the application.
    case notice(GossipNotice)
    /// Write a line to the log.
    case log(GossipLogLine)
}

/// A stream to open.
package struct Dial: Sendable, Equatable {
    package let id: StreamID
    package let to: Endpoint
    package let message: StreamMessage
    /// Whether the other side sends a response.
    package let awaitsReply: Bool
    /// Whether a message without a response counts as written only when the other side has read it, and not
    /// already when it is in the socket's buffer.
    package var awaitsReceipt = false
    /// The timeout for the whole stream if it is a ping, otherwise for each of its steps.
    package let timeout: Nanoseconds
    let form: WireForm

    package init(
        id: StreamID, to: Endpoint, message: StreamMessage, awaitsReply: Bool, timeout: Nanoseconds,
        form: WireForm
    ) {
        self.id = id
        self.to = to
        self.message = message
        self.awaitsReply = awaitsReply
        self.timeout = timeout
        self.form = form
    }

    /// The bytes to write. Compressing a long state takes time.
    package var bytes: [UInt8] { message.encoded(form, isDialling: true) }
}

/// A response to an accepted stream.
package struct StreamReply: Sendable, Equatable {
    package let id: StreamID
    package let message: StreamMessage
    let form: WireForm

    package init(id: StreamID, message: StreamMessage, form: WireForm) {
        self.id = id
        self.message = message
        self.form = form
    }

    /// The bytes to write. Compressing a long state takes time.
    package var bytes: [UInt8] { message.encoded(form, isDialling: false) }
}

/// An event for the application.
package enum GossipNotice: Sendable, Equatable {
    /// A node became a member. At startup this is the local node.
    case joined(Member)
    /// A member left or is dead.
    case gone(Member)
    /// A member's metadata changed.
    case updated(Member)
    /// A live node announces the name of another live node.
    case conflict(known: Member, claimed: Endpoint?)
    /// Other members have declared this node dead.
    case declaredDead
    /// This node's state, or a peer's message on a stream, exceeds the size that nodes accept.
    case ownStateTooLong, peerStateTooLong
    /// A member responded to a direct ping, with this round-trip time.
    case pinged(NodeName, Nanoseconds)
    /// A member responded to a ping with a packet, but late or through another member.
    case pingedIndirectly(NodeName)
    /// A member responded to a ping on a stream, but with no packet.
    case pingedOnlyOnStream(Member)
    /// A node that is unknown here, or counts as gone, has pinged this one.
    case pingFromNonMember(NodeName)
    /// A join ended. `failure` is nil if it was successful.
    case joinEnded(Endpoint, failure: String?)
    /// A `sendToMembers` has finished, with the number of members that were tried and the number that failed.
    case sendEnded(tag: UInt64, attempts: Int, failures: Int)
    /// This node has left the cluster. If not in time, some members may not have received its leave message.
    case leftCluster(inTime: Bool)
}

package struct GossipLogLine: Sendable, Equatable {
    package enum Level: Sendable {
        case debug, info, warn, error
    }
    package let level: Level
    package let text: String
}
