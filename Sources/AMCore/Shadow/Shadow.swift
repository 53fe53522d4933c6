internal import AMText

/// What a shadow asks the engine to do.
enum ShadowAction: Sendable {
    /// Exchange the whole state with a peer.
    case askPeer
    case save(ShadowResult)
    case log(LogLine)
}

/// The state of a node that runs beside a cluster, decides everything and sends nothing.
///
/// There are two notification logs. The log in the tables, which the node uses for its decisions, is in
/// memory only. The journal stores `peersLog` instead, so simulated notifications do not survive a restart.
struct Shadow: Sendable {
    /// The limit on the notifications that are kept for the comparison.
    static let maxNotifications = 100_000
    /// How often the result is stored if only `comparedFor` has changed.
    private static let savePause = GoDuration.minutes(1)

    var peersLog = NotificationLog()
    private var result: ShadowResult
    private var isSaved: Bool
    private var comparison = Comparison()
    private var tally = ShadowTally()
    private var known = KnownAlerts()
    /// The simulated notifications whose log entries are about to be written.
    private var rehearsed: [LogKey: SimulatedNotification] = [:]

    private let warmUp: GoDuration
    private let peerTimeout: GoDuration
    private var peers: [ClusterView.Peer] = []
    private var restarts = PeerRestarts()
    /// The highest number of peers seen, from which the longest wait for a cluster position is computed. The
    /// current number could be too low, because a peer that has just left may still have delayed the others.
    private var maxPeers = 0
    /// When the warm-up ends, or nil if it has not begun. It begins when the whole state of a peer arrives.
    private var warmUntil: Timestamp?
    /// When the cluster settled. Flushes that had to wait for this are late, so they are not judged.
    private var settledAt: Timestamp?
    /// Up to when `result.comparedFor` is counted, or nil if nothing is compared.
    private var countedUntil: SteadyTime?
    private var savedAt: SteadyTime
    private var hasWarnedOfAlerts = false
    private var askedAt: SteadyTime?
    private(set) var wakeAt: SteadyTime?
    /// What the next review returns.
    private var actions: [ShadowAction] = []

    private struct SimulatedNotification {
        var reason: NotifyReason
        var flushedAt: Timestamp
        var failure: String?
    }

    init(_ options: ShadowOptions, peerTimeout: GoDuration, at now: Now) {
        result = options.earlier ?? ShadowResult(since: now.wall)
        (isSaved, savedAt) = (options.earlier != nil, now.steady)
        (warmUp, self.peerTimeout) = (options.warmUp, peerTimeout)
    }

    var view: ShadowView {
        ShadowView(result: result, pending: comparison.pending, peers: peers, judgesAfter: warmUntil)
    }

    /// Whether a notification at this time is compared, which begins after the warm-up. The shadow treats
    /// earlier notifications of the peers as if it had sent them itself.
    func judges(_ time: Timestamp) -> Bool {
        guard let warmUntil, let settledAt else { return false }
        return time > max(warmUntil, settledAt)
    }

    // MARK: The cluster

    mutating func peersChanged(_ nodes: [ClusterView.Peer], at now: Now) {
        let before = exchange(&peers, with: nodes.filter { !$0.name.hasPrefix(ShadowOptions.namePrefix) })
        // Count a new peer as a restart only after the cluster has settled. Peers that were found earlier may
        // have been running for a long time.
        if settledAt != nil, !peers.allSatisfy(before.contains) { restarts.addStart(at: now.wall) }
        maxPeers = max(maxPeers, peers.count)
        if peers.isEmpty { loseContact() }
    }

    mutating func reloaded(at now: Now) { restarts.reloadedAt = now.wall }

    /// Discards the pending comparisons, because the node may have missed alerts or entries.
    mutating func loseContact() {
        (warmUntil, countedUntil, maxPeers) = (nil, nil, peers.count)
        comparison = Comparison()
    }

    /// Call when the whole state of a peer has been merged. Begins the warm-up, unless it has begun.
    mutating func stateMerged(at now: Now) {
        guard !peers.isEmpty else { return }
        if warmUntil == nil {
            warmUntil = now.wall + warmUp
            let fields = [
                LogField("peers", .list(peers.map(\.name))), LogField("duration", .duration(warmUp)),
            ]
            actions.append(.log(LogLine(.info, "The warm-up begins", component: "shadow", fields)))
        }
        comparison.peerStateReceivedAt = now.wall
        wakeAt = now.steady
    }

    // MARK: Alerts

    mutating func alertStored(_ slot: AlertSlot, _ tables: Tables) {
        known.add(slot, tables)
        if !result.hasAlerts { (result.hasAlerts, isSaved) = (true, false) }
    }

    /// Call when a flush has passed the stages that remove alerts.
    mutating func flushPassedMutes(_ flush: Flush) {
        let unmuted = Set(flush.remaining)
        for i in flush.snapshot.indices {
            known.updateTimes(flush.snapshot[i], isMuted: !unmuted.contains(i), at: flush.startedAt.wall)
        }
    }

