import AMCore
import AMSystem
import AMTesting
import AMText
import Glibc
import Testing

@testable import AMStore

/// The storage directory, its lock and its small files, also when system calls fail.
@Suite(.exclusive) struct DirectoryRuleTests {
    /// Whether a second server would be refused.
    private static func isInUse(_ directory: TestDirectory) -> Bool {
        do throws(OpeningFailure) { try StorageDirectory(directory.path).take() } catch {
            if case .refused = error { return true }
        }
        return false
    }

    /// The files in a directory that this process has open.
    private static func openFiles(in directory: TestDirectory) -> [String] {
        let name = directory.path.suffix("amstore-XXXXXX".count)
        return TestDirectory.names("/proc/self/fd").compactMap { number in
            var target = [CChar](repeating: 0, count: 4096)
            let count = readlink("/proc/self/fd/" + number, &target, target.count)
            let path = String(
                decoding: target.prefix(max(0, count)).map(UInt8.init(bitPattern:)), as: UTF8.self)
            return path.contains(name) ? path : nil
        }
    }

    /// Runs the body as on a volume that has room for 64 KiB in each file.
    private static func withLittleRoom<Value>(_ body: () -> Value) -> Value {
        let resource = __rlimit_resource_t(RLIMIT_FSIZE.rawValue)
        var usual = rlimit()
        getrlimit(resource, &usual)
        var lower = rlimit(rlim_cur: 64 << 10, rlim_max: usual.rlim_max)
        let handler = signal(SIGXFSZ, SIG_IGN)
        setrlimit(resource, &lower)
        defer {
            setrlimit(resource, &usual)
            signal(SIGXFSZ, handler)
        }
        return body()
    }

    private static func reserve(_ directory: TestDirectory, _ calls: SystemCalls = SystemCalls()) -> Reserve {
        Reserve(directory: StorageDirectory(directory.path, calls: calls))
    }

