import AMCore
import CSQLite

/// Writes changes in stages, so that a small commit writes only one page of the file:
///
/// 1. A commit appends its changes, as compressed records, to the recent pages: a small table that serves as
///    a write buffer (`RecentPages`).
/// 2. When that buffer is full, its content moves to the main tables. Changes of groups and log entries
///    update their rows. Changes of alerts are appended to the table `record`, grouped by partition (a range
///    of 1,024 alert slots).
/// 3. A fold (compaction) later replaces the changes of one partition with the resulting alerts.
extension SQLiteJournal {
    /// The maximum uncompressed size of the records in the recent pages, in bytes. Startup holds them all in
    /// memory.
    private static let maxUnpackedBytes = 2 << 20
    /// The maximum number of alert deletions in the recent pages.
    private static let maxDrops = Partition.slots / 2

    /// Compresses the pending record if it is full, and empties the recent pages if the commit no longer fits
    /// into them. Call this after each change that was added to `pending`.
    func closeFullRecord() throws(SQLiteFailure) {
        if let failure = pending.tableWriter?.failure { throw failure }
        guard pending.hasFullRecord else { return }
        pending.close()
        if !fitsRecentPages { try drainRecentPages() }
    }

    /// Whether the commit goes into the recent pages. A large commit bypasses them, to avoid being written
    /// twice.
    private var fitsRecentPages: Bool {
        pending.pages <= max(options.recentPages / 4, 1)
            && state.recent.index + pending.pages < options.recentPages
            && state.recent.unpackedBytes + pending.unpackedBytes <= Self.maxUnpackedBytes
            && state.recent.drops + pending.drops < Self.maxDrops
    }

    /// Writes the changes that are still buffered in `pending`, and the time at which the node last ran. Must
    /// be the last step of a transaction.
    func flush() throws(SQLiteFailure) {
        pending.close()
        if !pending.records.isEmpty, !fitsRecentPages { try drainRecentPages() }
        if let written = try pending.tableWriter?.finish() {
            for record in written { foldPlanner.note(record) }
            mayHaveFreedPages = true
        } else if !pending.records.isEmpty {
            try state.recent.append(pending.records, aliveAt: state.aliveAt, statements.putRecent)
            state.recent.unpackedBytes += pending.unpackedBytes
            state.recent.drops += pending.drops
            // The page stores `aliveAt`, which saves a write to the `node` row.
            state.isNodeStale = false
        }
        pending.clear()
        guard state.isNodeStale else { return }
        scratch.clear()
        if let alive = state.aliveAt { scratch.moment(alive) }
        statements.putNode.bind(1, state.recent.sequence)
        try statements.putNode.run(borrowing: scratch, at: 2)
        state.isNodeStale = false
    }

    /// Moves the content of the recent pages to the main tables, followed by the changes of this commit.
    private func drainRecentPages() throws(SQLiteFailure) {
        var tableWriter = RecordTableWriter(statements)
        if !state.recent.isEmpty {
            var sorted = (state.recent.sorted ?? [])[...]
            let found = Result { () throws(SQLiteFailure) in
                try readRecentPages(sequence: state.recent.sequence) {
                    tableWriter.add($0, packed: $1, sorted: sorted.popFirst() ?? nil)
                }
            }
            // Check for a write error first: it may have rolled back the transaction, and so made the read
            // fail.
            if let failure = tableWriter.failure { throw failure }
            guard try found.get().pages.sequence == state.recent.sequence else {
                throw SQLiteFailure(code: SQLITE_CORRUPT, text: "the last recent page cannot be read")
            }
            guard sorted.isEmpty else {
                throw SQLiteFailure(code: SQLITE_CORRUPT, text: "a recent page has lost records")
            }
            try state.recent.startAgain(statements.putRecent)
            state.isNodeStale = true
        }
        for record in pending.records {
            let isRead = record.packed.withUnsafeBytes {
                tableWriter.add(record.kind, packed: $0, sorted: record.sorted)
            }
            precondition(isRead, "a record is read as it was written")
        }
        if let failure = tableWriter.failure { throw failure }
        pending.clear()
        pending.tableWriter = tableWriter
    }

    /// Calls `each` with the packed records of the recent pages.
    /// - Throws: If a read fails or a page is damaged.
    func readRecentPages(
        sequence: Int64, _ each: (RecentPages.Kind, UnsafeRawBufferPointer) -> Bool
    ) throws(SQLiteFailure) -> RecentPages.Reader {
        var reader = RecentPages.Reader(sequence: sequence, aliveAt: state.aliveAt)
        let rows = try database.prepare(RecentPages.Reader.query)
        rows.bind(1, 0)
        while try rows.step() {
            guard reader.take(rows.bytes(1), key: rows.integer(0), each) else {
                throw SQLiteFailure(
                    code: SQLITE_CORRUPT, text: "recent page \(rows.integer(0)) cannot be read")
            }
        }
        return reader
    }

    /// Compacts a partition: replaces its records with the alerts that result from applying them. This is a
    /// separate transaction and takes a few milliseconds.
    func fold(_ number: UInt32) throws(JournalFailure) {
        try transact { () throws(SQLiteFailure) in
            var partition = Partition(number)
            let keys = Partition.keys(number)
            let range = "FROM record WHERE id BETWEEN \(keys.lowerBound) AND \(keys.upperBound)"
            let records = try self.database.prepare("SELECT id, entries \(range) ORDER BY id")
            while try records.step() {
                let key = records.integer(0)
                guard keys.contains(key), partition.expects(key),
                    partition.take(records.bytes(1), key: key) != nil
                else { throw SQLiteFailure(code: SQLITE_CORRUPT, text: "record \(key) cannot be read") }
            }
            try self.database.run("DELETE \(range)")
            var tableWriter = RecordTableWriter(self.statements)
            guard partition.forEach({ tableWriter.add($1, slot: $0) }) == 0 else {
                throw SQLiteFailure(
                    code: SQLITE_CORRUPT, text: "an alert of partition \(number) cannot be read")
            }
            for record in try tableWriter.finish() { self.foldPlanner.note(record) }
            self.mayHaveFreedPages = true
        }
    }
}
