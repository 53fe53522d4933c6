internal import AMText

/// Tombstones of deleted silences, kept only in a cluster: the id, `endsAt` and the time of the last change.
///
/// A silence may be edited or expired while a peer is down. If the peer returns after the silence was deleted
/// here, it still has the old, active version. The tombstone shows that this version is outdated.
struct ExpiredSilenceIDs: Sendable {
    private var times: [String: (endsAt: Timestamp, updatedAt: Timestamp)] = [:]

    var count: Int { times.count }

    /// The tombstones as the journal stores them: silences with only an id and times. Sorted by id.
    var rows: [Silence] {
        // any order, it is sorted right here
        times.map { Silence(idOnly: $0.key, endsAt: $0.value.endsAt, updatedAt: $0.value.updatedAt) }
            .sorted { $0.id.precedesByBytes($1.id) }
    }

    func lastChange(_ id: String) -> Timestamp? { times[id]?.updatedAt }

    /// Adds a tombstone for a silence whose retention is over. It is needed only if the silence was expired
    /// early or changed after it began, because a peer may then have a version that is still active.
    /// - Returns: The tombstone to store in the journal, or nil if none is needed.
    mutating func add(_ silence: Silence) -> Silence? {
        guard silence.updatedAt >= silence.endsAt || silence.updatedAt > silence.startsAt || silence.isIDOnly
        else { return nil }
        times[silence.id] = (silence.endsAt, silence.updatedAt)
        return Silence(idOnly: silence.id, endsAt: silence.endsAt, updatedAt: silence.updatedAt)
    }

    mutating func remove(_ id: String) { times[id] = nil }

    /// Removes the tombstones that ended up to `oldest`, and the oldest ones beyond `maxCount`. Returns their
    /// ids.
    mutating func collect(endedUpTo oldest: Timestamp, maxCount: Int) -> [String] {
        // any order, it is sorted right here
        let all = times.sorted { a, b in
            a.value.endsAt == b.value.endsAt ? a.key.precedesByBytes(b.key) : a.value.endsAt < b.value.endsAt
        }
        let outdated = all.prefix { $0.value.endsAt <= oldest }.count
        let gone = all.prefix(max(outdated, all.count - maxCount)).map(\.key)
        for id in gone { times[id] = nil }
        return gone
    }
}

extension Silence {
    fileprivate init(idOnly id: String, endsAt: Timestamp, updatedAt: Timestamp) {
        self.init(
            id: id, matcherSets: [], startsAt: endsAt, endsAt: endsAt, updatedAt: updatedAt, expiresAt: endsAt
        )
    }

    /// Whether this is a tombstone from the journal rather than a real silence.
    package var isIDOnly: Bool { matcherSets.isEmpty && expiresAt == endsAt }
}
