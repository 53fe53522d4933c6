internal import AMText

/// The integrations that share a pause, and the order of the groups that wait for them.
struct Line: Sendable {
    /// What identifies a line across reloads.
    enum Key: Sendable, Hashable {
        case destination(kind: String, UInt64)
        case integration(IntegrationID)

        init(_ integration: IntegrationRef, of receiver: Receiver) {
            self =
                integration.destination.map { .destination(kind: integration.kind, $0) }
                ?? .integration(IntegrationID(integration, of: receiver))
        }
    }

    let key: Key
    /// The longest of its integrations.
    var pause = GoDuration.zero
    /// Shape: sorted, so the next one is the first.
    private(set) var tickets: [Ticket] = []
    /// When the last attempt of this node began.
    var startedAt: SteadyTime?
    /// When the wait after a failed attempt ends. It replaces the pause after that attempt.
    var retryAt: SteadyTime?
    /// The time of the newest log entry that this process did not write.
    var peerSentAt: SteadyTime?
    /// The start of the first attempt since the last answer.
    var unansweredSince: SteadyTime?
    /// The first failure since the line last delivered.
    var failingSince: Timestamp?
    /// When its timer fires.
    var dueAt: SteadyTime?

    init(_ key: Key) { self.key = key }

    /// The kind of its integrations.
    var kind: String {
        switch key {
        case .destination(let kind, _): kind
        case .integration(let id): id.kind
        }
    }

    /// The earliest start of the next attempt.
    /// - Parameter peerWait: How much longer than the pause this node waits after another one has delivered.
    func readyAt(peerWait: GoDuration) -> SteadyTime {
        let always = SteadyTime(nanoseconds: .min)
        let own = retryAt ?? startedAt.map { $0 + pause } ?? always
        return max(own, peerSentAt.map { $0 + pause + peerWait } ?? always)
    }

    /// How many tickets come before one.
    func count(before ticket: Ticket) -> Int {
        var (low, high) = (0, tickets.count)
        while low < high {
            let middle = (low + high) / 2
            if tickets[middle] < ticket { low = middle + 1 } else { high = middle }
        }
        return low
    }

    mutating func add(_ ticket: Ticket) { tickets.insert(ticket, at: count(before: ticket)) }
    mutating func remove(_ ticket: Ticket) { tickets.remove(at: count(before: ticket)) }
    mutating func removeTickets() { tickets = [] }
}

/// The position of a place in its line.
struct Ticket: Sendable, Comparable {
    /// When the place was taken, less its precedence.
    var rank: SteadyTime
    /// Unique, and increasing.
    var number: UInt64
    var group: UInt32

    static func < (a: Ticket, b: Ticket) -> Bool { (a.rank, a.number) < (b.rank, b.number) }
}
