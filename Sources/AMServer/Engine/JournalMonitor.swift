import AMCore
import AMStore
import AMSystem
import AMText

/// Hands changes to the journal, reports which ones are on disk, and repairs the journal after a failure.
///
/// After a failure, this type probes the disk with test writes. Unless an immediate probe succeeds, the
/// engine continues from memory meanwhile. Once a probe succeeds, the engine submits its whole state, which
/// is written to a new file.
final class JournalMonitor: Sendable {
    private struct State {
        /// A failure that `run` has not handled yet.
        var failure: (cause: JournalFailure, isOfWholeState: Bool)?
        /// Whether the journal rejects commits, as it does from a failure until the whole state is written.
        var isRejecting = false
        /// The number of the turn that rewrites the whole state, or nil if no rewrite is in progress.
        var wholeState: UInt64?
        /// The last logged failure, or nil if the whole state has been rewritten since.
        var logged: String?
        /// The last write that failed, and until when the status mentions it.
        var failedWrite: (text: String, until: SteadyTime)?
        /// Until when the status says that the disk is slow.
        var slowUntil = SteadyTime(nanoseconds: 0)
        /// Whether the engine has stopped waiting for the disk, and `run` has not handled that yet.
        var isOverdue = false
        /// How many times the engine has stopped waiting for the disk.
        var timeouts: UInt64 = 0
        var isClosing = false
        /// Whether shutdown left the journal open because the disk did not respond.
        var isAbandoned = false
    }

    private let state = ConditionLock(State())
    private let writer: JournalWriter
    private let inbox: Inbox
    private let views: ViewPublisher
    private let exporter: SnapshotExporter
    private let log: @Sendable (LogLine) -> Void
    /// How often a failed journal is retried.
    private let retryInterval: GoDuration
    private let directory: String
    private let deadline: GoDuration

    /// Takes ownership of the journal. If it is not writable now, it is retried like after any later failure.
    init(
        _ journal: sending SQLiteJournal, _ inbox: Inbox, _ views: ViewPublisher,
        _ exporter: SnapshotExporter,
        retryInterval: GoDuration, log: @escaping @Sendable (LogLine) -> Void
    ) {
        self.inbox = inbox
        self.views = views
        self.exporter = exporter
        self.log = log
        self.retryInterval = retryInterval
        (directory, deadline) = (journal.directory, journal.options.deadline)
        let failure = journal.failure
        writer = JournalWriter(journal, log: log) { [state] turn, result in
            Self.ended(turn, result, state, inbox, log)
        }
        if let failure { continueFromMemory(failure) }
        SystemThread.detached { [self] in run(isBroken: failure != nil) }
    }

    /// The counters of the journal.
    var stats: JournalStats {
        var stats = writer.stats
        stats.failures += state.withLock { $0.timeouts }
        return stats
    }

    /// Whether the disk did not respond during shutdown.
    var isAbandoned: Bool { state.withLock { $0.isAbandoned } }

    /// The warnings for the status.
    var warnings: [String] {
        let isSlow = !SystemClock.isDue(state.withLock { $0.slowUntil })
        return (isSlow ? ["the disk is slow: " + Self.slowness] : []) + recentFailures
    }

    private static let slowness =
        "notifications and Prometheus wait for it only briefly, so a crash may repeat pages; check the volume"

    /// Logs that the disk is slow, unless the status still says so.
    func reportSlowness() {
        let end = SystemClock.steady() + .minutes(5)
        guard SystemClock.isDue(state.withLock { exchange(&$0.slowUntil, with: end) }) else { return }
        let fields = [LogField("folder", directory)]
        log(LogLine(.warn, "The disk is slow: " + Self.slowness, component: "journal", fields))
    }

    /// A warning about a write that failed within the last hour, shown after the journal has recovered.
    private var recentFailures: [String] {
        state.withLock { state in
            guard !state.isRejecting, state.logged == nil, let (text, end) = state.failedWrite,
                !SystemClock.isDue(end)
            else { return [] }
            return ["the journal was rewritten after a write failure in the last hour: \(text)"]
        }
    }

