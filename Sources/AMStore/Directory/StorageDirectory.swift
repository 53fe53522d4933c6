import AMCore
import AMSystem
import AMText
import Glibc

/// The directory that holds the journal. It is created if it is missing, and locked, so that two servers
/// never share it.
final class StorageDirectory {
    /// The path as given, without trailing slashes.
    let path: String
    let calls: SystemCalls
    /// The error if the volume does not support locks, or nil if it does. The directory is then used
    /// unlocked.
    private(set) var lockFailure: JournalFailure?
    private var lock: CInt = -1
    private var lockFile: FileMark?
    /// Whether the last attempt to lock has failed because another process holds the lock.
    private var isContended: Bool = false

    static let lockName = "amserver.lock"

    /// Neither creates nor locks the directory.
    init(_ given: String, calls: SystemCalls = SystemCalls()) {
        var path = given
        while path.utf8.count > 1, path.hasSuffix("/") { path.removeLast() }
        self.path = path
        self.calls = calls
    }

    deinit { release() }

    /// Unlocks the directory, or leaves that to `successor`.
    func release(to successor: RetainedLock? = nil) {
        if lock >= 0 {
            if let successor { successor.adopt(lock) } else { close(lock) }
        }
        lock = -1
        lockFile = nil
    }

    /// Creates the directory if it is missing, and locks it if this value has not locked it yet.
    /// - Parameter retriesLock: Called whenever another process holds the lock. Returns whether to try again.
    /// - Throws: The error as Go's `os.MkdirAll` or `os.OpenFile` words it, or an error that names the
    ///   process that holds the lock.
    func take(retriesLock: (JournalFailure) -> Bool = { _ in false }) throws(OpeningFailure) {
        if isLocked { return }
        while true {
            try create(path)
            isContended = false
            do throws(OpeningFailure) { return try takeLock() } catch {
                guard isContended, retriesLock(error.asJournalFailure(self)) else { throw error }
            }
        }
    }

    /// Makes a small write with fsync, only to test whether the volume responds. Errors are ignored, because
    /// `take` will report them.
    func touch() {
        try? create(path)
        let file = open(path + "/" + Self.lockName, O_WRONLY | O_CREAT | O_CLOEXEC | O_NONBLOCK, 0o666)
        guard file >= 0 else { return }
        futimens(file, nil)
        _ = calls.synchronize(file)
        close(file)
    }

    /// Whether the lock file is still the one that was locked. True if `stat` cannot determine that.
    var isLocked: Bool {
        guard let lockFile else { return false }
        return FileMark(path + "/" + Self.lockName)?.isSameFile(as: lockFile) ?? !FileStatus.isMissing
    }

    /// Creates a directory and its parents, with all permissions that the umask leaves.
    /// Source: Go's os.MkdirAll.
    private func create(_ path: String) throws(OpeningFailure) {
        if let status = FileStatus.of(path) {
            if Self.isDirectory(status) { return }
            throw Self.creationFailure(path, ENOTDIR)
        }
        var above = path[...]
        while above.hasSuffix("/") { above.removeLast() }
        while !above.isEmpty, !above.hasSuffix("/") { above.removeLast() }
        while above.utf8.count > 1, above.hasSuffix("/") { above.removeLast() }
        if !above.isEmpty, above.utf8.count < path.utf8.count { try create(String(above)) }
        if mkdir(path, 0o777) == 0 {
            let parent = StorageDirectory(above.isEmpty ? "." : String(above), calls: calls)
            do throws(JournalFailure) { return try parent.synchronize() } catch {
                // Remove the directory, so that the next attempt creates it and fsyncs its parent again.
                rmdir(path)
                throw .failed(error)
            }
        }
        let reason = errno
        // Another process may have created it in between.
        if FileStatus.of(path, followsLink: false).map(Self.isDirectory) == true { return }
        throw Self.creationFailure(path, reason)
    }

    /// Classifies an error of `mkdir`. A path that cannot be a directory is a mistake in the flags, and
    /// prevents startup. Any other error may be temporary.
    private static func creationFailure(_ path: String, _ reason: CInt) -> OpeningFailure {
        let failure = JournalFailure(call: "mkdir \(path)", reason)
        return [ENOTDIR, ELOOP, ENAMETOOLONG].contains(reason) ? .refused(failure) : .failed(failure)
    }

    private static func isDirectory(_ status: stat) -> Bool { status.st_mode & S_IFMT == S_IFDIR }

