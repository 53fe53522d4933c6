import AMCore
import AMText
import CSQLite

extension SQLiteJournal {
    /// Writes changes in their order, inside a transaction.
    func apply(_ changes: [Change]) throws(SQLiteFailure) {
        for change in changes {
            switch change {  // one switch
            case .alert(let slot, let row): AlertEntry.with(row, slot: slot, scratch: &scratch, hold)
            case .details(let slot, let patch, let times):
                patch.read {
                    hold(AlertEntry(kind: .details, slot: slot, times: times, bytes: $0))
                }
            case .refresh(let all):
                for one in all {
                    hold(AlertEntry(kind: .times, slot: one.slot, times: one.times))
                    try closeFullRecord()
                }
            case .membership(let slot, let groups):
                scratch.clear()
                AlertEntry.write(groups: groups, to: &scratch)
                scratch.read { hold(AlertEntry(kind: .groups, slot: slot, groups: $0)) }
            case .dropAlert(let slot): hold(AlertEntry(kind: .drop, slot: slot))
            case .group(let row): try put(row)
            case .dropGroup(let number):
                statements.dropGroup.bind(1, Int64(bitPattern: number))
                try statements.dropGroup.run()
                mayHaveFreedPages = true
            case .silence(let silence): try put(silence)
            case .dropSilence(let id):
                statements.dropSilence.bind(1, id)
                try statements.dropSilence.run()
                mayHaveFreedPages = true
            case .logEntry(let entry): try put(entry)
            case .dropLogEntry(let key):
                scratch.clear()
                LogEntryRowCodec.writeKey(key, to: &scratch)
                try statements.dropLogEntry.run(borrowing: scratch, at: 1)
                mayHaveFreedPages = true
            case .alive(let moment):
                state.aliveAt = moment
                state.isNodeStale = true
            case .stateFiles(let files):
                scratch.clear()
                SnapshotStampsRowCodec.write(files, to: &scratch)
                try statements.putFiles.run(borrowing: scratch, at: 1)
            case .startOver: try startOver()
            }
            try closeFullRecord()
        }
    }

    private func put(_ group: GroupRow) throws(SQLiteFailure) {
        scratch.clear()
        GroupRowCodec.write(group, to: &scratch)
        statements.putGroup.bind(1, Int64(bitPattern: group.number))
        try statements.putGroup.run(borrowing: scratch, at: 2)
    }

    private func put(_ silence: Silence) throws(SQLiteFailure) {
        scratch.clear()
        SilenceRowCodec.write(silence, to: &scratch)
        statements.putSilence.bind(1, silence.id)
        try statements.putSilence.run(borrowing: scratch, at: 2)
    }

    private func put(_ entry: LogEntry) throws(SQLiteFailure) {
        scratch.clear()
        LogEntryRowCodec.writeKey(entry.key, to: &scratch)
        secondColumn.clear()
        LogEntryRowCodec.write(entry, to: &secondColumn)
        let statement = statements.putLogEntry
        let code = scratch.read { key in
            secondColumn.read { row in
                statement.borrow(1, key)
                statement.borrow(2, row)
                return statement.runBorrowing()
            }
        }
        try statement.finish(code)
    }

    /// Empties every table.
    private func startOver() throws(SQLiteFailure) {
        for table in ["recent", "record", "grp", "silence", "log", "files", "node"] {
            try database.run("DELETE FROM \(table)")
        }
        pending.clear()
        pending.filer = RecordFiler(statements)
        ledger = FoldLedger(options)
        state = Progress(isNodeStale: true)
    }
}
