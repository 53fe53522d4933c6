package import AMCore
import AMSystem
import AMText
import CSQLite

/// The journal on SQLite: one file in the storage directory, written in transactions that are on disk when
/// `commit` returns. It is used by one thread at a time.
///
/// Each silence is a row that a commit updates directly. Changes of alerts, groups and log entries are more
/// frequent, so they are first appended to a write buffer (see `SQLiteJournal+Records.swift`).
package final class SQLiteJournal {
    package static let fileName = "amserver.db"
    /// The name of a complete replacement file. See `currentName` for when it supersedes the old one.
    static let newName = "amserver.db.new"
    /// The name of the new file while it is written.
    static let partName = "amserver.db.part"

    package let options: JournalOptions
    let storage: StorageDirectory
    /// The clock for the timestamps in the names of files that are set aside, and in `amserver.starts`.
    let clock: OpeningClock
    var database: Database
    var statements: Statements
    var files: FilesInUse
    private(set) var lockingMode: LockingMode
    /// A reusable buffer in which a row is encoded.
    var scratch = RowWriter()
    /// A second buffer, for rows that have two encoded columns.
    var secondColumn = RowWriter()
    var state = Progress()
    var pending = PendingRecords()
    var foldPlanner: FoldPlanner
    /// Whether anything was deleted since the free pages were last counted.
    var mayHaveFreedPages = true
    /// Why the file must be replaced, or nil if it is intact.
    var defect: Defect?
    /// A connection to a file that is too damaged to be opened for writing, until `load` has read it.
    var salvage: (database: Database, version: Int64)?
    /// Whether the write-ahead log was left by a process that did not close the journal, and has not been
    /// checkpointed since.
    var hasInheritedLog = false
    var room = Room()
    /// Whether `countStart` was called.
    var hasCountedStart = false
    /// Why there is no writable file yet, or nil if there is one.
    var outage: Outage?
    /// State that could not be read at startup and was found later, until `takeMissed` returns it.
    var missed: [Change]?

    /// Whether commits are accepted.
    package var isHealthy: Bool { failure == nil }
    /// The number of files that were set aside because they were damaged; for the metric.
    package internal(set) var damagedFiles = 0
    var notices: [LogLine] = []

    /// A wall clock that is set once, when the journal is opened, and then advances with the steady clock.
    struct OpeningClock {
        private let wall: Timestamp
        private let steady = SystemClock.steady()

        init(_ wall: Timestamp) { self.wall = wall }

        var now: Timestamp { wall + (SystemClock.steady() - steady) }
    }

    /// State that a commit advances and a rollback restores.
    struct Progress {
        var recent = RecentPages()
        var aliveAt: Timestamp?
        /// Whether this commit must write the table `node`, which says when the node last ran.
        var isNodeStale = false
    }

    /// An open file with its tables.
    struct OpenFile {
        var database: Database
        var statements: Statements
        var files = FilesInUse()
        var mode = LockingMode.shared
    }

    /// Use `start` instead.
    init(storage: StorageDirectory, options: JournalOptions, clock: OpeningClock, _ file: OpenFile) {
        self.storage = storage
        self.options = options
        self.clock = clock
        foldPlanner = FoldPlanner(options)
        (database, statements, files, lockingMode) = (file.database, file.statements, file.files, file.mode)
    }

    /// The file that is in use. Setting it replaces the file.
    var file: OpenFile {
        get { OpenFile(database: database, statements: statements, files: files, mode: lockingMode) }
        set(new) {
            (database, statements, files, lockingMode) = (new.database, new.statements, new.files, new.mode)
        }
    }

    /// The path of the storage directory.
    package var directory: String { storage.path }

    /// The path of the file.
    package var path: String { storage.path + "/" + Self.fileName }

    /// Returns the log lines about the file since the last call.
    package func takeNotices() -> [LogLine] {
        defer { notices = [] }
        return notices
    }

    /// The number of 4 KiB pages in the write-ahead log.
    package var logFrames: Int { database.logFrames }

    /// The number of commits that wrote to the write-ahead log of this file.
    var logCommits: UInt64 { database.logCommits }

    /// Why nothing is written until `rewrite` succeeds, or nil if the journal works.
    package var failure: JournalFailure? { outage?.failure ?? defect?.failure }

    /// Makes all changes durable, in order, all or none. Returns when they are on disk.
    /// - Throws: `JournalFailure`. After a failure, only a commit of the server's whole state is accepted. It
    ///   begins with `.startOver`, and replaces the file.
    package func commit(_ changes: [Change]) throws(JournalFailure) { try commit(batches: [changes]) }

    /// Makes all batches durable as one transaction.
    package func commit(batches: [[Change]]) throws(JournalFailure) {
        if let failure {
            guard case .startOver? = batches.first(where: { !$0.isEmpty })?.first else { throw failure }
            return try rewrite { put in for changes in batches { put(changes) } }
        }
        try transact { () throws(SQLiteFailure) in
            for changes in batches { try self.apply(changes) }
            try self.flush()
        }
    }

    /// Checks whether commits work, by a commit that changes nothing. After a failure it checks whether a new
    /// file with a state of this size can be written.
    /// - Throws: The reason if the check fails.
    package func probe(for size: StateSize = StateSize()) throws(JournalFailure) {
        guard failure != nil else {
            return try transact { () throws(SQLiteFailure) in
                self.state.isNodeStale = true
                try self.flush()
            }
        }
        do throws(OpeningFailure) {
            try storage.take()
            do throws(JournalFailure) { try findRoom(for: size) } catch {
                // The volume cannot be written either, so the failed reads so far are no evidence of a
                // damaged file.
                outage?.badReads = 0
                throw .failed(error)
            }
            try findMissed()
        } catch {
            throw error.asJournalFailure(storage)
        }
    }

    /// Copies the write-ahead log into the file, empties the log, and unlocks the directory. After a failure
    /// the log stays, for the next startup to copy. The journal cannot be used after it.
    package func close() {
        // Checkpoint explicitly. SQLite would do so when it closes the file, but would not report a failure.
        if database.isOpen, failure == nil {
            do throws(JournalFailure) { try checkpoint() } catch {
                note(
                    .error,
                    "Failed to checkpoint the journal; keep its -wal file, which the next startup needs",
                    [LogField("err", error.text)])
            }
        }
        if failure == nil {
            database.closeWithEmptyLog()
        } else {
            database.setKeepsLogOnClose(true)
            database.close()
        }
        salvage = nil
        forgetStarts()
        storage.release(to: options.retainedLock)
    }

    /// Runs the body as a transaction. Any error rolls it back and marks the file as unusable. Linux reports
    /// a failed write only once, and then discards the unwritten pages. So a later commit could succeed
    /// although earlier data is lost.
    func transact(_ body: () throws(SQLiteFailure) -> Void) throws(JournalFailure) {
        if let failure { throw failure }
        do throws(SQLiteFailure) {
            try verifyFiles(isAfterCommit: false)
            try prepareCommit(body)
            try statements.commit.run()
            try verifyFiles(isAfterCommit: true)
        } catch {
            pending.clear()
            database.rollBack()
            if error.isFull, let bytes = files.logBytes { database.truncateLog(to: bytes) }
            let failure = error.asJournalFailure(path)
            defect =
                error.meansDamage ? Defect(.changed, error.text, path: path) : Defect(outdatedBy: failure)
            throw failure
        }
    }

    /// Begins a transaction and runs the body. Retries if a page cannot be read.
    private func prepareCommit(_ body: () throws(SQLiteFailure) -> Void) throws(SQLiteFailure) {
        let before = state
        for attempt in 1...FileStatus.attempts {
            pending.clear()
            do throws(SQLiteFailure) {
                try statements.begin.run()
                return try body()
            } catch {
                guard error.meansDamage || error.isOfReading, attempt < FileStatus.attempts else {
                    throw error
                }
                database.rollBack()
                state = before
            }
        }
    }

    /// Checks that no other process has moved or changed the files. Runs before a commit, which could hide
    /// such a change, and after it, before success is reported.
    private func verifyFiles(isAfterCommit: Bool) throws(SQLiteFailure) {
        if let change = files.change(to: database, isAfterCommit: isAfterCommit) {
            throw SQLiteFailure(code: SQLITE_CORRUPT, text: change)
        }
        if isAfterCommit {
            files.logChecksum = database.logChecksum
        } else if let known = files.logChecksum.take(), let found = database.logChecksum, found != known {
            let text = "\(Self.fileName)-wal was modified by another process while in use"
            throw SQLiteFailure(code: SQLITE_CORRUPT, text: text)
        }
        if !isAfterCommit || storage.isLocked { return }
        do throws(OpeningFailure) { try storage.take() } catch {
            // Fail only if another process holds the lock or the path cannot be a directory. If this process
            // cannot create the lock file, no other process can either.
            guard case .refused(let failure) = error else { return }
            throw SQLiteFailure(code: SQLITE_CORRUPT, text: failure.text)
        }
    }
}
