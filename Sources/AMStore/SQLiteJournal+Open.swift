package import AMCore
import AMSystem
package import AMText
import CSQLite
import Glibc

extension SQLiteJournal {
    /// Opens the journal of a storage folder; both are created if they are missing.
    ///
    /// A file that is damaged or no journal is set aside under another name, and the journal starts empty;
    /// `load` restores what can still be read. `takeNotices` reports it.
    /// Throws: `JournalFailure` if the folder cannot be created or written, if another process uses it, or if
    /// a newer version wrote the file.
    package static func open(
        directory: String, options: JournalOptions = JournalOptions(), at now: Timestamp
    ) throws(JournalFailure) -> SQLiteJournal {
        let folder = StorageFolder(directory)
        let clock = OpeningClock(now)
        do throws(OpeningFailure) {
            return try openInPlace(folder, options, clock)
        } catch {
            guard case .damaged(let damage) = error else { throw error.asJournalFailure(folder) }
            let journal = try withoutFile(folder, options, clock)
            journal.damage = damage
            try journal.replaceFile { _ in }
            return journal
        }
    }

    /// Opens the journal of a server, which starts even if nothing can be written or read. In that case
    /// `failure` holds the reason, `load` returns what can be read, and every commit fails until `rewrite`
    /// succeeds.
    /// Throws: `JournalFailure` if another process uses the folder, or a newer version wrote the file.
    package static func start(
        directory: String, options: JournalOptions = JournalOptions(), at now: Timestamp
    ) throws(JournalFailure) -> SQLiteJournal {
        let folder = StorageFolder(directory)
        let clock = OpeningClock(now)
        do throws(OpeningFailure) {
            return try openInPlace(folder, options, clock)
        } catch {
            if case .refused(let failure) = error { throw failure }
            let journal = try withoutFile(folder, options, clock)
            if case .damaged(let damage) = error {
                journal.damage = damage
                // If that fails, `failure` keeps the reason.
                do throws(JournalFailure) { try journal.replaceFile { _ in } } catch {}
            } else {
                journal.outage = Outage(failure: error.asJournalFailure(folder))
                do throws(OpeningFailure) { try journal.refuseNewerFile() } catch {
                    throw error.asJournalFailure(folder)
                }
            }
            return journal
        }
    }

    /// The reason for setting aside a file whose replacement was complete when the previous process ended.
    static let replacedBefore = "a new file was written before this start"

    private static func openInPlace(
        _ folder: StorageFolder, _ options: JournalOptions, _ clock: OpeningClock
    ) throws(OpeningFailure) -> SQLiteJournal {
        try folder.take()
        let aside = try finishReplacement(folder, at: clock.now)
        let wasLeftOpen = (folder.size(of: fileName + "-wal") ?? 0) > 0
        let isSmall = (folder.size(of: fileName) ?? 0) <= options.quickCheckBytes
        let file = try openFile(folder, options)
        let journal = SQLiteJournal(folder: folder, options: options, clock: clock, file)
        if let aside { journal.noteDamage(aside, replacedBefore) }
        try journal.readNode()
        if wasLeftOpen, isSmall, journal.damage == nil { journal.damage = try journal.quickCheck() }
        return journal
    }

    /// Opens a file for writing. If it does not exist, it is created with its tables, unless `creates` is
    /// false.
    static func openFile(
        _ folder: StorageFolder, _ options: JournalOptions, name: String = fileName, creates: Bool = true
    ) throws(OpeningFailure) -> OpenFile {
        let path = folder.path + "/" + name
        if folder.hasFolder(name) { throw .damaged(SystemError.text(EISDIR)) }
        let database: Database
        let isNew: Bool
        var isOld = false
        do throws(SQLiteFailure) {
            let hasLog = folder.has(name + "-wal")
            let layer = Database.bufferedLayer(above: options.fileLayer)
            database = try Database(path: path, vfs: layer, creates: creates)
            // Until the file is known to be a journal of AMServer, nothing in it is changed.
            database.setKeepsLogOnClose(hasLog)
            isNew = try database.integer("SELECT count(*) FROM sqlite_schema") == 0
        } catch {
            throw reason(error, path)
        }
        if !isNew { isOld = try recognize(database) < Schema.version }
        if database.isReadOnly {
            let reason = access(path, W_OK) == 0 ? EACCES : errno
            throw .failed(JournalFailure(text: "open \(path): \(SystemError.text(reason))"))
        }
        do throws(SQLiteFailure) {
            if isNew { try database.run(Schema.ofNewFile) }
            guard try database.text("PRAGMA journal_mode = WAL") == "wal" else {
                throw SQLiteFailure(code: SQLITE_CANTOPEN, text: "this file system cannot hold a journal")
            }
            let logBytes = options.keptLog * 4096
            try database.run(Schema.ofConnection(cacheKiB: options.cacheKiB, logBytes: logBytes))
            database.watchLog()
            if options.pageLimit > 0 { try database.run("PRAGMA max_page_count = \(options.pageLimit)") }
            if isNew { try database.run(Schema.tables) }
            if isOld { try database.run(Schema.upgrade) }
            let statements = try Statements(database)
            database.setKeepsLogOnClose(false)
            folder.synchronize()
            return OpenFile(database: database, statements: statements, files: FilesInUse(folder, name))
        } catch {
            throw reason(error, path)
        }
    }

    /// Checks whether a file with tables is a journal that this version can read.
    /// Returns: its version.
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
        failure.meansDamage || failure.primary == SQLITE_ERROR
            ? .damaged(failure.text) : .failed(failure.asJournalFailure(path))
    }

    /// Reads the current sequence number of refresh records, so that a commit needs no `load` before it.
    func readNode() throws(OpeningFailure) {
        do throws(SQLiteFailure) {
            let row = try database.prepare("SELECT sequence, alive FROM node WHERE id = 0")
            guard try row.step() else { return }
            state.sequence = max(1, row.integer(0))
            guard !row.bytes(1).isEmpty else { return }
            var reader = RowReader(row.bytes(1))
            let moment = reader.moment()
            if reader.isWhole { state.aliveAt = moment } else { damage = "row 0 cannot be read" }
        } catch {
            guard error.meansDamage else { throw .failed(error.asJournalFailure(path)) }
            damage = error.text
        }
    }

    /// Checks the whole file.
    /// Returns: what is wrong with it; nil: nothing.
    private func quickCheck() throws(OpeningFailure) -> String? {
        do throws(SQLiteFailure) {
            let result = try database.text("PRAGMA quick_check(1)")
            return result == "ok" ? nil : result ?? "no result"
        } catch {
            if error.meansDamage { return error.text }
            throw .failed(error.asJournalFailure(path))
        }
    }
}
