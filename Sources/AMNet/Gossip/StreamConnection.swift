import AMGossip
import Glibc
import NIOCore
import NIOTLS

/// Reads, writes and enforces the timeouts of a TCP connection between two nodes. It carries one *stream* at
/// a time: a message with at most one reply. It does not interpret the message. Confined to its event loop.
final class StreamConnection: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer
    typealias OutboundOut = ByteBuffer

    enum Event {
        /// The TLS handshake is complete.
        case secured
        case message(StreamMessage)
        case unreadable(WireError)
        /// All bytes have been written to the socket.
        case written
        /// The peer has confirmed that it read the message, and accepts another on this connection.
        case receipt
        /// The connection failed and is closed. `hasBegun` is false if no byte was received.
        case failed(Failure, hasBegun: Bool)
    }

    enum Failure: Equatable {
        /// The peer has closed the connection.
        case endOfInput
        case other(String)

        init(_ error: any Error) {
            self = MailFailures.isEOF(error) ? .endOfInput : .other(GossipFailures.text(error))
        }

        /// The message for the log, as Go writes it.
        var text: String {
            switch self {
            case .endOfInput: "EOF"
            case .other(let text): text
            }
        }
    }

    /// The byte with which a node confirms a message and offers to reuse the connection. No message begins
    /// with it.
    static let receipt: UInt8 = 0xA5

    private var decoder: StreamDecoder
    private var report: ((Event) -> Void)?
    private var context: ChannelHandlerContext?
    private var timer: Scheduled<Void>?
    /// Whether the message is expected now.
    private var isReading = false
    /// Whether nothing but receipts may arrive.
    private var expectsReceipts = false
    /// Why the input has ended, or nil while it is open.
    private var ending: Failure?
    private var outgoing: [UInt8] = []
    private var written = 0

    /// How many bytes are given to the channel at a time. Writing a node's full state at once would block the
    /// event loop and need twice the memory.
    private static let piece = 256 << 10

    /// Whether to read even when no message is expected. TLS needs this for its handshake and its shutdown.
    private let readsAhead: Bool

    init(_ decoder: StreamDecoder, readsAhead: Bool = false) {
        self.decoder = decoder
        self.readsAhead = readsAhead
    }

    /// Sets the handler of events. It is released when the connection is closed.
    func serve(_ handler: @escaping (Event) -> Void) { self.report = handler }

    func handlerAdded(context: ChannelHandlerContext) { self.context = context }

    func handlerRemoved(context: ChannelHandlerContext) {
        inputEnded(.endOfInput, isOutputClosed: true)
        self.context = nil
    }

    /// Starts to read and decode a message.
    func beginReading() {
        isReading = true
        if decoder.isWorking { return decode() }
        if let ending { return fail(ending) }
        context?.read()
    }

    /// Reads receipts from now on. Any other input, or EOF, makes the connection fail.
    func expectReceipts() {
        expectsReceipts = true
        if let ending { return fail(ending) }
        context?.read()
    }

    /// Replaces the decoder with one for the next message, and returns the previous decoder.
    func replaceDecoder(_ next: StreamDecoder) -> StreamDecoder { exchange(&decoder, with: next) }

    /// Writes bytes. The event `written` follows when all have been written to the socket.
    func write(_ bytes: [UInt8]) {
        outgoing = bytes
        written = 0
        writePiece()
    }

    /// Writes bytes that must not share a TLS record with the bytes that follow.
    func writeAlone(_ bytes: [UInt8]) {
        guard let context else { return }
        context.writeAndFlush(wrapOutboundOut(ByteBuffer(bytes: bytes)), promise: nil)
    }

    /// Sets the deadline of the current step; it replaces the previous one.
    func limit(_ deadline: NIODeadline) {
        timer?.cancel()
        guard let context else { return }
        let bound = NIOLoopBound(self, eventLoop: context.eventLoop)
        timer = context.eventLoop.scheduleTask(deadline: deadline) { bound.value.timeIsUp() }
    }

    /// Handles the deadline. If received bytes are still being decoded, the failure waits for the result.
    private func timeIsUp() {
        let timeout = Failure.other("i/o timeout")
        if isReading, decoder.isWorking { ending = ending ?? timeout } else { fail(timeout) }
    }

    /// Removes the deadline.
    func clearDeadline() {
        timer?.cancel()
        timer = nil
    }

    /// Calls `body` with the time since the peer's system last acknowledged bytes, and the time of a round
    /// trip, or with nil if they are unknown.
    func readTiming(_ body: @escaping ((silence: TimeAmount, roundTrip: TimeAmount)?) -> Void) {
        guard let socket = context?.channel as? any SocketOptionProvider else { return body(nil) }
        socket.getTCPInfo().assumeIsolated().whenComplete { result in
            guard case .success(let info) = result else { return body(nil) }
            body((.milliseconds(Int64(info.tcpi_last_ack_recv)), .microseconds(Int64(info.tcpi_rtt))))
        }
    }

    /// Closes the connection without an event.
    func close() {
        report = nil
        fail(.other("closed"))
    }

    /// Closes the connection with the event `failed`.
    func fail(_ failure: Failure) {
        finish(failure)
        guard let context else { return }
        // Turn reading on, because the TLS layer must receive the peer's close_notify to finish closing.
        if readsAhead { try? context.channel.syncOptions?.setOption(.autoRead, value: true) }
        context.close(promise: nil)
    }

    private func finish(_ failure: Failure) {
        isReading = false
        clearDeadline()
        decoder.end()
        let handler = report
        self.report = nil
        handler?(.failed(failure, hasBegun: decoder.hasBegun))
    }

    // MARK: In

    func channelActive(context: ChannelHandlerContext) {
        if readsAhead || isReading && !decoder.isWorking { context.read() }
        context.fireChannelActive()
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        guard report != nil else { return }
        let buffer = unwrapInboundIn(data)
        if expectsReceipts {
            guard buffer.readableBytesView.elementsEqual([Self.receipt]) else {
                return fail(.other("no receipt"))
            }
            report?(.receipt)
        } else if !decoder.add(buffer) {
            fail(.other("too much data is being received at once"))
        }
    }

    func channelReadComplete(context: ChannelHandlerContext) {
        guard isReading else {
            if expectsReceipts || readsAhead && !decoder.hasBegun { context.read() }
            return
        }
        if decoder.isWorking { decode() } else if ending == nil { context.read() }
    }

    private func decode() {
        decoder.work { [self] outcome in
            guard isReading else { return }
            switch outcome {
            case .more:
                if decoder.isWorking { return decode() }
                if let ending { return fail(ending) }
                context?.read()
            case .message(let message):
                isReading = false
                report?(.message(message))
            case .unreadable(let error):
                isReading = false
                report?(.unreadable(error))
            }
        }
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if case ChannelEvent.inputClosed? = event as? ChannelEvent {
            inputEnded(.endOfInput, isOutputClosed: false)
        }
        if case .handshakeCompleted? = event as? TLSUserEvent { report?(.secured) }
        context.fireUserInboundEventTriggered(event)
    }

    func channelInactive(context: ChannelHandlerContext) {
        inputEnded(.endOfInput, isOutputClosed: true)
        context.fireChannelInactive()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        inputEnded(Failure(error), isOutputClosed: true)
        context.close(promise: nil)
    }

    /// Handles the end of the input. With `isOutputClosed`, the output is closed too. If bytes are still being
    /// decoded, the failure waits for the result, because they may complete the message.
    private func inputEnded(_ failure: Failure, isOutputClosed: Bool) {
        if ending == nil {
            ending = failure == .endOfInput && decoder.hasBegun ? .other("unexpected EOF") : failure
        }
        guard let ending else { return }
        if isReading {
            if decoder.isWorking { decode() } else { fail(ending) }
        } else if isOutputClosed || expectsReceipts {
            fail(ending)
        }
    }

    // MARK: Out

    private func writePiece() {
        guard let context else { return }
        let until = min(written + Self.piece, outgoing.count)
        var buffer = context.channel.allocator.buffer(capacity: until - written)
        buffer.writeBytes(outgoing[written..<until])
        written = until
        let bound = NIOLoopBound(self, eventLoop: context.eventLoop)
        let done = context.eventLoop.makePromise(of: Void.self)
        done.futureResult.whenComplete { bound.value.pieceWritten($0) }
        context.writeAndFlush(wrapOutboundOut(buffer), promise: done)
    }

    private func pieceWritten(_ result: Result<Void, any Error>) {
        guard report != nil else { return }
        if case .failure(let error) = result { return fail(Failure(error)) }
        if written < outgoing.count { return writePiece() }
        outgoing = []
        report?(.written)
    }
}
