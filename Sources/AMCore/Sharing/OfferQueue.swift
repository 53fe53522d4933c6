import AMGossip
import AMText

/// The alerts whose new details this node has yet to offer, and the offers that peers have yet to answer.
///
/// Offers leave in rounds. Details wait for one whole round, so that their sender has time to reach the other
/// nodes. If they change again meanwhile, they wait for one more.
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
    /// The numbers of peers' offers that this node answers at the end of the round, because it needs none of them.
    var owedAnswers: [NodeName: UInt64] = [:]

    var isEmpty: Bool { unanswered.isEmpty && current.isEmpty && previous.isEmpty && overdue.isEmpty }

    mutating func add(_ slot: AlertSlot) { current.insert(slot) }

    /// Whether the offer of an alert has yet to leave.
    func contains(_ slot: AlertSlot) -> Bool {
        current.contains(slot) || previous.contains(slot) || overdue.contains(slot)
    }

    /// Ends a round. Returns: the alerts to offer to all peers. In ascending order.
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

    /// Records that alerts are to be offered to peers at some time, unless they answer before. Returns: the
    /// number that an answer has.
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

    /// Removes the offers that were not answered in time. Returns: their alerts, and the peers that owe an
    /// answer.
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

    /// Empties the queue. Returns: all alerts that some peer may still ask for. In ascending order.
    mutating func takeAll() -> [AlertSlot] {
        var all = current
        for slot in previous.slots + overdue.slots + unanswered.flatMap(\.slots) { all.insert(slot) }
        (current, previous, overdue, unanswered) = (SlotSet(), SlotSet(), SlotSet(), [])
        return all.slots
    }
}
