import AMText

/// Announces new and resolved alerts, which means sending them to the peers at once. If the cluster's first
/// node usually announces the same alerts, this node waits briefly and sends only those that the first node
/// has not sent. `Announcements` decides whether to wait.
extension AlertSharing {
    mutating func announce(_ slot: AlertSlot) {
        let isFollower = rank > 0
        if isFollower { announcements.expect(slot, by: now.steady + limits.announcementWait) }
        if isFollower, announcements.waitsForFirstNode {
            entries[slot]?.isQueued = true
            entries[slot]?.isChanged = true
        } else {
            queue(slot, asNews: true)
            scheduleBatch()
        }
    }

    /// Ends the wait for the alerts that the first node has announced, or for all alerts if the first node
    /// has missed a deadline. Those that still have to be sent are added to the next batch.
    mutating func reviewAnnouncements() { release(announcements.takeEnded(at: now.steady)) }

    mutating func releaseAllAnnouncements() { release(announcements.takeAll()) }

    private mutating func release(_ slots: [AlertSlot]) {
        for slot in slots where entry(slot)?.isQueued == true { outbox.append(slot) }
        scheduleBatch()
    }
}
