import AMCore
import AMText

/// Reads one page of a query's results, newest first. Damaged data is skipped, and the page reports the gap.
///
/// Records are stored in blocks, whose time ranges overlap. The block with the newest record is read first. A
/// matching record joins the page only when no unread block can contain a newer one.
struct HistorySearch {
    private struct Candidate {
        var position: HistoryPosition
        var fields: RowReader
        var block: HistoryBlock
    }

    private enum ListVerdict { case selected, rejected, damaged }

    private let query: HistoryQuery
    private let database: Database
    private let isOutOfTime: () -> Bool
    private var filter: HistoryFilter
    /// Selected records that are not in the page yet. In ascending order.
    private var found: [Candidate] = []
    private var page = HistoryPage()
    /// The IDs of the damaged blocks and alert lists that this search has found.
    private(set) var damaged: Set<Int64> = []

    /// The statement that reads an alert list. It is prepared on first use, because version 1 of the file
    /// format has no such table.
    private var listByID: Statement?
    private var listVerdicts: [Int64: ListVerdict] = [:]
    private var listAlerts: [Int64: [HistoryRecord.Alert]] = [:]

    init(_ query: HistoryQuery, in database: Database, isOutOfTime: @escaping () -> Bool) {
        self.query = query
        self.database = database
        self.isOutOfTime = isOutOfTime
        filter = HistoryFilter(query)
    }

    mutating func run() throws(SQLiteFailure) -> HistoryPage {
        // Exclude the unwanted kinds instead of listing the wanted ones. A repair marks lost records of any
        // kind with a block of the kind "unknown", which must be read too.
        let others = HistoryBlockKind.allCases.filter { !$0.isWanted(by: query) }.map { "'\($0.rawValue)'" }
        let blocks = try database.prepare(
            """
            SELECT newest, last, id, kind, data, oldest FROM blocks INDEXED BY blocks_by_time
            WHERE newest >= ? AND (oldest, id) < (?, ?) AND kind NOT IN (\(others.joined(separator: ",")))
            ORDER BY newest DESC, last DESC
            """)
        blocks.bind(1, query.start.milliseconds)
        blocks.bind(2, query.end.milliseconds)
        blocks.bind(3, query.end.sequence)
        while try blocks.step() {
            let above = HistoryPosition(milliseconds: blocks.integer(0), sequence: blocks.integer(1) &+ 1)
            guard try take(downTo: above), !endPage(at: above) else { return page }
            let (id, data) = (blocks.integer(2), blocks.bytes(4))
            if let kind = HistoryBlockKind(rawValue: blocks.text(3)),
                let block = HistoryBlock(data, kind: kind, id: id)
            {
                try select(in: block)
            } else {
                // A repair leaves an empty block in place of a lost one. That damage was already reported.
                if !data.isEmpty { damaged.insert(id) }
                extendMissing(from: blocks.integer(5), to: blocks.integer(0))
            }
        }
        _ = try take(downTo: .first)
        return page
    }

    private mutating func select(in block: HistoryBlock) throws(SQLiteFailure) {
        var candidates: [Candidate] = []
        filter.select(in: block) { candidates.append(Candidate(position: $0, fields: $1, block: block)) }
        if candidates.isEmpty { return }
        for candidate in candidates where try isSelectedByList(candidate) { found.append(candidate) }
        found.sort { $0.position < $1.position }
    }

    /// Moves the selected records at or after `lowest` into the page, newest first.
    /// - Returns: False if the page is full or the time is up.
    private mutating func take(downTo lowest: HistoryPosition) throws(SQLiteFailure) -> Bool {
        while let next = found.last, next.position >= lowest {
            if let record = try record(next) { page.records.append(record) }
            found.removeLast()
            if !found.isEmpty, endPage(at: next.position) { return false }
        }
        return true
    }

    private mutating func record(_ candidate: Candidate) throws(SQLiteFailure) -> HistoryRecord? {
        let (position, block) = (candidate.position, candidate.block)
        guard var record = block.record(candidate.fields, at: position, maxAlerts: query.maxAlerts) else {
            damaged.insert(block.id)
            extendMissing(from: position.milliseconds, to: position.milliseconds)
            return nil
        }
        guard query.maxAlerts > 0, let id = block.listID(candidate.fields),
            case .notification(var notification) = record.content
        else { return record }
        if listAlerts[id] == nil, let list = try list(id) {
            var fields = list.listedAlerts
            listAlerts[id] = list.alerts(&fields, limit: query.maxAlerts)
        }
        if listAlerts[id] == nil { extendMissing(from: position.milliseconds, to: position.milliseconds) }
        notification.alerts = listAlerts[id] ?? []
        record.content = .notification(notification)
        return record
    }

    private mutating func isSelectedByList(_ candidate: Candidate) throws(SQLiteFailure) -> Bool {
        guard filter.asksAboutAlerts, let id = candidate.block.listID(candidate.fields) else { return true }
        if listVerdicts[id] == nil {
            let verdict: ListVerdict =
                if let list = try list(id) { filter.selects(list: list) ? .selected : .rejected } else {
                    .damaged
                }
            listVerdicts[id] = verdict
        }
        let time = candidate.position.milliseconds
        if listVerdicts[id] == .damaged { extendMissing(from: time, to: time) }
        return listVerdicts[id] == .selected
    }

    /// Reads an alert list, or returns nil if it is damaged or missing.
    private mutating func list(_ id: Int64) throws(SQLiteFailure) -> HistoryBlock? {
        let row = if let listByID { listByID } else { try database.prepare(HistorySchema.listByID) }
        listByID = row
        defer { row.reset() }
        row.bind(1, id)
        guard try row.step() else { return nil }
        let list = HistoryBlock(row.bytes(0), kind: .notification, id: id)
        if list == nil { damaged.insert(id) }
        return list
    }

    /// Marks a range of milliseconds as missing. The bounds are clamped, because they may come from damaged
    /// data.
    private mutating func extendMissing(from oldest: Int64, to newest: Int64) {
        let lastYear: Int64 = 253_402_300_799_999
        let end = max(0, min(newest, query.end.milliseconds, lastYear))
        let start = min(end, max(0, oldest, query.start.milliseconds))
        page.extendMissing(
            HistoryPosition(milliseconds: start).time...HistoryPosition(milliseconds: end).time)
    }

    /// Ends the page if it is full or the time is up. The next page continues at `position`. So the page does
    /// not end while that is still the query's own bound, because the next page would repeat this one.
    private mutating func endPage(at position: HistoryPosition) -> Bool {
        guard position < query.end, page.records.count >= query.limit || isOutOfTime() else { return false }
        page.next = position
        return true
    }
}
