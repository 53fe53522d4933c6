import AMSystem
import AMText
import NIOCore
import NIOHTTP2
import NIOSSL

/// A connection on which the client has chosen HTTP/2. Each stream is served as a `ServerConnection` with one
/// request, so the limits and timeouts of HTTP/1.1 apply. This handler only decides when the connection
/// closes. Confined to its event loop.
final class HTTP2Connection: ChannelInboundHandler, OpenConnection, NIOHTTP2FrameDelegate {
    typealias InboundIn = HTTP2Frame
    typealias OutboundOut = HTTP2Frame

    /// The flow-control window in bytes. The protocol's default of 64 KiB would slow distant clients.
    private static let window = 1 << 20

    private let loop: ServerLoop
    private let remote: String
    private let admission: ClientAdmission?
    /// Nil after the channel was closed.
    private var context: ChannelHandlerContext?
    private var openStreams = 0
    private var lastStream = HTTP2StreamID.rootStream
    /// Nil while a stream is open, and before the client's first frame.
    private var idleSince: SteadyTime?
    private var timer: Scheduled<Void>?
    /// Whether GOAWAY was sent for a protocol error that ends the connection.
    private var hasFailed = false

    private var limits: HTTPServerLimits { loop.shared.configuration.limits }

    init(loop: ServerLoop, remote: String, admission: ClientAdmission?) {
        self.loop = loop
        self.remote = remote
        self.admission = admission
    }

    /// Takes over a channel whose TLS handshake is complete.
    func install(on channel: any Channel) throws {
        var configuration = NIOHTTP2Handler.ConnectionConfiguration()
        configuration.initialSettings = [
            HTTP2Setting(parameter: .maxConcurrentStreams, value: limits.streams),
            HTTP2Setting(parameter: .maxHeaderListSize, value: limits.headBytes),
        ]
        configuration.maximumSequentialContinuationFrames = limits.headBytes / HTTP2StreamWriter.frameBytes
        configuration.maximumRecentlyResetStreams = limits.streams
        let frames = NIOHTTP2Handler(
            mode: .server, frameDelegate: self, connectionConfiguration: configuration)
        let bound = NIOLoopBound(self, eventLoop: loop.eventLoop)
        let streams = HTTP2StreamMultiplexer(mode: .server, channel: channel, targetWindowSize: Self.window) {
            stream in
            stream.eventLoop.makeCompletedFuture { try bound.value.serve(stream) }
        }
        let pipeline = channel.pipeline.syncOperations
        let tls = try pipeline.handler(type: NIOSSLServerHandler.self)
        try pipeline.addHandlers([EarlySettingsAck(), frames, streams, self], position: .after(tls))
    }

    private func serve(_ stream: any Channel) throws {
        let writer = HTTP2StreamWriter()
        let handler = ServerConnectionHandler(loop: loop, remote: remote, stream: writer)
        handler.admission = admission
        try stream.pipeline.syncOperations.addHandlers([
            HTTP2AuthorityFiller(), HTTP2FramePayloadToHTTP1ServerCodec(), writer, handler,
        ])
    }

    // MARK: The server

    /// Asks the client to open no further streams. Streams that are already in transit are still served.
    /// Source: RFC 9113 §6.8.
    func stop() {
        if openStreams == 0 { closeWhenSent() } else { _ = sendGoAway(after: .maxID) }
    }

    func close() { context?.close(promise: nil) }

    func drop() {
        _ = sendGoAway(after: lastStream)
        context?.closeWithoutWaiting(close)
    }

    func idleRank(at now: SteadyTime) -> ServerConnection.IdleRank? {
        idleSince.map { ServerConnection.IdleRank(since: $0, wasUsed: lastStream != .rootStream, at: now) }
    }

    // MARK: The channel

    func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        loop.add(self)
        drop(after: limits.headMilliseconds)
    }

    func channelInactive(context: ChannelHandlerContext) { forget() }

    /// Cleans up here too, because swift-nio-http2 does not forward `channelInactive` for a connection that
    /// was closed before HTTP/2 began.
    func handlerRemoved(context: ChannelHandlerContext) { forget() }

    private func forget() {
        guard context != nil else { return }
        context = nil
        timer?.cancel()
        timer = nil
        loop.remove(self)
    }

    /// Receives the frames that belong to no stream. The library has already responded to them.
    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        if openStreams == 0, idleSince == nil { becomeIdle() }
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if let created = event as? NIOHTTP2StreamCreatedEvent {
            openStreams += 1
            lastStream = created.streamID
            idleSince = nil
            timer?.cancel()
        } else if event is StreamClosedEvent {
            openStreams -= 1
            if openStreams == 0 { becomeIdle() }
        } else if case .inputClosed? = event as? ChannelEvent {
            close()
        }
    }

    /// Records a fatal protocol error. swift-nio-http2 passes errors of a single stream and of the whole
    /// connection to `errorCaught` alike, but sends GOAWAY only for the latter.
    func wroteFrame(_ frame: HTTP2Frame) {
        if case .goAway(_, let code, _) = frame.payload, code != .noError { hasFailed = true }
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        if hasFailed || !(error is any NIOHTTP2Error || error is NIOHTTP2Errors.StreamError) { close() }
    }

    // MARK: Closing

    private func becomeIdle() {
        idleSince = SystemClock.steady()
        timer?.cancel()
        if loop.isStopping {
            closeWhenSent()
        } else if limits.idleMilliseconds > 0 {
            drop(after: limits.idleMilliseconds)
        }
    }

    private func drop(after milliseconds: Int) {
        timer = loop.eventLoop.assumeIsolated().scheduleTask(in: .milliseconds(Int64(milliseconds))) {
            self.drop()
        }
    }

    private func closeWhenSent() {
        sendGoAway(after: lastStream)?.assumeIsolated().whenComplete { _ in self.close() }
    }

    /// Sends GOAWAY. The client may retry the requests of later streams on another connection.
    private func sendGoAway(after stream: HTTP2StreamID) -> EventLoopFuture<Void>? {
        let payload = HTTP2Frame.FramePayload.goAway(
            lastStreamID: stream, errorCode: .noError, opaqueData: nil)
        return context?.writeAndFlush(wrapOutboundOut(HTTP2Frame(streamID: .rootStream, payload: payload)))
    }
}
