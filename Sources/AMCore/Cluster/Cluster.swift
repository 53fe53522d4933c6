import AMBytes
internal import AMGossip
internal import AMText

/// The cluster state machine, on top of `Membership`. It handles inputs and returns actions, and has no
/// access to alerts, silences or groups.
///
/// It finds and joins the peers, waits until their number is stable (the cluster has *settled*), and sends
/// changes of silences and of the notification log to all nodes. A node's *state* is all its silences and its
/// whole notification log. After a *standstill*, in which this process was paused, it fetches the peers'
/// states before it notifies again (a *catch-up*).
struct Cluster: Sendable {
    let settings: ClusterSettings
    let limits: Limits
    /// Whether this node is a shadow, which only observes the cluster. To its peers it looks like an
    /// Alertmanager without silences or log entries. It sends no changes of its own and waits for no node.
    let isShadow: Bool
    private(set) var membership: Membership
    var counters = ClusterCounters()
    /// Live nodes, this node included.
    /// Sorted by the bytes of their names.
    private(set) var peers: [ClusterView.Peer] = []
    /// The metadata of the other live AMServer nodes.
    /// Sorted by name.
    private(set) var metadata: [(name: NodeName, endpoint: Endpoint, peerMetadata: PeerMetadata)] = []
    /// How many live nodes come before this one.
    private(set) var position = 0
    private(set) var isLeaving = false

    var settling = Settling()
    var readiness: Readiness
    /// The catch-up in progress after a standstill, or nil if the node is up to date.
    var catchUp: CatchUp?
    /// When the last catch-up ended.
    var caughtUpAt: SteadyTime?
    /// How many states of other nodes are being decoded.
    var statesBeingDecoded = 0
    var failed = FailedPeers()
    var lost: LostPeers
    var joins: [Endpoint: JoinPurpose] = [:]
    var firstJoin = FirstJoin()
    /// Whether the names of peers are being resolved.
    var isLookingUp = false
    /// Whether the DNS lookup in flight was requested only by the reconnect timer. That timer has just tried
    /// the failed peers, so their addresses are skipped when the result arrives.
    var joinsOnlyNewAddresses = false
    /// Changes that wait to be sent on streams (TCP connections) instead of in gossip packets. Sorted by node
    /// name.
    var outboxes: [Outbox] = []
    /// When the next batch of an outbox may be sent, or a batch in flight becomes overdue.
    var batchesDueAt: SteadyTime?
    /// Stream messages that are in flight, by the tag with which `Membership` reports their outcome.
    var sends: [UInt64: ReliableSend] = [:]
    private var nextTag: UInt64 = 1
    /// The time of a round trip to each live node, without the wait in queues.
    var roundTrips: [NodeName: GoDuration] = [:]
    /// Warnings for operators.
    var warnings = RecentWarnings()
    var packetLoss = PacketLoss()
    var unreachable: UnreachablePeers

    private var timers: [Timer: SteadyTime] = [:]
    /// The time of the input that is being handled.
    private(set) var now: Now
    /// Events that the membership has not handled yet.
    var events: [GossipEvent] = []
    /// The actions collected so far, which `handle` will return.
    var actions: [ClusterAction] = []

    enum Timer: Sendable, CaseIterable {
        /// Stop waiting for lookups that time out.
        case giveUpFirstJoin
        /// Retry the first join after lookups have timed out.
        case repeatFirstJoin
        /// Check whether the cluster has settled.
        case settle
        /// The time limit for settling.
        case settleTimeout
        /// Try to reach failed peers again.
        case reconnect
        /// Resolve the configured peer names again.
        case refresh
        /// Forget peers that failed long ago.
        case forgetFailed
        /// Forget what is known of the reachability of absent peers.
        case forgetUnreachable
    }

    /// Why an address is joined.
    enum JoinPurpose: Sendable {
        case first, reconnect, refresh, catchUp
    }

    /// What a stream message in flight contains.
    enum ReliableSend: Sendable {
        /// A batch of this node's changes, and when it was sent.
        case updates(ClusterUpdate.Kind, since: SteadyTime)
        /// A batch that other nodes are asked to pass on to a node that this one cannot reach.
        case relayRequest
        /// A batch that this node passes on for another node.
        case relay
        /// A `PeerMessage` about shared alerts.
        case alerts
        /// A `PeerMessage` with records, whose receipt is awaited.
        case records(to: NodeName, ticket: UInt64)
    }

    /// The progress of the first attempt to join all peers.
    struct FirstJoin: Sendable {
        var waiting = 0
        var joined = 0
        /// Whether the node has started without a journal.
        var isEmpty = false
        /// Whether the last lookup timed out for some peer.
        var hasTimedOut = false
        /// Whether DNS says that none of the peers' names exists, as when the first pod of a new cluster
        /// starts. The lookup goes on, but the node becomes ready without waiting for it.
        var findsNoName = false
        /// Error messages for the peers that were not reached, in order.
        var failures: [String] = []
    }

