import AMCore
import AMText

/// Keeps `history.db` within its retention and its size limit.
///
/// Records are stored in blocks. When the file is full, the oldest blocks are evicted. Three categories have
/// a quota: half of the file for alerts, a quarter for failed attempts, and an eighth for shifts. A category
/// above its quota is evicted first, so a burst of alerts or a failing receiver does not displace
/// notifications and silences. Shifts are kept longer, and are never evicted while they are within their
/// quota.
struct HistoryBounds {
    struct Deleted {
        var blocks: Set<Int64> = []
        /// The bytes evicted for lack of space, by share. A share is a category of records with its own
        /// quota.
        var evictedBytes: [HistoryShare: Int] = [:]
    }

    /// The disk space, in bytes, that the history leaves free for the journal.
    static let reserve = 64 << 20

    private let database: Database
    private let options: HistoryOptions
    /// The size of the file without its write-ahead log.
    private(set) var bytes = 0
    /// The current size limit of the file, in bytes. It is lower than configured if the volume is nearly
    /// full.
    private(set) var room: Int
    /// The largest size that the file has had. It may keep this size on a full disk.
    private var largest = HistoryOptions.minBytes
    private(set) var oldestRecords: [HistoryShare: Timestamp] = [:]

    init(_ database: Database, _ options: HistoryOptions) throws(SQLiteFailure) {
        self.database = database
        self.options = options
        room = options.maxBytes
        bytes = try usedBytes()
        try findOldestRecords()
    }

    /// Updates `oldestRecords`. Call this for each block that is written.
    mutating func note(_ share: HistoryShare, from time: Timestamp) {
        oldestRecords[share] = min(oldestRecords[share] ?? time, time)
    }

    mutating func measureRoom() {
        // Never go below the largest size so far. Evicting whole blocks leaves the file slightly below its
        // limit, so a limit based on the current size would shrink with each eviction.
        largest = max(largest, bytes)
        let onVolume = FileCalls.freeBytes(at: database.path).map { max(largest, bytes + $0 - Self.reserve) }
        room = min(options.maxBytes, onVolume ?? .max)
    }

    /// Deletes the blocks that are too old or exceed the size limit. Call this inside a transaction.
    mutating func enforce(at now: Timestamp) throws(SQLiteFailure) -> Deleted {
        var deleted = Deleted()
        let start = HistoryPosition(now - options.retention).milliseconds
        let startOfShifts = HistoryPosition(now - options.retentionOfShifts).milliseconds
        _ = try delete(
            where: "newest < \(start) AND (kind != 'turn' OR newest < \(startOfShifts))",
            noting: &deleted.blocks)
        bytes = try usedBytes()
        if bytes > room { try shrink(&deleted) }
        if !deleted.blocks.isEmpty { try findOldestRecords() }
        return deleted
    }

    private mutating func shrink(_ deleted: inout Deleted) throws(SQLiteFailure) {
        var sizes: [HistoryShare: Int] = [.failures: try sum("SELECT sum(size) FROM lists")]
        for share in HistoryShare.allCases {
            sizes[share, default: 0] += try sum("SELECT sum(size) FROM blocks WHERE \(share.condition)")
        }
        while bytes > room {
            let share = Self.excessive(sizes)
            // Failed attempts share their lists of alerts. `delete` frees only the lists that were last used
            // before the lowest remaining block ID. So evict these blocks in the order of their IDs.
            let order = share == .failures ? "+id" : "newest, last"
            let first = """
                SELECT id FROM blocks INDEXED BY blocks_by_time WHERE \(share?.condition ?? "kind != 'turn'")
                ORDER BY \(order) LIMIT 1
                """
            let freed = try delete(where: "id = (\(first))", noting: &deleted.blocks)
            if freed.isEmpty {
                guard let share else { return }
                sizes[share] = 0
            }
            sizes.merge(freed.mapValues { -$0 }, uniquingKeysWith: +)
            deleted.evictedBytes.merge(freed, uniquingKeysWith: +)
            bytes = try usedBytes()
        }
    }

    /// The share that is furthest above its quota, or nil if none is above it.
    private static func excessive(_ sizes: [HistoryShare: Int]) -> HistoryShare? {
        let parts: [(share: HistoryShare, size: Int)] = [(.failures, 4), (.alerts, 2), (.shifts, 8)].map {
            ($0, $1 * sizes[$0, default: 0])
        }
        return parts.filter { $0.size > max(0, sizes.values.reduce(0, +)) }.max { $0.size < $1.size }?.share
    }

    /// Deletes blocks, and the alert lists that no remaining block refers to. Returns the freed bytes for
    /// each share.
    private func delete(
        where condition: String, noting ids: inout Set<Int64>
    ) throws(SQLiteFailure) -> [HistoryShare: Int] {
        var freed: [HistoryShare: Int] = [:]
        let blocks = try database.prepare("DELETE FROM blocks WHERE \(condition) RETURNING id, kind, size")
        while try blocks.step() {
            ids.insert(blocks.integer(0))
            let share = HistoryBlockKind(rawValue: blocks.text(1))?.share ?? .others
            freed[share, default: 0] += Int(UInt32(clamping: blocks.integer(2)))
        }
        guard freed[.failures] != nil else { return freed }
        let first = try database.integer(
            """
            SELECT coalesce(min(+id), \(Int64.max)) FROM blocks INDEXED BY blocks_by_time
            WHERE \(HistoryShare.failures.condition)
            """)
        let lists = try database.prepare("DELETE FROM lists WHERE block < \(first ?? .max) RETURNING size")
        while try lists.step() { freed[.failures, default: 0] += Int(UInt32(clamping: lists.integer(0))) }
        return freed
    }

    private mutating func findOldestRecords() throws(SQLiteFailure) {
        for share in HistoryShare.allCases {
            let time = try sum("SELECT min(oldest) FROM blocks WHERE \(share.condition) AND size > 0")
            oldestRecords[share] = time > 0 ? HistoryPosition(milliseconds: Int64(time)).time : nil
        }
    }

    /// Runs a query for one number, and clamps it so that damaged data cannot overflow a sum. Returns 0 if
    /// there is no row.
    private func sum(_ sql: String) throws(SQLiteFailure) -> Int {
        Int(min(max(0, try database.integer(sql) ?? 0), 1 << 47))
    }

    private func usedBytes() throws(SQLiteFailure) -> Int {
        try (sum("PRAGMA page_count") - sum("PRAGMA freelist_count")) * sum("PRAGMA page_size")
    }
}

extension HistoryShare {
    /// The SQL condition that selects the blocks of this share.
    fileprivate var condition: String {
        switch self {
        case .alerts: "kind IN ('alert', 'mute')"
        case .failures: "kind = 'failure'"
        case .others: "kind NOT IN ('alert', 'mute', 'failure', 'turn')"
        case .shifts: "kind = 'turn'"
        }
    }
}
