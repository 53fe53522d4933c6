package import AMCore
import AMSystem
import AMText
import Glibc

/// The state of a journal that has had no writable file since startup, for example on a full or read-only
/// volume. The server runs from memory meanwhile, and calls `SQLiteJournal.probe` regularly to test the disk.
struct Outage {
    /// The file counts as damaged after this many consecutive probes in which writes to the volume succeed,
    /// but reading the file fails as on a bad sector. That takes about a minute.
    static let maxBadReads = 12

    /// The error of opening, reading or replacing the file.
    let failure: JournalFailure
    /// The damage in the file, or nil if none is known.
    var damage: String?
    /// The `stat` results of the files at the time when they were loaded. Nil if the load was incomplete. If
    /// the files differ later, the directory may hold state that is not in memory.
    var readFiles: JournalFiles?
    /// The number of consecutive probes that count toward `maxBadReads`.
    var badReads = 0
    /// Whether the volume did not respond at startup, so that only the writer's thread may touch it.
    var hangs = false
}

extension SQLiteJournal {
    /// A journal whose file cannot be opened. It holds an empty database in memory, which is never written.
    static func withoutFile(
        _ storage: StorageDirectory, _ options: JournalOptions, _ clock: OpeningClock
    ) throws(JournalFailure) -> SQLiteJournal {
        do throws(SQLiteFailure) {
            let database = try Database(path: ":memory:")
            try database.run(Schema.tables)
            let file = OpenFile(database: database, statements: try Statements(database))
            return SQLiteJournal(storage: storage, options: options, clock: clock, file)
        } catch {
            throw error.asJournalFailure(storage.path)
        }
    }

    /// Stops using the file. It stays untouched until a probe has read it and a new file can be written.
    func beginOutage(_ failure: JournalFailure) {
        outage = Outage(failure: failure, damage: defect?.kind == .damaged ? defect?.reason : nil)
    }

    /// Whether the directory may hold state that is not in memory.
    package var isUnread: Bool {
        outage.map { $0.readFiles == nil || $0.readFiles != JournalFiles(storage) } ?? false
    }

    /// Returns the stored state that was unreadable at startup and has been read since, or nil if there is
    /// none.
    package func takeMissed() -> [Change]? {
        defer { missed = nil }
        return missed
    }

    /// Rejects a file of a newer version, even if it cannot be written.
    func rejectNewerFile() throws(OpeningFailure) {
        do throws(OpeningFailure) { _ = try openForReading() } catch {
            // `load` reports all other errors.
            if case .refused = error { throw error }
        }
    }

    /// Opens a file that cannot be written or is damaged, if it exists.
    func openForReading() throws(OpeningFailure) -> (database: Database, version: Int64)? {
        let name = Self.currentName(in: storage)
        if storage.lacks(name) || storage.size(of: name) == 0 { return nil }
        if storage.hasDirectory(name) { throw .damaged(SystemError.text(EISDIR)) }
        let path = storage.path + "/" + name
        // Without its log the file is an older state, so assume that a log exists if `stat` fails.
        let hasLog = !storage.lacks(name + "-wal") && storage.size(of: name + "-wal") != 0
        let database: Database
        do throws(SQLiteFailure) {
            database = try Database(reading: path, hasLog: hasLog, vfs: options.readingLayer)
            database.tolerateDamage()
            if try database.integer("SELECT count(*) FROM sqlite_schema") == 0 { return nil }
        } catch {
            throw Self.reason(error, path)
        }
        return (database, try Self.recognize(database))
    }

    /// Loads what can be read of a file that cannot be written.
    func loadDuringOutage(_ each: (Change) -> Void) {
        if outage?.hangs == true { return }
        let files = JournalFiles(storage)
        do throws(OpeningFailure) {
            if let scan = try readOnly(each) { logScanResult(scan, isLate: false) }
            outage?.readFiles = files
        } catch {
            if case .damaged = error { outage?.readFiles = files }
            let fields = [LogField("err", error.asJournalFailure(storage).text)]
            let message = "The journal cannot be read; continuing without the stored state"
            notices.append(LogLine(.error, message, component: "journal", fields))
        }
    }

    /// Reads the file without writing, and records its damage.
    /// - Returns: Nil if there is no file.
    /// - Throws: If a read fails, even after a part was read, because the rest may be intact.
    private func readOnly(_ each: (Change) -> Void) throws(OpeningFailure) -> JournalScan? {
        do throws(OpeningFailure) {
            guard let (database, version) = try openForReading() else { return nil }
            var scan = JournalScan(database, options, version: version, isDamaged: outage?.damage != nil)
            do throws(SQLiteFailure) { try scan.run(each) } catch { throw Self.reason(error, path) }
            if let failure = scan.failedRead { throw .unreadable(failure) }
            if let damage = scan.damage { outage?.damage = damage }
            return scan
        } catch {
            if case .damaged(let damage) = error { outage?.damage = damage }
            throw error
        }
    }

    /// Logs how much was read from a file that cannot be written. `isLate` means that it was read after
    /// startup.
    func logScanResult(_ scan: JournalScan, isLate: Bool) {
        var fields = [LogField("file", path)]
        if let damage = scan.damage { fields.append(LogField("err", damage)) }
        fields += Self.counts(scan)
        let message =
            isLate
            ? "The journal is readable again; loading the state that was unavailable at startup"
            : "The journal was read, but cannot be written"
        notices.append(LogLine(scan.damage == nil ? .warn : .error, message, component: "journal", fields))
    }

    /// Loads the stored state that could not be read at startup, for example because the volume was not
    /// mounted yet, and keeps it for `takeMissed`. Call this once a new file can be written.
    /// - Throws: If the file cannot be read but may be intact. This prevents its replacement.
    func findMissed() throws(OpeningFailure) {
        guard let outage else { return }
        var found: [Change] = []
        do throws(OpeningFailure) {
            if isUnread, let scan = try readOnly({ found.append($0) }) { logScanResult(scan, isLate: true) }
        } catch {
            switch error {
            case .damaged: break
            case .unreadable(let failure) where failure.mayBeBadSector:
                self.outage?.badReads += 1
                guard outage.badReads + 1 >= Outage.maxBadReads else { throw error }
                self.outage?.damage = failure.text
            case .unreadable, .failed, .refused: throw error
            }
        }
        missed = found
    }

    /// Decides what becomes of the old file, now that a new one can be written. If it is intact and its
    /// content is in memory, it is deleted; otherwise it is set aside.
    func end(_ outage: Outage) throws(JournalFailure) {
        do throws(OpeningFailure) {
            try storage.take()
            storage.writeProcessID()
            let isRead = !isUnread
            var damage = outage.damage
            if !isRead { try rejectNewerFile() }
            let earlier = try Self.finishReplacement(storage, at: clock.now)
            if let earlier { logEarlierReplacement(earlier) }
            if case .completed? = earlier { damage = nil }
            if let damage {
                defect = Defect(.damaged, damage, path: path)
            } else {
                let reason = "the file could not be read when the server started"
                defect = isRead ? Defect(outdatedBy: outage.failure) : Defect(.unread, reason, path: path)
            }
        } catch {
            throw error.asJournalFailure(storage)
        }
        self.outage = nil
    }
}
