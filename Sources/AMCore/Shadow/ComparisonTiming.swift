internal import AMText

/// How far apart two sides may act on the same alerts, because their timers began at different moments.
struct ComparisonTiming: Sendable {
    /// The minimum time between two reviews.
    static let minPause = GoDuration.milliseconds(250)
    /// How late an entry may arrive: if gossip loses it, it comes with the next state exchange.
    private static let lateEntry = GoDuration.minutes(2)

    let groupWait: GoDuration
    let groupInterval: GoDuration
    let peers: Int
    /// The maximum time from a change to the flush that sees it.
    private(set) var interval: GoDuration
    var repeatInterval: GoDuration
    /// How long the last peer waits for its position.
    private let positionWait: GoDuration
    /// The time for an attempt, and for the differences of clocks.
    let tolerance: GoDuration

    init(_ route: Route, peers: Int, peerTimeout: GoDuration) {
        (groupWait, interval, repeatInterval) = (route.groupWait, route.groupInterval, route.repeatInterval)
        (groupInterval, self.peers) = (route.groupInterval, peers)
        positionWait = peerTimeout * Int64(max(0, peers - 1))
        tolerance = min(peerTimeout, .seconds(5))
    }

    /// If a group has just ended on one side and not yet on the other, only one of them waits for `group_wait`.
    mutating func allowForNewGroup(sinceLastEntry age: GoDuration) {
        if age <= groupWait + window + interval { interval = max(interval, groupWait) }
    }

    /// The maximum time from a flush of the peers to its log entry.
    var waiting: GoDuration { positionWait + tolerance }
    /// Notifications that are at most this far apart may be a pair.
    var window: GoDuration { interval + waiting }
    /// How long an alert's state must last for the other side to be sure to see it. A peer begins no flush
    /// during its position wait.
    var lasting: GoDuration { max(interval, positionWait) + tolerance }
    /// A repeated notification matches an entry of the other side that is at most this far away in time.
    var repeatWindow: GoDuration { repeatInterval + max(interval * 2, window) }
    /// How often the alerts of an unpaired notification are sampled.
    var samplePause: GoDuration { GoDuration(nanoseconds: interval.nanoseconds / 20) }
    /// The minimum time between two requests for a peer's state.
    var askPause: GoDuration { min(max(interval, .seconds(1)), .minutes(1)) }

    /// Until when a notification of this time may be needed as a partner.
    func keptUntil(_ time: Timestamp) -> Timestamp { time + window * 2 + Self.lateEntry }
}
