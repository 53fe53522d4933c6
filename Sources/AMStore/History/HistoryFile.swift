import AMCore
import AMText
import CSQLite
import Glibc

/// The open file `history.db`: one table of blocks. After an error it must be opened anew.
final class HistoryFile {
    static let name = "history.db"
    private static let version: Int64 = 1
    /// The file does not grow into the last part of the disk, which the journal needs. Unit: bytes.
    private static let reserve = 64 << 20
    /// The write-ahead log is synchronized and copied at this size. It is small, because the commits of the
    /// journal wait for the same disk meanwhile. Unit: pages.
    private static let logPages = 128

    /// `id` and `last` are the sequences of a block's first and last record; times are in milliseconds.
    private static let schema = """
        BEGIN;
        CREATE TABLE blocks (
            id INTEGER PRIMARY KEY, last INTEGER NOT NULL, oldest INTEGER NOT NULL, newest INTEGER NOT NULL,
            kind TEXT NOT NULL, size INTEGER NOT NULL, data BLOB NOT NULL);
        CREATE INDEX blocks_by_time ON blocks (newest, last, kind, oldest, size);
        PRAGMA user_version = \(version);
        COMMIT
        """

    private let database: Database
    private let options: HistoryOptions
    private let node: String
    private let mark: FileMark?
    private let replace: Statement
    /// The blocks that take new records. Shape: at most one of each kind.
    private var open: [HistoryBlockWriter] = []
    private var sequence: Int64
    /// The size of the file without its write-ahead log.
    private(set) var bytes = 0
    /// The largest size that it has had; it may keep that on a full disk.
    private var largest = HistoryOptions.leastBytes

    init(folder: String, node: String, _ options: HistoryOptions) throws(SQLiteFailure) {
        self.options = options
        self.node = node
        database = try Database(path: folder + "/" + Self.name)
        try database.run("PRAGMA locking_mode = EXCLUSIVE")
        let version = try database.integer("PRAGMA user_version") ?? 0
        guard version <= Self.version else {
            throw SQLiteFailure(code: SQLITE_ERROR, text: "a newer version wrote it, in format \(version)")
        }
        if version == 0 { try database.run("PRAGMA auto_vacuum = FULL") }
        try database.run(
            """
            PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL; PRAGMA secure_delete = OFF;
            PRAGMA cache_size = -256; PRAGMA temp_store = MEMORY;
            PRAGMA wal_autocheckpoint = \(Self.logPages); PRAGMA journal_size_limit = \(4 << 20)
            """)
        if version == 0 { try database.run(Self.schema) }
        mark = FileMark(database.path)
        replace = try database.prepare("REPLACE INTO blocks VALUES (?, ?, ?, ?, ?, ?, ?)")
        sequence = try database.integer("SELECT max(last) FROM blocks") ?? 0
        guard (0..<1 << 62).contains(sequence) else { throw .damagedBlock }
        bytes = try usedBytes()
    }

    /// Whether the file was neither removed nor replaced.
    var isInPlace: Bool { mark.flatMap { FileMark(database.path)?.isSameFile(as: $0) } == true }

    func page(
        _ query: HistoryQuery, at now: Timestamp, isOutOfTime: @escaping () -> Bool
    ) throws(SQLiteFailure) -> HistoryPage {
        var query = query
        query.start = max(query.start, HistoryPosition(now - options.retention))
        var search = HistorySearch(query, isOutOfTime: isOutOfTime)
        return try search.run(in: database)
    }

    /// Adds records and deletes those beyond the bounds, in one transaction.
    func append(_ batches: [EventBatch], at now: Timestamp) throws(SQLiteFailure) {
        let room = room()
        try database.run("BEGIN")
        var ofPeers: [(event: Event, kind: HistoryKind, time: Timestamp)] = []
        for batch in batches {
            for event in batch.events {
                guard let kind = event.historyKind(at: batch.time) else { continue }
                if let time = event.timeAtPeer {
                    ofPeers.append((event, kind, min(time, batch.time)))
                } else {
                    try append(event, kind, at: batch.time)
                }
            }
        }
        // The state of a peer covers days, in any order.
        for (event, kind, time) in ofPeers.sorted(by: { $0.time < $1.time }) {
            try append(event, kind, at: time)
        }
        for block in open { try write(block) }
        try delete(where: "newest < \(HistoryPosition(now - options.retention).milliseconds)")
        try shrink(to: room)
        try database.run("COMMIT")
    }

