package import AMCore
import AMText

/// An estimate of the space that a state takes in a new journal, in bytes.
package struct StateSize: Sendable {
    /// The space for data that no sender would send again (silences and the notification log), plus the empty
    /// tables.
    var lasting = 96 << 10
    /// The space for the alerts and their groups.
    var alerts = 0
    /// The maximum number of `Partition`s that the alerts are spread over.
    var partitions = 0

    /// The maximum number of rows of a table that are measured.
    private static let samples = 1000

    /// The size of an empty state.
    package init() {}

    package init(_ view: AlertmanagerView) {
        alerts = Self.ofRecords(count: view.alertCount) { take in
            view.alerts.forEach { slot, alert in
                guard let alert else { return }
                take(slot.rawValue) {
                    var body = ByteBuilder()
                    view.labels.append(alert.labels, to: &body)
                    let offset = body.count
                    body.append(alert.details)
                    // Assume the worst case, in which each alert has a group of its own.
                    return AlertRow(
                        body: AlertBody(bytes: body.array[...], detailsOffset: offset), times: alert.times,
                        groups: [UInt64(slot.rawValue)])
                }
            }
        }
        partitions = min(view.alertCount, view.alerts.count / Partition.slots + 1)
        lasting += Self.size(of: view.silences) { silence in
            var row = RowWriter()
            SilenceRowCodec.write(silence, to: &row)
            return Self.room(ofRow: row.count + 48) + 64
        }
        // A view does not have the encoded rows of groups and log entries, so assume typical sizes. Log
        // entries also have an 8-byte hash for each alert.
        alerts += Self.size(of: view.groups) { _ in 192 }
        if view.logEntryCount > 0 { lasting += view.logEntryCount * 384 + view.alertCount * 8 }
    }

    /// Returns the extra space that later changes of alerts need: for the write-ahead log, which even small
    /// changes fill, for the write buffer (`RecentPages`), and for changes that are not compacted yet.
    func growth(_ options: JournalOptions) -> Int {
        guard partitions > 0 else { return 0 }
        let pages = options.maxLogPages + options.recentPages
        return pages * 4096 + 4 * alerts + 2 * partitions * options.foldBytes
    }

    /// Estimates the size of the alerts by packing evenly spaced runs of consecutive alerts, as the journal
    /// would.
    /// - Parameter alerts: Calls its argument with each slot and a closure that builds the slot's row.
    static func ofRecords(count: Int, _ alerts: (_ take: (UInt32, () -> AlertRow) -> Void) -> Void) -> Int {
        let run = AlertRecord.maxAlerts
        let distance = count / samples + 1
        var (record, packer, packed, groups) = (AlertRecord(), RecordPacker(), RowWriter(), RowWriter())
        var (seen, measured, bytes) = (0, 0, 0)
        func close() {
            if record.isEmpty { return }
            packed.clear()
            record.row.read { packer.pack($0, to: &packed) }
            (measured, bytes) = (measured + record.tally.alerts, bytes + room(ofRow: packed.count + 16))
            record.clear()
        }
        alerts { slot, row in
            defer { seen += 1 }
            guard seen / run % distance == 0 else { return close() }
            AlertEntry.with(row(), slot: slot, scratch: &groups) { record.add($0) }
            if record.isFull { close() }
        }
        close()
        return measured == 0 ? 0 : bytes * seen / measured
    }

    /// Estimates the size of a table from evenly spaced rows.
    private static func size<Row: Sendable>(of table: Chunked<some TableIndex, Row?>, _ measure: (Row) -> Int)
        -> Int
    {
        var count = 0
        table.forEach { _, row in if row != nil { count += 1 } }
        let distance = count / samples + 1
        var (seen, measured, bytes) = (0, 0, 0)
        table.forEach { _, row in
            guard let row else { return }
            if seen % distance == 0 { (measured, bytes) = (measured + 1, bytes + measure(row)) }
            seen += 1
        }
        return measured == 0 ? 0 : bytes * count / measured
    }

    /// The space that a row uses, including its share of unused page space. Only rows longer than a page are
    /// split.
    private static func room(ofRow bytes: Int) -> Int {
        let (page, usable) = (4096, 4088)
        return bytes > usable ? bytes + page / 2 : page / (usable / bytes)
    }
}
