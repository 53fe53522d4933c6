import AMSystem
import AMText
import AMWeb

/// Pushes live updates to open browser tabs by calling `LiveUpdates.publish` regularly. Its thread exists
/// only while a stream is open.
final class LivePublisher: Sendable {
    /// Calls a closure, on any thread, with a `ResponseContext` that has the engine's current state.
    typealias Read = @Sendable (@escaping @Sendable (ResponseContext) -> Void) -> Void

    private struct State {
        var isRunning = false
        var isStopping = false
        var checks: [Int: @Sendable () -> Void] = [:]
        var lastNumber = 0
    }

    private let live: LiveUpdates
    private let state = ConditionLock(State())

    init(_ live: LiveUpdates) { self.live = live }

    /// Registers a newly opened stream, and starts the thread if necessary.
    /// - Parameter check: Called before each update until the returned permit is released. It may end the
    ///   stream.
    func add(reading read: @escaping Read, check: @escaping @Sendable () -> Void) -> Permit {
        let (number, wasRunning) = state.withLock { state -> (Int, Bool) in
            state.lastNumber += 1
            state.checks[state.lastNumber] = check
            return (state.lastNumber, exchange(&state.isRunning, with: true))
        }
        if !wasRunning { SystemThread.detached { [self] in run(read) } }
        return Permit { [state] in _ = state.withLock { $0.checks.removeValue(forKey: number) } }
    }

    func stop() { state.change { $0.isStopping = true } }

    private func run(_ read: Read) {
        var work = GoDuration.zero
        // Pause twenty times as long as the last update took, but between one and four seconds. This limits
        // the load when there are very many alerts or the machine is busy.
        while isWatched(after: min(max(work * 20, .seconds(1)), .seconds(4))) {
            let checks = state.withLock { $0.checks }
            for number in checks.keys.sorted() { checks[number]?() }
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
