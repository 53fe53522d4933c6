import AMCore

/// A batch of alert changes (`AlertEntry`), before compression. The journal appends such records instead of
/// updating a row for each alert, which would write far more pages. Each record can be decoded on its own.
///
/// Each entry begins with one number that combines its kind with the difference of its slot from the previous
/// entry's. Its times, groups and bytes follow, if its kind has them.
struct AlertRecord {
    /// The counts and sizes of a record's entries.
    struct Tally {
        /// The number of entries that hold a complete alert.
        var alerts = 0
        /// The size of the entries with a complete alert, and of all entries, in bytes before compression.
        var alertBytes = 0
        var bytes = 0
        /// The number of all other entries, and of the deletions among them.
        var changes = 0
        var drops = 0

        mutating func count(_ kind: AlertEntry.Kind, bytes size: Int) {
            bytes += size
            if kind == .whole { (alerts, alertBytes) = (alerts + 1, alertBytes + size) } else { changes += 1 }
            if kind == .drop { drops += 1 }
        }
    }

    /// Marks a record whose entries all belong to one `Partition`, like most records in a burst of new
    /// alerts. It can be moved to the table `record` as it is, without being decompressed and split.
    struct Sorted {
        var partition: UInt32
        var tally: Tally
    }

    private(set) var row = RowWriter()
    private(set) var tally = Tally()
    private var times = TimesRowCodec()
    private var lastSlot: UInt32 = 0
    private var hasOnePartition = true

    /// The maximum number of complete alerts in a record.
    static let maxAlerts = 64
    private static let kindBits: Int64 = 3

    var isEmpty: Bool { row.count == 0 }

    /// Whether the next entry belongs in a new record. These limits bound the data lost with one damaged
    /// record.
    var isFull: Bool { tally.alerts >= Self.maxAlerts || row.count >= 64 << 10 || tally.changes >= 1024 }

    /// The record's partition and counts if it can be stored as it is. Nil if it has entries of several
    /// partitions, or too few complete alerts to be worth a row of its own.
    var sorted: Sorted? {
        guard hasOnePartition, tally.alerts >= Self.maxAlerts * 3 / 4 else { return nil }
        return Sorted(partition: Partition.number(of: lastSlot), tally: tally)
    }

    mutating func clear() {
        row.clear()
        (tally, times, lastSlot, hasOnePartition) = (Tally(), TimesRowCodec(), 0, true)
    }

    mutating func add(_ entry: AlertEntry) {
        let start = row.count
        if start > 0, Partition.number(of: entry.slot) != Partition.number(of: lastSlot) {
            hasOnePartition = false
        }
        row.signed((Int64(entry.slot) - Int64(lastSlot)) << Self.kindBits | Int64(entry.kind.rawValue))
        lastSlot = entry.slot
        if entry.kind.hasTimes { times.write(entry.times, to: &row) }
        if entry.kind.hasGroups { row.piece(entry.groups) }
        if entry.kind.hasBytes { row.piece(entry.bytes) }
        tally.count(entry.kind, bytes: row.count - start)
    }

    /// Calls `take` with each entry of a record, until it returns false.
    /// - Returns: The counts of the entries, or nil if the record is damaged or `take` returned false.
    static func read<Failure>(
        _ bytes: UnsafeRawBufferPointer, _ take: (AlertEntry) throws(Failure) -> Bool
    ) throws(Failure) -> Tally? {
        var row = RowReader(bytes)
        var (tally, times, lastSlot) = (Tally(), TimesRowCodec(), UInt32(0))
        while row.hasMore {
            let (start, head) = (row.position, row.signed())
            guard let kind = AlertEntry.Kind(rawValue: UInt64(head & (1 << kindBits - 1))),
                let slot = UInt32(exactly: Int64(lastSlot) + head >> kindBits)
            else { return nil }
            lastSlot = slot
            var entry = AlertEntry(kind: kind, slot: slot)
            if kind.hasTimes { entry.times = times.read(from: &row) }
            if kind.hasGroups { entry.groups = row.piece() }
            if kind.hasBytes { entry.bytes = row.piece() }
            guard row.hasMore || row.isWhole, try take(entry) else { return nil }
            tally.count(kind, bytes: row.position - start)
        }
        return tally
    }

    /// Decompresses the record in the rest of `row`, and calls `take` with each entry.
    static func read<Failure>(
        packed row: RowReader, _ take: (AlertEntry) throws(Failure) -> Bool
    ) throws(Failure) -> Tally? {
        var row = row
        guard let bytes = RecordPacker.unpack(&row) else { return nil }
        return try bytes.withUnsafeBufferPointer { bytes throws(Failure) in
            try read(UnsafeRawBufferPointer(bytes), take)
        }
    }
}

extension AlertEntry {
    /// Calls `body` with an entry that holds the complete alert. `scratch` is the buffer for its group
    /// numbers.
    static func with(_ row: AlertRow, slot: UInt32, scratch: inout RowWriter, _ body: (AlertEntry) -> Void) {
        scratch.clear()
        write(groups: row.groups, to: &scratch)
        scratch.read { groups in
            row.body.bytes.withUnsafeBytes {
                body(AlertEntry(kind: .whole, slot: slot, times: row.times, groups: groups, bytes: $0))
            }
        }
    }
}
