import AMMessages
import NIOCore
import NIOPosix
import Synchronization

/// The state that all connections of one server share, on any thread.
final class ServerShared: Sendable {
    /// The configuration, with the connection limit lowered to what the file descriptor limit allows.
    let configuration: HTTPServerConfiguration
    let handler: HTTPServer.Handler
    /// Runs the closures of streamed responses.
    let pool: NIOThreadPool
    let counters = ServerCounters()

    private let acceptsWork = Mutex(true)
    private let waiting = Mutex<[NIOLoopBound<ConnectionLimiter>]>([])
    /// By `ClientRejection.kind`.
    private let rejections = Mutex<[String: RepeatedNotice]>([:])

    init(configuration: HTTPServerConfiguration, handler: @escaping HTTPServer.Handler) {
        self.configuration = configuration
        self.handler = handler
        pool = NIOThreadPool(numberOfThreads: max(configuration.streamThreads, 1))
    }

    /// Runs work on an event loop, unless the loops have ended. A late response is dropped then.
    func execute(on loop: any EventLoop, _ work: @escaping @Sendable () -> Void) {
        acceptsWork.withLock { acceptsWork in
            if acceptsWork { loop.execute(work) }
        }
    }

    /// After this call no work is passed to the loops.
    func loopsEnd() { acceptsWork.withLock { $0 = false } }

    /// Reports a client that was rejected in its handshake. If no notice about its certificate is due, it
    /// counts as an ordinary failed handshake. So does a client without a certificate, such as a health check.
    func report(_ rejection: ClientRejection, from remote: String, at now: ContinuousClock.Instant = .now) {
        let times: Int? =
            switch rejection {
            case .missing: nil
            case .invalid, .names:
                rejections.withLock { $0[rejection.kind, default: RepeatedNotice()].recordEvent(at: now) }
            }
        guard let times else {
            return configuration.notice(.handshakeFailed(remote: remote, text: rejection.text))
        }
        configuration.notice(.certificateRejected(remote: remote, text: rejection.text, times: times))
    }

    /// Registers a listener that waits for a connection to close.
    func wait(_ limiter: NIOLoopBound<ConnectionLimiter>) { waiting.withLock { $0.append(limiter) } }

    /// Counts a closed connection and resumes the waiting listeners.
    func connectionClosed() {
        counters.connectionClosed()
        let limiters = waiting.withLock { waiting in
            let limiters = waiting
            waiting.removeAll()
            return limiters
        }
        for limiter in limiters { execute(on: limiter.eventLoop) { limiter.value.resumeAccepting() } }
    }
}
