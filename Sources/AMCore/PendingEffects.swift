internal import AMGossip

/// Something that may only happen when the changes before it are on disk.
enum PendingEffect: Sendable {
    case effect(Effect)
    case events(EventBatch)
    /// Send a change of this node to the cluster.
    case publish(ClusterUpdate)
    /// Send alerts to other AMServer nodes; to nil: to all of them.
    case share([PeerMessage], to: NodeName?)
    /// Answer the request that brought a beat.
    case confirmBeat(RequestID)

    /// Whether somebody would notice a few milliseconds. Gossip has longer pauses of its own.
    var isUrgent: Bool {
        switch self {
        case .effect, .confirmBeat: true
        case .events, .publish, .share: false
        }
    }
}

/// Effects that wait for the disk. They leave in the order in which they were added.
struct PendingEffects: Sendable {
    /// Effects of earlier turns, with the last turn that had changes when they were added.
    /// Shape: ascending.
    private var waiting: [(turn: UInt64, effects: [PendingEffect])] = []
    /// Effects of the current turn.
    private var latest: [PendingEffect] = []
    private var lastWithChanges: UInt64 = 0

    /// The number of urgent effects in the current turn.
    var urgentCount: Int { latest.count { $0.isUrgent } }

    mutating func add(_ effect: PendingEffect) { latest.append(effect) }

    /// Call this at the end of a turn. If the turn has changes, its effects wait for them, otherwise for
    /// those of earlier turns.
    mutating func endTurn(_ number: UInt64, hasChanges: Bool) {
        if hasChanges { lastWithChanges = number }
        guard !latest.isEmpty else { return }
        waiting.append((lastWithChanges, latest))
        latest = []
    }

    /// Removes and returns the effects that wait for no turn after this one.
    mutating func release(durableUpTo turn: UInt64) -> [PendingEffect] {
        let count = waiting.firstIndex { $0.turn > turn } ?? waiting.count
        guard count > 0 else { return [] }
        defer { waiting.removeFirst(count) }
        return count == 1 ? waiting[0].effects : waiting.prefix(count).flatMap { $0.effects }
    }

    /// Removes and returns all effects, those of the current turn included.
    mutating func releaseAll() -> [PendingEffect] {
        defer { (waiting, latest) = ([], []) }
        return waiting.flatMap(\.effects) + latest
    }
}
