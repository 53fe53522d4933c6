import AMCore
import AMSystem
import AMText

/// Keeps a usable history file: opens it again after a failure, and sets it aside if it is damaged.
struct HistoryStorage {
    let folder: StorageFolder
    let node: String
    let options: HistoryOptions
    let log: @Sendable (LogLine) -> Void
    private(set) var file: HistoryFile?
    /// Why the latest records could not be written.
    private(set) var failure: HistoryFailure?

    var bytes: Int { file?.bytes ?? folder.size(of: HistoryFile.name) ?? 0 }

    /// Returns: whether the events were written.
    mutating func write(_ batches: [EventBatch]) -> Bool {
        switch use({ (file) throws(SQLiteFailure) in try file.append(batches, at: SystemClock.wall()) }) {
        case .success:
            if !batches.isEmpty, failure.take() != nil {
                log(LogLine(.info, "The history is written again", component: "history"))
            }
            return true
        case .failure(let error):
            if failure != error {
                log(
                    LogLine(
                        .error, "The history cannot be written", component: "history",
                        [LogField("err", error.text)]))
            }
            failure = error
            return false
        }
    }

    mutating func page(_ query: HistoryQuery, until end: SteadyTime) -> Result<HistoryPage, HistoryFailure> {
        use { (file) throws(SQLiteFailure) in
            try file.page(query, at: SystemClock.wall()) { SystemClock.isDue(end) }
        }
    }

    private mutating func use<Value>(
        mayStartOver: Bool = true, _ body: (HistoryFile) throws(SQLiteFailure) -> Value
    ) -> Result<Value, HistoryFailure> {
        if file?.isInPlace == false { file = nil }
        do throws(SQLiteFailure) {
            let open = if let file { file } else { try HistoryFile(folder: folder.path, node: node, options) }
            file = open
            return .success(try body(open))
        } catch {
            file = nil
            if mayStartOver, error.meansDamage, setAside(error) { return use(mayStartOver: false, body) }
            return .failure(HistoryFailure("\(folder.path)/\(HistoryFile.name): \(error.text)"))
        }
    }

    private func setAside(_ damage: SQLiteFailure) -> Bool {
        let name = AsideName.free(for: HistoryFile.name, at: SystemClock.wall(), isTaken: folder.has)
        do throws(JournalFailure) {
            for suffix in ["-wal", ""] where folder.has(HistoryFile.name + suffix) {
                try folder.rename(HistoryFile.name + suffix, to: name + suffix)
            }
        } catch {
            return false
        }
        let fields = [LogField("err", damage.text), LogField("kept_as", name)]
        log(LogLine(.error, "The history is damaged and begins anew", component: "history", fields))
        return true
    }
}
