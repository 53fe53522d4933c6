import AMCore
import AMNotify
import AMSystem
import AMText
import Synchronization

/// Detects presses of Pushover's acknowledge button by polling the receipt that Pushover issues for each such
/// message. `ReceiptPollSchedule` schedules the requests, and `PressFetchers` decides which node of a cluster makes
/// them. The task starts with the first configuration in which Pushover has a button.
final class ReceiptReader: Sendable {
    /// How often the notification log is checked for receipts to poll or to cancel.
    private static let reviewInterval = GoDuration.seconds(2)

    private let task = Mutex<Task<Void, Never>?>(nil)

    /// Starts the task if the configuration needs it. Call this after each configuration takes effect.
    func start(ifNeededBy configuration: LoadedConfiguration, _ engine: RunningEngine) {
        guard engine.services.clients != nil, !configuration.receiptSources.isEmpty else { return }
        task.withLock { task in
            guard task == nil else { return }
            task = Tasks.start {
                var rounds = Rounds(engine)
                while !Task.isCancelled {
                    await rounds.run(until: SystemClock.steady() + Self.reviewInterval)
                }
            }
        }
    }

    func stop() { task.withLock { $0?.cancel() } }
}

/// The state of the reader's task.
private struct Rounds {
    private typealias Source = (receipts: PushoverReceipts, channel: AckChannelMonitor.Handle)

    private let engine: RunningEngine
    private let acknowledger: Acknowledger
    private var rounds = ReceiptPollSchedule()
    /// The integrations whose receipts this node polls. A Pushover message repeats its alarm until somebody
    /// presses its button. So an integration that a reload has removed stays here while it has such messages.
    private var sources: [IntegrationID: Source] = [:]

    init(_ engine: RunningEngine) { (self.engine, acknowledger) = (engine, Acknowledger(engine)) }

    private var monitor: AckChannelMonitor { engine.services.ackChannels }

    /// Updates the list of receipts to poll, and then makes the requests that are due before `end`.
    mutating func run(until end: SteadyTime) async {
        await review()
        while !Task.isCancelled, let (request, due) = rounds.next, due < end {
            await sleep(until: due)
            rounds.reschedule(after: await outcome(of: request), of: request, at: SystemClock.steady())
            if SystemClock.isDue(end) { break }
        }
        await sleep(until: end)
    }

    private func sleep(until moment: SteadyTime) async {
        let left = moment - SystemClock.steady()
        if left > .zero { await Tasks.sleep(for: left) }
    }

    private mutating func review() async {
        guard let view = await acknowledger.view() else { return }
        let fetchers = PressFetchers(view, at: view.currentTime.wall)
        let configured = engine.configurations.configuration(of: view.generation)?.receiptSources ?? [:]
        // any order, each is decided by itself
        for (id, source) in sources {
            if !fetchers.isOwn(id.name) {
                rounds.forget(id)
            } else if let news = monitor.news(about: source.channel, for: fetchers) {
                // If the engine is too busy to accept the input, the next review submits it again.
                _ = engine.inbox.submit(news)
            }
        }
        use(configured.filter { fetchers.isOwn($0.key.name) })
        rounds.review(view, at: view.currentTime) { [sources] in sources[$0] != nil }
    }

    private mutating func use(_ configured: [IntegrationID: PushoverReceipts]) {
        let sounding = rounds.integrations
        // any order, each is opened or closed by itself
        for (id, source) in sources where configured[id] == nil && !sounding.contains(id) {
            monitor.close(source.channel)
            sources[id] = nil
        }
        // any order, as above
        for (id, receipts) in configured {
            sources[id] = (receipts, sources[id]?.channel ?? monitor.open(.pushover, name: id.name))
        }
    }

    private func outcome(of request: ReceiptRequest) async -> ReceiptPollSchedule.Outcome {
        guard let (receipts, channel) = sources[request.receipt.integration] else { return .over }
        let outcome = await receipts.send(request, over: engine.integrationContext)
        if case .failed(let cause, let retryAfter) = outcome {
            // Each receipt has its own backoff, so that a failing receipt does not delay the others.
            if !Task.isCancelled { monitor.failed(channel, cause) }
            return .failed(retryAfter: retryAfter)
        }
        monitor.succeeded(channel)
        guard outcome == .pressed, case .read(let receipt) = request else {
            return outcome == .over ? .over : .responded
        }
        let result = await acknowledger.acknowledge(receipt)
        if result.kind == .refused {
            let fields = [
                LogField("integration", receipt.integration.name), LogField("err", result.notice.text),
            ]
            engine.services.log(LogLine(.warn, "Rejected an acknowledgement from Pushover", fields))
        }
        return result.kind == .unavailable ? .pressWaits : .over
    }
}
