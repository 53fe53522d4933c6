import AMCore
import AMSystem
import AMText

/// What the engine has to handle, and the requests that wait for its replies. It is created before all parts
/// that submit to it, and the engine loop takes everything from here.
final class Inbox: Sendable {
    private enum Phase { case open, stopping, closed }

    private struct State {
        var phase = Phase.open
        var queue = InputQueue()
        var lastRequest: UInt64 = 0
        var replies: [RequestID: @Sendable (Reply) -> Void] = [:]
        var written: (turn: UInt64, at: SteadyTime) = (0, SteadyTime(nanoseconds: 0))
        /// Whether the engine loop is wanted for something that is not an input.
        var isWoken = false
        /// The number of inputs that all turns so far have taken, without those of the cluster.
        var finished: UInt64 = 0
    }

    private let state = ConditionLock(State())
    /// The most inputs that wait before requests are refused.
    private let limit: Int

    init(limit: Int = Limits().waitingInputs) { self.limit = limit }

    /// The number of waiting inputs.
    var count: Int { state.withLock { $0.queue.count } }

    /// Submits inputs, even if many others wait: they are rare, or limited by the caller, and must not be
    /// lost. Inputs of the cluster do not wait behind others.
    /// Returns: false if one was dropped because the node is stopping. Until it has left the cluster, only
    /// inputs of cluster and journal are accepted.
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

    /// Submits a request. The reply comes on the engine's thread, once everything that it promises is on
    /// disk.
    /// Returns: false if too many inputs wait, or the node is stopping.
    func submit(_ make: (RequestID) -> Input, reply: @escaping @Sendable (Reply) -> Void) -> Bool {
        let id = state.withLock { state in
            state.lastRequest += 1
            return RequestID(number: state.lastRequest)
        }
        let input = make(id)
        // Made outside the lock, since it takes a while.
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

    /// Reports that the changes of a turn, and those of all turns before it, are on disk.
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
    /// Waits until there is something to do, at most until a time, and returns the inputs of the next turn,
    /// with or without a part of a large request.
    func next(until time: SteadyTime?, withPart canTakePart: Bool) -> [Input] {
        state.wait(until: time) { state in
            guard state.isWoken || state.queue.isReady(withPart: canTakePart) else { return nil }
            state.isWoken = false
            return state.queue.next(withPart: canTakePart)
        } ?? []
    }

    /// Ends the turn that took the inputs of `next`.
    func finishTurn() { state.change { $0.finished = $0.queue.handedOut } }

    /// Refuses everything from now on.
    func close() { state.change { $0.phase = .closed } }

    /// The last turn whose changes, and those of all turns before it, are on disk, and since when.
    var written: (turn: UInt64, at: SteadyTime) { state.withLock { $0.written } }
}
