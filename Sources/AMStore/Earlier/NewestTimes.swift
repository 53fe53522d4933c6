import AMCore

/// Collects the newest times of each alert in one partition (a range of alert slots) from the `refresh` table
/// of an old journal.
struct NewestTimes {
    let partition: UInt32
    private var entries: [RefreshRowCodec.Entry?]

    init(partition: UInt32) {
        self.partition = partition
        entries = Array(repeating: nil, count: RefreshRowCodec.partitionSlots)
    }

    /// The newest entry for an alert slot of this partition, or nil if no record has one.
    subscript(_ slot: UInt32) -> RefreshRowCodec.Entry? {
        entries[Int(slot) & (RefreshRowCodec.partitionSlots - 1)]
    }

    /// Adds one record. Records come in the order of their sequence numbers. A later record replaces earlier
    /// ones, and within a record the later entry counts.
    /// - Returns: False if the record is damaged.
    mutating func take(_ bytes: UnsafeRawBufferPointer, id: Int64) -> Bool {
        guard let newEntries = RefreshRowCodec.entries(bytes, id: id) else { return false }
        for entry in newEntries {
            let index = Int(entry.slot) & (RefreshRowCodec.partitionSlots - 1)
            if let known = entries[index], known.sequence > entry.sequence { continue }
            entries[index] = entry
        }
        return true
    }
}
