package import AMBytes

/// A message in a packet.
package enum Message: Sendable, Hashable {
    case ping(Ping)
    case indirectPing(IndirectPing)
    case ack(Ack)
    /// The indirect ping with this sequence number timed out.
    case nack(UInt32)
    case suspect(FailureReport)
    case alive(Alive)
    case dead(FailureReport)
    /// Application data.
    case user([UInt8])
}

/// The sender of a ping, to which the response goes. Each part may be missing.
package struct MessageSource: Sendable, Hashable {
    package var address: IPAddress?
    /// 0 if missing.
    package var port: UInt16
    /// Empty if missing.
    package var node: NodeName

    package init(address: IPAddress? = nil, port: UInt16 = 0, node: NodeName = NodeName("")) {
        self.address = address
        self.port = port
        self.node = node
    }

    /// Its address, if the message has one.
    package var endpoint: Endpoint? {
        guard let address, port > 0 else { return nil }
        return Endpoint(address, port)
    }
}

/// Asks a node whether it is alive.
package struct Ping: Sendable, Hashable {
    package var sequence: UInt32
    /// The node that must respond, or empty for any node.
    package var node: NodeName
    package var source: MessageSource

    package init(sequence: UInt32, node: NodeName, source: MessageSource) {
        self.sequence = sequence
        self.node = node
        self.source = source
    }
}

/// Asks a node to ping another one.
package struct IndirectPing: Sendable, Hashable {
    /// The sequence number of the sender's own ping.
    package var sequence: UInt32
    /// The address of the node to ping, or nil if it is invalid.
    package var target: IPAddress?
    /// 0 means the port that this node listens on.
    package var port: UInt16
    package var node: NodeName
    /// Whether the sender wants a nack if there is no response.
    package var wantsNack: Bool
    package var source: MessageSource

    package init(
        sequence: UInt32, target: IPAddress?, port: UInt16, node: NodeName, wantsNack: Bool,
        source: MessageSource
    ) {
        self.sequence = sequence
        self.target = target
        self.port = port
        self.node = node
        self.wantsNack = wantsNack
        self.source = source
    }
}

/// The response to a ping.
package struct Ack: Sendable, Hashable {
    package var sequence: UInt32
    /// Unused data. It is nil on streams and in responses to indirect pings.
    package var payload: [UInt8]?

    package init(sequence: UInt32, payload: [UInt8]?) {
        self.sequence = sequence
        self.payload = payload
    }
}

/// Reports that a node is suspect, dead or has left.
package struct FailureReport: Sendable, Hashable {
    package var incarnation: UInt32
    package var node: NodeName
    /// The reporting node. If it equals `node`, that node is leaving.
    package var from: NodeName

    package init(incarnation: UInt32, node: NodeName, from: NodeName) {
        self.incarnation = incarnation
        self.node = node
        self.from = from
    }
}

/// Announces a live node.
package struct Alive: Sendable, Hashable {
    package var incarnation: UInt32
    package var node: NodeName
    /// Nil if the address is invalid.
    package var address: IPAddress?
    /// 0 means the port that this node listens on.
    package var port: UInt16
    /// Nil and empty mean the same, because old nodes may swap them when they forward the message.
    package var metadata: [UInt8]?
    /// The supported protocol versions (see `Member.versions`): six bytes, or fewer from incompatible nodes.
    package var versions: [UInt8]

    package init(
        incarnation: UInt32, node: NodeName, address: IPAddress?, port: UInt16, metadata: [UInt8]?,
        versions: [UInt8]
    ) {
        self.incarnation = incarnation
        self.node = node
        self.address = address
        self.port = port
        self.metadata = metadata
        self.versions = versions
    }
}
