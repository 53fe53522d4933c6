import AMSystem
import Glibc
import NIOCore
import Synchronization

/// Counts the connections of a listener, accepts no more than the limit, and pauses when the system runs out
/// of descriptors. A handler in the listener's pipeline.
final class ConnectionLimiter: ChannelDuplexHandler {
    typealias InboundIn = any Channel
    typealias OutboundIn = any Channel

    private let descriptor: CInt
    private let shared: ServerShared
    private let loops: [NIOLoopBound<ServerLoop>]
    private var context: ChannelHandlerContext?

    /// The limit is reached; the next connection is accepted when one closes.
    private var isFull = false
    /// Increases each time accepting resumes. A task that was scheduled under an earlier value does nothing.
    private var rounds = 0
    /// Accepting has failed and is tried again after `pause`.
    private var isPaused = false
    private var pause = ConnectionLimiter.minPause
    private var fullNotice = RepeatedNotice()
    private var failureNotice = RepeatedNotice()

    /// The backoff after a failure. It doubles with each failure, up to `maxPause`.
    private static let minPause = TimeAmount.milliseconds(50)
    private static let maxPause = TimeAmount.seconds(1)

    /// `loops` are the event loops that serve the connections.
    init(descriptor: CInt, shared: ServerShared, loops: [NIOLoopBound<ServerLoop>]) {
        self.descriptor = descriptor
        self.shared = shared
        self.loops = loops
    }

    func handlerAdded(context: ChannelHandlerContext) { self.context = context }

    func handlerRemoved(context: ChannelHandlerContext) { self.context = nil }

    func channelRead(context: ChannelHandlerContext, data: NIOAny) {
        let connection = unwrapInboundIn(data)
        pause = Self.minPause
        shared.counters.connectionAccepted()
        let shared = shared
        connection.closeFuture.whenComplete { _ in shared.connectionClosed() }
        context.fireChannelRead(data)
    }

    func read(context: ChannelHandlerContext) {
        guard !isFull, !isPaused else { return }
        let limit = shared.configuration.limits.connections
        guard shared.counters.openConnections >= limit else {
            context.read()
            return
        }
        isFull = true
        shared.wait(NIOLoopBound(self, eventLoop: context.eventLoop))
        // Check again, because a connection may have closed between the check above and `wait`.
        if shared.counters.openConnections < limit { resumeAccepting() } else { closeIdleIfNeeded() }
    }

    /// Resumes accepting after a connection was closed.
    func resumeAccepting() {
        guard isFull, let context else { return }
        isFull = false
        rounds += 1
        read(context: context)
    }

    // MARK: Closing idle connections

    /// Whether a client waits to be accepted.
    private var hasWaitingClient: Bool {
        var wanted = pollfd(fd: descriptor, events: Int16(POLLIN), revents: 0)
        return poll(&wanted, 1, 0) == 1
    }

    /// Closes the connection that has been idle the longest, if a new client waits to be accepted. Idle
    /// connections are not closed without that need, because a request in transit on one would be lost.
    private func closeIdleIfNeeded() {
        guard hasWaitingClient else { return checkLater() }
        let limit = shared.configuration.limits.connections
        if let times = fullNotice.recordEvent(at: .now) {
            shared.configuration.notice(.connectionLimitReached(limit: limit, times: times))
        }
        let round = rounds
        closeLongestIdle { limiter in
            if limiter.rounds == round { limiter.checkLater() }
        }
    }

    /// Asks the event loops in turn to close an idle connection, which leads to `resumeAccepting`. Calls
    /// `otherwise` if there is none.
    private func closeLongestIdle(
        from index: Int = 0, otherwise: @escaping @Sendable (ConnectionLimiter) -> Void = { _ in }
    ) {
        guard index < loops.count, let context else { return otherwise(self) }
        let bound = NIOLoopBound(self, eventLoop: context.eventLoop)
        let (loop, shared) = (loops[index], shared)
        shared.execute(on: loop.eventLoop) {
            guard !loop.value.closeLongestIdle() else { return }
            shared.execute(on: bound.eventLoop) {
                bound.value.closeLongestIdle(from: index + 1, otherwise: otherwise)
            }
        }
    }

    private func checkLater() {
        guard let context else { return }
        let bound = NIOLoopBound(self, eventLoop: context.eventLoop)
        let round = rounds
        context.eventLoop.scheduleTask(in: .milliseconds(100)) {
            if bound.value.rounds == round { bound.value.closeIdleIfNeeded() }
        }
    }

    // MARK: Failures

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        // The client closed its connection before it was accepted.
        if (error as? IOError)?.errnoCode == ECONNABORTED { return }
        if let times = failureNotice.recordEvent(at: .now) {
            let text = (error as? IOError).map { "accept: \(SystemError.text($0.errnoCode))" } ?? "\(error)"
            shared.configuration.notice(.acceptFailed(text: text, times: times))
        }
        pauseAccepting(context)
        context.fireErrorCaught(error)
    }

    /// Stops accepting for a while after `accept` has failed. The client is still waiting, so without a pause
    /// the listener would retry in a busy loop.
    private func pauseAccepting(_ context: ChannelHandlerContext) {
        guard !isPaused else { return }
        isPaused = true
        setReading(false, context)
        closeLongestIdle()
        let bound = NIOLoopBound(self, eventLoop: context.eventLoop)
        context.eventLoop.scheduleTask(in: pause) { bound.value.resumeAfterPause() }
        pause = min(pause * 2, Self.maxPause)
    }

    private func resumeAfterPause() {
        guard isPaused, let context else { return }
        isPaused = false
        setReading(true, context)
    }

    /// Switches the channel's automatic reading, which also reads at once when switched on.
    private func setReading(_ isOn: Bool, _ context: ChannelHandlerContext) {
        // This fails only on a closed channel, which does not read.
        try? context.channel.syncOptions?.setOption(.autoRead, value: isOn)
    }
}
