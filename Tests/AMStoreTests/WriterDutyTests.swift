import AMCore
import AMSystem
import AMTesting
import AMText
import CSQLite
import Glibc
import Testing

@testable import AMStore

/// What the writer does beside plain commits: probes, rewrites, upkeep, background checkpoints and its stop.
@Suite(.exclusive) struct WriterDutyTests {
    /// Records the writer's reports and its use of the disk, and can hold up both.
    private final class Observer: Sendable {
        struct State {
            /// Such as `3`, `3 failed` and `probe`.
            var reports: [String] = []
            var messages: [String] = []
            var holdsReports = false
            /// Whether writes to `amserver.db` wait. Only checkpoints make them.
            var holdsCopies = false
            var isCopyHeld = false
            /// The results of the next fsyncs of `amserver.db`.
            var syncResults: [Int32] = []
            var hasSyncFailed = false
            /// The writes to the file and its log after that.
            var lateWrites = 0
        }

        let state = ConditionLock(State())
        let layer: FaultLayer

        init(_ name: String) {
            layer = FaultLayer("duty-" + name)
            layer.intercept { [state] call, path in
                let isFile = path.hasSuffix("/amserver.db")
                switch call {
                case .write where isFile || path.hasSuffix("/amserver.db-wal"):
                    state.change {
                        if $0.hasSyncFailed { $0.lateWrites += 1 }
                        if isFile, $0.holdsCopies { $0.isCopyHeld = true }
                    }
                    if isFile { _ = state.reaches { !$0.holdsCopies } }
                    return nil
                case .synchronize:
                    return state.withLock {
                        guard isFile, !$0.syncResults.isEmpty else { return SQLITE_OK }
                        $0.hasSyncFailed = true
                        return $0.syncResults.removeFirst()
                    }
                default: return nil
                }
            }
        }

        var reports: [String] { state.withLock { $0.reports } }

        func options(checkpointFrames: Int = 1000, maxLogPages: Int = 1024) -> JournalOptions {
            var options = layer.options
            (options.checkpointFrames, options.maxLogPages) = (checkpointFrames, maxLogPages)
            return options
        }

        func writer(_ journal: sending SQLiteJournal) -> JournalWriter {
            JournalWriter(
                journal, log: { line in self.state.change { $0.messages.append(line.message) } },
                done: { number, result in self.note("\(number)", result) })
        }

        func note(_ name: String, _ result: Result<Void, JournalFailure>) {
            state.change { $0.reports.append((try? result.get()) == nil ? name + " failed" : name) }
            _ = state.reaches { !$0.holdsReports }
        }

        func probe(_ writer: JournalWriter) { writer.probe { self.note("probe", $0) } }

