import AMCore
import AMText

/// Reads the alerts, groups and log entries. Their latest changes are in the recent pages, a small table that
/// buffers commits (`RecentPages`), and are applied on top of the main tables. Alerts are read by partition,
/// which is a range of consecutive alert slots.
extension JournalScan {
    /// The changes that are in the recent pages and not yet in the main tables.
    struct RecentEntries {
        /// The changes of alerts, by partition number.
        var records: [UInt32: AlertRecord] = [:]
        /// The newest encoded rows of groups and log entries, by key. An empty row marks a deletion.
        var groups: [Int64: [UInt8]] = [:]
        var logEntries: [[UInt8]: [UInt8]] = [:]
        /// Whether a recent page was damaged or missing, so that changes may be lost.
        var hasGaps = false
    }

    /// Reads the recent pages. Updates `aliveAt`, the time at which the node last ran, if they have a newer
    /// one.
    mutating func readRecent(sequence: Int64, aliveAt: inout Timestamp?) throws(SQLiteFailure)
        -> RecentEntries
    {
        var recent = RecentEntries()
        var reader = RecentPages.Reader(sequence: sequence, aliveAt: aliveAt)
        let lostBefore = lost
        try walk(RecentPages.Reader.query) { _, row in
            reader.take(row.bytes(1), key: row.integer(0)) { kind, packed in
                guard kind == .alerts else {
                    return RowChange.read(packed: packed) { change in
                        switch change.key {
                        case .group(let number): recent.groups[number] = Array(change.row)
                        case .logEntry(let name): recent.logEntries[Array(name)] = Array(change.row)
                        }
                    }
                }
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

    /// Passes the log entries to `each`. An entry in the recent pages replaces the one in the table.
    mutating func runLogEntries(_ recent: RecentEntries, _ each: (Change) -> Void) throws(SQLiteFailure) {
        func take(_ scan: inout JournalScan, _ name: UnsafeRawBufferPointer, _ row: UnsafeRawBufferPointer)
            -> Bool
        {
            guard let key = LogEntryRowCodec.key(name), let entry = LogEntryRowCodec.read(row, key: key)
            else {
                return false
            }
            scan.logEntries += 1
            each(.logEntry(entry))
            return true
        }
        try walk("SELECT id, name, row FROM log WHERE id >= ?1 ORDER BY id") { scan, row in
            recent.logEntries[Array(row.bytes(1))] != nil || take(&scan, row.bytes(1), row.bytes(2))
        }
        let newer = recent.logEntries.sorted { $0.key.lexicographicallyPrecedes($1.key) }
        for (name, row) in newer where !row.isEmpty {
            let isRead = name.withUnsafeBytes { name in row.withUnsafeBytes { take(&self, name, $0) } }
            if !isRead { note("a recent log entry cannot be read") }
        }
    }

    /// Passes the groups to `each`, sorted by number. A group in the recent pages replaces the one in the
    /// table.
    mutating func runGroups(_ recent: RecentEntries, _ each: (Change) -> Void) throws(SQLiteFailure) {
        func take(_ scan: inout JournalScan, _ number: Int64, _ row: UnsafeRawBufferPointer) -> Bool {
            guard let group = GroupRowCodec.read(row, number: UInt64(bitPattern: number)) else {
                return false
            }
            scan.groups += 1
            each(.group(group))
            return true
        }
        var newer = recent.groups.filter { !$0.value.isEmpty }.sorted { $0.key < $1.key }[...]
        func takeNewer(_ scan: inout JournalScan, through last: Int64) {
            while let (number, row) = newer.first, number <= last {
                newer.removeFirst()
                if !row.withUnsafeBytes({ take(&scan, number, $0) }) {
                    scan.note("group \(number) cannot be read")
                }
            }
        }
        try walk("SELECT number, row FROM grp WHERE number >= ?1 ORDER BY number") { scan, row in
            let number = row.integer(0)
            guard recent.groups[number] == nil else { return true }
            // Verify the checksum before using `number`. `takeNewer` emits all recent groups up to that
            // number, so a corrupt one would emit them too early.
            guard RowReader(sealed: row.bytes(1), RowSum(UInt64(bitPattern: number))).hasMore else {
                return false
            }
            takeNewer(&scan, through: number)
            return take(&scan, number, row.bytes(1))
        }
        takeNewer(&self, through: .max)
    }

    /// Passes the alerts to `each`, sorted by slot. Only one partition is in memory at a time.
    mutating func runAlerts(_ recent: RecentEntries, _ each: (Change) -> Void) throws(SQLiteFailure) {
        var waiting = recent.records.keys.sorted()[...]
        var current: Partition?
        // The value of `lost` after the last readable record. If `lost` is higher, the last records of the
        // current partition may be missing.
        var lostBefore = lost
        func finish(_ scan: inout JournalScan, before next: UInt32) {
            let hasGaps = recent.hasGaps || scan.lost > lostBefore
            if var partition = current.take() {
                if waiting.first == partition.number { waiting.removeFirst() }
                scan.emitAlerts(&partition, recent.records[partition.number], hasGaps: hasGaps, each)
            }
            while let number = waiting.first, number < next {
                var partition = Partition(waiting.removeFirst())
                scan.emitAlerts(&partition, recent.records[number], hasGaps: hasGaps, each)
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
            scan.foldPlanner.note(
                RecordTableWriter.WrittenRecord(partition: number, tally: tally, size: bytes.count))
            return true
        }
        finish(&self, before: .max)
    }

    /// Applies a partition's changes from the recent pages, and passes the resulting alerts to `each`.
    private mutating func emitAlerts(
        _ partition: inout Partition, _ recent: AlertRecord?, hasGaps: Bool, _ each: (Change) -> Void
    ) {
        partition.hasLostRecentChanges = hasGaps
        var isSound = true
        if let recent { isSound = recent.row.read { AlertRecord.read($0) { partition.apply($0) } != nil } }
        let invalid = partition.forEach { slot, row in
            alerts += 1
            each(.alert(slot: AlertSlot(rawValue: slot), row))
        }
        if !isSound || invalid > 0 { note("an alert of partition \(partition.number) cannot be read") }
    }
}
