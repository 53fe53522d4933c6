package import AMCore

extension SQLiteJournal {
    /// Returns everything that was committed.
    /// - Throws: `JournalFailure` if the file cannot be read, although it is not damaged.
    package func load() throws(JournalFailure) -> JournalContents {
        var recovered = JournalContents()
        try load { recovered.apply($0) }
        return recovered
    }

    /// Passes everything that was committed to `each`, as changes that rebuild the state from scratch.
    /// Startup uses this to build its tables without holding the state twice.
    ///
    /// What cannot be read is left out. A damaged file is then set aside and replaced by a new one with the
    /// content that could be read; `takeNotices` reports it. If that fails, or if reads have failed, so that
    /// the file may be intact, it stays as it is: `failure` and `isUnread` report that. From a file that
    /// cannot be written, everything that can be read is returned.
    /// - Throws: `JournalFailure`; `failure` returns the same from then on.
    package func load(_ each: (Change) -> Void) throws(JournalFailure) {
        if outage != nil { return loadDuringOutage(each) }
        let (source, version) = salvage ?? (database, Schema.version)
        defer { salvage = nil }
        guard source.isOpen else { throw failure ?? JournalFailure(text: "the journal is closed") }
        var scan = JournalScan(source, options, version: version, isDamaged: defect?.kind == .damaged)
        do throws(SQLiteFailure) { try scan.run(each) } catch {
            // Memory does not hold everything, so it must not replace the file.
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
                outage?.readFiles = JournalFiles(folder)
            }
            return
        }
        ledger = scan.ledger
        guard hasInheritedLog else { return }
        hasInheritedLog = false
        // The previous process may have exited after a failed fsync. The end of its log is then only in the
        // page cache, and losing it would also lose all later commits. An error is reported through
        // `failure`.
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
            // Later commits build on what is in memory.
            defect = Defect(outdatedBy: JournalFailure(text: "\(path): a second reading gave other rows"))
        }
    }
}
