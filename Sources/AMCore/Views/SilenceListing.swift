package import AMText

/// A query for silences.
package struct SilenceQuery: Sendable {
    /// All of them must be present in one matcher set, with the same name, operator and value.
    package var matchers: [Matcher]
    /// Whether active silences are included.
    package var active = true
    /// Whether expired silences are included.
    package var expired = true
    /// Whether pending silences are included.
    package var pending = true

    /// Creates a query, by default for all silences.
    package init(matchers: [Matcher] = []) { self.matchers = matchers }

    func wants(_ state: SilenceState) -> Bool {
        switch state {
        case .active: active
        case .expired: expired
        case .pending: pending
        }
    }
}

extension Silence {
    /// Whether one matcher set contains all these matchers. Patterns are compared as text, not evaluated.
    /// Source: api/v2/compat.go CheckSilenceMatchesFilterLabels.
    package func names(_ matchers: [Matcher]) -> Bool {
        matchers.isEmpty
            || matcherSets.contains { set in
                matchers.allSatisfy { wanted in
                    set.contains {
                        $0.op == wanted.op && $0.name.sameBytes(as: wanted.name)
                            && $0.value.sameBytes(as: wanted.value)
                    }
                }
            }
    }
}

extension AlertmanagerView {
    /// The silences that match a query.
    /// Active silences come first, sorted by end; then pending ones, by start; then expired ones, by end with
    /// the latest first. Ties are in the order of creation.
    /// Source: api/v2/api.go SortSilences.
    package func silences(_ query: SilenceQuery, at now: Timestamp) -> [Silence] {
        var active: [(number: SilenceNumber, silence: Silence)] = []
        var pending = active
        var expired = active
        for number in silences.indices {
            guard let silence = silences[number], silence.names(query.matchers) else { continue }
            let state = silence.state(at: now)
            guard query.wants(state) else { continue }
            switch state {
            case .active: active.append((number, silence))
            case .pending: pending.append((number, silence))
            case .expired: expired.append((number, silence))
            }
        }
        active.sort { ($0.silence.endsAt, $0.number) < ($1.silence.endsAt, $1.number) }
        pending.sort { ($0.silence.startsAt, $0.number) < ($1.silence.startsAt, $1.number) }
        expired.sort { ($1.silence.endsAt, $0.number) < ($0.silence.endsAt, $1.number) }
        return (active + pending + expired).map(\.silence)
    }

    /// The silence with exactly this id.
    package func silence(id: String) -> Silence? {
        for number in silences.indices {
            if let silence = silences[number], silence.id.sameBytes(as: id) { return silence }
        }
        return nil
    }

    /// How many silences are in each state.
    package func silenceCounts(at now: Timestamp) -> (active: Int, expired: Int, pending: Int) {
        var counts = (active: 0, expired: 0, pending: 0)
        for number in silences.indices {
            switch silences[number]?.state(at: now) {
            case .active: counts.active += 1
            case .expired: counts.expired += 1
            case .pending: counts.pending += 1
            case nil: break
            }
        }
        return counts
    }
}
