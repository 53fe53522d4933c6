package import AMText

/// All retained silences, by number in the order of creation, and by id.
package struct SilenceTable: Sendable {
    /// Views copy it. nil: a removed silence. Numbers are never reused.
    package private(set) var slots: Chunked<Silence?> = Chunked()
    private var numbers: [String: UInt32] = [:]
    private var index = SilenceIndex()
    /// Silences that were expired early and whose retention is over. The API no longer shows them, but they
    /// are kept until every older copy of them has expired.
    private var hidden: [String: Silence] = [:]

    /// How many silences were matched with alerts so far.
    private(set) var tried = 0

    package init() {}

    mutating func reserveCapacity(_ count: Int) {
        numbers.reserveCapacity(count)
        index.reserveCapacity(count)
    }

    /// The silences that the API shows, expired ones included.
    package var count: Int { numbers.count }
    /// Every silence that the API shows. Shape: in the order of creation.
    package var all: [Silence] {
        numbers.values.sorted().compactMap { slots[Int($0)] }
    }

    /// Every silence, hidden ones included. Shape: in the order of creation, then the hidden ones by id.
    package var kept: [Silence] {
        // any order, it is sorted right here
        all + hidden.values.sorted { $0.id.precedesByBytes($1.id) }
    }
    /// When a silence was last changed, hidden or not; nil: the id is not known.
    package func lastChange(_ id: String) -> Timestamp? { self[id]?.updatedAt ?? hidden[id]?.updatedAt }

    /// Whether a silence is expired and its retention is over, so that the API must not show it.
    package static func isPastRetention(_ silence: Silence, now: Timestamp, retention: GoDuration) -> Bool {
        silence.endsAt + retention <= now && silence.state(at: now) == .expired
    }

    /// Adds a hidden silence with a new id.
    package mutating func insertHidden(_ silence: Silence) { hidden[silence.id] = silence }

    package subscript(_ id: String) -> Silence? { numbers[id].flatMap { slots[Int($0)] } }
    package func number(_ id: String) -> UInt32? { numbers[id] }

    /// Adds a silence with a new id. Returns: its number.
    package mutating func insert(_ silence: Silence, _ labels: inout LabelTable) -> UInt32 {
        precondition(numbers[silence.id] == nil, "a silence was added twice")
        hidden[silence.id] = nil
        let number = UInt32(slots.count)
        slots.append(silence)
        numbers[silence.id] = number
        index.insert(silence, number: number, &labels)
        return number
    }

    /// Replaces a silence by one with the same id and matchers.
    package mutating func update(_ silence: Silence) {
        guard let number = numbers[silence.id] else { preconditionFailure("an unknown silence was changed") }
        slots[Int(number)] = silence
    }

    /// Replaces a silence by one with the same id and any matchers.
    /// Returns: its number, if it now matches other alerts than before.
    package mutating func replace(_ silence: Silence, _ labels: inout LabelTable) -> UInt32? {
        guard let number = numbers[silence.id], let known = slots[Int(number)] else {
            preconditionFailure("an unknown silence was changed")
        }
        slots[Int(number)] = silence
        let isSame = known.matcherSets.elementsEqual(silence.matcherSets) { a, b in
            a.elementsEqual(b) { $0.isSame(as: $1) }
        }
        if isSame && known.isBroken == silence.isBroken { return nil }
        index.remove(known, number: number, &labels)
        index.insert(silence, number: number, &labels)
        return number
    }

    /// Deletes silences past their expiry, and hides those whose retention is over. Returns: the ids of the
    /// deleted ones. Silences that have only ended stay in the index, because they become active again if the
    /// clock steps back.
    package mutating func collect(
        now: Timestamp, retention: GoDuration, _ labels: inout LabelTable
    ) -> [String] {
        var gone: [String] = []
        for silence in kept {
            let isOver = silence.expiresAt <= now
            guard isOver || Self.isPastRetention(silence, now: now, retention: retention) else { continue }
            if let number = numbers.removeValue(forKey: silence.id) {
                index.remove(silence, number: number, &labels)
                slots[Int(number)] = nil
                hidden[silence.id] = silence
            }
            if isOver {
                gone.append(silence.id)
                hidden[silence.id] = nil
            }
        }
        return gone
    }

    /// Numbers of the silences that match an alert. Shape: ascending.
    package mutating func matching(_ run: LabelRun, _ labels: borrowing LabelTable) -> ContiguousArray<UInt32>
    {
        var found: ContiguousArray<UInt32> = []
        guard !numbers.isEmpty else { return found }
        for candidate in index.candidates(run, labels) where found.last != candidate.number {
            guard let sets = slots[Int(candidate.number)]?.matcherSets else { continue }
            tried += 1
            if sets[Int(candidate.set)].matches(run, labels.texts) {
                found.append(candidate.number)
            }
        }
        return found
    }
}
