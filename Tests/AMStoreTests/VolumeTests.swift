import AMCore
import AMSystem
import AMTesting
import AMText
import CSQLite
import Glibc
import Testing

@testable import AMStore

/// Volumes that lack something or fail for a moment, and files that other programs have handled.
@Suite(.exclusive) struct VolumeTests {
    private static let state = Change.alerts(0..<200) + (0..<200).map { Change.silence(id: "s\($0)") }

    /// A directory as a kill leaves it, with rows in the file and in the log.
    private static func killed() throws -> TestDirectory {
        let (source, directory) = (TestDirectory(), TestDirectory())
        let journal = try source.open()
        try journal.commit(Array(state.dropLast()))
        try journal.checkpoint()
        try journal.commit(Array(state.suffix(1)))
        source.copy(to: directory)
        return directory
    }

    @Test(arguments: [LockingMode.exclusive, .unlocked])
    func `a volume without shared mappings or locks keeps everything, in a short log`(mode: LockingMode)
        throws
    {
        let (layer, directory) = (FaultLayer("lacking-\(mode)"), try Self.killed())
        layer.intercept { call, _ in
            switch call {
            case .map: SQLITE_IOERR | 21 << 8
            case .lock where mode == .unlocked: SQLITE_BUSY
            default: nil
            }
        }
        var options = layer.options
        (options.checkpointFrames, options.maxLogPages) = (10, 20)
        let journal = try SQLiteJournal.start(directory: directory.path, options: options, at: .epoch)
        let (found, foundMode) = (try journal.load(), journal.lockingMode)
        #expect(found == JournalContents(Self.state))
        #expect(foundMode == mode)
        let reported = ConditionLock<UInt64>(0)
        let writer = JournalWriter(journal) { number, _ in reported.change { $0 = number } }
        for number in 1...30 as ClosedRange<UInt64> {
            writer.submit(Change.alerts(UInt32(1000 + number)..<UInt32(1001 + number)), number: number)
            reported.wait { $0 == number ? () : nil }
            #expect(writer.stats.logFrames < 30)
        }
        writer.stop()
        #expect(writer.stats.failures + writer.stats.checkpointFailures == 0)
        #expect(try directory.recovered(options) == JournalContents(Self.state + Change.alerts(1001..<1031)))
    }

    @Test func `files about which the volume says nothing for a while have not been removed`() throws {
        let parent = TestDirectory()
        let (data, away) = (parent.path + "/data", parent.path + "/away")
        let journal = try SQLiteJournal.start(directory: data, at: .epoch).working()
        // A link to itself gives an error that is not "no such file", as a stale handle does.
        rename(data, away)
        symlink("data", data)
        try journal.commit(Self.state)
        try journal.checkpoint()
        unlink(data)
        rename(away, data)
        try journal.commit([.alive(.epoch)])
        #expect(journal.isHealthy)
        withExtendedLifetime(parent) {}
    }

    @Test(arguments: [SQLITE_IOERR | 1 << 8, SQLITE_IOERR | 33 << 8])
    func `one failed read of a start or a commit is no damage`(code: Int32) throws {
        let (layer, source) = (FaultLayer("read-\(code)"), try Self.killed())
        for failing in 0... {
            let directory = TestDirectory()
            source.copyAll(to: directory)
            let left = ConditionLock(failing)
            layer.intercept { call, _ in
                if case .synchronize = call { return SQLITE_OK }
                guard case .read = call else { return nil }
                return left.withLock { $0.countDown() } ? code : nil
            }
            var options = layer.options
            (options.cacheKiB, options.calls.synchronize) = (40, { _ in 0 })
            let journal = try directory.start(options)
            var found = JournalContents()
            try journal.load { found.apply($0) }
            if journal.isHealthy { try journal.commit(Change.alerts(0..<1)) }
            try #require(found == JournalContents(Self.state), "read \(failing)")
            try #require(journal.damagedFiles == 0, "read \(failing)")
            journal.close()
            withExtendedLifetime(directory) {}
            if left.withLock({ $0 >= 0 }) { break }
        }
    }

