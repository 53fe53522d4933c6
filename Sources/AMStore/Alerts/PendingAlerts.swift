/// The changes of alerts in the commit that is being written.
struct PendingAlerts {
    var open = AlertRecord()
    /// The records that are complete and packed.
    private(set) var records: [[UInt8]] = []
    /// The most recent pages that they take.
    private(set) var pages = 0
    private(set) var unpackedBytes = 0
    private(set) var drops = 0
    /// Not nil: the commit passes the recent pages by, and its entries go here.
    var filer: RecordFiler?
    private var packer = RecordPacker()
    private var packed = RowWriter()

    mutating func clear() {
        open.clear()
        records.removeAll(keepingCapacity: true)
        (pages, unpackedBytes, drops, filer) = (0, 0, 0, nil)
    }

    /// Packs the open record, if it has entries.
    mutating func closeRecord() {
        if open.isEmpty { return }
        packed.clear()
        open.row.read { packer.pack($0, to: &packed) }
        records.append(packed.bytes)
        pages += RecentPages.pages(for: records[records.count - 1])
        unpackedBytes += open.row.count
        drops += open.tally.drops
        // One large alert must not keep its room for ever.
        if open.row.count > 1 << 18 { (open, packed) = (AlertRecord(), RowWriter()) } else { open.clear() }
    }
}
