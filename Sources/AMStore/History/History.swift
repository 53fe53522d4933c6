package import AMCore
import AMSystem
package import AMText

/// The bounds of the history.
package struct HistoryOptions: Sendable {
    package static let minBytes = 1 << 20

    /// Zero disables the history.
    package var retention = GoDuration.hours(30 * 24)
    package var maxBytes = 256 << 20
    /// The name of SQLite's file layer (VFS), or nil for the default.
    var fileLayer: String?
    /// How long a query or shutdown waits for a disk that does not respond.
    var patience = GoDuration.seconds(10)

    package init() {}

    var retentionOfShifts: GoDuration { max(retention, ShiftRecord.retention) }
}

/// Stores events in `history.db` and serves queries about them. One dedicated thread accesses the file, and
/// submitting events never blocks.
package final class History: Sendable {
    private typealias ResultSlot = ConditionLock<Result<HistoryPage, HistoryFailure>?>

    private struct Work {
        var queue = HistoryQueue()
        var queries: [(query: HistoryQuery, slot: ResultSlot)] = []
        var isLast = false

        var isUrgent: Bool { isLast || !queries.isEmpty || queue.isWorthWriting }
    }

    private struct State {
        var work = Work()
        var stats = HistoryStats()
        var isClosed = false
        /// Whether a query has timed out, and the thread has made no progress since.
        var isStuck = false
        /// When the thread's current work counts as stuck, or nil if it is idle.
        var stuckAt: SteadyTime?

        var hangs: Bool { isStuck || SystemClock.isDue(stuckAt) }
    }

    private let state = ConditionLock(State())
    private let patience: GoDuration
    private let log: @Sendable (LogLine) -> Void

    /// How long events are collected for one transaction.
    private static let delay = GoDuration.seconds(1)
    /// How long a query may read. A query should take 50 ms at most, and needs the other 10 ms to finish its
    /// current block and build the response.
    private static let readingTime = GoDuration.milliseconds(40)
    private static let stuck = HistoryFailure("the disk does not respond")

    /// Starts the thread. The file is opened when it is first needed.
    /// - Parameter node: The name of this node in its cluster, or empty.
    package init(
        directory: String, node: String, _ options: HistoryOptions, log: @escaping @Sendable (LogLine) -> Void
    ) {
        self.log = log
        patience = options.patience
        state.withLock { $0.stats.retention = options.retention }
        SystemThread.detached { [self] in
            SystemThread.blockSignals()
            run(
                HistoryStorage(directory: StorageDirectory(directory), node: node, options: options, log: log)
            )
            state.change { $0.isClosed = true }
        }
    }

    package var stats: HistoryStats {
        state.withLock { state in
            var stats = state.stats
            if state.hangs { stats.failure = Self.stuck }
            return stats
        }
    }

    package func submit(_ batch: EventBatch) {
        let wakes = state.withLock { state in
            let wasEmpty = state.work.queue.batches.isEmpty
            state.stats.dropped += UInt64(state.work.queue.add(batch))
            return wasEmpty || state.work.isUrgent
        }
        // The empty change wakes the thread.
        if wakes { state.change { _ in } }
    }

    /// Reads one page. It sees all events that were submitted before.
    package func page(_ query: HistoryQuery) -> Result<HistoryPage, HistoryFailure> {
        let slot = ResultSlot(nil)
        let rejection: HistoryFailure? = state.change { state in
            if state.work.isLast { return HistoryFailure("the server is stopping") }
            if state.hangs { return Self.stuck }
            state.work.queries.append((query, slot))
            return nil
        }
        if let rejection { return .failure(rejection) }
        if let result = slot.wait(until: SystemClock.steady() + patience, { $0 }) { return result }
        let late: Result<HistoryPage, HistoryFailure>? = state.withLock { state in
            if let late = slot.withLock({ $0 }) { return late }
            state.isStuck = true
            return nil
        }
        if late == nil { logStuck("The history cannot be read") }
        return late ?? .failure(Self.stuck)
    }

    /// Writes the queued events and closes the file.
    /// - Parameter waits: Pass false if the volume is known to hang.
    package func close(waits: Bool = true) {
        state.change { $0.work.isLast = true }
        let end = SystemClock.steady() + (waits ? patience : .zero)
        let isClosed = state.wait(until: end) { $0.isClosed ? true : nil }
        if isClosed == nil { logStuck("The most recent history records may not have been saved") }
    }

    private func logStuck(_ message: String) {
        log(LogLine(.error, message, component: "history", [LogField("err", Self.stuck.text)]))
    }

    private func run(_ storage: consuming HistoryStorage) {
        while true {
            let work = nextWork()
            storage.logDropped(work.queue.dropped)
            // An empty write deletes expired records. It runs when the thread wakes without events or
            // queries.
            if !work.queue.batches.isEmpty || work.queries.isEmpty {
                let isWritten = storage.write(work.queue.batches)
                publish(storage, dropped: isWritten ? 0 : work.queue.count)
            }
            for (query, slot) in work.queries {
                let result = storage.page(query, until: SystemClock.steady() + Self.readingTime)
                // Publish before the result, so that the caller sees current metrics. Publish again after it,
                // to clear `isStuck` if the query timed out in between.
                publish(storage, dropped: 0)
                slot.change { $0 = result }
                publish(storage, dropped: 0)
            }
            if work.isLast { return storage.close() }
        }
    }

    private func nextWork() -> Work {
        state.withLock { $0.stuckAt = nil }
        state.wait(until: SystemClock.steady() + .hours(1)) {
            $0.work.isUrgent || !$0.work.queue.batches.isEmpty ? () : nil
        }
        state.wait(until: SystemClock.steady() + Self.delay) { $0.work.isUrgent ? () : nil }
        return state.withLock { state in
            state.stuckAt = SystemClock.steady() + patience
            defer { state.work = Work(isLast: state.work.isLast) }
            return state.work
        }
    }

    private func publish(_ storage: HistoryStorage, dropped: Int) {
        var stats = storage.stats
        state.withLock { state in
            (state.isStuck, state.stuckAt) = (false, SystemClock.steady() + patience)
            stats.dropped = state.stats.dropped + UInt64(dropped)
            state.stats = stats
        }
    }
}
