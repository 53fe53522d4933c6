package import AMText

/// How long an acknowledgement lasts if nobody has chosen a duration. The web interface's `ack-duration.js` has
/// the same rule.
package enum DefaultAcknowledgement {
    package static let duration: GoDuration = .hours(1)
    /// By how much an acknowledgement outlasts its pages. While a peer is missing, an expired alert fires for
    /// 30 more seconds, and would page again in that time.
    private static let margin: GoDuration = .minutes(1)

    /// Returns when the last of these alerts ends, or nil unless all of them are manual pages.
    package static func endOfPages(_ alerts: [(labels: LabelSet, endsAt: Timestamp)]) -> Timestamp? {
        alerts.allSatisfy(\.labels.isManualPage) ? alerts.map(\.endsAt).max() : nil
    }

    /// An ordinary alert that still fires after an hour pages again, because its sender says that the problem
    /// lasts. Nothing says that of a manual page, so its acknowledgement lasts until it ends.
    /// - Parameters:
    ///   - endOfPages: From `endOfPages(_:)`.
    ///   - maxDuration: That of the silence policy, which would reject a longer acknowledgement.
    package static func end(from now: Timestamp, endOfPages: Timestamp?, maxDuration: GoDuration?)
        -> Timestamp
    {
        guard let endOfPages else { return now + duration }
        let end: Timestamp = max(now, endOfPages) + margin
        return maxDuration.map { min(end, now + $0) } ?? end
    }
}
