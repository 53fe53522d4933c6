import AMGossip
import NIOCore

/// Sends one message on a connection from `KeptConnections`. The connection may have died unnoticed, so the
/// message counts as written only when the peer confirms it with a *receipt*. If the peer falls silent instead,
/// it is resent on a new connection, and may arrive twice. Confined to its event loop.
final class KeptStream {
    /// The maximum message size in bytes. A larger message gets a new connection, because this class encodes
    /// on the event loop.
    private static let maxMessageBytes = 256 << 10

    private let dial: Dial
    private let streams: GossipStreams
    private let connection: StreamConnection
    private let started = NIODeadline.now()
    private var timer: Scheduled<Void>?

    /// Fails if the message is not suitable for a reused connection, or if there is none to its peer.
    init?(_ dial: Dial, _ streams: GossipStreams) {
        guard case .user(let bytes) = dial.message, bytes.count <= Self.maxMessageBytes, !dial.awaitsReply,
            let connection = streams.kept.take(to: dial.to)
        else { return nil }
        self.dial = dial
        self.streams = streams
        self.connection = connection
    }

    private var receiptTimeout: TimeAmount { .nanoseconds(streams.shared.settings.receiptTimeout.count) }

    func begin() {
        connection.serve { [self] event in handle(event) }
        connection.clearDeadline()
        checkPeer(in: receiptTimeout)
        connection.write(dial.bytes)
    }

    /// Resends the message if the peer has acknowledged no bytes for a while. While it does, the link is only
    /// slow, and a second copy would make it slower.
    private func checkPeer(in delay: TimeAmount) {
        timer = streams.eventLoop.assumeIsolated().scheduleTask(in: delay) { [self] in
            connection.readTiming { [self] timing in
                guard let timing else { return resend() }
                let elapsed = NIODeadline.now() - started
                let remaining = receiptTimeout + timing.roundTrip * 2 - min(elapsed, timing.silence)
                guard remaining > .zero else { return resend() }
                guard elapsed >= .nanoseconds(dial.timeout.count) else { return checkPeer(in: remaining) }
                connection.close()
                end(.failed("i/o timeout"))
            }
        }
    }

    private func handle(_ event: StreamConnection.Event) {
        switch event {
        case .written: break
        case .receipt:
            streams.kept.keep(connection, after: dial, hasReceipt: true)
            streams.shared.tally.add(\.streamsOnKeptConnections)
            end(.written)
        case .failed, .secured, .message, .unreadable: resend()
        }
    }

    private func resend() {
        timer.take()?.cancel()
        connection.close()
        DialledStream(dial, streams).begin()
    }

    private func end(_ outcome: StreamEnd) {
        timer.take()?.cancel()
        streams.shared.deliver(.ended(dial.id, outcome))
        streams.ended()
    }
}
