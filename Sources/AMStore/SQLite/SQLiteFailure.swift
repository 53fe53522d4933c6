import AMCore
import CSQLite

/// An error of SQLite.
struct SQLiteFailure: Error, Equatable {
    /// SQLite's extended result code.
    var code: CInt
    /// SQLite's message, with the system's message if the system refused the operation.
    var text: String

    /// The result code without its extension.
    var primary: CInt { code & 0xFF }

    /// Whether the file holds something that a journal never holds, so that it is useless to try again.
    var meansDamage: Bool {
        switch code {
        case SQLITE_IOERR | 1 << 8, SQLITE_IOERR | 2 << 8, SQLITE_IOERR | 33 << 8:
            // Read error, short read, or an error that the file system found in itself.
            true
        default:
            primary == SQLITE_CORRUPT || primary == SQLITE_NOTADB
        }
    }

    /// The failure as callers of the journal get it.
    func asJournalFailure(_ path: String) -> JournalFailure {
        JournalFailure(text: "\(path): \(text)", needsWholeState: meansDamage)
    }
}
