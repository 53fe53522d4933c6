import AMCore
import AMText

/// Encodes the stamps that identify the contents of Alertmanager's files `silences` and `nflog` as a row.
/// The row holds: for each file whether it existed, then size, time and digest; checksum.
enum SnapshotStampsRowCodec {

    static func write(_ files: SnapshotFileStamps, to row: inout RowWriter) {
        for mark in [files.silences, files.entries] {
            row.byte(mark == nil ? 0 : 1)
            guard let mark else { continue }
            row.signed(Int64(mark.size))
            row.moment(mark.modifiedAt)
            row.piece(mark.digest)
        }
        row.seal(RowSum(0))
    }

    /// The stamps, or nil if the bytes are damaged.
    static func read(_ bytes: UnsafeRawBufferPointer) -> SnapshotFileStamps? {
        var row = RowReader(sealed: bytes, RowSum(0))
        let files = SnapshotFileStamps(silences: mark(&row), entries: mark(&row))
        return row.isWhole ? files : nil
    }

    private static func mark(_ row: inout RowReader) -> SnapshotFileStamps.Mark? {
        guard row.byte() == 1 else { return nil }
        let size = Int(truncatingIfNeeded: row.signed())
        let modifiedAt = row.moment()
        return SnapshotFileStamps.Mark(size: size, modifiedAt: modifiedAt, digest: Array(row.piece()))
    }
}
