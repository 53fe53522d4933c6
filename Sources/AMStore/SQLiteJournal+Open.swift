package import AMCore
import AMSystem
package import AMText
import CSQLite
import Glibc

extension SQLiteJournal {
    /// Opens the journal of a server, which starts even if nothing can be written or read. In that case
    /// `failure` holds the reason, `load` returns what can be read, and every commit fails until `rewrite`
    /// succeeds.
    ///
    /// A missing directory or file is created. A file that is damaged or no journal is set aside under another
    /// name, at once or by `load`, which restores what can still be read. `takeNotices` reports it.
    /// - Parameter retriesLock: Called whenever another process holds the lock. Returns whether to try again.
    /// - Throws: `JournalFailure` if another process uses the directory, or a newer version wrote the file.
    package static func start(
        directory: String, options: JournalOptions = JournalOptions(), at now: Timestamp,
        retriesLock: (JournalFailure) -> Bool = { _ in false }
    ) throws(JournalFailure) -> SQLiteJournal {
        let storage = StorageDirectory(directory, calls: options.calls)
        let clock = OpeningClock(now)
        do throws(OpeningFailure) {
            try storage.take(retriesLock: retriesLock)
            return try openInPlace(storage, options, clock)
        } catch {
            if case .refused(let failure) = error { throw failure }
            let journal = try withoutFile(storage, options, clock)
            do throws(OpeningFailure) { try journal.recover(after: error) } catch {
                throw error.asJournalFailure(storage)
            }
            return journal
        }
    }

    /// Handles a file that could not be opened. If it is damaged, `rescue` deals with it. Otherwise, or if
    /// that fails, the journal continues without a writable file (see `Outage`).
    /// - Throws: Only `OpeningFailure.refused`.
    private func recover(after failure: OpeningFailure) throws(OpeningFailure) {
        do throws(OpeningFailure) {
            guard case .damaged(let damage) = failure else { throw failure }
            try rescue(from: damage)
        } catch {
            if case .refused = error { throw error }
            beginOutage(error.asJournalFailure(storage))
            try rejectNewerFile()
        }
    }

    /// Handles a damaged file that cannot be opened for writing. If it has readable tables, `load` salvages
    /// them later. If it certainly has none, it is replaced with an empty file.
    private func rescue(from damage: String) throws(OpeningFailure) {
        defect = Defect(.damaged, damage, path: path)
        do throws(OpeningFailure) { salvage = try openForReading() } catch {
            guard case .damaged = error else { throw error }
        }
        guard salvage == nil else { return }
        do throws(JournalFailure) { try replaceFile { _ in } } catch { throw .failed(error) }
    }

    private static func openInPlace(
        _ storage: StorageDirectory, _ options: JournalOptions, _ clock: OpeningClock
    ) throws(OpeningFailure) -> SQLiteJournal {
        let earlier = try finishReplacement(storage, at: clock.now)
        // Testing a mode needs a new file, which fails on a full volume. Assume `.shared` in that case,
        // because the journal may still have free space in its own files.
        let mode = (try? LockingMode.find(in: storage, options)) ?? .shared
        let journal = try openChecked(storage, options, clock, mode)
        if let failure = storage.lockFailure {
            let message =
                "The volume does not support locks; make sure that no other server uses this directory"
            journal.note(.warn, message, file: StorageDirectory.lockName, [LogField("err", failure.text)])
        }
        journal.logLockingMode(mode)
        if let earlier { journal.logEarlierReplacement(earlier) }
        return journal
    }

    /// Opens and checks the file. After damage or a failed read it retries, and reports the problem only if
    /// every attempt has it.
    private static func openChecked(
        _ storage: StorageDirectory, _ options: JournalOptions, _ clock: OpeningClock, _ mode: LockingMode
    ) throws(OpeningFailure) -> SQLiteJournal {
        let wasLeftOpen = (storage.size(of: fileName + "-wal") ?? 0) > 0
        let isSmall = (storage.size(of: fileName) ?? 0) <= options.quickCheckBytes
        var attemptsLeft = FileStatus.attempts
        while true {
            attemptsLeft -= 1
            do throws(OpeningFailure) {
                let file = try openFile(storage, options, mode)
                let journal = SQLiteJournal(storage: storage, options: options, clock: clock, file)
                journal.hasInheritedLog = wasLeftOpen
                // Keep the write-ahead log if the connection is closed after a failure. `close` sets this
                // option again.
                file.database.setKeepsLogOnClose(true)
                var damage = try journal.readNode()
                if wasLeftOpen, isSmall, damage == nil { damage = try journal.quickCheck() }
                journal.defect = damage.map { Defect(.damaged, $0, path: journal.path) }
                if damage == nil || attemptsLeft == 0 { return journal }
                file.database.close()
            } catch {
                switch error {
                case .damaged, .unreadable: if attemptsLeft == 0 { throw error }
                case .failed, .refused: throw error
                }
            }
        }
    }

