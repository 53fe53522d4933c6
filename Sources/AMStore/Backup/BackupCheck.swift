import AMCore
import AMSystem
import CSQLite

/// Merges each copied database with its write-ahead log, and verifies it by reading everything.
struct BackupCheck {
    let source: StorageDirectory
    let copy: StorageDirectory

    func run() throws(FileFailure) -> Backup.Report {
        var report = Backup.Report()
        try checkJournal(&report)
        if copy.has(HistoryFile.name) { try checkHistory(&report) }
        return report
    }

    private func checkJournal(_ report: inout Backup.Report) throws(FileFailure) {
        let name = SQLiteJournal.fileName
        let database: Database
        let version: Int64
        do throws(SQLiteFailure) { database = try open(name) } catch { throw failure(name, error) }
        do throws(OpeningFailure) { version = try SQLiteJournal.recognize(database) } catch {
            throw FileFailure(error.asJournalFailure(source).text.replacing(copy.path, with: source.path))
        }
        do throws(SQLiteFailure) {
            var scan = JournalScan(database, JournalOptions(), version: version)
            try scan.run { _ in }
            let verdict = try database.text("PRAGMA integrity_check(1)") ?? "no result"
            if let damage = scan.damage ?? (verdict == "ok" ? nil : verdict) {
                throw SQLiteFailure(code: SQLITE_CORRUPT, text: damage)
            }
            (report.alerts, report.silences) = (scan.alerts, scan.silences)
        } catch {
            throw failure(name, error)
        }
    }

    /// Verifies the copy of the history. If it is damaged, repairs it and adds a warning, because a damaged
    /// history must not prevent a backup of the journal.
    private func checkHistory(_ report: inout Backup.Report) throws(FileFailure) {
        let name = HistoryFile.name
        do throws(SQLiteFailure) {
            if try HistoryRepair.isSound(try open(name)) { return }
        } catch {
            guard error.meansDamagedHistory else { throw failure(name, error) }
        }
        do throws(SQLiteFailure) {
            let outcome = try HistoryRepair(copy).run(at: SystemClock.wall())
            if let aside = outcome.aside { copy.remove([aside, aside + "-wal"]) }
            report.warnings.append(
                "\(source.path)/\(name) is damaged; the backup has its \(outcome.kept) intact blocks"
            )
        } catch {
            throw failure(name, error)
        }
    }

    /// Opens a copied database and checkpoints its write-ahead log. Closing it removes the empty log.
    private func open(_ name: String) throws(SQLiteFailure) -> Database {
        let database = try Database(
            path: copy.path + "/" + name, vfs: HistorySchema.layerWithoutLocks, creates: false)
        try database.run(
            """
            PRAGMA locking_mode = EXCLUSIVE; PRAGMA cell_size_check = ON; PRAGMA trusted_schema = OFF;
            PRAGMA temp_store = MEMORY; PRAGMA mmap_size = 0; PRAGMA synchronous = FULL;
            PRAGMA journal_mode = WAL; PRAGMA wal_checkpoint(TRUNCATE)
            """)
        return database
    }

    private func failure(_ name: String, _ error: SQLiteFailure) -> FileFailure {
        FileFailure(
            error.meansDamage
                ? "\(source.path)/\(name) is damaged: \(error.text); the server repairs it at startup"
                : "\(copy.path)/\(name): \(error.text)")
    }
}
