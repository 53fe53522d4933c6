import AMCore

/// How SQLite uses the journal's file. It depends on what the volume offers.
enum LockingMode: CaseIterable {
    /// Uses file locks and shared memory, so that other connections can read and run checkpoints.
    case shared
    /// One connection holds the file locked, and keeps the index of the log in memory.
    case exclusive
    /// As `exclusive`, without locks.
    case unlocked

    /// The statement that must come before the first read.
    var pragma: String { "PRAGMA locking_mode = \(self == .shared ? "NORMAL" : "EXCLUSIVE")" }

    /// The name of SQLite's file layer.
    func layer(_ options: JournalOptions) -> String? {
        self == .unlocked ? options.readingLayer : options.fileLayer
    }

    /// Returns the first mode that works in a directory. Each is tested on a private file, so a failed lock
    /// means that the volume lacks support, and not that another program holds it.
    /// - Throws: An error that affects every mode, such as a full volume.
    static func find(in directory: StorageDirectory, _ options: JournalOptions) throws(JournalFailure)
        -> LockingMode
    {
        let names = Database.endings.map { SQLiteJournal.partName + $0 }
        let path = directory.path + "/" + SQLiteJournal.partName
        defer { directory.remove(names) }
        for mode in allCases {
            for name in names { try directory.delete(name) }
            do throws(SQLiteFailure) {
                try mode.commit(toNewFile: path, options)
                return mode
            } catch {
                if mode == .unlocked || !error.isOfLockOrMapping { throw error.asJournalFailure(path) }
            }
        }
        return .unlocked
    }

    private func commit(toNewFile path: String, _ options: JournalOptions) throws(SQLiteFailure) {
        let database = try Database(path: path, vfs: layer(options))
        defer { database.close() }
        database.setKeepsLogOnClose(true)
        try database.run(
            """
            PRAGMA busy_timeout = 0; \(pragma); PRAGMA synchronous = OFF; PRAGMA journal_mode = MEMORY;
            PRAGMA journal_mode = WAL; PRAGMA user_version = 1;
            """)
    }
}
