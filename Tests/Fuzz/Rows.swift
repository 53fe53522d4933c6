import AMCore
import AMText

@testable import AMStore

/// Rows of the journal with a valid checksum, so that the decoders behind it are tested, too.
enum Rows {
    static func read(_ input: [UInt8]) {
        guard let kind = input.first else { return }
        let rest = Array(input.dropFirst())
        switch kind % 8 {
        case 0:
            let group = sealed(rest, RowSum(7)) { GroupRowCodec.read($0, number: 7) }
            guard let group else { return }
            var row = RowWriter()
            GroupRowCodec.write(group, to: &row)
            let again = row.bytes.withUnsafeBytes { GroupRowCodec.read($0, number: 7) }
            must(again == group, "an encoded group is decoded")
        case 1:
            var sum = RowSum(0)
            Array("id".utf8).withUnsafeBytes { sum.add($0) }
            let silence = sealed(rest, sum) { SilenceRowCodec.read($0, id: "id") }
            guard let silence else { return }
            var row = RowWriter()
            SilenceRowCodec.write(silence, to: &row)
            let again = row.bytes.withUnsafeBytes { SilenceRowCodec.read($0, id: "id") }
            must(again == silence, "an encoded silence is decoded")
        case 2:
            let key = LogKey(groupKey: "{}:{}", receiver: "r", integration: "webhook", index: 0)
            var name = RowWriter()
            LogEntryRowCodec.writeKey(key, to: &name)
            var sum = RowSum(0)
            name.bytes.withUnsafeBytes { sum.add($0) }
            let entry = sealed(rest, sum) { LogEntryRowCodec.read($0, key: key) }
            guard let entry else { return }
            var row = RowWriter()
            LogEntryRowCodec.write(entry, to: &row)
            must(
                row.bytes.withUnsafeBytes { LogEntryRowCodec.read($0, key: key) } != nil,
                "an encoded log entry is decoded")
        case 3:
            _ = sealed(rest, RowSum(0)) { RefreshRowCodec.entries($0, id: 0) }
            _ = rest.withUnsafeBytes { LogEntryRowCodec.key($0) }
        case 4: records(rest)
        case 5:
            // Any bytes are unpacked as they were packed, and so reach the entries.
            var (packer, row) = (RecordPacker(), RowWriter())
            rest.withUnsafeBytes { packer.pack($0, to: &row) }
            row.read { packed in
                var reader = RowReader(packed)
                must(RecordPacker.unpack(&reader) == rest, "a packed record is unpacked")
            }
            records(row.bytes)
        case 6:
            var reader = RecentPages.Reader(sequence: 0, aliveAt: nil)
            _ = sealed(rest, RowSum(0)) { page in
                reader.take(page, key: 0) { _, packed in RowChange.read(packed: packed) { _ in } }
            }
        default:
            let (old, new) = (Array(rest.prefix(rest.count / 2)), Array(rest.dropFirst(rest.count / 2)))
            let patch = old.withUnsafeBytes { old in new.withUnsafeBytes { DetailsPatch(from: old, to: $0) } }
            let body = AlertBody(bytes: old[...], detailsOffset: 0)
            must(patch.applied(to: body)?.bytes == new[...], "a patch gives the details that it was made for")
            _ = new.withUnsafeBytes { DetailsPatch.apply($0, to: body) }
        }
    }

    /// Reads a packed record, as the server does at startup.
    private static func records(_ packed: [UInt8]) {
        _ = packed.withUnsafeBytes { RowChange.read(packed: $0) { _ in } }
        var partition = Partition(0)
        _ = sealed(packed, RowSum(0)) { partition.take($0, key: 0) }
        _ = partition.forEach { _, row in
            row.body.bytes.withUnsafeBytes { body in
                var cursor = BodyCursor(body)
                must(
                    LabelSet(&cursor) != nil && LabelSet(&cursor) != nil,
                    "a stored alert has labels and annotations")
            }
        }
    }

    private static func sealed<Row>(
        _ bytes: [UInt8], _ key: RowSum, _ read: (UnsafeRawBufferPointer) -> Row?
    ) -> Row? {
        var row = RowWriter()
        for byte in bytes { row.byte(byte) }
        row.seal(key)
        return row.bytes.withUnsafeBytes { read($0) }
    }
}
