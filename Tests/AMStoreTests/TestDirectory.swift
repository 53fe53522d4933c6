import AMCore
import AMStore
import AMText
import Glibc

/// A temporary directory for one test, removed with this object.
final class TestDirectory: Sendable {
    let path: String

    init() {
        let parent = getenv("TMPDIR").map { String(cString: $0) } ?? "/tmp"
        var name = Array("\(parent)/amstore-XXXXXX".utf8CString)
        path = mkdtemp(&name).map { String(cString: $0) } ?? "\(parent)/amstore-none"
    }

    deinit { removeAll() }

    /// Removes the directory with its content.
    func removeAll() { Self.remove(path) }

    private static func remove(_ path: String) {
        for name in names(path) {
            let inner = path + "/" + name
            if unlink(inner) != 0 { remove(inner) }
        }
        rmdir(path)
    }

    /// The names in a directory, sorted.
    static func names(_ path: String) -> [String] {
        guard let directory = opendir(path) else { return [] }
        defer { closedir(directory) }
        var names: [String] = []
        while let entry = readdir(directory) {
            let name = withUnsafeBytes(of: entry.pointee.d_name) { raw in
                String(decoding: raw.prefix { $0 != 0 }, as: UTF8.self)
            }
            if name != ".", name != ".." { names.append(name) }
        }
        return names.sorted()
    }

    var names: [String] { Self.names(path) }

    func read(_ name: String) -> [UInt8] {
        let file = Glibc.open(path + "/" + name, O_RDONLY)
        guard file >= 0 else { return [] }
        defer { close(file) }
        var bytes = [UInt8](repeating: 0, count: Int(lseek(file, 0, SEEK_END)))
        let count = pread(file, &bytes, bytes.count, 0)
        return Array(bytes.prefix(max(0, count)))
    }

    func write(_ name: String, _ bytes: some Sequence<UInt8>) {
        let all = Array(bytes)
        let file = Glibc.open(path + "/" + name, O_WRONLY | O_CREAT | O_TRUNC, 0o644)
        _ = Glibc.write(file, all, all.count)
        close(file)
    }

    /// Copies the current files of the journal, as a kill would leave them. `cut` truncates the log to a
    /// length.
    func copy(to other: TestDirectory, cut: Int? = nil) {
        let log = read("amserver.db-wal")
        other.write("amserver.db", read("amserver.db"))
        other.write("amserver.db-wal", log.prefix(cut ?? log.count))
        unlink(other.path + "/amserver.db-shm")
    }

    /// Copies all current files, except the lock and the shared memory.
    func copyAll(to other: TestDirectory) {
        for name in names where name != "amserver.lock" && !name.hasSuffix("-shm") {
            other.write(name, read(name))
        }
    }

    /// Prevents writes, even by root: the lock file cannot be created.
    func blockWrites() {
        unlink(path + "/amserver.lock")
        symlink(path + "/none/lock", path + "/amserver.lock")
    }

    /// Ends `blockWrites`.
    func unblockWrites() { unlink(path + "/amserver.lock") }

    /// Opens the journal as a server does.
    func start(_ options: JournalOptions = JournalOptions()) throws -> SQLiteJournal {
        try SQLiteJournal.start(directory: path, options: options, at: Timestamp(seconds: 1_795_262_468))
    }

    /// Opens the journal as a server does, and requires that it works.
    func open(_ options: JournalOptions = JournalOptions()) throws -> SQLiteJournal {
        try start(options).working()
    }

    /// The state that a restart would find.
    func recovered(_ options: JournalOptions = JournalOptions()) throws -> JournalContents {
        let journal = try start(options)
        defer { journal.close() }
        // Damage is a failure until loading has repaired it.
        let contents = try journal.load()
        if let failure = journal.failure { throw failure }
        return contents
    }
}

extension SQLiteJournal {
    /// Throws the failure with which a server would run from memory.
    func working() throws(JournalFailure) -> SQLiteJournal {
        if let failure { throw failure }
        return self
    }
}

extension JournalContents {
    /// The result of changes.
    init(_ changes: [Change]) {
        self.init()
        for change in changes { apply(change) }
    }
}
