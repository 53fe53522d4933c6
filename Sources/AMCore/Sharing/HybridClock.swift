package import AMText

/// Creates stamps: ascending timestamps that order the updates of an alert across nodes. A new stamp is later
/// than those received from other nodes.
///
/// A peer whose clock is far ahead must not move the clocks of all nodes, so received stamps move this clock
/// at most `reach` past the node's wall clock. An update must still be later than all known stamps of its own
/// alert, which `stamp(at:after:)` ensures. So a wrong clock only affects the alerts that it stamped.
/// Received stamps are never corrected, because two nodes that corrected one differently would never agree
/// again.
package struct HybridClock: Sendable {
    /// Received stamps move the clock no further than this past the node's wall clock.
    package let reach: GoDuration
    /// How far the time of the cluster is ahead of this node's clock.
    package var shift = GoDuration.zero
    private var last = HybridStamp(wall: 0)

    package init(reach: GoDuration) { self.reach = reach }

    /// Creates a stamp for an update of an alert. It is later than `known`, the alert's newest stamp so far.
    package mutating func stamp(at now: Timestamp, after known: HybridStamp?) -> HybridStamp {
        let own = HybridStamp(now + shift)
        // After the clock was set back, do not continue with stamps in the future. Stamps only have to ascend
        // for each alert, which the check below ensures.
        last = last > HybridStamp(now + shift + reach + reach) ? own : max(own, last.next)
        // If the alert's stamp is ahead of the clock, go past it without moving the clock, because only this
        // alert needs a later stamp.
        if let known, known >= last { return known.next }
        return last
    }

    /// Advances the clock to a stamp from another node, but at most `reach` past the current time. Returns
    /// whether the stamp is further ahead than that.
    @discardableResult
    package mutating func receive(_ stamp: HybridStamp, at now: Timestamp) -> Bool {
        let farthest = HybridStamp(now + shift + reach)
        last = max(last, min(stamp, farthest))
        return stamp > farthest
    }
}
