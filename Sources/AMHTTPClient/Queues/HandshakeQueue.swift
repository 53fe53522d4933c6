import AMSystem
import AMText

/// Lets only a few requests to a host set up TLS at a time.
///
/// A handshake costs milliseconds of CPU time on the only thread that sends requests. If an alert storm began
/// a thousand at once, a page to another receiver would wait for all of them. Only libcurl knows whether a
/// request can reuse a connection, so each TLS request passes through this queue, and leaves it as soon as it
/// has a connection.
///
/// A handshake that waits for a distant or hanging host uses no CPU time. So after
/// `ClientLimits.handshakePatience` it continues outside the queue, and the next one begins.
struct HandshakeQueue<Item> {
    /// Represents one request in the queue, from `add` until `remove`.
    final class Ticket {
        fileprivate var queued: FairQueue<(Item, Ticket)>.Ticket?
        fileprivate var isLate: Bool = false
    }

    private let queue: FairQueue<(Item, Ticket)>
    private let patience: GoDuration
    private let latePatience: GoDuration
    /// The requests whose handshake is in progress, ordered by the time at which they stop counting against
    /// the limits.
    private var begun: [(ticket: Ticket, countsUntil: SteadyTime)] = []

    init(_ limits: ClientLimits) {
        queue = FairQueue(total: limits.handshakes, perHost: limits.handshakesPerHost)
        patience = limits.handshakePatience
        latePatience = limits.lateHandshakePatience
    }

    /// - Parameter isLate: Whether the handshake counts only for `ClientLimits.lateHandshakePatience`.
    func add(_ item: Item, owner: String, host: String, isLate: Bool = false) -> Ticket {
        let ticket = Ticket()
        ticket.isLate = isLate
        ticket.queued = queue.add((item, ticket), owner: owner, host: host)
        return ticket
    }

    /// Returns a request that may begin its handshake, if any.
    mutating func next(at now: SteadyTime) -> Item? {
        while let oldest = begun.first, oldest.countsUntil <= now { remove(oldest.ticket) }
        guard let (item, ticket) = queue.next(at: now) else { return nil }
        let end: SteadyTime = now + (ticket.isLate ? latePatience : patience)
        begun.insert((ticket, end), at: begun.firstIndex { end < $0.countsUntil } ?? begun.count)
        return item
    }

    /// When the next handshake stops counting against the limits, so that `next` may return another
    /// request. Nil if no request is waiting.
    var dueAt: SteadyTime? { queue.waiting > 0 ? begun.first?.countsUntil : nil }

    /// Removes a request that has a connection or has ended. Does nothing the second time.
    mutating func remove(_ ticket: Ticket) {
        guard let queued = ticket.queued.take() else { return }
        queue.remove(queued)
        begun.removeAll { $0.ticket === ticket }
    }
}
