import AMCore
import AMText

extension SQLiteJournal {
    /// Renames the journal's file together with its log and index, so that SQLite can still open it.
    /// Returns: the new name; nil: the file does not exist any more.
    static func setAside(
        _ folder: StorageFolder, at now: Timestamp
    ) throws(JournalFailure) -> String? {
        let name = AsideName.free(for: fileName, at: now, isTaken: folder.has)
        let isThere = folder.has(fileName)
        // The log comes first: a file without its log would be an older state that looks complete.
        for ending in ["-wal", "-shm", ""] where folder.has(fileName + ending) {
            try folder.rename(fileName + ending, to: name + ending)
        }
        folder.synchronize()
        return isThere ? name : nil
    }

    /// The reason for setting aside a file that is not damaged.
    static let unreadAtStart = "the file could not be read when the server started"

    /// Notes for the log that a file was set aside, or that it was missing.
    func noteDamage(_ name: String?, _ reason: String, kept scan: JournalScan? = nil) {
        guard let name else {
            let fields = [LogField("file", path), LogField("err", reason)]
            notices.append(
                LogLine(.error, "The journal was gone and has been made anew", component: "journal", fields))
            return
        }
        var fields = [LogField("file", folder.path + "/" + name), LogField("err", reason)]
        if reason == Self.unreadAtStart {
            notices.append(
                LogLine(.warn, "The journal of before has been set aside", component: "journal", fields))
            return
        }
        damagedFiles += 1
        if let scan { fields += Self.counts(scan) }
        notices.append(
            LogLine(.error, "The journal was damaged and has been set aside", component: "journal", fields))
    }

    /// Log fields: what was read from a file, and how much was not.
    static func counts(_ scan: JournalScan) -> [LogField] {
        [
            LogField("kept_alerts", .int(scan.alerts)), LogField("kept_groups", .int(scan.groups)),
            LogField("kept_silences", .int(scan.silences)),
            LogField("kept_log_entries", .int(scan.logEntries)), LogField("lost", .int(scan.lost)),
        ]
    }

    /// Writes a whole state into a new file, which then replaces the current one. The current one stays in
    /// place until the new one is complete, and is then set aside: after a kill at any moment, the next start
    /// finds one of them.
    func replaceFile(
        kept scan: JournalScan? = nil, _ write: (_ put: ([Change]) -> Void) throws(SQLiteFailure) -> Void
    ) throws(JournalFailure) {
        let reason = damage ?? ""
        let old = file
        do throws(OpeningFailure) {
            try folder.take()
            try writeReplacement(write)
            let name = try Self.finishReplacement(folder, at: clock.now)
            // If another process has just removed the file, an empty one must not replace it.
            var new = try Self.openFile(folder, options, creates: false)
            if let change = new.files.change(to: new.database, isAfterCommit: true) {
                throw OpeningFailure.damaged(change)
            }
            file = new
            damage = nil
            noteDamage(name, reason, kept: scan)
        } catch {
            file = old
            damage = reason
            isHealthy = false
            throw error.asJournalFailure(folder)
        }
        old.database.setKeepsLogOnClose(true)
        old.database.close()
    }

    /// Writes the new file, closes it, and gives it the name that marks it as complete.
    private func writeReplacement(
        _ write: (_ put: ([Change]) -> Void) throws(SQLiteFailure) -> Void
    ) throws(OpeningFailure) {
        let names = ["", "-wal", "-shm"].map { Self.partName + $0 }
        folder.remove(names)
        file = try Self.openFile(folder, options, name: Self.partName)
        defer { folder.remove(names) }
        state = Progress()
        refreshes = RefreshLedger()
        do throws(JournalFailure) {
            defer { database.close() }
            try writeWhole(write)
            try checkpoint()
        } catch {
            throw .failed(error)
        }
        do throws(JournalFailure) { try folder.rename(Self.partName, to: Self.newName) } catch {
            throw .failed(error)
        }
        folder.synchronize()
    }

    /// Moves a complete new file, if there is one, to its final name.
    /// Returns: the name under which the old file was set aside.
    static func finishReplacement(
        _ folder: StorageFolder, at now: Timestamp
    ) throws(OpeningFailure) -> String? {
        guard folder.has(newName) else { return nil }
        do throws(JournalFailure) {
            let name = try setAside(folder, at: now)
            try folder.rename(newName, to: fileName)
            folder.synchronize()
            return name
        } catch {
            throw .failed(error)
        }
    }
}