    init(
        _ settings: ClusterSettings, _ limits: Limits, isShadow: Bool = false, configuration: UInt64 = 0,
        at now: Now
    ) {
        self.settings = settings
        self.isShadow = isShadow
        self.limits = limits
        self.now = now
        lost = LostPeers(settings, maxCount: limits.failedPeers)
        unreachable = UnreachablePeers(limits)
        readiness = Readiness(settings, at: now.steady)
        var gossip = settings.gossip
        let peerMetadata = PeerMetadata(sharesAlerts: settings.sharesAlerts, configuration: configuration)
        gossip.metadata = isShadow ? [] : peerMetadata.bytes
        gossip.avoidsStrangers = isShadow
        membership = Membership(gossip)
    }

    /// Whether the node must not notify yet, because it does not know which notifications the others sent.
    var isDelayingNotifications: Bool { !settling.isReady || catchUp != nil }

    mutating func handle(
        _ input: ClusterInput, at now: Now, using random: inout SeededRandom
    ) -> [ClusterAction] {
        self.now = now
        switch input {
        case .start(let isEmpty): start(isEmpty: isEmpty)
        case .gossip(let event): events.append(event)
        case .lookedUp(let found):
            membership.setSeeds(found.endpoints)
            join(found)
        case .publish(let update): if !isShadow { publish(update) }
        case .forward(let data, let kind, let subject): forward(data, kind, subject)
        case .relay(let data, let kind, let name): relay(data, kind, to: name)
        case .share(let data, let alerts, let names, let isCompact, let ticket):
            share(data, alerts: alerts, to: names, isCompact: isCompact, ticket: ticket)
        case .exchangeStates: exchangeStates(using: &random)
        case .merged:
            statesBeingDecoded = max(0, statesBeingDecoded - 1)
            checkCaughtUp()
        case .fetched(let progress): readiness.fetchChanged(to: progress, at: now.steady)
        case .newest(let moment): checkClock(moment)
        case .standstill(let standstill): stoodStill(standstill)
        case .wake: wake()
        case .leave:
            isLeaving = true
            sendBatches()
            events.append(.leave)
        }
        var next = 0
        while next < events.count {
            let event = events[next]
            next += 1
            let generator: SeededRandom = SeededRandom(seed: random.next())
            for action in membership.handle(event, at: Nanoseconds(now.steady), using: generator) {
                applyGossipAction(action)
            }
        }
        events.removeAll(keepingCapacity: true)
        if !readiness.hasState { updateReadiness() }
        defer { actions = [] }
        return actions
    }

    // MARK: Timers

    /// When the next timer is due.
    var wakeAt: SteadyTime? {
        let gossipAt = earliest(membership.nextWake.map { SteadyTime(nanoseconds: $0.count) }, batchesDueAt)
        let waitsEndAt = earliest(catchUp?.checkAt, readiness.wakeAt)
        return isLeaving ? gossipAt : earliest(gossipAt, earliest(timers.values.min(), waitsEndAt))
    }

    mutating func set(_ timer: Timer, in delay: GoDuration) { timers[timer] = now.steady + delay }

    private mutating func wake() {
        if let due = membership.nextWake, due <= Nanoseconds(now.steady) { events.append(.wake) }
        if let due = batchesDueAt, due <= now.steady { sendBatches() }
        guard !isLeaving else { return }
        for timer in Timer.allCases {
            guard let due = timers[timer], due <= now.steady else { continue }
            timers[timer] = nil
            fireTimer(timer)
        }
        if let due = catchUp?.checkAt, due <= now.steady { continueCatchUp() }
    }

    // MARK: Nodes

    /// Updates everything that depends on the live nodes.
    mutating func membersChanged() {
        let own = membership.settings.name
        let live = membership.liveMembers
        peers = live.map { member in
            ClusterView.Peer(
                name: member.name.description, endpoint: member.endpoint,
                isAMServer: PeerMetadata(member.metadata) != nil)
        }
        metadata = live.compactMap { member in
            guard member.name != own, let peerMetadata = PeerMetadata(member.metadata) else { return nil }
            return (member.name, member.endpoint, peerMetadata)
        }
        position = isShadow ? 0 : membership.position
        keepOutboxes(for: live.map(\.name).filter { $0 != own })
        actions.append(.membersChanged)
    }

    /// The live members except this node and shadows, sorted.
    var otherNotifyingMembers: [NodeName] {
        membership.liveMembers.map(\.name).filter {
            $0 != settings.gossip.name && !$0.description.hasPrefix(ShadowOptions.namePrefix)
        }
    }

    /// Registers an outgoing stream message and returns its tag.
    mutating func tag(_ send: ReliableSend) -> UInt64 {
        defer { nextTag += 1 }
        sends[nextTag] = send
        return nextTag
    }

    mutating func log(_ level: LogLevel, _ message: String, _ fields: [LogField] = []) {
        actions.append(.log(LogLine(level, message, component: "cluster", fields)))
    }
}

extension Nanoseconds {
    /// Converts a steady clock time to the time type of `Membership`.
    init(_ ticks: SteadyTime) { self.init(ticks.nanoseconds) }
}

extension GoDuration {
    init(_ span: Nanoseconds) { self.init(nanoseconds: span.count) }
}

/// Returns the earlier of two times. Nil means never.
func earliest(_ a: SteadyTime?, _ b: SteadyTime?) -> SteadyTime? {
    guard let a else { return b }
    guard let b, b < a else { return a }
    return b
}
