import AMCore
import AMSystem
import CSQLite
import Glibc

/// A connection to the journal's file. It is used by one thread at a time.
final class Database {
    let path: String
    private var handle: OpaquePointer?
    /// What SQLite's hook reports about the write-ahead log.
    private struct Log {
        /// The number of pages after the last commit.
        var frames: CInt = 0
        /// The number of commits that wrote to it.
        var commits: UInt64 = 0
    }
    private let log = UnsafeMutablePointer<Log>.allocate(capacity: 1)

    /// Runs once, before SQLite is used. Disables its memory statistics, which take a global lock for each
    /// allocation. Each row needs several allocations.
    private static let configuration: Void = am_sqlite_skip_memory_statistics()

    /// The suffixes of a database's files, in the order in which they are renamed. The main file comes last,
    /// so that a crash cannot leave it under the new name without its log. Without the log, the main file
    /// looks complete but holds an older state.
    static let endings = ["-wal", "-shm", "-journal", ""]

    /// Opens a file for writing.
    convenience init(path: String, vfs: String? = nil, creates: Bool = true) throws(SQLiteFailure) {
        if creates, path != ":memory:" { Self.createIfMissing(path) }
        let flags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX
        try self.init(path: path, name: path, flags: creates ? flags | SQLITE_OPEN_CREATE : flags, vfs: vfs)
    }

    /// Opens a file for reading only, without locks and without creating other files. This works on a full or
    /// read-only disk. No other process may write the file meanwhile.
    convenience init(reading path: String, hasLog: Bool, vfs: String?) throws(SQLiteFailure) {
        let flags = SQLITE_OPEN_READONLY | SQLITE_OPEN_NOMUTEX | SQLITE_OPEN_URI
        // If there is no log, mark the file as immutable, so that SQLite does not try to create one. Do not
        // do that if there is a log, because SQLite would ignore it.
        let name = Self.address(of: path) + (hasLog ? "" : "?immutable=1")
        try self.init(path: path, name: name, flags: flags, vfs: vfs)
        setKeepsLogOnClose(true)
        // This keeps the index of the log in memory instead of in a file.
        try run("PRAGMA locking_mode = EXCLUSIVE")
    }

    /// Creates an empty file, because SQLite would create one that every user can read. SQLite gives the
    /// write-ahead log and the other companion files the same mode. An error is left to SQLite, which meets it too.
    private static func createIfMissing(_ path: String) {
        // Never open an existing file here: closing it would release the locks of this process on it.
        guard FileStatus.of(path) == nil, FileStatus.isMissing else { return }
        let file: CInt = SystemCalls.createPrivate(path)
        if file >= 0 { _ = Glibc.close(file) }
    }

