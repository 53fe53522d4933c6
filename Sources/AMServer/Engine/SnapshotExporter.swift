import AMCore
import AMStore
import AMSystem
import AMText
import AMWeb

/// Writes Alertmanager's state files, `silences` and `nflog`, on a dedicated thread, and imports those that
/// another Alertmanager left. If several states arrive during a write, only the latest is written next.
///
/// A stamp is the size, modification time and digest of such a file. The journal stores the stamps, so that
/// the server can distinguish its own files from those of another program.
final class SnapshotExporter: Sendable {
    typealias Tallies = (silences: SnapshotTally, entries: SnapshotTally)

    private struct State {
        var waiting: ClusterSnapshot?
        var isRunning = false
        /// The stamps of the files as last written or read.
        var files: SnapshotFileStamps
        /// The latest stamps if the engine rejected them because it was shutting down, and otherwise nil.
        var unreported: SnapshotFileStamps?
        var tallies: Tallies = (SnapshotTally(), SnapshotTally())
        /// The files that could not be read. They are not written either.
        var unread: [SnapshotFiles.Failure] = []
        /// Whether the files are being read, and whether a thread is retrying the read.
        var isImporting = false
        var isRetrying = false
        var isClosed = false
    }

    private let state: ConditionLock<State>
    private let directory: SnapshotFiles
    /// A shadow does not touch the files, because it may share the directory with a running Alertmanager.
    private let isShadow: Bool
    private let inbox: Inbox
    /// How often a file that cannot be read is retried.
    private let retryInterval: GoDuration
    private let log: @Sendable (LogLine) -> Void

    /// `files` are the stamps of the files that this server wrote or read last.
    init(
        _ directory: SnapshotFiles, files: SnapshotFileStamps, _ inbox: Inbox, retryInterval: GoDuration,
        isShadow: Bool = false, log: @escaping @Sendable (LogLine) -> Void
    ) {
        state = ConditionLock(State(files: files))
        self.directory = directory
        self.isShadow = isShadow
        self.inbox = inbox
        self.retryInterval = retryInterval
        self.log = log
    }

    /// The counters of writing the silences and the notification log.
    var tallies: Tallies { state.withLock { $0.tallies } }

    /// Writes the files in the background.
    func export(_ snapshot: ClusterSnapshot) {
        if isShadow { return }
        let isFirst = state.withLock { state in
            state.waiting = snapshot
            defer { state.isRunning = true }
            return !state.isRunning
        }
        if isFirst { SystemThread.detached { [self] in run() } }
    }

    /// The latest stamps of the files, or nil if the engine already has them.
    var unreported: SnapshotFileStamps? { state.withLock { $0.unreported } }

    /// A warning for the status about each file that cannot be read.
    var warnings: [String] {
        state.withLock { $0.unread }.map {
            "the file \($0.name) cannot be read, so its contents are not loaded: \($0.text); make it "
                + "readable or move it away"
        }
    }

    /// Waits until everything is written.
    /// - Returns: False if `end` came first.
    func finish(until end: SteadyTime) -> Bool {
        state.wait(until: end) { $0.isRunning ? nil : true } ?? false
    }

    /// Waits for the last write, and stops retrying unreadable files.
    func close(until end: SteadyTime) {
        state.change { $0.isClosed = true }
        if finish(until: end) { return }
        log(LogLine(.error, "The disk is not responding; the silences and nflog files are out of date"))
    }

    /// Reads the files that another program has changed, logs any damage, and submits their content. A file
    /// that cannot be read is retried in the background.
    func importFiles() {
        if isShadow { return }
        let known = state.wait { state -> SnapshotFileStamps? in
            if state.isImporting || state.isRunning { return nil }
            state.isImporting = true
            return state.files
        }
        let found = directory.read(known: known, at: SystemClock.now().wall)
        if let found, !found.names.isEmpty || found.files != known { submit(found) }
        let unread = found?.unread ?? []
        let (before, needsThread) = state.change { state in
            defer { state.isRetrying = state.isRetrying || !unread.isEmpty }
            (state.files, state.isImporting) = (found?.files ?? known, false)
            return (exchange(&state.unread, with: unread), !unread.isEmpty && !state.isRetrying)
        }
        for failure in unread where !before.contains(failure) {
            let message = "Failed to read a state file; leaving it in place, will retry"
            let fields = [LogField("file", failure.name), LogField("err", failure.text)]
            log(LogLine(.error, message, component: failure.name, fields))
        }
        if needsThread { SystemThread.detached { [self] in retryImport() } }
    }

