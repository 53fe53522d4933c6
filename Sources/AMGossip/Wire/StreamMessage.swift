package import AMBytes

/// A message on a stream. A stream carries at most one in each direction.
package enum StreamMessage: Sendable, Hashable {
    case ping(Ping)
    case ack(Ack)
    /// Application data that is too long for a packet.
    case user([UInt8])
    case pushPull(PushPull)
    /// The other side could not read the message that it got.
    case error(String)
}

/// One side of a full state exchange: a node's member list and its application state.
package struct PushPull: Sendable, Hashable {
    /// Whether it belongs to a join.
    package var isJoin: Bool
    package var nodes: [ListedNode]
    /// Empty if there is none.
    package var userState: [UInt8]

    package init(isJoin: Bool, nodes: [ListedNode], userState: [UInt8]) {
        self.isJoin = isJoin
        self.nodes = nodes
        self.userState = userState
    }
}

/// A node in the list of a push/pull.
package struct ListedNode: Sendable, Hashable {
    package var name: NodeName
    /// Nil if the address is invalid.
    package var address: IPAddress?
    /// 0 means the port that this node listens on.
    package var port: UInt16
    /// nil and empty mean the same.
    package var metadata: [UInt8]?
    package var incarnation: UInt32
    /// Nil if the message has an unknown state number.
    package var state: MemberState?
    /// The supported protocol versions (see `Member.versions`): six bytes, or fewer from incompatible nodes.
    package var versions: [UInt8]

    package init(
        name: NodeName, address: IPAddress?, port: UInt16, metadata: [UInt8]?, incarnation: UInt32,
        state: MemberState?, versions: [UInt8]
    ) {
        self.name = name
        self.address = address
        self.port = port
        self.metadata = metadata
        self.incarnation = incarnation
        self.state = state
        self.versions = versions
    }
}

/// The raw values are the numbers that messages use.
package enum MemberState: Int, Sendable, Hashable, CaseIterable {
    case alive = 0
    case suspect = 1
    case dead = 2
    /// The node has announced that it is leaving.
    case left = 3

    /// Whether the node is dead or has left.
    package var isGone: Bool { self == .dead || self == .left }
}

extension StreamMessage {
    /// The bytes of the stream. Long states take time, so call this on another thread than the one with the
    /// `Membership`.
    package func encoded(_ form: WireForm, isDialling: Bool) -> [UInt8] {
        let plain = plain(form.dialect)
        let bytes = form.isCompressing ? Packet.compressed(plain, form.dialect) : plain
        // The response on a connection has no label, even in a cluster that has one.
        return isDialling ? Packet.labelled(bytes, form.label) : bytes
    }

    /// The message before compression.
    package func plain(_ dialect: MessagePackDialect) -> [UInt8] {
        switch self {
        case .ping(let ping): return Message.body(.ping, dialect, ping.write)
        case .ack(let ack): return Message.body(.ack, dialect, ack.write)
        case .user(let bytes):
            let head = Message.body(.user, dialect) { out in
                out.map(1)
                out.key("UserMsgLen")
                out.signed(bytes.count)
            }
            return head + bytes
        case .pushPull(let exchange):
            let head = Message.body(.pushPull, dialect) { out in
                out.map(3)
                out.key("Join")
                out.bool(exchange.isJoin)
                out.key("Nodes")
                out.signed(exchange.nodes.count)
                out.key("UserStateLen")
                out.signed(exchange.userState.count)
                for node in exchange.nodes { node.write(&out) }
            }
            return head + exchange.userState
        case .error(let text):
            return Message.body(.error, dialect) { out in
                out.map(1)
                out.key("Error")
                out.raw(text.utf8)
            }
        }
    }
}

extension ListedNode {
    func write(_ out: inout MessagePackWriter) {
        out.map(7)
        out.key("Addr")
        out.raw(address?.bytes ?? [])
        out.key("Incarnation")
        out.unsigned(UInt64(incarnation))
        out.key("Meta")
        out.raw(metadata)
        out.key("Name")
        out.raw(name.bytes)
        out.key("Port")
        out.unsigned(UInt64(port))
        out.key("State")
        out.signed(state?.rawValue ?? MemberState.dead.rawValue)
        out.key("Vsn")
        out.raw(versions)
    }

    init(_ reader: inout MessagePackReader) throws(MessagePackError) {
        var node = ListedNode(
            name: NodeName(""), address: nil, port: 0, metadata: nil, incarnation: 0, state: .alive,
            versions: [])
        try reader.fields { (field, reader) throws(MessagePackError) in
            switch field {
            case .name: node.name = try reader.name()
            case .addr: node.address = try reader.address()
            case .port: node.port = try reader.uint16()
            case .meta: node.metadata = try reader.bytes(GossipLimits.metadata)
            case .incarnation: node.incarnation = try reader.uint32()
            case .state:
                let number = try reader.unsigned(UInt64(Int64.max))
                node.state = MemberState(rawValue: Int(truncatingIfNeeded: number))
            case .vsn: node.versions = try reader.bytes(GossipLimits.versions) ?? []
            default: return false
            }
            return true
        }
        self = node
    }
}
