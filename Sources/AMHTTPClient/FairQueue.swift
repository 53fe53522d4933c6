import AMSystem

/// Decides which requests or connections start, so that they are bounded and one owner's trouble stays its
/// own. An owner is usually one integration of one receiver.
///
/// - The requests of one owner to one host form a lane, and start in the order of their arrival. Lanes are
///   served round-robin.
/// - The lanes of a host divide `perHost` evenly. What a lane has under way does not count against the
///   others, and each may have one request.
/// - Half of `total` is kept for lanes with nothing under way; see `ceiling`.
///
/// Not safe for concurrent use.
package final class FairQueue<Item> {
    /// One request from `add` to `remove`.
    package final class Ticket {
        fileprivate let lane: Lane
        /// Nil after it has started.
        fileprivate var item: Item?
        fileprivate var isRemoved = false

        fileprivate init(_ item: Item, in lane: Lane) { (self.item, self.lane) = (item, lane) }
    }

    /// The counts of one host or one owner.
    fileprivate final class Load {
        var lanes = 0
        var running = 0
        var waiting = 0
    }

    fileprivate struct Key: Hashable {
        var owner: String
        var host: String
    }

    fileprivate final class Lane {
        let key: Key
        let owner: Load
        let host: Load
        var running = 0
        var waiting = 0
        /// Shape: may still hold tickets that were removed.
        var tickets = FIFOQueue<Ticket>()
        var isAmongIdle = false
        var isAmongBusy = false

        init(_ key: Key, owner: Load, host: Load) { (self.key, self.owner, self.host) = (key, owner, host) }

        var hasNext: Bool { waiting > 0 }
    }

    private let total: Int
    private let perHost: Int
    private let mostWaiting: Int
    private var lanes: [Key: Lane] = [:]
    private var owners: [String: Load] = [:]
    private var hosts: [String: Load] = [:]
    /// Lanes that wait: those with nothing under way, and the others.
    private var idleLanes: [Lane] = []
    private var busyLanes = FIFOQueue<Lane>()
    package private(set) var running = 0
    private(set) var waiting = 0

    /// Beyond `mostWaiting` requests that wait, each owner may still have `perHost` of them.
    package init(total: Int, perHost: Int, mostWaiting: Int = .max) {
        self.total = max(total, 1)
        self.perHost = max(perHost, 1)
        self.mostWaiting = mostWaiting
    }

    /// Adds a request; `next` returns it when it may start. Returns: nil if too many wait.
    package func add(_ item: Item, owner: String, host: String) -> Ticket? {
        guard waiting < mostWaiting || (owners[owner]?.waiting ?? 0) < perHost else { return nil }
        let lane = lane(Key(owner: owner, host: host))
        let ticket = Ticket(item, in: lane)
        lane.tickets.append(ticket)
        count(lane, waiting: 1)
        lineUp(lane)
        return ticket
    }

    /// A request that may start. It counts as under way until its ticket is removed.
    package func next() -> Item? {
        guard let lane = nextIdleLane() ?? nextBusyLane() else { return nil }
        dropRemoved(of: lane)
        let item = lane.tickets.popFirst()?.item.take()
        count(lane, waiting: -1, running: 1)
        lineUp(lane)
        return item
    }

    /// Removes a request that waits or is under way. Does nothing the second time.
    package func remove(_ ticket: Ticket) {
        guard !ticket.isRemoved else { return }
        ticket.isRemoved = true
        let lane = ticket.lane
        if ticket.item.take() == nil { count(lane, running: -1) } else { count(lane, waiting: -1) }
        dropRemoved(of: lane)
        if lane.running == 0, !lane.hasNext { close(lane) } else { lineUp(lane) }
    }

    // MARK: The next request

    /// Up to how many requests of all lanes this lane may start one. The fewer its owner and its host have,
    /// the more: neither the many owners of one host nor the many hosts of one owner can take the last ones.
    private func ceiling(_ lane: Lane) -> Int {
        if lane.running > 0 { return total - total / 2 }
        if lane.owner.running > 0 { return total - total / 4 }
        return lane.host.running > 0 ? total - total / 8 : total
    }

    private func isWithinShare(_ lane: Lane) -> Bool { lane.running < max(perHost / lane.host.lanes, 1) }

    private func lineUp(_ lane: Lane) {
        guard lane.hasNext, isWithinShare(lane) else { return }
        if lane.running == 0 {
            if !exchange(&lane.isAmongIdle, with: true) { idleLanes.append(lane) }
        } else if !exchange(&lane.isAmongBusy, with: true) {
            busyLanes.append(lane)
        }
    }

    private func nextIdleLane() -> Lane? {
        guard running < total, let index = idleLanes.firstIndex(where: { running < ceiling($0) }) else {
            return nil
        }
        idleLanes[index].isAmongIdle = false
        return idleLanes.remove(at: index)
    }

    private func nextBusyLane() -> Lane? {
        while let lane = busyLanes.first {
            // The lane may have changed since it lined up.
            let isReady = lane.hasNext && lane.running > 0 && isWithinShare(lane)
            if isReady, running >= ceiling(lane) { return nil }
            _ = busyLanes.popFirst()
            lane.isAmongBusy = false
            if isReady { return lane }
        }
        return nil
    }

    // MARK: Lanes

    private func lane(_ key: Key) -> Lane {
        if let known = lanes[key] { return known }
        let lane = Lane(key, owner: owners[key.owner] ?? Load(), host: hosts[key.host] ?? Load())
        (lanes[key], owners[key.owner], hosts[key.host]) = (lane, lane.owner, lane.host)
        lane.owner.lanes += 1
        lane.host.lanes += 1
        return lane
    }

    private func close(_ lane: Lane) {
        if lane.isAmongIdle { idleLanes.removeAll { $0 === lane } }
        lanes[lane.key] = nil
        lane.owner.lanes -= 1
        lane.host.lanes -= 1
        if lane.owner.lanes == 0 { owners[lane.key.owner] = nil }
        if lane.host.lanes == 0 { hosts[lane.key.host] = nil }
    }

    private func dropRemoved(of lane: Lane) {
        while lane.tickets.first?.isRemoved == true { _ = lane.tickets.popFirst() }
    }

    private func count(_ lane: Lane, waiting: Int = 0, running: Int = 0) {
        self.waiting += waiting
        lane.waiting += waiting
        lane.owner.waiting += waiting
        self.running += running
        lane.running += running
        lane.owner.running += running
        lane.host.running += running
    }
}
