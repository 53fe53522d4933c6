import AMCore
import AMText
import CSQLite

extension SQLiteJournal {
    /// Writes changes in their order, inside a transaction.
    func apply(_ changes: [Change]) throws(SQLiteFailure) {
        for change in changes {
            switch change {
            case .alert(let slot, let row):
                AlertEntry.with(row, slot: slot.rawValue, scratch: &scratch) { pending.add($0) }
            case .details(let slot, let patch, let times):
                patch.read {
                    pending.add(AlertEntry(kind: .details, slot: slot.rawValue, times: times, bytes: $0))
                }
            case .refresh(let all):
                for one in all {
                    pending.add(AlertEntry(kind: .times, slot: one.slot.rawValue, times: one.times))
                    try closeFullRecord()
                }
            case .membership(let slot, let groups):
                scratch.clear()
                AlertEntry.write(groups: groups, to: &scratch)
                scratch.read { pending.add(AlertEntry(kind: .groups, slot: slot.rawValue, groups: $0)) }
            case .dropAlert(let slot): pending.add(AlertEntry(kind: .drop, slot: slot.rawValue))
            case .group(let row):
                scratch.clear()
                GroupRowCodec.write(row, to: &scratch)
                scratch.read { pending.add(RowChange(key: .group(Int64(bitPattern: row.number)), row: $0)) }
            case .dropGroup(let number): pending.add(RowChange(key: .group(Int64(bitPattern: number))))
            case .silence(let silence): try put(silence)
            case .dropSilence(let id):
                statements.dropSilence.bind(1, id)
                try statements.dropSilence.run()
                mayHaveFreedPages = true
            case .logEntry(let entry): put(entry, under: entry.key)
            case .dropLogEntry(let key): put(nil, under: key)
            case .alive(let moment):
                state.aliveAt = moment
                state.isNodeStale = true
            case .gaps(let gaps):
                scratch.clear()
                GapsRowCodec.write(gaps, to: &scratch)
                try statements.putGaps.run(borrowing: scratch, at: 1)
            case .stateFiles(let files):
                scratch.clear()
                SnapshotStampsRowCodec.write(files, to: &scratch)
                try statements.putFiles.run(borrowing: scratch, at: 1)
            case .startOver: try startOver()
            }
            try closeFullRecord()
        }
    }

    private func put(_ silence: Silence) throws(SQLiteFailure) {
        scratch.clear()
        SilenceRowCodec.write(silence, to: &scratch)
        statements.putSilence.bind(1, silence.id)
        try statements.putSilence.run(borrowing: scratch, at: 2)
    }

    private func put(_ entry: LogEntry?, under key: LogKey) {
        scratch.clear()
        LogEntryRowCodec.writeKey(key, to: &scratch)
        secondColumn.clear()
        if let entry { LogEntryRowCodec.write(entry, to: &secondColumn) }
        scratch.read { name in secondColumn.read { pending.add(RowChange(key: .logEntry(name), row: $0)) } }
    }

    /// Empties every table.
    private func startOver() throws(SQLiteFailure) {
        for table in ["recent", "record", "grp", "silence", "log", "files", "gaps", "node"] {
            try database.run("DELETE FROM \(table)")
        }
        pending.clear()
        pending.tableWriter = RecordTableWriter(statements)
        foldPlanner = FoldPlanner(options)
        state = Progress(isNodeStale: true)
    }
}
