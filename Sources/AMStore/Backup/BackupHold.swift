import AMSystem
import AMText
import Glibc

/// How a backup asks a running server to start no checkpoint: by an empty file in the storage folder, whose
/// time it keeps renewing. That needs no lock, no shared mapping and no socket, and ends by itself if the
/// backup dies or hangs. Commits go on meanwhile, and the write-ahead logs grow.
struct BackupHold {
    static let name = "amserver.backup"
    /// How long a hold lasts without being renewed. Unit: seconds.
    static let lifetime: Int64 = 30

    private let path: String

    init(in folder: String) { path = folder + "/" + Self.name }

    /// Whether a database in a folder should put its checkpoint off. A log that has grown larger than the
    /// free room is copied in any case: the journal is worth more than its backup.
    static func isInForce(in folder: String, for database: String) -> Bool {
        var (hold, log) = (stat(), stat())
        guard lstat(folder + "/" + name, &hold) == 0 else { return false }
        let now = SystemClock.wall().seconds
        guard (now - lifetime...now + lifetime).contains(Int64(hold.st_mtim.tv_sec)) else { return false }
        guard stat(folder + "/" + database + "-wal", &log) == 0 else { return false }
        return log.st_size < FileCalls.freeBytes(at: folder) ?? .max
    }

    /// Begins or prolongs the hold.
    /// Returns: why that is not possible; nil: it is in force.
    func renew() -> FileFailure? {
        let flags = O_WRONLY | O_CREAT | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC
        var file = open(path, flags, 0o644)
        // One that another user has left.
        if file < 0, errno == EACCES, unlink(path) == 0 { file = open(path, flags, 0o644) }
        guard file >= 0 else { return FileFailure("open", path) }
        defer { close(file) }
        // The clock of a file server may differ from ours.
        let now = timespec(tv_sec: Int(SystemClock.wall().seconds), tv_nsec: 0)
        return futimens(file, [now, now]) == 0 ? nil : FileFailure("utimes", path)
    }

    /// If this fails, the hold ends with its lifetime.
    func release() { unlink(path) }
}