    @Test func `no operation leaves a file open`() throws {
        let directory = TestDirectory()
        let storage = StorageDirectory(directory.path)
        storage.touch()
        try storage.take()
        unlink(directory.path + "/amserver.lock")
        try storage.take()
        #expect(Self.isInUse(directory))
        try storage.synchronize()
        let reserve = Self.reserve(directory)
        // An error of an earlier call has no effect.
        errno = EACCES
        reserve.resize(to: 8192)
        _ = try reserve.fill(upTo: 8192)
        let files = SnapshotFiles(directory: directory.path)
        _ = try files.write([Silence]())
        #expect(files.read(known: SnapshotFileStamps(), at: .epoch)?.names == ["silences"])
        #expect(
            SystemFile.names(in: directory.path).sorted() == [
                "amserver.lock", "amserver.reserve", "silences",
            ])
        _ = try storage.setAside("silences", at: .epoch)
        storage.release()
        #expect(Self.openFiles(in: directory) == [])
    }

    // MARK: The lock

    @Test(arguments: [false, true])
    func `a retained lock lasts until the journal is closed and it is released`(isReleasedFirst: Bool) throws
    {
        let (directory, retained) = (TestDirectory(), RetainedLock())
        let (first, next) = (StorageDirectory(directory.path), StorageDirectory(directory.path))
        try first.take()
        if isReleasedFirst { retained.release() } else { first.release(to: retained) }
        #expect(Self.isInUse(directory))
        first.release(to: retained)
        if !isReleasedFirst { retained.release() }
        try next.take()
        // The next lock has the same descriptor, which its earlier owners must not close again.
        first.release()
        retained.release()
        #expect(Self.isInUse(directory))
        #expect(throws: OpeningFailure.self) { try first.take() }
        next.release()
    }

    @Test func `a lock file that may only be read still keeps a second server out`() throws {
        let directory = TestDirectory()
        directory.write("amserver.lock", repeatElement(0x41, count: 400))
        let first = StorageDirectory(directory.path)
        try first.take()
        #expect(directory.read("amserver.lock") == Array("\(getpid())\n\(HostName.current())\n".utf8))
        chmod(directory.path + "/amserver.lock", 0o444)
        #expect(Self.isInUse(directory))
        first.release()
    }

    @Test func `a start waits for another server, but not for a volume that cannot be written`() throws {
        let directory = TestDirectory()
        let first = StorageDirectory(directory.path)
        try first.take()
        var waits = 0
        let journal = try SQLiteJournal.start(directory: directory.path, at: .epoch) { _ in
            first.release()
            directory.blockWrites()
            waits += 1
            return waits < 3
        }
        #expect(waits == 1 && !journal.isHealthy)
        journal.close()
    }

    // MARK: Names

    @Test func `a directory is created only together with a durable name`() throws {
        let parent = TestDirectory()
        var calls = SystemCalls()
        calls.synchronize = { _ in EIO }
        #expect(throws: OpeningFailure.self) {
            try StorageDirectory(parent.path + "/data", calls: calls).take()
        }
        #expect(parent.names == [])
        // Another process creates the inner directory in between.
        let inner = parent.path + "/data/inner"
        calls.synchronize = { _ in mkdir(inner, 0o755) }
        try StorageDirectory(inner, calls: calls).take()
        #expect(parent.names == ["data"])
    }

    @Test func `the check for a hanging volume changes a file and waits for the disk`() {
        let (parent, times) = (TestDirectory(), ConditionLock<[Int]>([]))
        var calls = SystemCalls()
        calls.synchronize = { file in
            var status = stat()
            fstat(file, &status)
            if status.st_mode & S_IFMT == S_IFREG { times.withLock { $0.append(status.st_mtim.tv_sec) } }
            return 0
        }
        let storage = StorageDirectory(parent.path + "/data", calls: calls)
        storage.touch()
        utimes(storage.path + "/amserver.lock", [timeval(), timeval()])
        storage.touch()
        #expect(times.withLock { $0.map { $0 > 0 } } == [true, true])
        withExtendedLifetime(parent) {}
    }

    @Test func `a failed fsync is an error, unless the file cannot have one`() throws {
        let directory = TestDirectory()
        #expect(SystemCalls().synchronize(-1) == EBADF)
        for code in [EINVAL, ENOSYS, EOPNOTSUPP, EBADF, EACCES] {
            var calls = SystemCalls()
            calls.synchronize = { _ in code }
            try StorageDirectory(directory.path, calls: calls).synchronize()
        }
        var ends: [CInt] = [-1, -1]
        try #require(pipe(&ends) == 0)
        defer { for end in ends { close(end) } }
        try FileCalls.synchronize(ends[1], named: "a pipe")
        withExtendedLifetime(directory) {}
    }

    @Test func `a file is missing only if the volume says so`() throws {
        let parent = TestDirectory()
        parent.write("file", [])
        // A link to itself gives an error that is not "no such file", as a stale handle does.
        symlink("stale", parent.path + "/stale")
        let stale = StorageDirectory(parent.path + "/stale")
        #expect(!stale.lacks("amserver.db"))
        #expect(throws: JournalFailure.self) { try stale.certainlyHas("amserver.db") }
        #expect(StorageDirectory(parent.path + "/file").lacks("amserver.db"))
        let below = SnapshotFiles(directory: parent.path + "/file")
        #expect(try below.setAsideUnknown("silences", known: nil, at: .epoch) == nil)
        var calls = SystemCalls()
        calls.remove = { _ in ENOENT }
        try StorageDirectory(parent.path, calls: calls).delete("file")
        #expect(throws: JournalFailure.self) { try StorageDirectory(parent.path).rename("none", to: "new") }
        withExtendedLifetime(parent) {}
    }

    @Test func `the roots of two volumes are different files, although their inodes may be equal`() {
        let marks = ["/proc", "/sys", "/dev"].compactMap { FileMark($0) }
        #expect(marks.allSatisfy { one in marks.count(where: one.isSameFile) == 1 })
    }

    @Test(arguments: [false, true])
    func `a log that is emptied or appears before the first commit is detected`(appears: Bool) throws {
        let directory = TestDirectory()
        directory.write("amserver.db", [1])
        if !appears { directory.write("amserver.db-wal", [1]) }
        errno = 0
        var files = FilesInUse(StorageDirectory(directory.path), "amserver.db", hasIndex: false)
        directory.write("amserver.db-wal", [])
        let change = files.change(to: try Database(path: ":memory:"), isAfterCommit: false)
        #expect(change?.hasPrefix("amserver.db-wal was") == true)
        withExtendedLifetime(directory) {}
    }

    @Test func `an older file of the same size is detected before the first checkpoint too`() throws {
        let directory = TestDirectory()
        var copies: [[UInt8]] = []
        for second: Int64 in [1, 2] {
            let journal = try directory.open()
            try journal.commit([.alive(Timestamp(seconds: second))])
            journal.close()
            copies.append(directory.read("amserver.db"))
        }
        let journal = try directory.open()
        try journal.commit([.alive(.epoch)])
        directory.write("amserver.db", copies[0])
        utimes(journal.path, [timeval(), timeval()])
        #expect(copies[0].count == copies[1].count)
        #expect(throws: JournalFailure.self) { try journal.commit([.alive(.zero)]) }
        journal.close()
        withExtendedLifetime(directory) {}
    }

    // MARK: Space

    @Test func `free space is at most the volume, and unknown if the volume has no size`() {
        let directory = TestDirectory()
        var volume = statvfs()
        statvfs(directory.path, &volume)
        let measures: [(String) -> Int?] = [FileCalls.freeBytes, SystemCalls().freeBytes]
        for free in measures {
            #expect(free(directory.path) ?? 0 <= Int(volume.f_blocks) * Int(volume.f_frsize))
            #expect(free("/proc") == nil)
        }
    }

    @Test func `the reserve takes what it can get, and gives back what it does not need`() {
        let directory = TestDirectory()
        let reserve = Self.reserve(directory)
        Self.withLittleRoom { reserve.resize(to: 1 << 20) }
        #expect(reserve.size == 64 << 10)
        reserve.resize(to: 8192)
        #expect(reserve.size == 8192)
        // No half of this size fits exactly, so the room is taken in several steps.
        Self.withLittleRoom { reserve.resize(to: 8192 + 80_000) }
        #expect((56 << 10...64 << 10).contains(reserve.size))
        withExtendedLifetime(directory) {}
    }

    @Test func `the test for room ends at a full volume, and reports every other error`() throws {
        let directory = TestDirectory()
        func failure(_ calls: SystemCalls) -> String {
            do throws(JournalFailure) {
                return "\(try Self.reserve(directory, calls).fill(upTo: 100_000))"
            } catch {
                return String(error.text.prefix { $0 != " " })
            }
        }
        var (full, readOnly, failing) = (SystemCalls(), SystemCalls(), SystemCalls())
        full.create = { _ in open("/dev/full", O_WRONLY | O_CLOEXEC) }
        full.synchronize = { _ in 0 }
        readOnly.create = { _ in
            errno = EROFS
            return -1
        }
        failing.synchronize = { _ in EIO }
        #expect([SystemCalls(), full, readOnly, failing].map(failure) == ["100000", "0", "open", "sync"])
        #expect(Self.withLittleRoom { failure(SystemCalls()) } == "write")
    }

    @Test func `a scratch file that may not be written is created anew`() {
        let directory = TestDirectory()
        directory.write(Reserve.name, [1])
        var calls = SystemCalls()
        calls.create = { path in
            guard access(path, F_OK) == 0 else { return SystemCalls().create(path) }
            errno = EPERM
            return -1
        }
        Self.reserve(directory, calls).resize(to: 8192)
        #expect(directory.read(Reserve.name).count == 8192)
    }

    // MARK: Small files

    @Test(arguments: ["truncate", "write", "rename"])
    func `a file whose replacement fails stays as it is, and nothing else is left`(step: String) {
        let directory = TestDirectory()
        directory.write("silences", [1])
        var files = SnapshotFiles(directory: directory.path)
        if step == "truncate" { files.calls.create = { open($0, O_RDONLY | O_CREAT | O_CLOEXEC, 0o644) } }
        if step == "rename" { files.calls.rename = { _, _ in EIO } }
        let bytes = [UInt8](repeating: 2, count: step == "write" ? 100_000 : 10)
        let text = Self.withLittleRoom { () -> String? in
            do throws(SnapshotFiles.Failure) { _ = try files.replace("silences", with: bytes) } catch {
                return error.text
            }
            return nil
        }
        #expect(text?.hasPrefix(step) == true)
        #expect(directory.names == ["silences"] && directory.read("silences") == [1])
    }

    @Test func `the ID of the installation is kept, and a part of one is no ID`() throws {
        let directory = TestDirectory()
        let file = InstallationFile(directory: directory.path)
        #expect(try file.read() == nil)
        try file.write(.max)
        #expect(try file.read() == UInt64.max)
        for content in ["", "123", "0\n", "id\n"] {
            directory.write(InstallationFile.name, content.utf8)
            #expect(throws: FileFailure.self, "\(content)") { try file.read() }
        }
    }

    @Test func `the result of a shadow is kept`() throws {
        let directory = TestDirectory()
        let file = ShadowFile(directory: directory.path)
        #expect(try file.read(at: .epoch) == nil)
        var result = ShadowResult(since: .epoch)
        result.same = 3
        try file.write(result)
        #expect(try file.read(at: .epoch)?.same == 3)
        withExtendedLifetime(directory) {}
    }

    @Test(.needsRoot) func `root reports a file that it cannot give to the journal's owner`() {
        let directory = TestDirectory()
        directory.write("silences", [])
        var journal = stat()
        journal.st_uid = 1234
        // Tests run without root's capabilities.
        #expect(JournalOwner(journal).adopt([directory.path + "/silences"])?.text.hasPrefix("chown") == true)
        withExtendedLifetime(directory) {}
    }
}
