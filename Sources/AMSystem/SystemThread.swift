import Glibc

/// A thread that runs one closure. It is named after the file that starts it, unless it is given a name. If the
/// system refuses a new thread, the closure goes to `SpareThreads`.
///
/// Do not pass a closure written in `main`: the compiler isolates it to the main actor, and it would stop the
/// program on another thread.
package struct SystemThread: Sendable {
    private let work: ThreadWork

    /// - Parameter isBrief: Whether the closure ends as soon as its work is done, and waits for no further work.
    package init(name: String = #fileID, isBrief: Bool = false, _ body: sending @escaping () -> Void) {
        work = ThreadWork(name: name, isBrief: isBrief, body)
        let code = work.start()
        if code != 0 { SpareThreads.take(work, after: code) }
    }

    /// Starts a thread whose end nobody waits for.
    package static func detached(
        name: String = #fileID, isBrief: Bool = false, _ body: sending @escaping () -> Void
    ) {
        _ = SystemThread(name: name, isBrief: isBrief, body)
    }

    /// Whether the system allows another thread at the moment.
    package static var canStart: Bool { ThreadWork(name: #fileID, isBrief: true) {}.start() == 0 }

    /// Keeps signals from the calling thread: they are for the main thread. Those that lead to the report of a
    /// crash stay open, because it has the frames of the thread that takes them.
    package static func blockSignals() {
        var all = sigset_t()
        sigfillset(&all)
        for signal in [SIGILL, SIGTRAP, SIGABRT, SIGSEGV, SIGBUS, SIGFPE, SIGSYS, SIGQUIT] {
            sigdelset(&all, signal)
        }
        pthread_sigmask(SIG_BLOCK, &all, nil)
    }

    /// Lowers the priority of the calling thread, for work that must not delay clients that send alerts. If
    /// the system refuses this, the priority stays as it is.
    package static func lowerPriority() {
        // On Linux a priority belongs to a thread, and 0 is the calling one.
        _ = setpriority(__priority_which_t(PRIO_PROCESS.rawValue), 0, 5)
        // SCHED_BATCH, which Glibc lacks: waking up does not displace another thread. An operator's policy
        // stays.
        let batch: CInt = 3
        var parameters = sched_param()
        if sched_getscheduler(0) == SCHED_OTHER { _ = sched_setscheduler(0, batch, &parameters) }
    }

    /// SwiftNIO looks up names and shuts down on threads of Dispatch. Each tries to raise its priority, and
    /// without root's rights writes the refusal to the system's log. Call this before any thread is started.
    package static func silenceDispatch() { setenv("LIBDISPATCH_LOG", "NO", 0) }

    /// Lets a write to a closed pipe have the effect that the program chose, whichever thread started this
    /// one.
    static func unblockBrokenPipe() {
        var signals = sigset_t()
        sigaddset(&signals, SIGPIPE)
        pthread_sigmask(SIG_UNBLOCK, &signals, nil)
    }

    package var isCurrent: Bool { work.isOnThisThread }

    /// Waits for the end of the closure.
    package func join() { work.ended.wait() }
}
