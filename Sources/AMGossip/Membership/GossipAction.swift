package import AMBytes

/// What the caller of `Membership.handle` must do, in order.
package enum GossipAction: Sendable, Equatable {
    /// Send a packet. There is no report whether it arrives.
    case send(to: Endpoint, [UInt8])
    /// Open a stream, and report exactly one `received` or `ended` for it.
    case dial(Dial)
    /// Write an answer to an accepted stream, and close it.
    case answer(StreamReply)
    /// Close an accepted stream.
    case close(StreamID)
    /// Report the state of the layer above with `localState`. One report answers all requests so far.
    case askState
    /// Pass a message to the layer above.
    case deliver([UInt8])
    /// Pass the state of another node to the layer above.
    case deliverState([UInt8], isJoin: Bool)
    /// Report an event to the layer above.
    case notice(GossipNotice)
    /// Write a line to the log.
    case log(GossipLogLine)
}

/// A stream to open.
package struct Dial: Sendable, Equatable {
    package let id: StreamID
    package let to: Endpoint
    package let message: StreamMessage
    /// Whether the other side sends an answer.
    package let awaitsAnswer: Bool
    /// For the whole stream, or for each of its steps.
    package let timeout: Nanoseconds
    let form: WireForm

    package init(
        id: StreamID, to: Endpoint, message: StreamMessage, awaitsAnswer: Bool, timeout: Nanoseconds,
        form: WireForm
    ) {
        self.id = id
        self.to = to
        self.message = message
        self.awaitsAnswer = awaitsAnswer
        self.timeout = timeout
        self.form = form
    }

    /// The bytes to write. Compressing a long state takes time.
    package var bytes: [UInt8] { message.encoded(form, isDialling: true) }
}

/// An answer to an accepted stream.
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

/// An event for the layer above.
package enum GossipNotice: Sendable, Equatable {
    /// A node became a member. At the start this is the node itself.
    case joined(Member)
    /// A member left or is dead.
    case gone(Member)
    /// A member's metadata changed.
    case updated(Member)
    /// A live node announces the name of another live node.
    case conflict(known: Member, claimed: Endpoint?)
    /// Other members have declared this node dead.
    case declaredDead
    /// This node's state, or what another node sent on a stream, is longer than a node reads.
    case ownStateTooLong, peerStateTooLong
    /// A member answered a direct ping after this time.
    case pinged(NodeName, Nanoseconds)
    /// A join ended. `failure` is nil if it was successful.
    case joinEnded(Endpoint, failure: String?)
    /// A `sendToMembers` ended: how many members were tried, and to how many of them it failed.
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
