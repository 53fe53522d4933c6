import AMCore
import AMSystem
import AMText

/// The engine's input queue, and the requests that wait for its replies. It is created before the components
/// that submit to it, and it is the engine loop's only source of inputs.
final class Inbox: Sendable {
    private enum Phase { case open, stopping, closed }

    private struct State {
        var phase = Phase.open
        var queue = InputQueue()
        var lastRequest: UInt64 = 0
        var replies: [RequestID: @Sendable (Reply) -> Void] = [:]
        var written: (turn: UInt64, at: SteadyTime) = (0, SteadyTime(nanoseconds: 0))
        /// Whether the engine loop must wake up even if there is no input.
        var isWoken = false
        /// The number of inputs that finished turns have consumed, excluding cluster inputs.
        var finished: UInt64 = 0
    }

    private let state = ConditionLock(State())
    /// The number of waiting inputs at which requests are rejected.
    private let limit: Int

    init(limit: Int = Limits().waitingInputs) { self.limit = limit }

    /// The number of waiting inputs.
    var count: Int { state.withLock { $0.queue.count } }

    /// Submits inputs that must not be lost, regardless of the queue limit. They must be rare, or limited by
    /// the caller. Cluster inputs have priority over others.
    /// - Returns: False if an input was dropped because the node is shutting down. While it leaves the
    ///   cluster, only cluster and journal inputs are accepted.
    @discardableResult
    func submit(_ inputs: Input...) -> Bool {
        state.change { state in
            let accepted = inputs.filter { input in
                state.phase == .open || state.phase == .stopping && input.isHandledWhileStopping
            }
            for input in accepted { state.queue.put(input) }
            return accepted.count == inputs.count
        }
    }

    /// Submits a request. `reply` is called on the engine's thread, once the changes that the reply confirms
    /// are on disk.
    /// - Returns: False if too many inputs wait, or the node is stopping.
    func submit(_ make: (RequestID) -> Input, reply: @escaping @Sendable (Reply) -> Void) -> Bool {
        let id = state.withLock { state in
            state.lastRequest += 1
            return RequestID(number: state.lastRequest)
        }
        let input = make(id)
        // Created outside the lock, because it sorts the alerts.
        let post = LargePost(input)
        return state.change { state in
            guard state.phase == .open, state.queue.count < limit else { return false }
            state.replies[id] = reply
            if let post { state.queue.put(post) } else { state.queue.put(input) }
            return true
        }
    }

    /// Submits an input and returns after the turn that handles it, or when the node has stopped. Must not be
    /// called on the engine's thread.
    func submitAndWait(_ input: Input) {
        let number = state.change { state -> UInt64 in
            if state.phase == .open { state.queue.put(input) }
            return state.queue.accepted
        }
        state.wait { $0.finished >= number || $0.phase == .closed ? () : nil }
    }

    /// Replies to a request.
    func reply(_ reply: Reply, to id: RequestID) {
        state.withLock { $0.replies.removeValue(forKey: id) }?(reply)
    }

    /// Wakes the engine loop.
    func wake() { state.change { $0.isWoken = true } }

    /// Reports that all changes up to this turn are on disk.
    func journalAdvanced(to turn: UInt64) {
        state.change { state in
            state.written = (turn, SystemClock.steady())
            state.isWoken = true
        }
    }

    /// Stops the engine: it handles what was submitted before, leaves the cluster and writes everything.
    /// Returns after that.
    func stop() {
        state.change { state in
            guard state.phase == .open else { return }
            state.phase = .stopping
            state.queue.put(.stop)
        }
        state.wait { $0.phase == .closed ? () : nil }
    }
}

/// For the engine loop.
extension Inbox {
    /// Waits until there is something to do or `time` is reached, and returns the inputs of the next turn.
    /// - Parameter canTakePart: Whether the inputs may include the next part of a `LargePost`.
    func next(until time: SteadyTime?, withPart canTakePart: Bool) -> [Input] {
        state.wait(until: time) { state in
            guard state.isWoken || state.queue.isReady(withPart: canTakePart) else { return nil }
            state.isWoken = false
            return state.queue.next(withPart: canTakePart)
        } ?? []
    }

    /// Records that the inputs from `next` have been handled, so that `submitAndWait` can return.
    func finishTurn() { state.change { $0.finished = $0.queue.handedOut } }

    /// Rejects everything from now on.
    func close() { state.change { $0.phase = .closed } }

    /// The last turn up to which all changes are on disk, and when it was written.
    var written: (turn: UInt64, at: SteadyTime) { state.withLock { $0.written } }
}
