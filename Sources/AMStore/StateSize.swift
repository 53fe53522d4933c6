package import AMCore
import AMText

/// An estimate of the room that a state takes in a new journal. Unit: bytes.
package struct StateSize: Sendable {
    /// Silences and the notification log, which nobody sends again, with the empty tables.
    var lasting = 96 << 10
    /// Alerts and their groups.
    var alerts = 0

    /// The most rows of a table that are measured.
    private static let samples = 1000

    /// The size of an empty state.
    package init() {}

    package init(_ view: AlertmanagerView) {
        alerts = Self.size(of: view.alerts) { alert in
            var labels = ByteBuilder()
            view.labels.append(alert.labels, to: &labels)
            return Self.room(ofRow: labels.count + alert.details.count + 56)
        }
        lasting += Self.size(of: view.silences) { silence in
            var row = RowWriter()
            SilenceRowCodec.write(silence, to: &row)
            return Self.room(ofRow: row.count + 48) + 64
        }
        // A view has neither the rows of groups nor the log, whose entries list the hashes of alerts.
        alerts += Self.size(of: view.groups) { _ in 192 }
        if view.logEntryCount > 0 { lasting += view.logEntryCount * 384 + view.alertCount * 8 }
    }

    /// The size of a table, from rows at even distances.
    private static func size<Row: Sendable>(of table: Chunked<Row?>, _ measure: (Row) -> Int) -> Int {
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

    /// The share of pages that a row takes: only rows longer than a page are split.
    private static func room(ofRow bytes: Int) -> Int {
        let (page, usable) = (4096, 4088)
        return bytes > usable ? bytes + page / 2 : page / (usable / bytes)
    }
}
