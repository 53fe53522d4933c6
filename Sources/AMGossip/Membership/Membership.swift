import AMBytes

/// The memberlist protocol as a state machine. It detects which nodes are alive, and gossips this together
/// with the messages of the application (the caller; memberlist calls them user messages). It has no socket
/// and no clock: `handle` takes an event with its time and returns the actions to perform.
///
/// Nodes exchange *packets* (UDP) and *streams* (TCP). A *probe* pings a member to see whether it is alive. A
/// member that does not respond is *suspected*, and is declared dead unless it *refutes* that in time, by
/// announcing itself with a higher *incarnation* number. In a *push/pull*, two nodes exchange their member
/// lists and application states on a stream.
///
/// Source: Das, Gupta, Motivala, "SWIM"; hashicorp/memberlist.
package struct Membership: Sendable {
    private let addressOnly: AddressOnly = AddressOnly()
    package let settings: GossipSettings
    package internal(set) var counts = GossipCounts()

    /// All known nodes, including this one. In the order in which they are probed.
    package internal(set) var members: [Member] = []
    /// Positions in `members` by name.
    var indexes: [NodeName: Int] = [:]
    /// Whether any member has had a name that looks like an IP address. To decide whether a packet gets a
    /// checksum, `send` looks for a member that is named after the target's IP address. It skips that lookup
    /// while this is false.
    var hasAddressNames = false
    /// How many members are alive or suspected.
    package internal(set) var liveCount = 0

    /// The incarnation of this node's last announcement.
    var incarnation: UInt32 = 0
    /// The sequence number of the last ping.
    var sequence: UInt32 = 0
    var awareness: Awareness
    /// One for each member that is suspected.
    var suspicions: [NodeName: Suspicion] = [:]
    /// Lower bounds for the deadlines in `suspicions` and `relays`. The earliest real deadline may be later;
    /// the bound is recomputed when it is reached.
    var suspicionsEnd = Nanoseconds(.max)
    var relaysEnd = Nanoseconds(.max)
    var membershipQueue = BroadcastQueue()
    var userQueue = BroadcastQueue()
    var lastGossipTargets: [NodeName] = []

    var probe: Probe?
    /// The index in `members` at which the search for the next probe target begins.
    var probeIndex = 0
    /// Pings on behalf of other nodes, by the sequence number of this node's ping.
    var relays: [UInt32: Relay] = [:]

    /// Checks of names that were announced for a second address. In the order in which they began.
    var nameChecks: [NameCheck] = []
    /// Former addresses of nodes, with the time at which they were found unused, oldest first.
    var formerAddresses: [(address: FormerAddress, at: Nanoseconds)] = []

    var acquaintances = Acquaintances()

    /// Streams that this node opened, and those that wait for the application state.
    var outgoingStreams: [UInt64: OutgoingStream] = [:]
    var nextStream: UInt64 = 1
    /// The streams that wait for the application state, in order.
    var stateRequests: [StateRequest] = []
    /// The progress of each `sendToMembers` event, by its tag.
    var sends: [UInt64: ReliableSend] = [:]

    var isStarted = false
    var hasLeft = false
    /// While this node is leaving: the ID of its leave message in `membershipQueue`, and the deadline for
    /// sending it.
    var leaveMessage: (message: UInt64, deadline: Nanoseconds)?

    var gossipTicker = Ticker()
    var probeTicker = Ticker()
    var pruneTicker = Ticker()
    var pushPullAt = Nanoseconds(.max)
    private var latest = Nanoseconds(.min)

    /// The context of one call of `handle`.
    struct Step {
        let now: Nanoseconds
        var randomSource: any RandomNumberGenerator
        var actions: [GossipAction] = []

        mutating func log(_ level: GossipLogLine.Level, _ text: String) {
            actions.append(.log(GossipLogLine(level: level, text: text)))
        }
    }

    /// A node that has not started.
    package init(_ settings: GossipSettings) {
        self.settings = settings
        awareness = Awareness(ceiling: settings.awarenessCeiling)
    }

    /// Handles an event, and then everything that is due at this time.
    /// It is deterministic: the same state, event, time and generator give the same actions.
    /// - Parameter random: A generator that is seeded for this call.
    package mutating func handle(
        _ event: GossipEvent, at now: Nanoseconds, using random: any RandomNumberGenerator
    ) -> [GossipAction] {
        // Never let time go backwards. Threads that read the clock at the same time may pass their times in
        // the wrong order.
        latest = max(latest, now)
        var step = Step(now: latest, randomSource: random)
        if case .start = event {
            start(&step)
        } else {
            precondition(isStarted, "the first event starts the node")
            skipIdleTicks(latest)
            take(event, &step)
        }
        runTimers(&step)
        return step.actions
    }

    private mutating func take(_ event: GossipEvent, _ step: inout Step) {
        switch event {
        case .start, .wake: break
        case .datagram(let from, let bytes): handleDatagram(bytes, from, &step)
        case .received(.accepted(let id), let message): handleRequest(message, .accepted(id), &step)
        case .received(.dialled(let id), let message): handleResponse(message, id, &step)
        case .ended(.accepted(let id), let end): handleBrokenRequest(end, .accepted(id), &step)
        case .ended(.dialled(let id), let end): handleStreamEnd(end, id, &step)
        case .localState(let state): handleLocalState(state, &step)
        case .broadcast(let message, let subject): queue(message, about: subject)
        case .sendToMembers(let names, let message, let tag, let isCompact, let awaitsReceipt):
            startSend(message, to: names, tag, isCompact: isCompact, awaitsReceipt: awaitsReceipt, &step)
        case .join(let endpoints):
            for endpoint in endpoints { beginPushPull(with: endpoint, isJoin: true, &step) }
        case .leave: leave(&step)
        case .wasSuspended(let span): extendDeadlines(after: span)
        }
    }

    private mutating func start(_ step: inout Step) {
        precondition(!isStarted, "a node starts once")
        isStarted = true
        gossipTicker = Ticker(every: settings.gossipInterval, from: step.now, &step.randomSource)
        probeTicker = Ticker(every: settings.probeInterval, from: step.now, &step.randomSource)
        pruneTicker = Ticker(every: settings.pruneInterval, from: step.now, &step.randomSource)
        if settings.pushPullInterval.count > 0 {
            let phase: Nanoseconds = .random(below: settings.pushPullInterval, using: &step.randomSource)
            pushPullAt = step.now + phase + settings.pushPullInterval
        }
        incarnation = 1
        let alive = Alive(
            incarnation: incarnation, node: settings.name, address: settings.advertised.address,
            port: settings.advertised.port, metadata: settings.metadata, versions: GossipSettings.versions)
        handleAlive(alive, isOwnStart: true, &step)
    }

    // MARK: Time

    /// Whether this node knows any other.
    private var knowsOthers: Bool { members.count > 1 }
    private var hasGossip: Bool { knowsOthers && !(membershipQueue.isEmpty && userQueue.isEmpty) }

    /// The latest time at which `handle` must be called with `wake`, or nil if no timer is pending.
    package var nextWake: Nanoseconds? {
        guard isStarted else { return nil }
        var next = min(pruneTicker.next, leaveMessage?.deadline ?? Nanoseconds(.max))
        if hasGossip { next = min(next, gossipTicker.next) }
        if let probe {
            next = min(next, probe.nextDeadline)
        } else if knowsOthers {
            next = min(next, probeTicker.next)
        }
        if knowsOthers { next = min(next, pushPullAt) }
        next = min(next, min(suspicionsEnd, relaysEnd))
        for check in nameChecks { next = min(next, check.nextDeadline) }
        return next.count == .max ? nil : next
    }

    /// Advances the tickers that had nothing to do, so that new work waits for their next tick.
    private mutating func skipIdleTicks(_ now: Nanoseconds) {
        if !hasGossip { gossipTicker.advance(past: now) }
        if !knowsOthers {
            probeTicker.advance(past: now)
            if pushPullAt <= now { pushPullAt = now + settings.pushPullInterval }
        }
    }

    private mutating func runTimers(_ step: inout Step) {
        let now = step.now
        fireSuspicions(&step)
        endRelays(&step)
        runNameChecks(&step)
        runProbe(&step)
        if gossipTicker.isDue(at: now) {
            gossipTicker.advance(past: now)
            gossip(&step)
        }
        if pushPullAt <= now && pushPullAt.count < .max {
            pushPullAt = now + pushPullInterval
            pushPullWithAnyone(&step)
        }
        if pruneTicker.isDue(at: now) {
            pruneTicker.advance(past: now)
            counts.pruned += UInt64(userQueue.prune(to: settings.prunedLength))
        }
        endLeaving(&step)
    }
}
