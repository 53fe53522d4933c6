internal import AMText
internal import CXXHash

/// One node's version of an alert: its times as of the last update posted to that node, merged with
/// everything that the node knew at that time.
package struct AlertRegister: Sendable, Hashable {
    // The fields are ordered so that the small ones fill the padding after the stamp.

    package var stamp: HybridStamp
    /// The node, as its number in `OriginTable`.
    package var origin: UInt16
    /// Whether the node knew that the alert was resolved before this `startsAt`, although an older register
    /// may still show it firing then. The register with that resolution may have been replaced since.
    package var followsEnd: Bool
    /// A hash of annotations and generator URL. It shows whether a node has the right ones.
    package var details: UInt64
    /// `updatedAt` is the time of the update by that node's clock.
    package var times: AlertTimes

    package init(
        origin: UInt16, stamp: HybridStamp, details: UInt64, times: AlertTimes, followsEnd: Bool = false
    ) {
        self.origin = origin
        self.stamp = stamp
        self.details = details
        self.times = times
        self.followsEnd = followsEnd
    }

    /// Whether this register shows that the alert was resolved before `start`, the merged `startsAt` of a
    /// later update. If this register still fires at `start`, there must have been a resolution in between,
    /// because merging would otherwise have given the update this register's earlier `startsAt`.
    func showsEnd(before start: Timestamp) -> Bool {
        guard times.startsAt < start else { return followsEnd && times.startsAt == start }
        return start < times.endsAt || times.isEndedBySender
    }

    /// The hash of an alert's details, the same on every node.
    package static func hash(details: some Collection<UInt8>) -> UInt64 {
        details.withContiguousStorageIfAvailable { XXH3_64bits($0.baseAddress, $0.count) }
            ?? Array(details).withUnsafeBytes { XXH3_64bits($0.baseAddress, $0.count) }
    }
}
