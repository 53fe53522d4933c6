import AMCore
import CSQLite
import Glibc

/// An error of SQLite.
struct SQLiteFailure: Error, Equatable {
    /// SQLite's extended result code.
    var code: CInt
    /// SQLite's message, followed by the system's message if a system call failed.
    var text: String
    /// The `errno`, or 0 if there is none.
    var system: CInt = 0

    /// The result code without its extension.
    var primary: CInt { code & 0xFF }

    /// `SQLITE_IOERR_READ`.
    static let readCode = SQLITE_IOERR | 1 << 8

    /// Whether a read failed with a system error. The file's content may still be intact.
    var isOfReading: Bool { code == Self.readCode || code == SQLITE_IOERR | 33 << 8 }

    /// Whether the read error could come from a bad sector. This is not certain, because a failure of the
    /// whole disk gives the same errors. Other errors, such as an unreachable file server, never mean that
    /// the file is damaged.
    var mayBeBadSector: Bool {
        isOfReading && (code != Self.readCode || [0, EIO, EBADMSG, EUCLEAN].contains(system))
    }

    /// Whether a part of the file is wrong, is missing or may be lost, so that only the rest can be read.
    var meansDamage: Bool {
        let shortRead = SQLITE_IOERR | 2 << 8
        return mayBeBadSector || code == shortRead || primary == SQLITE_CORRUPT || primary == SQLITE_NOTADB
    }

    /// Whether the volume is full.
    var isFull: Bool { primary == SQLITE_FULL || system == ENOSPC || system == EDQUOT }

    /// Whether a lock was busy, so that nothing was written.
    var isBusy: Bool { [SQLITE_BUSY, SQLITE_LOCKED, SQLITE_PROTOCOL].contains(primary) }

    /// Whether SQLite failed to acquire a file lock or to map shared memory.
    var isOfLockOrMapping: Bool {
        // SQLITE_IOERR_UNLOCK, _RDLOCK, _CHECKRESERVEDLOCK, _LOCK, _SHMOPEN, _SHMSIZE, _SHMLOCK, _SHMMAP.
        let kinds: [CInt] = [8, 9, 14, 15, 18, 19, 20, 21]
        return isBusy || primary == SQLITE_PERM || (primary == SQLITE_IOERR && kinds.contains(code >> 8))
    }

    /// Converts this error to the journal's public error type.
    func asJournalFailure(_ path: String) -> JournalFailure {
        meansDamage ? JournalFailure(text: "\(path): \(text)", needsWholeState: true) : withRemedy(path)
    }

    /// Converts this error to one with advice for the operator, for causes other than a damaged file.
    func withRemedy(_ path: String) -> JournalFailure {
        JournalFailure("\(path): \(text)", cause: cause(path))
    }

    /// The error number that explains the failure best.
    private func cause(_ path: String) -> CInt {
        if isFull { return ENOSPC }
        if isBusy { return EWOULDBLOCK }
        guard primary == SQLITE_CANTOPEN || primary == SQLITE_READONLY else {
            return primary == SQLITE_IOERR && system == 0 ? EIO : system
        }
        // If SQLite cannot open a file for writing, it tries again read-only, and reports only that second
        // error. So check the directory to find the real cause.
        let directory = String(path[..<(path.lastIndex(of: "/") ?? path.startIndex)])
        if access(directory, W_OK) != 0 { return errno }
        return primary == SQLITE_READONLY ? EACCES : system
    }
}
