import AMHTTPClient
import AMSystem
import AMText
import Synchronization

/// Limits the open connections with mail servers. Tasks wait as `FairQueue` decides.
final class ConnectionSlots: Sendable {
    private struct State {
        let queue: FairQueue<Promise<Void>>
        var tickets: [Int: FairQueue<Promise<Void>>.Ticket] = [:]
        var lastSlot = 0

        /// Takes the tasks that the queue admits.
        func granted() -> [Promise<Void>] {
            var granted: [Promise<Void>] = []
            while let grant = queue.next() { granted.append(grant) }
            return granted + queue.overdue(at: SystemClock.steady())
        }
    }

    private let state: Mutex<State>

    init(total: Int, perHost: Int) { state = Mutex(State(queue: FairQueue(total: total, perHost: perHost))) }

    var open: Int { state.withLock { $0.queue.running } }

    /// Waits for a slot, which must be passed to `leave` when the connection is closed.
    /// Returns: nil if `end` came first, or the task was cancelled.
    func enter(owner: String, host: String, until end: SteadyTime) async -> Int? {
        let grant = Promise<Void>()
        let (slot, granted) = state.withLock { state -> (Int, [Promise<Void>]) in
            state.lastSlot += 1
            state.tickets[state.lastSlot] = state.queue.add(grant, owner: owner, host: host)
            return (state.lastSlot, state.granted())
        }
        for grant in granted { grant.fulfil(()) }
        // The queue has no timer. Each task looks again when it is overdue, and when it may go as a probe.
        for pause in state.withLock({ [$0.queue.patience, $0.queue.probeInterval] }) {
            if await grant.value(until: min(end, SystemClock.steady() + pause)) != nil { return slot }
            for grant in state.withLock({ $0.granted() }) { grant.fulfil(()) }
        }
        if await grant.value(until: end) != nil { return slot }
        leave(slot)
        return nil
    }

    /// Releases a slot for the next task.
    func leave(_ slot: Int) {
        let granted = state.withLock { state -> [Promise<Void>] in
            if let ticket = state.tickets.removeValue(forKey: slot) { state.queue.remove(ticket) }
            return state.granted()
        }
        for grant in granted { grant.fulfil(()) }
    }
}
