import AMCore
import AMTesting
import AMText
import Glibc
import Testing

@testable import AMStore

/// Who can read the files that hold alerts.
@Suite(.exclusive) struct FileModeTests {
    private let directory = TestDirectory()

    /// The distinct permissions of the files whose names begin with the prefix.
    private func modes(_ prefix: String) -> Set<mode_t> {
        let names: [String] = directory.names.filter { $0.hasPrefix(prefix) }
        return Set(names.compactMap { FileStatus.of(directory.path + "/" + $0) }.map { $0.st_mode & 0o777 })
    }

    @Test(arguments: [(0o022, 0o640), (0o000, 0o640), (0o077, 0o600)] as [(mode_t, mode_t)])
    func `other users cannot read a new journal, history or shadow result`(mask: mode_t, mode: mode_t) throws
    {
        let former: mode_t = umask(mask)
        defer { umask(former) }
        let journal = try directory.open()
        defer { journal.close() }
        try journal.commit([.alive(.epoch)])
        #expect(directory.names.contains("amserver.db-wal") && modes("amserver.db") == [mode])
        try journal.rewrite { put in put([.alive(.epoch)]) }
        #expect(modes("amserver.db") == [mode])

        let history = try HistoryFile(directory: directory.path, node: "node", HistoryOptions())
        #expect(modes("history.db") == [mode])
        try history.close()
        try ShadowFile(directory: directory.path).write(ShadowResult(since: .epoch))
        #expect(modes("shadow.json") == [mode])

        // Other programs read Alertmanager's files.
        _ = try SnapshotFiles(directory: directory.path).replace("silences", with: [])
        #expect(modes("silences") == [0o666 & ~mask])
    }

    @Test func `an existing journal keeps its mode`() throws {
        try directory.open().close()
        for name in directory.names { chmod(directory.path + "/" + name, 0o664) }
        let journal = try directory.open()
        defer { journal.close() }
        try journal.commit([.alive(.epoch)])
        #expect(modes("amserver.db") == [0o664])
    }

    /// Closing any descriptor of a file would release the locks that this process has on it.
    @Test func `opening a database again keeps the locks of the first connection`() throws {
        let path: String = directory.path + "/locked.db"
        let first = try Database(path: path)
        try first.run("BEGIN EXCLUSIVE")
        let probe: CInt = open(path, O_RDWR | O_CLOEXEC)
        defer { close(probe) }
        let second = try Database(path: path)
        var lock = flock()
        lock.l_type = Int16(F_WRLCK)
        // Unlike F_GETLK, F_OFD_GETLK reports the locks of this process too. Glibc's module lacks its name.
        #expect(fcntl(probe, 36, &lock) == 0 && lock.l_type == Int16(F_WRLCK))
        withExtendedLifetime((first, second)) {}
    }
}
