import AMText

/// How many bytes of records may be in flight to a peer: about what the link carries in half a second.
///
/// More would only wait in the link's queue, in front of probes and the notification log. Nodes would then
/// declare each other dead and repeat notifications.
struct SendWindow: Sendable {
    private(set) var size: Int
    private let bounds: ClosedRange<Int>

    private static let target: GoDuration = .milliseconds(500)
    /// A message that takes longer than this, apart from its round trips, halves the window.
    private static let maxTransferTime: GoDuration = .seconds(1)
    /// A message on a new connection takes this many round trips on an empty link: one for the handshake, and
    /// three while TCP's own window grows.
    private static let roundTripsPerMessage: Int64 = 4
    /// The window grows to at most this multiple of what has arrived during one message.
    private static let maxGrowth: Double = 16

    init(_ limits: SharingLimits) {
        size = limits.messageBytes
        bounds = min(limits.minWindow, size)...max(limits.maxWindow, size)
    }

    /// Adapts the size to a receipt.
    /// - Parameters:
    ///   - elapsed: The time between the message and its receipt.
    ///   - bytes: The size of all messages that were confirmed meanwhile, including this one.
    mutating func recordReceipt(after elapsed: GoDuration, bytes: Int, roundTrip: GoDuration) {
        let transferTime = elapsed - roundTrip * Self.roundTripsPerMessage
        guard transferTime <= Self.maxTransferTime else { return shrink() }
        let growth =
            Self.target.inSeconds / max(transferTime.inSeconds, Self.target.inSeconds / Self.maxGrowth)
        // A quick receipt for a small message does not show that the link is thin, so it never shrinks.
        size = min(max(size, Int(Double(bytes) * growth)), bounds.upperBound)
    }

    mutating func shrink() { size = max(size / 2, bounds.lowerBound) }
}
