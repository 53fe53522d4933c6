internal import AMText

/// Decides which silences need not be matched against a new alert, because they ended before the alert began.
/// It remembers the latest end among them. Acknowledgements are never skipped, because an ended one shows
/// that the alert was acknowledged before and is firing again.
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
