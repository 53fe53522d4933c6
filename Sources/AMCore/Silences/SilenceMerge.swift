package import AMText

/// Decides whether a silence from a peer replaces the known one.
/// Source: silence/silence.go state.merge.
package enum SilenceMerge {
    package enum Decision: Sendable, Hashable {
        /// The record is past its expiry.
        case expired
        /// The known silence is as new, or newer.
        case known
        /// The record replaces the known silence.
        case newer
        /// The silence is not known yet.
        case added
    }

    /// Compares a peer's record with the known silence that has the same id. Silences from files do not go
    /// through this check, so one whose `expiresAt` has passed is loaded and stays until the next garbage
    /// collection.
    /// - Parameter knownSince: When the known silence was last changed, or nil if the id is unknown.
    package static func decide(_ record: SilenceRecord, knownSince: Timestamp?, now: Timestamp) -> Decision {
        if record.expiresAt < now { return .expired }
        guard let knownSince else { return .added }
        return knownSince < record.updatedAt ? .newer : .known
    }

    /// Whether a record replaces a version with the same `updatedAt`. All AMServer nodes choose the same
    /// version, whereas Alertmanager nodes keep the one that they got first and may differ permanently.
    /// Annotations are compared first, so that a copy from which a peer has dropped them does not win.
    static func winsTie(_ record: SilenceRecord, against known: Silence) -> Bool {
        guard record.updatedAt == known.updatedAt else { return false }
        if record.annotations != known.annotations { return record.annotations > known.annotations }
        let (times, knownTimes) = ((record.endsAt, record.startsAt), (known.endsAt, known.startsAt))
        if times != knownTimes { return times < knownTimes }
        return record.createdBy.sameBytes(as: known.createdBy)
            ? record.comment.precedesByBytes(known.comment)
            : record.createdBy.precedesByBytes(known.createdBy)
    }
}
