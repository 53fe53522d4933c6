import AMHTTPClient
import AMSystem
import AMText
import Synchronization

/// Limits the number of open connections with mail servers. Each email waits for a *slot* before it connects,
/// and `FairQueue` decides the order.
final class ConnectionSlots: Sendable {
    /// The right to one connection.
    final class Slot: Sendable {
        fileprivate let granted = Promise<Void>()
        /// Fulfilled when this slot's connection hangs and a newer email needs the capacity. The connection
        /// must then be closed.
        let displaced = Promise<Void>()
    }

    private struct State {
        let queue: FairQueue<Slot>
        var tickets: [ObjectIdentifier: FairQueue<Slot>.Ticket] = [:]
        /// When the queue will admit a task even if no task enters or leaves, or nil if never.
        var dueAt: SteadyTime?

        /// Starts and evicts tasks as the queue decides.
        /// - Returns: The promises to fulfil once the lock is released.
        mutating func advance() -> [Promise<Void>] {
            let now = SystemClock.steady()
            var promises: [Promise<Void>] = []
            while let slot = queue.next(at: now) { promises.append(slot.granted) }
            promises += queue.overdue(at: now).map(\.granted)
            while let (hung, next) = queue.displace(at: now) { promises += [hung.displaced, next.granted] }
            while let slot = queue.next(at: now) { promises.append(slot.granted) }
            dueAt = [queue.dueAt, queue.displacementDueAt].compactMap { $0 }.min()
            return promises
        }
    }

    /// How long an email waits, once its integration has used up its share of a server's connections, before
    /// it connects anyway. This is longer than for HTTP, because an email takes several round trips, and mail
    /// servers limit the connections per client.
    static let patience: GoDuration = .milliseconds(250)

    /// The highest soft limit of one server. It is also the hard limit of a server that is busy.
    static let maxPerHost: Int = 64

    private let state: Mutex<State>

    init(total: Int, perHost: Int, hungAfter: GoDuration = ClientLimits().hungAfter) {
        state = Mutex(
            State(
                queue: FairQueue(
                    total: total, perHost: min(perHost, Self.maxPerHost), perBusyHost: Self.maxPerHost,
                    patience: Self.patience, hungAfter: hungAfter)))
    }

    var open: Int { state.withLock { $0.queue.running } }

    /// Waits for a slot, which must be passed to `leave` when the connection is closed.
    /// - Returns: The slot, or nil if `end` was reached or the task was cancelled.
    func enter(owner: String, host: String, until end: SteadyTime) async -> Slot? {
        let slot = Slot()
        let promises = state.withLock { state in
            state.tickets[ObjectIdentifier(slot)] = state.queue.add(slot, owner: owner, host: host)
            return state.advance()
        }
        for promise in promises { promise.fulfil(()) }
        // The queue has no timer, so each waiting task advances it: first after `patience`, then every
        // `probeInterval`.
        var pause: GoDuration = Self.patience
        while await slot.granted.value(until: min(end, SystemClock.steady() + pause)) == nil {
            guard SystemClock.steady() < end, !Task.isCancelled else {
                leave(slot)
                return nil
            }
            advanceIfDue()
            pause = state.withLock { $0.queue.probeInterval }
        }
        return slot
    }

    /// Releases a slot for the next task.
    func leave(_ slot: Slot) {
        let promises = state.withLock { state in
            if let ticket = state.tickets.removeValue(forKey: ObjectIdentifier(slot)) {
                state.queue.remove(ticket)
            }
            return state.advance()
        }
        for promise in promises { promise.fulfil(()) }
    }

    /// The progress of a slot's server, over all its connections.
    func progress(ofHostOf slot: Slot) -> RelayProgress {
        RelayProgress(
            record: { step in
                self.state.withLock { state in
                    guard let ticket = state.tickets[ObjectIdentifier(slot)] else { return }
                    state.queue.recordResponse(
                        to: ticket, isFinal: step == .confirmation, at: SystemClock.steady())
                }
            },
            silence: {
                let last: SteadyTime? = self.state.withLock { state in
                    state.tickets[ObjectIdentifier(slot)].flatMap(state.queue.lastResponse(ofHostOf:))
                }
                return last.map { SystemClock.steady() - $0 }
            })
    }

    /// Advances the queue only if something is due, because thousands of tasks may be polling.
    private func advanceIfDue() {
        let promises = state.withLock { state -> [Promise<Void>] in
            guard let dueAt = state.dueAt, dueAt <= SystemClock.steady() else { return [] }
            return state.advance()
        }
        for promise in promises { promise.fulfil(()) }
    }
}
