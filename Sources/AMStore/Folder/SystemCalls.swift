import Glibc

/// The calls beside SQLite's on which the journal's guarantees rest. Tests replace them. Those that change
/// a name or wait for the disk return 0 or an error number.
struct SystemCalls: Sendable {
    /// Opens a file for writing, and creates it if it is missing.
    /// Returns: its descriptor; negative: `errno` has the reason.
    var create: @Sendable (_ path: String) -> CInt = { open($0, O_WRONLY | O_CREAT | O_CLOEXEC, 0o666) }
    /// Opens a file for reading, without waiting if it is a pipe. Returns: as `create`.
    var openForReading: @Sendable (_ path: String) -> CInt = { open($0, O_RDONLY | O_CLOEXEC | O_NONBLOCK) }
    var rename: @Sendable (_ old: String, _ new: String) -> CInt = { Glibc.rename($0, $1) == 0 ? 0 : errno }
    var remove: @Sendable (_ path: String) -> CInt = { unlink($0) == 0 ? 0 : errno }
    var synchronize: @Sendable (_ descriptor: CInt) -> CInt = { descriptor in
        while fsync(descriptor) != 0 {
            if errno != EINTR { return errno }
        }
        return 0
    }
    /// The room that a path's volume reports for this user; nil: it reports none. Unit: bytes.
    var freeBytes: @Sendable (_ path: String) -> Int? = { path in
        var volume = statvfs()
        guard statvfs(path, &volume) == 0, volume.f_blocks > 0 else { return nil }
        let blocks = geteuid() == 0 ? volume.f_bfree : volume.f_bavail
        return Int(min(Double(blocks) * Double(volume.f_frsize), 1e18))
    }

    /// Opens a file for writing whose content is of no value. One that another user has left is made anew.
    /// Returns: as `create`.
    func createScratchFile(_ path: String) -> CInt {
        let file = create(path)
        guard file < 0, errno == EACCES || errno == EPERM else { return file }
        // If it cannot be removed, the second attempt fails as the first did.
        _ = remove(path)
        return create(path)
    }
}

/// Asks for the status of files. On a network file system a question may fail for a file that is there.
enum FileStatus {
    /// How often something is read or asked for before its failure counts.
    static let attempts = 3

    /// The status of a file; nil: `errno` has the reason.
    static func of(_ path: String, followsLink: Bool = true) -> stat? {
        var status = stat()
        for _ in 0..<attempts {
            if (followsLink ? stat(path, &status) : lstat(path, &status)) == 0 { return status }
            if isMissing { break }
        }
        return nil
    }

    /// Whether the last failure means that there is no such file, rather than that nothing is known of it.
    static var isMissing: Bool { errno == ENOENT || errno == ENOTDIR }
}
