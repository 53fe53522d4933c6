package import AMCore

extension SQLiteJournal {
    /// Returns everything that was committed.
    /// - Throws: `JournalFailure` if the file cannot be read, although it is not damaged.
    package func load() throws(JournalFailure) -> JournalContents {
        var recovered = JournalContents()
        try load { recovered.apply($0) }
        return recovered
    }

    /// Reads everything that was committed, and passes it to `each` one change at a time. Applying these
    /// changes to an empty state rebuilds the stored state. Startup uses this method, so that it needs no
    /// second copy of the state in memory.
    ///
    /// Rows that cannot be read are skipped. A damaged file is renamed and replaced by a new file with the
    /// readable rows, and `takeNotices` reports the replacement. A file that cannot be written is still read.
    ///
    /// The file is left as it is in two cases: if the replacement fails, and if a read fails with a system
    /// error, because the file may then be intact. `failure` and `isUnread` report these cases.
    /// - Throws: `JournalFailure` if the journal is closed, or if an error other than damage stops the
    ///   reading. `failure` keeps the error of such a read.
    package func load(_ each: (Change) -> Void) throws(JournalFailure) {
        if outage != nil { return loadDuringOutage(each) }
        let (source, version) = salvage ?? (database, Schema.version)
        defer { salvage = nil }
        guard source.isOpen else { throw failure ?? JournalFailure(text: "the journal is closed") }
        var scan = JournalScan(source, options, version: version, isDamaged: defect?.kind == .damaged)
        do throws(SQLiteFailure) { try scan.run(each) } catch {
            // Only a part of the file was loaded. Begin an outage, so that the partial state in memory does
            // not overwrite the file.
            let failure = error.withRemedy(path)
            beginOutage(failure)
            throw failure
        }
        if let failure = scan.failedRead {
            logScanResult(scan, isLate: false)
            return beginOutage(failure.withRemedy(path))
        }
        if let reason = scan.damage { defect = Defect(.damaged, reason, path: path) }
        if defect?.kind == .damaged {
            do throws(JournalFailure) { try replace(source, version: version, kept: scan) } catch {
                logScanResult(scan, isLate: false)
                beginOutage(error)
                outage?.readFiles = JournalFiles(storage)
            }
            return
        }
        foldPlanner = scan.foldPlanner
        guard hasInheritedLog else { return }
        hasInheritedLog = false
        // Checkpoint the log that the previous process left. That process may have exited after a failed
        // fsync. The end of its log is then only in the page cache, and losing it would also lose all later
        // commits. An error is reported through `failure`.
        try? checkpoint()
    }

    /// Replaces a damaged file with a copy of its readable rows.
    private func replace(_ source: Database, version: Int64, kept scan: JournalScan) throws(JournalFailure) {
        var copy = JournalScan(source, options, version: version, isDamaged: true)
        try replaceFile(kept: scan) { put throws(SQLiteFailure) in
            var piece: [Change] = []
            try copy.run { change in
                piece.append(change)
                if piece.count >= 1000 {
                    put(piece)
                    piece.removeAll(keepingCapacity: true)
                }
            }
            if let failure = copy.failedRead { throw failure }
            put(piece)
        }
        if copy.counts != scan.counts || copy.lost != scan.lost {
            // The new file differs from what was loaded into memory. Later commits build on the state in
            // memory, so the file must be rewritten.
            defect = Defect(
                outdatedBy: JournalFailure(text: "\(path): a second read returned different rows"))
        }
    }
}
