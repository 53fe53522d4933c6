internal import AMText

/// Turns a change of the schedules into the overrides to store. The engine and the previews both use it.
///
/// Users expect the latest takeover of a shift to win, and then the latest absence of whoever has the shift.
/// But every release ranks stored overrides by their start and their ID (`Override.yields`), and all nodes
/// must agree. So wherever an override would outrank one that should win, the planner adds a *copy* of the
/// winner, with that start and a greater ID. A copy ends with its original. No override is cut to make room
/// for another, so undoing any change leaves the others as if it had never been made.
struct OverridePlanner {
    /// The overrides that have not ended, with the planned changes.
    private(set) var overrides: [Override] = []
    private var silences: [String: Silence] = [:]
    private var changedIDs: Set<String> = []
    private let settings: Settings
    private let rules: SilenceRules
    private let now: Timestamp
    private var random: SeededRandom

    init(
        _ stored: Chunked<SilenceNumber, Silence?>, _ settings: Settings, _ rules: SilenceRules, seed: UInt64,
        at now: Timestamp
    ) {
        (self.settings, self.rules, self.now, random) = (settings, rules, now, SeededRandom(seed: seed))
        for number in stored.indices {
            guard let silence = stored[number], now < silence.endsAt, let found = Override(silence) else {
                continue
            }
            overrides.append(found)
            silences[silence.id] = silence
        }
    }

    /// The silences to store, winners first, so that a peer does not apply a loser in the meantime.
    var writes: [Silence] {
        changedIDs.compactMap { silences[$0] }.sorted { $1.id.precedesByBytes($0.id) }
    }

    /// The settings with the planned overrides. They are valid only from now on.
    var result: Settings {
        var changed = settings
        changed.apply(overrides)
        return changed
    }

    // MARK: Changes

    /// Plans one change. Several decisions are the parts of a swap.
    /// - Returns: The silences of the decisions, with their final IDs.
    mutating func apply(_ decisions: [SilenceUpdate.Decision]) throws(SilenceError) -> [Silence] {
        var planned: [Silence] = []
        for decision in decisions {
            switch decision {
            case .refused(let error): throw error
            case .update(let silence):
                try update(silence)
                planned.append(silence)
            case .create(var silence, let expired):
                if let expired {
                    try end([expired.id])
                    write(expired)
                }
                if let new = Override(silence) {
                    let ties = overrides.filter {
                        $0.startsAt == new.startsAt && compete($0, new) && new.supersedes($0)
                    }
                    silence.id = try makeID(for: new, above: ties.max { $0.yields(to: $1) })
                }
                if decisions.count > 1 {
                    silence.annotations.set(SilenceAnnotation.swap, to: planned.first?.id ?? silence.id)
                }
                write(silence)
                try makeLatest(silence, from: silence.startsAt)
                planned.append(silence)
            }
        }
        try checkCounts()
        return planned
    }

    /// The overrides that belong to the same change as `silence` and have not ended.
    func parts(of silence: Silence) -> [Override] {
        overrides.filter { silences[$0.id]?.changeID == silence.changeID }
    }

    /// Ends these originals, their copies, and the copies that others needed only because of them.
    mutating func end(_ originalIDs: Set<String>) throws(SilenceError) {
        let ended = overrides.filter { originalIDs.contains($0.originalID) }
        for part in ended { expire(part) }
        for start in Set(ended.map(\.startsAt)).sorted() { try enforce(ranking(at: start), at: start) }
    }

    /// An edited override keeps its rank. It counts as the latest change only in the time that is added, or
    /// as a whole if its start moves.
    private mutating func update(_ edited: Silence) throws(SilenceError) {
        guard let known = silences[edited.id], known.startsAt <= now || known.startsAt == edited.startsAt
        else {
            try end([edited.id])
            write(edited)
            return try makeLatest(edited, from: edited.startsAt)
        }
        write(edited)
        for copy in overrides where copy.copyOf == edited.id {
            write(edited.overrideCopy(id: copy.id, from: copy.startsAt))
        }
        try makeLatest(edited, from: known.endsAt)
    }

    // MARK: Ranks

    /// An original and its copies that apply at some time, lowest first. It is never empty.
    private typealias Versions = [Override]

    /// Ranks an override as the latest change, from `start` to its end.
    private mutating func makeLatest(_ silence: Silence, from start: Timestamp) throws(SilenceError) {
        guard let latest = Override(silence), start < latest.endsAt else { return }
        let rivals = overrides.filter { (start..<latest.endsAt).contains($0.startsAt) && compete($0, latest) }
        for moment in Set([start] + rivals.map(\.startsAt)).sorted() {
            let all = ranking(at: moment)
            let own = all.filter { $0[0].originalID == latest.id }
            let others = all.filter { $0[0].originalID != latest.id }
            let below = others.filter { latest.supersedes($0[0]) }
            try enforce(below + own + others.filter { !latest.supersedes($0[0]) }, at: moment)
            guard changedIDs.count <= Override.maxCount else {
                throw .override("it overlaps too many other overrides (limit: \(Override.maxCount))")
            }
        }
    }

