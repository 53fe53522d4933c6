import AMHTTPClient
import AMMessages
import AMSystem
import NIOCore
import NIOSSL

/// Performs the steps of a `WebSocketHandshake`. During the handshake, it passes nothing to the next
/// handlers. Once the WebSocket is open, it passes everything on. Confined to its event loop.
final class WebSocketOpener: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias InboundOut = ByteBuffer
    typealias OutboundOut = ByteBuffer

    private enum Phase { case opening, open, failed }

    private var phase = Phase.opening
    private var handshake: WebSocketHandshake
    private let tls: ClientTLSContext?
    /// The name that the server's certificate must have. If empty, the host name is expected.
    private let serverName: String
    /// Fulfilled with nil when the socket is open, or with the failure.
    private let opened: Promise<TransportFailure?>

    init(
        _ handshake: WebSocketHandshake, _ tls: ClientTLSContext?, serverName: String,
        _ opened: Promise<TransportFailure?>
    ) {
        self.handshake = handshake
        self.tls = tls
        self.serverName = serverName
        self.opened = opened
    }

    func channelActive(context: ChannelHandlerContext) { perform(context) { handshake.begin() } }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        switch phase {
        case .opening: perform(context) { try handshake.take(unwrapInboundIn(data).readableBytesView) }
        case .open: context.fireChannelRead(data)
        case .failed: break
        }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        if phase == .open { context.fireErrorCaught(error) } else { fail(MailFailures.cause(error), context) }
    }

    func channelInactive(context: ChannelHandlerContext) {
        if phase == .open { return context.fireChannelInactive() }
        fail(TransportFailure(.connection, "EOF"), context)
    }

    private func perform(_ context: ChannelHandlerContext, _ steps: () throws -> [WebSocketHandshake.Step]) {
        do {
            for step in try steps() where phase == .opening { try perform(step, context) }
        } catch {
            fail(MailFailures.cause(error), context)
        }
    }

    private func perform(_ step: WebSocketHandshake.Step, _ context: ChannelHandlerContext) throws {
        switch step {
        case .encrypt(let host, let isProxy):
            guard let tls else { preconditionFailure("a handshake that uses TLS gets its settings") }
            let name = isProxy || serverName.isEmpty ? host : serverName
            try context.pipeline.syncOperations.addHandler(
                tls.layer(on: context.channel, expecting: name), position: .before(self))
        case .send(let bytes): context.writeAndFlush(wrapOutboundOut(ByteBuffer(bytes: bytes)), promise: nil)
        case .open(let rest):
            phase = .open
            opened.fulfil(nil)
            if !rest.isEmpty { context.fireChannelRead(wrapInboundOut(ByteBuffer(bytes: rest))) }
        }
    }

    private func fail(_ failure: TransportFailure, _ context: ChannelHandlerContext) {
        guard phase == .opening else { return }
        phase = .failed
        opened.fulfil(failure)
        context.close(promise: nil)
    }
}
