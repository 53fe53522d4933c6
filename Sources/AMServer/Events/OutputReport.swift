import AMCore
import AMNotify
import AMSystem
import AMText
import AMWeb
import Synchronization

/// The counters and the log of one output of the event recorder. If a reload replaces the output with one of
/// the same name, the report is kept.
///
/// Each message is logged at most once a minute. The next line then reports the total of the events that were
/// lost in between.
final class OutputReport: Sendable {
    private struct Notice {
        var quietUntil: SteadyTime?
        var cause = ""
        var events = 0
        /// The types of these events, as far as they are known.
        var types: Set<String> = []

        func isDue(at now: SteadyTime) -> Bool { quietUntil.map { $0 <= now } ?? true }

        /// Returns the fields for a log line, resets the totals, and suppresses this message for a minute.
        mutating func take(at now: SteadyTime) -> [LogField] {
            var fields = events > 0 ? [LogField("events", .int(events))] : []
            if !types.isEmpty { fields.append(LogField("types", types.sorted().joined(separator: ","))) }
            fields.append(LogField("err", cause))
            self = Notice(quietUntil: now + .minutes(1))
            return fields
        }
    }

    private static let dropMessage = "Events were dropped"

    let counts = Mutex(EventRecorderStats.Output())
    /// The rate limit and the unlogged losses of each log message, keyed by its text.
    private let notices = Mutex<[String: Notice]>([:])
    let name: String
    private let log: @Sendable (LogLine) -> Void

    /// - Parameter name: The name of the output in the log and in the metrics.
    init(name: String, log: @escaping @Sendable (LogLine) -> Void) {
        self.name = name
        self.log = log
    }

    /// Logs a failure, and the number of events that it lost.
    func warn(_ message: String, _ cause: String, losing events: Int = 0, types: [String] = []) {
        let now = SystemClock.steady()
        let fields: [LogField]? = notices.withLock { notices in
            var notice = notices[message] ?? Notice()
            notice.cause = cause
            notice.events += events
            notice.types.formUnion(types)
            defer { notices[message] = notice }
            return notice.isDue(at: now) ? notice.take(at: now) : nil
        }
        if let fields { write(.warn, message, fields) }
    }

    func inform(_ message: String) { write(.info, message, []) }

    /// Logs an error at once.
    func error(_ message: String, _ cause: String) { write(.error, message, [LogField("err", cause)]) }

    /// Records the loss of events that the output had already accepted.
    func drop(_ count: Int, because cause: String) {
        guard count > 0 else { return }
        counts.withLock { $0.dropped += UInt64(count) }
        warn(Self.dropMessage, cause, losing: count)
    }

    /// Records events that the output's queue has lost.
    func drop(_ lost: EventQueue.Losses, because cause: String) {
        guard !lost.isEmpty else { return }
        let total = lost.values.reduce(0, +)
        counts.withLock { counts in
            counts.dropped += UInt64(total)
            for (kind, count) in lost {
                counts.droppedFromQueue[kind.names.label, default: 0] += UInt64(count)
            }
        }
        warn(Self.dropMessage, cause, losing: total, types: lost.keys.map(\.names.label))
    }

    /// Logs the losses that the rate limit has held back, if it allows a new line at `time`.
    func logLosses(dueBy time: SteadyTime) {
        let lines = notices.withLock { notices in
            var lines: [(message: String, fields: [LogField])] = []
            for message in notices.keys.sorted() {
                guard var notice = notices[message], notice.events > 0, notice.isDue(at: time) else {
                    continue
                }
                lines.append((message, notice.take(at: time)))
                notices[message] = notice
            }
            return lines
        }
        for (message, fields) in lines { write(.warn, message, fields) }
    }

    private func write(_ level: LogLevel, _ message: String, _ fields: [LogField]) {
        log(LogLine(level, message, component: "eventrecorder", [LogField("output", name)] + fields))
    }
}
