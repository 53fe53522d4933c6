package import AMText

/// Who has the turn, with the overrides that the engine has put into the rotation.
extension Rotation {
    /// An override that decides at some time.
    package struct Cover: Sendable, Equatable {
        package var override: Override
        /// Whom the file names then.
        package var replaces: String
    }

    /// Who has the turn.
    package func member(at moment: Timestamp) -> String {
        cover(at: moment)?.override.standIn ?? memberInFile(at: moment)
    }

    /// Who has the turn, and the handovers with which it began and ends. Unlike the result of `periods`, it
    /// goes on where an override begins or ends and the member stays the same.
    package func turn(at moment: Timestamp) -> Period {
        var (start, lookBack) = (Timestamp?.none, GoDuration.zero)
        while start == nil, lookBack < Self.horizon {
            lookBack = min(max(lookBack * 4, .hours(24)), Self.horizon)
            start = lastHandover(after: moment - lookBack, until: moment)
        }
        return Period(
            member: member(at: moment), startsAt: start,
            endsAt: handover(after: moment, until: moment + Self.horizon), cover: cover(at: moment))
    }

    /// The last time after `moment`, and not after `limit`, at which another member takes over.
    package func lastHandover(after moment: Timestamp, until limit: Timestamp) -> Timestamp? {
        var last: Timestamp?
        while let next = handover(after: last ?? moment, until: limit) { last = next }
        return last
    }

    /// Overrides do not chain: each is compared with the member of the file.
    func cover(at moment: Timestamp) -> Cover? {
        guard !overrides.isEmpty else { return nil }
        let named = memberInFile(at: moment)
        let deciding = overrides.last { $0.takes(from: named, at: moment) }
        return deciding.map { Cover(override: $0, replaces: named) }
    }

    /// The members, and then those who stand in at any time. Shape: each once.
    var membersAndStandIns: [String] {
        var listed = Set<ByteKey>()
        return (members + overrides.map(\.standIn)).filter { listed.insert(ByteKey($0)).inserted }
    }

    /// The next time at which an override begins or ends.
    func overrideBoundary(after moment: Timestamp) -> Timestamp? {
        overrides.lazy.filter { $0.endsAt > moment }.map { $0.startsAt > moment ? $0.startsAt : $0.endsAt }
            .min()
    }

    /// The last handover after `moment`, and not after `limit`, at which an override begins or ends.
    func lastOverrideHandover(after moment: Timestamp, until limit: Timestamp) -> Timestamp? {
        let edges = overrides.flatMap { [$0.startsAt, $0.endsAt] }.filter { moment < $0 && $0 <= limit }
        return edges.sorted().last {
            !member(at: $0).sameBytes(as: member(at: $0 - GoDuration(nanoseconds: 1)))
        }
    }
}
