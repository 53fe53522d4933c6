import AMCore
import AMText
import CSQLite

/// The open file `history.db`. After an error it must be opened again.
final class HistoryFile {
    static let name = "history.db"
    /// The size of the write-ahead log, in pages, at which it is fsynced and checkpointed. It is small,
    /// because the journal's commits wait for the same disk meanwhile.
    private static let logPages = 128

    private let directory: StorageDirectory
    private let database: Database
    private let options: HistoryOptions
    private let node: String
    private let mark: FileMark?
    private let replace: Statement
    /// The statement that stores an alert list, or nil while the file has an older format. The file is
    /// upgraded at the first write and not when it is opened. So an old file can still be read on a full
    /// disk.
    private var putList: Statement?
    /// The blocks that accept new records. At most one of each kind.
    private var open: [HistoryBlockWriter] = []
    private var sequence: Int64
    /// Whether the write-ahead log has pages from before the file was opened. Their checkpoint may have
    /// failed.
    private var hasOldLog: Bool
    private(set) var bounds: HistoryBounds
    /// The IDs of the damaged blocks and alert lists that searches have found.
    private(set) var damaged: Set<Int64> = []

    init(directory: String, node: String, _ options: HistoryOptions) throws(SQLiteFailure) {
        self.directory = StorageDirectory(directory)
        self.options = options
        self.node = node
        hasOldLog = (self.directory.size(of: Self.name + "-wal") ?? 0) > 0
        let (database, version) = try HistorySchema.open(
            directory + "/" + Self.name, layer: options.fileLayer)
        self.database = database
        mark = FileMark(database.path)
        replace = try database.prepare(HistoryBlockRow.replace)
        if version == HistorySchema.version { putList = try database.prepare(HistoryAlertList.put) }
        sequence = try database.integer("SELECT max(last) FROM blocks") ?? 0
        bounds = try HistoryBounds(database, options)
        guard (0..<1 << 62).contains(sequence) else {
            throw SQLiteFailure(code: SQLITE_CORRUPT, text: "the number of the last record is damaged")
        }
    }

    /// Whether the file was neither removed nor replaced.
    var isInPlace: Bool { mark.flatMap { FileMark(database.path)?.isSameFile(as: $0) } == true }

    func page(
        _ query: HistoryQuery, at now: Timestamp, isOutOfTime: @escaping () -> Bool
    ) throws(SQLiteFailure) -> HistoryPage {
        var query = query
        let retention = query.possibleKinds == [.shift] ? options.retentionOfShifts : options.retention
        query.start = max(query.start, HistoryPosition(now - retention))
        var search = HistorySearch(query, in: database, isOutOfTime: isOutOfTime)
        defer { damaged.formUnion(search.damaged) }
        return try search.run()
    }

    // MARK: Writing

    /// Adds records, and deletes those that exceed the retention or the size limit, in one transaction.
    /// - Returns: The bytes that were evicted for lack of space, by category.
    @discardableResult
    func append(_ batches: [EventBatch], at now: Timestamp) throws(SQLiteFailure) -> [HistoryShare: Int] {
        // Checkpoint an old log first, and give up if that fails. Otherwise the log would grow into the space
        // that the journal needs.
        if hasOldLog { try checkpointIfDue() }
        bounds.measureRoom()
        try database.run("BEGIN")
        if putList == nil {
            try database.run(HistorySchema.tables)
            putList = try database.prepare(HistoryAlertList.put)
        }
        var ofPeers: [(event: Event, kind: HistoryBlockKind, time: Timestamp)] = []
        for batch in batches {
            for event in batch.events {
                guard let kind = event.blockKind(at: batch.time) else { continue }
                if let time = event.timeAtPeer {
                    ofPeers.append((event, kind, min(time, batch.time)))
                } else {
                    try append(event, kind, at: batch.time)
                }
            }
        }
        // Sort the peers' events by time: they may span days and arrive in any order, but a block covers only
        // a short period.
        for (event, kind, time) in ofPeers.sorted(by: { $0.time < $1.time }) {
            try append(event, kind, at: time)
        }
        for block in open { try write(block) }
        let deleted = try bounds.enforce(at: now)
        open.removeAll { deleted.blocks.contains($0.lowest.sequence) }
        try database.run("COMMIT")
        return deleted.evictedBytes
    }

    private func append(_ event: Event, _ kind: HistoryBlockKind, at time: Timestamp) throws(SQLiteFailure) {
        sequence += 1
        var position = HistoryPosition(time)
        position.sequence = sequence
        let block = try block(of: kind, at: position)
        if let list = block.append(event, at: position), let putList {
            try list.write(for: block.lowest.sequence, with: putList)
        }
    }

    /// Returns the open block for a record, and starts a new one if necessary.
    private func block(
        of kind: HistoryBlockKind, at position: HistoryPosition
    ) throws(SQLiteFailure) -> HistoryBlockWriter {
        if let index = open.firstIndex(where: { $0.kind == kind }) {
            if open[index].hasRoom(at: position, of: bounds.room) { return open[index] }
            try write(open.remove(at: index))
        }
        let block = HistoryBlockWriter(kind, from: position)
        open.append(block)
        return block
    }

    private func write(_ block: HistoryBlockWriter) throws(SQLiteFailure) {
        guard block.isChanged else { return }
        block.isChanged = false
        try HistoryBlockRow(kind: block.kind.rawValue, lowest: block.lowest, highest: block.highest)
            .write(block.encoded(node: node), with: replace)
        bounds.note(block.kind.share, from: block.lowest.time)
    }

    /// Copies a long write-ahead log into the file, unless a backup is reading both.
    /// - Throws: On failure, leaving the log in place. After reopening, all of its pages are copied again.
    ///   That is necessary because the kernel discards dirty pages after a failed fsync.
    func checkpointIfDue() throws(SQLiteFailure) {
        guard hasOldLog || database.logFrames >= Self.logPages,
            !BackupHold.isInForce(in: directory.path, for: Self.name)
        else { return }
        _ = try database.checkpoint()
        hasOldLog = false
    }

    /// Copies the write-ahead log into the file and empties it. Without this call the log keeps its pages.
    func close() throws(SQLiteFailure) {
        _ = try database.checkpoint()
        database.closeWithEmptyLog()
    }
}

extension Event {
    /// When it happened at another node, or nil if it happened here.
    fileprivate var timeAtPeer: Timestamp? {
        switch self {
        case .notification(let event): if case .peer(let time, _, _, _) = event.origin { time } else { nil }
        case .silence(let event): event.isByPeer ? event.silence.updatedAt : nil
        default: nil
        }
    }
}
