import AMCore
import AMTesting
import AMText
import Testing

@testable import AMStore

/// Encoding and decoding of rows.
@Suite(.exclusive) struct RowTests {
    @Test func `each row is read as it was written`() throws {
        var random = RandomChanges(seed: 31)
        for _ in 0..<400 {
            let (group, silence, entry) = (random.group(), random.silence(), random.logEntry())
            let groups = random.groups()
            var rows = Array(repeating: RowWriter(), count: 5)
            GroupRowCodec.write(group, to: &rows[0])
            SilenceRowCodec.write(silence, to: &rows[1])
            LogEntryRowCodec.writeKey(entry.key, to: &rows[2])
            LogEntryRowCodec.write(entry, to: &rows[3])
            AlertEntry.write(groups: groups, to: &rows[4])
            try #require(
                rows[0].bytes.withUnsafeBytes { GroupRowCodec.read($0, number: group.number) } == group)
            try #require(
                rows[1].bytes.withUnsafeBytes { SilenceRowCodec.read($0, id: silence.id) } == silence)
            try #require(rows[2].bytes.withUnsafeBytes { LogEntryRowCodec.key($0) } == entry.key)
            try #require(rows[3].bytes.withUnsafeBytes { LogEntryRowCodec.read($0, key: entry.key) } == entry)
            try #require(Self.groups(in: rows[4].bytes) == groups)
        }
    }

    /// The flags 64 and 1 together mean an alert of format 6.
    @Test(arguments: [false, true])
    func `the mark of a rule evaluator is stored, but never with a timeout`(shortensTimeout: Bool) {
        var times = AlertTimes(startsAt: .epoch, endsAt: .epoch + .minutes(4), updatedAt: .epoch)
        (times.isFromRuleEvaluator, times.shortensTimeout) = (true, shortensTimeout)
        var (row, writer, reader) = (RowWriter(), TimesRowCodec(), TimesRowCodec())
        writer.write(times, to: &row)
        let found = row.read { bytes in
            var row = RowReader(bytes)
            return reader.read(from: &row)
        }
        #expect(row.bytes[0] & 65 == (shortensTimeout ? 1 : 64))
        #expect(found.isFromRuleEvaluator == !shortensTimeout && !found.hasFormat6Flag)
    }

    @Test func `rare values are read as they were written`() throws {
        var times = AlertTimes(startsAt: .epoch, endsAt: .zero, updatedAt: .epoch, isTimeout: true)
        times.hasFormat6Flag = true
        // The row `node` has no checksum, so damage can give a time any fraction. It is written again.
        times.updatedAt.nanoseconds = -1_000_000
        var rows = Array(repeating: RowWriter(), count: 3)
        var (writer, reader) = (TimesRowCodec(), TimesRowCodec())
        writer.write(times, to: &rows[0])
        let found = rows[0].read { bytes in
            var row = RowReader(bytes)
            return reader.read(from: &row)
        }
        #expect(found == times)

        GapsRowCodec.write([], to: &rows[1])
        #expect(rows[1].read { GapsRowCodec.read($0) } == [])

        // Swift considers these equal, but they match different labels.
        let values = ["\u{E9}", "e\u{301}"]
        let silence = Silence(
            id: "s", matcherSets: [values.map { SilenceMatcher(name: "a", op: .regexp, value: $0) }],
            startsAt: .epoch, endsAt: .epoch, updatedAt: .epoch, createdBy: "", comment: "", expiresAt: .epoch
        )
        SilenceRowCodec.write(silence, to: &rows[2])
        let read = try #require(rows[2].read { SilenceRowCodec.read($0, id: "s") })
        #expect(read.matcherSets.joined().map { Array($0.value.utf8) } == values.map { Array($0.utf8) })
    }

    private static func groups(in bytes: [UInt8]) -> [UInt64]? {
        bytes.withUnsafeBytes { bytes in
            var row = RowReader(bytes)
            return AlertEntry.groups(in: &row)
        }
    }

    @Test func `times of many alerts are read as they were written, and usually take few bytes`() {
        var random = RandomChanges(seed: 32)
        let written = (8192..<8292 as Range<UInt32>).shuffled(using: &random.generator).map {
            Change.Refresh(slot: AlertSlot(rawValue: $0), times: random.times())
        }
        var record = AlertRecord()
        for one in written { record.add(AlertEntry(kind: .times, slot: one.slot.rawValue, times: one.times)) }
        var found: [Change.Refresh] = []
        let tally = record.row.read { bytes in
            AlertRecord.read(bytes) { entry in
                found.append(Change.Refresh(slot: AlertSlot(rawValue: entry.slot), times: entry.times))
                return true
            }
        }
        #expect(tally?.changes == 100)
        #expect(found == written)
        var usual = AlertRecord()
        for slot in 0..<100 as Range<UInt32> {
            let now = Timestamp(seconds: 1_795_262_468, nanoseconds: 123_456_789)
            let end = Timestamp(seconds: 1_795_262_768, nanoseconds: 123_456_789)
            let start = Timestamp(seconds: 1_795_000_000 + Int64(slot), nanoseconds: 5_000_000)
            let times = AlertTimes(startsAt: start, endsAt: end, updatedAt: now)
            usual.add(AlertEntry(kind: .times, slot: slot, times: times))
        }
        #expect(usual.row.count < 700)
    }

    @Test func `any bytes are unpacked as they were packed, and no part of them is`() {
        var random = RandomChanges(seed: 34)
        var packer = RecordPacker()
        func unpacked(_ packed: ArraySlice<UInt8>) -> [UInt8]? {
            packed.withUnsafeBytes { packed in
                var reader = RowReader(packed)
                return RecordPacker.unpack(&reader)
            }
        }
        for round in 0..<150 {
            var bytes: [UInt8] = []
            for _ in 0..<round % 12 {
                switch random.number(0...2) {
                case 0: bytes += (0..<random.number(0...300)).map { _ in UInt8(random.number(0...255)) }
                case 1: bytes += repeatElement(UInt8(random.number(0...1)), count: random.number(0...2500))
                default: bytes += bytes.suffix(random.number(0...900)).prefix(random.number(0...40))
                }
            }
            var row = RowWriter()
            bytes.withUnsafeBytes { packer.pack($0, to: &row) }
            #expect(unpacked(row.bytes[...]) == bytes)
            #expect(unpacked(row.bytes.prefix(random.number(0...row.count - 2))) == nil)
        }
    }

    @Test func `truncated and damaged rows never trap`() {
        var random = RandomChanges(seed: 33)
        var accepted = 0
        for _ in 0..<80 {
            var group = random.group()
            group.route = "r"
            var rows = Array(repeating: RowWriter(), count: 3)
            GroupRowCodec.write(group, to: &rows[0])
            LogEntryRowCodec.write(random.logEntry(), to: &rows[1])
            rows[2] = RowWriter()
            let body = AlertBody(
                labels: ["a": "b", "c": "d"], annotations: ["x": ""], generatorURL: "u")
            for byte in body.bytes { rows[2].byte(byte) }
            for row in rows where row.bytes.count < 800 {
                for cut in 0..<min(row.bytes.count, 300) {
                    row.bytes.withUnsafeBytes { all in
                        let part = UnsafeRawBufferPointer(rebasing: all[..<cut])
                        if GroupRowCodec.read(part, number: 1) == group { accepted += 1 }
                        if AlertEntry.detailsOffset(ofBody: part) == body.detailsOffset { accepted += 1 }
                    }
                    var noise = Array(row.bytes.dropLast(4))
                    if cut < noise.count { noise[cut] = UInt8.random(in: 0...255, using: &random.generator) }
                    Self.readAll(noise)
                }
            }
        }
        #expect(accepted == 0)
    }

    /// Reads bytes as each kind of row. They get the checksum that the kind needs, so that not only the
    /// checksum rejects them.
    private static func readAll(_ bytes: [UInt8]) {
        func sealed(_ key: RowSum, _ body: (UnsafeRawBufferPointer) -> Void) {
            var row = RowWriter()
            for byte in bytes { row.byte(byte) }
            row.seal(key)
            row.bytes.withUnsafeBytes(body)
        }
        let logKey = LogKey(groupKey: "g", receiver: "r", integration: "i", index: 0)
        var name = RowWriter()
        LogEntryRowCodec.writeKey(logKey, to: &name)
        var ofLogKey = RowSum(0)
        name.bytes.withUnsafeBytes { ofLogKey.add($0) }
        var ofSilence = RowSum(0)
        ofSilence.add(UnsafeRawBufferPointer(start: nil, count: 0))
        sealed(RowSum(1)) { _ = GroupRowCodec.read($0, number: 1) }
        sealed(ofSilence) { _ = SilenceRowCodec.read($0, id: "") }
        sealed(ofLogKey) { _ = LogEntryRowCodec.read($0, key: logKey) }
        sealed(RowSum(0)) { _ = RefreshRowCodec.entries($0, id: 0) }
        var (partition, pages) = (Partition(0), RecentPages.Reader(sequence: 0, aliveAt: nil))
        sealed(RowSum(0)) { _ = partition.take($0, key: 0) }
        sealed(RowSum(0)) {
            _ = pages.take($0, key: 0) { _, packed in RowChange.read(packed: packed) { _ in } }
        }
        bytes.withUnsafeBytes { _ = AlertRecord.read($0) { partition.apply($0) } }
        _ = groups(in: bytes)
        bytes.withUnsafeBytes { _ = LogEntryRowCodec.key($0) }
        bytes.withUnsafeBytes { _ = AlertEntry.detailsOffset(ofBody: $0) }
    }

    @Test func `invalid bodies are rejected`() {
        func body(_ labels: [(String, String)], _ annotations: [(String, String)] = []) -> Bool {
            var row = RowWriter()
            var cut = 0
            for list in [labels, annotations] {
                row.number(UInt64(list.count))
                for (name, value) in list {
                    row.text(name)
                    row.text(value)
                }
                if cut == 0 { cut = row.bytes.count }
            }
            row.text("url")
            return row.bytes.withUnsafeBytes { AlertEntry.detailsOffset(ofBody: $0) == cut }
        }
        let results = [
            body([]), body([("a", "b"), ("b", "c")]), body([("b", "c"), ("a", "b")]),
            body([("a", "b"), ("a", "c")]),
            body([("a", "")]), body([], [("a", "")]), body([], [("b", ""), ("a", "")]),
            body([], [("", "a")]),
        ]
        #expect(results == [true, true, false, false, false, true, false, true])
    }
}
