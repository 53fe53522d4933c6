/// Copies the files of a storage directory, whether or not a server is writing them. It does not open them
/// with SQLite and takes no lock, so the server cannot be disturbed, however it has locked them.
///
/// A database is copied first, and then its write-ahead log. A checkpoint may change the database meanwhile.
/// That is harmless as long as the log still has the changed pages: the two copies then look like the files
/// after a crash, and SQLite recovers a consistent state from them.
///
/// The log loses its pages when SQLite reuses it from the beginning, which changes its header. So the copy is
/// retried if the header has changed. The server is asked to pause its checkpoints (`BackupHold`), so that a
/// retry succeeds.
/// Source: SQLite's file format, section 4.4.
final class StorageCopy {
    /// `BackupHold` pauses checkpoints, so only one that is already running can invalidate a copy. The
    /// further attempts are for a server that does not honor the hold.
    static let maxAttempts = 20

    /// Identifies a database file and its write-ahead log. It changes when the log restarts.
    private struct Generation {
        var file: FileMark?
        /// The header of the log, or empty if there is no log. Without a log, any change of the database is
        /// detected through `file`.
        var logHeader: [UInt8]

        func lasts(until later: Generation) -> Bool {
            guard let file, let laterFile = later.file, logHeader == later.logHeader else { return false }
            return logHeader.isEmpty ? file == laterFile : file.isSameFile(as: laterFile)
        }
    }

    private let source: StorageDirectory
    private let target: StorageDirectory
    private let hold: BackupHold
    private var holdFailure: FileFailure?
    /// Called with the path of a file after each piece of it.
    private let progress: (String) -> Void

    init(from source: StorageDirectory, to target: StorageDirectory, progress: @escaping (String) -> Void) {
        self.source = source
        self.target = target
        self.progress = progress
        hold = BackupHold(in: source.path)
    }

    func run() throws(FileFailure) {
        holdFailure = hold.renew()
        defer { hold.release() }
        // Copy `nflog` first, so that it never reports an alert as resolved that the journal has as firing.
        // Copy `silences` last, because a restored server would take an older file for a failed repair.
        try copySnapshot(SnapshotFiles.entriesName)
        try copyDatabase(as: SQLiteJournal.fileName) { SQLiteJournal.currentName(in: source) }
        try copySnapshot(SnapshotFiles.silencesName)
        guard let history = try BackupFile.existing(source.path + "/" + HistoryFile.name), history.size > 0
        else { return }
        try copyDatabase(as: HistoryFile.name) { HistoryFile.name }
    }

    /// A plain copy is safe, because the server replaces these files atomically.
    private func copySnapshot(_ name: String) throws(FileFailure) {
        try copyFile(name, as: name) { true }?.synchronize()
    }

    private func copyDatabase(as copy: String, currentName: () -> String) throws(FileFailure) {
        for _ in 0..<Self.maxAttempts {
            let name = currentName()
            let first = try generation(of: name)
            let isUndisturbed: () throws(FileFailure) -> Bool = { [self] () throws(FileFailure) in
                first.lasts(until: try generation(of: name))
            }
            guard let file = try copyFile(name, as: copy, while: isUndisturbed) else { continue }
            let log = try copyFile(name + "-wal", as: copy + "-wal", while: isUndisturbed)
            // Check the name too. When the server replaces the journal, it removes the old log first, and the
            // old file without its log is an outdated state.
            guard try isUndisturbed(), currentName() == name else { continue }
            try file.synchronize()
            try log?.synchronize()
            return
        }
        let cause =
            holdFailure.map { "the server cannot be asked to wait: \($0.text)" }
            ?? "the server's volume may be nearly full"
        throw FileFailure(
            "\(source.path)/\(currentName()) changed during each of \(Self.maxAttempts) copies; \(cause)")
    }

    private func generation(of name: String) throws(FileFailure) -> Generation {
        let path = source.path + "/" + name
        let header = try BackupFile.existing(path + "-wal")?.read(32, at: 0) ?? []
        return Generation(file: FileMark(path), logHeader: header)
    }

    /// Copies a file, and stops early if `shouldContinue` returns false.
    /// - Returns: The copy, or nil if the file does not exist.
    private func copyFile(
        _ name: String, as copy: String, while shouldContinue: () throws(FileFailure) -> Bool
    ) throws(FileFailure) -> BackupFile? {
        target.remove([copy])
        guard let old = try BackupFile.existing(source.path + "/" + name) else { return nil }
        let new = try BackupFile.new(target.path + "/" + copy)
        try old.readPieces { (piece) throws(FileFailure) in
            try new.append(piece)
            holdFailure = hold.renew()
            progress(old.path)
            return try shouldContinue()
        }
        return new
    }
}
