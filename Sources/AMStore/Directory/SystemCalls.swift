import Glibc

/// The system calls outside SQLite on which the journal's guarantees depend. Tests replace them. `rename`,
/// `remove` and `synchronize` return 0 or an error number.
struct SystemCalls: Sendable {
    /// Opens a file for writing, and creates it if it is missing.
    /// - Returns: The file descriptor, or a negative number with `errno` set.
    var create: @Sendable (_ path: String) -> CInt = { open($0, O_WRONLY | O_CREAT | O_CLOEXEC, 0o666) }
    /// Opens a file for reading, without blocking on a pipe. The result is as for `create`.
    var openForReading: @Sendable (_ path: String) -> CInt = { open($0, O_RDONLY | O_CLOEXEC | O_NONBLOCK) }
    var rename: @Sendable (_ old: String, _ new: String) -> CInt = { Glibc.rename($0, $1) == 0 ? 0 : errno }
    var remove: @Sendable (_ path: String) -> CInt = { unlink($0) == 0 ? 0 : errno }
    var synchronize: @Sendable (_ descriptor: CInt) -> CInt = { descriptor in
        while fsync(descriptor) != 0 {
            if errno != EINTR { return errno }
        }
        return 0
    }
    /// Returns the bytes available to this user on a path's volume, or nil if the volume does not report
    /// them.
    var freeBytes: @Sendable (_ path: String) -> Int? = { path in
        var volume = statvfs()
        guard statvfs(path, &volume) == 0, volume.f_blocks > 0 else { return nil }
        let blocks = geteuid() == 0 ? volume.f_bfree : volume.f_bavail
        return Int(min(Double(blocks) * Double(volume.f_frsize), 1e18))
    }

    /// As `create`, for a file with alerts in it: only its owner and its group can read a new one.
    static func createPrivate(_ path: String) -> CInt { open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0o640) }

    /// Opens a file with disposable content for writing. A file that another user left behind is recreated.
    /// The result is as for `create`.
    func createScratchFile(_ path: String) -> CInt {
        let file = create(path)
        guard file < 0, errno == EACCES || errno == EPERM else { return file }
        // If it cannot be removed, the second attempt fails as the first did.
        _ = remove(path)
        return create(path)
    }
}

/// Calls `stat` with retries. On a network file system, it may fail temporarily for a file that exists.
enum FileStatus {
    /// How many times a read or a `stat` is tried before it counts as failed.
    static let attempts = 3

    /// Returns the status of a file, or nil with `errno` set.
    static func of(_ path: String, followsLink: Bool = true) -> stat? {
        var status = stat()
        for _ in 0..<attempts {
            if (followsLink ? stat(path, &status) : lstat(path, &status)) == 0 { return status }
            if isMissing { break }
        }
        return nil
    }

    /// Whether the last failure means that the file does not exist. After other errors, that is unknown.
    static var isMissing: Bool { errno == ENOENT || errno == ENOTDIR }
}
