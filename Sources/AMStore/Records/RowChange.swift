/// An update or a deletion of the row of a group or a log entry, as it is buffered in `RecentPages`. It does
/// not own its buffers: they point into the record that is being read, or into the change that is being
/// written.
///
/// It holds: a byte for the table, the key, and the length-prefixed row.
struct RowChange {
    enum Key {
        case group(Int64)
        /// The key as encoded by `LogEntryRowCodec.writeKey`.
        case logEntry(UnsafeRawBufferPointer)
    }

    var key: Key
    /// Empty if the row is removed.
    var row = UnsafeRawBufferPointer(start: nil, count: 0)

    func write(to record: inout RowWriter) {
        switch key {
        case .group(let number):
            record.byte(0)
            record.signed(number)
        case .logEntry(let name):
            record.byte(1)
            record.piece(name)
        }
        record.piece(row)
    }

    /// Calls `take` with each change of a packed record.
    /// - Returns: False if it is damaged.
    static func read(packed: UnsafeRawBufferPointer, _ take: (RowChange) -> Void) -> Bool {
        var reader = RowReader(packed)
        guard let bytes = RecordPacker.unpack(&reader) else { return false }
        return bytes.withUnsafeBytes { bytes in
            var record = RowReader(bytes)
            while record.hasMore {
                let table = record.byte()
                let key: Key = table == 0 ? .group(record.signed()) : .logEntry(record.piece())
                let row = record.piece()
                guard table <= 1, record.hasMore || record.isWhole else { return false }
                take(RowChange(key: key, row: row))
            }
            return true
        }
    }

    /// Updates or deletes the row in the table `grp` or `log`.
    func apply(_ statements: Statements) throws(SQLiteFailure) {
        let statement: Statement
        switch key {
        case .group(let number):
            statement = row.isEmpty ? statements.dropGroup : statements.putGroup
            statement.bind(1, number)
        case .logEntry(let name):
            statement = row.isEmpty ? statements.dropLogEntry : statements.putLogEntry
            statement.borrow(1, name)
        }
        if !row.isEmpty { statement.borrow(2, row) }
        try statement.run()
    }
}
