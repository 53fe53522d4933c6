import AMCore
import AMSystem
import Glibc

/// The folder that holds the journal. It is created if it is missing, and locked, so that two servers never
/// share it.
final class StorageFolder {
    /// The path as given, without slashes at its end.
    let path: String
    private var lock: CInt = -1
    private var lockFile: FileMark?

    static let lockName = "amserver.lock"

    /// Neither creates nor locks the folder.
    init(_ given: String) {
        var path = given
        while path.utf8.count > 1, path.hasSuffix("/") { path.removeLast() }
        self.path = path
    }

    deinit { release() }

    /// Unlocks the folder.
    func release() {
        if lock >= 0 { close(lock) }
        lock = -1
        lockFile = nil
    }

    /// Creates the folder if it is missing, and locks it if this value has not locked it yet.
    /// Throws: the error of Go's `os.MkdirAll` or `os.OpenFile`, or the process that uses the folder.
    func take() throws(OpeningFailure) {
        if isLocked { return }
        try Self.create(path)
        try takeLock()
    }

    /// Whether the lock file is still the one that this value locked.
    var isLocked: Bool {
        guard let lockFile else { return false }
        return FileMark(path + "/" + Self.lockName)?.isSameFile(as: lockFile) == true
    }

    /// Creates a folder and its parents, with all permissions that the umask leaves.
    /// Source: Go's os.MkdirAll.
    private static func create(_ path: String) throws(OpeningFailure) {
        var status = stat()
        if stat(path, &status) == 0 {
            if isFolder(status) { return }
            throw creationFailure(path, ENOTDIR)
        }
        var above = path[...]
        while above.hasSuffix("/") { above.removeLast() }
        while !above.isEmpty, !above.hasSuffix("/") { above.removeLast() }
        while above.utf8.count > 1, above.hasSuffix("/") { above.removeLast() }
        if !above.isEmpty, above.utf8.count < path.utf8.count { try create(String(above)) }
        if mkdir(path, 0o777) == 0 { return }
        let reason = errno
        // Another process may have created it in between.
        if lstat(path, &status) == 0, isFolder(status) { return }
        throw creationFailure(path, reason)
    }

    /// A path that cannot be a folder is a mistake in the options; any other error may go away.
    private static func creationFailure(_ path: String, _ reason: CInt) -> OpeningFailure {
        let failure = JournalFailure(text: "mkdir \(path): \(SystemError.text(reason))")
        return [ENOTDIR, ELOOP, ENAMETOOLONG].contains(reason) ? .refused(failure) : .failed(failure)
    }

    private static func isFolder(_ status: stat) -> Bool { status.st_mode & S_IFMT == S_IFDIR }

    /// Takes the lock: a file that stays, is locked by `flock` and names the process. If no file can be
    /// created, the folder itself is locked, so that a second server that runs from memory is refused as
    /// well.
    private func takeLock() throws(OpeningFailure) {
        let name = path + "/" + Self.lockName
        var file = open(name, O_RDWR | O_CREAT | O_CLOEXEC, 0o666)
        let reason = errno
        // A file that cannot be written can still be locked.
        if file < 0 { file = open(name, O_RDONLY | O_CLOEXEC) }
        guard file < 0 else {
            try claim(file, name)
            release()
            lock = file
            lockFile = FileMark(descriptor: file)
            nameHolder()
            return
        }
        let folder = lock < 0 ? open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC) : -1
        if folder >= 0 {
            try claim(folder, path)
            lock = folder
        }
        throw .failed(JournalFailure(text: "open \(name): \(SystemError.text(reason))"))
    }

    /// Writes the id of this process into the lock file. It is only for the error message of other processes:
    /// the lock works without it.
    func nameHolder() {
        let file = open(path + "/" + Self.lockName, O_WRONLY | O_CLOEXEC)
        guard file >= 0 else { return }
        let holder = Array("\(getpid())\n".utf8)
        _ = ftruncate(file, 0)
        _ = pwrite(file, holder, holder.count, 0)
        close(file)
    }

    /// Locks an open file, or closes it if that fails.
    private func claim(_ file: CInt, _ name: String) throws(OpeningFailure) {
        guard flock(file, LOCK_EX | LOCK_NB) != 0 else { return }
        let reason = errno
        let holder = Self.firstNumber(of: file)
        close(file)
        guard reason == EWOULDBLOCK else {
            throw .failed(JournalFailure(text: "flock \(name): \(SystemError.text(reason))"))
        }
        let process = holder.map { " (pid \($0))" } ?? ""
        throw .refused(JournalFailure(text: "\(path) is in use by another process\(process)"))
    }

    /// The number at the beginning of a lock file.
    private static func firstNumber(of file: CInt) -> Int? {
        var bytes = [UInt8](repeating: 0, count: 20)
        let count = pread(file, &bytes, bytes.count, 0)
        guard count > 0 else { return nil }
        return Int(String(decoding: bytes[..<count].prefix { $0 >= 0x30 && $0 <= 0x39 }, as: UTF8.self))
    }

    /// Ensures that new and changed names in the folder survive a power failure.
    func synchronize() {
        let file = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard file >= 0 else { return }
        // Some file systems cannot synchronize a folder; nothing more can be done then.
        _ = fsync(file)
        close(file)
    }

    /// Checks whether a file can be created, written and synchronized.
    func tryWriting() throws(JournalFailure) {
        let name = path + "/amserver.probe"
        let file = open(name, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o666)
        guard file >= 0 else { throw JournalFailure(text: "open \(name): \(SystemError.text(errno))") }
        defer {
            close(file)
            unlink(name)
        }
        let page = [UInt8](repeating: 0, count: 4096)
        guard write(file, page, page.count) == page.count, fsync(file) == 0 else {
            throw JournalFailure(text: "write \(name): \(SystemError.text(errno))")
        }
    }

    /// Whether a name in the folder is itself a folder.
    func hasFolder(_ name: String) -> Bool {
        var status = stat()
        return stat(path + "/" + name, &status) == 0 && Self.isFolder(status)
    }

    /// The size of a file in the folder; nil if there is none. Unit: bytes.
    func size(of name: String) -> Int? {
        var status = stat()
        return stat(path + "/" + name, &status) == 0 ? Int(status.st_size) : nil
    }

    /// Whether the name exists in the folder.
    func has(_ name: String) -> Bool {
        var status = stat()
        return lstat(path + "/" + name, &status) == 0
    }

    /// Whether the name certainly does not exist, not even as a file that may not be accessed.
    func lacks(_ name: String) -> Bool {
        var status = stat()
        return lstat(path + "/" + name, &status) != 0 && (errno == ENOENT || errno == ENOTDIR)
    }

    /// Removes files if they exist.
    func remove(_ names: [String]) { for name in names { unlink(path + "/" + name) } }

    func rename(_ old: String, to new: String) throws(JournalFailure) {
        guard Glibc.rename(path + "/" + old, path + "/" + new) == 0 else {
            throw JournalFailure(text: "rename \(path)/\(old) \(path)/\(new): \(SystemError.text(errno))")
        }
    }
}
