import AMSystem
import AMWeb
import Synchronization

/// Reloads the configuration, one reload after the other. Requests that arrive during a reload share the next
/// one.
final class Reloader: Sendable {
    private typealias Request = (user: String?, done: @Sendable (ReloadOutcome) -> Void)

    private struct State {
        var waiting: [Request] = []
        var isRunning = false
    }

    private let state = Mutex(State())
    private let load: @Sendable (_ users: [String]) -> ReloadOutcome

    /// - Parameter load: Runs on a separate thread and returns when the new configuration is active. It
    ///   receives the sorted names of the users who requested the reload, as far as they are known.
    init(_ load: @escaping @Sendable (_ users: [String]) -> ReloadOutcome) { self.load = load }

    /// Requests a reload. `done` gets the outcome, on any thread.
    func request(by user: String? = nil, _ done: @escaping @Sendable (ReloadOutcome) -> Void) {
        let isFirst = state.withLock { state in
            state.waiting.append((user, done))
            defer { state.isRunning = true }
            return !state.isRunning
        }
        if isFirst { SystemThread.detached(isBrief: true) { [self] in run() } }
    }

    private func run() {
        while true {
            let served: [Request]? = state.withLock { state in
                if state.waiting.isEmpty { state.isRunning = false }
                defer { state.waiting = [] }
                return state.isRunning ? state.waiting : nil
            }
            guard let served else { return }
            let outcome = load(Set(served.compactMap(\.user)).sorted())
            for request in served { request.done(outcome) }
        }
    }
}
