import AMBytes
import AMCore
import AMMessages
import AMNotify
import AMSystem
import AMText

/// Sends finished spans to the collector in batches, on a thread that runs while spans wait. Nothing else
/// waits for it: spans that do not fit into the queue are dropped, and the log says how many.
final class SpanExporter: Sendable {
    typealias Outcome = Result<IncomingResponse, TransportFailure>
    typealias Send = @Sendable (OutgoingRequest, @escaping @Sendable (Outcome) -> Void) -> Void

    private struct State {
        var collector: TraceCollector?
        var waiting: [TraceSpan] = []
        /// The number of spans that were dropped because the queue was full, and that are not logged yet.
        var dropped = 0
        /// All spans that were lost.
        var lost: UInt64 = 0
        /// The collector has asked for no requests before this time.
        var pausedUntil: SteadyTime?
        /// The collector's latest warning, which is not logged again.
        var warning = ""
        var isRunning = false
        var isStopping = false
    }

    static let queueLength = 8_192
    static let batchLength = 512
    /// How long a batch that is not full waits for more spans.
    private static let batchDelay = GoDuration.seconds(1)
    private static let retryPauses: [GoDuration] = [.seconds(1), .seconds(5), .seconds(15)]
    private static let shutdownTimeout = GoDuration.seconds(5)

    private let state = ConditionLock(State())
    private let send: Send
    private let log: @Sendable (LogLine) -> Void

    init(send: @escaping Send, log: @escaping @Sendable (LogLine) -> Void) {
        self.send = send
        self.log = log
    }

    /// Nil if tracing is off.
    var samplingFraction: Double? { state.withLock { $0.collector?.samplingFraction } }

    /// The spans that the collector did not get or rejected.
    var lostCount: UInt64 { state.withLock { $0.lost + UInt64($0.dropped) } }

    /// Sends to this collector from now on; nil switches tracing off.
    func use(_ collector: TraceCollector?) {
        state.change {
            ($0.collector, $0.pausedUntil) = (collector, nil)
            if collector == nil { $0.waiting = [] }
        }
    }

    /// Ends a span now, and exports it if its trace is sampled.
    func finish(_ span: TraceSpan) {
        guard span.context.isSampled else { return }
        var span = span
        span.end = SystemClock.wall()
        export([span])
    }

    func export(_ spans: [TraceSpan]) {
        let needsThread = state.change { state in
            guard state.collector != nil else { return false }
            let taken = spans.prefix(Self.queueLength - state.waiting.count)
            state.waiting += taken
            state.dropped += spans.count - taken.count
            defer { state.isRunning = true }
            return !state.isRunning
        }
        if needsThread { SystemThread.detached { [self] in run() } }
    }

    /// Sends the queued spans, and waits at most five seconds for that.
    func stop() {
        state.change { $0.isStopping = true }
        _ = state.wait(until: SystemClock.steady() + Self.shutdownTimeout) { $0.isRunning ? nil : true }
        let left = state.withLock { exchange(&$0.waiting, with: []).count + exchange(&$0.dropped, with: 0) }
        reportLoss(left, "the server is stopping")
    }

    private func run() {
        SystemThread.lowerPriority()
        while let batch = nextBatch() {
            switch deliver(batch) {
            case .taken(0, let warning): reportWarning(warning)
            case .taken(let rejected, let reason):
                let text = "the collector rejected them" + (reason.isEmpty ? "" : ": " + reason)
                reportLoss(min(rejected, batch.count), text)
            case .refused(let reason), .deferred(let reason, _): reportLoss(batch.count, reason)
            }
            reportLoss(state.withLock { exchange(&$0.dropped, with: 0) }, "the queue is full")
        }
    }

    /// Sends a batch with retries, and returns the last result. During shutdown, it retries at most once
    /// more.
    private func deliver(_ batch: [TraceSpan]) -> ExportResult {
        var result = attempt(batch)
        for length in Self.retryPauses {
            guard case .deferred = result, !state.withLock({ $0.isStopping }) else { break }
            pause(length) { _ in false }
            result = attempt(batch)
        }
        return result
    }

    /// Returns the next batch, or nil if no span is queued and the thread ends.
    private func nextBatch() -> [TraceSpan]? {
        pause(Self.batchDelay) { $0.waiting.count >= Self.batchLength }
        return state.change { state in
            let batch = Array(state.waiting.prefix(Self.batchLength))
            state.waiting.removeFirst(batch.count)
            state.isRunning = !batch.isEmpty
            return batch.isEmpty ? nil : batch
        }
    }

    private func pause(_ length: GoDuration, until isOver: (State) -> Bool) {
        _ = state.wait(until: SystemClock.steady() + length) { $0.isStopping || isOver($0) ? true : nil }
    }

    private func attempt(_ batch: [TraceSpan]) -> ExportResult {
        if let end = state.withLock({ $0.pausedUntil }) {
            pause(end - SystemClock.steady()) { $0.pausedUntil == nil }
        }
        let (collector, pausedUntil) = state.withLock { ($0.collector, $0.pausedUntil) }
        guard let collector else { return .taken(rejected: 0, message: "") }
        if let pausedUntil, !SystemClock.isDue(pausedUntil) {
            return .refused("the collector has asked for a pause, and the server is stopping")
        }
        let outcome = ConditionLock<Outcome?>(nil)
        send(collector.request(batch)) { result in outcome.change { $0 = result } }
        let result = collector.result(of: outcome.wait { $0 }, at: SystemClock.wall())
        if case .deferred(_, let length) = result {
            state.withLock { $0.pausedUntil = SystemClock.steady() + length }
        }
        return result
    }

    private func reportWarning(_ warning: String) {
        guard !warning.isEmpty, state.withLock({ exchange(&$0.warning, with: warning) }) != warning else {
            return
        }
        log(
            LogLine(
                .warn, "The trace collector returned a warning", component: "tracing",
                [LogField("warning", warning)]))
    }

    private func reportLoss(_ count: Int, _ reason: String) {
        guard count > 0 else { return }
        state.withLock { $0.lost += UInt64(count) }
        let fields = [LogField("spans", .int(count)), LogField("err", reason)]
        log(LogLine(.error, "Spans were not exported", component: "tracing", fields))
    }
}

extension TraceContext {
    /// Begins a span below this one, now.
    func begin(_ name: String, _ kind: TraceSpan.Kind = .internal) -> TraceSpan {
        var random = SystemRandomNumberGenerator()
        var span = TraceSpan(name, child(using: &random), parent: self, at: SystemClock.wall())
        span.kind = kind
        return span
    }
}
