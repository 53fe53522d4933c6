import AMSystem
import Dispatch
import NIOCore
import NIOPosix

// SwiftNIO reports a shutdown on Swift's global thread pool unless it is given a queue; `Tasks` explains why
// that pool is not used. A shutdown error only means that the threads have exited already. A queue needs a
// thread, and Dispatch waits forever if the system cannot create one. In that case the threads are left
// running until the process exits.

extension EventLoopGroup {
    /// Ends the threads. The latch opens after that.
    @discardableResult
    func stop() -> Latch {
        let ended = Latch()
        if SystemThread.canStart {
            shutdownGracefully(queue: DispatchQueue(label: "shutdown")) { _ in ended.open() }
        } else {
            ended.open()
        }
        return ended
    }
}

extension NIOThreadPool {
    /// Stops the pool's threads, opens the latch, and then stops `group`, which the pool's jobs may use.
    @discardableResult
    func stop(before group: (any EventLoopGroup)? = nil) -> Latch {
        let ended = Latch()
        guard SystemThread.canStart else {
            ended.open()
            return ended
        }
        shutdownGracefully(queue: DispatchQueue(label: "shutdown")) { _ in
            ended.open()
            group?.stop()
        }
        return ended
    }
}
