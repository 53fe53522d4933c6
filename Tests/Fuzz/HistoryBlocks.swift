import AMCore

@testable import AMStore

/// Blocks of the history with a valid checksum, filtered and decoded; and the input as a cursor.
enum HistoryBlocks {
    static func read(_ input: [UInt8]) {
        if let cursor = HistoryPosition(String(decoding: input, as: UTF8.self)) {
            must(HistoryPosition(cursor.description) == cursor, "a written cursor is read")
        }
        guard let first = input.first else { return }
        var packed = RowWriter()
        for byte in HistoryBlockWriter.packedMark + input { packed.byte(byte) }
        packed.seal(RowSum(1))
        packed.read { HistoryBlock($0, kind: .alert, id: 1) }?.forEachRecord { _, _ in }
        var row = RowWriter()
        row.text("node")
        row.piece(Array(input.dropFirst().prefix(Int(first))))
        row.piece(Array(input.dropFirst(1 + Int(first))))
        row.seal(RowSum(1))
        var query = HistoryQuery()
        query.matchers = [try? Matcher(name: "a", op: .notEqual, value: "b")].compactMap(\.self)
        var filter = HistoryFilter(query)
        for kind in HistoryBlockKind.allCases {
            let block = row.bytes.withUnsafeBytes { HistoryBlock($0, kind: kind, id: 1) }
            guard let block else { return must(false, "a sealed block is opened") }
            filter.select(in: block) { position, fields in
                _ = block.record(fields, at: position, maxAlerts: 2)
                _ = block.listID(fields)
            }
            var alerts = block.listedAlerts
            _ = (filter.selects(list: block), block.alerts(&alerts, limit: 2))
        }
    }
}
