import AMConfig
import AMCore
import AMNet
import AMNotify
import AMSystem
import AMText
import AMWeb
import Synchronization

/// The feature `event-recorder`: a queue, and a thread that encodes its events and hands them to the outputs.
/// Whoever submits events never waits.
final class EventRecorder: Sendable {
    private enum Job {
        case record(EventBatch)
        case configure(EventRecorderSettings)
        case stop
    }

    private struct State {
        var jobs = FIFOQueue<Job>()
        var stats = EventRecorderStats()
        var reports: [String: OutputReport] = [:]
        var isClosed = false
    }

    /// Limit: while this many events wait, further ones are dropped.
    static let queueLength = 8192
    /// How long the outputs may take for their last events at a stop.
    private static let stopTime = GoDuration.seconds(5)

    private let state = ConditionLock(State())

    init(_ settings: EventRecorderSettings, client: HTTPClient, log: @escaping @Sendable (LogLine) -> Void) {
        let started = SystemClock.wall()
        SystemThread.detached { [self] in
            SystemThread.blockSignals()
            var schema = EventSchema(instance: ExternalURL.hostName(), seed: Server.seed())
            var outputs = EventOutputs(client: client, instance: schema.instance, log: log) { [self] in
                report(for: $0, log)
            }
            outputs.configure(settings)
            outputs.send(schema.startup(at: started))
            run(&outputs, &schema)
            state.change { $0.isClosed = true }
        }
    }

    var stats: EventRecorderStats {
        var (stats, reports) = state.withLock { ($0.stats, $0.reports) }
        stats.outputs = reports.mapValues { report in report.counts.withLock { $0 } }
        return stats
    }

    /// The events of a turn are queued or dropped together.
    func submit(_ batch: EventBatch) {
        state.change { state in
            if state.stats.queueLength < Self.queueLength {
                state.stats.queueLength += batch.events.count
                state.jobs.append(.record(batch))
            } else {
                for kind in batch.events.lazy.compactMap({ RecordedEvent.Kind($0) }) {
                    state.stats.dropped[kind.names.label, default: 0] += 1
                }
            }
        }
    }

    /// Later events go to the outputs of this section.
    func configure(_ settings: EventRecorderSettings) {
        state.change { $0.jobs.append(.configure(settings)) }
    }

    /// Records the shutdown and waits for the outputs, but not for one that hangs.
    func close() {
        state.change { $0.jobs.append(.stop) }
        state.wait(until: SystemClock.steady() + Self.stopTime * 2) { $0.isClosed ? () : nil }
    }

    private func report(for name: String, _ log: @escaping @Sendable (LogLine) -> Void) -> OutputReport {
        state.withLock { state in
            let report = state.reports[name] ?? OutputReport(name: name, log: log)
            state.reports[name] = report
            return report
        }
    }

    private func run(_ outputs: inout EventOutputs, _ schema: inout EventSchema) {
        var isStopping = false
        while true {
            let dueAt = outputs.poll()
            if isStopping, dueAt == nil { return }
            switch state.wait(until: dueAt, { $0.jobs.popFirst() }) {
            case .record(let batch):
                schema.position = batch.position
                for event in batch.events where !outputs.current.isEmpty {
                    if let recorded = schema.translate(event, at: batch.time) { outputs.send(recorded) }
                }
                state.withLock { $0.stats.queueLength -= batch.events.count }
            case .configure(let settings): if !isStopping { outputs.configure(settings) }
            case .stop:
                outputs.send(schema.shutdown(at: SystemClock.wall()))
                outputs.retire(within: Self.stopTime)
                isStopping = true
            case nil: break
            }
        }
    }
}
