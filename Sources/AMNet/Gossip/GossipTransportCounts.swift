import Synchronization

/// Counters since startup.
package struct GossipTransportCounts: Sendable, Equatable {
    /// Bytes of packets that were sent, and received, over TLS.
    package var packetBytesSent: UInt64 = 0
    package var packetBytesReceived: UInt64 = 0
    /// TLS streams that this node opened, and that others opened.
    package var streamsSent: UInt64 = 0
    package var streamsReceived: UInt64 = 0
    /// Messages that this node sent on a reused connection.
    package var streamsOnKeptConnections: UInt64 = 0
    /// Accepted TLS connections that ended while packets were expected, with or without an error.
    package var readErrors: UInt64 = 0
    /// Packets, and streams, that could not be sent over TLS.
    package var packetWriteErrors: UInt64 = 0
    package var streamWriteErrors: UInt64 = 0
    /// Received packets that were dropped because too many earlier ones were not handled yet.
    package var packetsDropped: UInt64 = 0
    /// Datagrams for which `sendto` failed, or whose address the socket cannot reach.
    package var datagramsUnsent: UInt64 = 0
    /// Accepted connections that were closed because of a limit.
    package var connectionsShed: UInt64 = 0
}

/// The counters of one transport.
final class GossipTally: Sendable {
    private let counts = Mutex(GossipTransportCounts())

    var now: GossipTransportCounts { counts.withLock { $0 } }

    func add(_ counter: any WritableKeyPath<GossipTransportCounts, UInt64> & Sendable, _ count: Int = 1) {
        counts.withLock { $0[keyPath: counter] &+= UInt64(count) }
    }
}
