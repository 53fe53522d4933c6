import AMGossip
import NIOCore

/// Sends one message on a connection from `KeptConnections`. The connection may have died unnoticed, so the
/// message counts as written only when the peer confirms it with a *receipt*. Otherwise it is resent on a new
/// connection, and may arrive twice. Confined to its event loop.
final class KeptStream {
    /// The maximum message size in bytes. A larger message gets a new connection, because on a slow network
    /// its receipt would time out.
    private static let maxMessageBytes = 256 << 10

    private let dial: Dial
    private let streams: GossipStreams
    private let connection: StreamConnection

    /// Fails if the message is not suitable for a reused connection, or if there is none to its peer.
    init?(_ dial: Dial, _ streams: GossipStreams) {
        guard case .user(let bytes) = dial.message, bytes.count <= Self.maxMessageBytes, !dial.awaitsReply,
            let connection = streams.kept.take(to: dial.to)
        else { return nil }
        self.dial = dial
        self.streams = streams
        self.connection = connection
    }

    func begin() {
        connection.serve { [self] event in handle(event) }
        connection.limit(.now() + .nanoseconds(streams.shared.settings.receiptTimeout.count))
        connection.write(dial.bytes)
    }

    private func handle(_ event: StreamConnection.Event) {
        switch event {
        case .written: break
        case .receipt:
            streams.kept.keep(connection, after: dial, hasReceipt: true)
            streams.shared.tally.add(\.streamsOnKeptConnections)
            streams.shared.deliver(.ended(dial.id, .written))
            streams.ended()
        case .failed, .secured, .message, .unreadable:
            connection.close()
            DialledStream(dial, streams).begin()
        }
    }
}
