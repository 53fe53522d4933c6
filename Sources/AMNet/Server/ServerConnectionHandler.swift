import AMMessages
import AMSystem
import AMText
import NIOCore
import NIOHTTP1
import NIOPosix
import NIOSSL
import NIOTLS

/// Connects a `ServerConnection` with its channel: it passes what happens on the channel, and performs the
/// actions. Confined to its event loop.
final class ServerConnectionHandler: ChannelDuplexHandler, RemovableChannelHandler, OpenConnection {
    typealias InboundIn = HTTPServerRequestPart
    typealias OutboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    let loop: ServerLoop
    private(set) var connection: ServerConnection
    /// Checks whether the client is still accepted. Nil for plain HTTP.
    var admission: ClientAdmission?
    /// Set if the channel is a stream of HTTP/2.
    private let stream: HTTP2StreamWriter?
    private var splitter: RequestSplitter
    /// Nil after the channel was closed.
    private var context: ChannelHandlerContext?

    private var actions = FIFOQueue<ServerConnection.Action>()
    private var isPerforming = false
    /// Bytes that are not passed to the channel yet.
    private var output = ByteBuffer()
    /// Set while a streamed response is sent.
    private var producer: PieceProducer?
    /// True between a read and `channelReadComplete`. Flushing waits meanwhile, so that the responses to the
    /// requests of one read are sent together.
    private var isReading = false
    /// Whether a `read` of the channel was deferred because of backpressure.
    private var readIsHeld = false
    /// The timer for `connection.wakeAt`. On a busy connection, each event moves that time later, and
    /// rescheduling each time would be wasteful. So the timer is rescheduled only if the time moves earlier.
    /// Otherwise it fires too early, and is set again.
    private var timer: (task: Scheduled<Void>, time: SteadyTime)?

    init(loop: ServerLoop, remote: String, stream: HTTP2StreamWriter? = nil) {
        self.stream = stream
        self.loop = loop
        splitter = RequestSplitter(headLimit: loop.shared.configuration.limits.headBytes)
        connection = ServerConnection(
            remote: remote, configuration: loop.shared.configuration, counters: loop.shared.counters,
            isHTTP2: stream != nil, at: SystemClock.now())
    }

    /// Builds the pipeline of a newly accepted channel.
    static func install(on channel: any Channel, _ loop: ServerLoop) throws {
        let handler = ServerConnectionHandler(loop: loop, remote: RemoteName.of(channel.remoteAddress))
        let pipeline = channel.pipeline.syncOperations
        if let source = loop.tls { try pipeline.addHandler(TLSDetector(source: source, handler: handler)) }
        let limits = loop.shared.configuration.limits
        var parsing = NIOHTTPDecoderLimitConfiguration()
        parsing.maxHeaderFieldSize = limits.headBytes
        parsing.maxHeaderListSize = limits.headBytes
        parsing.maxHeaderFieldCount = limits.headFields
        try pipeline.addHandler(RequestBytesHandler(handler))
        let decoder = HTTPRequestDecoder(leftOverBytesStrategy: .dropBytes, limitConfiguration: parsing)
        try pipeline.addHandler(ByteToMessageHandler(decoder))
        try pipeline.addHandler(handler)
    }

    /// Passes an event to the connection and performs the actions that follow from it.
    func handle(_ event: ServerConnection.Event) {
        take(event)
        performActions()
    }

    private func take(_ event: ServerConnection.Event) {
        guard context != nil else { return }
        for action in connection.handle(event, at: SystemClock.now()) { actions.append(action) }
    }

    func stop() {
        handle(.unsent(unsentBytes))
        handle(.stop)
    }

    /// Closes an open connection whose client is no longer accepted. This causes no warning, because a valid
    /// client that needs intermediate certificates gets here too. Its next handshake decides.
    private func rejectClient(_ rejection: ClientRejection) {
        notice(.handshakeFailed(remote: connection.remote, text: rejection.text))
        if stream != nil { context?.channel.parent?.close(promise: nil) }
        close()
    }

    func close() { handle(.close) }

    func drop() { context?.closeWithoutWaiting(close) }

    func idleRank(at now: SteadyTime) -> ServerConnection.IdleRank? { connection.idleRank(at: now) }

    /// Reports an event to the operator.
    func notice(_ notice: HTTPServerNotice) { loop.shared.configuration.notice(notice) }

    // MARK: The channel

    func handlerAdded(context: ChannelHandlerContext) {
        self.context = context
        loop.add(self)
        if loop.isStopping { stop() }
        setTimer()
    }

