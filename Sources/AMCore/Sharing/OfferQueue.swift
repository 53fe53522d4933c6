import AMGossip
import AMText

/// The alerts whose new details this node has yet to offer, and the offers that still await a response. An
/// *offer* tells the peers the hash of an alert's annotations and URL, so that they can request them.
///
/// Offers are sent in periodic rounds. Details wait for one whole round, so that the alert's sender has time
/// to post them to the other nodes. If they change again meanwhile, they wait for one more.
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
    /// Alerts whose details changed again while they waited. They are offered at the end of this round in any
    /// case.
    private var overdue = SlotSet()
    private var unanswered: [Unanswered] = []
    private var lastNumber: UInt64 = 0
    /// By peer: the number of its offer message that this node has yet to respond to. The response requests
    /// nothing, so it can wait until the end of the round.
    var owedReplies: [NodeName: UInt64] = [:]

    var isEmpty: Bool { unanswered.isEmpty && current.isEmpty && previous.isEmpty && overdue.isEmpty }

    mutating func add(_ slot: AlertSlot) { current.insert(slot) }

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

    /// Records that `peers` must respond to an offer of the alerts in `slots`. At `moment`, the offer becomes
    /// due for each peer that has not responded.
    /// - Returns: The number of the offer, which a response must quote.
    @discardableResult
    mutating func expect(_ peers: [NodeName], toReplyAbout slots: [AlertSlot], by moment: SteadyTime)
        -> UInt64
    {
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

    /// Empties the queue and returns the alerts whose details none of `peers` is known to have, in ascending
    /// order. If one of them has responded to an offer, the others can get the details from that peer.
    mutating func takeAll(unknownTo peers: [NodeName]) -> [AlertSlot] {
        var all = current
        let unknown = unanswered.filter { peers.allSatisfy($0.peers.contains) }
        for slot in previous.slots + overdue.slots + unknown.flatMap(\.slots) { all.insert(slot) }
        (current, previous, overdue, unanswered) = (SlotSet(), SlotSet(), SlotSet(), [])
        return all.slots
    }
}
