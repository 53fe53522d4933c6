import AMCore
import AMWeb
import Synchronization

/// Gives readers a view of the engine's state. Views are created on demand, between turns.
final class ViewPublisher: Sendable {
    typealias Reader = @Sendable (AlertmanagerView) -> Void

    private struct State {
        /// The view after the last turn, or nil if no reader has requested it yet.
        var current: AlertmanagerView?
        var readers: [Reader] = []
        /// A view with the settings of a generation and empty tables.
        var bareView: AlertmanagerView
        var generation: Int
    }

    private let state: Mutex<State>
    private let inbox: Inbox

    init(_ value: Alertmanager, _ inbox: Inbox) {
        state = Mutex(State(bareView: value.bareView(), generation: value.generation))
        self.inbox = inbox
    }

    /// Calls `use` with a view that reflects every completed request: immediately if such a view exists, and
    /// otherwise on the engine's thread. `use` must return quickly, and should only pass the view on.
    func read(_ use: @escaping Reader) {
        let ready: AlertmanagerView? = state.withLock { state in
            if state.current == nil { state.readers.append(use) }
            return state.current
        }
        if let ready { use(ready) } else { inbox.wake() }
    }

    /// A view for decoding request bodies. It has the settings and no tables, because a whole view would have
    /// to be made for each request.
    var bareView: AlertmanagerView { state.withLock { $0.bareView } }
}

/// For the engine loop.
extension ViewPublisher {
    /// Forgets the view from before a turn. Call this before any reply of the turn is sent.
    /// - Returns: Whether the bare view is outdated, so that the caller must replace it.
    func turnEnded(generation: Int, hasClusterState: Bool) -> Bool {
        state.withLock { state in
            // While an old view is kept, each table that is written exists in memory twice.
            state.current = nil
            return state.generation != generation || state.bareView.hasClusterState != hasClusterState
        }
    }

    func replaceBareView(_ view: AlertmanagerView, generation: Int) {
        state.withLock { ($0.bareView, $0.generation) = (view, generation) }
    }

    /// Whether readers wait for a view.
    var hasReaders: Bool { state.withLock { !$0.readers.isEmpty } }

    /// Gives a view to the waiting readers, and to all that come before the next turn ends.
    func publish(_ view: AlertmanagerView) {
        let readers = state.withLock { state in
            state.current = view
            defer { state.readers = [] }
            return state.readers
        }
        for use in readers { use(view) }
    }
}
