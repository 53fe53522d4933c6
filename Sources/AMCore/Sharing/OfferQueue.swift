import AMGossip
import AMText

/// The alerts whose new details this node has yet to offer, and the offers that still await a response.
///
/// Offers are sent in rounds. Details wait for one whole round, so that their sender has time to reach the
/// other nodes. If they change again meanwhile, they wait for one more.
struct OfferQueue: Sendable {
    /// The offers of one message.
    private struct Unanswered: Sendable {
        let number: UInt64
        let slots: [AlertSlot]
        var peers: [NodeName]
        let repeatAt: SteadyTime
    }

    /// Alerts whose details changed in this round, and in the one before.
    private var current = SlotSet()
    private var previous = SlotSet()
    /// Alerts that have waited for the additional round.
    private var overdue = SlotSet()
    private var unanswered: [Unanswered] = []
    private var lastNumber: UInt64 = 0
    /// The numbers of peers' offers that this node responds to at the end of the round, because it needs none
    /// of them.
    var owedAnswers: [NodeName: UInt64] = [:]

    var isEmpty: Bool { unanswered.isEmpty && current.isEmpty && previous.isEmpty && overdue.isEmpty }

    mutating func add(_ slot: AlertSlot) { current.insert(slot) }

    /// Whether the offer of an alert has not been sent yet.
    func contains(_ slot: AlertSlot) -> Bool {
        current.contains(slot) || previous.contains(slot) || overdue.contains(slot)
    }

    /// Ends a round and returns the alerts to offer to all peers, in ascending order.
    mutating func endRound() -> [AlertSlot] {
        var due = overdue
        overdue = SlotSet()
        for slot in previous.slots where !due.contains(slot) {
            if current.contains(slot) { overdue.insert(slot) } else { due.insert(slot) }
        }
        previous = current
        current = SlotSet()
        return due.slots
    }

    /// Schedules offering alerts to peers at `moment`, unless the peers respond before then.
    /// - Returns: The number that identifies their response.
    @discardableResult
    mutating func expect(_ peers: [NodeName], toAnswer slots: [AlertSlot], by moment: SteadyTime) -> UInt64 {
        lastNumber += 1
        unanswered.append(Unanswered(number: lastNumber, slots: slots, peers: peers, repeatAt: moment))
        return lastNumber
    }

    mutating func removeUnanswered(_ number: UInt64, of peer: NodeName) {
        guard let index = unanswered.firstIndex(where: { $0.number == number }) else { return }
        unanswered[index].peers.removeAll { $0 == peer }
        if unanswered[index].peers.isEmpty { unanswered.remove(at: index) }
    }

    /// Removes the offers that got no response in time.
    /// - Returns: Their alerts, and the peers that did not respond.
    mutating func takeUnanswered(at now: SteadyTime) -> (slots: [AlertSlot], peers: Set<NodeName>) {
        var slots = SlotSet()
        var peers = Set<NodeName>()
        for offers in unanswered where offers.repeatAt <= now {
            for slot in offers.slots { slots.insert(slot) }
            peers.formUnion(offers.peers)
        }
        unanswered.removeAll { $0.repeatAt <= now }
        return (slots.slots, peers)
    }

    /// Empties the queue and returns all alerts that a peer may still request, in ascending order.
    mutating func takeAll() -> [AlertSlot] {
        var all = current
        for slot in previous.slots + overdue.slots + unanswered.flatMap(\.slots) { all.insert(slot) }
        (current, previous, overdue, unanswered) = (SlotSet(), SlotSet(), SlotSet(), [])
        return all.slots
    }
}
