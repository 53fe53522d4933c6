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

/// System calls on files and folders anywhere, for the history and for backups.
enum FileCalls {
    /// The room that is left on the volume of a path; nil: the volume does not say.
    static func freeBytes(at path: String) -> Int? {
        var volume = statvfs()
        guard statvfs(path, &volume) == 0, volume.f_blocks > 0 else { return nil }
        return Int(min(Double(volume.f_bavail) * Double(volume.f_frsize), 1e18))
    }

    /// The names in a folder; none if it cannot be read. Shape: sorted.
    static func names(in folder: String) -> [String] {
        guard let entries = opendir(folder) else { return [] }
        defer { closedir(entries) }
        var names: [String] = []
        while let entry = readdir(entries) {
            let name = withUnsafeBytes(of: &entry.pointee.d_name) { bytes in
                String(decoding: bytes.prefix { $0 != 0 }, as: UTF8.self)
            }
            if name != ".", name != ".." { names.append(name) }
        }
        return names.sorted()
    }

    static func rename(_ old: String, to new: String) throws(FileFailure) {
        let both = old + " " + new
        guard Glibc.rename(old, new) == 0 else { throw FileFailure("rename", both) }
    }

    /// Waits until the names in a folder are on disk.
    static func synchronize(folder: String) throws(FileFailure) {
        let file = open(folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard file >= 0 else { throw FileFailure("open", folder) }
        defer { close(file) }
        try synchronize(file, named: folder)
    }

    /// Waits until a file is on disk. Pipes, and the folders of some file systems, have nothing to wait for.
    static func synchronize(_ descriptor: CInt, named name: String) throws(FileFailure) {
        guard fsync(descriptor) == 0 || errno == EINVAL || errno == ENOTSUP else {
            throw FileFailure("sync", name)
        }
    }
}
