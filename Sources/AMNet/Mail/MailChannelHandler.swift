import AMBytes
import NIOCore
import NIOSSL
import NIOTLS

/// The handler that assembles the replies of a mail server. Confined to its event loop.
final class MailChannelHandler: ChannelInboundHandler {
    typealias InboundIn = ByteBuffer

    private var reader = MailReplyReader()
    private var ready: [MailReply] = []
    private var waiting: EventLoopPromise<MailReply>?
    private var securing: EventLoopPromise<Void>?
    private var isSecured = false
    /// Why no more replies arrive.
    private(set) var failure: TransportFailure?
    private let deadline: NIODeadline
    private var timer: Scheduled<Void>?
    /// The timeout for the server's greeting in milliseconds, or nil for none.
    private let greetingLimit: Int?
    private var greetingTimer: Scheduled<Void>?

    /// The maximum number of unrequested replies that are buffered.
    private static let readyLimit = 64

    init(deadline: NIODeadline, greetingLimit: Int?) {
        self.deadline = deadline
        self.greetingLimit = greetingLimit
    }

    func handlerAdded(context: ChannelHandlerContext) { setDeadline(deadline, of: context.channel) }

    /// Sets when the session fails and the connection is closed.
    func setDeadline(_ deadline: NIODeadline, of channel: any Channel) {
        guard failure == nil else { return }
        timer?.cancel()
        let handler = NIOLoopBound(self, eventLoop: channel.eventLoop)
        timer = channel.eventLoop.scheduleTask(deadline: deadline) {
            handler.value.end(with: TransportFailure(.timeout, "context deadline exceeded"))
            channel.close(promise: nil)
        }
    }

    func channelActive(context: ChannelHandlerContext) {
        if let greetingLimit {
            let bound = NIOLoopBound((handler: self, context: context), eventLoop: context.eventLoop)
            greetingTimer = context.eventLoop.scheduleTask(in: .milliseconds(Int64(greetingLimit))) {
                let (handler, context) = bound.value
                handler.fail(TransportFailure(.timeout, "i/o timeout"), context)
            }
        }
        context.fireChannelActive()
    }

    func handlerRemoved(context: ChannelHandlerContext) {
        timer?.cancel()
        end(with: TransportFailure(.connection, "EOF"))
    }

    func next(on eventLoop: any EventLoop) -> EventLoopFuture<MailReply> {
        if !ready.isEmpty { return eventLoop.makeSucceededFuture(ready.removeFirst()) }
        if let failure { return eventLoop.makeFailedFuture(failure) }
        precondition(waiting == nil, "a conversation waits for one reply at a time")
        let promise = eventLoop.makePromise(of: MailReply.self)
        waiting = promise
        return promise.futureResult
    }

    /// Returns a future that completes when the TLS handshake does.
    func secured(on eventLoop: any EventLoop) -> EventLoopFuture<Void> {
        if isSecured { return eventLoop.makeSucceededVoidFuture() }
        if let failure { return eventLoop.makeFailedFuture(failure) }
        let promise = eventLoop.makePromise(of: Void.self)
        securing = promise
        return promise.futureResult
    }

    /// Discards what was received before encryption: it could be forged.
    func forgetPlainText() {
        reader = MailReplyReader()
        ready = []
        isSecured = false
    }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        greetingTimer?.cancel()
        greetingTimer = nil
        do throws(TransportFailure) {
            for byte in unwrapInboundIn(data).readableBytesView {
                guard let reply = try reader.take(byte) else { continue }
                if let promise = waiting {
                    waiting = nil
                    promise.succeed(reply)
                } else if ready.count < Self.readyLimit {
                    ready.append(reply)
                } else {
                    throw TransportFailure(.connection, "unexpected data from the mail server")
                }
            }
        } catch {
            fail(error, context)
        }
    }

    func userInboundEventTriggered(context: ChannelHandlerContext, event: Any) {
        if case TLSUserEvent.handshakeCompleted = event {
            isSecured = true
            securing?.succeed()
            securing = nil
        }
        context.fireUserInboundEventTriggered(event)
    }

    func channelInactive(context: ChannelHandlerContext) {
        let message = reader.isInside ? "unexpected EOF" : "EOF"
        end(with: TransportFailure(.connection, message))
        context.fireChannelInactive()
    }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        fail(MailFailures.cause(error), context)
    }

    private func fail(_ failure: TransportFailure, _ context: ChannelHandlerContext) {
        end(with: failure)
        context.close(promise: nil)
    }

    private func end(with failure: TransportFailure) {
        if self.failure == nil { self.failure = failure }
        timer?.cancel()
        greetingTimer?.cancel()
        waiting?.fail(failure)
        waiting = nil
        securing?.fail(failure)
        securing = nil
    }
}
