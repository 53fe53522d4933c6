import AMText

/// When a peer reports that an inbound webhook has resolved an alert, this node resolves its own copy too.
/// That update is backdated to when the peer received the webhook. Otherwise it would win over a new incident
/// of the alert that has not reached this node yet.
extension AlertSharing {
    /// Returns the stamp (the timestamp that orders updates across nodes) for a backdated update. It is
    /// `moment`, unless the alert has a newer update; then it is just after that update. Call before storing
    /// the backdated update.
    func stamp(of slot: AlertSlot, forPostAt moment: Timestamp) -> HybridStamp? {
        entry(slot).map { max(HybridStamp(moment), HybridStamp(wall: $0.newest.wall &+ 1)) }
    }

    mutating func backdatePost(of slot: AlertSlot, to stamp: HybridStamp) {
        guard entry(slot)?.pending != nil else { return }
        entries[taken: slot].pending?.stamp = stamp
        entries[taken: slot].detailsAt = stamp
    }
}
