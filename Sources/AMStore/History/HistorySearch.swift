import AMCore

/// Reads one page of a query. Blocks overlap in time, so they are read by their highest position, and a
/// record is taken when no unread block can hold a later one.
struct HistorySearch {
    private let query: HistoryQuery
    private let isOutOfTime: () -> Bool
    private var filter: HistoryFilter
    /// Selected records that are not in the page yet. Shape: ascending.
    private var found: [(position: HistoryPosition, fields: RowReader, block: HistoryBlock)] = []
    private var page = HistoryPage()

    init(_ query: HistoryQuery, isOutOfTime: @escaping () -> Bool) {
        self.query = query
        self.isOutOfTime = isOutOfTime
        filter = HistoryFilter(query)
    }

    mutating func run(in database: Database) throws(SQLiteFailure) -> HistoryPage {
        let kinds = query.possibleKinds.map { "'\($0.rawValue)'" }.joined(separator: ",")
        let blocks = try database.prepare(
            """
            SELECT newest, last, id, kind, data FROM blocks INDEXED BY blocks_by_time
            WHERE newest >= ? AND (oldest, id) < (?, ?) AND kind IN (\(kinds)) ORDER BY newest DESC, last DESC
            """)
        blocks.bind(1, query.start.milliseconds)
        blocks.bind(2, query.end.milliseconds)
        blocks.bind(3, query.end.sequence)
        while try blocks.step() {
            let above = HistoryPosition(milliseconds: blocks.integer(0), sequence: blocks.integer(1) &+ 1)
            guard try take(downTo: above), !endPage(at: above) else { return page }
            guard let kind = HistoryKind(rawValue: blocks.text(3)),
                let block = HistoryBlock(blocks.bytes(4), kind: kind, id: blocks.integer(2))
            else { throw .damagedBlock }
            var selected = found
            filter.select(in: block) { selected.append(($0, $1, block)) }
            found = selected.sorted { $0.position < $1.position }
        }
        _ = try take(downTo: .first)
        return page
    }

    /// Moves records into the page. Returns: false if the page has ended.
    private mutating func take(downTo lowest: HistoryPosition) throws(SQLiteFailure) -> Bool {
        while let (position, fields, block) = found.last, position >= lowest {
            guard let record = block.record(fields, at: position, maxAlerts: query.maxAlerts) else {
                throw .damagedBlock
            }
            page.records.append(record)
            found.removeLast()
            if !found.isEmpty, endPage(at: position) { return false }
        }
        return true
    }

    /// Ends the page if it is full or has taken too long, but only where the next one would begin further on.
    private mutating func endPage(at position: HistoryPosition) -> Bool {
        guard position < query.end, page.records.count >= query.limit || isOutOfTime() else { return false }
        page.next = position
        return true
    }
}
