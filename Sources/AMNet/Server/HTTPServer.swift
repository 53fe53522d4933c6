package import AMMessages
import AMSystem
import Glibc
import NIOCore
import NIOPosix
import Synchronization

/// A server for HTTP/1.1, plain or over TLS, and for HTTP/2 over TLS. It passes each complete request to a
/// closure, together with a responder.
package final class HTTPServer: Sendable {
    /// Handles one request. It is called on a thread that serves many connections, so it must not block. The
    /// responder may be used later, from any thread.
    package typealias Handler = @Sendable (HTTPRequest, HTTPResponder) -> Void

    private enum State {
        case new
        case running(Running)
        case stopped
    }

    private struct Running {
        var group: MultiThreadedEventLoopGroup
        var loops: [NIOLoopBound<ServerLoop>]
        var listeners: [any Channel] = []
    }

    private let shared: ServerShared
    private let state = Mutex(State.new)

    /// A server that does not listen yet.
    package init(configuration: HTTPServerConfiguration, handler: @escaping Handler) {
        var configuration = configuration
        configuration.limits.connections = min(
            configuration.limits.connections, DescriptorBudget.current().clients)
        shared = ServerShared(configuration: configuration, handler: handler)
    }

    /// The current load.
    package var counts: HTTPServerCounts { shared.counters.current }

    /// Starts to listen.
    /// - Returns: The bound addresses as Go prints them, in the order of the configuration.
    /// - Throws: If one address cannot be used or the TLS settings are invalid. Then no socket stays open.
    package func start() throws(HTTPServerError) -> [String] {
        guard state.withLock({ if case .new = $0 { true } else { false } }) else {
            throw HTTPServerError(.state, "the server was started before")
        }
        if let tls = shared.configuration.tls { try tls().get().check() }
        let sockets = try openSockets()
        let addresses = sockets.map(\.boundAddress)
        let group = MultiThreadedEventLoopGroup(numberOfThreads: max(shared.configuration.loops, 1))
        let loops = makeLoops(group)
        var running = Running(group: group, loops: loops)
        shared.pool.start()
        for (index, socket) in sockets.enumerated() {
            do {
                running.listeners.append(try listener(on: socket, running))
            } catch {
                for later in sockets[(index + 1)...] { later.close() }
                end(running, deadlineMilliseconds: 0)
                throw HTTPServerError(.bind, "listen tcp \(socket.boundAddress): \(error)")
            }
        }
        state.withLock { $0 = .running(running) }
        return addresses
    }

    /// Stops the server: accepts no new connections, closes idle ones, lets requests in progress finish until
    /// the deadline, and then closes the rest. Returns when all are closed. Do not call it on a thread of the
    /// server.
    package func stop(deadlineMilliseconds: Int) {
        let running: Running? = state.withLock { state in
            defer { state = .stopped }
            if case .running(let running) = state { return running }
            return nil
        }
        if let running { end(running, deadlineMilliseconds: deadlineMilliseconds) }
    }

    private func openSockets() throws(HTTPServerError) -> [ListeningSocket] {
        var sockets: [ListeningSocket] = []
        do throws(HTTPServerError) {
            for listener in shared.configuration.listen {
                switch listener {
                case .address(let text) where text.hasPrefix("vsock://"):
                    sockets.append(try ListeningSocket(vsock: text))
                case .address(let text): sockets.append(try ListeningSocket(try ListenAddress(text)))
                case .descriptor(let descriptor): sockets.append(try ListeningSocket(adopting: descriptor))
                }
            }
        } catch {
            for socket in sockets { socket.close() }
            throw error
        }
        return sockets
    }

    private func makeLoops(_ group: MultiThreadedEventLoopGroup) -> [NIOLoopBound<ServerLoop>] {
        let shared = shared
        return group.makeIterator().compactMap { eventLoop in
            let made = eventLoop.submit {
                NIOLoopBound(ServerLoop(shared: shared, eventLoop: eventLoop), eventLoop: eventLoop)
            }
            // This cannot fail, because a new event loop always accepts work.
            return try? made.wait()
        }
    }

    private func listener(on socket: ListeningSocket, _ running: Running) throws -> any Channel {
        let shared = shared
        let loops = running.loops
        let descriptor = socket.descriptor
        var bootstrap = ServerBootstrap(group: running.group)
            .serverChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    let limiter = ConnectionLimiter(descriptor: descriptor, shared: shared, loops: loops)
                    try channel.pipeline.syncOperations.addHandler(limiter)
                }
            }
            // Accept one connection at a time, so that the limiter checks the limit before each.
            .serverChannelOption(.maxMessagesPerRead, value: 1)
            .childChannelOption(.allowRemoteHalfClosure, value: true)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    for loop in loops where loop.eventLoop === channel.eventLoop {
                        try ServerConnectionHandler.install(on: channel, loop.value)
                    }
                }
            }
        if socket.isTCP {
            bootstrap =
                bootstrap
                .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
                // Idle connections have no timeout, so the kernel probes whether the client is still there.
                // Source: Go net `KeepAliveConfig`, whose defaults these are.
                .childChannelOption(.socketOption(.so_keepalive), value: 1)
                .childChannelOption(.tcpOption(.init(rawValue: TCP_KEEPIDLE)), value: 15)
                .childChannelOption(.tcpOption(.init(rawValue: TCP_KEEPINTVL)), value: 15)
                .childChannelOption(.tcpOption(.init(rawValue: TCP_KEEPCNT)), value: 9)
        }
        let channel = try bootstrap.withBoundSocket(descriptor).wait()
        // SwiftNIO has called `listen` again with a smaller backlog. Restore the larger one.
        _ = listen(descriptor, ListeningSocket.backlog)
        return channel
    }

    private func end(_ running: Running, deadlineMilliseconds: Int) {
        for listener in running.listeners {
            // A failure means that it is closed already.
            try? listener.close().wait()
        }
        let deadline = NIODeadline.now() + .milliseconds(Int64(max(deadlineMilliseconds, 0)))
        let stopped = running.loops.map { loop in
            loop.eventLoop.flatSubmit { loop.value.stop(deadline: deadline) }
        }
        for future in stopped {
            // This future cannot fail.
            try? future.wait()
        }
        shared.loopsEnd()
        shared.pool.stop()
        running.group.stop().wait()
    }
}
