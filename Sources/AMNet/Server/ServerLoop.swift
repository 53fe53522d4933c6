import AMSystem
import AMText
import NIOCore
import NIOSSL

/// A connection or HTTP/2 stream, with the operations that the server needs for shutdown and for evicting
/// idle connections.
protocol OpenConnection: AnyObject {
    /// Closes it after the response to the last request.
    func stop()
    /// Closes it, whatever is in progress.
    func close()
    /// Closes it without waiting for the client.
    func drop()
    /// Returns its priority for being closed when there are too many connections, or nil if a request is in
    /// progress.
    func idleRank(at now: SteadyTime) -> ServerConnection.IdleRank?
}

extension ChannelHandlerContext {
    /// Calls `close`, and does not wait for the client's response to the TLS close_notify.
    func closeWithoutWaiting(_ close: () -> Void) {
        // The TLS handler would wait for the client's close_notify. Closing through that handler's own
        // context bypasses the handler, so the socket closes at once.
        let layer = try? pipeline.syncOperations.context(handlerType: NIOSSLServerHandler.self)
        close()
        layer?.close(promise: nil)
    }
}

/// The connections of one event loop. Confined to that loop.
final class ServerLoop {
    let shared: ServerShared
    let eventLoop: any EventLoop
    /// Nil for plain HTTP.
    let tls: ServerTLSSource?
    private(set) var isStopping = false

    private var handlers: [ObjectIdentifier: any OpenConnection] = [:]
    private var emptied: EventLoopPromise<Void>?

    init(shared: ServerShared, eventLoop: any EventLoop) {
        self.shared = shared
        self.eventLoop = eventLoop
        tls = shared.configuration.tls.map(ServerTLSSource.init)
    }

    func add(_ handler: any OpenConnection) {
        handlers[ObjectIdentifier(handler)] = handler
    }

    func remove(_ handler: any OpenConnection) {
        handlers[ObjectIdentifier(handler)] = nil
        guard handlers.isEmpty else { return }
        emptied?.succeed(())
        emptied = nil
    }

    /// Closes idle connections, and lets requests in progress finish. At the deadline, it closes all
    /// remaining connections. The future completes when no connection is left.
    func stop(deadline: NIODeadline) -> EventLoopFuture<Void> {
        isStopping = true
        let promise = eventLoop.makePromise(of: Void.self)
        emptied = promise
        for handler in Array(handlers.values) { handler.stop() }
        if handlers.isEmpty {
            emptied = nil
            promise.succeed(())
        } else {
            let bound = NIOLoopBound(self, eventLoop: eventLoop)
            let cut = eventLoop.scheduleTask(deadline: deadline) {
                for handler in Array(bound.value.handlers.values) { handler.close() }
            }
            promise.futureResult.whenComplete { _ in cut.cancel() }
        }
        return promise.futureResult
    }

    /// Closes the connection that has been idle the longest, and returns whether there was one.
    func closeLongestIdle() -> Bool {
        let now = SystemClock.now().steady
        var longest: (handler: any OpenConnection, rank: ServerConnection.IdleRank)?
        for handler in handlers.values {
            guard let rank = handler.idleRank(at: now) else { continue }
            if let longest, longest.rank <= rank { continue }
            longest = (handler, rank)
        }
        longest?.handler.drop()
        return longest != nil
    }
}
