/// How much of each partition's records a fold would save, which decides when they are folded. It is an
/// estimate: a commit that is rolled back stays counted, which at worst causes an unnecessary fold.
struct FoldLedger {
    private struct Account {
        var alerts = 0
        /// The size of these alerts, and of all else. Unit: bytes.
        var kept = 0
        var spare = 0
        /// The number of entries that a start reads besides the alerts.
        var changes = 0

        /// Whether a fold saves enough for what it writes, this many times over.
        func isWorthFolding(times factor: Int, _ options: JournalOptions) -> Bool {
            spare > factor * (options.foldBytes + 2 * kept)
                || changes > factor * (options.foldChanges + 16 * alerts)
        }
    }

    private let options: JournalOptions
    private var accounts: [UInt32: Account] = [:]
    /// The partitions that are folded in a quiet moment.
    private var due: Set<UInt32> = []
    /// Those of them that cannot wait for one.
    private var overdue: Set<UInt32> = []

    init(_ options: JournalOptions) { self.options = options }

    var hasDue: Bool { !due.isEmpty }
    var hasOverdue: Bool { !overdue.isEmpty }

    /// Counts a record that was written, or found at the start.
    mutating func note(_ record: RecordFiler.Filed) {
        let tally = record.tally
        var account = accounts[record.partition] ?? Account()
        // Whole alerts are packed far better than the other entries.
        let others = tally.bytes - tally.alertBytes
        let share = max(record.size - others, record.size * tally.alertBytes / max(tally.bytes, 1) / 4)
        account.alerts += tally.alerts
        account.kept += share
        account.spare += record.size - share
        account.changes += tally.changes
        // More alerts than slots have replaced each other.
        let gone = min(max(tally.drops, account.alerts - Partition.slots), account.alerts)
        let freed = account.kept * gone / max(account.alerts, 1)
        account.alerts -= gone
        account.kept -= freed
        account.spare += freed
        account.changes += gone
        accounts[record.partition] = account
        if account.alerts == 0 || account.isWorthFolding(times: 1, options) { due.insert(record.partition) }
        if account.isWorthFolding(times: 2, options) { overdue.insert(record.partition) }
    }

    /// Returns the next partition to fold, and forgets its records.
    mutating func takeDue() -> UInt32? {
        guard let partition = overdue.min() ?? due.min() else { return nil }
        due.remove(partition)
        overdue.remove(partition)
        accounts[partition] = nil
        return partition
    }
}
