import NIOCore

/// A handler before the TLS layer of an accepted connection. It delays the client's close by one event loop
/// task, so that the TLS layer can finish its handshake first.
///
/// In TLS 1.3 a client may send its certificate and its message and close the connection at once, as
/// Alertmanager does with large gossip messages. After verifying a certificate, swift-nio-ssl continues in
/// the next task of the event loop. If it saw the close first, it would drop the message.
final class DelayedInputEnd: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    func channelInactive(context: ChannelHandlerContext) {
        context.eventLoop.assumeIsolated().execute { context.fireChannelInactive() }
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        context.eventLoop.assumeIsolated().execute { context.fireUserInboundEventTriggered(event) }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        context.eventLoop.assumeIsolated().execute { context.fireErrorCaught(error) }
    }
}
