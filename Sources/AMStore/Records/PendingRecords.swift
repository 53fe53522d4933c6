/// Collects the changes of alerts, groups and log entries in the current commit, and compresses them into
/// records. At the end of a small commit, the records are appended to `RecentPages`.
struct PendingRecords {
    private var alerts = AlertRecord()
    private var rows = RowWriter()
    /// The records that are complete.
    private(set) var records: [RecentPages.Record] = []
    /// The maximum number of recent pages that `records` need.
    private(set) var pages = 0
    private(set) var unpackedBytes = 0
    private(set) var drops = 0
    /// Set if the commit does not fit into the recent pages. Further changes then go through it directly to
    /// the main tables.
    var tableWriter: RecordTableWriter?
    private var packer = RecordPacker()
    private var packed = RowWriter()

    /// The size in bytes at which a record of group and log changes is closed.
    private static let rowBytes = 16 << 10
    /// The maximum size of a buffer that is kept for reuse, in bytes.
    private static let keptBytes = 256 << 10

    var hasFullRecord: Bool { alerts.isFull || rows.count >= Self.rowBytes }

    mutating func add(_ entry: AlertEntry) {
        if tableWriter == nil { alerts.add(entry) } else { tableWriter?.add(entry) }
    }

    mutating func add(_ change: RowChange) {
        if tableWriter == nil { change.write(to: &rows) } else { tableWriter?.add(change) }
    }

    mutating func clear() {
        alerts.clear()
        rows.clear()
        records.removeAll(keepingCapacity: true)
        (pages, unpackedBytes, drops, tableWriter) = (0, 0, 0, nil)
    }

    /// Compresses the changes collected so far, and appends them to `records`.
    mutating func close() {
        pack(alerts.row, .alerts, sorted: alerts.sorted)
        pack(rows, .rows)
        drops += alerts.tally.drops
        if max(alerts.row.count, rows.count) > Self.keptBytes { packed = RowWriter() }
        if alerts.row.count > Self.keptBytes { alerts = AlertRecord() } else { alerts.clear() }
        if rows.count > Self.keptBytes { rows = RowWriter() } else { rows.clear() }
    }

    private mutating func pack(
        _ record: RowWriter, _ kind: RecentPages.Kind, sorted: AlertRecord.Sorted? = nil
    ) {
        guard record.count > 0 else { return }
        packed.clear()
        record.read { packer.pack($0, to: &packed) }
        records.append(RecentPages.Record(kind: kind, packed: packed.bytes, sorted: sorted))
        pages += RecentPages.pages(forBytes: packed.count)
        unpackedBytes += record.count
    }
}