    /// The overrides that apply at `moment`, lowest first.
    private func ranking(at moment: Timestamp) -> [Versions] {
        let active = overrides.filter { $0.startsAt <= moment && moment < $0.endsAt }.sorted {
            $0.yields(to: $1)
        }
        return Dictionary(grouping: active, by: \.originalID).values.sorted {
            $0[$0.count - 1].yields(to: $1[$1.count - 1])
        }
    }

    /// Adds and ends copies that start at `moment`, so that competing overrides rank as in `wanted`.
    private mutating func enforce(_ wanted: [Versions], at moment: Timestamp) throws(SilenceError) {
        // The highest override so far for each set of matchers.
        var leaders: [Override] = []
        for versions in wanted {
            let rival = leaders.filter { compete($0, versions[0]) }.max { $0.yields(to: $1) }
            let copies = versions.dropFirst().filter { $0.copyOf != nil && $0.startsAt == moment }
            let base = versions.last { !copies.contains($0) } ?? versions[0]
            let leader =
                if let kept = ([base] + copies).first(where: { rival?.yields(to: $0) != false }) {
                    kept
                } else {
                    try addCopy(of: base, at: moment, above: rival)
                }
            for copy in copies where copy.id != leader.id { expire(copy) }
            leaders.removeAll { $0.receiver == leader.receiver && $0.replaced == leader.replaced }
            leaders.append(leader)
        }
    }

    /// Whether the ranks of two overrides can decide who has a shift, if their times overlap.
    private func compete(_ one: Override, _ other: Override) -> Bool {
        if let name = one.receiver, other.receiver?.sameBytes(as: name) == false { return false }
        switch (one.replaced, other.replaced) {
        case (nil, nil): return true
        case (let first?, let second?): return first.sameBytes(as: second)
        case (let absent?, nil), (nil, let absent?):
            let schedule = (one.receiver ?? other.receiver).flatMap(settings.schedule(named:))
            return schedule?.hasParticipant(absent) == true
        }
    }

    // MARK: Silences

    private mutating func addCopy(of base: Override, at start: Timestamp, above rival: Override?)
        throws(SilenceError) -> Override
    {
        var copy = base
        copy.id = try makeID(for: base, above: rival?.startsAt == start ? rival : nil)
        (copy.startsAt, copy.copyOf) = (start, base.originalID)
        guard let source = silences[base.id] else { preconditionFailure("each override has a silence") }
        write(source.overrideCopy(id: copy.id, from: start))
        return copy
    }

    /// Returns a random ID that is greater than that of `rival`. Absences get lower IDs than takeovers, which
    /// saves a copy if both have the same start.
    private mutating func makeID(for new: Override, above rival: Override?) throws(SilenceError) -> String {
        let usual: UInt64 = random.next() % 0x7000_0000 + (new.replaced == nil ? 0x8000_0000 : 0)
        let lowest: UInt64 = (rival.flatMap { UInt64($0.id.prefix(8), radix: 16) } ?? 0) + 1
        let id = UUIDText.make(high: max(usual, lowest) << 32 | random.next() >> 32, low: random.next())
        if let rival, !rival.id.precedesByBytes(id) {
            throw .override("the override \(rival.id) would win over it; end that one first")
        }
        return id
    }

    private mutating func expire(_ part: Override) {
        if let ended = silences[part.id].flatMap({ SilenceUpdate.expire($0, now: now, rules) }) {
            write(ended)
        }
    }

    private mutating func write(_ changed: Silence) {
        var silence = changed
        silence.updatedAt = now
        if silences.updateValue(silence, forKey: silence.id) != nil {
            overrides.removeAll { $0.id == silence.id }
        }
        changedIDs.insert(silence.id)
        if now < silence.endsAt, let planned = Override(silence) { overrides.append(planned) }
    }

    private func checkCounts() throws(SilenceError) {
        guard overrides.count > Override.maxCount else { return }
        for (before, after) in zip(settings.schedules, result.schedules)
        where after.overrides.count > max(Override.maxCount, before.overrides.count { $0.endsAt > now }) {
            throw .override(
                "\(Quote.quote(after.name)) has too many overrides that have not ended (limit: \(Override.maxCount))"
            )
        }
    }
}

extension Override {
    /// Whether this override must rank above an earlier one. A takeover ranks above all others. An absence ranks
    /// below takeovers, so that it does not take back a shift that its person has given away.
    fileprivate func supersedes(_ earlier: Override) -> Bool {
        replaced.map { earlier.replaced?.sameBytes(as: $0) == true } ?? true
    }
}
