import AMSystem
import Dispatch
import NIOCore
import NIOPosix

// Shuts down SwiftNIO's threads. By default, SwiftNIO calls the completion on Swift's global thread pool.
// That pool aborts the process if it cannot open files in /proc, so each call passes a Dispatch queue
// instead.
//
// A queue needs a thread, and Dispatch waits forever if the system cannot create one. So if no thread can
// start, the shutdown is skipped, and SwiftNIO's threads run until the process exits. Shutdown errors are
// ignored, because they only mean that the threads have exited already.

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
