/// A new row of a group or of a log entry, or its removal, in a record of the recent pages. Its bytes belong
/// to the record, or to the change that is written.
///
/// It holds: a byte for the table, the key, and the length-prefixed row.
struct RowChange {
    enum Key {
        case group(Int64)
        /// As `LogEntryRowCodec` writes it.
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

    /// Makes the change in its table.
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
