import CEpoll
import Glibc

/// Blocks SIGINT and SIGTERM and polls for them, so that the servers are always stopped before the exit.
enum Interruption {
    static func holdBack() {
        var signals = signalSet()
        sigprocmask(SIG_BLOCK, &signals, nil)
        signal(SIGPIPE, SIG_IGN)
    }

    /// Throws: if one of the two signals is pending.
    static func check() throws(BenchError) {
        var signals = signalSet()
        var none = timespec()
        if sigtimedwait(&signals, nil, &none) > 0 {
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
