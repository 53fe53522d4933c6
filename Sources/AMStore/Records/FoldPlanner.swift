/// Decides when to fold (compact) each `Partition`. The journal only appends changes of alerts, so outdated
/// ones pile up. A fold replaces a partition's records with the alerts that result from them, and this type
/// estimates how much space that would save.
///
/// A rolled-back commit stays counted, which at worst causes an unnecessary fold.
struct FoldPlanner {
    private struct Account {
        var alerts = 0
        /// The bytes that a fold would keep (the alerts) and free (everything else).
        var kept = 0
        var spare = 0
        /// The number of entries that must be read at startup in addition to the alerts.
        var changes = 0

        /// Whether the savings of a fold exceed `factor` times the threshold.
        func isWorthFolding(times factor: Int, _ options: JournalOptions) -> Bool {
            spare > factor * (options.foldBytes + 2 * kept)
                || changes > factor * (options.foldChanges + 16 * alerts)
        }
    }

    private let options: JournalOptions
    private var accounts: [UInt32: Account] = [:]
    /// The partitions to fold when the writer is idle.
    private var due: Set<UInt32> = []
    /// The due partitions that cannot wait until the writer is idle.
    private var overdue: Set<UInt32> = []

    init(_ options: JournalOptions) { self.options = options }

    var hasDue: Bool { !due.isEmpty }
    var hasOverdue: Bool { !overdue.isEmpty }

    /// Counts a record that was written, or found at startup.
    mutating func note(_ record: RecordTableWriter.WrittenRecord) {
        let tally = record.tally
        var account = accounts[record.partition] ?? Account()
        // Estimate how much of the compressed size belongs to complete alerts. The other entries compress
        // badly, so subtract their uncompressed size. In case that is too much, count at least a quarter of
        // the alerts' proportional share.
        let others = tally.bytes - tally.alertBytes
        let share = max(record.size - others, record.size * tally.alertBytes / max(tally.bytes, 1) / 4)
        account.alerts += tally.alerts
        account.kept += share
        account.spare += record.size - share
        account.changes += tally.changes
        // Count the alerts that no longer exist: those deleted, or, if the partition has more alerts than
        // slots, those that must have been overwritten.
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

    /// Returns the next partition to fold, or nil if none is due. Resets that partition's estimate.
    mutating func takeDue() -> UInt32? {
        guard let partition = overdue.min() ?? due.min() else { return nil }
        due.remove(partition)
        overdue.remove(partition)
        accounts[partition] = nil
        return partition
    }
}
