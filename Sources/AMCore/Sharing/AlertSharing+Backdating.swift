import AMText

/// When a peer reports that an inbound webhook has resolved an alert, this node resolves its own copy too.
/// That update is backdated to when the peer received the webhook, because the latest update of an alert
/// wins. With the current time, the resolution would also end a new incident that has not reached this node
/// yet.
extension AlertSharing {
    /// Returns the stamp (the timestamp that orders updates across nodes) for a backdated update, or nil if
    /// the alert has no entry. The stamp is `moment`, or just after the alert's newest stamp if that is
    /// later. Call before storing the update, because storing gives the alert a stamp with the current time.
    func stamp(of slot: AlertSlot, forPostAt moment: Timestamp) -> HybridStamp? {
        entry(slot).map { max(HybridStamp(moment), HybridStamp(wall: $0.newest.wall &+ 1)) }
    }

    mutating func backdatePost(of slot: AlertSlot, to stamp: HybridStamp) {
        guard entry(slot)?.pending != nil else { return }
        entries[taken: slot].pending?.stamp = stamp
        entries[taken: slot].detailsAt = stamp
    }
}
