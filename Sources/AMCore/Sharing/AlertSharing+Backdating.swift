import AMText

/// When this node resolves an alert on behalf of a peer, the update is backdated to when the peer received
/// the resolution. Otherwise it would win over a new incident of the alert that has not reached this node
/// yet.
extension AlertSharing {
    /// Returns a stamp that is later than everything this node knows of the alert. Call before the update.
    func stamp(of slot: AlertSlot, forPostAt moment: Timestamp) -> HybridStamp? {
        entry(slot).map { max(HybridStamp(moment), HybridStamp(wall: $0.newest.wall &+ 1)) }
    }

    mutating func backdatePost(of slot: AlertSlot, to stamp: HybridStamp) {
        guard entry(slot)?.pending != nil else { return }
        entries[taken: slot].pending?.stamp = stamp
        entries[taken: slot].detailsAt = stamp
    }
}
