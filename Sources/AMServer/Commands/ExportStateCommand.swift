import AMCore
import AMStore
import AMText

/// `amserver export-state`: writes the two state files of Alertmanager from the journal of a server that is
/// not running.
struct ExportStateCommand {
    struct Options {
        var storagePath = ""
        var target = ""
    }

    let options: Options
    /// Whether a file exists.
    let isThere: (String) -> Bool
    let now: Timestamp

    static func flagSet(program: String) -> FlagSet<Options> {
        var command = Command<Options>(
            "\(program) export-state",
            help: """
                Exports the journal of a stopped server to a directory, as Alertmanager's files silences and \
                nflog. (A running server writes these files to its storage directory at each maintenance and \
                at shutdown.)
                """)
        command.flags = [
            .string("storage.path", \.storagePath, default: "data/", help: "The directory with the journal.")
        ]
        command.arguments = [
            .one("directory", \.target, isRequired: true, help: "The output directory, which must exist.")
        ]
        return FlagSet(command, version: Version.text, initial: Options())
    }

    /// Writes both files and reports their sizes.
    func run() -> CheckConfigCommand.CommandResult {
        let path = options.storagePath + "/" + SQLiteJournal.fileName
        guard isThere(path) else { return problem("open \(path): no such file or directory") }
        let owner: JournalOwner
        do throws(FileFailure) {
            owner = try JournalOwner(journalPath: path)
        } catch {
            return problem(error.text)
        }
        var silences: [Silence] = []
        var entries: [LogEntry] = []
        var stamps = SnapshotFileStamps()
        do throws(JournalFailure) {
            // Use `start`, which also opens a journal that cannot be written: users may be exporting because
            // the disk is full or read-only.
            let journal = try SQLiteJournal.start(directory: options.storagePath, at: now)
            defer { journal.close() }
            try journal.load { change in
                switch change {
                case .silence(let silence) where !silence.isIDOnly: silences.append(silence)
                case .logEntry(let entry): entries.append(entry)
                case .stateFiles(let files): stamps = files
                default: break
                }
            }
            if journal.isUnread, let failure = journal.failure { throw failure }
            try addSnapshotFiles(known: stamps, to: &silences, &entries)
        } catch {
            return problem(error.text)
        }
        do throws(SnapshotFiles.Failure) {
            let files = SnapshotFiles(directory: options.target)
            let written = [
                (SnapshotFiles.silencesName, silences.count, try files.write(silences).size),
                (SnapshotFiles.entriesName, entries.count, try files.write(entries).size),
            ]
            var lines = written.map { "\(options.target)/\($0.0): \($0.1) records, \($0.2) bytes\n" }
            let exported: [String] = written.map { "\(options.target)/\($0.0)" }
            let opened: [String] = JournalOwner.namesCreatedByOpening.map { "\(options.storagePath)/\($0)" }
            if let failure = owner.adopt(exported + opened) { lines.append("warning: \(failure.text)\n") }
            return CheckConfigCommand.CommandResult(
                out: Array((lines.joined() + warning(about: silences)).utf8))
        } catch {
            return problem(error.text)
        }
    }

    /// Returns a warning if there are unexpired acknowledgements, and otherwise an empty string.
    private func warning(about silences: [Silence]) -> String {
        let count = silences.count { $0.acknowledgesUpTo != nil && $0.state(at: now) != .expired }
        guard count > 0 else { return "" }
        return """
            Active acknowledgements: \(count). Alertmanager treats them as silences, which also mute new \
            alerts. Expire them first.

            """
    }

    /// Merges the `silences` and `nflog` files of the storage directory if the journal may lack their
    /// content, for example after corruption.
    /// - Throws: If a file cannot be read. The export would be incomplete, and might overwrite that file.
    private func addSnapshotFiles(
        known: SnapshotFileStamps, to silences: inout [Silence], _ entries: inout [LogEntry]
    ) throws(JournalFailure) {
        guard let found = SnapshotFiles(directory: options.storagePath).read(known: known, at: now) else {
            return
        }
        if let failure = found.unread.first { throw JournalFailure(text: failure.text) }
        silences = Self.newest(silences + found.state.silences.map { $0.silence() }, \.id, \.updatedAt)
        entries = Self.newest(entries + found.state.entries, \.key, \.timestamp)
    }

    /// Returns only the newest record of each key, in the order in which the keys first occur.
    private static func newest<Record, Key: Hashable>(
        _ all: [Record], _ key: (Record) -> Key, _ time: (Record) -> Timestamp
    ) -> [Record] {
        var kept: [Record] = []
        var indexes: [Key: Int] = [:]
        for record in all {
            if let index = indexes[key(record)] {
                if time(kept[index]) < time(record) { kept[index] = record }
            } else {
                indexes[key(record)] = kept.count
                kept.append(record)
            }
        }
        return kept
    }

    private func problem(_ text: String) -> CheckConfigCommand.CommandResult {
        CheckConfigCommand.CommandResult(problem: text, code: 1)
    }
}
