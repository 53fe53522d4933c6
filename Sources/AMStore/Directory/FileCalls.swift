import AMSystem
import Glibc

/// Why files could not be read or written.
package struct FileFailure: Error, Equatable {
    package var text: String

    init(_ text: String) { self.text = text }

    /// The error of the last system call.
    init(_ operation: String, _ path: String, reason: CInt = errno) {
        text = "\(operation) \(path): \(SystemError.text(reason))"
    }
}

/// System calls on files and directories anywhere, for the history and for backups.
enum FileCalls {
    /// The free space on the volume of a path, or nil if the volume does not report it.
    static func freeBytes(at path: String) -> Int? {
        var volume = statvfs()
        guard statvfs(path, &volume) == 0, volume.f_blocks > 0 else { return nil }
        return Int(min(Double(volume.f_bavail) * Double(volume.f_frsize), 1e18))
    }

    /// Calls fsync. Succeeds for descriptors that do not support it, such as pipes.
    static func synchronize(_ descriptor: CInt, named name: String) throws(FileFailure) {
        guard fsync(descriptor) == 0 || errno == EINVAL || errno == ENOTSUP else {
            throw FileFailure("sync", name)
        }
    }
}
