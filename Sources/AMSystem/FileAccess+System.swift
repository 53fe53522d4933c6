package import AMText
import Glibc

extension FileAccess {
    /// The files of this machine.
    /// At most `limit` + 1 bytes of a file are read; the last one shows that the file is too long.
    package static func system(limit: Int) -> FileAccess {
        FileAccess(
            read: { (path) throws(Failure) in try SystemFile.read(path, limit: limit) },
            glob: { (pattern) throws(Failure) in
                let listing = GlobPattern.Listing(
                    exists: SystemFile.exists, names: { SystemFile.names(in: $0) })
                return try GlobPattern.expand(pattern, in: listing)
            })
    }
}

/// Reads files and directories by their paths.
package enum SystemFile {
    /// Reads a file.
    /// It returns at most `limit` + 1 bytes; the last one shows that the file is too long.
    package static func read(_ path: String, limit: Int) throws(FileAccess.Failure) -> [UInt8] {
        let file = open(path, O_RDONLY | O_CLOEXEC)
        guard file >= 0 else { throw failure("open", path) }
        defer { _ = close(file) }
        return try read(descriptor: file, path: path, limit: limit)
    }

    /// Reads descriptor 0 to its end, with the same limit as `read`. Opening `/dev/stdin` instead would fail for a
    /// socket, and for another user's pipe, as under `sudo -u`.
    package static func readStandardInput(limit: Int) throws(FileAccess.Failure) -> [UInt8] {
        try read(descriptor: STDIN_FILENO, path: "/dev/stdin", limit: limit)
    }

    /// Examines standard input without reading from it.
    /// - Parameter path: A file that the caller reads by its name. If standard input is that file, as with
    ///   `/dev/stdin`, it counts as absent.
    /// - Returns: Whether it is present, which a terminal and `/dev/null` are not, and whether it is a regular
    ///   file that has content and is at its beginning.
    package static func standardInputStatus(besides path: String) -> (isPresent: Bool, isUnreadFile: Bool) {
        var (input, named) = (stat(), stat())
        guard fstat(STDIN_FILENO, &input) == 0, input.st_mode & S_IFMT != S_IFCHR else {
            return (false, false)
        }
        if stat(path, &named) == 0, named.st_dev == input.st_dev, named.st_ino == input.st_ino {
            return (false, false)
        }
        let hasContent: Bool = input.st_mode & S_IFMT == S_IFREG && input.st_size > 0
        return (true, hasContent && lseek(STDIN_FILENO, 0, SEEK_CUR) == 0)
    }

    private static func read(descriptor file: Int32, path: String, limit: Int) throws(FileAccess.Failure)
        -> [UInt8]
    {
        var bytes: [UInt8] = []
        var chunk = [UInt8](repeating: 0, count: 1 << 16)
        while bytes.count <= limit {
            let count = chunk.withUnsafeMutableBytes { Glibc.read(file, $0.baseAddress, $0.count) }
            if count < 0 {
                // The parent process may have made an inherited descriptor non-blocking.
                var request = pollfd(fd: file, events: Int16(POLLIN), revents: 0)
                if errno == EAGAIN, poll(&request, 1, -1) >= 0 { continue }
                if errno == EINTR { continue }
                throw failure("read", path)
            }
            if count == 0 { break }
            bytes.append(contentsOf: chunk[..<count])
        }
        return bytes
    }

    /// Whether a path is a directory, or nil if nothing exists there.
    package static func isDirectory(_ path: String) -> Bool? {
        var status = stat()
        guard stat(path, &status) == 0 else { return nil }
        return status.st_mode & S_IFMT == S_IFDIR
    }

    static func exists(_ path: String) -> Bool {
        var status = stat()
        return lstat(path, &status) == 0
    }

    /// The names in a directory without `.` and `..`, in any order; none if it cannot be listed.
    package static func names(in directory: String) -> [String] {
        guard let handle = opendir(directory) else { return [] }
        defer { closedir(handle) }
        var names: [String] = []
        while let entry = readdir(handle) {
            // Copying `d_name` would read past the buffer, because an entry ends with its name.
            let start: UnsafeRawPointer =
                UnsafeRawPointer(entry) + (MemoryLayout<dirent>.offset(of: \.d_name) ?? 0)
            let name = String(cString: start.assumingMemoryBound(to: CChar.self))
            if name != "." && name != ".." { names.append(name) }
        }
        return names
    }

    /// The current `errno` with the text that Go gives it.
    private static func failure(_ operation: String, _ path: String) -> FileAccess.Failure {
        let code: Int32 = errno
        let text: String = "\(operation) \(path): \(SystemError.text(code))"
        return FileAccess.Failure(text, isMissing: code == ENOENT)
    }
}
