import NIOCore
import NIOHPACK
import NIOHTTP2

/// Gives a request without `:authority` the value of its `host` field, or an empty one.
///
/// HAProxy omits `:authority` when it forwards an HTTP/1.x request over HTTP/2. swift-nio-http2 would reject
/// such a request by resetting its stream.
/// Source: RFC 9113 §8.3.1.
final class HTTP2AuthorityFiller: ChannelInboundHandler {
    typealias InboundIn = HTTP2Frame.FramePayload
    typealias InboundOut = HTTP2Frame.FramePayload

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        // Trailers have no `:method`.
        guard case .headers(var frame) = unwrapInboundIn(data), frame.headers.contains(name: ":method"),
            !frame.headers.contains(name: ":authority")
        else { return context.fireChannelRead(data) }
        frame.headers.add(name: ":authority", value: frame.headers.first(name: "host") ?? "")
        context.fireChannelRead(wrapInboundOut(.headers(frame)))
    }
}
