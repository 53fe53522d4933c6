internal import AMText

/// How far apart two sides may act on the same alerts, because their timers began at different moments.
struct ComparisonTiming: Sendable {
    /// The shortest time between two reviews.
    static let shortestPause = GoDuration.milliseconds(250)
    /// An entry that gossip has missed comes with the next exchange of states.
    private static let lateEntry = GoDuration.minutes(2)

    let groupWait: GoDuration
    let groupInterval: GoDuration
    let peers: Int
    /// The longest time from a change to the flush that sees it.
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

    /// The longest time from a flush of the peers to its entry.
    var waiting: GoDuration { positionWait + tolerance }
    /// Notifications that are at most this far apart may be a pair.
    var window: GoDuration { interval + waiting }
    /// The other side has seen a state that lasts this long. A peer begins no flush while it waits.
    var lasting: GoDuration { max(interval, positionWait) + tolerance }
    /// A repetition needs an entry of the other side that is at most this far away.
    var repeatWindow: GoDuration { repeatInterval + max(interval * 2, window) }
    /// How often the alerts of a notification without a partner are looked at.
    var samplePause: GoDuration { GoDuration(nanoseconds: interval.nanoseconds / 20) }
    /// The shortest time between two requests for a peer's state.
    var askPause: GoDuration { min(max(interval, .seconds(1)), .minutes(1)) }

    /// Until when a notification of this time may be needed as a partner.
    func keptUntil(_ time: Timestamp) -> Timestamp { time + window * 2 + Self.lateEntry }
}
