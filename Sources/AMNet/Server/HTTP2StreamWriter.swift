import AMMessages
import NIOCore
import NIOHTTP1
import NIOHTTP2

/// Lets `ServerConnectionHandler` write to a stream of HTTP/2 as to a socket: bytes become the body of the
/// response, and closing the output ends it.
final class HTTP2StreamWriter: ChannelOutboundHandler {
    typealias OutboundIn = ByteBuffer
    typealias OutboundOut = HTTPServerResponsePart

    /// The largest frame that every peer accepts. Source: RFC 9113 §4.2.
    static let frameBytes = 16_384

    /// The bytes that wait for the client's flow-control window or for the socket.
    private(set) var unsentBytes = 0
    private var isComplete = false
    private var context: ChannelHandlerContext?

    func handlerAdded(context: ChannelHandlerContext) { self.context = context }

    func handlerRemoved(context: ChannelHandlerContext) { self.context = nil }

    func writeHead(status: Int, _ fields: [HTTPFields.Field]) {
        let head = HTTPResponseHead(
            version: .http2, status: HTTPResponseStatus(statusCode: status),
            headers: HTTPHeaders(fields.map { ($0.name, $0.value) }))
        context?.writeAndFlush(wrapOutboundOut(.head(head)), promise: nil)
    }

    func write(context: ChannelHandlerContext, data: NIOAny, promise: EventLoopPromise<Void>?) {
        var rest = unwrapOutboundIn(data)
        unsentBytes += rest.readableBytes
        // Write frame by frame, so that `unsentBytes` reflects the progress of a slow client.
        while let frame = rest.readSlice(length: min(rest.readableBytes, Self.frameBytes)) {
            let written = context.write(wrapOutboundOut(.body(.byteBuffer(frame))))
            written.assumeIsolated().whenSuccess { [count = frame.readableBytes] in self.didSend(count) }
            if rest.readableBytes == 0 { return written.cascade(to: promise) }
        }
    }

    private func didSend(_ count: Int) {
        unsentBytes -= count
        context?.fireChannelWritabilityChanged()
    }

    func close(context: ChannelHandlerContext, mode: CloseMode, promise: EventLoopPromise<Void>?) {
        if mode == .output {
            isComplete = true
            return context.writeAndFlush(wrapOutboundOut(.end(nil)), promise: promise)
        }
        let pipeline = context.pipeline.syncOperations
        guard isComplete, unsentBytes == 0,
            let codec = try? pipeline.context(handlerType: HTTP2FramePayloadToHTTP1ServerCodec.self)
        else { return context.close(promise: promise) }
        // The response is complete, but the client is still sending the request, which was rejected. Reset
        // the stream with NO_ERROR, because with any other code the client may discard the response.
        // Source: RFC 9113 §8.1.
        codec.writeAndFlush(NIOAny(HTTP2Frame.FramePayload.rstStream(.noError)), promise: promise)
    }
}
