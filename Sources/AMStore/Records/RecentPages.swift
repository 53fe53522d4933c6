import AMText

/// The table `recent`, a write buffer for the latest commits. Each of its rows fills one page of the file and
/// is overwritten in place. So a small commit changes one page, where inserting a row would change up to
/// five.
///
/// When the pages are full, their changes are moved to the main tables, and the pages are filled again from
/// page 0. One such cycle is called a round.
///
/// A page holds: its sequence number, when the node last ran, the length-prefixed fragments, padding, a
/// checksum. A fragment is the part of a record that lies in this page. It holds a flag byte (the record's
/// kind, and whether the record begins or ends here) and length-prefixed data.
struct RecentPages {
    /// What a record holds.
    enum Kind: UInt8 {
        /// Changes of alerts, encoded by `AlertRecord`.
        case alerts = 0
        /// Changes of groups and log entries, encoded by `RowChange`.
        case rows = 4
    }

    struct Record {
        var kind: Kind
        var packed: [UInt8]
        var sorted: AlertRecord.Sorted?
    }

    /// The size of a row in bytes. SQLite keeps a row of up to 4,061 bytes in one page.
    private static let size = 4050
    private static let capacity = 4000
    private static let fragmentHeader = 3
    /// The lower bits of a sequence number count the writes of a round; the upper ones count the rounds.
    private static let writeBits: Int64 = 24
    private static let begins: UInt8 = 1
    private static let ends: UInt8 = 2

    /// The sequence number of the last write.
    private(set) var sequence: Int64 = 0
    /// The index of the page that is being filled, and its content so far.
    private(set) var index = 0
    private var fragments = RowWriter()
    /// The uncompressed size of this round's records, in bytes.
    var unpackedBytes = 0
    /// The number of alerts that this round's records delete. Their space can only be freed once the
    /// deletions have been moved to the main table.
    var drops = 0
    /// One element for each record of this round, in order. An element has the record's partition if the
    /// record can move to the main table unchanged, and is nil otherwise. This array is not stored on disk,
    /// so it is nil for a round that began before a restart.
    private(set) var sorted: [AlertRecord.Sorted?]?

    var isEmpty: Bool { index == 0 && fragments.count == 0 }

    /// The maximum number of pages that a record adds.
    static func pages(forBytes count: Int) -> Int { count / (capacity - fragmentHeader) + 1 }

    /// Writes the records of a commit. One that does not fit into the current page begins on the next.
    mutating func append(
        _ records: [Record], aliveAt: Timestamp?, _ put: Statement
    ) throws(SQLiteFailure) {
        if isEmpty { sorted = [] }
        sorted? += records.map { $0.sorted }
        sequence += 1
        var isChanged = false
        for record in records {
            var rest = record.packed[...]
            while !rest.isEmpty {
                if fragments.count > 0, fragments.count + Self.fragmentHeader + rest.count > Self.capacity {
                    if isChanged { try write(aliveAt, put) }
                    index += 1
                    fragments.clear()
                }
                let piece = rest.prefix(Self.capacity - Self.fragmentHeader)
                rest = rest.dropFirst(piece.count)
                let marks = (piece.startIndex == 0 ? Self.begins : 0) | (rest.isEmpty ? Self.ends : 0)
                fragments.byte(marks | record.kind.rawValue)
                piece.withUnsafeBytes { fragments.piece($0) }
                isChanged = true
            }
        }
        try write(aliveAt, put)
    }

    /// Begins the next round by writing an empty page 0. The other pages need not be cleared, because readers
    /// ignore pages of an earlier round.
    mutating func startAgain(_ put: Statement) throws(SQLiteFailure) {
        let round = sequence >> Self.writeBits + 1
        self = RecentPages()
        sequence = round << Self.writeBits
        try write(nil, put)
    }

    private func write(_ aliveAt: Timestamp?, _ put: Statement) throws(SQLiteFailure) {
        var page = RowWriter(capacity: Self.size + 16)
        page.signed(sequence)
        page.byte(aliveAt == nil ? 0 : 1)
        if let aliveAt { page.moment(aliveAt) }
        page.piece(fragments)
        page.pad(to: Self.size - 4)
        page.seal(RowSum(UInt64(index)))
        put.bind(1, Int64(index))
        try put.run(borrowing: page, at: 2)
    }

    /// Reads the pages in their order.
    struct Reader {
        static let query = "SELECT id, page FROM recent WHERE id >= ?1 ORDER BY id"

        /// The state from which a writer continues, on a new page.
        private(set) var pages = RecentPages()
        /// When the node last ran, according to the table `node` or the pages, whichever was written later.
        private(set) var aliveAt: Timestamp?
        private let nodeSequence: Int64
        private var round: Int64
        private var nextKey: Int64 = 0
        /// The fragments of a record whose end has not come yet.
        private var begun: [UInt8]?

        /// Starts with the values from the `node` row, which identify the round if the first page is lost.
        init(sequence: Int64, aliveAt: Timestamp?) {
            (nodeSequence, round, self.aliveAt) = (sequence, sequence >> writeBits, aliveAt)
        }

        /// Whether the last record is complete.
        var isAtEnd: Bool { begun == nil }

        /// Reads the next page, and calls `each` with every compressed record that ends in it. `each` returns
        /// whether the record could be decoded.
        /// - Returns: False if anything is damaged or missing.
        mutating func take(
            _ bytes: UnsafeRawBufferPointer, key: Int64, _ each: (Kind, UnsafeRawBufferPointer) -> Bool
        ) -> Bool {
            var page = RowReader(sealed: bytes, RowSum(UInt64(bitPattern: key)))
            let sequence = page.signed()
            let moment = page.byte() == 0 ? nil : page.moment()
            var fragments = RowReader(page.piece())
            guard page.hasMore, (0..<1 << 62).contains(sequence), (0..<1 << 20).contains(key) else {
                return false
            }
            if key == 0 || sequence >> writeBits > round { round = sequence >> writeBits }
            guard sequence >> writeBits == round else { return true }
            var isSound = key == nextKey
            if !isSound { begun = nil }
            nextKey = key + 1
            pages.sequence = sequence
            if fragments.hasMore { pages.index = Int(key) + 1 }
            if sequence > nodeSequence, let moment { aliveAt = moment }
            while fragments.hasMore {
                let (marks, piece) = (fragments.byte(), fragments.piece())
                if marks & begins != 0 {
                    isSound = isSound && begun == nil
                    begun = []
                }
                isSound = isSound && begun != nil
                begun?.append(contentsOf: piece)
                guard marks & ends != 0, let record = begun.take() else { continue }
                record.withUnsafeBytes { packed in
                    var row = RowReader(packed)
                    pages.unpackedBytes += Int(UInt32(clamping: row.number()))
                    let kind = Kind(rawValue: marks & ~(begins | ends))
                    if kind.map({ each($0, packed) }) != true { isSound = false }
                }
            }
            return isSound && fragments.isWhole
        }
    }
}
