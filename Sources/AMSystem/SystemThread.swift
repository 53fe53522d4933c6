import Glibc

/// A thread that runs one closure. By default it is named after the source file that starts it. If the system
/// cannot create a thread, the closure goes to `SpareThreads`.
///
/// Do not pass a closure written in `main`: the compiler isolates it to the main actor, and it would stop the
/// program on another thread.
package struct SystemThread: Sendable {
    private let work: ThreadWork

    /// - Parameter isBrief: Whether the closure does one job and returns, instead of looping to wait for
    ///   more. `SpareThreads` reserves threads for such closures.
    package init(name: String = #fileID, isBrief: Bool = false, _ body: sending @escaping () -> Void) {
        work = ThreadWork(name: name, isBrief: isBrief, body)
        let code = work.start()
        if code != 0 { SpareThreads.take(work, after: code) }
    }

    private init(started work: ThreadWork) { self.work = work }

    /// Starts a thread at once or throws, instead of leaving the closure to `SpareThreads`.
    package static func immediately(name: String = #fileID, _ body: sending @escaping () -> Void)
        throws(ResourceFailure) -> SystemThread
    {
        let work: ThreadWork = ThreadWork(name: name, isBrief: false, body)
        let code: Int32 = work.start()
        if code != 0 { throw ResourceFailure("cannot start a thread", code) }
        return SystemThread(started: work)
    }

    /// Starts a thread that is never joined.
    package static func detached(
        name: String = #fileID, isBrief: Bool = false, _ body: sending @escaping () -> Void
    ) {
        _ = SystemThread(name: name, isBrief: isBrief, body)
    }

    /// Whether the system allows another thread at the moment.
    package static var canStart: Bool { ThreadWork(name: #fileID, isBrief: true) {}.start() == 0 }

    /// Blocks signals on the calling thread, so that the main thread receives them. The signals that trigger
    /// a crash report stay unblocked, because the report shows the stack of the receiving thread.
    package static func blockSignals() {
        var all = sigset_t()
        sigfillset(&all)
        for signal in [SIGILL, SIGTRAP, SIGABRT, SIGSEGV, SIGBUS, SIGFPE, SIGSYS, SIGQUIT] {
            sigdelset(&all, signal)
        }
        pthread_sigmask(SIG_BLOCK, &all, nil)
    }

    /// Lowers the priority of the calling thread, for work that must not delay clients that send alerts. If
    /// that fails, the priority is unchanged.
    package static func lowerPriority() {
        // On Linux a priority belongs to a thread, and 0 is the calling one.
        _ = setpriority(__priority_which_t(PRIO_PROCESS.rawValue), 0, 5)
        // Switch to the policy SCHED_BATCH, so that this thread does not preempt others when it wakes up.
        // Keep any other policy that the operator has set. Swift's Glibc does not declare the constant.
        let batch: CInt = 3
        var parameters = sched_param()
        if sched_getscheduler(0) == SCHED_OTHER { _ = sched_setscheduler(0, batch, &parameters) }
    }

    /// Disables Dispatch's logging. SwiftNIO uses Dispatch threads for DNS lookups and shutdown. Each tries
    /// to raise its priority, and without root privileges logs the failure to syslog. Call this before any
    /// thread is started.
    package static func silenceDispatch() { setenv("LIBDISPATCH_LOG", "NO", 0) }

    /// Unblocks SIGPIPE, so that the program's handling of it applies regardless of the signal mask that this
    /// thread inherited.
    static func unblockBrokenPipe() {
        var signals = sigset_t()
        sigaddset(&signals, SIGPIPE)
        pthread_sigmask(SIG_UNBLOCK, &signals, nil)
    }

    package var isCurrent: Bool { work.isOnThisThread }

    /// Waits for the end of the closure.
    package func join() { work.ended.wait() }
}
