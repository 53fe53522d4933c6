import AMCore

/// Reads the alerts of an old journal. Versions 1 to 4 of the format store each alert as a row, and later
/// updates of its times as records in the table `refresh`. Both have sequence numbers: the times with the
/// higher number apply, and those of the refresh record if the numbers are equal.
extension JournalScan {
    mutating func readLegacyAlerts(_ each: (Change) -> Void) throws(SQLiteFailure) {
        var newest: NewestTimes?
        var failure: SQLiteFailure?
        try walk(AlertRowCodec.query) { scan, row in
            guard let slot = UInt32(exactly: row.integer(0)) else { return false }
            let partition = RefreshRowCodec.partition(of: slot)
            if newest?.partition != partition {
                do throws(SQLiteFailure) { newest = try scan.newestTimes(partition) } catch {
                    failure = error
                }
            }
            guard var alert = AlertRowCodec.read(row) else { return false }
            if let refresh = newest?[slot], refresh.sequence >= row.integer(1) { alert.times = refresh.times }
            scan.alerts += 1
            each(.alert(slot: AlertSlot(rawValue: slot), alert))
            return true
        }
        if let failure { throw failure }
    }

    /// The newest times in a partition's refresh records; records that cannot be read are left out.
    private mutating func newestTimes(_ partition: UInt32) throws(SQLiteFailure) -> NewestTimes {
        var newest = NewestTimes(partition: partition)
        let end = RefreshRowCodec.id(partition: partition, sequence: RefreshRowCodec.sequenceMask)
        let sql = "SELECT id, entries FROM refresh WHERE id BETWEEN ?1 AND \(end) ORDER BY id"
        try walk(sql, from: RefreshRowCodec.id(partition: partition, sequence: 0)) { _, row in
            newest.take(row.bytes(1), id: row.integer(0))
        }
        return newest
    }
}