        func waitForReports(_ count: Int) throws { try #require(state.reaches { $0.reports.count >= count }) }

        func holdReports(_ holds: Bool) { state.change { $0.holdsReports = holds } }

        func holdCopies(_ holds: Bool) { state.change { ($0.holdsCopies, $0.isCopyHeld) = (holds, false) } }

        func waitForCopy() throws { try #require(state.reaches { $0.isCopyHeld }) }
    }

    private static let failedSync = SQLITE_IOERR | 4 << 8

    /// A change that writes at least this many pages.
    private static func large(_ id: String, pages: Int) -> Change {
        .silence(
            Silence(
                id: id, matcherSets: [], startsAt: .epoch, endsAt: .epoch, updatedAt: .epoch,
                createdBy: "operator", comment: String(repeating: "x", count: pages * 4096), expiresAt: .epoch
            ))
    }

    @Test func `batches, probes and rewrites that wait together are each done once, in order`() throws {
        let (observer, directory) = (Observer("order"), TestDirectory())
        let writer = try observer.writer(directory.open(observer.options()))
        observer.holdReports(true)
        writer.submit([.silence(id: "1")], number: 1)
        try observer.waitForReports(1)
        writer.submit([.silence(id: "2")], number: 2)
        observer.probe(writer)
        writer.rewrite(number: 3) { put in put([.silence(id: "3")]) }
        writer.submit([.silence(id: "4")], number: 4)
        observer.holdReports(false)
        writer.stop()
        observer.probe(writer)
        #expect(observer.reports == ["1", "2", "probe", "3", "4", "probe failed"])
        #expect(writer.stats.upkeeps == 0)
        #expect(try directory.recovered() == JournalContents([.silence(id: "3"), .silence(id: "4")]))
    }

    @Test(arguments: [false, true])
    func `a failure of a commit or a probe is reported once, and shows until a rewrite`(isProbe: Bool) throws
    {
        let (observer, directory) = (Observer("failure-\(isProbe)"), TestDirectory())
        let writer = try observer.writer(directory.open(observer.options()))
        writer.submit([.silence(id: "1")], number: 1)
        try observer.waitForReports(1)
        observer.layer.failWrites(after: 0)
        if isProbe { observer.probe(writer) } else { writer.submit([.silence(id: "2")], number: 2) }
        let failed = isProbe ? ["1", "1 failed", "probe failed"] : ["1", "2 failed"]
        try observer.waitForReports(failed.count)
        #expect(!writer.stats.isHealthy && writer.stats.failures == 1)
        observer.layer.allowWrites()
        observer.probe(writer)
        writer.rewrite(number: 3) { _ in }
        try observer.waitForReports(failed.count + 2)
        #expect(observer.reports == failed + ["probe", "3"] && writer.stats.isHealthy)
        writer.stop()
        withExtendedLifetime(directory) {}
    }

    @Test func `a rewrite in a directory that another server has taken ends with a failure`() throws {
        let (observer, directory) = (Observer("taken"), TestDirectory())
        let writer = try observer.writer(directory.open(observer.options()))
        directory.removeAll()
        let other = try directory.open()
        writer.rewrite(number: 1) { _ in }
        writer.stop()
        other.close()
        #expect(observer.reports == ["1 failed"])
        withExtendedLifetime(directory) {}
    }

    @Test func `state that was unreadable at the start is handed over once, after a probe`() throws {
        let (observer, parent, directory) = (Observer("missed"), TestDirectory(), TestDirectory())
        let stored = try directory.open()
        try stored.commit([.silence(id: "stored")])
        stored.close()
        // A link without a target, like a disk that is not mounted yet.
        let path = parent.path + "/data"
        symlink(parent.path + "/none", path)
        let journal = try SQLiteJournal.start(directory: path, at: .epoch)
        _ = try journal.load()
        let writer = observer.writer(journal)
        unlink(path)
        symlink(directory.path, path)
        observer.probe(writer)
        try observer.waitForReports(1)
        #expect(writer.isUnread)
        #expect(JournalContents(writer.takeMissed() ?? []) == JournalContents([.silence(id: "stored")]))
        #expect(writer.takeMissed() == nil)
        writer.rewrite(number: 1) { _ in }
        try observer.waitForReports(2)
        #expect(!writer.isUnread)
        #expect(observer.state.withLock { $0.messages }.contains { $0.contains("readable again") })
        writer.stop()
        withExtendedLifetime((parent, directory)) {}
    }

    @Test func `refreshed alerts fill the queue, but a rewrite and a stop do not wait for a hanging disk`()
        throws
    {
        let (observer, directory) = (Observer("hanging"), TestDirectory())
        var options = observer.options()
        options.waitingChanges = 10
        var writer: JournalWriter? = try observer.writer(directory.open(options))
        observer.holdReports(true)
        writer?.submit(Change.alerts(0..<1), number: 1)
        try observer.waitForReports(1)
        let times = AlertTimes(startsAt: .epoch, endsAt: .epoch, updatedAt: .epoch)
        let refresh = Change.refresh((0..<9).map { _ in .init(slot: AlertSlot(rawValue: 0), times: times) })
        writer?.submit([refresh], number: 2)
        let isTaken = writer?.submit([.alive(.epoch)], number: 3, until: SystemClock.steady())
        writer?.rewrite(number: 4) { _ in }
        let hasStopped = writer?.stop(until: SystemClock.steady())
        let checkpointer = try #require(writer?.checkpointer)
        writer = nil
        #expect(isTaken == false && hasStopped == false && observer.reports == ["1"])
        observer.holdReports(false)
        try #require(checkpointer.shared.reaches { $0.isStopping })
        #expect(observer.reports == ["1", "2", "4"])
        // This returns when the writer has closed the journal.
        let end = SystemClock.steady() + .seconds(30)
        try StorageDirectory(directory.path).take { _ in
            sched_yield()
            return !SystemClock.isDue(end)
        }
        withExtendedLifetime(directory) {}
    }

    @Test func `a writer that is dropped commits what waits, and unlocks the directory`() throws {
        let (observer, directory) = (Observer("dropped"), TestDirectory())
        try observer.writer(directory.open()).submit([.silence(id: "last")], number: 1, waiters: 0)
        #expect(try directory.recovered() == JournalContents([.silence(id: "last")]))
    }

    @Test func `an idle writer shrinks the file, and then continues to commit`() throws {
        let (observer, directory) = (Observer("idle"), TestDirectory())
        var options = observer.options(checkpointFrames: 1)
        options.sparePages = 10
        let journal = try directory.open(options)
        try journal.commit([Self.large("gone", pages: 100)])
        try journal.checkpoint()
        try journal.commit([.dropSilence(id: "gone")])
        let writer = observer.writer(journal)
        // These responses wait for changes that are already on disk.
        writer.addWaiters(2)
        try #require(writer.checkpointer.shared.reaches { $0.passes == 1 })
        #expect(FileMark(directory.path + "/amserver.db")?.size ?? .max < 100 * 4096)
        writer.submit([.silence(id: "next")], number: 1, waiters: 0)
        try observer.waitForReports(1)
        writer.stop()
        #expect(observer.reports == ["1"] && writer.stats.upkeeps == 1)
        withExtendedLifetime(directory) {}
    }

    @Test func `a writer that is never idle still folds what is long overdue`() throws {
        let (observer, directory) = (Observer("overdue"), TestDirectory())
        var options = observer.options()
        (options.recentPages, options.foldBytes) = (4, 100)
        let writer = try observer.writer(directory.open(options))
        observer.holdReports(true)
        let drops = (0..<50).map { Change.dropAlert(slot: AlertSlot(rawValue: $0)) }
        writer.submit(Change.alerts(0..<50) + drops, number: 1)
        writer.stop(until: SystemClock.steady())
        observer.holdReports(false)
        writer.stop()
        #expect(writer.stats.upkeeps == 1)
        withExtendedLifetime(directory) {}
    }

    @Test(arguments: [false, true])
    func `a large journal has its reserve after a commit and after a rewrite`(isRewrite: Bool) throws {
        let (observer, directory) = (Observer("reserve-\(isRewrite)"), TestDirectory())
        let writer = try observer.writer(directory.open(observer.options()))
        let state = [Self.large("large", pages: 260)]
        if isRewrite { writer.rewrite(number: 1) { $0(state) } } else { writer.submit(state, number: 1) }
        writer.stop()
        #expect(directory.names.contains(Reserve.name))
    }

    @Test func `a failed rewrite leaves the reserve of a journal that could never be opened`() throws {
        let (observer, directory) = (Observer("reserve-unopened"), TestDirectory())
        directory.write(Reserve.name, repeatElement(0, count: 8192))
        directory.blockWrites()
        let writer = try observer.writer(directory.start(observer.options()))
        writer.rewrite(number: 1) { _ in }
        writer.stop()
        #expect(observer.reports == ["1 failed"])
        #expect(directory.read(Reserve.name).count == 8192)
    }

    @Test func `the log restarts after each background checkpoint that a commit has overtaken`() throws {
        let (observer, directory) = (Observer("restart"), TestDirectory())
        let writer = try observer.writer(
            directory.open(observer.options(checkpointFrames: 10, maxLogPages: 10)))
        for round in 0..<2 {
            let first = UInt64(3 * round + 1)
            observer.holdCopies(true)
            writer.submit([Self.large("\(round)", pages: 12)], number: first)
            try observer.waitForCopy()
            observer.holdReports(true)
            writer.submit([.alive(Timestamp(seconds: Int64(first)))], number: first + 1)
            try observer.waitForReports(3 * round + 2)
            observer.holdCopies(false)
            try #require(writer.checkpointer.shared.reaches { $0.passes > round })
            observer.holdReports(false)
            writer.submit([.alive(.epoch)], number: first + 2)
            try observer.waitForReports(3 * round + 3)
            #expect((1..<10).contains(writer.stats.logFrames))
        }
        writer.stop()
        withExtendedLifetime(directory) {}
    }

    @Test func `a backup also holds up the checkpoints of a log that is not yet long`() throws {
        let (observer, directory) = (Observer("backup"), TestDirectory())
        let writer = try observer.writer(directory.open(observer.options(checkpointFrames: 1)))
        #expect(BackupHold(in: directory.path).renew() == nil)
        writer.submit([.alive(.epoch)], number: 1)
        observer.probe(writer)
        writer.stop()
        #expect(writer.stats.checkpoints == 0)
        withExtendedLifetime(directory) {}
    }

    @Test func `an older copy over the file is detected after a background checkpoint too`() throws {
        let (observer, directory) = (Observer("older"), TestDirectory())
        let writer = try observer.writer(directory.open(observer.options(checkpointFrames: 1)))
        let older = directory.read("amserver.db")
        writer.submit([.silence(id: "1")], number: 1)
        observer.probe(writer)
        try observer.waitForReports(2)
        directory.write("amserver.db", older)
        writer.submit([.silence(id: "2")], number: 2)
        writer.stop()
        #expect(observer.reports == ["1", "probe", "2 failed"])
    }

    @Test(arguments: ["nothing", "stop", "probe", "long commit", "rewrite"])
    func `the file is not used after a failed background checkpoint, whatever waits for it`(waiting: String)
        throws
    {
        let (observer, directory) = (Observer("waiting-" + waiting), TestDirectory())
        let writer = try observer.writer(
            directory.open(observer.options(checkpointFrames: 1, maxLogPages: 30)))
        var state = [Change.silence(id: "1")]
        observer.holdCopies(true)
        writer.submit(state, number: 1)
        try observer.waitForCopy()
        var expected = ["1"]
        switch waiting {
        case "stop": writer.stop(until: SystemClock.steady())
        case "probe":
            observer.probe(writer)
            expected += ["1 failed", "probe"]
        case "long commit":
            state.append(Self.large("2", pages: 125))
            writer.submit([state[1]], number: 2)
            expected += ["2", "2 failed"]
        case "rewrite":
            writer.rewrite(number: 2) { [state] put in put(state) }
            expected.append("2")
        default: expected.append("1 failed")
        }
        try #require(
            writer.checkpointer.shared.reaches { waiting == "nothing" || $0.isAwaited || $0.isStopping })
        observer.state.change { $0.syncResults = [Self.failedSync] }
        observer.holdCopies(false)
        try observer.waitForReports(expected.count)
        writer.stop()
        #expect(observer.reports == expected && writer.stats.checkpointFailures == 1)
        // Only a new file may be written.
        let isReplaced = waiting == "rewrite"
        #expect(writer.stats.isHealthy == isReplaced)
        #expect(isReplaced || observer.state.withLock { $0.lateWrites } == 0)
        #expect(try directory.recovered() == JournalContents(state))
    }

