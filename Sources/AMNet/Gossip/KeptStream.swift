import AMGossip
import NIOCore

/// A user message on a connection that was kept open. That connection may be dead without anybody knowing, so
/// the message counts as written only with its receipt. Otherwise it leaves again on a new connection, and may
/// arrive twice. Confined to its event loop.
final class KeptStream {
    /// A longer message gets a new connection: on a slow network it would miss its receipt. Unit: bytes.
    private static let longest = 256 << 10

    private let dial: Dial
    private let streams: GossipStreams
    private let connection: StreamConnection

    /// nil: the stream needs a connection of its own.
    init?(_ dial: Dial, _ streams: GossipStreams) {
        guard case .user(let bytes) = dial.message, bytes.count <= Self.longest, !dial.awaitsAnswer,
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
