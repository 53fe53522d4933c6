import AMCore
import AMSystem
import AMText
import CSQLite
import Glibc

/// Replaces a damaged `history.db` with a new file that has all readable blocks. Each unreadable block is
/// replaced with an empty one, so that searches can still report the missing time range.
struct HistoryRepair {
    struct Outcome {
        /// The numbers of blocks that were kept and lost.
        var kept = 0
        var lost = 0
        /// The new name of the damaged file, or nil if the volume has no space to keep it.
        var aside: String?
    }

    private static let name = HistoryFile.name
    private static let partName = name + ".part"

    private let directory: StorageDirectory

    init(_ directory: StorageDirectory) { self.directory = directory }

    /// The file must not be open.
    func run(at now: Timestamp) throws(SQLiteFailure) -> Outcome {
        do throws(SQLiteFailure) {
            directory.remove([Self.partName])
            var outcome = try writeNewFile(at: now)
            outcome.aside = try replaceFile(at: now)
            return outcome
        } catch {
            if directory.has(Self.name) { directory.remove([Self.partName]) }
            throw error
        }
    }

    /// Completes a repair that a crash interrupted. The new file is known to be complete if the old one is
    /// gone.
    func finishInterrupted() throws(SQLiteFailure) {
        guard directory.has(Self.partName) else { return }
        guard directory.lacks(Self.name) else { return directory.remove([Self.partName]) }
        try rename(Self.partName, to: Self.name)
    }

    /// Whether a file has no damage that a search could meet.
    static func isSound(_ database: Database) throws(SQLiteFailure) -> Bool {
        let isSound = try unlessDamaged { () throws(SQLiteFailure) -> Bool in
            guard try database.text("PRAGMA integrity_check(1)") == "ok" else {
                if let failure = database.failedRead { throw failure }
                return false
            }
            let version = try database.integer("PRAGMA user_version") ?? 0
            guard (1...HistorySchema.version).contains(version) else { return true }
            for table in version == 1 ? ["blocks"] : ["blocks", "lists"] {
                let rows = try database.prepare("SELECT id, data FROM \(table) WHERE length(data) > 0")
                while try rows.step() {
                    if HistoryBlock(rows.bytes(1), kind: .alert, id: rows.integer(0)) == nil { return false }
                }
            }
            return true
        }
        return isSound == true
    }

    // MARK: Copying

    private func writeNewFile(at now: Timestamp) throws(SQLiteFailure) -> Outcome {
        // Leave at least half of the free space to the journal.
        var room = (FileCalls.freeBytes(at: directory.path) ?? .max) / 2
        let new = try Database(path: path(Self.partName), vfs: HistorySchema.layerWithoutLocks)
        try new.run("\(HistorySchema.ofNewFile); PRAGMA journal_mode = MEMORY; \(HistorySchema.ofConnection)")
        try new.run("BEGIN; \(HistorySchema.tables)")
        let replace = try new.prepare(HistoryBlockRow.replace)
        let putList = try new.prepare(HistoryAlertList.put)
        var outcome = Outcome()
        var lists: Set<Int64> = []
        var last: Int64 = 0
        let old = try openDamaged()
        let (rows, isComplete) = try Self.rows(of: old)
        // Copy the newest blocks first, in case there is not enough space for all.
        for row in rows.sorted(by: { $0.lowest.sequence > $1.lowest.sequence }) {
            guard room > 0, let old, let found = try Self.block(row, of: old) else {
                try row.write([], with: replace)
                last = max(last, row.highest.sequence)
                outcome.lost += 1
                continue
            }
            try found.row.write(found.data, with: replace)
            last = max(last, found.row.highest.sequence)
            room -= found.data.count
            outcome.kept += 1
            for id in found.lists where lists.insert(id).inserted {
                guard let list = try Self.list(id, of: old) else { continue }
                try list.write(for: row.lowest.sequence, with: putList)
                room -= list.data.count
            }
        }
        if !isComplete {
            let highest = HistoryPosition(milliseconds: HistoryPosition(now).milliseconds, sequence: last + 1)
            let lowest = HistoryPosition(milliseconds: 0, sequence: last + 1)
            try HistoryBlockRow(kind: "unknown", lowest: lowest, highest: highest).write([], with: replace)
            outcome.lost += 1
        }
        try new.run("COMMIT")
        return outcome
    }

    /// Opens the damaged file, or returns nil if none of it can be read.
    private func openDamaged() throws(SQLiteFailure) -> Database? {
        padIfTruncated()
        let hasLog = (directory.size(of: Self.name + "-wal") ?? 0) > 0
        return try Self.unlessDamaged { () throws(SQLiteFailure) -> Database in
            let layer = HistorySchema.layerWithoutLocks
            let old = try Database(reading: path(Self.name), hasLog: hasLog, vfs: layer)
            try old.run("PRAGMA cell_size_check = ON; PRAGMA trusted_schema = OFF; PRAGMA mmap_size = 0")
            return old
        }
    }