    /// Like `importFiles()`, but returns by `end` even if the volume hangs.
    func importFiles(until end: SteadyTime) {
        let isDone = ConditionLock(false)
        SystemThread.detached(isBrief: true) { [self] in
            importFiles()
            isDone.change { $0 = true }
        }
        _ = isDone.wait(until: end) { $0 ? true : nil }
    }

    private func retryImport() {
        while true {
            let isOver = state.wait(until: SystemClock.steady() + retryInterval) { state -> Bool? in
                guard state.isClosed || state.unread.isEmpty else { return nil }
                state.isRetrying = false
                return true
            }
            if isOver == true { return }
            importFiles()
        }
    }

    private func submit(_ found: SnapshotFiles.Found) {
        for damage in found.damages { log(Self.line(damage)) }
        inbox.submit(.imported(SnapshotImport(state: found.state, files: found.files, names: found.names)))
    }

    private static func line(_ damage: SnapshotFiles.Damage) -> LogLine {
        var fields = [LogField("file", damage.name), LogField("err", damage.text)]
        if let aside = damage.aside { fields.append(LogField("kept_as", aside)) }
        fields += [LogField("kept_records", .int(damage.kept)), LogField("lost", .int(damage.lost))]
        let message =
            damage.aside == nil
            ? "Failed to read a state file completely, and failed to rename it"
            : "Renamed a damaged state file; its unreadable entries are lost"
        return LogLine(.error, message, component: damage.name, fields)
    }

    private func run() {
        SystemThread.lowerPriority()
        while let snapshot = next() {
            var files = state.withLock { $0.files }
            write(SnapshotFiles.entriesName, &files.entries, \.entries) { () throws(SnapshotFiles.Failure) in
                try directory.write(snapshot.entries)
            }
            write(SnapshotFiles.silencesName, &files.silences, \.silences) {
                () throws(SnapshotFiles.Failure) in
                try directory.write(snapshot.silences)
            }
            state.withLock { $0.files = files }
            let isReported = inbox.submit(.stateFiles(files))
            state.withLock { $0.unreported = isReported ? nil : files }
        }
    }

    /// Renames a file that this server has neither written nor imported, so that it is not overwritten.
    private func setAsideIfUnknown(_ name: String, _ known: SnapshotFileStamps.Mark?) throws(SnapshotFiles
        .Failure)
    {
        let now = SystemClock.now().wall
        guard let aside = try directory.setAsideUnknown(name, known: known, at: now) else { return }
        let message = "Renamed a state file that another program wrote, to avoid overwriting it"
        log(LogLine(.warn, message, component: name, [LogField("file", name), LogField("kept_as", aside)]))
    }

    private func next() -> ClusterSnapshot? {
        state.wait { $0.isImporting ? nil : () }
        return state.change { state in
            if state.waiting == nil { state.isRunning = false }
            return state.waiting.take()
        }
    }

    /// Writes one file and updates its stamp. If fsync fails, the file is written once more.
    private func write(
        _ name: String, _ mark: inout SnapshotFileStamps.Mark?,
        _ tally: WritableKeyPath<Tallies, SnapshotTally>,
        _ body: () throws(SnapshotFiles.Failure) -> SnapshotFileStamps.Mark
    ) {
        if state.withLock({ $0.unread.contains { $0.name == name } }) { return }
        for _ in 0..<2 {
            let begun = SystemClock.now().steady
            do throws(SnapshotFiles.Failure) {
                try setAsideIfUnknown(name, mark)
                let written = try body()
                mark = written
                let seconds = (SystemClock.now().steady - begun).inSeconds
                return state.withLock { state in
                    state.tallies[keyPath: tally].seconds.observe(seconds)
                    state.tallies[keyPath: tally].bytes = written.size
                }
            } catch {
                mark = error.written ?? mark
                state.withLock { $0.tallies[keyPath: tally].failures += 1 }
                log(
                    LogLine(
                        .error, "Running maintenance failed", component: name, [LogField("err", error.text)]))
                guard error.isOfSync else { return }
            }
        }
    }
}
