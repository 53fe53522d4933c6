/// The tasks of one party. Queues share the threads of `Tasks` round-robin, so that thousands of tasks in one
/// of them delay a task in another one by a few steps only.
package final class TaskQueue: TaskExecutor {
    private struct State {
        var jobs = FIFOQueue<UnownedJob>()
        /// How many threads this queue uses or waits for.
        var threads = 0
    }

    private let state = ConditionLock(State())
    private let threads: ThreadPool
    private let mostThreads: Int

    package convenience init() { self.init(threads: Tasks.threads, mostThreads: Tasks.threadCount) }

    /// A queue that uses up to `mostThreads` of these threads at a time.
    package init(threads: ThreadPool, mostThreads: Int) {
        self.threads = threads
        self.mostThreads = mostThreads
    }

    package func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        let needsThread = state.withLock { state in
            state.jobs.append(job)
            guard state.threads < mostThreads else { return false }
            state.threads += 1
            return true
        }
        if needsThread { threads.runInSteps { self.runNextJob() } }
    }

    /// Returns: whether more jobs wait.
    private func runNextJob() -> Bool {
        state.withLock { $0.jobs.popFirst() }?.runSynchronously(on: asUnownedTaskExecutor())
        return state.withLock { state in
            if state.jobs.isEmpty { state.threads -= 1 }
            return !state.jobs.isEmpty
        }
    }
}
