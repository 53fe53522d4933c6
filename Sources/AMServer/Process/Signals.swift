import Glibc

/// SIGHUP, SIGTERM and SIGINT, received by one thread.
enum Signals {
    private static func set() -> sigset_t {
        var set = sigset_t()
        sigemptyset(&set)
        for signal in [SIGHUP, SIGTERM, SIGINT] { sigaddset(&set, signal) }
        return set
    }

    /// Blocks the signals, so that only `wait` receives them. Call this before the first thread is started,
    /// since threads inherit it.
    static func block() {
        var set = set()
        pthread_sigmask(SIG_BLOCK, &set, nil)
        // Ignore SIGUSR1 as Alertmanager does, so that a script that sends it does not kill the process.
        signal(SIGUSR1, SIG_IGN)
    }

    /// Ignores the signals for writes to a closed connection and to a file at its size limit. The write fails
    /// instead, and the program continues.
    static func ignoreFailedWrites() {
        signal(SIGPIPE, SIG_IGN)
        signal(SIGXFSZ, SIG_IGN)
    }

    /// Waits for the next signal.
    static func wait() -> Int32 {
        var set = set()
        var number: Int32 = 0
        while sigwait(&set, &number) != 0 {}
        return number
    }

    /// Returns whether SIGTERM or SIGINT arrives in this time. A SIGHUP stays pending.
    static func waitForShutdown(milliseconds: Int) -> Bool {
        var set = set()
        sigdelset(&set, SIGHUP)
        var timeout = timespec(tv_sec: milliseconds / 1_000, tv_nsec: milliseconds % 1_000 * 1_000_000)
        return sigtimedwait(&set, nil, &timeout) > 0
    }
}
