import AMCore
import AMSystem
import AMText

/// The loop of the writer's thread: takes the waiting commands, commits them and reports the results. In
/// quiet moments it keeps the file small.
final class WriterLoop {
    private let journal: SQLiteJournal
    private let shared: ConditionLock<JournalWriter.State>
    private let checkpointer: Checkpointer
    private let done: JournalWriter.Done
    private let log: @Sendable (LogLine) -> Void
    /// The last batch number that was reported.
    private var reported: UInt64 = 0
    /// The number of pages in the write-ahead log when a checkpoint was last run or requested.
    private var checkpointedFrames = 0
    /// Whether the writer has checkpointed the pages that the last background checkpoint left. It tries this
    /// only once. Another program that reads the file can keep the log long, and the writer would then try
    /// again after every commit.
    private var isRestCheckpointed = false
    /// Whether the log certainly has pages that were never checkpointed: the last commit wrote some, and no
    /// checkpoint has been running since that commit began.
    private var hasFreshPages = false

    /// How long the writer must be idle before upkeep runs.
    private static let quiet = GoDuration(nanoseconds: 20_000_000)
    /// The maximum number of attempts to write the whole state. The write is only retried if the lock file is
    /// gone, because someone may still be deleting the directory.
    private static let maxAttempts = 10

    init(
        _ journal: SQLiteJournal, _ shared: ConditionLock<JournalWriter.State>, _ checkpointer: Checkpointer,
        _ done: @escaping JournalWriter.Done, log: @escaping @Sendable (LogLine) -> Void
    ) {
        self.journal = journal
        self.shared = shared
        self.checkpointer = checkpointer
        self.done = done
        self.log = log
    }

    /// Runs until `stop` is called and all waiting commands are done.
    func run() {
        while let commands = next() { perform(commands) }
        checkpointer.stop()
        adoptCheckpointFailure()
        journal.close()
        publish()
        shared.change { $0.hasStopped = true }
    }

    /// Waits for commands. Returns nil if the writer stops.
    private func next() -> [JournalWriter.Command]? {
        var quietAt = journal.isUpkeepDue ? SystemClock.steady() + Self.quiet : nil
        var dueAt: SteadyTime?
        while true {
            let known = dueAt
            let isDue = shared.wait(until: dueAt ?? quietAt) { state -> Bool? in
                dueAt = state.groupCommit.dueAt
                if state.isStopping || SystemClock.isDue(dueAt) { return true }
                return dueAt == known ? nil : false
            }
            if isDue == true { break }
            guard dueAt == nil else { continue }
            betweenCommits(upkeep)
            quietAt = journal.isUpkeepDue ? SystemClock.steady() + Self.quiet : nil
        }
        // Use `change`, which wakes the callers that wait for space in the queue.
        let commands = shared.change { state in
            state.weight = 0
            state.groupCommit.begin()
            return exchange(&state.commands, with: [])
        }
        return commands.isEmpty ? nil : commands
    }

    private func perform(_ commands: [JournalWriter.Command]) {
        var batches: [[Change]] = []
        var last: UInt64 = 0
        for command in commands {
            if case .changes(let number, let changes) = command {
                batches.append(changes)
                last = number
                continue
            }
            commit(batches, upTo: last)
            batches.removeAll(keepingCapacity: true)
            switch command {
            case .changes: break
            case .rewrite(let number, let snapshot): rewrite(number, snapshot)
            case .probe(let size, let completion): probe(size, completion)
            case .checkpointFailed: betweenCommits(adoptCheckpointFailure)
            }
        }
        commit(batches, upTo: last)
    }

    private func commit(_ batches: [[Change]], upTo number: UInt64) {
        if batches.isEmpty { return }
        if let failure = journal.failure { return report(number, .failure(failure)) }
        let start = SystemClock.steady()
        let result = attempt { () throws(JournalFailure) in
            try self.trackFreshPages { () throws(JournalFailure) in try self.journal.commit(batches: batches)
            }
        }
        let end = SystemClock.steady()
        let seconds = Double((end - start).nanoseconds) / 1e9
        let frames = journal.logFrames
        shared.withLock { state in
            state.groupCommit.end(at: end)
            state.stats.logFrames = frames
            guard case .success = result else { return }
            state.stats.commits += 1
            for changes in batches { state.stats.changes += UInt64(changes.count) }
            state.stats.commitSeconds.observe(seconds)
        }
        report(number, result)
        guard journal.isHealthy else { return }
        betweenCommits {
            journal.keepReserve()
            keepLogShort()
            if journal.isUpkeepOverdue { upkeep() }
        }
    }

    private func report(_ number: UInt64, _ result: Result<Void, JournalFailure>) {
        reported = number
        done(number, result)
    }

    /// Does work that no batch waits for, and reports if the journal fails in it.
    private func betweenCommits(_ work: () -> Void) {
        let wasHealthy = journal.isHealthy
        work()
        guard wasHealthy, let failure = journal.failure else { return }
        publish()
        done(reported, .failure(failure))
    }

