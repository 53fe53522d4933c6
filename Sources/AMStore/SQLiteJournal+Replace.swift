package import AMCore
import AMText

extension SQLiteJournal {
    /// A function that produces the server's whole state, by calling `put` with one batch of changes at a
    /// time.
    typealias StateSource = (_ put: ([Change]) -> Void) throws(SQLiteFailure) -> Void

    /// Replaces the file with a new one that holds the server's whole state. Until the new file is complete,
    /// the old one remains.
    /// - Parameter write: Calls `put` with the state in batches, so that the state never has to exist as one
    ///   list. It may be called twice.
    package func rewrite(_ write: (_ put: ([Change]) -> Void) -> Void) throws(JournalFailure) {
        if let outage { try end(outage) }
        if defect?.kind ?? .outdated == .outdated, database.isOpen, let name = files.movedName {
            defect = Defect(.changed, FilesInUse.moved(name), path: path)
        }
        if room.fitsOnlyWithoutOldFile {
            room.fitsOnlyWithoutOldFile = false
            // The alerts only fit once the old file is deleted. So first replace it with a file without
            // alerts, and then write the whole state. A crash in between loses the alerts, but senders repeat
            // them.
            var lasting: [Change] = []
            write { lasting += $0.filter(\.isIrreplaceable) }
            try replaceFile { put in put(lasting) }
        }
        try replaceFile(write)
        room.safetyFactor = 1
    }

    /// Writes a whole state into a new file, which then replaces the current one. After a kill or a loss of
    /// power at any moment, the next startup finds one of them.
    func replaceFile(kept scan: JournalScan? = nil, _ write: StateSource) throws(JournalFailure) {
        var held: Int?
        do throws(OpeningFailure) {
            try storage.take()
            held = max(reserve.size, room.reserve)
            reserve.resize(to: 0)
            let mode: LockingMode
            do throws(JournalFailure) {
                mode = try LockingMode.find(in: storage, options)
                try writeReplacement(mode, write)
                try removeOldFile(kept: scan)
            } catch {
                throw .failed(error)
            }
            // If another process has just removed the file, an empty one must not replace it.
            var new = try Self.openFile(storage, options, mode, creates: false)
            if let change = new.files.change(to: new.database, isAfterCommit: true) {
                throw OpeningFailure.damaged(change)
            }
            if mode != lockingMode { logLockingMode(mode) }
            (file, defect, room.reservedFor) = (new, nil, nil)
            room.reserve = 0
        } catch {
            if let held { reserve.resize(to: held) }
            let failure = error.asJournalFailure(storage)
            defect = defect ?? Defect(outdatedBy: failure)
            throw failure
        }
    }

    /// Writes the new file, closes it, and renames it to mark it as complete. It is written without a
    /// write-ahead log, which would double the space needed.
    private func writeReplacement(_ mode: LockingMode, _ write: StateSource) throws(JournalFailure) {
        let path = storage.path + "/" + Self.partName
        let old = file
        defer {
            pending.clear()
            file = old
            storage.remove(Database.endings.map { Self.partName + $0 })
        }
        do throws(SQLiteFailure) {
            let new = try Database(path: path, vfs: mode.layer(options))
            defer { new.close() }
            try new.run("\(LockingMode.exclusive.pragma); PRAGMA journal_mode = MEMORY; \(Schema.ofNewFile)")
            try new.run(Schema.ofConnection(options) + Schema.tables)
            file = OpenFile(database: new, statements: try Statements(new))
            try statements.begin.run()
            try apply([.startOver])
            var failure: SQLiteFailure?
            try write { piece in
                guard failure == nil else { return }
                do throws(SQLiteFailure) { try self.apply(piece) } catch { failure = error }
            }
            if let failure { throw failure }
            try flush()
            try statements.commit.run()
            try new.run("PRAGMA journal_mode = WAL")
        } catch {
            if error.isFull { room.safetyFactor = min(room.safetyFactor * 1.5, 4) }
            throw error.asJournalFailure(self.path)
        }
        try storage.rename(Self.partName, to: Self.newName)
        try storage.synchronize()
    }

    /// Deletes the old file or sets it aside, and gives the new one its name.
    private func removeOldFile(kept scan: JournalScan?) throws(JournalFailure) {
        // Close the old file first: some volumes neither rename an open file nor free its space.
        database.setKeepsLogOnClose(true)
        database.close()
        salvage?.database.close()
        if let defect, defect.kind != .outdated {
            let name = try storage.setAside(Self.fileName, with: Database.endings, at: clock.now)
            logSetAside(name, defect, kept: scan)
            if let name, defect.kind == .changed { room.spareCopies = room.spareCopies.suffix(2) + [name] }
            self.defect?.kind = .outdated
        } else {
            for ending in Database.endings { try storage.delete(Self.fileName + ending) }
            // Make the deletions durable before the rename, so that a crash cannot leave the old write-ahead
            // log beside the new file.
            try storage.synchronize()
        }
        try storage.rename(Self.newName, to: Self.fileName)
        try storage.synchronize()
    }

    /// Returns the name of the file that holds the journal's state.
    ///
    /// A complete replacement supersedes the old file, unless that has an empty write-ahead log. A clean stop
    /// and a backup leave such a log, so the replacement is then a leftover in the directory that they were
    /// copied to. After a crash it is safe too: the log is the first file to be removed, so the old journal is
    /// still whole, and nothing in the replacement has been reported as durable.
    static func currentName(in storage: StorageDirectory) -> String {
        storage.has(newName) && !isWholeWithoutLog(in: storage) ? newName : fileName
    }

    private static func isWholeWithoutLog(in storage: StorageDirectory) -> Bool {
        storage.size(of: fileName + "-wal") == 0 && (storage.size(of: fileName) ?? 0) > 0
    }

    /// What became of a replacement that an earlier process left. Each case has the name under which the other
    /// file was set aside.
    enum EarlierReplacement {
        case completed(oldFile: String)
        case discarded(newFile: String)
    }

    /// Completes a replacement that an earlier process began, by renaming its complete new file into place, or
    /// sets that file aside if it is not the current one.
    /// - Returns: Nil if no file was set aside.
    static func finishReplacement(
        _ storage: StorageDirectory, at now: Timestamp
    ) throws(OpeningFailure) -> EarlierReplacement? {
        do throws(JournalFailure) {
            guard try storage.certainlyHas(newName) else { return nil }
            if isWholeWithoutLog(in: storage) {
                return try storage.setAside(newName, at: now).map { .discarded(newFile: $0) }
            }
            let name = try storage.setAside(fileName, with: Database.endings, at: now)
            try storage.rename(newName, to: fileName)
            try storage.synchronize()
            return name.map { .completed(oldFile: $0) }
        } catch {
            throw .failed(error)
        }
    }
}

extension Change {
    /// Whether the change concerns data that no sender would send again.
    fileprivate var isIrreplaceable: Bool {
        switch self {
        case .alert, .details, .refresh, .membership, .dropAlert, .group, .dropGroup: false
        case .silence, .dropSilence, .logEntry, .dropLogEntry, .alive, .gaps, .stateFiles, .startOver: true
        }
    }
}
