internal import AMGossip

/// Which effects stop waiting for the disk because it is slow. The response to a request that the client will
/// not repeat always waits.
package enum DiskLag: Sendable, Comparable {
    case nothing
    /// Notifications and messages to peers. Peers must learn of a notification, or they would send it too.
    case notifications
    /// The above, and the responses to senders that repeat their alerts.
    case posts
}

/// Something that may only happen when the changes before it are on disk.
enum PendingEffect: Sendable {
    case effect(Effect)
    case replyToRepeatingSender(Effect)
    case events(EventBatch)
    /// Send a change of this node to the cluster.
    case publish(ClusterUpdate)
    /// Send alerts to AMServer nodes.
    case share(RecordBatch)
    /// Respond to the request that delivered a beat.
    case confirmBeat(RequestID)

    /// Whether a delay of a few milliseconds would be noticed. Gossip has longer delays anyway.
    var isUrgent: Bool {
        switch self {
        case .effect, .replyToRepeatingSender, .confirmBeat: true
        case .events, .publish, .share: false
        }
    }

    func waits(despite lag: DiskLag) -> Bool {
        switch self {
        case .effect(.deliver), .effect(.cancel), .effect(.encodeState), .publish, .share:
            lag < .notifications
        case .replyToRepeatingSender: lag < .posts
        case .effect, .events, .confirmBeat: true
        }
    }
}

/// Effects that wait for the disk. Effects of the same kind are released in the order in which they were
/// added.
struct PendingEffects: Sendable {
    var lag = DiskLag.nothing {
        didSet { filteredCount = 0 }
    }
    /// Effects of earlier turns, with the last turn that had changes when they were added.
    /// Sorted by turn.
    private var waiting: [(turn: UInt64, effects: [PendingEffect])] = []
    /// While the disk is slow, `lag` lets some effects leave early. This many elements at the start of
    /// `waiting` have already been searched for such effects.
    private var filteredCount = 0
    /// Effects of the current turn.
    private var latest: [PendingEffect] = []
    private var lastWithChanges: UInt64 = 0
    /// The last turn that changed alerts by more than a repeat, or nil if that turn is on disk.
    private var lastTurnWithAlertChanges: UInt64?
    private var latestHasAlertChanges = false
    private var waitingSenders = 0

    /// The number of urgent effects in the current turn.
    var urgentCount: Int { latest.count { $0.isUrgent } }
    var hasUnwrittenAlertChanges: Bool { latestHasAlertChanges || lastTurnWithAlertChanges != nil }
    var hasWaitingSender: Bool { waitingSenders > 0 }

    mutating func add(_ effect: PendingEffect) {
        if case .replyToRepeatingSender = effect { waitingSenders += 1 }
        latest.append(effect)
    }

    /// Call when the current turn writes a change to an alert that is more than a repeat.
    mutating func markAlertChanges() { latestHasAlertChanges = true }

    /// Call at the end of a turn. The turn's effects then wait until its changes are on disk or, if it has
    /// none, until the changes of the earlier turns are.
    mutating func endTurn(_ number: UInt64, hasChanges: Bool) {
        if hasChanges { lastWithChanges = number }
        if exchange(&latestHasAlertChanges, with: false) { lastTurnWithAlertChanges = lastWithChanges }
        guard !latest.isEmpty else { return }
        waiting.append((lastWithChanges, latest))
        latest = []
    }

    /// Removes and returns the effects whose changes are on disk, which are those up to `turn`, and the
    /// effects that skip the disk because of `lag`.
    mutating func release(durableUpTo turn: UInt64) -> [PendingEffect] {
        if let last = lastTurnWithAlertChanges, last <= turn { lastTurnWithAlertChanges = nil }
        guard !waiting.isEmpty else { return [] }
        let count = waiting.firstIndex { $0.turn > turn } ?? waiting.count
        var ready = count == 1 ? waiting[0].effects : waiting.prefix(count).flatMap { $0.effects }
        waiting.removeFirst(count)
        if lag != .nothing {
            for i in max(0, filteredCount - count)..<waiting.count {
                ready += waiting[i].effects.filter { !$0.waits(despite: lag) }
                waiting[i].effects.removeAll { [lag] in !$0.waits(despite: lag) }
            }
            filteredCount = waiting.count
        }
        for case .replyToRepeatingSender in ready { waitingSenders -= 1 }
        return ready
    }

    /// Removes and returns all effects, those of the current turn included.
    mutating func releaseAll() -> [PendingEffect] {
        defer { (waiting, latest, filteredCount, waitingSenders) = ([], [], 0, 0) }
        return waiting.flatMap(\.effects) + latest
    }
}
