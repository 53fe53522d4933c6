package import AMCore

extension SQLiteJournal {
    /// Whether `upkeep` has work to do.
    package var isUpkeepDue: Bool { failure == nil && (foldPlanner.hasDue || isWasteful) }

    /// Whether upkeep can no longer wait until the writer is idle.
    package var isUpkeepOverdue: Bool { failure == nil && foldPlanner.hasOverdue }

    /// Does one step of the work that keeps the file small, in a transaction of a few milliseconds. It
    /// compacts the stored changes of one range of alerts (`fold`), or returns free pages to the file system.
    /// - Throws: `JournalFailure`, as a commit does.
    package func upkeep() throws(JournalFailure) {
        if let failure { throw failure }
        if let partition = foldPlanner.takeDue() {
            try fold(partition)
        } else if isWasteful {
            try transact { () throws(SQLiteFailure) in try self.database.run("PRAGMA incremental_vacuum(256)")
            }
        }
    }

    /// Whether the file has so many free pages that it should shrink. A few are kept for reuse.
    private var isWasteful: Bool {
        if mayHaveFreedPages { mayHaveFreedPages = hasManyFreePages }
        return mayHaveFreedPages
    }

    private var hasManyFreePages: Bool {
        // If the file cannot be read, the next commit reports it.
        guard let free = try? single(statements.freePages), free > Int64(options.sparePages),
            let all = try? single(statements.allPages)
        else { return false }
        // Only a file in incremental auto-vacuum mode (2) can shrink. Another program may have changed the
        // mode.
        return free * 4 > all && (try? database.integer("PRAGMA auto_vacuum")) == 2
    }

    private func single(_ statement: Statement) throws(SQLiteFailure) -> Int64 {
        defer { statement.reset() }
        return try statement.step() ? statement.integer(0) : 0
    }

    /// Copies the write-ahead log into the file, so that the next commit restarts the log. Called between
    /// commits by the thread that commits: nothing is added meanwhile, so the copy is always complete.
    /// - Throws: `JournalFailure`. Unless another program held a lock, the file must then be replaced.
    package func checkpoint() throws(JournalFailure) {
        if let failure { throw failure }
        // Detect changes by another process now, before the checkpoint's own changes hide them.
        if let change = files.change(to: database, isAfterCommit: false) {
            let changed = Defect(.changed, change, path: path)
            defect = changed
            throw changed.failure
        }
        defer {
            files.recordFirstPages(of: database)
            _ = files.change(to: database, isAfterCommit: true)
        }
        do throws(SQLiteFailure) { _ = try database.checkpoint() } catch {
            throw error.isBusy ? error.asJournalFailure(path) : markUnusable(afterCheckpoint: error)
        }
    }

    /// Marks the file as unusable after a checkpoint on any connection has failed. SQLite may consider pages
    /// copied although they never reached the disk. The write-ahead log then has their only good copy, and
    /// further commits would overwrite it.
    /// - Returns: The error with which commits fail from now on.
    func markUnusable(afterCheckpoint error: SQLiteFailure) -> JournalFailure {
        let found = defect ?? Defect(outdatedBy: error.asJournalFailure(path))
        defect = found
        return found.failure
    }
}
