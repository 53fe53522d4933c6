import AMSystem
import Synchronization

/// Runs a few requests at a time and queues the others. When something changes, all open browser tabs send
/// requests at once. Without this queue, the concurrency limit would reject most of them, and other
/// requests too.
final class RequestQueue: Sendable {
    /// A request counts as running until it releases its permit.
    typealias Job = @Sendable (Permit) -> Void

    private let concurrency: Int
    private let capacity: Int
    private let state = Mutex((running: 0, waiting: FIFOQueue<Job>()))

    /// At most `concurrency` requests run, and `capacity` wait.
    init(concurrency: Int, capacity: Int = 1_024) {
        self.concurrency = concurrency
        self.capacity = capacity
    }

    /// Starts a job now, or later on the thread that releases a permit. The job must therefore return
    /// quickly.
    /// - Returns: False if too many wait.
    func submit(_ job: @escaping Job) -> Bool {
        let (isAccepted, startsNow) = state.withLock { state in
            if state.running < concurrency {
                state.running += 1
                return (true, true)
            }
            guard state.waiting.count < capacity else { return (false, false) }
            state.waiting.append(job)
            return (true, false)
        }
        if startsNow { job(Permit { self.startNext() }) }
        return isAccepted
    }

    private func startNext() {
        let next = state.withLock { state in
            if state.waiting.isEmpty { state.running -= 1 }
            return state.waiting.popFirst()
        }
        next?(Permit { self.startNext() })
    }
}
