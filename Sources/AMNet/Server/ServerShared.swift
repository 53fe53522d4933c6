import AMBytes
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
