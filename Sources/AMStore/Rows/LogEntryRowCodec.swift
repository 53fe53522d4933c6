import AMCore
import AMText

/// Encodes an entry of the notification log as a row, and its key as the key of the row.
/// The row holds, in this order:
/// - the times, and the hashes of the firing and the resolved alerts (eight bytes each);
/// - the values that the integration stored;
/// - optionally, protobuf fields that this version does not know, and then `LogEntry.stillOpen`;
/// - a checksum.
enum LogEntryRowCodec {
    static func writeKey(_ key: LogKey, to row: inout RowWriter) {
        row.text(key.groupKey)
        row.text(key.receiver)
        row.text(key.integration)
        row.signed(Int64(key.index))
    }

    static func write(_ entry: LogEntry, to row: inout RowWriter) {
        row.moment(entry.timestamp)
        row.moment(entry.expiresAt)
        row.hashes(entry.firing)
        row.hashes(entry.resolved)
        row.number(UInt64(entry.receiverValues.count))
        for pair in entry.receiverValues {
            row.text(pair.key)
            switch pair.value {
            case .text(let text):
                row.byte(1)
                row.text(text)
            case .int(let int):
                row.byte(2)
                row.signed(int)
            case .double(let double):
                row.byte(3)
                row.fixed(double.bitPattern)
            }
        }
        row.unknownFields(entry.unknownFields, isLast: entry.stillOpen.isEmpty)
        if !entry.stillOpen.isEmpty { row.hashes(entry.stillOpen) }
        row.seal(sum(entry.key))
    }

    /// Returns the checksum of the key. The key is stored in a separate column, so this seeds the row's
    /// checksum in order to protect both.
    private static func sum(_ key: LogKey) -> RowSum {
        var row = RowWriter(capacity: key.groupKey.utf8.count + 64)
        writeKey(key, to: &row)
        var sum = RowSum(0)
        row.read { sum.add($0) }
        return sum
    }

    /// The key, or nil if the bytes are damaged.
    static func key(_ bytes: UnsafeRawBufferPointer) -> LogKey? {
        var row = RowReader(bytes)
        let groupKey = row.text()
        let receiver = row.text()
        let integration = row.text()
        let key = LogKey(
            groupKey: groupKey, receiver: receiver, integration: integration, index: Int(row.signed()))
        return row.isWhole ? key : nil
    }

    /// The entry, or nil if the bytes are damaged.
    static func read(_ bytes: UnsafeRawBufferPointer, key: LogKey) -> LogEntry? {
        var row = RowReader(sealed: bytes, sum(key))
        let timestamp = row.moment()
        let expiresAt = row.moment()
        let firing = row.hashes()
        let resolved = row.hashes()
        var pairs: [LogEntry.ReceiverPair] = []
        for _ in 0..<row.count(ofSize: 2) {
            let name = row.text()
            switch row.byte() {
            case 1: pairs.append(.init(key: name, value: .text(row.text())))
            case 2: pairs.append(.init(key: name, value: .int(row.signed())))
            case 3: pairs.append(.init(key: name, value: .double(Double(bitPattern: row.fixed()))))
            default: return nil
            }
        }
        var entry = LogEntry(
            key: key, timestamp: timestamp, firing: firing, resolved: resolved, receiverValues: pairs,
            expiresAt: expiresAt)
        entry.unknownFields = row.unknownFields()
        if row.hasMore { entry.stillOpen = row.hashes() }
        return row.isWhole ? entry : nil
    }
}
