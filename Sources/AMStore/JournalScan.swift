import AMCore
import AMText
import CSQLite

/// Reads a whole file and returns its content as changes: the node, silences, log entries, groups, alerts by
/// slot with their newest times, then the stamps of the snapshot files. What cannot be read is skipped and
/// counted.
struct JournalScan {
    private let database: Database
    /// The first read error; nil: everything could be read.
    private(set) var damage: String?
    /// The number of rows, or runs of rows, that could not be read.
    private(set) var lost = 0
    /// The numbers of changes that were returned.
    private(set) var alerts = 0
    private(set) var groups = 0
    private(set) var silences = 0
    private(set) var logEntries = 0
    /// A sequence number above all those that were read.
    private(set) var sequence: Int64 = 1
    private(set) var aliveAt: Timestamp?
    /// The size of the refresh records.
    private(set) var refreshes = RefreshLedger()

    private let options: JournalOptions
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
        self.options = options
        self.version = version
    }

    /// The number of rows of each table that were returned.
    var counts: [Int] { [alerts, groups, silences, logEntries] }

    /// A failed read that may be the cause of `damage`; nil: there is no damage, or it is in the content.
    var failedRead: SQLiteFailure? { damage == nil ? nil : database.failedRead }

    /// Reads everything.
    /// Throws: errors that are not damage, such as a lack of memory or a volume that cannot be reached.
    mutating func run(_ each: (Change) -> Void) throws(SQLiteFailure) {
        try walk("SELECT id, sequence, alive FROM node WHERE id >= ?1 ORDER BY id") { scan, row in
            scan.sequence = max(scan.sequence, row.integer(1))
            if row.bytes(2).isEmpty { return true }
            var reader = RowReader(row.bytes(2))
            let moment = reader.moment()
            guard reader.isWhole else { return false }
            scan.aliveAt = moment
            each(.alive(moment))
            return true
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
        try walk("SELECT id, name, row FROM log WHERE id >= ?1 ORDER BY id") { scan, row in
            guard let key = LogEntryRowCodec.key(row.bytes(1)),
                let entry = LogEntryRowCodec.read(row.bytes(2), key: key)
            else { return false }
            scan.logEntries += 1
            each(.logEntry(entry))
            return true
        }
        try walk("SELECT number, row FROM grp WHERE number >= ?1 ORDER BY number") { scan, row in
            let number = UInt64(bitPattern: row.integer(0))
            guard let group = GroupRowCodec.read(row.bytes(1), number: number) else { return false }
            scan.groups += 1
            each(.group(group))
            return true
        }
        try runAlerts(each)
        guard version > 1 else { return }
        try walk("SELECT id, row FROM files WHERE id >= ?1 ORDER BY id") { scan, row in
            guard let files = SnapshotStampsRowCodec.read(row.bytes(1)) else { return false }
            // The stamps say that the journal has all that the files have. Without them the files are merged.
            if scan.damage == nil, !scan.isDamaged { each(.stateFiles(files)) }
            return true
        }
    }

    private mutating func runAlerts(_ each: (Change) -> Void) throws(SQLiteFailure) {
        var block = AlertBlock()
        var newest: NewestTimes?
        var used = 0
        var groups = GroupsCache()
        var failure: SQLiteFailure?
        let sql = """
            SELECT slot, sequence, cut, times, groups, sum, body FROM alert WHERE slot >= ?1 ORDER BY slot
            """
        try walk(sql) { scan, row in
            guard let slot = UInt32(exactly: row.integer(0)) else { return false }
            let partition = RefreshRowCodec.partition(of: slot)
            if newest?.partition != partition {
                scan.countUnused(newest, used: used)
                used = 0
                do throws(SQLiteFailure) { newest = try scan.newestTimes(partition) } catch {
                    failure = error
                }
            }
            let (raw, body) = (row.bytes(3), row.bytes(6))
            let cut = Int(truncatingIfNeeded: row.integer(2))
            let sequence = row.integer(1)
            guard row.integer(5) == Int64(AlertRowCodec.sum(slot, sequence, cut: cut, raw, body)) else {
                return false
            }
            var reader = RowReader(raw)
            var code = TimesRowCodec()
            var times = code.read(from: &reader)
            guard reader.isWhole, AlertRowCodec.isBody(body, cut: cut),
                let numbers = groups.read(row.bytes(4))
            else { return false }
            scan.sequence = max(scan.sequence, sequence)
            if let refresh = newest?[slot], refresh.sequence >= sequence {
                times = refresh.times
                used += 1
            }
            block.add(slot, body, cut: cut, times, numbers)
            scan.alerts += 1
            if block.isFull { block.handOut(each) }
            return true
        }
        countUnused(newest, used: used)
        block.handOut(each)
        if let failure { throw failure }
    }

    /// Records how many refresh entries of a partition have no alert.
    private mutating func countUnused(_ newest: NewestTimes?, used: Int) {
        guard let newest, newest.count > 0 else { return }
        refreshes.noteDead(newest.partition, entries: newest.count - used, of: newest.count)
    }

    /// The newest times in a partition's refresh records; records that cannot be read are left out.
    private mutating func newestTimes(_ partition: UInt32) throws(SQLiteFailure) -> NewestTimes {
        var newest = NewestTimes(partition: partition)
        let end = RefreshRowCodec.id(partition: partition, sequence: RefreshRowCodec.sequenceMask)
        let sql = "SELECT id, entries FROM refresh WHERE id BETWEEN ?1 AND \(end) ORDER BY id"
        try walk(sql, from: RefreshRowCodec.id(partition: partition, sequence: 0)) { scan, row in
            let id = row.integer(0)
            let bytes = row.bytes(1)
            scan.sequence = max(scan.sequence, id & RefreshRowCodec.sequenceMask + 1)
            if bytes.first == RefreshRowCodec.Kind.folded.rawValue {
                scan.refreshes.noteFold(partition, bytes: bytes.count)
            } else {
                scan.refreshes.noteBatch(partition, bytes: bytes.count, scan.options)
            }
            return newest.take(bytes, id: id)
        }
        return newest
    }

    /// Reads a table in the order of its key, its first column. The body returns whether a row could be read.
    /// A page that cannot be read is tried again, and then skipped.
    private mutating func walk(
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

    /// The first key from which a table can be read again. It is searched in slowly growing steps, and then
    /// by halving the last one.
    private func firstReadable(_ sql: String, after start: Int64) throws(SQLiteFailure) -> Int64? {
        guard start < .max - 1 << 33 else { return nil }
        var (bad, good) = (start, start + 1)
        while try !isReadable(sql, from: good) {
            guard good - start < 1 << 32 else { return nil }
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

    private mutating func note(_ text: String) {
        damage = damage ?? text
        lost += 1
    }
}

/// A batch of alerts whose bodies share one array: a million small arrays would take longer and use more
/// memory.
private struct AlertBlock {
    private struct Item {
        var slot: UInt32
        var start: Int
        var end: Int
        var cut: Int
        var times: AlertTimes
        var groups: [UInt64]
    }

    private var bytes: [UInt8] = []
    private var items: [Item] = []

    var isFull: Bool { bytes.count >= 64 << 10 }

    mutating func add(
        _ slot: UInt32, _ body: UnsafeRawBufferPointer, cut: Int, _ times: AlertTimes, _ groups: [UInt64]
    ) {
        let start = bytes.count
        body.append(to: &bytes)
        items.append(
            Item(slot: slot, start: start, end: bytes.count, cut: cut, times: times, groups: groups))
    }

    mutating func handOut(_ each: (Change) -> Void) {
        // An array that grew by doubling may be half empty, and lives as long as one of its alerts.
        let shared = Array(bytes[...])
        for item in items {
            let body = AlertBody(bytes: shared[item.start..<item.end], detailsOffset: item.cut)
            each(.alert(slot: item.slot, AlertRow(body: body, times: item.times, groups: item.groups)))
        }
        items.removeAll(keepingCapacity: true)
        bytes.removeAll(keepingCapacity: true)
    }
}

/// Caches the groups of the previous row: neighbouring alerts mostly belong to the same groups, and then
/// share the array.
private struct GroupsCache {
    private var bytes: [UInt8] = []
    private var numbers: [UInt64] = []

    mutating func read(_ raw: UnsafeRawBufferPointer) -> [UInt64]? {
        if raw.elementsEqual(bytes) { return numbers }
        guard let fresh = AlertRowCodec.groups(raw) else { return nil }
        bytes.removeAll(keepingCapacity: true)
        bytes.append(contentsOf: raw)
        numbers = fresh
        return fresh
    }
}
