import AMCore
import AMSystem
import AMTesting
import AMText
import Glibc
import Testing

@testable import AMServer
@testable import AMStore

/// The files `silences` and `nflog`: a failed read is not treated as damage, and a crash does not leave them
/// stale for a rollback to Alertmanager.
@Suite(.exclusive, .timeLimit(.minutes(5))) struct UnreadableFileTests {
    private static let plain = "route: {receiver: a}\nreceivers: [{name: a}]"

    /// A storage directory as Alertmanager leaves it, with one silence.
    private static func inherited() async throws -> TestDirectory {
        let node = try TestNode(plain)
        _ = try await node.silence("Old", comment: "Old")
        node.server.stop()
        let directory = TestDirectory()
        directory.makeDirectory("data")
        directory.write("data/silences", node.directory.read("data/silences"))
        return directory
    }

    /// Starts a server for which `silences` fails while `fails` is set.
    /// - Parameter reason: The error from opening the file. If it is 0, the file opens and reading it fails.
    private static func start(in directory: TestDirectory, reason: CInt, fails: ConditionLock<Bool>) throws
        -> TestNode
    {
        try TestNode(plain, in: directory) { options in
            options.journalProbe = .milliseconds(20)
            options.journal.calls.openForReading = { path in
                guard path.hasSuffix("/silences"), fails.withLock({ $0 }) else {
                    return SystemCalls().openForReading(path)
                }
                if reason == 0 { return open(path, O_WRONLY | O_CLOEXEC) }
                errno = reason
                return -1
            }
        }
    }

    @Test(arguments: [EACCES, EIO, ESTALE, EMFILE, 0])
    func `a file that cannot be read stays as it is, is reported, and is read when that works`(reason: CInt)
        async throws
    {
        let directory = try await Self.inherited()
        let (before, fails) = (directory.read("data/silences"), ConditionLock(true))
        let first = try Self.start(in: directory, reason: reason, fails: fails)
        #expect(try await first.silence("New", comment: "New").status == 200)
        first.server.stop()
        #expect(directory.read("data/silences") == before)

        let node = try Self.start(in: directory, reason: reason, fails: fails)
        #expect(try await node.get("/api/v2/status").text.contains("the file silences cannot be read"))
        #expect(try await node.metric("amserver_snapshot_files_unreadable") == 1)
        fails.withLock { $0 = false }
        try await pollWhile { try await node.metric("amserver_snapshot_files_unreadable") != 0 }
        try await pollWhile { try await !node.get("/api/v2/silences").text.contains("Old") }
        node.server.stop()
        #expect(node.log.messages.count { $0.hasPrefix("ERROR \"Failed to read a state file") } == 1)
        let kept = try ClusterCodec.decodeSilences(directory.read("data/silences")).map(\.comment)
        #expect(kept.sorted() == ["New", "Old"])
        #expect(!SystemFile.names(in: directory.path + "/data").contains { $0.contains("damaged") })
    }

    @Test func `after a kill, the manual's way back to an older version keeps the silences`() async throws {
        let node = try TestNode(Self.plain)
        _ = try await node.silence("Kept", comment: "Kept")
        let killed = TestDirectory()
        for name in ["amserver.db", "amserver.db-wal"] {
            killed.write(name, node.directory.read("data/" + name))
        }
        node.server.stop()
        let command = ExportStateCommand(
            options: .init(storagePath: killed.path, target: killed.path), isThere: { _ in true },
            now: SystemClock.wall())
        #expect(command.run().code == 0)
        unlink(killed.path + "/amserver.db")
        let older = try TestNode(Self.plain) { $0.storagePath = killed.path }
        #expect(try await older.get("/api/v2/silences").text.contains("Kept"))
        older.server.stop()
    }
}
