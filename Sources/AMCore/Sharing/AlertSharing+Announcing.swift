import AMText

/// Announces new and resolved alerts to the peers, unless the first node does. See `Announcements`.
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

    /// Sends the announcements that have stopped waiting and that the first node has not made.
    mutating func reviewAnnouncements() { release(announcements.takeEnded(at: now.steady)) }

    mutating func releaseAllAnnouncements() { release(announcements.takeAll()) }

    private mutating func release(_ slots: [AlertSlot]) {
        for slot in slots where entry(slot)?.isQueued == true { outbox.append(slot) }
        scheduleBatch()
    }
}