    func channelInactive(context: ChannelHandlerContext) { forget() }

    func handlerRemoved(context: ChannelHandlerContext) { forget() }

    private func forget() {
        guard context != nil else { return }
        context = nil
        timer?.task.cancel()
        timer = nil
        _ = connection.handle(.close, at: SystemClock.now())
        actions = FIFOQueue()
        producer = nil
        loop.remove(self)
    }

    /// Passes received bytes to `parse`, in a form that the parser accepts.
    func receive(_ bytes: ByteBuffer, parse: (ByteBuffer) -> Void) {
        isReading = true
        handle(.bytesArrived)
        var bytes = bytes
        do throws(ServerErrorResponse) {
            while let piece = try splitter.next(from: &bytes) { parse(piece) }
        } catch {
            handle(.received(.malformed(error)))
        }
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        switch unwrapInboundIn(data) {
        case .head(let parsed):
            let head = RequestHead(parsed, isLast: splitter.isLastRequest)
            splitter.headWasParsed(head)
            handle(.received(.head(head)))
        case .body(let bytes): handle(.received(.body(Array(bytes.readableBytesView))))
        case .end:
            splitter.requestHasEnded()
            handle(.received(.end))
        }
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        isReading = false
        performActions()
    }

    func read(context: ChannelHandlerContext) {
        if connection.acceptsInput { context.read() } else { readIsHeld = true }
    }

    func channelWritabilityChanged(context: ChannelHandlerContext) { performActions() }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if case .inputClosed? = event as? ChannelEvent {
            inputHasEnded()
        } else if case .handshakeCompleted(let chosen)? = event as? TLSUserEvent {
            if chosen == "h2" { switchToHTTP2(context) } else { handle(.handshakeCompleted) }
        }
    }

    private func switchToHTTP2(_ context: ChannelHandlerContext) {
        guard !connection.isClosing else { return }
        guard context.channel.isActive else { return close() }
        do {
            let successor = HTTP2Connection(loop: loop, remote: connection.remote, admission: admission)
            try successor.install(on: context.channel)
            context.pipeline.syncOperations.removeHandler(context: context, promise: nil)
        } catch {
            errorCaught(context: context, error: error)
        }
    }

    private func inputHasEnded() {
        handle(.unsent(unsentBytes))
        handle(.received(.closed))
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        switch error {
        case HTTPParserError.headerOverflow: reject(431)
        case HTTPParserError.invalidVersion: reject(505, "unsupported protocol version")
        case HTTPParserError.invalidEOFState, NIOSSLError.uncleanShutdown: inputHasEnded()
        case let error as HTTPParserError: reject(400, error.cause)
        case is ByteToMessageDecoderError: break
        default:
            if connection.isInHandshake, self.context != nil {
                notice(.handshakeFailed(remote: connection.remote, text: "\(error)"))
            }
            handle(.close)
        }
    }

    private func reject(_ status: Int, _ detail: String = "") {
        handle(.received(.malformed(ServerErrorResponse(status: status, detail: detail))))
    }

    // MARK: Actions

    private func performActions() {
        guard !isPerforming else { return }
        isPerforming = true
        repeat {
            while let action = actions.popFirst() { perform(action) }
            if !isReading { flush() }
            if connection.waitsForClient { take(.unsent(unsentBytes)) }
        } while !actions.isEmpty
        isPerforming = false
        if readIsHeld, connection.acceptsInput {
            readIsHeld = false
            context?.read()
        }
        if !isReading { setTimer() }
    }

    private func perform(_ action: ServerConnection.Action) {
        switch action {
        case .handle(let request, let number): pass(request, number)
        case .send(let bytes): output.writeBytes(bytes)
        case .sendHead(let status, let fields): stream?.writeHead(status: status, fields)
        case .produce(let next, let number):
            producer = producer ?? makeProducer(next, number)
            producer?.request()
        case .subscribe(let next, let number):
            next { [shared = loop.shared, bound = NIOLoopBound(self, eventLoop: loop.eventLoop)] piece in
                shared.execute(on: bound.eventLoop) { bound.value.sendLive(piece, of: number) }
            }
        case .closeOutput: closeOutput()
        case .close:
            // Release the producer now: it retains its request, and TLS may take a while to close.
            producer = nil
            flush()
            context?.close(promise: nil)
        }
    }

    /// Sends a piece of an endless body, such as an event stream. The client's certificate is checked again
    /// for each piece, because no further request arrives at which it could be checked.
    private func sendLive(_ piece: [UInt8], of number: Int) {
        if context != nil, let problem = admission?.problem() { return rejectClient(problem) }
        handle(.piece(piece, of: number))
    }

    private func pass(_ request: HTTPRequest, _ number: Int) {
        if let problem = admission?.problem() { return rejectClient(problem) }
        let bound = NIOLoopBound(self, eventLoop: loop.eventLoop)
        let shared = loop.shared
        let responder = HTTPResponder { response in
            if bound.eventLoop.inEventLoop {
                bound.value.handle(.response(response, to: number))
            } else {
                shared.execute(on: bound.eventLoop) { bound.value.handle(.response(response, to: number)) }
            }
        } abort: {
            shared.execute(on: bound.eventLoop) {
                if bound.value.connection.firstNumber <= number { bound.value.close() }
            }
        }
        shared.handler(request, responder)
    }

    private func makeProducer(_ next: @escaping @Sendable () -> [UInt8]?, _ number: Int) -> PieceProducer {
        let bound = NIOLoopBound(self, eventLoop: loop.eventLoop)
        let shared = loop.shared
        return PieceProducer(next: next) { job in
            shared.pool.submit { if case .active = $0 { job() } }
        } deliver: { piece in
            shared.execute(on: bound.eventLoop) {
                if piece == nil { bound.value.producer = nil }
                bound.value.handle(.piece(piece, of: number))
            }
        }
    }

    private func closeOutput() {
        flush()
        let bound = NIOLoopBound(self, eventLoop: loop.eventLoop)
        let closed = loop.eventLoop.makePromise(of: Void.self)
        closed.futureResult.whenComplete { result in
            switch result {
            case .success: bound.value.handle(.outputClosed)
            case .failure: bound.value.handle(.close)
            }
        }
        context?.close(mode: .output, promise: closed)
    }

    private func flush() {
        guard output.readableBytes > 0 else { return }
        let bytes = output
        output = ByteBuffer()
        context?.writeAndFlush(wrapOutboundOut(bytes), promise: nil)
    }

    /// The bytes that are not written to the socket yet.
    private var unsentBytes: Int {
        if let stream { return output.readableBytes + stream.unsentBytes }
        // If the channel cannot report it, assume that nothing is buffered.
        let buffered = (try? context?.channel.syncOptions?.getOption(.bufferedWritableBytes)) ?? 0
        return output.readableBytes + buffered
    }

    // MARK: Timer

    private func setTimer() {
        guard let context, let time = connection.wakeAt else { return }
        if let timer, timer.time <= time { return }
        timer?.task.cancel()
        let bound = NIOLoopBound(self, eventLoop: context.eventLoop)
        let delay = TimeAmount.nanoseconds((time - SystemClock.now().steady).nanoseconds)
        timer = (context.eventLoop.scheduleTask(in: delay) { bound.value.timerFired() }, time)
    }

    private func timerFired() {
        timer = nil
        handle(.unsent(unsentBytes))
        handle(.timer)
    }
}

