package import AMText

/// A few threads for work that neither the engine nor the event loop should wait for. A thread is started
/// when there is work and no thread is idle. If that fails, a spare thread helps until the queue is empty.
package final class ThreadPool: Sendable {
    package typealias Job = @Sendable () -> Void
    /// One step of a job. Returns whether the job has more steps, which are queued behind the waiting jobs.
    package typealias Step = @Sendable () -> Bool

    /// Wraps a step in a struct. Swift would wrap a bare closure in another closure each time it is queued.
    /// After many steps, calling these nested closures would overflow the stack.
    private struct QueuedJob { let step: Step }

    private struct State {
        var jobs = FIFOQueue<QueuedJob>()
        /// The number of threads that have no job, or are about to take one.
        var idle = 0
        var started = 0
        var isStopping = false
    }

    private let state = ConditionLock(State())
    private let name: String
    private let count: Int
    private let isBackground: Bool
    private let idleLimit: GoDuration?

    /// Creates a pool of at most `count` threads. Background threads run with a lower priority. A thread
    /// exits after `idleLimit` without a job, or never if that is nil.
    package init(name: String = #fileID, count: Int, isBackground: Bool = false, idleLimit: GoDuration? = nil)
    {
        self.name = name
        self.idleLimit = idleLimit
        self.count = count
        self.isBackground = isBackground
    }

    /// Runs a job on one of the threads. Jobs start in the order in which they were submitted.
    package func run(_ job: @escaping Job) {
        runInSteps {
            job()
            return false
        }
    }

    /// Runs a job in steps that alternate with other jobs. Requeuing a step wakes no thread, because the
    /// current thread is free then.
    package func runInSteps(_ step: @escaping Step) {
        let needsThread = state.changeAndWakeOne { state in
            state.jobs.append(QueuedJob(step: step))
            guard state.idle < state.jobs.count, state.started < count else { return false }
            state.started += 1
            state.idle += 1
            return true
        }
        guard needsThread else { return }
        let code = ThreadWork(name: name, isBrief: false) { [self] in work() }.start()
        guard code != 0 else { return }
        let help = ThreadWork(name: name, isBrief: true) { [self] in runJobs(idleLimit: .zero) }
        SpareThreads.take(help, after: code)
    }

    /// Ends the threads when all jobs are done. Does not wait for it.
    package func stop() { state.change { $0.isStopping = true } }

    private func work() {
        SystemThread.unblockBrokenPipe()
        if isBackground { SystemThread.lowerPriority() }
        runJobs(idleLimit: idleLimit)
    }

    private func runJobs(idleLimit: GoDuration?) {
        while let job = next(idleLimit: idleLimit) {
            let hasMore = job.step()
            state.withLock { state in
                state.idle += 1
                if hasMore { state.jobs.append(job) }
            }
        }
    }

    /// Waits for a job. Returns nil if the thread ends.
    private func next(idleLimit: GoDuration?) -> QueuedJob? {
        let end = idleLimit.map { SystemClock.steady() + $0 }
        while true {
            let found = state.wait(until: end) { state -> QueuedJob?? in
                let job = state.jobs.popFirst()
                guard job != nil || state.isStopping || SystemClock.isDue(end) else { return nil }
                state.idle -= 1
                if job == nil { state.started -= 1 }
                return .some(job)
            }
            if let found { return found }
        }
    }
}
