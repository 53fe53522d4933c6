package import AMText
import Glibc

/// Runs asynchronous code on this project's own thread pool.
///
/// Swift's default pool opens files in /proc while it has work, and aborts the process if it cannot: when
/// /proc is missing, or while clients use all file descriptors. Its timers do the same. So all tasks must
/// start and sleep through this type.
package enum Tasks {
    /// Two threads at least, so that one long computation does not stop all other tasks. No task may block:
    /// see `BlockingCalls`.
    static let threadCount = min(max(sysconf(Int32(_SC_NPROCESSORS_ONLN)), 2), 8)
    static let threads = ThreadPool(count: threadCount)
    static let sleepers = SleepingTasks()

    /// Starts the threads that tasks need in advance, because creating them may fail later.
    static func prepare() {
        threads.run {}
        sleepers.prepare()
    }

    @discardableResult
    package static func start(_ body: @escaping @Sendable () async -> Void) -> Task<Void, Never> {
        Task.detached(executorPreference: threads, operation: body)
    }

    /// Starts a task in a queue, which takes turns on the threads with other queues.
    @discardableResult
    package static func start(
        in queue: TaskQueue, _ body: @escaping @Sendable () async -> Void
    ) -> Task<Void, Never> {
        Task.detached(executorPreference: queue, operation: body)
    }

    /// Runs a task, and blocks the calling thread until it has ended.
    package static func wait<Value: Sendable>(for body: @escaping @Sendable () async -> Value) -> Value {
        waitForResult { report in start { report(await body()) } }
    }

    /// Runs `body` to its end, even if the calling task is cancelled. It keeps the caller's task-local values.
    package static func withoutCancellation<Value: Sendable>(
        _ body: @escaping @Sendable () async -> Value
    ) async -> Value {
        await Task(executorPreference: threads, operation: body).value
    }

    /// Suspends the calling task until the time has passed or the task is cancelled.
    package static func sleep(for duration: GoDuration) async {
        await sleepers.sleep(until: SystemClock.steady() + duration)
    }
}

extension ThreadPool: TaskExecutor {
    package func enqueue(_ job: consuming ExecutorJob) {
        let job = UnownedJob(job)
        run { job.runSynchronously(on: self.asUnownedTaskExecutor()) }
    }
}
