import AMCore
import AMText

/// Encodes a group as a row; its number is the key.
/// The row holds, in this order:
/// - flags, the route, the labels, and the time of the next flush;
/// - if a flush is running, a time and a list, both unused;
/// - the integrations whose notification of firing alerts failed or is queued (`GroupRow.missed`), if any;
/// - the on-call state (`GroupWatch`), if the group has one;
/// - a checksum.
enum GroupRowCodec {
    private static let flushed: UInt8 = 1
    private static let flushing: UInt8 = 2
    /// Set instead of `hasMissed` in rows from before version 4 of the journal's format. They list the
    /// integrations without their receivers.
    private static let hasMissedByKind: UInt8 = 4
    private static let watched: UInt8 = 8
    private static let hasMissed: UInt8 = 16

    static func write(_ group: GroupRow, to row: inout RowWriter) {
        row.byte(
            (group.wasFlushed ? flushed : 0) | (group.isFlushing ? flushing : 0)
                | (group.missed.isEmpty ? 0 : hasMissed) | (group.watch == nil ? 0 : watched))
        row.text(group.route)
        row.labels(group.labels)
        row.moment(group.dueAt)
        if group.isFlushing {
            row.moment(group.dueAt)
            row.number(0)
        }
        if !group.missed.isEmpty {
            row.number(UInt64(group.missed.count))
            for missed in group.missed { write(missed, to: &row) }
        }
        if let watch = group.watch { write(watch, to: &row) }
        row.seal(RowSum(group.number))
    }

    /// The group, or nil if the bytes are damaged.
    static func read(_ bytes: UnsafeRawBufferPointer, number: UInt64) -> GroupRow? {
        var row = RowReader(sealed: bytes, RowSum(number))
        let flags = row.byte()
        if flags & ~(flushed | flushing | hasMissedByKind | watched | hasMissed) != 0 { row.reject() }
        let route = row.text()
        let labels = row.labels()
        var group = GroupRow(
            number: number, route: route, labels: labels, dueAt: row.moment(),
            wasFlushed: flags & flushed != 0)
        if flags & flushing != 0 {
            group.isFlushing = true
            _ = row.moment()
            for _ in 0..<row.count(ofSize: 1) { _ = row.signed() }
        }
        if flags & hasMissed != 0 {
            for _ in 0..<row.count(ofSize: 3) { group.missed.append(integration(&row)) }
        } else if flags & hasMissedByKind != 0 {
            for _ in 0..<row.count(ofSize: 2) {
                group.missed.append(IntegrationID(receiver: "", kind: row.text(), index: Int(row.signed())))
            }
        }
        if flags & watched != 0 { group.watch = watch(&row) }
        return row.isWhole ? group : nil
    }

    private static func write(_ integration: IntegrationID, to row: inout RowWriter) {
        row.text(integration.receiver)
        row.text(integration.kind)
        row.signed(Int64(integration.index))
    }

    private static func integration(_ row: inout RowReader) -> IntegrationID {
        IntegrationID(receiver: row.text(), kind: row.text(), index: Int(row.signed()))
    }

    private static func write(_ watch: GroupWatch, to row: inout RowWriter) {
        let since = watch.escalation.unacknowledgedSince
        for flag in [watch.wasInMuteTime, watch.escalation.hasPaged, since != nil] { row.byte(flag ? 1 : 0) }
        if let since { row.moment(since) }
        row.number(UInt64(watch.escalation.failures.count))
        for failure in watch.escalation.failures {
            write(failure.integration, to: &row)
            row.moment(failure.since)
        }
        for moment in [watch.reviewedAt, watch.handledUpTo, watch.unmutedAt] { row.moment(moment) }
        row.hashes(watch.inhibitedAlerts)
        row.hashes(watch.keptAlerts)
        row.moment(watch.escalation.interruptedAt)
    }

    private static func watch(_ row: inout RowReader) -> GroupWatch {
        var watch = GroupWatch()
        watch.wasInMuteTime = row.byte() != 0
        watch.escalation.hasPaged = row.byte() != 0
        if row.byte() != 0 { watch.escalation.unacknowledgedSince = row.moment() }
        for _ in 0..<row.count(ofSize: 5) {
            watch.escalation.failures.append(
                Escalation.Failure(integration: integration(&row), since: row.moment()))
        }
        (watch.reviewedAt, watch.handledUpTo, watch.unmutedAt) = (row.moment(), row.moment(), row.moment())
        (watch.inhibitedAlerts, watch.keptAlerts) = (row.hashes(), row.hashes())
        watch.escalation.interruptedAt = row.moment()
        return watch
    }
}
