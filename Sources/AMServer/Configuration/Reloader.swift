import AMSystem
import AMWeb
import Synchronization

/// Reloads the configuration, one reload after the other. Requests that arrive during a reload share the next
/// one.
final class Reloader: Sendable {
    private struct State {
        var waiting: [@Sendable (ReloadOutcome) -> Void] = []
        var isRunning = false
    }

    private let state = Mutex(State())
    private let load: @Sendable () -> ReloadOutcome

    /// `load` runs on a thread of its own and returns when the new configuration is in force.
    init(_ load: @escaping @Sendable () -> ReloadOutcome) { self.load = load }

    /// Requests a reload. `done` gets the outcome, on any thread.
    func request(_ done: @escaping @Sendable (ReloadOutcome) -> Void) {
        let isFirst = state.withLock { state in
            state.waiting.append(done)
            defer { state.isRunning = true }
            return !state.isRunning
        }
        if isFirst { SystemThread.detached { [self] in run() } }
    }

    private func run() {
        while true {
            let served: [@Sendable (ReloadOutcome) -> Void]? = state.withLock { state in
                if state.waiting.isEmpty { state.isRunning = false }
                defer { state.waiting = [] }
                return state.isRunning ? state.waiting : nil
            }
            guard let served else { return }
            let outcome = load()
            for done in served { done(outcome) }
        }
    }
}
