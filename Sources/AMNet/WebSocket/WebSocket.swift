import AMBytes
import AMMessages
import NIOCore
import NIOWebSocket

/// An open WebSocket. It responds to pings automatically.
package struct WebSocket: Sendable {
    package enum Event: Sendable, Equatable {
        /// A whole message.
        case message([UInt8])
        /// A ping or a pong.
        case signOfLife
        /// The last event, with its cause.
        case closed(String)
    }

    private let channel: any Channel

    init(_ channel: any Channel) { self.channel = channel }

    package func send(text: [UInt8]) { send(.text, ByteBuffer(bytes: text)) }

    package func ping() { send(.ping, ByteBuffer()) }

    /// Sends a close frame and closes the connection, without waiting for a response.
    package func close() {
        guard channel.isActive else { return }
        var code = ByteBuffer()
        code.write(webSocketErrorCode: .normalClosure)
        send(.connectionClose, code)
        channel.close(promise: nil)
    }

    /// A failure to write closes the connection, which is reported as an event.
    func send(_ opcode: WebSocketOpcode, _ data: ByteBuffer) {
        guard channel.isActive else { return }
        // Close the connection if the server does not read, so that the write buffer stays bounded.
        guard channel.isWritable else { return channel.close(promise: nil) }
        let mask = WebSocketMaskingKey(SecureRandom.bytes(4))
        channel.writeAndFlush(
            WebSocketFrame(fin: true, opcode: opcode, maskKey: mask, data: data), promise: nil)
    }
}

/// The last handler of a WebSocket, which gets whole messages. Confined to its event loop.
final class WebSocketReader: ChannelInboundHandler {
    typealias InboundIn = WebSocketFrame

    /// Nil once the socket has closed.
    private var report: (@Sendable (WebSocket.Event) -> Void)?

    init(_ report: @escaping @Sendable (WebSocket.Event) -> Void) { self.report = report }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let frame = unwrapInboundIn(data)
        var content = frame.unmaskedData
        switch frame.opcode {
        case .text, .binary: report?(.message(Array(content.readableBytesView)))
        case .ping:
            WebSocket(context.channel).send(.pong, content)
            report?(.signOfLife)
        case .pong: report?(.signOfLife)
        case .connectionClose:
            let code = content.readInteger(as: UInt16.self).map { " with code \($0)" } ?? ""
            end("the server has closed it" + code)
            WebSocket(context.channel).close()
        default:
            errorCaught(context: context, error: TransportFailure(.connection, "a frame of unknown type"))
        }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        switch error {
        case NIOWebSocketError.invalidFrameLength, NIOWebSocketFrameAggregator.Error.tooManyFragments,
            NIOWebSocketFrameAggregator.Error.accumulatedFrameSizeIsTooLarge:
            end("a message is too long")
        case is NIOWebSocketError, is NIOWebSocketFrameAggregator.Error: end("malformed frames: \(error)")
        default: end(MailFailures.cause(error).text)
        }
        context.close(promise: nil)
    }

    func channelInactive(context: ChannelHandlerContext) { end("EOF") }

    private func end(_ cause: String) {
        let report = report
        self.report = nil
        report?(.closed(cause))
    }
}