    /// Submits the changes of a turn.
    /// - Parameter waiters: The number of responses and notifications that wait for them.
    /// - Returns: False if the writer's queue stayed full until `end`.
    func submit(_ changes: [Change], number: UInt64, waiters: Int, until end: SteadyTime?) -> Bool {
        guard case .startOver? = changes.first else {
            return writer.submit(changes, number: number, waiters: waiters, until: end)
        }
        state.withLock { $0.wholeState = number }
        writer.rewrite(number: number) { put in
            var rest = changes.dropFirst()
            while !rest.isEmpty {
                put(Array(rest.prefix(Self.rewriteBatch)))
                rest = rest.dropFirst(Self.rewriteBatch)
            }
        }
        return true
    }

    /// Records that the engine has stopped waiting for the disk. When the disk responds again, the whole
    /// state is written, as after any failure.
    /// - Returns: The failure for the engine.
    func giveUp(after time: GoDuration) -> String {
        let failure = JournalFailure.hanging(directory, after: time)
        report(failure)
        state.change { state in
            // Forget a rewrite in progress: even if it succeeds later, it lacks the changes made from now on.
            (state.isOverdue, state.wholeState) = (true, nil)
            state.timeouts += 1
            state.failedWrite = (failure.text, SystemClock.steady() + .hours(1))
        }
        return failure.text
    }

    /// Records that more responses or notifications wait for the submitted changes.
    func addWaiters(_ count: Int) { writer.addWaiters(count) }

    /// The number of changes of a whole state that are handed to the journal at a time.
    private static let rewriteBatch = 4096

    /// Waits until everything that was submitted is written or has failed.
    /// - Returns: False if `end` came first.
    func settle(until end: SteadyTime) -> Bool {
        let isSettled = ConditionLock(false)
        writer.probe { _ in isSettled.change { $0 = true } }
        return isSettled.wait(until: end) { $0 ? true : nil } ?? false
    }

    /// Returns whether the whole state must be rewritten. Call this after `settle`. The result is false if
    /// the directory may hold state that was never read, because a rewrite would destroy that state.
    /// - Parameter isFromMemory: Whether the engine has stopped writing its changes.
    func needsWholeState(isFromMemory: Bool) -> Bool {
        (isFromMemory || !writer.stats.isHealthy) && !writer.isUnread
    }

    /// Writes what was submitted and closes the journal.
    /// - Returns: False if `end` came first.
    func close(until end: SteadyTime) -> Bool {
        state.change { $0.isClosing = true }
        if writer.stop(until: end) { return true }
        state.withLock { $0.isAbandoned = true }
        let message = "The disk is not responding; shutting down and losing unsaved changes"
        log(LogLine(.error, message, component: "journal", [LogField("folder", directory)]))
        return false
    }

    /// Called on the journal's thread when the changes of a turn, and all before them, are written or have
    /// failed.
    private static func ended(
        _ turn: UInt64, _ result: Result<Void, JournalFailure>, _ state: ConditionLock<State>,
        _ inbox: Inbox, _ log: (LogLine) -> Void
    ) {
        guard case .failure(let failure) = result else {
            let hadFailed = state.withLock { state in
                state.isRejecting = false
                guard turn == state.wholeState else { return false }
                state.wholeState = nil
                return state.logged.take() != nil
            }
            if hadFailed {
                log(
                    LogLine(
                        .info, "The journal works again and was rewritten from memory", component: "journal"))
            }
            return inbox.journalAdvanced(to: turn)
        }
        state.change { state in
            let isOfWholeState = turn == state.wholeState
            if isOfWholeState { state.wholeState = nil }
            // After a failure the writer rejects all commits. Do not treat those rejections as new failures.
            if !state.isRejecting || isOfWholeState { state.failure = (failure, isOfWholeState) }
            if !state.isRejecting { state.failedWrite = (failure.text, SystemClock.steady() + .hours(1)) }
            state.isRejecting = true
        }
    }