/// Passes the bytes of requests through the `ServerConnectionHandler` before they are parsed. Bytes of the
/// TLS protocol itself do not reach this handler.
final class RequestBytesHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias InboundOut = ByteBuffer

    private let handler: ServerConnectionHandler

    init(_ handler: ServerConnectionHandler) { self.handler = handler }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        handler.receive(unwrapInboundIn(data)) { context.fireChannelRead(wrapInboundOut($0)) }
    }
}

extension RequestHead {
    fileprivate init(_ head: HTTPRequestHead, isLast: Bool) {
        self.init(
            method: head.method.rawValue, target: head.uri,
            fields: head.headers.map { HTTPFields.Field($0.name, $0.value) },
            isHTTP10: head.version.major < 2 && head.version.minor < 1,
            keepsAlive: head.isKeepAlive && !isLast)
    }
}

extension HTTPParserError {
    /// What is wrong with the request, for its client.
    fileprivate var cause: String {
        switch self {
        case .invalidMethod: "unknown method"
        case .invalidURL: "invalid request target"
        case .invalidHeaderToken: "invalid header name or value"
        case .invalidContentLength: "invalid Content-Length"
        case .invalidChunkSize: "invalid chunk size"
        default: "malformed request"
        }
    }
}

/// The address of a client as text.
enum RemoteName {
    /// `ip:port` as Go prints it: IPv6 in brackets, an IPv4-mapped address as plain IPv4.
    static func of(_ address: NIOCore.SocketAddress?) -> String {
        guard let address, var host = address.ipAddress, let port = address.port else { return "" }
        if host.hasPrefix("::ffff:"), host.contains(".") { host.removeFirst(7) }
        return host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)"
    }
}
