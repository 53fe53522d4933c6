import AMCore
import AMText

extension JournalScan {
    /// The entries of the recent pages, by partition.
    struct RecentEntries {
        var records: [UInt32: AlertRecord] = [:]
        /// Whether some could not be read.
        var hasGaps = false
    }

    /// Reads the recent pages, which may know better when the node last ran.
    mutating func readRecent(sequence: Int64, aliveAt: inout Timestamp?) throws(SQLiteFailure)
        -> RecentEntries
    {
        var recent = RecentEntries()
        var reader = RecentPages.Reader(sequence: sequence, aliveAt: aliveAt)
        let lostBefore = lost
        try walk(RecentPages.Reader.query) { _, row in
            reader.take(row.bytes(1), key: row.integer(0)) { packed in
                let tally = AlertRecord.read(packed: RowReader(packed)) { entry in
                    recent.records[Partition.number(of: entry.slot), default: AlertRecord()].add(entry)
                    return true
                }
                return tally != nil
            }
        }
        if !reader.isAtEnd { note("a recent page is missing") }
        (recent.hasGaps, aliveAt) = (lost > lostBefore, reader.aliveAt)
        return recent
    }

    /// Returns the alerts by slot. Only one partition is in memory at a time.
    mutating func runAlerts(_ recent: RecentEntries, _ each: (Change) -> Void) throws(SQLiteFailure) {
        var waiting = recent.records.keys.sorted()[...]
        var current: Partition?
        // The count of losses after the last record. If it has risen, the partition's end may be missing.
        var lostBefore = lost
        func finish(_ scan: inout JournalScan, before next: UInt32) {
            let hasGaps = recent.hasGaps || scan.lost > lostBefore
            if var partition = current.take() {
                if waiting.first == partition.number { waiting.removeFirst() }
                scan.handOut(&partition, recent.records[partition.number], hasGaps: hasGaps, each)
            }
            while let number = waiting.first, number < next {
                var partition = Partition(waiting.removeFirst())
                scan.handOut(&partition, recent.records[number], hasGaps: hasGaps, each)
            }
        }
        var lastKey: Int64 = -1
        try walk("SELECT id, entries FROM record WHERE id >= ?1 ORDER BY id") { scan, row in
            let (key, bytes) = (row.integer(0), row.bytes(1))
            guard key > lastKey, let number = Partition.number(ofKey: key),
                RowReader(sealed: bytes, RowSum(UInt64(key))).hasMore
            else { return false }
            if current?.number != number {
                finish(&scan, before: number)
                current = Partition(number)
            }
            if current?.expects(key) == false, scan.lost == lostBefore {
                scan.note("the record before \(key) is missing")
            }
            (lastKey, lostBefore) = (key, scan.lost)
            guard let tally = current?.take(bytes, key: key) else { return false }
            scan.ledger.note(RecordFiler.Filed(partition: number, tally: tally, size: bytes.count))
            return true
        }
        finish(&self, before: .max)
    }

    /// Applies the recent entries of a partition and returns its alerts.
    private mutating func handOut(
        _ partition: inout Partition, _ recent: AlertRecord?, hasGaps: Bool, _ each: (Change) -> Void
    ) {
        if hasGaps { partition.noteLoss() }
        var isSound = true
        if let recent { isSound = recent.row.read { AlertRecord.read($0) { partition.apply($0) } != nil } }
        let invalid = partition.forEach { slot, row in
            alerts += 1
            each(.alert(slot: slot, row))
        }
        if !isSound || invalid > 0 { note("an alert of partition \(partition.number) cannot be read") }
    }
}
