import AMCore
import CSQLite
import Glibc

/// The tables of `history.db`, and how it is opened. A change to the tables, or to the bytes of a block,
/// raises `version`.
enum HistorySchema {
    static let version: Int64 = 5
    /// SQLite's file layer that takes no locks.
    static let layerWithoutLocks = "unix-none"

    /// Settings of the file itself; they must come before the first table.
    static let ofNewFile = "PRAGMA page_size = 4096; PRAGMA auto_vacuum = FULL"

    /// Only checkpoints call fsync. Automatic checkpoints are off, because a commit would not report their
    /// failure.
    static let ofConnection = """
        PRAGMA synchronous = NORMAL; PRAGMA wal_autocheckpoint = 0; PRAGMA journal_size_limit = \(4 << 20);
        PRAGMA secure_delete = OFF; PRAGMA cache_size = -256; PRAGMA temp_store = MEMORY;
        PRAGMA mmap_size = 0; PRAGMA cell_size_check = ON; PRAGMA trusted_schema = OFF
        """

    /// Brings an empty file or one of an earlier format to this version, inside a transaction.
    ///
    /// In `blocks`, `id` and `last` are the sequence numbers of the first and last record, and times are in
    /// milliseconds. A block with empty `data` marks lost records. In `lists`, `block` is the last block that
    /// refers to the list.
    static let tables = """
        CREATE TABLE IF NOT EXISTS blocks (
            id INTEGER PRIMARY KEY, last INTEGER NOT NULL, oldest INTEGER NOT NULL, newest INTEGER NOT NULL,
            kind TEXT NOT NULL, size INTEGER NOT NULL, data BLOB NOT NULL);
        CREATE INDEX IF NOT EXISTS blocks_by_time ON blocks (newest, last, kind, oldest, size);
        CREATE TABLE IF NOT EXISTS lists (
            id INTEGER PRIMARY KEY, block INTEGER NOT NULL, size INTEGER NOT NULL, data BLOB NOT NULL);
        CREATE INDEX IF NOT EXISTS lists_by_block ON lists (block, size);
        PRAGMA user_version = \(version)
        """

    static let listByID = "SELECT data FROM lists WHERE id = ?"

    /// Opens the file in exclusive mode, which needs no shared memory. Locks keep other programs out, unless
    /// the volume does not support them.
    /// - Returns: The connection and the file's schema version.
    static func open(_ path: String, layer: String?) throws(SQLiteFailure) -> (Database, version: Int64) {
        do throws(SQLiteFailure) {
            return try connect(path, layer: layer)
        } catch {
            guard error.concernsLocks, !isLockedByAnother(path) else { throw error }
            return try connect(path, layer: layerWithoutLocks)
        }
    }

    private static func connect(
        _ path: String, layer: String?
    ) throws(SQLiteFailure) -> (Database, version: Int64) {
        let database = try Database(path: path, vfs: layer)
        // Remove the log only after a checkpoint that is known to have succeeded.
        database.setKeepsLogOnClose(true)
        try database.run("PRAGMA busy_timeout = 0; PRAGMA locking_mode = EXCLUSIVE")
        let found = try database.integer("PRAGMA user_version") ?? 0
        guard found <= version else {
            throw SQLiteFailure(code: SQLITE_CANTOPEN, text: "a newer version wrote it, in format \(found)")
        }
        if found == 0 { try database.run(ofNewFile) }
        guard try database.text("PRAGMA journal_mode = WAL") == "wal" else {
            throw SQLiteFailure(code: SQLITE_CANTOPEN, text: "it cannot have a write-ahead log")
        }
        try database.run(ofConnection)
        database.watchLog()
        guard found == 0 else { return (database, found) }
        try database.run("BEGIN; \(tables); COMMIT")
        return (database, version)
    }

    /// Whether another process holds a lock. SQLite reports that and a volume without locks with the same
    /// error.
    private static func isLockedByAnother(_ path: String) -> Bool {
        let file = Glibc.open(path, O_RDONLY | O_CLOEXEC)
        guard file >= 0 else { return false }
        defer { close(file) }
        var lock = flock()
        lock.l_type = Int16(F_WRLCK)
        return fcntl(file, F_GETLK, &lock) == 0 && lock.l_type != Int16(F_UNLCK)
    }
}

/// The metadata columns of a row in the table `blocks`.
struct HistoryBlockRow {
    var kind: String
    /// The positions that bound the block's records. `lowest.sequence` is the row's ID.
    var lowest: HistoryPosition
    var highest: HistoryPosition

    static let replace = "REPLACE INTO blocks VALUES (?, ?, ?, ?, ?, ?, coalesce(?, x''))"

    func write(_ data: [UInt8], with replace: Statement) throws(SQLiteFailure) {
        replace.bind(1, lowest.sequence)
        replace.bind(2, highest.sequence)
        replace.bind(3, lowest.milliseconds)
        replace.bind(4, highest.milliseconds)
        replace.bind(5, kind)
        replace.bind(6, Int64(data.count))
        try replace.run(with: data, at: 7)
    }
}

extension HistoryAlertList {
    /// Inserts or updates a list. An update sets the data again, which repairs a damaged list and writes no
    /// data pages for an intact one.
    static let put = """
        INSERT INTO lists VALUES (?1, ?2, ?3, ?4) ON CONFLICT (id) DO UPDATE SET block = ?2, data = ?4
        """

    func write(for block: Int64, with put: Statement) throws(SQLiteFailure) {
        put.bind(1, id)
        put.bind(2, block)
        put.bind(3, Int64(data.count))
        try put.run(with: data, at: 4)
    }
}

extension Statement {
    fileprivate func run(with data: [UInt8], at index: CInt) throws(SQLiteFailure) {
        let code = data.withUnsafeBytes {
            borrow(index, $0)
            return runBorrowing()
        }
        try finish(code)
    }
}

extension SQLiteFailure {
    /// Whether the file's content is damaged, as opposed to a failed read. An SQL error counts too, because
    /// it means that a table was altered.
    var meansDamagedHistory: Bool { !isOfReading && (meansDamage || primary == SQLITE_ERROR) }

    fileprivate var concernsLocks: Bool {
        // SQLITE_IOERR_UNLOCK, _RDLOCK, _CHECKRESERVEDLOCK, _LOCK.
        let ofLocks = [8, 9, 14, 15].map { (detail: CInt) in SQLITE_IOERR | detail << 8 }
        return primary == SQLITE_BUSY || primary == SQLITE_PERM || ofLocks.contains(code)
    }
}
