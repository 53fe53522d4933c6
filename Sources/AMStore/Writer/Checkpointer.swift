import AMSystem

/// Copies the write-ahead log into the file beside the commits, on a thread that opens a second connection
/// for each request. (Measured: checkpoints inside commits make the slowest percent of them ten times
/// slower.)
///
/// SQLite before 3.51.3 may lose pages if a checkpoint begins in a log that is already copied completely,
/// while another connection starts that log again. So a pass is requested only when the log has pages that
/// were never copied, and no other copy runs until it is finished: then no commit can restart the log during
/// the pass.
final class Checkpointer: Sendable {
    struct State: Sendable {
        var isAsked = false
        var isBusy = false
        var isStopping = false
        /// Whether the writer waits for the end of a pass.
        var isAwaited = false
        var passes: UInt64 = 0
        var failures: UInt64 = 0
    }

    /// The counts of finished passes.
    struct Progress: Sendable {
        var passes: UInt64
        var failures: UInt64
    }

    let shared = ConditionLock(State())
    private let thread: SystemThread

    init(path: String, fileLayer: String?) {
        let shared = self.shared
        thread = SystemThread { Self.run(shared, path, fileLayer) }
    }

    private static func run(_ shared: ConditionLock<State>, _ path: String, _ fileLayer: String?) {
        while true {
            let continues = shared.wait { state in
                if state.isStopping { return false }
                guard state.isAsked else { return nil }
                state.isAsked = false
                state.isBusy = true
                return true
            }
            guard continues else { return }
            var isCopied = false
            do throws(SQLiteFailure) {
                // A file that is gone must not be created again, empty.
                let database = try Database(path: path, vfs: fileLayer, creates: false)
                // Only the writer may remove a log: this file may have been set aside meanwhile.
                database.setKeepsLogOnClose(true)
                // A connection finds the log when it first reads.
                _ = try database.integer("PRAGMA schema_version")
                _ = try database.checkpoint()
                // SQLite leaves this to the pass that copies the last page, which is the writer's.
                try database.synchronizeFile()
                isCopied = true
            } catch {
                // The log only stays longer: the failure is counted, and the copy is tried again when the log
                // has grown.
            }
            shared.change { state in
                state.isBusy = false
                state.passes += 1
                if !isCopied { state.failures += 1 }
            }
        }
    }

    /// Requests a pass.
    /// Returns: false if one is requested or running.
    func request() -> Bool {
        shared.change { state in
            guard !state.isBusy, !state.isAsked else { return false }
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
