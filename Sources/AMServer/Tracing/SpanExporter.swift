import AMBytes
import AMCore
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
        var dropped = 0
        var isRunning = false
        var isStopping = false
    }

    static let queueLength = 8_192
    static let batchLength = 512
    /// How long a batch that is not full waits for more spans.
    private static let batchDelay = GoDuration.seconds(1)
    private static let retryPauses: [GoDuration] = [.seconds(1), .seconds(5), .seconds(15)]
    private static let longestStop = GoDuration.seconds(5)

    private let state = ConditionLock(State())
    private let send: Send
    private let log: @Sendable (LogLine) -> Void

    init(send: @escaping Send, log: @escaping @Sendable (LogLine) -> Void) {
        self.send = send
        self.log = log
    }

    /// nil: tracing is off.
    var samplingFraction: Double? { state.withLock { $0.collector?.samplingFraction } }

    /// Sends to this collector from now on; nil switches tracing off.
    func use(_ collector: TraceCollector?) {
        state.change {
            $0.collector = collector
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

    /// Sends what waits, without pauses and for at most five seconds.
    func stop() {
        state.change { $0.isStopping = true }
        _ = state.wait(until: SystemClock.steady() + Self.longestStop) { $0.isRunning ? nil : true }
    }

    private func run() {
        SystemThread.lowerPriority()
        while let batch = nextBatch() {
            var failure = attempt(batch)
            for length in Self.retryPauses where failure?.mayRetry == true {
                pause(length) { _ in false }
                failure = attempt(batch)
            }
            if let failure { reportLoss(batch.count, failure.text) }
            let dropped = state.withLock { exchange(&$0.dropped, with: 0) }
            if dropped > 0 { reportLoss(dropped, "the queue is full") }
        }
    }

    /// nil: no span waits, and the thread ends.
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

    private func attempt(_ batch: [TraceSpan]) -> TraceCollector.Failure? {
        guard let collector = state.withLock({ $0.collector }) else { return nil }
        let outcome = ConditionLock<Outcome?>(nil)
        send(collector.request(batch)) { result in outcome.change { $0 = result } }
        return collector.failure(of: outcome.wait { $0 })
    }

    private func reportLoss(_ count: Int, _ reason: String) {
        let fields = [LogField("spans", .int(count)), LogField("err", reason)]
        log(LogLine(.error, "Spans were not exported", component: "tracing", fields))
    }
}

extension TraceContext {
    /// Begins a span below this one, now.
    func begin(_ name: String, _ kind: TraceSpan.Kind = .internal) -> TraceSpan {
        var random = SecureRandom()
        var span = TraceSpan(name, child(using: &random), parent: self, at: SystemClock.wall())
        span.kind = kind
        return span
    }
}
