import AMCore
import AMText

/// The log lines about the journal's files.
extension SQLiteJournal {
    /// Records a line about a file in the directory.
    func note(_ level: LogLevel, _ message: String, file: String = fileName, _ fields: [LogField] = []) {
        let all = [LogField("file", storage.path + "/" + file)] + fields
        notices.append(LogLine(level, message, component: "journal", all))
    }

    /// Logs that the journal's file was set aside (renamed and kept). `name` is its new name, or nil if the
    /// file was missing.
    func logSetAside(_ name: String?, _ defect: Defect, kept scan: JournalScan? = nil) {
        let reason = [LogField("err", defect.reason)]
        guard let name else {
            return note(.error, "The journal file was missing and has been recreated", reason)
        }
        if defect.kind == .unread {
            return note(
                .warn, "Renamed the previous journal file and replaced it with a new one", file: name, reason)
        }
        damagedFiles += 1
        let fields = reason + (scan.map(Self.counts) ?? [])
        note(
            .error, "The journal was damaged; renamed the file and replaced it with a new one", file: name,
            fields)
    }

    /// Logs which file was set aside now, because an earlier process had written a complete replacement but
    /// exited before renaming it.
    func logEarlierReplacement(_ replacement: EarlierReplacement) {
        switch replacement {
        case .completed(let name):
            logSetAside(name, Defect(.damaged, "a new file was written before this start", path: path))
        case .discarded(let name):
            note(.warn, "Renamed a leftover replacement of the journal; it can be deleted", file: name)
        }
    }

    /// Records a log line if the volume lacks shared memory or locks.
    func logLockingMode(_ mode: LockingMode) {
        switch mode {
        case .shared: break
        case .exclusive:
            note(
                .info,
                "The volume does not support shared memory mappings; only this server can open the journal")
        case .unlocked:
            note(
                .warn,
                "The volume does not support SQLite's locks; do not open the journal with another program")
        }
    }

    /// Log fields: what was read from a file, and how much was not.
    static func counts(_ scan: JournalScan) -> [LogField] {
        [
            LogField("kept_alerts", .int(scan.alerts)), LogField("kept_groups", .int(scan.groups)),
            LogField("kept_silences", .int(scan.silences)),
            LogField("kept_log_entries", .int(scan.logEntries)), LogField("lost", .int(scan.lost)),
        ]
    }
}
