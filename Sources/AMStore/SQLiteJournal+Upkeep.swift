package import AMCore

extension SQLiteJournal {
    /// Whether `upkeep` has work to do.
    package var isUpkeepDue: Bool { !refreshes.due.isEmpty || isWasteful }

    /// The number of partitions to fold.
    var upkeepsDue: Int { refreshes.due.count }

    /// Does one step of the work that keeps the file small, a transaction of a few milliseconds: folds the
    /// refreshes of one partition, or returns free pages to the file system.
    /// Throws: `JournalFailure`, as a commit does.
    package func upkeep() throws(JournalFailure) {
        if let partition = refreshes.takeDue() {
            try fold(partition)
        } else if isWasteful {
            try transact { () throws(SQLiteFailure) in try self.database.run("PRAGMA incremental_vacuum(256)")
            }
        }
    }

    /// Whether too much of the file is free pages. Some are left, because they are used again.
    private var isWasteful: Bool {
        // If the file cannot be read, the next commit reports it.
        guard let free = try? single(statements.freePages), free > Int64(options.sparePages),
            let all = try? single(statements.allPages)
        else { return false }
        return free * 4 > all
    }

    private func single(_ statement: Statement) throws(SQLiteFailure) -> Int64 {
        defer { statement.reset() }
        return try statement.step() ? statement.integer(0) : 0
    }

    /// Copies the write-ahead log into the file, so that the next commit starts the log again. Called between
    /// commits by the thread that commits: nothing is added meanwhile, so the copy is always complete.
    /// Throws: `JournalFailure`; nothing is lost then, but the log continues to grow.
    package func checkpoint() throws(JournalFailure) {
        // Changes that another process made must not be taken for this checkpoint's: the next commit detects
        // them as well.
        if let change = files.change(to: database, isAfterCommit: false) {
            throw JournalFailure(text: "\(path): \(change)")
        }
        defer {
            files.noteContent(of: database)
            _ = files.change(to: database, isAfterCommit: true)
        }
        do throws(SQLiteFailure) { _ = try database.checkpoint() } catch {
            throw error.asJournalFailure(path)
        }
    }
}