    private func append(_ event: Event, _ kind: HistoryKind, at time: Timestamp) throws(SQLiteFailure) {
        sequence += 1
        var position = HistoryPosition(time)
        position.sequence = sequence
        if let index = open.firstIndex(where: { $0.kind == kind }) {
            if open[index].hasRoom(at: position) { return open[index].append(event, at: position) }
            try write(open.remove(at: index))
        }
        let block = HistoryBlockWriter(kind, from: position)
        block.append(event, at: position)
        open.append(block)
    }

    private func write(_ block: HistoryBlockWriter) throws(SQLiteFailure) {
        guard block.isChanged else { return }
        block.isChanged = false
        let data = block.encoded(node: node)
        replace.bind(1, block.lowest.sequence)
        replace.bind(2, block.highest.sequence)
        replace.bind(3, block.lowest.milliseconds)
        replace.bind(4, block.highest.milliseconds)
        replace.bind(5, block.kind.rawValue)
        replace.bind(6, Int64(data.count))
        let code = data.withUnsafeBytes {
            replace.borrow(7, $0)
            return replace.runBorrowing()
        }
        try replace.finish(code)
    }

    // MARK: Bounds

    /// The size that the file may have now.
    private func room() -> Int {
        var disk = statvfs()
        guard statvfs(database.path, &disk) == 0, disk.f_blocks > 0 else { return options.maxBytes }
        let free = Int(min(Double(disk.f_bavail) * Double(disk.f_frsize), 1e18))
        // Deleting whole blocks leaves the file a little smaller than its room, which must not add up.
        largest = max(largest, bytes)
        return min(options.maxBytes, max(largest, bytes + free - Self.reserve))
    }

    /// Deletes the oldest blocks. Those of alerts go first while they take more than half of the room, so
    /// that a burst of alerts does not displace the notifications.
    private func shrink(to room: Int) throws(SQLiteFailure) {
        bytes = try usedBytes()
        guard bytes > room else { return }
        let isAlert = "kind = 'alert'"
        var ofAlerts = try database.integer("SELECT sum(size) FROM blocks WHERE \(isAlert)") ?? 0
        while bytes > room {
            let among = ofAlerts > room / 2 ? isAlert : "1"
            let deleted = try delete(
                where: "id = (SELECT id FROM blocks WHERE \(among) ORDER BY newest, last LIMIT 1)")
            guard deleted > 0 else { return }
            ofAlerts -= deleted
            bytes = try usedBytes()
        }
    }

    /// Returns: the size of the deleted blocks.
    @discardableResult
    private func delete(where condition: String) throws(SQLiteFailure) -> Int64 {
        let deleted = try database.prepare("DELETE FROM blocks WHERE \(condition) RETURNING id, size")
        var size: Int64 = 0
        while try deleted.step() {
            open.removeAll { $0.lowest.sequence == deleted.integer(0) }
            size += Int64(UInt32(clamping: deleted.integer(1)))
        }
        return size
    }

    private func usedBytes() throws(SQLiteFailure) -> Int {
        let all = try database.integer("PRAGMA page_count") ?? 0
        let free = try database.integer("PRAGMA freelist_count") ?? 0
        return Int((all - free) * (try database.integer("PRAGMA page_size") ?? 0))
    }
}

extension SQLiteFailure {
    static let damagedBlock = SQLiteFailure(code: SQLITE_CORRUPT, text: "a block of records is damaged")
}

extension Event {
    /// The kind of its record; nil: the history does not keep it.
    func historyKind(at time: Timestamp) -> HistoryKind? {
        switch self {
        // Senders repeat an end for some time, also after the alert was forgotten.
        case .alertCreated(let alert): alert.times.isResolved(at: time) ? nil : .alert
        case .alertEnded, .alertFiredAgain: .alert
        case .notification: .notification
        case .silence: .silence
        case .configuration: .config
        case .member: .member
        case .alertGrouped, .alertReleased, .alertSilenced, .alertInhibited: nil
        }
    }

    /// When it happened at another member; nil: it happened here.
    fileprivate var timeAtPeer: Timestamp? {
        switch self {
        case .notification(let event): if case .peer(let time, _, _, _) = event.origin { time } else { nil }
        case .silence(let event): event.isByPeer ? event.silence.updatedAt : nil
        default: nil
        }
    }
}
