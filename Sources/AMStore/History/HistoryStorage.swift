import AMCore
import AMSystem
import AMText

/// Keeps a usable history file: opens it again after a failure, repairs it if it is damaged, and logs what
/// goes wrong.
struct HistoryStorage {
    private let directory: StorageDirectory
    private let node: String
    private let options: HistoryOptions
    private let log: @Sendable (LogLine) -> Void
    private var file: HistoryFile?
    private var known = HistoryStats()
    /// The ids of the damaged blocks that were reported.
    private var damaged: Set<Int64> = []
    /// Why the last repair failed, and when the next one may be tried.
    private var failedRepair: (failure: HistoryFailure, until: SteadyTime)?
    /// The number of dropped records that are not logged yet, and the earliest time to log them.
    private var unlogged = (count: 0, from: SteadyTime(nanoseconds: 0))

    /// The minimum time between two lines about dropped records, and after a repair that failed.
    private static let pause = GoDuration.minutes(1)

    init(
        directory: StorageDirectory, node: String, options: HistoryOptions,
        log: @escaping @Sendable (LogLine) -> Void
    ) {
        self.directory = directory
        self.node = node
        self.options = options
        self.log = log
        known.retention = options.retention
    }

    /// The current statistics. `dropped` is not set, because `History` counts it.
    var stats: HistoryStats {
        var stats = known
        stats.bytes = file?.bounds.bytes ?? directory.size(of: HistoryFile.name) ?? 0
        return stats
    }

    /// Writes the events, and returns whether that succeeded.
    mutating func write(_ batches: [EventBatch]) -> Bool {
        let evicted: [HistoryShare: Int]
        switch use({ (file) throws(SQLiteFailure) in try file.append(batches, at: SystemClock.wall()) }) {
        case .success(let bytes): evicted = bytes
        case .failure(let error):
            fail(error)
            return false
        }
        known.evictedBytes.merge(evicted.mapValues { UInt64($0) }, uniquingKeysWith: +)
        do throws(SQLiteFailure) {
            try file?.checkpointIfDue()
            if !batches.isEmpty, known.failure.take() != nil {
                writeLog(.info, "The history is writable again")
            }
        } catch {
            file = nil
            fail(failure(error))
        }
        return true
    }

    mutating func page(_ query: HistoryQuery, until end: SteadyTime) -> Result<HistoryPage, HistoryFailure> {
        use { (file) throws(SQLiteFailure) in
            try file.page(query, at: SystemClock.wall()) { SystemClock.isDue(end) }
        }
    }

    /// Logs that records were dropped because the queue was full.
    mutating func logDropped(_ count: Int, isLast: Bool = false) {
        unlogged.count += count
        guard unlogged.count > 0, isLast || SystemClock.isDue(unlogged.from) else { return }
        let fields = [LogField("records", .int(unlogged.count))]
        writeLog(
            .warn, "Dropped history records because they arrived faster than they could be written", fields)
        unlogged = (0, SystemClock.steady() + Self.pause)
    }

    mutating func close() {
        logDropped(0, isLast: true)
        do throws(SQLiteFailure) { try file.take()?.close() } catch { fail(failure(error)) }
    }

    private mutating func use<Value>(
        _ body: (HistoryFile) throws(SQLiteFailure) -> Value
    ) -> Result<Value, HistoryFailure> {
        var result = attempt(body)
        // A read error may be transient, so retry once.
        if case .failure(let error) = result, error.meansDamagedHistory || error.isOfReading {
            result = attempt(body)
        }
        if case .failure(let error) = result, error.meansDamagedHistory {
            if let failure = repair(error) { return .failure(failure) }
            result = attempt(body)
        }
        return result.mapError { failure($0) }
    }

    private mutating func attempt<Value>(
        _ body: (HistoryFile) throws(SQLiteFailure) -> Value
    ) -> Result<Value, SQLiteFailure> {
        if file?.isInPlace == false {
            file = nil
            writeLog(.warn, "The history's file was moved or removed while in use")
        }
        do throws(SQLiteFailure) {
            if file == nil { try HistoryRepair(directory).finishInterrupted() }
            let open =
                if let file { file } else { try HistoryFile(directory: directory.path, node: node, options) }
            file = open
            let value = try body(open)
            known.oldestRecords = open.bounds.oldestRecords
            report(damaged: open.damaged)
            return .success(value)
        } catch {
            file = nil
            return .failure(error)
        }
    }

    private mutating func report(damaged ids: Set<Int64>) {
        let new = ids.subtracting(damaged)
        guard !new.isEmpty else { return }
        damaged.formUnion(new)
        known.damaged += new.count
        let fields = [LogField("file", path), LogField("blocks", .int(new.count))]
        writeLog(.error, "The history has damaged blocks, whose records are lost", fields)
    }

    /// Repairs the file. Returns the error if it is still damaged, or nil if it was replaced.
    private mutating func repair(_ damage: SQLiteFailure) -> HistoryFailure? {
        if let failedRepair, !SystemClock.isDue(failedRepair.until) { return failedRepair.failure }
        if failedRepair.take() == nil { known.damaged += 1 }
        var fields = [LogField("file", path), LogField("err", damage.text)]
        do throws(SQLiteFailure) {
            let outcome = try HistoryRepair(directory).run(at: SystemClock.wall())
            fields += [LogField("kept_blocks", .int(outcome.kept)), LogField("lost", .int(outcome.lost))]
            if let name = outcome.aside { fields.append(LogField("kept_as", name)) }
            writeLog(.error, "The history was damaged; kept the readable records", fields)
            return nil
        } catch {
            fields.append(LogField("repair_err", error.text))
            writeLog(.error, "The history is damaged and cannot be repaired now", fields)
            let failure = HistoryFailure("\(path): \(damage.text); repair: \(error.text)")
            failedRepair = (failure, SystemClock.steady() + Self.pause)
            return failure
        }
    }

    private var path: String { directory.path + "/" + HistoryFile.name }

    private func failure(_ error: SQLiteFailure) -> HistoryFailure {
        HistoryFailure("\(path): \(error.text)")
    }

    private mutating func fail(_ failure: HistoryFailure) {
        if known.failure != failure {
            writeLog(.error, "The history cannot be written", [LogField("err", failure.text)])
        }
        known.failure = failure
    }

    private func writeLog(_ level: LogLevel, _ message: String, _ fields: [LogField] = []) {
        log(LogLine(level, message, component: "history", fields))
    }
}
