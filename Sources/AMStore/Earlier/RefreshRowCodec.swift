import AMCore

/// Reads a record of the table `refresh`, which only versions 1 to 4 of the journal's format have. It holds
/// updated times for the alerts of one partition, which is a range of consecutive alert slots.
///
/// A record is a `Kind` followed by entries. An entry has its slot, as the difference from the previous slot,
/// and the times. In a `folded` record, the entry's age comes between them: the record's sequence number
/// minus the entry's.
enum RefreshRowCodec {
    /// The number of slots of a partition, a power of two.
    static let partitionShift: UInt32 = 12
    static let partitionSlots = 1 << Int(partitionShift)
    /// The lower bits of a record's id, which hold its sequence number; the upper ones hold the partition.
    static let sequenceBits: Int64 = 43
    static let sequenceMask: Int64 = 1 << sequenceBits - 1

    enum Kind: UInt8 {
        /// One batch: each entry has the sequence number of the record.
        case batch = 0
        /// The result of compacting earlier records: the newest times of each alert.
        case folded = 1
    }

    static func partition(of slot: UInt32) -> UInt32 { slot >> partitionShift }

    static func id(partition: UInt32, sequence: Int64) -> Int64 {
        Int64(partition) << sequenceBits | sequence & sequenceMask
    }

    struct Entry: Equatable {
        var slot: UInt32
        var sequence: Int64
        var times: AlertTimes
    }

    /// Reads a whole record; nil if it is damaged.
    static func entries(_ bytes: UnsafeRawBufferPointer, id: Int64) -> [Entry]? {
        var row = RowReader(sealed: bytes, RowSum(UInt64(bitPattern: id)))
        guard let kind = Kind(rawValue: row.byte()), id >= 0 else { return nil }
        let partition = UInt32(truncatingIfNeeded: id >> sequenceBits)
        let sequence = id & sequenceMask
        var times = TimesRowCodec()
        var slot: Int64 = 0
        var entries: [Entry] = []
        entries.reserveCapacity(bytes.count / 8)
        while row.hasMore {
            slot &+= row.signed()
            let age = kind == .folded ? Int64(truncatingIfNeeded: row.number()) : 0
            let new = times.read(from: &row)
            guard let exact = UInt32(exactly: slot), Self.partition(of: exact) == partition else {
                return nil
            }
            entries.append(Entry(slot: exact, sequence: sequence &- age, times: new))
        }
        return row.isWhole ? entries : nil
    }
}
