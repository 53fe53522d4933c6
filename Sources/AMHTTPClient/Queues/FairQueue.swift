import AMSystem
package import AMText

/// Decides which requests or connections may start. It limits their number, and keeps one slow or hanging
/// receiver from delaying the others.
///
/// Each request has an *owner*, usually one integration of one receiver. The requests of one owner to one
/// host form a *lane*.
///
/// - The requests of a lane start in FIFO order. The lanes take turns, one request each.
/// - Each lane of a host may have an equal part of `perHost` in flight, at least one request. This is its
///   *share*. It does not depend on how many requests the other lanes have in flight.
/// - The share is a soft limit, which only saves connections to a fast host. A request that has waited for
///   `patience` starts even if the share is used up, as long as less than half of `total` is in flight.
/// - Once half of `total` is in flight, a lane exceeds its share only for a *probe*. A probe is the lane's
///   newest request, and tests whether the host has recovered while older requests still hang. The next
///   probe may start when the previous one has finished or is a second old.
/// - The rest of `total` is reserved for lanes with few requests in flight; see `hasCapacity`.
/// - If there is no capacity even for a probe, a request that hangs is evicted for it; see `displace`.
/// - A request does not hang while its host responds to others; see `HostResponses`. If those responses are
///   late, no lane exceeds its share once the host has `perBusyHost` requests in flight.
///
/// Not safe for concurrent use.
package final class FairQueue<Item> {
    /// Represents one request in the queue, from `add` until `remove`.
    package final class Ticket {
        fileprivate let lane: Lane
        /// Nil after the ticket was removed.
        fileprivate var item: Item?
        fileprivate var startedAt: SteadyTime?
        fileprivate let overdueAt: SteadyTime
        fileprivate var isBeyondShare = false
        fileprivate var isRemoved: Bool { item == nil }

        fileprivate init(_ item: Item, in lane: Lane, overdueAt: SteadyTime) {
            (self.item, self.lane, self.overdueAt) = (item, lane, overdueAt)
        }
    }

    /// The number of lanes, requests in flight and queued requests of one host or one owner.
    fileprivate class Load {
        var lanes = 0
        var running = 0
        var waiting = 0
    }

    fileprivate final class Host: Load {
        var responses: HostResponses

        init(hungAfter: GoDuration) { responses = HostResponses(hungAfter: hungAfter) }
    }

    fileprivate struct Key: Hashable {
        var owner: String
        var host: String
    }

    fileprivate final class Lane {
        let key: Key
        let owner: Load
        let host: Host
        /// The requests in flight, the oldest first.
        var started: [Ticket] = []
        /// Extra time that this lane's requests get, in addition to `hungAfter`, before they may be evicted.
        var extraTime = GoDuration.zero
        var waiting = 0
        /// The queued requests. May still contain removed tickets, but not as the first or last element.
        var tickets: ArraySlice<Ticket> = []
        /// The probe in flight, if any: a request beyond the share that tests whether the host has recovered.
        /// At `until`, the next probe may start even if this one has not finished.
        var probe: (ticket: ObjectIdentifier, until: SteadyTime)?
        var isInIdleLanes = false
        var isInBusyLanes = false

        init(_ key: Key, owner: Load, host: Host) { (self.key, self.owner, self.host) = (key, owner, host) }

        var running: Int { started.count }
        var hasNext: Bool { waiting > 0 }
    }

    private let total: Int
    private let perHost: Int
    private let perBusyHost: Int
    private let maxWaiting: Int
    private let patience: GoDuration
    private let hungAfter: GoDuration
    package let probeInterval = GoDuration.seconds(1)
    private var lanes: [Key: Lane] = [:]
    private var owners: [String: Load] = [:]
    private var hosts: [String: Host] = [:]
    /// The lanes whose next request is within their share. `idleLanes` have no request in flight and are
    /// served first; `busyLanes` have at least one.
    private var idleLanes: [Lane] = []
    private var busyLanes = FIFOQueue<Lane>()
    /// All lanes with a request that waits.
    private var waitingLanes: [Lane] = []
    package private(set) var running = 0
    private var beyondShare = 0
    private(set) var waiting = 0

    /// Creates a queue. Once `maxWaiting` requests are queued, only owners with fewer than `perHost` queued
    /// requests may add more.
    package init(
        total: Int, perHost: Int, perBusyHost: Int = .max, maxWaiting: Int = .max,
        patience: GoDuration = ClientLimits().patience, hungAfter: GoDuration = ClientLimits().hungAfter
    ) {
        self.hungAfter = hungAfter
        self.patience = patience
        self.total = max(total, 1)
        self.perHost = max(perHost, 1)
        self.perBusyHost = perBusyHost
        self.maxWaiting = maxWaiting
    }

    /// Adds a request; `next` or `overdue` returns it when it may start.
    /// - Returns: The ticket, or nil if the queue is full.
    package func add(_ item: Item, owner: String, host: String, at now: SteadyTime = SystemClock.steady())
        -> Ticket?
    {
        guard waiting < maxWaiting || (owners[owner]?.waiting ?? 0) < perHost else { return nil }
        let lane = lane(Key(owner: owner, host: host))
        let ticket = Ticket(item, in: lane, overdueAt: now + patience)
        if !lane.hasNext { waitingLanes.append(lane) }
        lane.tickets.append(ticket)
        count(lane, waiting: 1)
        enqueueIfReady(lane)
        return ticket
    }

    /// Returns a request that may start within its lane's share, if any. It counts as in flight until its
    /// ticket is removed.
    package func next(at now: SteadyTime = SystemClock.steady()) -> Item? {
        guard let lane = nextIdleLane() ?? nextBusyLane() else { return nil }
        return start(lane.tickets.removeFirst(), at: now)
    }

    /// When `overdue` will return a request if no other request finishes first, or nil if never.
    package var dueAt: SteadyTime? { waitingLanes.lazy.compactMap { self.overdueAt($0) }.min() }

    /// Returns the requests that may start although their lane's share is used up, because they have waited
    /// for `patience`. Call it when `next` returns nil.
    package func overdue(at now: SteadyTime) -> [Item] {
        var items: [Item] = []
        var round = waitingLanes[...]
        while let lane = round.popFirst() {
            guard let due = overdueAt(lane), due <= now else { continue }
            if let item = startBeyondShare(in: lane, at: now) { items.append(item) }
            round.append(lane)
        }
        return items
    }

    /// When `displace` will return a request if no other request finishes first, or nil if never.
    package var displacementDueAt: SteadyTime? { nextDisplacement?.dueAt }

    /// Evicts a request that hangs, which the caller must cancel, and starts a queued request instead.
    /// Without this, a receiver that has recovered would get no page until the hanging requests time out,
    /// minutes later. Call it when `overdue` returns nothing.
    package func displace(at now: SteadyTime) -> (hung: Item, next: Item)? {
        guard let (lane, ticket, dueAt) = nextDisplacement, dueAt <= now, let hung = ticket.item else {
            return nil
        }
        // If the evicted request was the only one of its lane, give the lane's next request more time.
        // Otherwise each request to a slow receiver would be evicted by the next one, forever.
        if ticket.lane.running == 1 { ticket.lane.extraTime = ticket.lane.extraTime + hungAfter }
        if exchange(&lane.isInIdleLanes, with: false) { idleLanes.removeAll { $0 === lane } }
        defer { remove(ticket) }
        return startBeyondShare(in: lane, at: now).map { (hung, $0) }
    }

    /// Records that the host has responded to a request in flight.
    /// - Parameter isFinal: Whether the host has done all that the request asked for.
    package func recordResponse(to ticket: Ticket, isFinal: Bool, at now: SteadyTime) {
        guard let start = ticket.startedAt else { return }
        ticket.lane.host.responses.record(toRequestFrom: start, isFinal: isFinal, at: now)
    }

    /// When the host of a request last responded, or nil if it has not since it was last without requests.
    package func lastResponse(ofHostOf ticket: Ticket) -> SteadyTime? { ticket.lane.host.responses.last }

    /// Removes a request that waits or is in flight. Does nothing the second time.
    package func remove(_ ticket: Ticket) {
        guard !ticket.isRemoved else { return }
        ticket.item = nil
        let lane = ticket.lane
        if ticket.startedAt != nil, let index = lane.started.firstIndex(where: { $0 === ticket }) {
            lane.started.remove(at: index)
            count(lane, running: -1)
        } else {
            count(lane, waiting: -1)
        }
        if ticket.isBeyondShare { beyondShare -= 1 }
        if lane.probe?.ticket == ObjectIdentifier(ticket) { lane.probe = nil }
        if lane.host.waiting == 0, lane.host.running < perBusyHost { lane.host.responses.isBusy = false }
        dropRemoved(of: lane)
        if lane.running == 0, !lane.hasNext { close(lane) } else { enqueueIfReady(lane) }
    }

    // MARK: The next request

    private func start(_ ticket: Ticket, at now: SteadyTime) -> Item? {
        ticket.startedAt = now
        ticket.lane.started.append(ticket)
        dropRemoved(of: ticket.lane)
        count(ticket.lane, waiting: -1, running: 1)
        enqueueIfReady(ticket.lane)
        return ticket.item
    }

    private func startBeyondShare(in lane: Lane, at now: SteadyTime) -> Item? {
        let ticket = isCrowded ? lane.tickets.removeLast() : lane.tickets.removeFirst()
        if isCrowded { lane.probe = (ObjectIdentifier(ticket), now + probeInterval) }
        ticket.isBeyondShare = true
        beyondShare += 1
        return start(ticket, at: now)
    }

    private typealias Displacement = (lane: Lane, hung: Ticket, dueAt: SteadyTime)

    /// The eviction that is due first, or nil if none is needed. A lane with queued requests evicts one of
    /// its own requests in flight. If it has none, it evicts the request of another lane that became
    /// evictable first.
    private var nextDisplacement: Displacement? {
        guard !hasCapacityForProbes, waiting > 0 else { return nil }
        let ofAnyLane =
            idleLanes.isEmpty ? nil : lanes.values.compactMap(displaceable).min { $0.from < $1.from }
        return waitingLanes.compactMap { lane -> Displacement? in
            guard let hung = displaceable(in: lane) ?? ofAnyLane, let due = lane.tickets.first?.overdueAt
            else {
                return nil
            }
            return (lane, hung.ticket, max(due, hung.from, lane.probe?.until ?? due))
        }.min { $0.dueAt < $1.dueAt }
    }

    /// Returns the request of a lane that may be evicted, and the time from which it may be. The older half
    /// of the requests in flight is never chosen, so a receiver that is only slow has time to respond.
    private func displaceable(in lane: Lane) -> (ticket: Ticket, from: SteadyTime)? {
        guard lane.running > 0 else { return nil }
        let ticket = lane.started[lane.running / 2]
        guard let start = ticket.startedAt else { return nil }
        let queuedUntil: SteadyTime = lane.host.responses.queuedUntil(requestFrom: start) ?? start
        return (ticket, max(start + hungAfter + lane.extraTime, queuedUntil))
    }

    /// Whether the total load allows a lane to start a request within its share. The threshold is higher if
    /// the lane, its owner or its host has nothing in flight. So neither one host with many owners nor one
    /// owner with many hosts can use up the last slots.
    private func hasCapacity(_ lane: Lane) -> Bool {
        if lane.running > 0, running - beyondShare >= total - total / 2 { return false }
        if lane.owner.running > 0 { return running < total - total / 4 }
        return running < (lane.host.running > 0 ? total - total / 8 : total)
    }

    private var isCrowded: Bool { running >= total / 2 }
    private var hasCapacityForProbes: Bool { running < total * 2 / 3 }

    private func overdueAt(_ lane: Lane) -> SteadyTime? {
        guard lane.running > 0, hasCapacityForProbes, var due = lane.tickets.first?.overdueAt else {
            return nil
        }
        // Further requests would only wait in a busy host's queue. If they time out there, the host still
        // serves them, and then their retries too. So they wait here, unless the lane's requests hang.
        if lane.host.responses.isBusy, lane.host.running >= perBusyHost, let hung = displaceable(in: lane) {
            due = max(due, hung.from)
        }
        return isCrowded ? max(due, lane.probe?.until ?? due) : due
    }

    private func isWithinShare(_ lane: Lane) -> Bool { lane.running < max(perHost / lane.host.lanes, 1) }

    private func enqueueIfReady(_ lane: Lane) {
        guard lane.hasNext, isWithinShare(lane) else { return }
        if lane.running == 0 {
            if !exchange(&lane.isInIdleLanes, with: true) { idleLanes.append(lane) }
        } else if !exchange(&lane.isInBusyLanes, with: true) {
            busyLanes.append(lane)
        }
    }

    private func nextIdleLane() -> Lane? {
        guard running < total, let index = idleLanes.firstIndex(where: { hasCapacity($0) }) else {
            return nil
        }
        idleLanes[index].isInIdleLanes = false
        return idleLanes.remove(at: index)
    }

    private func nextBusyLane() -> Lane? {
        while let lane = busyLanes.first {
            // The lane may have changed since it was queued.
            let isReady = lane.hasNext && lane.running > 0 && isWithinShare(lane)
            if isReady, !hasCapacity(lane) { return nil }
            _ = busyLanes.popFirst()
            lane.isInBusyLanes = false
            if isReady { return lane }
        }
        return nil
    }

    // MARK: Lanes

    private func lane(_ key: Key) -> Lane {
        if let known = lanes[key] { return known }
        let host: Host = hosts[key.host] ?? Host(hungAfter: hungAfter)
        let lane = Lane(key, owner: owners[key.owner] ?? Load(), host: host)
        (lanes[key], owners[key.owner], hosts[key.host]) = (lane, lane.owner, lane.host)
        lane.owner.lanes += 1
        lane.host.lanes += 1
        return lane
    }

    private func close(_ lane: Lane) {
        if lane.isInIdleLanes { idleLanes.removeAll { $0 === lane } }
        lanes[lane.key] = nil
        lane.owner.lanes -= 1
        lane.host.lanes -= 1
        if lane.owner.lanes == 0 { owners[lane.key.owner] = nil }
        if lane.host.lanes == 0 { hosts[lane.key.host] = nil }
    }

    private func dropRemoved(of lane: Lane) {
        while lane.tickets.first?.isRemoved == true { lane.tickets.removeFirst() }
        while lane.tickets.last?.isRemoved == true { lane.tickets.removeLast() }
        // An empty `ArraySlice` still retains the tickets that were removed from it, and each ticket retains
        // its lane. Replace the slice to break that reference cycle.
        if lane.tickets.isEmpty { lane.tickets = [] }
    }

    private func count(_ lane: Lane, waiting: Int = 0, running: Int = 0) {
        self.waiting += waiting
        lane.waiting += waiting
        if waiting < 0, !lane.hasNext { waitingLanes.removeAll { $0 === lane } }
        lane.owner.waiting += waiting
        lane.host.waiting += waiting
        self.running += running
        lane.owner.running += running
        lane.host.running += running
    }
}
