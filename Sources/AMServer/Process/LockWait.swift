import AMCore
import AMSystem
import AMText

/// The wait of a starting server for the lock of its storage directory. After `kill $PID; amserver &`, the
/// holder is about to exit, so failing at once would leave no server.
struct LockWait {
    private static let timeout: GoDuration = .seconds(20)
    private static let intervalMilliseconds: Int = 20

    private let log: @Sendable (LogLine) -> Void
    private var deadline: SteadyTime?
    /// Whether SIGTERM or SIGINT has ended the wait.
    private(set) var wasInterrupted: Bool = false

    init(log: @escaping @Sendable (LogLine) -> Void) { self.log = log }

    /// Pauses after a failed attempt to get the lock.
    /// - Returns: Whether to try again.
    mutating func pause(after failure: JournalFailure) -> Bool {
        if deadline == nil {
            deadline = SystemClock.steady() + Self.timeout
            let fields = [LogField("reason", failure.text), LogField("timeout", "\(Self.timeout)")]
            log(LogLine(.warn, "Waiting for the lock of the data directory", fields))
        }
        if SystemClock.isDue(deadline) { return false }
        wasInterrupted = Signals.waitForShutdown(milliseconds: Self.intervalMilliseconds)
        return !wasInterrupted
    }
}
