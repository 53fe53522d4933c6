internal import AMText

/// The ordinary silences that ended before a new alert began, and whose patterns are not evaluated for it.
/// Acknowledgements are never skipped, because an ended one shows that its alert has come back.
struct SkippedSilences {
    /// Silences that ended up to this time are skipped.
    let endedUpTo: Timestamp
    /// The latest `endsAt` among the silences skipped so far, or zero if there were none.
    var latestEnd = Timestamp.zero

    mutating func skips(_ silence: Silence) -> Bool {
        let end = silence.endsAt
        guard end <= endedUpTo, !silence.isAcknowledgement else { return false }
        latestEnd = max(latestEnd, end)
        return true
    }
}
