import AMSystem
import AMText
import Glibc

/// Lets a backup pause the checkpoints of a running server. The backup creates an empty file in the storage
/// directory and keeps updating its modification time. This needs no lock, shared memory or socket, and the
/// hold expires if the backup dies or hangs. Commits continue meanwhile, and the write-ahead logs grow.
struct BackupHold {
    static let name = "amserver.backup"
    /// How long a hold lasts without being renewed, in seconds.
    static let lifetime: Int64 = 30

    private let path: String

    init(in directory: String) { path = directory + "/" + Self.name }

    /// Returns whether a database should postpone its checkpoint. The hold is ignored once the write-ahead
    /// log is larger than the free disk space, because the journal matters more than its backup.
    static func isInForce(in directory: String, for database: String) -> Bool {
        var (hold, log) = (stat(), stat())
        guard lstat(directory + "/" + name, &hold) == 0 else { return false }
        let now = SystemClock.wall().seconds
        guard (now - lifetime...now + lifetime).contains(Int64(hold.st_mtim.tv_sec)) else { return false }
        guard stat(directory + "/" + database + "-wal", &log) == 0 else { return false }
        return log.st_size < FileCalls.freeBytes(at: directory) ?? .max
    }

    /// Starts or extends the hold.
    /// - Returns: The error, or nil on success.
    func renew() -> FileFailure? {
        let flags = O_WRONLY | O_CREAT | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC
        var file = open(path, flags, 0o644)
        // Replace a file that another user left behind.
        if file < 0, errno == EACCES, unlink(path) == 0 { file = open(path, flags, 0o644) }
        guard file >= 0 else { return FileFailure("open", path) }
        defer { close(file) }
        // Set the time explicitly, because the clock of a file server may differ from this machine's.
        let now = timespec(tv_sec: Int(SystemClock.wall().seconds), tv_nsec: 0)
        return futimens(file, [now, now]) == 0 ? nil : FileFailure("utimes", path)
    }

    /// Ends the hold. If the file cannot be removed, the hold expires after `lifetime`.
    func release() { unlink(path) }
}
