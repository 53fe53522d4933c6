import AMCore
import AMNotify
import AMSystem
import AMText
import AMWeb
import Synchronization

/// A destination of the event recorder. Only the recorder's thread calls it.
protocol EventOutput: AnyObject {
    var report: OutputReport { get }
    /// Writes or queues an event. `json` is the event's, made once for all outputs.
    /// Returns: the number of its bytes.
    func send(_ event: RecordedEvent, json: [UInt8]) throws(TextFailure) -> Int
    /// Does what is due. Returns: when to call it again; nil: after the next events.
    func poll(at now: SteadyTime) -> SteadyTime?
    /// Sends what it has held back. Returns: whether nothing is under way any more.
    func finish() -> Bool
}

/// Counts and logs what happens to the outputs of one name. It outlives reloads.
final class OutputReport: Sendable {
    let name: String
    let counts = Mutex(EventRecorderStats.Output())
    private let quietUntil = Mutex<[String: SteadyTime]>([:])
    private let log: @Sendable (LogLine) -> Void

    init(name: String, log: @escaping @Sendable (LogLine) -> Void) {
        self.name = name
        self.log = log
    }

    /// Logs a message, at most once a minute.
    func warn(_ message: String, _ cause: String) {
        let now = SystemClock.steady()
        let isDue = quietUntil.withLock { quietUntil in
            if let end = quietUntil[message], now < end { return false }
            quietUntil[message] = now + .minutes(1)
            return true
        }
        guard isDue else { return }
        log(
            LogLine(
                .warn, message, component: "eventrecorder",
                [LogField("output", name), LogField("err", cause)]))
    }

    /// Makes the counter of drops visible, for an output with a queue.
    func showDrops() { counts.withLock { $0.dropped = $0.dropped ?? 0 } }

    func drop(_ count: Int, because cause: String) {
        guard count > 0 else { return }
        counts.withLock { $0.dropped = ($0.dropped ?? 0) + UInt64(count) }
        warn("Events were dropped", cause)
    }
}
