import AMSystem
import AMText
import AMWeb

/// Calls `LiveUpdates.publish` regularly, on a thread that exists only while a stream is open.
final class LivePublisher: Sendable {
    /// Takes a view and passes its context to a closure, on any thread.
    typealias Read = @Sendable (@escaping @Sendable (ResponseContext) -> Void) -> Void

    private let live: LiveUpdates
    private let state = ConditionLock((isRunning: false, isStopping: false))

    init(_ live: LiveUpdates) { self.live = live }

    /// Call this after a stream was opened.
    func start(reading read: @escaping Read) {
        let wasRunning = state.withLock { state in
            defer { state.isRunning = true }
            return state.isRunning
        }
        if !wasRunning { SystemThread.detached { [self] in run(read) } }
    }

    func stop() { state.change { $0.isStopping = true } }

    private func run(_ read: Read) {
        var work = GoDuration.zero
        // With very many alerts, or on a busy machine, pages are updated less often.
        while isWatched(after: min(max(work * 20, .seconds(1)), .seconds(4))) {
            let begun = SystemClock.steady()
            let done = Latch()
            read { [live] context in
                live.publish(context)
                done.open()
            }
            done.wait()
            work = SystemClock.steady() - begun
        }
        live.pause()
    }

    private func isWatched(after pause: GoDuration) -> Bool {
        _ = state.wait(until: SystemClock.steady() + pause) { $0.isStopping ? true : nil }
        return state.withLock { state in
            state.isRunning = !state.isStopping && live.streamCount > 0
            return state.isRunning
        }
    }
}
