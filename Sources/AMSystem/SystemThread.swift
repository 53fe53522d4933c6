import Glibc

/// A thread that runs one closure. End it with `join` or `detach`, once.
///
/// Do not pass a closure written in `main`: the compiler isolates it to the main actor, and it would stop the
/// program on another thread.
package struct SystemThread: Sendable {
    private let thread: pthread_t

    /// Carries the closure to the new thread.
    private final class Box {
        let body: () -> Void
        init(_ body: @escaping () -> Void) { self.body = body }
    }

    package init(_ body: sending @escaping () -> Void) {
        var thread = pthread_t()
        let code = pthread_create(
            &thread, nil,
            { pointer in
                if let pointer { Unmanaged<Box>.fromOpaque(pointer).takeRetainedValue().body() }
                return nil
            }, Unmanaged.passRetained(Box(body)).toOpaque())
        precondition(code == 0, "no thread could be started: \(SystemError.text(code))")
        self.thread = thread
    }

    /// Starts a thread whose end nobody waits for.
    package static func detached(_ body: sending @escaping () -> Void) { SystemThread(body).detach() }

    /// Keeps all signals from the calling thread: they are for the main thread.
    package static func blockSignals() {
        var all = sigset_t()
        sigfillset(&all)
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

    package var isCurrent: Bool { pthread_equal(pthread_self(), thread) != 0 }

    /// Waits for the end of the thread.
    package func join() { pthread_join(thread, nil) }

    package func detach() { pthread_detach(thread) }
}
