import AMConfig
import AMCore
import AMHTTPClient
import AMMessages
import AMNet
import AMNotify
import AMSystem
import AMText
import Synchronization

/// Posts events as JSON: each on its own, or many in one array.
final class WebhookEventOutput: EventOutput {
    private let settings: EventRecorderSettings.WebhookOutput
    private let poster: EventPoster
    /// The array that is being filled, without its closing bracket.
    private var batch = EventPoster.Body()
    private var batchDueAt: SteadyTime?

    init(
        _ given: EventRecorderSettings.WebhookOutput, _ client: HTTPClient, _ report: OutputReport,
        wake: @escaping @Sendable () -> Void
    ) throws(TextFailure) {
        settings = given.withDefaults
        let headers = HTTPFields([
            .init("Content-Type", "application/json"),
            .init("User-Agent", "Alertmanager/\(ProgramVersion.compatible)"),
        ])
        var request = OutgoingRequest(method: "POST", url: settings.url?.text ?? "", headers: headers)
        request.dialer = "eventrecorder"
        request.timeoutMilliseconds = Int(settings.timeout.nanoseconds / 1_000_000)
        do throws(ConfigError) {
            request.options = try HTTPClientOptions(settings.http ?? .standard, .system)
        } catch {
            throw TextFailure(error.text)
        }
        poster = EventPoster(request, settings, client, report, wake: wake)
    }

    var hasRoom: Bool { poster.hasRoom }

    func send(_ event: RecordedEvent) -> Int {
        let json = event.json
        guard settings.batch else {
            poster.submit(EventPoster.Body(bytes: json, events: 1))
            return json.count
        }
        if batch.bytes.count + json.count + 2 > settings.batchMaxBytes { endBatch() }
        if batch.events == 0 { batchDueAt = SystemClock.steady() + settings.batchFlushInterval }
        batch.bytes.append(UInt8(ascii: batch.events == 0 ? "[" : ","))
        batch.bytes += json
        batch.events += 1
        if batch.events >= settings.batchMaxEvents || batch.bytes.count + 1 >= settings.batchMaxBytes {
            endBatch()
        }
        return json.count
    }

    func poll(at now: SteadyTime) -> SteadyTime? {
        guard hasRoom else { return nil }
        if let batchDueAt, batchDueAt <= now { endBatch() }
        return batchDueAt
    }

    func finish() -> Bool {
        endBatch()
        return poster.isIdle
    }

    func abandon() -> Int { batch.events + poster.cancel() }

    private func endBatch() {
        guard batch.events > 0 else { return }
        batch.bytes.append(UInt8(ascii: "]"))
        poster.submit(batch)
        (batch, batchDueAt) = (EventPoster.Body(), nil)
    }
}

/// Sends the requests of one output, `workers` at a time, and retries those that fail.
private final class EventPoster: Sendable {
    struct Body {
        var bytes: [UInt8] = []
        var events = 0
    }

    private struct State {
        var waiting = FIFOQueue<Body>()
        /// The events that wait or are being posted.
        var events = 0
        var workers: [Int: Task<Void, Never>] = [:]
        var nextWorker = 0
    }

    private static let maxBackoff = GoDuration.seconds(30)

    private let state = Mutex(State())
    private let request: OutgoingRequest
    private let settings: EventRecorderSettings.WebhookOutput
    private let client: HTTPClient
    private let report: OutputReport
    private let wake: @Sendable () -> Void

    init(
        _ request: OutgoingRequest, _ settings: EventRecorderSettings.WebhookOutput, _ client: HTTPClient,
        _ report: OutputReport, wake: @escaping @Sendable () -> Void
    ) {
        self.request = request
        self.settings = settings
        self.client = client
        self.report = report
        self.wake = wake
    }

    var isIdle: Bool { state.withLock { $0.workers.isEmpty } }

    /// Whether another request can be queued. The queue holds one request for each worker.
    var hasRoom: Bool { state.withLock { $0.waiting.count < settings.workers } }

    func submit(_ body: Body) {
        state.withLock { state in
            state.waiting.append(body)
            state.events += body.events
            if state.workers.count < settings.workers {
                let number = state.nextWorker
                state.nextWorker += 1
                state.workers[number] = Tasks.start { await self.work(as: number) }
            }
        }
    }

    /// Cancels all requests, and returns the number of events in them.
    func cancel() -> Int {
        let last = state.withLock { exchange(&$0, with: State()) }
        for worker in last.workers.values { worker.cancel() }
        return last.events
    }

    private func work(as number: Int) async {
        while let body = next(for: number) {
            let failure = await post(body)
            let wasCancelled = state.withLock { state in
                guard state.workers[number] != nil else { return true }
                state.events -= body.events
                return false
            }
            if let failure, !wasCancelled { report.drop(body.events, because: failure) }
        }
    }

    /// Returns the next body, or nil if none is left and the worker ends.
    private func next(for worker: Int) -> Body? {
        defer { wake() }
        return state.withLock { state in
            let body = state.waiting.popFirst()
            if body == nil { state.workers[worker] = nil }
            return body
        }
    }

    /// Sends a body, with retries. Returns the error of the last attempt, or nil on success.
    private func post(_ body: Body) async -> String? {
        var request = request
        request.body = body.bytes
        var backoff = min(settings.retryBackoff, Self.maxBackoff)
        var attemptsLeft = settings.maxRetries
        while !Task.isCancelled {
            guard let failure = await attempt(request) else { return nil }
            attemptsLeft -= 1
            if attemptsLeft == 0 { return failure }
            report.warn("Failed to post events, will retry", failure)
            await Tasks.sleep(for: backoff)
            backoff = min(backoff * 2, Self.maxBackoff)
        }
        return "the output was closed"
    }

    private func attempt(_ request: OutgoingRequest) async -> String? {
        do throws(TransportFailure) {
            let status = try await client.send(request).status
            return (200..<300).contains(status) ? nil : "unexpected status code \(status)"
        } catch {
            return error.redactedText
        }
    }
}
