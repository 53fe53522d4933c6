import CEpoll
import Glibc

/// Blocks SIGINT and SIGTERM and polls for them, so that the servers are always stopped before the exit.
enum Interruption {
    static func holdBack() {
        var signals = signalSet()
        sigprocmask(SIG_BLOCK, &signals, nil)
        signal(SIGPIPE, SIG_IGN)
    }

    /// - Throws: Once one of the two signals has come.
    static func check() throws(BenchError) {
        var pending = sigset_t()
        sigpending(&pending)
        if sigismember(&pending, SIGINT) == 1 || sigismember(&pending, SIGTERM) == 1 {
            throw BenchError("stopped by a signal")
        }
    }

    private static func signalSet() -> sigset_t {
        var signals = sigset_t()
        sigemptyset(&signals)
        sigaddset(&signals, SIGINT)
        sigaddset(&signals, SIGTERM)
        return signals
    }
}

/// The last error of the C library.
enum LastError {
    static func text() -> String {
        String(cString: strerror(errno))
    }
}
