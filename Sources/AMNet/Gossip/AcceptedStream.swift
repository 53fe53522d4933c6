import AMGossip
import NIOCore
import NIOPosix

/// A TCP connection that another node has opened. Confined to its event loop.
///
/// It normally carries one *stream*: a message, and possibly a reply, after which it is closed. After a *user
/// message* (application data that is too large for a packet), it stays open for the next stream. With TLS,
/// which has no UDP, it may carry gossip packets instead.
final class AcceptedStream {
    private var number: UInt64
    private let streams: GossipStreams
    private let connection: StreamConnection
    private var carriesPackets = false
    /// When the peer last sent something, or `.distantFuture` while the peer waits for this node's reply.
    private(set) var idleSince = NIODeadline.now()

    init(_ number: UInt64, _ streams: GossipStreams) {
        self.number = number
        self.streams = streams
        connection = StreamConnection(Self.decoder(streams), readsAhead: streams.tls != nil)
    }

    private static func decoder(_ streams: GossipStreams) -> StreamDecoder {
        StreamDecoder(streams.shared, streams.eventLoop, .accepting(label: streams.shared.settings.label))
    }

    private var id: StreamID { .accepted(number) }

    private var deadline: NIODeadline {
        .now() + .nanoseconds(max(1, streams.shared.settings.streamTimeout.count))
    }

    /// Installs the handlers on a new connection.
    func install(on channel: any Channel) throws {
        connection.serve { [self] event in handle(event) }
        let pipeline = channel.pipeline.syncOperations
        if let tls = streams.tls {
            let frameHandler = GossipFrameHandler(streams.shared) { [self] isStream in
                if isStream { sawStream() } else { sawPacket() }
            }
            try tls.encryptAccepted(channel, streams.shared)
            try pipeline.addHandler(frameHandler)
        }
        try pipeline.addHandler(connection)
        let bound = NIOLoopBound(self, eventLoop: streams.eventLoop)
        // The channel is not active yet, so begin in the next task of the event loop.
        streams.eventLoop.execute { bound.value.begin() }
    }

    private func begin() {
        connection.limit(deadline)
        connection.beginReading()
    }

    /// Handles a packet. A connection that carries packets stays open, so its timeout is removed.
    private func sawPacket() {
        idleSince = .now()
        guard !carriesPackets else { return }
        carriesPackets = true
        connection.clearDeadline()
    }

    /// Handles the start of a stream, which must complete within the timeout.
    private func sawStream() {
        idleSince = .now()
        carriesPackets = false
        connection.limit(deadline)
    }

    private func handle(_ event: StreamConnection.Event) {
        switch event {
        case .secured, .receipt: break
        // The connection may be older than the rejection.
        case .message where streams.shared.rejection != nil: close()
        case .message(.user(let bytes)) where streams.canAdvance:
            streams.shared.deliver(.received(id, .user(bytes)))
            awaitNextStream()
        case .message(let message):
            awaitReply()
            streams.shared.deliver(.received(id, message))
        case .unreadable(let error):
            awaitReply()
            streams.shared.deliver(.ended(id, .unreadable(error)))
        case .written: close()
        case .failed(let failure, let hasBegun):
            // A client that connects and sends nothing, such as a port check, causes no event.
            if idleSince < .distantFuture, hasBegun, !carriesPackets {
                streams.shared.deliver(.ended(id, .failed(failure.text)))
            }
            streams.remove(number)
        }
    }

    private func awaitNextStream() {
        let former = connection.replaceDecoder(Self.decoder(streams))
        number = streams.advance(from: number, holding: former, until: deadline)
        idleSince = .now()
        connection.limit(deadline)
        connection.writeAlone([StreamConnection.receipt])
        connection.beginReading()
    }

    /// Starts the timeout within which this node must reply. While the peer waits for the reply, the
    /// connection does not count as idle.
    private func awaitReply() {
        idleSince = .distantFuture
        connection.limit(deadline)
    }

    /// Closes this connection in favour of a new one.
    func closeForNewConnection() { connection.fail(.other("too many connections")) }

    /// Writes a reply, then closes.
    func reply(_ reply: StreamReply) {
        let bound = NIOLoopBound(self, eventLoop: streams.eventLoop)
        streams.shared.coders.submit { _ in
            let bytes = reply.bytes
            bound.eventLoop.execute { bound.value.write(bytes) }
        }
    }

    private func write(_ bytes: [UInt8]) {
        connection.limit(deadline)
        connection.write(bytes)
    }

    func close() {
        connection.close()
        streams.remove(number)
    }
}
