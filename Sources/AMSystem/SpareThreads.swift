import AMText

/// Threads that are started in advance. They take over when a new thread cannot be started because the user
/// or the container has reached its process limit.
///
/// Work that finds no spare thread waits for one, and tries to start a new thread every second.
package enum SpareThreads {
    private struct State {
        var waiting: [ThreadWork] = []
        /// The number of spare threads that are busy with long-running work.
        var lasting = 0
        /// The callback that `start` received, or nil if the spare threads were never started.
        var report: Report?
        var reportedAt: SteadyTime?
    }

    private struct Report {
        let send: @Sendable (_ thread: String, _ cause: String) -> Void
    }

    private static let count = 4
    /// The maximum number of spare threads with long-running work. The others stay free for brief work, such
    /// as notifications and requests.
    private static let maxLongRunning = 2
    private static let state = ConditionLock(State())

    /// Starts the spare threads and the threads of `Tasks`. Without this call, the process exits when a
    /// thread cannot be started.
    /// - Parameter report: Called once a minute at most, with the name of a thread that could not be started.
    package static func start(report: @escaping @Sendable (_ thread: String, _ cause: String) -> Void) {
        Tasks.prepare()
        for _ in 0..<count { SystemThread.detached { serve() } }
        state.withLock { $0.report = Report(send: report) }
    }

    /// Like `start`, for a library, which must not exit its host process. The first successful call starts one
    /// spare thread, which takes only brief work.
    package static func startForLibrary() throws(ResourceFailure) {
        let code: Int32 = state.withLock { state in
            guard state.report == nil else { return 0 }
            let code: Int32 = ThreadWork(name: #fileID, isBrief: false) { serve() }.start()
            if code == 0 {
                state.report = Report { _, _ in }
                state.lasting = maxLongRunning
            }
            return code
        }
        if code != 0 { throw ResourceFailure("cannot start a thread", code) }
    }

    /// Queues work whose thread could not be started. `error` is the error number from `pthread_create`.
    static func take(_ work: ThreadWork, after error: Int32) {
        let now = SystemClock.steady()
        let (report, isDue) = state.change { state in
            state.waiting.append(work)
            let isDue = state.reportedAt.map { now - $0 >= .seconds(60) } ?? true
            if isDue { state.reportedAt = now }
            return (state.report, isDue)
        }
        guard let report else { SystemError.exit("cannot start a thread", error) }
        if isDue { report.send(work.name, SystemError.text(error)) }
    }

    private static func serve() {
        while true {
            state.wait { $0.waiting.isEmpty ? nil : () }
            guard let work = state.wait(until: SystemClock.steady() + .seconds(1), takeNext) else {
                state.withLock { $0.waiting.removeAll { $0.start() == 0 } }
                continue
            }
            work.run()
            ThreadWork.nameThisThread("SpareThreads")
            if !work.isBrief { state.change { $0.lasting -= 1 } }
        }
    }

    private static func takeNext(_ state: inout State) -> ThreadWork? {
        let takesAny = state.lasting < maxLongRunning
        guard let index = state.waiting.firstIndex(where: { takesAny || $0.isBrief }) else { return nil }
        let work = state.waiting.remove(at: index)
        if !work.isBrief { state.lasting += 1 }
        return work
    }
}