    /// `SQLITE_PROTOCOL` stands for a lock that stays busy.
    @Test(
        arguments: [
            ([], 0, false), ([SQLITE_PROTOCOL], 0, false), ([SQLITE_PROTOCOL, SQLITE_PROTOCOL], 1, false),
            ([failedSync], 1, true), ([SQLITE_OK, failedSync], 1, true),
        ] as [([Int32], UInt64, Bool)])
    func
        `a background checkpoint is retried only if it was busy, and none follows one that may have lost pages`(
            results: [Int32], failures: UInt64, isLoss: Bool
        ) throws
    {
        let (observer, directory) = (Observer("pass-\(results)"), TestDirectory())
        let journal = try directory.open(observer.options())
        let checkpointer = Checkpointer(path: journal.path, journal.options) {}
        observer.state.change { ($0.syncResults, $0.holdsCopies) = (results, true) }
        #expect(checkpointer.request())
        try observer.waitForCopy()
        #expect(!checkpointer.request())
        observer.holdCopies(false)
        checkpointer.settle()
        #expect(checkpointer.progress.passes == 1 && checkpointer.progress.failures == failures)
        if isLoss { #expect(!checkpointer.request()) }
        #expect((checkpointer.takeLoss() != nil) == isLoss)
        checkpointer.stop()
        journal.close()
        withExtendedLifetime(directory) {}
    }

    @Test func `a background checkpoint that cannot open the file costs nothing`() throws {
        let directory = TestDirectory()
        let checkpointer = Checkpointer(path: directory.path + "/amserver.db", JournalOptions()) {}
        #expect(checkpointer.request())
        checkpointer.settle()
        checkpointer.stop()
        #expect(
            checkpointer.progress.failures == 1 && checkpointer.takeLoss() == nil && directory.names == [])
    }

    @Test func `a background checkpoint never removes the log, even as the last connection`() throws {
        let (source, directory) = (TestDirectory(), TestDirectory())
        let journal = try source.open()
        source.copy(to: directory)
        journal.close()
        let checkpointer = Checkpointer(path: directory.path + "/amserver.db", JournalOptions()) {}
        #expect(checkpointer.request())
        checkpointer.settle()
        checkpointer.stop()
        #expect(checkpointer.progress.failures == 0 && !directory.read("amserver.db-wal").isEmpty)
    }
}

extension ConditionLock {
    /// Waits for a state that another thread sets, for half a minute at most.
    fileprivate func reaches(_ condition: (State) -> Bool) -> Bool {
        wait(until: SystemClock.steady() + .seconds(30)) { condition($0) ? true : nil } ?? false
    }
}
