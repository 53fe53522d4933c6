internal import AMText

/// The content of `silences` and `nflog` if they are not as the server left them, because Alertmanager has
/// run in between or an operator has changed them.
///
/// They are merged like a peer's state, so the newer record wins and a missing one deletes nothing. Two
/// repairs that work with Alertmanager therefore have no effect: deleting a file, and putting an older one
/// back. `warnings` reports these.
package struct SnapshotImport: Sendable {
    package var state: PeerState
    /// The current stamps of both files.
    package var files: SnapshotFileStamps
    /// The names of the files that were read.
    package var names: [String]

    package init(state: PeerState, files: SnapshotFileStamps, names: [String]) {
        self.state = state
        self.files = files
        self.names = names
    }

    /// Returns the line that says how many records were applied, or nil if the files had none.
    func summary(applied: (silences: Int, entries: Int)) -> LogLine? {
        let ignored = state.silences.count + state.entries.count - applied.silences - applied.entries
        let fields = [
            LogField("files", .list(names)), LogField("silences", .int(applied.silences)),
            LogField("log_entries", .int(applied.entries)), LogField("known_or_expired", .int(ignored)),
        ]
        if applied != (0, 0) {
            return LogLine(.info, "Importing the state files of another Alertmanager", fields)
        }
        return ignored == 0 ? nil : LogLine(.info, "The state files have nothing new to import", fields)
    }

    /// Returns a warning for each file that has lost something since the server wrote it. Call this before
    /// the merge.
    ///
    /// Only changes from before that write count. After a crash the files lack the later ones, and so do those
    /// that Alertmanager writes if it starts from them.
    /// - Parameter known: The stamps of the files as the server left them.
    func warnings(known: SnapshotFileStamps, _ tables: Tables, at now: Timestamp) -> [LogLine] {
        var lines: [LogLine] = []
        if let mark = known.entries {
            let name = SnapshotFileStamps.entriesName
            let isCleared = isCleared(name, from: mark, to: files.entries) {
                tables.notificationLog.stored.contains {
                    $0.timestamp <= mark.modifiedAt && $0.expiresAt > now
                }
            }
            if isCleared { lines.append(Self.warning(about: name, Self.clearedMessage)) }
        }
        if let mark = known.silences {
            let name = SnapshotFileStamps.silencesName
            let isCleared = isCleared(name, from: mark, to: files.silences) {
                tables.silences.all.contains { $0.updatedAt <= mark.modifiedAt && $0.endsAt > now }
            }
            if isCleared { lines.append(Self.warning(about: name, Self.clearedMessage)) }
            let stillExpired = state.silences.count { record in
                guard record.endsAt > now, let changedAt = tables.silences.lastChange(record.id) else {
                    return false
                }
                let isExpired = tables.silences[record.id].map { $0.state(at: now) == .expired } ?? true
                return isExpired && record.updatedAt < changedAt && changedAt <= mark.modifiedAt
            }
            if stillExpired > 0 {
                let message = "Silences of a restored state file stay expired, because the journal is newer"
                lines.append(Self.warning(about: name, message, [LogField("count", .int(stillExpired))]))
            }
        }
        return lines
    }

    /// Whether a file was deleted, or emptied although some of its records are still in force.
    private func isCleared(
        _ name: String, from old: SnapshotFileStamps.Mark, to new: SnapshotFileStamps.Mark?,
        hasRecordsInForce: () -> Bool
    ) -> Bool {
        // A file that was read but has no stamp was damaged, which is logged already.
        guard let new else { return !names.contains(name) }
        return new.size == 0 && old.size > 0 && hasRecordsInForce()
    }

    private static let clearedMessage =
        "Deleting or emptying a state file has no effect, because the journal has its content"

    private static func warning(about name: String, _ message: String, _ fields: [LogField] = []) -> LogLine {
        let remedy =
            "to start from the state files alone, stop the server, repeat the change, and delete amserver.db*"
        return LogLine(
            .warn, message, component: name, [LogField("file", name)] + fields + [LogField("remedy", remedy)])
    }
}
