package import AMText

/// Who is on call when the schedule's `overrides` are taken into account.
extension Schedule {
    /// The override that is in effect at some time.
    package struct Cover: Sendable, Equatable {
        package var override: Override
        /// The participant who would be on call according to the configuration.
        package var replaces: String
    }

    /// Who has the shift.
    package func participant(at moment: Timestamp) -> String {
        cover(at: moment)?.override.standIn ?? participantInFile(at: moment)
    }

    /// The last time after `moment`, and not after `limit`, at which another participant takes over.
    package func lastHandover(after moment: Timestamp, until limit: Timestamp) -> Timestamp? {
        // Search backwards in growing windows, so that the cost depends on the age of the last handover, and
        // not on the number of shifts since `moment`.
        var (end, window): (Timestamp, GoDuration) = (limit, .hours(3))
        while moment < end {
            let start: Timestamp = max(moment, end - window)
            var last: Timestamp?
            while let next = handover(after: last ?? start, until: end) { last = next }
            if let last { return last }
            (end, window) = (start, min(GoDuration(nanoseconds: 8 * window.nanoseconds), Self.horizon))
        }
        return nil
    }

    package func cover(at moment: Timestamp) -> Cover? {
        chain(at: moment).last.map { Cover(override: $0, replaces: participantInFile(at: moment)) }
    }

    /// Returns the override that replaces the configured participant, followed by the overrides that pass the
    /// shift from one stand-in to the next. If the overrides form a cycle, as when A stands in for B and B
    /// for A, they are a swap, and the chain ends with the first override of the cycle.
    package func chain(at moment: Timestamp) -> [Override] {
        guard !overrides.isEmpty else { return [] }
        let named = participantInFile(at: moment)
        var chain: [Override] = []
        var next = overrides.last { $0.takes(from: named, at: moment) }
        while let step = next {
            if let again = chain.firstIndex(where: { $0.id == step.id }) { return Array(chain[...again]) }
            chain.append(step)
            next = overrides.last { $0.replaced != nil && $0.takes(from: step.standIn, at: moment) }
        }
        return chain
    }

    /// Sets `overrides` to those in `all` that concern this schedule.
    package mutating func choose(from all: [Override]) {
        overrides = []
        var others = all.filter { $0.receiver?.sameBytes(as: name) != false }
        var found = others.filter { $0.concerns(self) }
        others.removeAll { $0.concerns(self) }
        if found.count > Override.maxWithEnded {
            found.sort { $0.endsAt == $1.endsAt ? $0.yields(to: $1) : $0.endsAt < $1.endsAt }
            found.removeFirst(found.count - Override.maxWithEnded)
        }
        while let giver = found.popLast() {
            overrides.append(giver)
            found += others.filter { $0.follows(giver) }
            others.removeAll { $0.follows(giver) }
        }
        overrides.sort { $0.yields(to: $1) }
    }

    /// The participants, and then those who stand in at any time. Without duplicates.
    package var participantsAndStandIns: [String] {
        var listed = Set<ByteKey>()
        return (participants + overrides.map(\.standIn)).filter { listed.insert(ByteKey($0)).inserted }
    }

    /// The next time at which an override begins or ends.
    package func overrideBoundary(after moment: Timestamp) -> Timestamp? {
        overrides.lazy.filter { $0.endsAt > moment }.map { $0.startsAt > moment ? $0.startsAt : $0.endsAt }
            .min()
    }
}
