import AMCore

/// Reads a row of the table `alert`, which only versions 1 to 4 of the journal's format have.
///
/// The columns are the alert's slot, a sequence number, the offset of the annotations in the body, the times,
/// the group numbers (with a checksum of their own), a checksum of the other columns, and the body.
enum AlertRowCodec {
    static let query = """
        SELECT slot, sequence, cut, times, groups, sum, body FROM alert WHERE slot >= ?1 ORDER BY slot
        """

    /// Returns nil if the row is damaged.
    static func read(_ row: Statement) -> AlertRow? {
        let (rawTimes, body) = (row.bytes(3), row.bytes(6))
        var sum = RowSum(UInt64(bitPattern: row.integer(0)))
        sum.add(UInt64(bitPattern: row.integer(1)))
        sum.add(UInt64(bitPattern: row.integer(2)))
        sum.add(rawTimes)
        sum.add(body)
        var (reader, code) = (RowReader(rawTimes), TimesRowCodec())
        let times = code.read(from: &reader)
        var numbers = RowReader(sealed: row.bytes(4), RowSum(0))
        guard row.integer(5) == Int64(sum.value), reader.isWhole,
            let offset = AlertEntry.detailsOffset(ofBody: body), offset == row.integer(2),
            let groups = AlertEntry.groups(in: &numbers)
        else { return nil }
        return AlertRow(
            body: AlertBody(bytes: Array(body)[...], detailsOffset: offset), times: times, groups: groups)
    }
}
