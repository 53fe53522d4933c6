/// The tasks of one party. Queues take turns at the threads of `Tasks`, so that thousands of tasks in one of
/// them delay a task in another one by a few steps only.
package final class TaskQueue: TaskExecutor {
    private struct State {
        var jobs = FIFOQueue<UnownedJob>()
        /// The turns that this queue has at the threads, or waits for.
        var turns = 0
    }

    private let state = ConditionLock(State())
    private let threads: ThreadPool
    private let mostTurns: Int

    package convenience init() { self.init(threads: Tasks.threads, mostTurns: Tasks.threadCount) }

    /// A queue that uses up to `mostTurns` of these threads at a time.
    package init(threads: ThreadPool, mostTurns: Int) {
        self.threads = threads
        self.mostTurns = mostTurns
    }

    package func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        let needsTurn = state.withLock { state in
            state.jobs.append(job)
            guard state.turns < mostTurns else { return false }
            state.turns += 1
            return true
        }
        if needsTurn { threads.run { self.takeTurn() } }
    }

    private func takeTurn() {
        state.withLock { $0.jobs.popFirst() }?.runSynchronously(on: asUnownedTaskExecutor())
        let needsTurn = state.withLock { state in
            if state.jobs.isEmpty { state.turns -= 1 }
            return !state.jobs.isEmpty
        }
        if needsTurn { threads.run { self.takeTurn() } }
    }
}
