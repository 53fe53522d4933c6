import AMCore
import AMStore
import AMSystem
import AMText
import AMWeb

/// Writes the state files of Alertmanager on a thread of its own, and reads those that another Alertmanager
/// left. It always writes the latest state; states that arrive during a write replace each other.
final class SnapshotExporter: Sendable {
    typealias Tallies = (silences: SnapshotTally, entries: SnapshotTally)

    private struct State {
        var waiting: ClusterSnapshot?
        var isRunning = false
        /// The stamps of the files as last written or read.
        var files: SnapshotFileStamps
        /// The stamps that the engine did not accept any more; nil: it knows them all.
        var unreported: SnapshotFileStamps?
        var tallies: Tallies = (SnapshotTally(), SnapshotTally())
    }

    private let state: ConditionLock<State>
    private let folder: SnapshotFiles
    private let inbox: Inbox
    private let log: @Sendable (LogLine) -> Void

    /// `files` are the stamps of the files that this server wrote or read last.
    init(
        _ folder: SnapshotFiles, files: SnapshotFileStamps, _ inbox: Inbox,
        log: @escaping @Sendable (LogLine) -> Void
    ) {
        state = ConditionLock(State(files: files))
        self.folder = folder
        self.inbox = inbox
        self.log = log
    }

    /// The counters of writing the silences and the notification log.
    var tallies: Tallies { state.withLock { $0.tallies } }

    /// Has the files written; does not wait for it.
    func export(_ snapshot: ClusterSnapshot) {
        let isFirst = state.withLock { state in
            state.waiting = snapshot
            defer { state.isRunning = true }
            return !state.isRunning
        }
        if isFirst { SystemThread.detached { [self] in run() } }
    }

    /// Waits until everything is written.
    /// Returns: the stamps of the files, if the engine does not know them.
    func finish() -> SnapshotFileStamps? {
        state.wait { state -> SnapshotFileStamps?? in state.isRunning ? nil : .some(state.unreported) }
    }

    /// Reads the files that another Alertmanager wrote, and logs what it finds.
    /// Returns: their content as inputs for the engine.
    func importFiles() -> [Input] {
        let known = state.withLock { $0.files }
        guard let found = folder.read(known: known, at: SystemClock.now().wall) else { return [] }
        state.withLock { $0.files = found.files }
        for damage in found.damages { log(Self.line(damage)) }
        if found.damages.count(where: { $0.kept == 0 }) < found.names.count {
            let fields = [
                LogField("files", .list(found.names)),
                LogField("silences", .int(found.state.silences.count)),
                LogField("log_entries", .int(found.state.entries.count)),
            ]
            log(LogLine(.info, "Taking over the state that another Alertmanager left", fields))
        }
        return [.mesh(found.state, isJoin: false), .stateFiles(found.files)]
    }

    private static func line(_ damage: SnapshotFiles.Damage) -> LogLine {
        var fields = [LogField("file", damage.name), LogField("err", damage.text)]
        if let aside = damage.aside { fields.append(LogField("kept_as", aside)) }
        fields += [LogField("kept_records", .int(damage.kept)), LogField("lost", .int(damage.lost))]
        let words =
            damage.aside == nil
            ? "A file of state cannot be read whole, nor set aside"
            : "A file of state was damaged and has been set aside"
        return LogLine(.error, words, component: damage.name, fields)
    }

    private func run() {
        SystemThread.lowerPriority()
        while let snapshot = next() {
            var files = state.withLock { $0.files }
            write(SnapshotFiles.entriesName, &files.entries, \.entries) { () throws(SnapshotFiles.Failure) in
                try folder.write(snapshot.entries)
            }
            write(SnapshotFiles.silencesName, &files.silences, \.silences) {
                () throws(SnapshotFiles.Failure) in
                try folder.write(snapshot.silences)
            }
            state.withLock { $0.files = files }
            let isReported = inbox.submit(.stateFiles(files))
            state.withLock { $0.unreported = isReported ? nil : files }
        }
    }

    /// Sets a file aside that this server did not write or read, so that it is not overwritten.
    private func keepUnknown(_ name: String, _ known: SnapshotFileStamps.Mark?) throws(SnapshotFiles.Failure)
    {
        let now = SystemClock.now().wall
        guard let aside = try folder.setAsideUnknown(name, known: known, at: now) else { return }
        let words = "A file of state that this server did not write has been set aside"
        log(LogLine(.warn, words, component: name, [LogField("file", name), LogField("kept_as", aside)]))
    }

    private func next() -> ClusterSnapshot? {
        state.change { state in
            if state.waiting == nil { state.isRunning = false }
            return state.waiting.take()
        }
    }

    /// Writes one file and updates its stamp. After a failed synchronization it is written once more.
    private func write(
        _ name: String, _ mark: inout SnapshotFileStamps.Mark?,
        _ tally: WritableKeyPath<Tallies, SnapshotTally>,
        _ body: () throws(SnapshotFiles.Failure) -> SnapshotFileStamps.Mark
    ) {
        for _ in 0..<2 {
            let begun = SystemClock.now().steady
            do throws(SnapshotFiles.Failure) {
                try keepUnknown(name, mark)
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
