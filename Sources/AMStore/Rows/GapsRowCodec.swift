import AMCore
import AMText

/// Encodes the periods in which the node received no alerts as a row.
/// The row holds: for each gap its begin, its end, and `resolve_timeout` in nanoseconds; checksum.
enum GapsRowCodec {
    static func write(_ gaps: [Gap], to row: inout RowWriter) {
        for gap in gaps {
            row.moment(gap.begin)
            row.moment(gap.end)
            row.signed(gap.resolveTimeout.nanoseconds)
        }
        row.seal(RowSum(0))
    }

    /// Returns nil if the bytes are damaged.
    static func read(_ bytes: UnsafeRawBufferPointer) -> [Gap]? {
        var row = RowReader(sealed: bytes, RowSum(0))
        var gaps: [Gap] = []
        while row.hasMore {
            gaps.append(
                Gap(
                    begin: row.moment(), end: row.moment(),
                    resolveTimeout: GoDuration(nanoseconds: row.signed())))
        }
        return row.isWhole ? gaps : nil
    }
}
