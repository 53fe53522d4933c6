internal import AMText
internal import CXXHash

/// One node's version of an alert: its times as of the last update posted to that node, merged with
/// everything that the node knew at that time.
package struct AlertRegister: Sendable, Hashable {
    // The fields are ordered so that the small ones fill the padding after the stamp.

    /// When the update was posted, in an order on which all nodes agree.
    package var stamp: HybridStamp
    /// The node, as its number in `OriginTable`.
    package var origin: UInt16
    /// Whether the node knew that the alert was resolved before this `startsAt`, so that a new incident has
    /// begun. Merging normally keeps the earliest `startsAt`; with this flag it ignores those of older
    /// registers. The resolution itself may no longer be stored, because each node keeps only its latest
    /// register.
    package var followsResolution: Bool
    /// The hash of the update's annotations and generator URL. Another node compares it with the hash of its
    /// own to see whether they are the same.
    package var details: UInt64
    /// The alert's times. Their `updatedAt` is the time of the update by the clock of the `origin` node.
    package var times: AlertTimes

    package init(
        origin: UInt16, stamp: HybridStamp, details: UInt64, times: AlertTimes,
        followsResolution: Bool = false
    ) {
        self.origin = origin
        self.stamp = stamp
        self.details = details
        self.times = times
        self.followsResolution = followsResolution
    }

    /// Whether this register proves that a later update belongs to a new incident. `start` is the update's
    /// `startsAt` after merging.
    ///
    /// Merging keeps the earlier `startsAt` while an alert fires. So if this register began before `start`
    /// and still fires then, there must have been a resolution in between. It is also proof if this register
    /// began before `start` and is itself a resolution, or if it already marks `start` as the beginning of a
    /// new incident.
    func showsResolution(before start: Timestamp) -> Bool {
        guard times.startsAt < start else { return followsResolution && times.startsAt == start }
        return start < times.endsAt || times.isEndedBySender
    }

    /// The hash of an alert's details, the same on every node.
    package static func hash(details: some Collection<UInt8>) -> UInt64 {
        details.withContiguousStorageIfAvailable { XXH3_64bits($0.baseAddress, $0.count) }
            ?? Array(details).withUnsafeBytes { XXH3_64bits($0.baseAddress, $0.count) }
    }
}
