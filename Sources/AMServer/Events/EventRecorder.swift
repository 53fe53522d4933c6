import AMConfig
import AMCore
import AMHTTPClient
import AMNet
import AMNotify
import AMSystem
import AMText
import AMWeb
import Synchronization

/// The feature `event-recorder`: passes each event to the workers of all outputs. Submitting never blocks.
final class EventRecorder: Sendable {
    private struct State {
        var current: [OutputWorker] = []
        /// The workers that a reload has replaced, and that may still have events to send.
        var retired: [OutputWorker] = []
        /// The counters and rate-limited log of each output, by the output's name.
        var reports: [String: OutputReport] = [:]
        /// This node's position in the cluster at the latest event.
        var position = 0
        var isClosed = false
    }

    /// How long the outputs may take for their last events: at shutdown, and after a reload has replaced
    /// them.
    private static let stopTime = GoDuration.seconds(5)
    private static let replacementTime = GoDuration.seconds(30)
    /// How long a reload waits to learn whether the new outputs can be created.
    private static let creationTime = GoDuration.seconds(5)

    private let state = ConditionLock(State())
    private let context: OutputContext
    private let log: @Sendable (LogLine) -> Void

    init(_ settings: EventRecorderSettings, client: HTTPClient, log: @escaping @Sendable (LogLine) -> Void) {
        self.log = log
        var system = SystemRandomNumberGenerator()
        context = OutputContext(
            schema: EventSchema(instance: HostName.current(), seed: system.next()), client: client,
            environment: ProcessEnvironment.trust)
        let workers = start(OutputSettings.all(in: settings), besides: [])
        let startup = QueuedEvent(.alertmanagerStartupEvent, at: SystemClock.wall(), position: 0)
        for worker in workers { worker.submit([startup]) }
        state.withLock { $0.current = workers }
        SystemThread.detached { [self] in
            SystemThread.blockSignals()
            watch()
        }
    }

    var stats: EventRecorderStats {
        let (workers, reports) = state.withLock { ($0.current, $0.reports) }
        var stats = EventRecorderStats()
        stats.queueLength = workers.map(\.queueLength).max() ?? 0
        stats.outputs = reports.mapValues { report in report.counts.withLock { $0 } }
        // Export zeros too: an alerting rule only sees the first loss if the counter existed before it.
        for kind in RecordedEvent.Kind.allCases {
            let type = kind.names.label
            stats.dropped[type] = stats.outputs.values.reduce(0) { $0 + ($1.droppedFromQueue[type] ?? 0) }
        }
        return stats
    }

    func submit(_ batch: EventBatch) {
        let events = batch.events.compactMap { QueuedEvent($0, of: batch) }
        let workers: [OutputWorker] = state.withLock { state in
            state.position = batch.position
            return events.isEmpty ? [] : state.current
        }
        for worker in workers { worker.submit(events) }
    }

    /// Switches to the outputs of this section. Unchanged outputs keep running. If a new output cannot be
    /// created, the old outputs are kept, unless none of them works. Call this from one thread at a time.
    func configure(_ section: EventRecorderSettings) {
        let before = state.withLock { $0.current }
        var unused = before
        var kept: [OutputWorker] = []
        var added: [OutputSettings] = []
        for settings in OutputSettings.all(in: section) {
            if let index = unused.firstIndex(where: { $0.settings == settings }) {
                kept.append(unused.remove(at: index))
            } else {
                added.append(settings)
            }
        }
        let made: [OutputWorker] = start(added, besides: kept)
        let now = SystemClock.steady()
        if before.contains(where: { $0.creationFailure(by: now) == nil }),
            made.contains(where: { $0.creationFailure(by: now + Self.creationTime) != nil })
        {
            log(
                LogLine(
                    .error, "Failed to create the new event recorder outputs; keeping the previous ones",
                    component: "eventrecorder"))
            for worker in made { worker.retire(by: now) }
            return
        }
        let replaced: [OutputWorker] = state.withLock { state in
            if state.isClosed { return made }
            state.current = kept + made
            state.retired += unused
            return unused
        }
        for worker in replaced { worker.retire(by: SystemClock.steady() + Self.replacementTime) }
    }

    /// Records the shutdown and waits for the outputs, but not for one that hangs.
    func close() {
        let last: State = state.change { state in
            defer { (state.current, state.retired, state.isClosed) = ([], [], true) }
            return state
        }
        let shutdown = QueuedEvent(
            .alertmanagerShutdownEvent, at: SystemClock.wall(), position: last.position)
        let end = SystemClock.steady() + Self.stopTime
        for worker in last.current { worker.retire(by: end, last: shutdown) }
        for worker in last.retired { worker.retire(by: end) }
        for worker in last.current + last.retired { worker.awaitEnd(until: end + Self.stopTime) }
        logLosses(dueBy: end + .hours(1))
    }

    /// Starts outputs, with names that differ from each other and from those of `kept`.
    private func start(_ outputs: [OutputSettings], besides kept: [OutputWorker]) -> [OutputWorker] {
        var taken: Set<String> = Set(kept.map(\.report.name))
        return outputs.map { settings in
            let name: String = settings.name(besides: taken)
            taken.insert(name)
            let report = state.withLock { state in
                let report = state.reports[name] ?? OutputReport(name: name, log: log)
                state.reports[name] = report
                return report
            }
            return OutputWorker(settings, context, report)
        }
    }

    /// Cleans up retired workers and logs lost events, once a second. This needs its own thread, because a
    /// worker's thread is blocked while its output hangs.
    private func watch() {
        while state.wait(until: SystemClock.steady() + .seconds(1), { $0.isClosed ? true : nil }) == nil {
            let now = SystemClock.steady()
            let over = state.withLock { $0.retired }.filter { $0.awaitEnd(until: now) }
            state.withLock { $0.retired.removeAll { worker in over.contains { $0 === worker } } }
            logLosses(dueBy: now)
        }
    }

    private func logLosses(dueBy time: SteadyTime) {
        let reports = state.withLock { $0.reports }
        for (_, report) in reports.sorted(by: { $0.key < $1.key }) { report.logLosses(dueBy: time) }
    }
}
