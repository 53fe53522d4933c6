import NIOCore

/// Stands before the TLS layer of an accepted connection, and lets it finish a handshake before it learns
/// that the client has closed.
///
/// In TLS 1.3 a client may send its certificate, its message and the end of the connection at once, as
/// Alertmanager does with large gossip. After a certificate was verified, swift-nio-ssl continues in the next
/// task of the event loop. If it saw the end first, it would drop the message.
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
