import AMMessages
import AMText
import Glibc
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
    private let address: String
    private let progress: RelayProgress
    /// How long the server may be silent on all its connections before this one gives up on the greeting. Nil
    /// if there is no limit, or the greeting has begun.
    private var greetingLimit: GoDuration?
    private var greetingTimer: Scheduled<Void>?
    /// The code of the previous reply, or nil before the greeting.
    private var lastCode: Int?
    private var connectedAt: NIODeadline = .distantFuture

    /// The maximum number of unrequested replies that are buffered.
    private static let readyLimit = 64

    init(_ server: MailServer, deadline: NIODeadline, progress: RelayProgress) {
        self.deadline = deadline
        self.progress = progress
        address = MailFailures.address(host: server.host, port: server.port)
        greetingLimit = server.greetingMilliseconds.map { .milliseconds(Int64($0)) }
    }

    func handlerAdded(context: ChannelHandlerContext) { setDeadline(deadline, of: context.channel) }

    /// Sets when the session fails and the connection is closed.
    func setDeadline(_ deadline: NIODeadline, of channel: any Channel) {
        guard failure == nil else { return }
        timer?.cancel()
        let handler = NIOLoopBound(self, eventLoop: channel.eventLoop)
        timer = channel.eventLoop.scheduleTask(deadline: deadline) {
            handler.value.timeOut("context deadline exceeded", channel)
        }
    }

    func channelActive(context: ChannelHandlerContext) {
        connectedAt = context.eventLoop.now
        if let greetingLimit {
            awaitGreeting(for: .nanoseconds(greetingLimit.nanoseconds), on: context.channel)
        }
        context.fireChannelActive()
    }

    /// A busy server greets its connections in turn. So the wait continues while it serves others.
    private func awaitGreeting(for wait: TimeAmount, on channel: any Channel) {
        let bound = NIOLoopBound(self, eventLoop: channel.eventLoop)
        greetingTimer = channel.eventLoop.scheduleTask(in: wait) {
            let handler: MailChannelHandler = bound.value
            if let limit = handler.greetingLimit, let silence = handler.progress.silence(), silence < limit {
                handler.awaitGreeting(for: .nanoseconds(limit.nanoseconds - silence.nanoseconds), on: channel)
            } else {
                handler.timeOut("i/o timeout", channel)
            }
        }
    }

    private func timeOut(_ cause: String, _ channel: any Channel) {
        var text: String = cause
        if greetingLimit != nil {
            text += ": no greeting came from \(address)"
            // A server that expects TLS never greets a plain connection. One that has greeted others is busy.
            if progress.silence() == nil {
                text += "; if the server starts with TLS, set force_implicit_tls: true"
            }
        }
        end(with: TransportFailure(.timeout, text))
        channel.close(promise: nil)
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
        (greetingTimer, greetingLimit) = (nil, nil)
        do throws(TransportFailure) {
            for byte in unwrapInboundIn(data).readableBytesView {
                guard let reply = try reader.take(byte) else { continue }
                if let step = RelayProgress.Step(reply, after: lastCode) { progress.record(step) }
                lastCode = reply.code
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
        let now: NIODeadline = context.eventLoop.now
        let wasForgotten: Bool =
            lastCode == nil && (error as? IOError)?.errnoCode == ECONNRESET && connectedAt <= now
            && RedialingMailConnection.wasForgotten(
                after: GoDuration(nanoseconds: (now - connectedAt).nanoseconds), silence: progress.silence())
        fail(wasForgotten ? RedialingMailConnection.forgotten : MailFailures.cause(error), context)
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
