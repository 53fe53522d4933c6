import AMSystem

/// Runs SQLite checkpoints on a background thread. Each such checkpoint is called a pass, and opens its own
/// connection. (Measured: checkpoints inside commits make the slowest 1% of commits ten times slower.)
///
/// SQLite before 3.51.3 may lose pages if a checkpoint begins while a commit restarts the write-ahead log
/// from its beginning. A commit only does that when the whole log is already copied. So a pass is requested
/// only when the log has pages that were never copied. No other checkpoint may run until the pass is
/// finished, because it could copy those pages first.
final class Checkpointer: Sendable {
    struct State: Sendable {
        var isAsked = false
        var isBusy = false
        var isStopping = false
        /// Whether the writer waits for the end of a pass.
        var isAwaited = false
        var passes: UInt64 = 0
        var failures: UInt64 = 0
        /// The error of a pass that may have lost pages, until the writer takes it. No pass begins meanwhile.
        var loss: SQLiteFailure?
    }

    /// The counts of finished passes.
    struct Progress: Sendable {
        var passes: UInt64
        var failures: UInt64
    }

    let shared = ConditionLock(State())
    private let thread: SystemThread

    /// `lost` is called on the checkpointer's thread when `takeLoss` has something to return.
    init(path: String, _ options: JournalOptions, lost: @escaping @Sendable () -> Void) {
        let shared = self.shared
        thread = SystemThread { Self.run(shared, path, options, lost) }
    }

    private static func run(
        _ shared: ConditionLock<State>, _ path: String, _ options: JournalOptions, _ lost: () -> Void
    ) {
        while true {
            let continues = shared.wait { state in
                if state.isStopping { return false }
                guard state.isAsked else { return nil }
                state.isAsked = false
                state.isBusy = true
                return true
            }
            guard continues else { return }
            var (hasBegun, isCopied) = (false, false)
            var loss: SQLiteFailure?
            do throws(SQLiteFailure) {
                // A file that is gone must not be created again, empty.
                let database = try Database(path: path, vfs: options.fileLayer, creates: false)
                // Keep the write-ahead log when this connection closes. Only the writer may remove it,
                // because the file may have been renamed and replaced meanwhile.
                database.setKeepsLogOnClose(true)
                // `schema_version` is a read, which makes the new connection open the write-ahead log.
                try database.run("PRAGMA schema_version; PRAGMA synchronous = FULL; PRAGMA mmap_size = 0")
                hasBegun = true
                do throws(SQLiteFailure) { _ = try database.checkpoint() } catch {
                    guard error.isBusy else { throw error }
                    // A checkpoint fails as busy while a commit writes the WAL index header. A read waits for
                    // that commit, so read and then retry.
                    try database.run("PRAGMA schema_version")
                    _ = try database.checkpoint()
                }
                // Fsync the database file now. SQLite itself only does so in the checkpoint that copies the
                // log's last page. That checkpoint usually runs on the writer's thread, where a long fsync
                // would delay commits.
                try database.synchronizeFile()
                isCopied = true
            } catch {
                // If the pass wrote nothing, no page can be lost. It only counts as a failure, and the
                // writer's own checkpoint copies the log later.
                if hasBegun, !error.isBusy { loss = error }
            }
            shared.change { state in
                state.isBusy = false
                state.passes += 1
                if !isCopied { state.failures += 1 }
                state.loss = loss
            }
            if loss != nil { lost() }
        }
    }

    /// Returns and clears the error of a pass after which the file may lack pages that SQLite considers
    /// copied.
    func takeLoss() -> SQLiteFailure? { shared.withLock { $0.loss.take() } }

    /// Requests a pass.
    /// - Returns: False if one is requested or running, or the last one has lost pages.
    func request() -> Bool {
        shared.change { state in
            guard !state.isBusy, !state.isAsked, state.loss == nil else { return false }
            state.isAsked = true
            return true
        }
    }

    /// Whether no pass is requested or running.
    var isIdle: Bool { shared.withLock { !$0.isBusy && !$0.isAsked } }

    /// The counts of finished passes.
    var progress: Progress {
        shared.withLock { Progress(passes: $0.passes, failures: $0.failures) }
    }

    /// Waits until no pass is requested or running.
    func settle() {
        if isIdle { return }
        shared.change { $0.isAwaited = true }
        _ = shared.wait { $0.isBusy || $0.isAsked ? nil : true }
        shared.withLock { $0.isAwaited = false }
    }

    /// Ends the thread after the running pass.
    func stop() {
        shared.change { $0.isStopping = true }
        thread.join()
    }
}