    /// Converts a path to a URI, which SQLite requires for parameters.
    private static func address(of path: String) -> String {
        var bytes = Array((path.hasPrefix("/") ? "file:/" : "file:").utf8)
        for byte in path.utf8.drop(while: { $0 == 0x2F }) {
            // Characters with a meaning in a URI: `#`, `%`, `?`.
            switch byte {
            case 0x23: bytes += "%23".utf8
            case 0x25: bytes += "%25".utf8
            case 0x3F: bytes += "%3f".utf8
            default: bytes.append(byte)
            }
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    private init(path: String, name: String, flags: CInt, vfs: String?) throws(SQLiteFailure) {
        self.path = path
        log.initialize(to: Log())
        Self.configuration
        let code = sqlite3_open_v2(name, &handle, flags, vfs)
        guard code == SQLITE_OK else {
            // SQLite returns a connection that holds the error; `deinit` closes it.
            throw failure(code)
        }
        sqlite3_extended_result_codes(handle, 1)
        sqlite3_busy_timeout(handle, 5000)
        setOption(SQLITE_DBCONFIG_DEFENSIVE, true)
    }

    deinit {
        close()
        log.deallocate()
    }

    /// The number of pages in the write-ahead log after the last commit.
    var logFrames: Int { Int(log.pointee.frames) }

    /// The number of commits that wrote to the write-ahead log.
    var logCommits: UInt64 { log.pointee.commits }

    /// The checksum that the write-ahead log stores for its last committed page, which also covers all pages
    /// before it. Nil if there is no such page, or it cannot be read.
    /// Source: SQLite's file format, section 4.1.
    var logChecksum: UInt64? {
        guard logFrames > 0, let file = file(SQLITE_FCNTL_JOURNAL_POINTER) else { return nil }
        let (logHeader, frameHeader, page) = (32, 24, 4096)
        let headerEnd = logHeader + logFrames * (frameHeader + page) - page
        var checksum: UInt64 = 0
        let code = file.pointee.pMethods?.pointee.xRead(file, &checksum, 8, Int64(headerEnd - 8))
        return code == SQLITE_OK ? checksum : nil
    }

    /// A checksum of the first pages in the file itself, without the log, or nil if they cannot be read.
    /// These pages are the roots of all tables, and include the time at which the node last ran. So an older
    /// copy of the file has a different checksum.
    var firstPagesChecksum: UInt64? {
        guard let file = file(SQLITE_FCNTL_FILE_POINTER) else { return nil }
        var pages = [UInt8](repeating: 0, count: 16 * 4096)
        let code = file.pointee.pMethods?.pointee.xRead(file, &pages, CInt(pages.count), 0)
        let shortRead = SQLITE_IOERR | 2 << 8
        guard code == SQLITE_OK || code == shortRead else { return nil }
        var digest = ContentDigest()
        pages.withUnsafeBytes { digest.add(bytes: $0) }
        return digest.value
    }

    /// The open file of the database or of its log, or nil if the connection is closed, as it is after a
    /// failed replacement of the file.
    private func file(_ which: CInt) -> UnsafeMutablePointer<sqlite3_file>? {
        var file: UnsafeMutablePointer<sqlite3_file>?
        return isOpen && sqlite3_file_control(handle, "main", which, &file) == SQLITE_OK ? file : nil
    }

    /// Starts to count the pages of the write-ahead log. Setting `wal_autocheckpoint` ends this.
    func watchLog() {
        sqlite3_wal_hook(
            handle,
            { context, _, _, frames in
                guard let log = context?.assumingMemoryBound(to: Log.self) else { return SQLITE_OK }
                log.pointee.frames = frames
                log.pointee.commits += 1
                return SQLITE_OK
            }, log)
    }

    /// Whether no transaction is open.
    var isIdle: Bool { !isOpen || sqlite3_get_autocommit(handle) != 0 }

    /// Ends a transaction that failed.
    func rollBack() {
        // Some errors roll the transaction back by themselves. The result can be ignored: a rollback writes
        // nothing, so it fails only if it is not needed.
        if !isIdle { try? run("ROLLBACK") }
    }

    /// Frees the space that a failed commit used at the end of the log. If this fails, the space stays in use
    /// until the file is replaced.
    func truncateLog(to bytes: Int) {
        guard let file = file(SQLITE_FCNTL_JOURNAL_POINTER) else { return }
        _ = file.pointee.pMethods?.pointee.xTruncate(file, Int64(bytes))
    }

    /// Lets a connection that only reads use a file that is cut short, or whose schema is damaged in part.
    func tolerateDamage() {
        setOption(SQLITE_DBCONFIG_DEFENSIVE, false)
        setOption(SQLITE_DBCONFIG_WRITABLE_SCHEMA, true)
    }

    /// Whether the file may only be read.
    var isReadOnly: Bool { isOpen && sqlite3_db_readonly(handle, "main") == 1 }

    var isOpen: Bool { handle != nil }

    /// Closes the connection if it is open, and frees its statements.
    func close() {
        guard isOpen else { return }
        while let statement = sqlite3_next_stmt(handle, nil) { sqlite3_finalize(statement) }
        sqlite3_close_v2(handle)
        handle = nil
    }

    /// Sets whether the last connection leaves the write-ahead log when it closes, or copies it into the file
    /// and removes it.
    func setKeepsLogOnClose(_ keeps: Bool) { setOption(SQLITE_DBCONFIG_NO_CKPT_ON_CLOSE, keeps) }

    /// Closes the connection. If it is the last one, SQLite copies the write-ahead log into the file, and
    /// empties the log only if that succeeds.
    ///
    /// The empty log stays. A copy of the directory then overwrites the log of an earlier copy, which SQLite
    /// would otherwise replay over the newer file.
    func closeWithEmptyLog() {
        guard isOpen else { return }
        setKeepsLogOnClose(false)
        // SQLite truncates a persistent log only if `journal_size_limit` is set, as it is for both databases.
        var isPersistent: CInt = 1
        sqlite3_file_control(handle, "main", SQLITE_FCNTL_PERSIST_WAL, &isPersistent)
        close()
    }

    private func setOption(_ option: CInt, _ on: Bool) {
        guard let handle else { return }
        _ = am_sqlite_db_config(handle, option, on ? 1 : 0)
    }

    /// The last system error on this connection's file or log, or nil if there was none. This is needed
    /// because SQLite reports `EIO` as a malformed file, and its integrity checks report any failed read as
    /// corruption.
    var failedRead: SQLiteFailure? {
        for which in [SQLITE_FCNTL_FILE_POINTER, SQLITE_FCNTL_JOURNAL_POINTER] {
            guard let file = file(which) else { continue }
            var system: CInt = 0
            _ = file.pointee.pMethods?.pointee.xFileControl?(file, SQLITE_FCNTL_LAST_ERRNO, &system)
            if system != 0 { return Self.failure(SQLiteFailure.readCode, "disk I/O error", system: system) }
        }
        return nil
    }

    /// The error of the last call.
    func failure(_ code: CInt) -> SQLiteFailure {
        guard let handle else {
            return SQLiteFailure(code: code, text: String(cString: sqlite3_errstr(code)))
        }
        // SQLite may report a failed read as corruption, or as a missing table if it was reading the schema.
        // Return the underlying read error in that case.
        if [SQLITE_CORRUPT, SQLITE_ERROR].contains(code & 0xFF), let failedRead { return failedRead }
        let extended = sqlite3_extended_errcode(handle)
        let isOfSystem = code & 0xFF == SQLITE_IOERR || code & 0xFF == SQLITE_CANTOPEN
        return Self.failure(
            extended & 0xFF == code & 0xFF ? extended : code, String(cString: sqlite3_errmsg(handle)),
            system: isOfSystem ? sqlite3_system_errno(handle) : 0)
    }

    private static func failure(_ code: CInt, _ message: String, system: CInt) -> SQLiteFailure {
        var text = message
        if code == SQLITE_IOERR | 4 << 8 { text += " in fsync" }
        if system != 0 { text += ": " + SystemError.text(system) }
        return SQLiteFailure(code: code, text: text, system: system)
    }

    /// Runs statements that return no rows.
    func run(_ sql: String) throws(SQLiteFailure) {
        let code = sqlite3_exec(handle, sql, nil, nil, nil)
        if code != SQLITE_OK { throw failure(code) }
    }

    /// Prepares a statement that is used many times.
    func prepare(_ sql: String) throws(SQLiteFailure) -> Statement {
        var statement: OpaquePointer?
        let code = sqlite3_prepare_v3(handle, sql, -1, UInt32(SQLITE_PREPARE_PERSISTENT), &statement, nil)
        guard code == SQLITE_OK, let statement else { throw failure(code) }
        return Statement(statement, of: self)
    }

    /// The first column of the first row; nil if there is none.
    func integer(_ sql: String) throws(SQLiteFailure) -> Int64? {
        let statement = try prepare(sql)
        return try statement.step() ? statement.integer(0) : nil
    }

    /// The first column of the first row as text; nil if there is none.
    func text(_ sql: String) throws(SQLiteFailure) -> String? {
        let statement = try prepare(sql)
        return try statement.step() ? statement.text(0) : nil
    }

    /// Waits until what checkpoints have copied into the file is on disk.
    func synchronizeFile() throws(SQLiteFailure) {
        guard let file = file(SQLITE_FCNTL_FILE_POINTER) else { throw failure(SQLITE_MISUSE) }
        let code = file.pointee.pMethods?.pointee.xSync(file, SQLITE_SYNC_NORMAL) ?? SQLITE_OK
        let system = errno
        guard code == SQLITE_OK else {
            throw Self.failure(code, String(cString: sqlite3_errstr(code)), system: system)
        }
    }

    /// Copies the write-ahead log into the file without waiting for other connections.
    /// - Returns: The number of pages in the log, and how many of them are in the database file now.
    func checkpoint() throws(SQLiteFailure) -> (held: Int, done: Int) {
        var held: CInt = 0
        var done: CInt = 0
        let code = sqlite3_wal_checkpoint_v2(handle, nil, SQLITE_CHECKPOINT_PASSIVE, &held, &done)
        guard code == SQLITE_OK else { throw failure(code) }
        guard held >= 0 else {
            throw SQLiteFailure(code: SQLITE_IOERR, text: "the write-ahead log is missing")
        }
        return (Int(held), Int(done))
    }
}
