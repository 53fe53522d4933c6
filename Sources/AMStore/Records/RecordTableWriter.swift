import AMCore
import CSQLite

/// Writes changes to the journal's main tables, within one transaction. Changes of alerts are grouped by
/// `Partition` and appended to the table `record`. Changes of groups and log entries update their rows. After
/// a failure it ignores all further changes, and `finish` throws.
struct RecordTableWriter {
    /// A record that was written.
    struct WrittenRecord {
        var partition: UInt32
        var tally: AlertRecord.Tally
        /// In bytes.
        var size: Int
    }

    private let statements: Statements
    /// The records that have space left, by partition.
    private var open: [UInt32: AlertRecord] = [:]
    private var openBytes = 0
    private var packer = RecordPacker()
    private var row = RowWriter()
    private var groups = RowWriter()
    private var written: [WrittenRecord] = []
    private(set) var failure: SQLiteFailure?

    /// The maximum size of all open records, in bytes.
    private static let maxOpenBytes = 1 << 20

    init(_ statements: Statements) { self.statements = statements }

    mutating func add(_ alert: AlertRow, slot: UInt32) {
        var scratch = RowWriter()
        swap(&scratch, &groups)
        AlertEntry.with(alert, slot: slot, scratch: &scratch) { add($0) }
        groups = scratch
    }

    mutating func add(_ entry: AlertEntry) {
        guard failure == nil else { return }
        let partition = Partition.number(of: entry.slot)
        if Self.add(entry, to: &open[partition, default: AlertRecord()], counting: &openBytes) {
            write(partition)
        } else if openBytes > Self.maxOpenBytes {
            writeAll()
        }
    }

    /// Adds an entry to a record, and returns whether the record is now full.
    private static func add(_ entry: AlertEntry, to record: inout AlertRecord, counting bytes: inout Int)
        -> Bool
    {
        bytes -= record.row.count
        record.add(entry)
        bytes += record.row.count
        return record.isFull
    }

    mutating func add(_ change: RowChange) {
        guard failure == nil else { return }
        do throws(SQLiteFailure) { try change.apply(statements) } catch { failure = error }
    }

    /// Adds all changes of a compressed record. If `sorted` is given, the record is stored as it is.
    /// - Returns: False if it is damaged.
    mutating func add(
        _ kind: RecentPages.Kind, packed: UnsafeRawBufferPointer, sorted: AlertRecord.Sorted?
    ) -> Bool {
        if kind == .rows { return RowChange.read(packed: packed) { add($0) } }
        if let sorted {
            write(sorted.partition)
            row.clear()
            row.raw(packed)
            putRow(sorted.partition, sorted.tally)
            return true
        }
        let tally = AlertRecord.read(packed: RowReader(packed)) { entry in
            add(entry)
            return true
        }
        return tally != nil
    }

    /// Writes the records that are still being filled.
    /// - Returns: All records that this value has written.
    mutating func finish() throws(SQLiteFailure) -> [WrittenRecord] {
        writeAll()
        if let failure { throw failure }
        return written
    }

    private mutating func writeAll() { for partition in open.keys.sorted() { write(partition) } }

    private mutating func write(_ partition: UInt32) {
        guard let record = open.removeValue(forKey: partition), failure == nil else { return }
        openBytes -= record.row.count
        row.clear()
        record.row.read { packer.pack($0, to: &row) }
        putRow(partition, record.tally)
    }

    /// Writes the packed record in `row`.
    private mutating func putRow(_ partition: UInt32, _ tally: AlertRecord.Tally) {
        guard failure == nil else { return }
        do throws(SQLiteFailure) {
            let key = try nextKey(partition)
            row.seal(RowSum(UInt64(bitPattern: key)))
            statements.putRecord.bind(1, key)
            try statements.putRecord.run(borrowing: row, at: 2)
            written.append(WrittenRecord(partition: partition, tally: tally, size: row.count))
        } catch {
            failure = error
        }
    }

    private func nextKey(_ partition: UInt32) throws(SQLiteFailure) -> Int64 {
        let (keys, last) = (Partition.keys(partition), statements.lastRecord)
        last.bind(1, keys.lowerBound)
        last.bind(2, keys.upperBound)
        defer { last.reset() }
        guard try last.step() else { return keys.lowerBound }
        guard last.integer(0) < keys.upperBound else {
            throw SQLiteFailure(code: SQLITE_CORRUPT, text: "record \(last.integer(0)) cannot be followed")
        }
        return last.integer(0) + 1
    }
}
