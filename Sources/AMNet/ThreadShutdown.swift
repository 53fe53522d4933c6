import AMSystem
import Dispatch
import NIOCore
import NIOPosix

// SwiftNIO reports a shutdown on Swift's pool, unless it is given a queue. `Tasks` says why that pool is not
// used. A failure only means that the threads have ended already. A queue needs a thread, and Dispatch waits without
// end for one that the system refuses. Then the threads are left to the end of the process.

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
    /// Ends the threads, and then those of a group that their jobs use. The latch opens in between.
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