    private func run(isBroken: Bool) {
        var nextTry = SteadyTime(nanoseconds: 0)
        if isBroken { recover(&nextTry) }
        while let problem = nextProblem() {
            guard case .failure(let cause, let isOfWholeState) = problem else {
                recover(&nextTry)
                continue
            }
            var failure = cause
            if isOfWholeState {
                // The rewrite itself has failed. Another immediate rewrite would delay responses and
                // notifications again, so continue from memory and retry later.
                nextTry = SystemClock.now().steady + retryInterval
            } else if failure.needsWholeState || SystemClock.isDue(nextTry) {
                // The files were removed or replaced, or a single write failed. If a probe shows that the
                // disk works, rewrite the whole state at once, and let the effects wait for that.
                if !failure.needsWholeState {
                    nextTry = SystemClock.now().steady + retryInterval
                    let message = "A write to the journal failed: its file will be replaced from memory"
                    log(LogLine(.error, message, component: "journal", [LogField("err", failure.text)]))
                }
                guard let other = test(stateSize) else {
                    resume()
                    continue
                }
                failure = other
            }
            continueFromMemory(failure)
            recover(&nextTry)
        }
    }

    private enum Problem {
        case failure(JournalFailure, isOfWholeState: Bool)
        /// The engine has timed out and already runs from memory.
        case overdue
    }

    /// Waits for the next failure. Returns nil if the journal is closed.
    private func nextProblem() -> Problem? {
        state.wait { state -> Problem?? in
            if state.isClosing { return .some(nil) }
            if state.isOverdue { return .some(.overdue) }
            return state.failure.take().map { .some(.failure($0.cause, isOfWholeState: $0.isOfWholeState)) }
        }
    }

    /// Reports a failure to the engine. From then on nothing waits for the disk.
    private func continueFromMemory(_ failure: JournalFailure) {
        if state.withLock({ $0.isClosing }) { return }
        inbox.submit(.journal(failure: failure.text))
        report(failure)
    }

    /// Logs a failure, unless it repeats the last one.
    private func report(_ failure: JournalFailure) {
        guard state.withLock({ exchange(&$0.logged, with: failure.text) }) != failure.text else { return }
        let message =
            "The journal cannot be written; running from memory and rejecting silences until it recovers"
        log(LogLine(.error, message, component: "journal", [LogField("err", failure.text)]))
    }

    /// Makes the engine rewrite its whole state, which recovers from all failures so far.
    private func resume() {
        state.withLock { ($0.isOverdue, $0.failure) = (false, nil) }
        inbox.submit(.journal(failure: nil))
    }

    /// Probes the journal until it works or is closed, and then has the whole state rewritten. The first
    /// probe runs immediately, unless the previous one ended less than `retryInterval` ago.
    private func recover(_ nextTry: inout SteadyTime) {
        while true {
            let isClosing: Bool? = state.wait(until: nextTry) { $0.isClosing ? true : nil }
            if isClosing == true { return }
            let size = stateSize
            let dueAt = SystemClock.steady() + deadline
            let result = test(size)
            // A probe that succeeds after the deadline proves little: the disk may have just recovered, or
            // may still be too slow. So probe again. The exception is a journal whose write has failed. Its
            // probe writes much more than a commit, and is allowed to be slow.
            if result == nil, SystemClock.isDue(dueAt), writer.stats.isHealthy { continue }
            nextTry = SystemClock.now().steady + retryInterval
            guard let failure = result else { break }
            // Report the error if it has changed, because the operator may need a different remedy.
            if state.withLock({ $0.logged }) != failure.text { continueFromMemory(failure) }
        }
        if let missed = writer.takeMissed() { submit(missed: missed) }
        resume()
    }

    /// Submits the stored state that could not be read at startup, as if it came from peers and clients.
    private func submit(missed: [Change]) {
        let view = waitForResult { views.read($0) }
        var late = LateState(view, now: SystemClock.now().wall)
        for change in missed { late.take(change) }
        for input in late.inputs { inbox.submit(input) }
        exporter.importFiles()
    }

    /// The disk space that the in-memory state needs. Reading this on the engine's thread would deadlock.
    private var stateSize: StateSize { StateSize(waitForResult { views.read($0) }) }

    /// Probes the disk. A healthy journal tries a commit. A failed journal checks whether it can write a new
    /// file with a state of this size.
    /// - Returns: The failure, or nil on success.
    private func test(_ size: StateSize) -> JournalFailure? {
        let result = waitForResult { writer.probe(for: size, $0) }
        if case .failure(let failure) = result { return failure }
        return nil
    }
}