    /// Writes the journal's pending log lines, and copies its status into the state that other threads read.
    private func publish() {
        for line in journal.takeNotices() { log(line) }
        let (isHealthy, damaged, isUnread) = (journal.isHealthy, journal.damagedFiles, journal.isUnread)
        let (frames, missed) = (journal.logFrames, journal.takeMissed())
        shared.withLock { state in
            state.stats.isHealthy = isHealthy
            state.stats.damagedFiles = damaged
            state.stats.logFrames = frames
            state.isUnread = isUnread
            if let missed { state.missed = missed }
        }
    }

    private func probe(_ size: StateSize, _ completion: (Result<Void, JournalFailure>) -> Void) {
        checkpointer.settle()
        betweenCommits(adoptCheckpointFailure)
        var result: Result<Void, JournalFailure> = .success(())
        betweenCommits {
            result = attempt { () throws(JournalFailure) in
                try self.trackFreshPages { () throws(JournalFailure) in try self.journal.probe(for: size) }
            }
        }
        publish()
        completion(result)
    }

    private func rewrite(_ number: UInt64, _ snapshot: JournalWriter.Snapshot) {
        // Wait for a background checkpoint to end, because the file is about to be replaced.
        checkpointer.settle()
        adoptCheckpointFailure()
        var attempted: Result<Void, JournalFailure>
        var attempts = 0
        repeat {
            attempted = attempt { () throws(JournalFailure) in try self.journal.rewrite(snapshot) }
            attempts += 1
            // If the lock file is gone, someone may still be deleting the directory, and the new file with
            // it. Retry in that case.
        } while !journal.storage.isLocked && !attempted.isSuccess && attempts < Self.maxAttempts
        (checkpointedFrames, isRestCheckpointed, hasFreshPages) = (0, false, false)
        if journal.isHealthy { journal.keepReserve() }
        publish()
        // Clear `needsWholeState`: another immediate rewrite would fail too.
        report(number, attempted.mapError { JournalFailure(text: $0.text) })
    }

    /// Runs an operation of the journal and counts its failure.
    private func attempt(_ body: () throws(JournalFailure) -> Void) -> Result<Void, JournalFailure> {
        do throws(JournalFailure) {
            try body()
            return .success(())
        } catch {
            let isHealthy = journal.isHealthy
            shared.withLock { state in
                state.stats.failures += 1
                state.stats.isHealthy = isHealthy
            }
            return .failure(error)
        }
    }

    /// Marks the journal as failed if a background checkpoint may have lost pages. Call this before any other
    /// checkpoint.
    private func adoptCheckpointFailure() {
        guard let loss = checkpointer.takeLoss() else { return }
        _ = attempt { () throws(JournalFailure) in throw self.journal.markUnusable(afterCheckpoint: loss) }
    }

    /// Starts a background checkpoint when the write-ahead log has grown. That checkpoint cannot copy the
    /// whole log while commits continue, and SQLite reuses the log from its beginning only once all of it is
    /// copied. So when the log is long and little is left to copy, the writer checkpoints the rest itself.
    private func keepLogShort() {
        let options = journal.options
        let frames = journal.logFrames
        // If the log is shorter than before, SQLite has restarted it from the beginning.
        if frames < checkpointedFrames { checkpointedFrames = 0 }
        let grown = frames - checkpointedFrames
        let isLong = frames >= min(options.checkpointFrames, options.maxLogPages)
        if isLong, BackupHold.isInForce(in: journal.directory, for: SQLiteJournal.fileName) { return }
        if journal.lockingMode != .shared {
            // In this locking mode no second connection can open the file, so the writer runs all
            // checkpoints.
            if frames >= options.maxLogPages { finishLog() }
        } else if grown >= options.checkpointFrames, hasFreshPages, checkpointer.request() {
            journal.files.isCopied = true
            checkpointedFrames = frames
            isRestCheckpointed = false
        } else if grown >= 4 * options.maxLogPages {
            finishLog()
        } else if frames >= options.maxLogPages, !isRestCheckpointed, checkpointer.isIdle {
            finishLog()
        }
    }

    /// Runs an operation that may write to the log, and records whether the log then has pages that were
    /// never copied.
    private func trackFreshPages(_ body: () throws(JournalFailure) -> Void) throws(JournalFailure) {
        let isAlone = checkpointer.isIdle
        let before = journal.logCommits
        hasFreshPages = false
        try body()
        hasFreshPages = isAlone && journal.logCommits > before
        if isAlone, journal.files.isCopied {
            journal.files.isCopied = false
            journal.files.recordFirstPages(of: journal.database)
        }
    }

    private func finishLog() {
        // Two checkpoints must never overlap: see `Checkpointer`.
        checkpointer.settle()
        adoptCheckpointFailure()
        guard journal.isHealthy else { return }
        hasFreshPages = false
        let isCopied = attempt { () throws(JournalFailure) in try self.journal.checkpoint() }.isSuccess
        shared.withLock {
            if isCopied { $0.stats.checkpoints += 1 } else { $0.stats.checkpointFailures += 1 }
        }
        checkpointedFrames = journal.logFrames
        isRestCheckpointed = true
    }

    private func upkeep() {
        let result = attempt { () throws(JournalFailure) in
            try self.trackFreshPages { () throws(JournalFailure) in try self.journal.upkeep() }
        }
        guard result.isSuccess else { return }
        shared.withLock { $0.stats.upkeeps += 1 }
        keepLogShort()
    }
}

extension Result {
    fileprivate var isSuccess: Bool { if case .success = self { true } else { false } }
}
