package import AMCore
import AMSystem
import AMText
import CSQLite

/// The journal on SQLite: one file in the storage folder, written in transactions that are on disk when
/// `commit` returns. It is used by one thread at a time.
///
/// Alerts are rows with their slot as key and the body as it was parsed. Refreshes do not change these rows.
/// They are appended as records of many alerts. A sequence number, which rises with each record, orders rows
/// and records: a row holds the number that was current when it was written, and the newer of row and record
/// gives the times.
package final class SQLiteJournal {
    package static let fileName = "amserver.db"
    /// The name of a new file that is complete and replaces the current one. It counts from the moment at
    /// which it has this name.
    static let newName = "amserver.db.new"
    /// The name of the new file while it is written.
    static let partName = "amserver.db.part"

    let options: JournalOptions
    let folder: StorageFolder
    /// The wall clock for file names: the time of opening, continued by the steady clock.
    let clock: OpeningClock
    var database: Database
    var statements: Statements
    var files: FilesInUse
    /// The row that is being written.
    var scratch = RowWriter()
    /// Another column of the same row.
    var secondColumn = RowWriter()
    var state = Progress()
    /// Refreshes of this commit that are not written yet, and their sequence number.
    var pending: [Change.Refresh] = []
    var pendingSequence: Int64 = 0
    var refreshes = RefreshLedger()
    /// Why the file must be replaced; nil: it is sound.
    var damage: String?
    /// Why there is no writable file yet; nil: there is one.
    var outage: Outage?
    /// State that could not be read at the start and was found later, until `takeMissed` returns it.
    var missed: [Change]?

    /// Whether the last write succeeded.
    package internal(set) var isHealthy = true
    /// The number of files that were set aside because they were damaged; for the metric.
    package internal(set) var damagedFiles = 0
    var notices: [LogLine] = []

    /// A wall clock that was set once.
    struct OpeningClock {
        private let wall: Timestamp
        private let steady = SystemClock.steady()

        init(_ wall: Timestamp) { self.wall = wall }

        var now: Timestamp { wall + (SystemClock.steady() - steady) }
    }

    /// State that a commit advances and a rollback restores.
    struct Progress {
        /// The sequence number of the next refresh record and of rows that are written now.
        var sequence: Int64 = 1
        var aliveAt: Timestamp?
        /// Whether this commit must write the row of the node.
        var isNodeStale = false
    }

    /// An open file with its tables.
    struct OpenFile {
        var database: Database
        var statements: Statements
        var files = FilesInUse()
    }

    /// Use `open` or `start` instead.
    init(folder: StorageFolder, options: JournalOptions, clock: OpeningClock, _ file: OpenFile) {
        self.folder = folder
        self.options = options
        self.clock = clock
        (database, statements, files) = (file.database, file.statements, file.files)
    }

    /// The file that is in use. Setting it replaces the file.
    var file: OpenFile {
        get { OpenFile(database: database, statements: statements, files: files) }
        set { (database, statements, files) = (newValue.database, newValue.statements, newValue.files) }
    }

    /// The path of the storage folder.
    package var directory: String { folder.path }

    /// The path of the file.
    package var path: String { folder.path + "/" + Self.fileName }

    /// Returns the log lines about the file since the last call.
    package func takeNotices() -> [LogLine] {
        defer { notices = [] }
        return notices
    }

    /// The number of pages in the write-ahead log. Unit: 4 KiB.
    package var logFrames: Int { database.logFrames }

    /// The number of commits that wrote to the write-ahead log of this file.
    var logCommits: UInt64 { database.logCommits }

    /// Why nothing is written until `rewrite` succeeds; nil: the journal works.
    package var failure: JournalFailure? {
        outage?.failure ?? damage.map { JournalFailure(text: "\(path): \($0)", needsWholeState: true) }
    }

    /// Makes all changes durable, in order, all or none. Returns when they are on disk.
    /// Throws: `JournalFailure`; no change is kept then, and the journal can still be used. A damaged file
    /// accepts only a whole state, whose first change is `.startOver` and which replaces the file.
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

    /// Replaces all content with a whole state. `write` passes it on in pieces, so that it never has to exist
    /// as one list. This is one transaction: until it is finished, the old state remains.
    package func rewrite(_ write: (_ put: ([Change]) -> Void) -> Void) throws(JournalFailure) {
        if let outage { try end(outage) }
        if damage == nil { try writeWhole(write) } else { try replaceFile(write) }
    }

    /// Writes a whole state into the file that is in use.
    func writeWhole(
        _ write: (_ put: ([Change]) -> Void) throws(SQLiteFailure) -> Void
    ) throws(JournalFailure) {
        try transact { () throws(SQLiteFailure) in
            try self.apply([.startOver])
            var failure: SQLiteFailure?
            try write { piece in
                guard failure == nil else { return }
                do throws(SQLiteFailure) { try self.apply(piece) } catch { failure = error }
            }
            if let failure { throw failure }
            try self.flush()
        }
    }

    /// Checks whether commits work, by a commit that changes nothing. If the file must be replaced, or could
    /// not be opened at the start, it checks whether a new one can be written.
    /// Throws: the reason why not.
    package func probe() throws(JournalFailure) {
        if outage != nil || damage != nil {
            do throws(OpeningFailure) {
                try folder.take()
                do throws(JournalFailure) { try folder.tryWriting() } catch { throw .failed(error) }
                return try findMissed()
            } catch {
                throw error.asJournalFailure(folder)
            }
        }
        try transact { () throws(SQLiteFailure) in
            self.state.isNodeStale = true
            try self.flush()
        }
    }

    /// Copies the write-ahead log into the file, removes the log, and unlocks the folder. The journal cannot
    /// be used after it.
    package func close() {
        database.setKeepsLogOnClose(damage != nil)
        database.close()
        folder.release()
    }

    /// Runs the body as a transaction. Any error rolls it back.
    func transact(_ body: () throws(SQLiteFailure) -> Void) throws(JournalFailure) {
        let before = state
        pending.removeAll(keepingCapacity: true)
        do throws(SQLiteFailure) {
            try lookAtFiles(isAfterCommit: false)
            try statements.begin.run()
            try body()
            try statements.commit.run()
            try lookAtFiles(isAfterCommit: true)
            isHealthy = true
        } catch {
            state = before
            pending.removeAll(keepingCapacity: true)
            database.rollBack()
            isHealthy = false
            if error.meansDamage { damage = error.text }
            throw error.asJournalFailure(path)
        }
    }

    /// Checks that written data can be found again: before a commit, which may hide changes by others, and
    /// after it, before it is reported.
    private func lookAtFiles(isAfterCommit: Bool) throws(SQLiteFailure) {
        if let change = files.change(to: database, isAfterCommit: isAfterCommit) {
            throw SQLiteFailure(code: SQLITE_CORRUPT, text: change)
        }
        if isAfterCommit {
            files.logChecksum = database.logChecksum
        } else if let known = files.logChecksum.take(), let found = database.logChecksum, found != known {
            let text = "\(Self.fileName)-wal was written by somebody else while in use"
            throw SQLiteFailure(code: SQLITE_CORRUPT, text: text)
        }
        if !isAfterCommit || folder.isLocked { return }
        do throws(OpeningFailure) { try folder.take() } catch {
            // If the lock cannot be created here, no other process can create it either.
            guard case .refused(let failure) = error else { return }
            throw SQLiteFailure(code: SQLITE_CORRUPT, text: failure.text)
        }
    }
}