    @Test func `a page that cannot be read costs only its own rows`() throws {
        let source = TestDirectory()
        let journal = try source.open()
        try journal.commit((0..<500).map { .silence(id: "s\($0)") })
        journal.close()
        let bytes = source.read("amserver.db")
        // The type of a leaf of a table is 13, and its number of rows is at offset 3.
        let leaves = stride(from: 16 * 4096, to: bytes.count, by: 4096).filter { bytes[$0] == 13 }
        #expect(leaves.count > 10)
        for start in leaves.prefix(10) {
            let directory = TestDirectory()
            directory.write(
                "amserver.db", bytes[..<start] + repeatElement(0, count: 4096) + bytes[(start + 4096)...])
            #expect(try directory.recovered().silences.count == 500 - Int(bytes[start + 4]))
        }
    }

    @Test(arguments: ["VACUUM INTO", "PRAGMA journal_mode = DELETE; PRAGMA page_size = 8192; VACUUM INTO"])
    func `a copy that is not in the mode with a log opens as healthy`(command: String) throws {
        let (source, directory) = (try Self.killed(), TestDirectory())
        OpeningTests.sql(source, "\(command) '\(directory.path)/amserver.db'")
        let journal = try directory.start()
        #expect(try journal.load() == JournalContents(Self.state))
        try journal.commit([.alive(.epoch)])
        try journal.commit([.alive(.zero)])
        #expect(journal.takeNotices().isEmpty)
        withExtendedLifetime(directory) {}
    }

    @Test func `of the copies that are set aside, the first and the last two stay`() throws {
        let directory = TestDirectory()
        for second in 0..<6 as Range<Int64> {
            directory.write("amserver.db", repeatElement(0x41, count: 5000))
            directory.write("amserver.db-wal", [1])
            try SQLiteJournal.start(directory: directory.path, at: Timestamp(seconds: second)).working()
                .close()
        }
        let kept = [0, 4, 5].map { "amserver.db.damaged-19700101T00000\($0)Z" }
        let names = directory.names.filter { $0.contains("damaged") && !$0.hasSuffix("-shm") }
        #expect(names == kept.flatMap { [$0, $0 + "-wal"] })
    }

    @Test(arguments: [
        (ENOSPC, "the volume is full"), (EDQUOT, "the volume is full"), (EROFS, "the volume is read-only"),
        (EPERM, "fsGroup"), (EIO, "the disk is failing"), (ESTALE, "mount it again"),
    ])
    func `a directory that cannot be synchronized takes no commits, and the failure names the remedy`(
        code: Int32, remedy: String
    ) throws {
        let directory = TestDirectory()
        var options = JournalOptions()
        options.calls.synchronize = { _ in code }
        let text = try #require(try directory.start(options).failure?.text)
        #expect(text.hasPrefix("sync \(directory.path): \(SystemError.text(code)); "))
        #expect(text.contains(remedy))
    }

    @Test(arguments: [0, 1]) func `a failed synchronization of a snapshot file or its name is reported`(
        failing: Int
    ) {
        let directory = TestDirectory()
        directory.write("silences", [1])
        var files = SnapshotFiles(directory: directory.path)
        let left = ConditionLock(failing)
        files.calls.synchronize = { _ in left.withLock { $0.countDown() } ? EIO : 0 }
        let failure = #expect(throws: SnapshotFiles.Failure.self) { try files.write([Silence]()) }
        #expect(failure?.isOfSync == true)
        #expect(failure?.written?.size == (failing == 0 ? nil : 0))
        #expect(directory.read("silences") == (failing == 0 ? [1] : []))
    }
}

extension Int {
    /// Returns whether it was 0.
    fileprivate mutating func countDown() -> Bool {
        self -= 1
        return self == -1
    }
}
