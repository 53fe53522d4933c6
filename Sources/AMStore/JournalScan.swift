import AMCore
import AMText
import CSQLite

/// Reads a whole journal file and returns its content as changes, in this order: when the node last ran, its
/// downtimes, silences, log entries, groups, alerts, and the stamps that identify the files `silences` and
/// `nflog`. What cannot be read is skipped and counted.
struct JournalScan {
    private let database: Database
    /// The first read error, or nil if everything could be read.
    private(set) var damage: String?
    /// The number of rows, or runs of rows, that could not be read.
    private(set) var lost = 0
    /// The numbers of changes that were returned.
    var alerts = 0
    var groups = 0
    private(set) var silences = 0
    var logEntries = 0
    /// The estimate of how much space compacting the records that were read would save.
    var foldPlanner: FoldPlanner

    /// The version of the file's tables.
    private let version: Int64
    /// Whether the file is known to be damaged, so that rows may be missing without an error.
    private let isDamaged: Bool

    init(
        _ database: Database, _ options: JournalOptions, version: Int64 = Schema.version,
        isDamaged: Bool = false
    ) {
        self.isDamaged = isDamaged
        self.database = database
        foldPlanner = FoldPlanner(options)
        self.version = version
    }

    /// The number of rows of each table that were returned.
    var counts: [Int] { [alerts, groups, silences, logEntries] }

    /// A failed read that may be the cause of `damage`, or nil if there is no damage, or it is in the
    /// content.
    var failedRead: SQLiteFailure? { damage == nil ? nil : database.failedRead }

    /// Reads everything.
    /// - Throws: Errors other than damage, such as a lack of memory or an unreachable volume.
    mutating func run(_ each: (Change) -> Void) throws(SQLiteFailure) {
        var sequence: Int64 = 0
        var aliveAt: Timestamp?
        try walk("SELECT id, sequence, alive FROM node WHERE id >= ?1 ORDER BY id") { _, row in
            sequence = row.integer(1)
            if row.bytes(2).isEmpty { return true }
            var reader = RowReader(row.bytes(2))
            let moment = reader.moment()
            if reader.isWhole { aliveAt = moment }
            return reader.isWhole
        }
        let recent = version < 5 ? RecentEntries() : try readRecent(sequence: sequence, aliveAt: &aliveAt)
        if let aliveAt { each(.alive(aliveAt)) }
        if version >= 7 {
            try walk("SELECT id, row FROM gaps WHERE id >= ?1 ORDER BY id") { _, row in
                guard let gaps = GapsRowCodec.read(row.bytes(1)) else { return false }
                each(.gaps(gaps))
                return true
            }
        }
        var patterns = SilenceRowCodec.Patterns()
        try walk("SELECT id, name, row FROM silence WHERE id >= ?1 ORDER BY id") { scan, row in
            guard let silence = SilenceRowCodec.read(row.bytes(2), id: row.text(1), &patterns) else {
                return false
            }
            scan.silences += 1
            each(.silence(silence))
            return true
        }
        try runLogEntries(recent, each)
        try runGroups(recent, each)
        if version < 5 { try readLegacyAlerts(each) } else { try runAlerts(recent, each) }
        guard version > 1 else { return }
        try walk("SELECT id, row FROM files WHERE id >= ?1 ORDER BY id") { scan, row in
            guard let files = SnapshotStampsRowCodec.read(row.bytes(1)) else { return false }
            // The stamps say that the journal already contains everything in `silences` and `nflog`. If the
            // journal is damaged, omit them, so that those files are imported again.
            if scan.damage == nil, !scan.isDamaged { each(.stateFiles(files)) }
            return true
        }
    }

    /// Reads a table in the order of its key, its first column. The body returns whether a row could be read.
    /// A page that cannot be read is retried, and then skipped.
    mutating func walk(
        _ sql: String, from start: Int64 = .min, _ body: (inout JournalScan, Statement) -> Bool
    ) throws(SQLiteFailure) {
        var next = start
        var attempts = 0
        while true {
            do throws(SQLiteFailure) {
                let rows = try database.prepare(sql)
                rows.bind(1, next)
                while try rows.step() {
                    let key = rows.integer(0)
                    if key >= next { attempts = 0 }
                    if !body(&self, rows) { note("row \(key) cannot be read") }
                    guard key < .max else { return }
                    next = max(next, key + 1)
                }
                return
            } catch {
                // A missing table is damage, too.
                let isDamage = error.meansDamage || error.primary == SQLITE_ERROR
                attempts += 1
                if isDamage || error.isOfReading, attempts < FileStatus.attempts { continue }
                guard isDamage else { throw error }
                note(error.text)
                guard error.meansDamage, let key = try firstReadable(sql, after: max(next, -1)) else {
                    return
                }
                (next, attempts) = (key, 0)
            }
        }
    }

    /// Returns the first key after a damaged region from which the table can be read again, or nil if there
    /// is none. It skips ahead in slowly growing steps until a read succeeds, and then bisects the last step.
    private func firstReadable(_ sql: String, after start: Int64) throws(SQLiteFailure) -> Int64? {
        guard start < .max - 1 << 48 else { return nil }
        var (bad, good) = (start, start + 1)
        while try !isReadable(sql, from: good) {
            guard good - start < 1 << 47 else { return nil }
            (bad, good) = (good, good + 1 + (good - start) / 16)
        }
        while good - bad > 1 {
            let middle = bad + (good - bad) / 2
            if try isReadable(sql, from: middle) { good = middle } else { bad = middle }
        }
        return good
    }

    private func isReadable(_ sql: String, from key: Int64) throws(SQLiteFailure) -> Bool {
        do throws(SQLiteFailure) {
            let rows = try database.prepare(sql)
            rows.bind(1, key)
            _ = try rows.step()
            return true
        } catch {
            guard error.meansDamage else { throw error }
            return false
        }
    }

    mutating func note(_ text: String) {
        damage = damage ?? text
        lost += 1
    }
}
