package import AMText

/// Merges the times of an alert that is received again.
package enum AlertMerge {
    /// A time at most this far from its post may mean "now" by the sender's clock.
    static let clockTolerance = GoDuration.seconds(5)

    /// The times of an alert after it was received again, and whether its new details replace the old ones.
    ///
    /// If the new range begins or ends within the old one, the two are merged. Otherwise (the same range, a
    /// wider one, or no overlap) the new times replace the old ones. Source: provider/mem Alerts.Put,
    /// types.Alert.Merge.
    package static func received(
        _ new: AlertTimes, over old: AlertTimes, now: Timestamp
    ) -> (times: AlertTimes, keepsNewDetails: Bool) {
        var (times, keepsNewDetails) = merge(new, over: old, now: now)
        // A script may repeat its resolution, or post it to each node with the current time. So the flag
        // stays until a post extends the alert.
        if old.isTimeout || old.shortensTimeout, !times.isTimeout,
            times.endsAt <= max(old.endsAt, times.updatedAt + clockTolerance)
        {
            times.shortensTimeout = true
        }
        return (times, keepsNewDetails)
    }

    private static func merge(
        _ new: AlertTimes, over old: AlertTimes, now: Timestamp
    ) -> (times: AlertTimes, keepsNewDetails: Bool) {
        let endsInside = new.endsAt > old.startsAt && new.endsAt < old.endsAt
        let startsInside = new.startsAt > old.startsAt && new.startsAt < old.endsAt
        guard endsInside || startsInside else { return (new, true) }
        let newIsLatest = new.updatedAt >= old.updatedAt
        let latest = newIsLatest ? new : old
        let previous = newIsLatest ? old : new
        var result = latest
        if previous.startsAt < latest.startsAt {
            result.startsAt = previous.startsAt
            result.startOffset = previous.startOffset
        }
        let previousEndsLater = previous.endsAt > latest.endsAt
        let takesPreviousEnd =
            latest.isResolved(at: now)
            ? previous.isResolved(at: now) && previousEndsLater : previousEndsLater && !previous.isTimeout
        if takesPreviousEnd {
            result.endsAt = previous.endsAt
            result.endOffset = previous.endOffset
        }
        return (result, newIsLatest)
    }
}
