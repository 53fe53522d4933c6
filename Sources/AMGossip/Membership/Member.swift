package import AMBytes

/// A known node, which may be this one. Source: memberlist state.go nodeState.
package struct Member: Sendable, Hashable {
    package let name: NodeName
    package internal(set) var endpoint: Endpoint
    package internal(set) var metadata: [UInt8]
    /// Six bytes: the minimum, maximum and current version, first of the protocol and then of the
    /// application.
    package internal(set) var versions: [UInt8]
    /// Orders the messages about the node: a higher number is newer. The node raises it to refute a report
    /// that it has failed.
    package internal(set) var incarnation: UInt32
    package internal(set) var state: MemberState
    /// When the node entered this state.
    package internal(set) var changedAt: Nanoseconds

    /// The newest protocol version that it supports.
    var newestProtocol: UInt8 { versions[1] }

    /// An alive message with its known values.
    var alive: Alive {
        Alive(
            incarnation: incarnation, node: name, address: endpoint.address, port: endpoint.port,
            metadata: metadata, versions: versions)
    }

    /// The node as an entry in the list of a push/pull.
    var listed: ListedNode {
        ListedNode(
            name: name, address: endpoint.address, port: endpoint.port, metadata: metadata,
            incarnation: incarnation, state: state, versions: versions)
    }
}
