internal import AMText

/// How far apart in time the shadow and its peers may act on the same alerts, because their timers began at
/// different moments.
struct ComparisonTiming: Sendable {
    /// The minimum time between two checks of the notifications that are not judged yet.
    static let minPause = GoDuration.milliseconds(250)
    /// How late an entry may arrive: if gossip loses it, it comes with the next state exchange.
    private static let lateEntry = GoDuration.minutes(2)

    let groupWait: GoDuration
    let groupInterval: GoDuration
    let peers: Int
    /// The maximum time from a change to the flush that sees it.
    private(set) var interval: GoDuration
    var repeatInterval: GoDuration
    /// How long the peer with the last cluster position waits before it notifies.
    private let positionWait: GoDuration
    /// An allowance for the duration of an attempt, and for clocks that differ.
    let tolerance: GoDuration

    init(_ route: Route, peers: Int, peerTimeout: GoDuration) {
        (groupWait, interval, repeatInterval) = (route.groupWait, route.groupInterval, route.repeatInterval)
        (groupInterval, self.peers) = (route.groupInterval, peers)
        positionWait = peerTimeout * Int64(max(0, peers - 1))
        tolerance = min(peerTimeout, .seconds(5))
    }

    /// Extends `interval` to `group_wait` if the group has notified recently. The group may then have ended
    /// on one side only, and that side waits for `group_wait` again.
    mutating func allowForNewGroup(sinceLastEntry age: GoDuration) {
        if age <= groupWait + window + interval { interval = max(interval, groupWait) }
    }

    /// The maximum time from a flush of the peers to its log entry.
    var waiting: GoDuration { positionWait + tolerance }
    /// Notifications that are at most this far apart may be a pair.
    var window: GoDuration { interval + waiting }
    /// How long an alert must stay in one state for a flush of the other side to be sure to see it. This
    /// includes the wait for a peer's position, during which that peer begins no new flush.
    var lasting: GoDuration { max(interval, positionWait) + tolerance }
    /// A repeated notification matches an entry of the other side that is at most this far away in time.
    var repeatWindow: GoDuration { repeatInterval + max(interval * 2, window) }
    /// How often to check the state of the alerts in an unpaired notification.
    var sampleInterval: GoDuration { GoDuration(nanoseconds: interval.nanoseconds / 20) }
    /// The minimum time between two requests for a peer's state.
    var stateRequestInterval: GoDuration { min(max(interval, .seconds(1)), .minutes(1)) }

    /// Until when to keep a notification that was sent at `time`, because one from the other side may still
    /// match it.
    func keptUntil(_ time: Timestamp) -> Timestamp { time + window * 2 + Self.lateEntry }
}
