package import AMText

/// Creates ascending stamps that are later than all stamps received from other nodes.
///
/// A peer whose clock is far ahead must not move the clocks of all nodes. So received stamps move this clock
/// at most `reach` past the node's wall clock. An update of an alert must still be later than what was known
/// of the alert, which `stamp(at:after:)` ensures for each alert. So a wrong clock only affects the alerts
/// that it stamped. No node changes a stamp of another one, because two nodes that changed it differently
/// would never agree again.
package struct HybridClock: Sendable {
    /// Received stamps move the clock no further than this past the node's wall clock.
    package let reach: GoDuration
    /// How far the time of the cluster is ahead of this node's clock.
    package var shift = GoDuration.zero
    private var last = HybridStamp(wall: 0)

    package init(reach: GoDuration) { self.reach = reach }

    /// Creates a stamp that is later than all before it, and later than what is known of the alert it is for.
    package mutating func stamp(at now: Timestamp, after known: HybridStamp?) -> HybridStamp {
        let own = HybridStamp(now + shift)
        // After the clock was set back, do not continue with stamps in the future. Stamps only have to ascend
        // for each alert, which the check below ensures.
        last = last > HybridStamp(now + shift + reach + reach) ? own : max(own, last.next)
        // This does not move the clock: only this alert needs a later stamp.
        if let known, known >= last { return known.next }
        return last
    }

    /// Advances the clock to a stamp from another node. Returns whether the stamp is more than `reach` ahead.
    @discardableResult
    package mutating func receive(_ stamp: HybridStamp, at now: Timestamp) -> Bool {
        let farthest = HybridStamp(now + shift + reach)
        last = max(last, min(stamp, farthest))
        return stamp > farthest
    }
}
