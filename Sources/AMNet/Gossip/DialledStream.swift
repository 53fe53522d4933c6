import AMBytes
import AMGossip
import AMMessages
import NIOCore
import NIOPosix

/// One exchange with a peer on a new TCP connection: this node connects, writes a message, and reads the
/// reply if it expects one. The outcome is reported as exactly one `GossipEvent`. Confined to its event loop.
final class DialledStream {
    private let dial: Dial
    private let streams: GossipStreams
    private let connection: StreamConnection
    private let started = NIODeadline.now()
    private var isOver = false

    init(_ dial: Dial, _ streams: GossipStreams) {
        self.dial = dial
        self.streams = streams
        connection = StreamConnection(
            StreamDecoder(streams.shared, streams.eventLoop, .dialling()), readsAhead: streams.tls != nil)
    }

    private var timeout: TimeAmount { .nanoseconds(max(1, dial.timeout.count)) }

    /// The deadline of the step that begins now. For a ping, one timeout covers all steps.
    private var deadline: NIODeadline {
        if case .ping = dial.message { return started + timeout }
        return .now() + timeout
    }

    func begin() {
        let bound = NIOLoopBound(self, eventLoop: streams.eventLoop)
        let bytes = dial.to.address.bytes
        let address: NIOCore.SocketAddress
        do {
            address = try NIOCore.SocketAddress(
                packedIPAddress: ByteBuffer(bytes: bytes), port: Int(dial.to.port))
        } catch {
            return end(.ended(dial.id, .failed("dial tcp \(dial.to): \(error)")))
        }
        ClientBootstrap(group: streams.eventLoop)
            .connectTimeout(timeout)
            .channelOption(.tcpOption(.tcp_nodelay), value: 1)
            .channelOption(.socketOption(.so_keepalive), value: 1)
            .channelOption(.allowRemoteHalfClosure, value: true)
            .channelOption(.autoRead, value: false)
            .channelInitializer { channel in
                channel.eventLoop.makeCompletedFuture { try bound.value.install(on: channel) }
            }
            .connect(to: address)
            .whenComplete { bound.value.connected($0.map { _ in () }) }
    }

    private func install(on channel: any Channel) throws {
        connection.serve { [self] event in handle(event) }
        if let tls = streams.tls { try tls.encryptDialled(channel, to: dial.to) }
        try channel.pipeline.syncOperations.addHandler(connection)
    }

    private func connected(_ result: Result<Void, any Error>) {
        if case .failure(let error) = result {
            connection.close()
            return end(.ended(dial.id, .failed(GossipFailures.connecting(error, to: dial.to))))
        }
        guard !isOver else { return }
        connection.limit(deadline)
        if streams.tls == nil { encode() }
    }

    private func encode() {
        let bound = NIOLoopBound(self, eventLoop: streams.eventLoop)
        let dial = dial
        streams.shared.coders.submit { _ in
            let bytes = dial.bytes
            bound.eventLoop.execute { bound.value.write(bytes) }
        }
    }

    private func write(_ bytes: [UInt8]) {
        guard !isOver else { return }
        connection.limit(deadline)
        if streams.tls != nil { connection.writeAlone(GossipTLSContexts.streamFrame) }
        connection.write(bytes)
    }

    private func handle(_ event: StreamConnection.Event) {
        switch event {
        case .secured: encode()
        case .receipt: break
        case .written:
            if streams.tls != nil { streams.shared.tally.add(\.streamsSent) }
            guard dial.awaitsReply else { return handOver() }
            connection.limit(deadline)
            connection.beginReading()
        case .message(let message):
            connection.close()
            end(.received(dial.id, message))
        case .unreadable(let error):
            connection.close()
            end(.ended(dial.id, .unreadable(error)))
        case .failed(let failure, _):
            end(.ended(dial.id, .failed(failure.text)))
        }
    }

    /// Gives the connection to the pool. The wait for a receipt does not count against the limit of outgoing
    /// streams, because a frozen peer would then delay the messages to all others.
    private func handOver() {
        guard dial.awaitsReceipt else {
            streams.kept.keep(connection, after: dial, hasReceipt: false)
            return end(.ended(dial.id, .written))
        }
        isOver = true
        streams.kept.keepUntilReceipt(connection, after: dial) { [shared = streams.shared, id = dial.id] in
            shared.deliver(.ended(id, $0))
        }
        streams.ended()
    }

    private func end(_ event: GossipEvent) {
        guard !isOver else { return }
        isOver = true
        if streams.tls != nil, case .ended(_, .failed) = event {
            streams.shared.tally.add(\.streamWriteErrors)
        }
        streams.shared.deliver(event)
        streams.ended()
    }
}
