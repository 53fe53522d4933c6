import AMCore
import AMTesting
import AMText
import Testing

@testable import AMStore

/// Bytes that no writer makes are rejected, even if their checksum is right: the row `node` has none, and
/// a checksum of four bytes can match by chance. Each table has valid cases next to the damaged ones.
@Suite(.exclusive) struct RowDamageTests {
    private func sealed(_ bytes: [UInt8], key: Int64) -> [UInt8] {
        var row = RowWriter()
        bytes.withUnsafeBytes { row.raw($0) }
        row.seal(RowSum(UInt64(bitPattern: key)))
        return row.bytes
    }

    private func varint(_ value: UInt64) -> [UInt8] {
        var row = RowWriter()
        row.number(value)
        return row.bytes
    }

    @Test func `a value that is cut short, too large or followed by more bytes is rejected`() {
        typealias Read = (inout RowReader) -> Void
        let byte: Read = { _ = $0.byte() }
        let number: Read = { _ = $0.number() }
        let fixed: Read = { _ = $0.fixed() }
        let count: Read = { _ = ($0.count(ofSize: 2), $0.rest()) }
        let fraction: Read = { _ = $0.nanoseconds() }
        let times: Read = { row in
            var codec = TimesRowCodec()
            _ = codec.read(from: &row)
        }
        let nine = [UInt8](repeating: 0xFF, count: 9)
        let cases: [(read: Read, valid: [UInt8], damaged: [UInt8])] = [
            (byte, [1], []), (byte, [1], [1, 2]), (number, nine + [1], nine + [2]),
            (fixed, Array(nine[..<8]), []), (fixed, Array(nine[..<8]), Array(nine[..<7])),
            (count, [1, 0, 0], [2, 0, 0]),
            (fraction, varint(999 << 1 | 1), varint(2148 << 1 | 1)),
            (fraction, varint(999_999_999 << 1), varint(1 << 33)),
            (times, [0x1C], [0x9C]),
        ]
        for (read, valid, damaged) in cases {
            let results = [valid, damaged].map { bytes in
                bytes.withUnsafeBytes { bytes in
                    var row = RowReader(bytes)
                    read(&row)
                    return row.isWhole
                }
            }
            #expect(results == [true, false], "\(damaged)")
        }
    }

    @Test func `what follows a row in memory is not read`() {
        [UInt8](repeating: 1, count: 20).withUnsafeBytes { all in
            var empty = RowReader(UnsafeRawBufferPointer(rebasing: all[..<0]))
            var short = RowReader(UnsafeRawBufferPointer(rebasing: all[..<7]))
            let values = [UInt64(empty.byte()), short.fixed()]
            #expect(values == [0, 0])
        }
    }

    @Test func `a row with a wrong checksum reads as zeros`() {
        sealed([UInt8](repeating: 1, count: 20), key: 1).withUnsafeBytes { bytes in
            var row = RowReader(sealed: bytes, RowSum(2))
            let values = [UInt64(row.byte()), row.number(), row.fixed(), UInt64(row.piece().count)]
            #expect(values == [0, 0, 0, 0])
        }
    }

    @Test func `a group with an unknown flag is rejected`() {
        let results = ([1, 0x21, 0x81] as [UInt8]).map { flags in
            sealed([flags, 0, 0, 0, 1], key: 1).withUnsafeBytes { GroupRowCodec.read($0, number: 1) != nil }
        }
        #expect(results == [true, false, false])
    }

    @Test func `a repetition stays inside the record that is unpacked`() {
        // The length, one literal byte, the length and distance of a repetition, and no further literal.
        func length(_ total: UInt64, count: UInt64, distance: UInt8, rest: [UInt8] = []) -> Int? {
            let parts: [[UInt8]] = [varint(total), [1, 7], varint(count), [distance, 0], rest]
            return Array(parts.joined()).withUnsafeBytes { packed in
                var row = RowReader(packed)
                return RecordPacker.unpack(&row)?.count
            }
        }
        #expect(length(1025, count: 1024, distance: 1) == 1025)
        #expect(length(1026, count: 1025, distance: 1) == nil)
        #expect(length(7, count: 1024, distance: 1) == nil)
        #expect(length(7, count: 6, distance: 2) == nil)
        #expect(length(7, count: 6, distance: 1, rest: [0]) == nil)
        #expect(length(1, count: 0, distance: 0) == nil)
    }

    @Test func `a change of an unknown table is not taken for a log entry`() {
        var packer = RecordPacker()
        let results = ([1, 2] as [UInt8]).map { table in
            var row = RowWriter()
            [table, 1, 7, 0].withUnsafeBytes { packer.pack($0, to: &row) }
            return row.read { RowChange.read(packed: $0) { _ in } }
        }
        #expect(results == [true, false])
    }

    @Test func `an entry is not applied to the alerts of another partition`() {
        var partition = Partition(0)
        let results = ([1023, 1024] as [UInt32]).map { partition.apply(AlertEntry(kind: .drop, slot: $0)) }
        #expect(results == [true, false])
        // The table `refresh` of formats 1 to 4 has larger partitions.
        let earlier = ([4095, 4096] as [UInt64]).map { slot in
            sealed([0] + varint(slot << 1) + [0x1C], key: 0).withUnsafeBytes {
                RefreshRowCodec.entries($0, id: 0)?.count
            }
        }
        #expect(earlier == [1, nil])
    }

    @Test func `damage in the recent pages is reported, and only whole records are returned`() {
        // A fragment is its marks (1: begins, 2: ends), its length and its bytes.
        typealias Page = (key: Int64, fragments: [UInt8])
        func read(_ pages: [Page], sequence: Int64 = 1) -> (isSound: Bool, records: [[UInt8]]) {
            var reader = RecentPages.Reader(sequence: 0, aliveAt: nil)
            var records: [[UInt8]] = []
            let results = pages.map { key, fragments in
                var page = RowWriter()
                page.signed(sequence)
                page.byte(0)
                page.piece(fragments)
                page.pad(to: 50)
                return sealed(page.bytes, key: key).withUnsafeBytes { bytes in
                    reader.take(bytes, key: key) { _, packed in
                        guard packed.first != 0 else { return false }
                        records.append(Array(packed))
                        return true
                    }
                }
            }
            return (!results.contains(false), records)
        }
        let whole = read([(0, [1, 1, 7]), (1, [2, 1, 8, 3, 1, 9])])
        #expect(whole.isSound && whole.records == [[7, 8], [9]])
        let cases: [(String, [Page])] = [
            ("a missing page", [(0, [1, 1, 7]), (2, [2, 1, 8, 3, 1, 9])]),
            ("no end", [(0, [1, 1, 7, 3, 1, 9])]),
            ("no beginning", [(0, [2, 1, 8, 3, 1, 9])]),
            ("an unknown kind", [(0, [11, 1, 8, 3, 1, 9])]),
            ("a record that cannot be decoded", [(0, [3, 1, 0, 3, 1, 9])]),
            ("a fragment that is cut short", [(0, [3, 1, 9, 1, 5, 7])]),
            ("a key that cannot be followed", [(0, [3, 1, 9]), (.max, [3, 1, 8])]),
        ]
        for (damage, pages) in cases {
            let found = read(pages)
            #expect(!found.isSound && found.records == [[9]], "\(damage)")
        }
        for sequence in [-1, Int64.max] { #expect(!read([(0, [3, 1, 9])], sequence: sequence).isSound) }
    }
}