    /// SQLite reads nothing of a file that is shorter than its header says, so such a file is padded. If that
    /// fails, all its blocks count as lost.
    /// Source: SQLite's file format, section 1.3.7.
    private func padIfTruncated() {
        let file = open(path(Self.name), O_RDWR | O_CLOEXEC)
        guard file >= 0 else { return }
        defer { close(file) }
        var header = [UInt8](repeating: 0, count: 32)
        guard pread(file, &header, 32, 0) == 32, header.starts(with: "SQLite format 3".utf8) else { return }
        let size = 4096 * header.suffix(4).reduce(0) { $0 << 8 | Int($1) }
        if size > lseek(file, 0, SEEK_END), size < 1 << 36 { _ = ftruncate(file, size) }
    }

    /// Lists the blocks that are still found in the table or its index. Both are read from each end up to the
    /// damage.
    /// - Returns: The rows, and whether they are complete.
    private static func rows(
        of old: Database?
    ) throws(SQLiteFailure) -> (rows: [HistoryBlockRow], isComplete: Bool) {
        guard let old else { return ([], false) }
        var rows: [Int64: HistoryBlockRow] = [:]
        for way in ["NOT INDEXED ORDER BY id", "INDEXED BY blocks_by_time ORDER BY newest"] {
            for direction in ["ASC", "DESC"] {
                let isComplete = try unlessDamaged { () throws(SQLiteFailure) -> Bool in
                    let all = try old.prepare(
                        "SELECT id, last, oldest, newest, kind FROM blocks \(way) \(direction)")
                    while try all.step() {
                        let (id, last) = (all.integer(0), all.integer(1))
                        guard (1..<1 << 61).contains(id) else { continue }
                        rows[id] = HistoryBlockRow(
                            kind: all.text(4),
                            lowest: HistoryPosition(milliseconds: all.integer(2), sequence: id),
                            highest: HistoryPosition(
                                milliseconds: all.integer(3),
                                sequence: (id..<1 << 61).contains(last) ? last : id))
                    }
                    return true
                }
                if isComplete == true { return (Array(rows.values), true) }
            }
        }
        return (Array(rows.values), false)
    }

    /// Reads a block, or returns nil if it is damaged. Also returns the block's metadata, recomputed from its
    /// records, and the IDs of the alert lists that they refer to.
    private static func block(
        _ row: HistoryBlockRow, of old: Database
    ) throws(SQLiteFailure) -> (row: HistoryBlockRow, data: [UInt8], lists: [Int64])? {
        let id = row.lowest.sequence
        guard let kind = HistoryBlockKind(rawValue: row.kind),
            let data = try data("SELECT data FROM blocks WHERE id = ?", id, of: old),
            let block = data.withUnsafeBytes({ HistoryBlock($0, kind: kind, id: id) })
        else { return nil }
        var row = row
        (row.lowest.milliseconds, row.highest.milliseconds) = (.max, 0)
        var lists: [Int64] = []
        block.forEachRecord { position, fields in
            row.lowest.milliseconds = min(row.lowest.milliseconds, position.milliseconds)
            row.highest.milliseconds = max(row.highest.milliseconds, position.milliseconds)
            row.highest.sequence = position.sequence
            if let list = block.listID(fields) { lists.append(list) }
        }
        return (row, data, lists)
    }

    private static func list(_ id: Int64, of old: Database) throws(SQLiteFailure) -> HistoryAlertList? {
        guard let data = try data(HistorySchema.listByID, id, of: old),
            data.withUnsafeBytes({ HistoryBlock($0, kind: .notification, id: id) }) != nil
        else { return nil }
        return HistoryAlertList(id: id, data: data)
    }

    private static func data(_ sql: String, _ id: Int64, of old: Database) throws(SQLiteFailure) -> [UInt8]? {
        try unlessDamaged { () throws(SQLiteFailure) -> [UInt8] in
            let row = try old.prepare(sql)
            row.bind(1, id)
            return try row.step() ? Array(row.bytes(0)) : []
        }
    }

    /// Runs a read, and returns nil if it hits damaged data. Other errors are thrown and abort the repair,
    /// which would otherwise lose intact blocks.
    private static func unlessDamaged<Value>(
        _ read: () throws(SQLiteFailure) -> Value
    ) throws(SQLiteFailure) -> Value? {
        do throws(SQLiteFailure) { return try read() } catch {
            guard error.meansDamagedHistory else { throw error }
            return nil
        }
    }

    // MARK: Replacing

    /// Moves the new file into place. Only the latest damaged file is kept, and only if the journal does not
    /// need its space.
    /// - Returns: The new name of the damaged file, or nil if it was deleted.
    private func replaceFile(at now: Timestamp) throws(SQLiteFailure) -> String? {
        directory.remove(
            SystemFile.names(in: directory.path).filter { $0.hasPrefix(Self.name + ".damaged-") })
        let aside = AsideName.free(for: Self.name, at: now, isTaken: directory.has)
        for ending in ["-wal", ""] where directory.has(Self.name + ending) {
            try rename(Self.name + ending, to: aside + ending)
        }
        try rename(Self.partName, to: Self.name)
        if (FileCalls.freeBytes(at: directory.path) ?? .max) >= HistoryBounds.reserve { return aside }
        directory.remove([aside, aside + "-wal"])
        return nil
    }

    private func rename(_ old: String, to new: String) throws(SQLiteFailure) {
        do throws(JournalFailure) {
            try directory.rename(old, to: new)
            try directory.synchronize()
        } catch {
            throw SQLiteFailure(code: SQLITE_CANTOPEN, text: error.text)
        }
    }

    private func path(_ name: String) -> String { directory.path + "/" + name }
}
