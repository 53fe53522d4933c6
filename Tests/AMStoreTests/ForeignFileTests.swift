import AMCore
import AMTesting
import AMText
import Glibc
import Testing

@testable import AMStore

/// Files without lasting content that a server of another user has left.
@Suite(.exclusive) struct ForeignFileTests {
    /// Calls that respect a file's mode, even for root.
    private static var calls: SystemCalls {
        var calls = SystemCalls()
        calls.create = { path in
            guard let status = FileStatus.of(path), status.st_mode & S_IWUSR == 0 else {
                return SystemCalls().create(path)
            }
            errno = EACCES
            return -1
        }
        return calls
    }

    private static func leave(_ name: String, in directory: TestDirectory) {
        directory.write(name, repeatElement(7, count: 5000))
        chmod(directory.path + "/" + name, 0o444)
    }

    @Test(arguments: [Reserve.name, SQLiteJournal.partName, SQLiteJournal.partName + "-wal"])
    func `they do not keep a failed journal from being written anew`(name: String) throws {
        let directory = TestDirectory()
        var options = JournalOptions()
        options.calls = Self.calls
        let journal = try directory.start(options)
        Self.leave(name, in: directory)
        unlink(directory.path + "/amserver.db-wal")
        #expect(throws: JournalFailure.self) { try journal.commit([.alive(.epoch)]) }
        try journal.probe()
        try journal.rewrite { put in put([.silence(id: "kept")]) }
        journal.close()
        #expect(try directory.recovered() == JournalContents([.silence(id: "kept")]))
    }

    @Test func `the reserve still takes its room`() {
        let directory = TestDirectory()
        Self.leave(Reserve.name, in: directory)
        Reserve(directory: StorageDirectory(directory.path, calls: Self.calls)).resize(to: 1 << 16)
        #expect(directory.read(Reserve.name).count == 1 << 16)
    }

    @Test(arguments: [0o444, 0o644] as [mode_t])
    func `a snapshot file is written in spite of a temporary one that was left`(mode: mode_t) throws {
        let directory = TestDirectory()
        Self.leave("silences.amserver-new", in: directory)
        chmod(directory.path + "/silences.amserver-new", mode)
        var files = SnapshotFiles(directory: directory.path)
        files.calls = Self.calls
        _ = try files.write([Silence]())
        #expect(directory.names == ["silences"])
        #expect(directory.read("silences") == [])
    }
}