    /// Opens the file for writing. If it does not exist, it is created with its tables, unless `creates` is
    /// false.
    static func openFile(
        _ storage: StorageDirectory, _ options: JournalOptions, _ mode: LockingMode, creates: Bool = true
    ) throws(OpeningFailure) -> OpenFile {
        let path = storage.path + "/" + fileName
        if storage.hasDirectory(fileName) { throw .damaged(SystemError.text(EISDIR)) }
        let database: Database
        let isNew: Bool
        do throws(SQLiteFailure) {
            let hasLog = !storage.lacks(fileName + "-wal")
            database = try Database(path: path, vfs: mode.layer(options), creates: creates)
            // Until the file is known to be a journal of AMServer, nothing in it is changed.
            database.setKeepsLogOnClose(hasLog)
            try database.run(mode.pragma)
            isNew = try database.integer("SELECT count(*) FROM sqlite_schema") == 0
        } catch {
            throw reason(error, path)
        }
        let version = isNew ? Schema.version : try recognize(database)
        if database.isReadOnly {
            let reason = access(path, W_OK) == 0 ? EACCES : errno
            throw .failed(JournalFailure(call: "open \(path)", reason))
        }
        let statements: Statements
        do throws(SQLiteFailure) {
            if isNew { try database.run(Schema.ofNewFile) }
            try database.run(Schema.ofConnection(options) + "PRAGMA journal_mode = WAL")
            guard try database.text("PRAGMA journal_mode") == "wal" else {
                throw SQLiteFailure(code: SQLITE_CANTOPEN, text: "this file system cannot hold a journal")
            }
            database.watchLog()
            if isNew { try database.run(Schema.tables) }
            if version < Schema.version { try Upgrade.run(database, from: version, options) }
            // If the file was only just switched to WAL mode, this read creates its write-ahead log.
            _ = try database.integer("SELECT count(*) FROM sqlite_schema")
            statements = try Statements(database)
        } catch {
            throw reason(error, path)
        }
        do throws(JournalFailure) { try storage.synchronize() } catch { throw .failed(error) }
        let files = FilesInUse(storage, fileName, hasIndex: mode == .shared)
        return OpenFile(database: database, statements: statements, files: files, mode: mode)
    }

    /// Checks whether a file with tables is a journal that this version can read.
    /// - Returns: Its version.
    static func recognize(_ database: Database) throws(OpeningFailure) -> Int64 {
        let application: Int64?
        let version: Int64?
        do throws(SQLiteFailure) {
            application = try database.integer("PRAGMA application_id")
            version = try database.integer("PRAGMA user_version")
        } catch {
            throw reason(error, database.path)
        }
        guard application == Schema.applicationID, let version, version > 0 else {
            throw .damaged("the file is not a journal of AMServer")
        }
        if version > Schema.version {
            let formats = "(format \(version), this one knows \(Schema.version))"
            let text = "\(database.path) was written by a newer version of AMServer \(formats)"
            throw .refused(JournalFailure(text: text))
        }
        return version
    }

    /// Decides whether an error means damage of the file or a problem outside of it. A statement that SQLite
    /// does not understand means that a table was changed.
    static func reason(_ failure: SQLiteFailure, _ path: String) -> OpeningFailure {
        if failure.isOfReading { return .unreadable(failure) }
        return failure.meansDamage || failure.primary == SQLITE_ERROR
            ? .damaged(failure.text) : .failed(failure.asJournalFailure(path))
    }

    /// Reads when the node last ran, and the position at which `RecentPages` continues, so that a commit
    /// works without a previous `load`.
    /// - Returns: A description of the damage found, or nil if there is none.
    private func readNode() throws(OpeningFailure) -> String? {
        do throws(SQLiteFailure) {
            let row = try database.prepare("SELECT sequence, alive FROM node WHERE id = 0")
            let hasRow = try row.step()
            if hasRow, !row.bytes(1).isEmpty {
                var reader = RowReader(row.bytes(1))
                state.aliveAt = reader.moment()
                guard reader.isWhole else { return "row 0 cannot be read" }
            }
            let found = try readRecentPages(sequence: hasRow ? row.integer(0) : 0) { _, _ in true }
            (state.recent, state.aliveAt) = (found.pages, found.aliveAt)
            return nil
        } catch {
            if error.isOfReading { throw .unreadable(error) }
            guard error.meansDamage else { throw .failed(error.asJournalFailure(path)) }
            return error.text
        }
    }

    /// Checks the whole file.
    /// - Returns: A description of the damage found, or nil if there is none.
    private func quickCheck() throws(OpeningFailure) -> String? {
        do throws(SQLiteFailure) {
            let result = try database.text("PRAGMA quick_check(1)")
            if result == "ok" { return nil }
            if let failure = database.failedRead { throw failure }
            return result ?? "no result"
        } catch {
            if error.isOfReading { throw .unreadable(error) }
            if error.meansDamage { return error.text }
            throw .failed(error.asJournalFailure(path))
        }
    }
}