    /// Locks the lock file with `flock` and writes the `LockHolder` into it. The file is never removed.
    ///
    /// If the file cannot be created, this throws, and the server runs from memory. The directory itself is
    /// locked in that case, so that a second server still cannot start on it.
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
            writeProcessID()
            return
        }
        let directory = lock < 0 ? open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC) : -1
        if directory >= 0 {
            try claim(directory, path)
            lock = directory
        }
        throw .failed(JournalFailure(call: "open \(name)", reason))
    }

    /// Names this process and its host in the lock file. That is only for the error message of other
    /// processes: the lock works without it.
    func writeProcessID() {
        let file = open(path + "/" + Self.lockName, O_WRONLY | O_CLOEXEC)
        guard file >= 0 else { return }
        let holder = LockHolder.thisProcess
        _ = ftruncate(file, 0)
        _ = pwrite(file, holder, holder.count, 0)
        close(file)
    }

    /// Locks an open file. A volume without locks only sets `lockFailure`. On any other error, closes the
    /// file and throws.
    private func claim(_ file: CInt, _ name: String) throws(OpeningFailure) {
        lockFailure = nil
        guard flock(file, LOCK_EX | LOCK_NB) != 0 else { return }
        let reason = errno
        if [ENOLCK, ENOSYS, EOPNOTSUPP, EINVAL].contains(reason) {
            lockFailure = JournalFailure(call: "flock \(name)", reason)
            return
        }
        let holder = LockHolder.description(in: file)
        close(file)
        guard reason == EWOULDBLOCK else {
            throw .failed(JournalFailure(call: "flock \(name)", reason))
        }
        isContended = true
        let process = holder.map { " (\($0))" } ?? ""
        throw .refused(JournalFailure(text: "\(path) is in use by another process\(process)"))
    }
}

/// The files in the directory.
extension StorageDirectory {
    /// Ensures that new and changed names in the directory survive a power failure.
    func synchronize() throws(JournalFailure) {
        let file = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        let code = file < 0 ? errno : calls.synchronize(file)
        if file >= 0 { close(file) }
        // Some volumes cannot fsync a directory, nor can a user who may not list it.
        guard code == 0 || [EINVAL, ENOSYS, EOPNOTSUPP, EBADF, EACCES].contains(code) else {
            throw JournalFailure(call: "sync \(path)", code)
        }
    }

    /// Whether a name in the directory is itself a directory.
    func hasDirectory(_ name: String) -> Bool {
        FileStatus.of(path + "/" + name).map(Self.isDirectory) ?? false
    }

    /// The size in bytes of a file in the directory, or nil if it does not exist.
    func size(of name: String) -> Int? { FileStatus.of(path + "/" + name).map { Int($0.st_size) } }

    /// Whether the name is known to exist in the directory.
    func has(_ name: String) -> Bool { FileStatus.of(path + "/" + name, followsLink: false) != nil }

    /// Whether the name is known not to exist. False if `stat` fails for another reason, such as permissions.
    func lacks(_ name: String) -> Bool { !has(name) && FileStatus.isMissing }

    /// Whether the name exists in the directory.
    /// - Throws: If `stat` fails for another reason than a missing file.
    func certainlyHas(_ name: String) throws(JournalFailure) -> Bool {
        if has(name) { return true }
        if FileStatus.isMissing { return false }
        let code = errno
        throw JournalFailure(call: "stat \(path)/\(name)", code)
    }

    /// Removes files and ignores errors.
    func remove(_ names: [String]) {
        for name in names where has(name) { _ = calls.remove(path + "/" + name) }
    }

    /// Removes a file if it exists.
    func delete(_ name: String) throws(JournalFailure) {
        let code = lacks(name) ? 0 : calls.remove(path + "/" + name)
        guard code == 0 || code == ENOENT else { throw JournalFailure(call: "remove \(path)/\(name)", code) }
    }

    func rename(_ old: String, to new: String) throws(JournalFailure) {
        let code = calls.rename(path + "/" + old, path + "/" + new)
        guard code == 0 else { throw JournalFailure(call: "rename \(path)/\(old) \(path)/\(new)", code) }
    }

    /// Sets a file aside by renaming it and its companion files, whose suffixes are `endings`. Deletes
    /// surplus older copies.
    /// - Returns: The new name, or nil if the file does not exist any more.
    func setAside(
        _ name: String, with endings: [String] = [""], at now: Timestamp
    ) throws(JournalFailure) -> String? {
        let aside = AsideName.free(for: name, at: now, isTaken: has)
        let isThere = try certainlyHas(name)
        for ending in endings {
            if try certainlyHas(name + ending) { try rename(name + ending, to: aside + ending) }
        }
        try synchronize()
        remove(AsideName.surplus(of: name, new: aside, among: SystemFile.names(in: path).sorted()))
        return isThere ? aside : nil
    }
}
