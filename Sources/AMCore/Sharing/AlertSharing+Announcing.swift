import AMText

/// Announces new and resolved alerts, which means sending them to the peers at once. A node leaves that to
/// the cluster's first node if that one usually gets the same alerts (see `Announcements`).
extension AlertSharing {
    mutating func announce(_ slot: AlertSlot) {
        let isFollower = makesOffers && rank > 0
        if isFollower { announcements.expect(slot, by: now.steady + limits.announcementWait) }
        if isFollower, announcements.waitsForFirstNode {
            entries[slot]?.isQueued = true
            entries[slot]?.isChanged = true
        } else {
            queue(slot, asNews: true)
            scheduleBatch()
        }
    }

    /// Sends the alerts that were waiting for the first node to announce them, if the wait is over and it has
    /// not done so.
    mutating func reviewAnnouncements() { release(announcements.takeEnded(at: now.steady)) }

    mutating func releaseAllAnnouncements() { release(announcements.takeAll()) }

    private mutating func release(_ slots: [AlertSlot]) {
        for slot in slots where entry(slot)?.isQueued == true { outbox.append(slot) }
        scheduleBatch()
    }
}
