extension Override {
    /// Returns nil if the silence is not an override.
    package init?(_ silence: Silence) {
        guard case .override(let standIn) = silence.purpose else { return nil }
        func value(_ name: String) -> String? {
            silence.matcherSets[0].first { $0.name.sameBytes(as: name) }?.value
        }
        self.init(
            id: silence.id, standIn: standIn, receiver: value(Self.receiverLabel),
            replaced: value(Self.participantLabel), startsAt: silence.startsAt, endsAt: silence.endsAt,
            createdBy: silence.createdBy, comment: silence.comment)
    }
}

extension Silence {
    /// Whether the silence can never match an alert.
    var matchesNothing: Bool { isBroken || isOverride }

    /// Whether the silence's only matchers are `=` matchers for `Override.receiverLabel`,
    /// `Override.participantLabel` or both.
    var hasMatchersOfOverride: Bool {
        guard matcherSets.count == 1, let set = matcherSets.first, !set.isEmpty else { return false }
        let found = [Override.receiverLabel, Override.participantLabel].count { name in
            set.contains { $0.op == .equal && $0.name.sameBytes(as: name) }
        }
        return found == set.count
    }
}
