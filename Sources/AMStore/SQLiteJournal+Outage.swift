package import AMCore
import AMText

/// The state of a journal that has had no writable file since the start.
struct Outage {
    /// The error of opening the file.
    let failure: JournalFailure
    /// The marks of the files whose content was loaded completely; nil: some of it was not read.
    var readFiles: JournalFiles?
}

extension SQLiteJournal {
    /// A journal whose file cannot be opened. It holds an empty database in memory, which is never written.
    static func withoutFile(
        _ folder: StorageFolder, _ options: JournalOptions, _ clock: OpeningClock
    ) throws(JournalFailure) -> SQLiteJournal {
        do throws(SQLiteFailure) {
            let database = try Database(path: ":memory:")
            try database.run(Schema.tables)
            let file = OpenFile(database: database, statements: try Statements(database))
            return SQLiteJournal(folder: folder, options: options, clock: clock, file)
        } catch {
            throw error.asJournalFailure(folder.path)
        }
    }

    /// Whether the folder may hold state that is not in memory.
    package var isUnread: Bool { outage.map { $0.readFiles != JournalFiles(folder) } ?? false }

    /// State of the folder that could not be read at the start, once it can be read; nil: everything was read
    /// at the start.
    package func takeMissed() -> [Change]? {
        defer { missed = nil }
        return missed
    }

    /// Refuses a file of a newer version, even if it cannot be written.
    func refuseNewerFile() throws(OpeningFailure) {
        do throws(OpeningFailure) { _ = try openForReading() } catch {
            // `load` reports all other errors.
            if case .refused = error { throw error }
        }
    }

    /// Opens a file that cannot be written or is damaged, if it exists.
    func openForReading() throws(OpeningFailure) -> (database: Database, version: Int64)? {
        let name = folder.has(Self.newName) ? Self.newName : Self.fileName
        if folder.lacks(name) || folder.size(of: name) == 0 { return nil }
        let path = folder.path + "/" + name
        let hasLog = (folder.size(of: name + "-wal") ?? 0) > 0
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

    /// Loads the content of a file that cannot be written.
    /// Returns: the marks of the files, if everything was read.
    func readOnly(isLate: Bool = false, _ each: (Change) -> Void) -> JournalFiles? {
        let files = JournalFiles(folder)
        do throws(OpeningFailure) {
            guard let (database, version) = try openForReading() else { return files }
            var scan = JournalScan(database, options, version: version)
            do throws(SQLiteFailure) { try scan.run(each) } catch { throw Self.reason(error, path) }
            noteReading(scan, isLate: isLate)
            return scan.damage == nil ? files : nil
        } catch {
            let fields = [LogField("err", error.asJournalFailure(folder).text)]
            let words = "The journal cannot be read: going on without what it holds"
            notices.append(LogLine(.error, words, component: "journal", fields))
            return nil
        }
    }

    private func noteReading(_ scan: JournalScan, isLate: Bool) {
        var fields = [LogField("file", path)]
        if let damage = scan.damage { fields.append(LogField("err", damage)) }
        fields += Self.counts(scan)
        let words =
            isLate
            ? "The journal could not be read at the start: taking up now what it holds"
            : "The journal was read, but cannot be written"
        notices.append(LogLine(scan.damage == nil ? .warn : .error, words, component: "journal", fields))
    }

    /// Loads what the folder holds now and was not read at the start: the folder may not have been mounted
    /// then.
    func findMissed() throws(OpeningFailure) {
        guard outage != nil else { return }
        try refuseNewerFile()
        var found: [Change] = []
        if isUnread { _ = readOnly(isLate: true) { found.append($0) } }
        missed = found
    }

    /// Decides what becomes of the old file, now that a new one can be written. If its content is in memory,
    /// it is deleted; otherwise it is set aside.
    func end(_ outage: Outage) throws(JournalFailure) {
        do throws(OpeningFailure) {
            try folder.take()
            folder.nameHolder()
            let isRead = !isUnread
            if !isRead { try refuseNewerFile() }
            if let aside = try Self.finishReplacement(folder, at: clock.now) { noteReplacedBefore(aside) }
            let reason = "the file could not be read when the server started"
            defect = isRead ? Defect(outdatedBy: outage.failure) : Defect(.unread, reason, path: path)
        } catch {
            throw error.asJournalFailure(folder)
        }
        self.outage = nil
    }
}
