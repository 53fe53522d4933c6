package import AMBytes
package import AMGossip
import AMSystem
import Glibc
import NIOCore
import NIOPosix
import Synchronization

/// The sockets of a cluster node for packets and streams, plain or over TLS. It performs the actions of the
/// membership protocol and delivers what arrives, without interpreting it.
package final class GossipTransport: Sendable {
    /// Handles an event. It is called on the socket threads, so it must return quickly.
    package typealias Deliver = @Sendable (GossipEvent) -> Void

    private struct Running {
        var group: MultiThreadedEventLoopGroup
        var streams: NIOLoopBound<GossipStreams>
        /// Nil if packets are sent as datagrams.
        var pool: NIOLoopBound<PacketPool>?
    }

    private enum State {
        case open
        case running(Running)
        case stopped
    }

    /// Where the node listens for packets and streams.
    package let boundEndpoint: Endpoint
    let shared: GossipShared
    private let listener: CInt
    /// Nil with TLS.
    private let packets: PacketSocket?
    private let state = Mutex(State.open)

    /// Opens the sockets; nothing is read before `start`.
    /// - Throws: Alertmanager's error message, which follows `unable to initialize gossip mesh: `.
    package init(_ settings: GossipTransportSettings) throws(GossipTransportError) {
        do throws(GossipTransportError) {
            try settings.tls?.check()
            if settings.tls != nil, IPAddress(literal: settings.host) == nil {
                throw GossipTransportError("invalid bind address \"\(settings.host)\"")
            }
        } catch {
            throw GossipTransportError("tls transport: \(error.text)")
        }
        let sockets = try GossipSockets(settings)
        var settings = settings
        var limit = rlimit()
        if getrlimit(__rlimit_resource_t(RLIMIT_NOFILE.rawValue), &limit) == 0 {
            let descriptors = Int(min(limit.rlim_cur, 1 << 30))
            settings.limits = settings.limits.affordable(descriptors: descriptors)
        }
        let shared = GossipShared(settings)
        self.shared = shared
        boundEndpoint = sockets.endpoint
        listener = sockets.listener
        packets = sockets.packets.map { PacketSocket($0, isV6: sockets.isV6, shared) }
    }

    deinit { stop() }

    /// The counters since startup.
    package var counts: GossipTransportCounts { shared.tally.now }

    /// From now on, closes each incoming connection unread, drops each packet, and contacts nobody. Once a
    /// minute, a notice names a sender and the reason.
    package func rejectPeers(reason: String) { shared.setRejection(reason) }

    /// Ends the effect of `rejectPeers`.
    package func admitPeers() { shared.setRejection(nil) }

    /// Sets a function that runs before anything from a peer is admitted, and that may call `rejectPeers`.
    package func beforeAdmitting(_ check: @escaping @Sendable () -> Void) { shared.beforeAdmitting(check) }

    /// Starts to receive. Call it once; after `stop` it does nothing.
    package func start(deliver: @escaping Deliver) {
        guard state.withLock({ if case .open = $0 { true } else { false } }) else { return }
        shared.open(deliver)
        shared.coders.start()
        let group = MultiThreadedEventLoopGroup(numberOfThreads: packets == nil ? 2 : 1)
        let tls = shared.settings.tls
        let streamLoop = group.next()
        let streams = bound(on: streamLoop) { [shared] in
            GossipStreams(shared, streamLoop, tls.map(GossipTLSContexts.init))
        }
        var pool: NIOLoopBound<PacketPool>?
        if let tls {
            let loop = group.next()
            let from = boundEndpoint.description
            pool = bound(on: loop) { [shared] in
                PacketPool(shared, loop, GossipTLSContexts(tls), from: from)
            }
        }
        listen(streams)
        packets?.start()
        state.withLock { $0 = .running(Running(group: group, streams: streams, pool: pool)) }
    }

    private func bound<Value>(
        on loop: any EventLoop, _ make: @escaping @Sendable () -> Value
    ) -> NIOLoopBound<Value> {
        let made = try? loop.submit { NIOLoopBound(make(), eventLoop: loop) }.wait()
        guard let made else {
            preconditionFailure("A new event loop must accept work.")
        }
        return made
    }

    private func listen(_ streams: NIOLoopBound<GossipStreams>) {
        let shared = shared
        let bootstrap = ServerBootstrap(group: streams.eventLoop)
            .serverChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture {
                    try channel.pipeline.syncOperations.addHandler(AcceptErrorHandler(shared))
                }
            }
            .childChannelOption(.tcpOption(.tcp_nodelay), value: 1)
            .childChannelOption(.socketOption(.so_keepalive), value: 1)
            .childChannelOption(.allowRemoteHalfClosure, value: shared.settings.tls == nil)
            .childChannelOption(.autoRead, value: false)
            .childChannelInitializer { channel in
                channel.eventLoop.makeCompletedFuture { try streams.value.accept(channel) }
            }
        let descriptor = listener
        bootstrap.withBoundSocket(descriptor).whenComplete { result in
            switch result {
            case .success:
                // SwiftNIO has called `listen` again with a smaller backlog. Restore the larger one.
                _ = Glibc.listen(descriptor, ListeningSocket.backlog)
            case .failure(let error):
                shared.notice("listen", "failed to accept gossip connections: \(error)")
            }
        }
    }

    /// Performs an action of the membership protocol, on any thread. Actions that do not concern sockets are
    /// ignored.
    package func perform(_ action: GossipAction) {
        switch action {
        case .send where shared.rejection != nil: break
        case .dial(let dial) where shared.rejection != nil:
            shared.deliver(.ended(dial.id, .failed("this node rejects all peers")))
        case .send(let endpoint, let packet):
            if let packets { return packets.send(packet, to: endpoint) }
            onPool { $0.send(packet, to: endpoint) }
        case .dial(let dial): onStreams { $0.dial(dial) }
        case .reply(let reply): onStreams { $0.reply(reply) }
        case .close(let id): onStreams { $0.close(id) }
        case .askState, .deliver, .deliverState, .notice, .log: break
        }
    }

    /// Reports that the receiver has handled the `count` oldest packets (`GossipEvent.datagram`), which frees
    /// capacity for new ones. Without these calls, packets are dropped once the limit is reached.
    package func didHandlePackets(_ count: Int) { shared.took(count) }

    private func onStreams(_ work: @escaping @Sendable (GossipStreams) -> Void) {
        state.withLock { state in
            guard case .running(let running) = state else { return }
            let streams = running.streams
            streams.eventLoop.execute { work(streams.value) }
        }
    }

    private func onPool(_ work: @escaping @Sendable (PacketPool) -> Void) {
        state.withLock { state in
            guard case .running(let running) = state, let pool = running.pool else { return }
            pool.eventLoop.execute { work(pool.value) }
        }
    }

    /// Closes all sockets; nothing is delivered afterwards. Must not be called on a thread of the transport.
    package func stop() {
        let former = state.withLock { state in
            defer { state = .stopped }
            return state
        }
        switch former {
        case .stopped: return
        case .open:
            _ = Glibc.close(listener)
            packets?.stop()
        case .running(let running):
            shared.close()
            packets?.stop()
            shared.coders.stop().wait()
            running.group.stop().wait()
        }
    }
}

/// Reports failures of the listening socket.
final class AcceptErrorHandler: ChannelInboundHandler {
    typealias InboundIn = any Channel

    private let shared: GossipShared

    init(_ shared: GossipShared) { self.shared = shared }

    func errorCaught(context: ChannelHandlerContext, error: any Error) {
        if shared.settings.tls != nil { shared.tally.add(\.readErrors) }
        let text = (error as? IOError).map { "accept: \(SystemError.text($0.errnoCode))" } ?? "\(error)"
        shared.notice("accept", "failed to accept a gossip connection: \(text)")
        context.fireErrorCaught(error)
    }
}
