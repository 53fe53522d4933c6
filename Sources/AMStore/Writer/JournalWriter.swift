package import AMCore
import AMSystem
package import AMText

/// Runs the journal on a dedicated thread: takes batches of changes with ascending numbers, commits all
/// waiting ones as one transaction, and reports up to which number everything is on disk.
///
/// After a failed write it rejects every batch, because the state on disk may not be the one that they build
/// on, until `rewrite` has written the whole state again. `probe` shows whether that can succeed.
package final class JournalWriter: Sendable {
    /// Reports the result of all batches since the previous call, up to this number. They are either on disk
    /// or will never be written. It is called on the writer's thread, with ascending numbers. If the journal
    /// fails between commits, it is called again with the last number.
    package typealias Done = @Sendable (UInt64, Result<Void, JournalFailure>) -> Void
    /// A function that produces the server's whole state, by calling `put` with one batch of changes at a
    /// time. It is called on the writer's thread, possibly more than once.
    package typealias Snapshot = @Sendable (_ put: ([Change]) -> Void) -> Void

    /// A command for the writer's thread.
    enum Command: Sendable {
        case changes(UInt64, [Change])
        case rewrite(UInt64, Snapshot)
        case probe(StateSize, @Sendable (Result<Void, JournalFailure>) -> Void)
        /// A background checkpoint has failed.
        case checkpointFailed
    }

    /// The state that callers and the writer's thread share.
    struct State: Sendable {
        var commands: [Command] = []
        /// The number of changes in the waiting commands. Each alert in a `Change.refresh` counts as one.
        var weight = 0
        var groupCommit: GroupCommit
        var lastNumber: UInt64 = 0
        var isStopping = false
        var hasStopped = false
        var stats = JournalStats()
        /// Stored state that was unreadable at startup and has been read since. Nil if there is none, or
        /// `takeMissed` has returned it.
        var missed: [Change]?
        /// Whether the directory may hold state that is not in memory.
        var isUnread = false

        /// Adds a command, and makes the writer start at once instead of waiting for more changes.
        mutating func add(_ command: Command) {
            commands.append(command)
            groupCommit.hurry()
        }
    }

    private let shared: ConditionLock<State>
    private let done: Done
    private let limit: Int
    let checkpointer: Checkpointer
    private let thread: SystemThread

    /// Takes ownership of the journal and starts the thread. `log` receives the journal's log lines.
    package init(
        _ journal: sending SQLiteJournal, log: @escaping @Sendable (LogLine) -> Void = { _ in },
        done: @escaping Done
    ) {
        for line in journal.takeNotices() { log(line) }
        var start = State(groupCommit: GroupCommit(journal.options))
        start.stats.damagedFiles = journal.damagedFiles
        start.stats.isHealthy = journal.failure == nil
        start.isUnread = journal.isUnread
        let shared = ConditionLock(start)
        self.shared = shared
        self.done = done
        limit = journal.options.waitingChanges
        let copier = Checkpointer(path: journal.path, journal.options) {
            shared.change { $0.add(.checkpointFailed) }
        }
        self.checkpointer = copier
        let loop = WriterLoop(journal, shared, copier, done, log: log)
        thread = SystemThread { loop.run() }
    }

    deinit { if !shared.withLock({ $0.isStopping }) { stop() } }

    /// Submits changes under a number that is higher than all before. Returns at once, unless
    /// `JournalOptions.waitingChanges` changes wait already: then it waits for the disk, at most until `end`.
    /// - Parameter waiters: The number of responses and notifications that wait for them.
    /// - Returns: False if the queue stayed full until `end`. Only a rewrite of the whole state may follow
    ///   then.
    @discardableResult
    package func submit(
        _ changes: [Change], number: UInt64, waiters: Int = 1, until end: SteadyTime? = nil
    ) -> Bool {
        var weight = 1
        for change in changes {
            if case .refresh(let all) = change { weight += all.count } else { weight += 1 }
        }
        return enqueue(
            .changes(number, changes), number: number, weight: weight, waiters: waiters, until: end)
    }

    /// Records that more responses or notifications wait for the submitted changes.
    package func addWaiters(_ count: Int) {
        shared.change { state in
            if !state.commands.isEmpty { _ = state.groupCommit.add(waiters: count, at: SystemClock.steady()) }
        }
    }

    /// Submits the server's whole state, which replaces the file after the earlier batches are handled. The
    /// state must include all earlier changes. If the rewrite succeeds, a failed journal accepts batches
    /// again.
    package func rewrite(number: UInt64, _ snapshot: @escaping Snapshot) {
        _ = enqueue(.rewrite(number, snapshot), number: number, weight: 1, waiters: nil, until: nil)
    }

    /// Checks whether commits work or, after a failure, whether a state of this size can be written, and
    /// reports the result on the writer's thread. A failed journal still rejects batches until `rewrite`
    /// succeeds.
    package func probe(
        for size: StateSize = StateSize(),
        _ completion: @escaping @Sendable (Result<Void, JournalFailure>) -> Void
    ) {
        let isTaken = shared.change { state in
            if state.isStopping { return false }
            state.add(.probe(size, completion))
            return true
        }
        if !isTaken { completion(.failure(Self.stopped)) }
    }

    private static let stopped = JournalFailure(text: "the journal is closed")

    /// - Parameter waiters: Nil if the command must bypass both group commit and the queue limit.
    private func enqueue(
        _ command: Command, number: UInt64, weight: Int, waiters: Int?, until end: SteadyTime?
    ) -> Bool {
        let limit = self.limit
        var wakes = true
        let isTaken = shared.wait(until: end) { state -> Bool? in
            precondition(number > state.lastNumber, "numbers of batches rise")
            if state.isStopping {
                state.lastNumber = number
                return false
            }
            // An empty queue accepts a command even if it exceeds the limit.
            guard waiters == nil || state.commands.isEmpty || state.weight + weight <= limit else {
                return nil
            }
            state.lastNumber = number
            if let waiters {
                state.commands.append(command)
                wakes = state.groupCommit.add(waiters: waiters, at: SystemClock.steady())
            } else {
                state.add(command)
            }
            state.weight += weight
            return true
        }
        if isTaken == false { done(number, .failure(Self.stopped)) }
        if isTaken == true, wakes { shared.change { _ in } }
        return isTaken != nil
    }

    /// The current counters.
    package var stats: JournalStats {
        let copies = checkpointer.progress
        return shared.withLock { state in
            var stats = state.stats
            stats.waiting = state.weight
            stats.checkpoints += copies.passes - copies.failures
            stats.checkpointFailures += copies.failures
            return stats
        }
    }

    /// Returns the state that could not be read at startup. Call this after a successful probe. Returns nil
    /// if everything was read, or if the state was already returned.
    package func takeMissed() -> [Change]? {
        shared.withLock { state in
            defer { state.missed = nil }
            return state.missed
        }
    }

    /// Whether the directory may hold state that is not in memory. Then call `takeMissed` before writing a
    /// state over it.
    package var isUnread: Bool { shared.withLock { $0.isUnread } }

    /// Commits the waiting changes, closes the journal and ends the thread. Later submissions are rejected.
    /// - Returns: True when this is done, or false if `end` came first.
    @discardableResult
    package func stop(until end: SteadyTime? = nil) -> Bool {
        shared.change { $0.isStopping = true }
        let hasStopped = shared.wait(until: end) { $0.hasStopped ? true : nil } ?? false
        if hasStopped { thread.join() }
        return hasStopped
    }
}