    /// Removes expired state. Returns the keys of the entries removed from the peers' log.
    mutating func maintain(except living: Set<UInt64>, _ tables: Tables, at now: Timestamp) -> [LogKey] {
        known.removeUnknown(tables)
        // any order, it stays a dictionary
        rehearsed = rehearsed.filter { now - $0.value.flushedAt < .hours(1) }
        return peersLog.collect(now: now, except: living)
    }

    // MARK: Notifications

    /// Records a notification that the shadow has rendered instead of sending it. `addOwnEntry` follows with
    /// its log entry.
    mutating func addSimulation(of notification: Notification, failure: String?) {
        for part in notification.parts {
            rehearsed[LogKey(part.groupKey, IntegrationID(part))] = SimulatedNotification(
                reason: part.reason, flushedAt: part.flushedAt, failure: failure)
        }
    }

    /// Adds this node's entry to the comparison. Call before the entry is stored in the log.
    mutating func addOwnEntry(_ entry: LogEntry, _ tables: Tables, at now: Now) {
        guard let made = rehearsed.removeValue(forKey: entry.key),
            var own = ComparedNotification(
                entry, by: .shadow, reason: made.reason, after: tables.notificationLog[entry.key],
                beside: peersLog[entry.key], timing(of: entry, tables), tables)
        else { return }
        own.flushedAfter = made.flushedAt
        own.isPending = judges(made.flushedAt)
        if own.isPending, let failure = made.failure {
            let alert = (entry.firing + entry.resolved).first.flatMap { known.alert($0, tables) }
            let difference = own.difference(.wouldFail, .template, failure, alert: alert)
            record([.init(notification: own, outcome: .different(difference))], tables)
            (own.isPending, own.hasFailed) = (false, true)
        }
        add(own, tables, at: now)
    }

    /// Adds a new entry of the peers to the comparison and to their log.
    mutating func addPeersEntry(_ entry: LogEntry, _ tables: Tables, at now: Now) {
        defer { _ = peersLog.put(entry) }
        known.addKey(ofPeers: entry)
        guard judges(entry.timestamp) || comparison.has(entry.key),
            var theirs = ComparedNotification(
                entry, by: .peers, reason: entry.reason, after: peersLog[entry.key],
                beside: tables.notificationLog[entry.key], timing(of: entry, tables), tables)
        else { return }
        theirs.isPending = judges(entry.timestamp)
        theirs.estimateFlush(known, tables)
        theirs.isFasterThanOurTimers = theirs.precedesFirstFlush(known, tables)
        add(theirs, tables, at: now)
    }

    private func timing(of entry: LogEntry, _ tables: Tables) -> ComparisonTiming {
        ComparisonTiming(known.route(of: entry, tables), peers: maxPeers, peerTimeout: peerTimeout)
    }

    private mutating func add(_ notification: ComparedNotification, _ tables: Tables, at now: Now) {
        record(comparison.add(notification), tables)
        wakeAt = earliest(wakeAt, now.steady + ComparisonTiming.minPause)
    }

    private mutating func record(_ verdicts: [Comparison.Verdict], _ tables: Tables) {
        for verdict in verdicts {
            let one = verdict.notification
            tally.count(verdict, in: &result)
            if case .different(var difference) = verdict.outcome {
                // The notification is older than the last reload, but its cause was determined with the new
                // routes. The old routes may have agreed with the peers, so do not blame the routing.
                if let reloadedAt = restarts.reloadedAt, one.time < reloadedAt,
                    difference.cause == .otherReceiver || difference.cause == .otherGroup
                {
                    difference.cause = one.side == .peers ? .notDue : .notSent
                }
                if restarts.explain(difference.cause, of: one, resendWindow: tables.gapTracker.resendWindow) {
                    difference.cause = .afterStart
                }
                result.add(difference)
            }
            isSaved = false
        }
    }

    // MARK: Reviews

    /// Judges what is due. Call at the end of each turn.
    mutating func review(hasSettled: Bool, _ tables: Tables, at now: Now) -> [ShadowAction] {
        if hasSettled, settledAt == nil { settledAt = now.wall }
        if comparison.count > Self.maxNotifications {
            loseContact()
            let message = "The shadow's comparison queue is full; some notifications will not be compared"
            actions += [.log(LogLine(.warn, message, component: "shadow")), .askPeer]
        }
        if let due = wakeAt, due <= now.steady {
            let review = comparison.review(&known, tables, at: now.wall)
            record(review.verdicts, tables)
            wakeAt = review.nextAt.map { now.steady + max($0 - now.wall, ComparisonTiming.minPause) }
            if let pause = review.wantedStateInterval, askedAt.map({ now.steady - $0 >= pause }) ?? true {
                askedAt = now.steady
                actions.append(.askPeer)
            }
        }
        if judges(now.wall) { countTime(at: now.steady) }
        if !isSaved {
            actions.append(.save(result))
            (isSaved, savedAt) = (true, now.steady)
        }
        return exchange(&actions, with: [])
    }

    private mutating func countTime(at now: SteadyTime) {
        result.comparedFor = result.comparedFor + (now - (countedUntil ?? now))
        countedUntil = now
        if now - savedAt >= Self.savePause { isSaved = false }
        if !result.hasAlerts, !exchange(&hasWarnedOfAlerts, with: true) {
            actions.append(.log(LogLine(.warn, ShadowView.withoutAlerts, component: "shadow")))
        }
    }
}
