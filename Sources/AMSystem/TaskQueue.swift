/// An executor for a group of tasks. All queues take turns on the threads of `Tasks`, one job at a time. So
/// thousands of tasks in one queue delay a task in another queue by only a few jobs.
package final class TaskQueue: TaskExecutor {
    private struct State {
        var jobs = FIFOQueue<UnownedJob>()
        /// How many threads this queue uses or waits for.
        var threads = 0
    }

    private let state = ConditionLock(State())
    private let threads: ThreadPool
    private let maxThreads: Int

    package convenience init() { self.init(threads: Tasks.threads, maxThreads: Tasks.threadCount) }

    /// A queue that uses up to `maxThreads` of these threads at a time.
    package init(threads: ThreadPool, maxThreads: Int) {
        self.threads = threads
        self.maxThreads = maxThreads
    }

    package func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        let needsThread = state.withLock { state in
            state.jobs.append(job)
            guard state.threads < maxThreads else { return false }
            state.threads += 1
            return true
        }
        if needsThread { threads.runInSteps { self.runNextJob() } }
    }

    /// Runs one job, and returns whether more are queued.
    private func runNextJob() -> Bool {
        state.withLock { $0.jobs.popFirst() }?.runSynchronously(on: asUnownedTaskExecutor())
        return state.withLock { state in
            if state.jobs.isEmpty { state.threads -= 1 }
            return !state.jobs.isEmpty
        }
    }
}
