internal import AMText

/// What heartbeats ask the engine to do.
enum HeartbeatAction: Sendable {
    /// Write an entry into the notification log, and send it to the cluster.
    case record(LogEntry)
    /// Receive an alert that no sender has posted.
    case post(PlainAlert)
}

/// The configured heartbeats. State that must survive a restart is in the notification log.
///
/// Beats, entries from peers and reloads only schedule a review. The review runs after all inputs of the
/// turn, so that it never sees a partly merged peer state.
struct Heartbeats: Sendable {
    /// In the order of the configuration.
    private(set) var watches: [HeartbeatWatch] = []
    /// When the next review is due, or nil if there are no heartbeats.
    private(set) var wakeAt: SteadyTime?
    private var positions: [String: Int] = [:]
    /// The index of each heartbeat in `watches`, by the hash that the notification log has for its alert.
    private var positionsOfAlerts: [UInt64: Int] = [:]
    private var matcher: BeatMatcher?
    private var hasReadNotifications = false
    private let limits: Limits

    init(_ heartbeats: [Heartbeat], _ limits: Limits, at now: Now) {
        self.limits = limits
        use(heartbeats.map { HeartbeatWatch($0, at: now) }, at: now)
    }

    private mutating func use(_ new: [HeartbeatWatch], at now: Now) {
        watches = new
        positions = Dictionary(zip(new.map(\.heartbeat.name), new.indices)) { first, _ in first }
        let hashes = new.map { AlertHash.hash(of: $0.heartbeat.alertLabels) }
        positionsOfAlerts = Dictionary(zip(hashes, new.indices)) { first, _ in first }
        matcher = BeatMatcher(new.map(\.heartbeat))
        wakeAt = new.isEmpty ? nil : now.steady
    }

    /// Whether posted alerts can be beats.
    var hasMatchers: Bool { matcher != nil }

    /// The hashes of the group keys under which the heartbeats are stored in the notification log. Entries
    /// with these keys are kept even after their expiry.
    var keyHashes: [UInt64] { watches.map { TextHash.of($0.heartbeat.groupKey) } }

    /// Switches to the heartbeats of a new configuration.
    mutating func reload(_ tables: Tables, at now: Now) -> [HeartbeatAction] {
        let names = Set(tables.settings.heartbeats.map(\.name))
        var actions = watches.filter { !names.contains($0.heartbeat.name) }
            .flatMap { $0.resolve(tables, at: now.wall) }
        let new = tables.settings.heartbeats.map { heartbeat in
            var watch = positions[heartbeat.name].map { watches[$0] } ?? HeartbeatWatch(heartbeat, at: now)
            actions += watch.replace(by: heartbeat, tables, at: now)
            return watch
        }
        use(new, at: now)
        return actions
    }

    /// Records a beat. Returns nil if no heartbeat has this name.
    mutating func beat(_ name: String, _ tables: Tables, at now: Now) -> [HeartbeatAction]? {
        positions[name].map { beat(position: $0, tables, at: now) }
    }

    /// Records the beats among the alerts that a sender has posted.
    mutating func beats(in batch: AlertBatch, _ tables: Tables, at now: Now) -> [HeartbeatAction] {
        (matcher?.matching(batch, at: now.wall) ?? []).flatMap { beat(position: $0, tables, at: now) }
    }

    private mutating func beat(position: Int, _ tables: Tables, at now: Now) -> [HeartbeatAction] {
        let actions = watches[position].beat(tables, at: now, limits)
        wakeAt = earliest(wakeAt, watches[position].reviewAt)
        return actions
    }

    /// Records that an entry of a peer is in the log now.
    mutating func entryMerged(_ entry: LogEntry, at now: Now) {
        guard !watches.isEmpty else { return }
        let raised = entry.firing.compactMap { positionsOfAlerts[$0] }
        for i in raised { watches[i].reportedAt = max(watches[i].reportedAt ?? .zero, entry.timestamp) }
        for i in raised + [entry.key.heartbeat.flatMap { positions[$0] }].compactMap(\.self) {
            watches[i].reviewAt = now.steady
            wakeAt = now.steady
        }
    }

    /// Looks at the heartbeats that are due, or at all of them.
    /// - Parameter hasPeerState: Whether the node has had the time to learn the log of its peers.
    mutating func review(all: Bool, hasPeerState: Bool, _ tables: Tables, at now: Now)
        -> [HeartbeatAction]
    {
        if hasPeerState, !hasReadNotifications { readNotifications(tables) }
        var actions: [HeartbeatAction] = []
        for i in watches.indices where all || watches[i].reviewAt <= now.steady {
            actions += watches[i].review(hasPeerState: hasPeerState, tables, at: now, limits)
        }
        wakeAt = watches.lazy.map(\.reviewAt).min()
        return actions
    }

    /// Finds the heartbeat alerts that the notification log lists as firing. A node that restarted without a
    /// journal has no other source for them, because no sender repeats them.
    private mutating func readNotifications(_ tables: Tables) {
        hasReadNotifications = true
        guard !watches.isEmpty else { return }
        for entry in tables.notificationLog.stored {
            for i in entry.firing.compactMap({ positionsOfAlerts[$0] }) {
                watches[i].notifiedAt = max(watches[i].notifiedAt ?? .zero, entry.timestamp)
            }
        }
    }
}
