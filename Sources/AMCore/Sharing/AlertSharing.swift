import AMBytes
import AMGossip
import AMText

/// Shares alerts with the other AMServer nodes. It is a state machine that handles inputs and returns
/// actions. For each alert it keeps what is known from which node, and what still has to be sent.
///
/// - A *register* (`AlertRegister`) is one node's version of an alert, and its *stamp* is the time of its
///   last update. An alert's times result from merging all registers in the order of their stamps, so nodes
///   with the same registers show the same alert, and it ends when the freshest copy has ended.
/// - An *announcement* sends a new or resolved alert to the peers as soon as it is on disk.
/// - A *refresh* only extends `endsAt`. It is sent when the `endsAt` that the peers know comes near.
/// - *Details* are annotations and generator URL. When they change, a node sends an *offer* with their hash,
///   and a peer that lacks them requests them.
/// - A *comparison* repairs lost messages: two nodes exchange hashes of their alerts (a *digest*), and then
///   the alerts that differ.
/// - Records that exceed the capacity of the link to a peer wait in its `PeerLink`.
struct AlertSharing: Sendable {
    let own: NodeName
    let limits: SharingLimits
    /// The hash of this node's configuration file.
    var configuration: UInt64
    /// The current time. If this node's wall clock disagrees with those of the other nodes, it is corrected.
    var now: Now
    var clock: HybridClock
    var time: ClusterTime
    var origins: OriginTable
    /// The sharing state of each alert, by its slot.
    var entries: Chunked<AlertSlot, SharedAlert?> = Chunked()
    /// Whether some alerts have no entry yet, because entries are created only when there is a peer.
    /// `restored` has those of them that came from the journal and were not posted since.
    var lacksEntries = false
    var restored = SlotSet()
    /// Separates the nodes of this deployment from foreign nodes that joined by accident and get no alerts.
    var installation: Installation
    /// The other live AMServer nodes of this installation that share alerts, sorted.
    private(set) var peers: [NodeName] = []
    /// The number of `peers` whose names sort before this node's name. The cluster's first node has rank 0.
    private(set) var rank: Int64 = 0
    /// When a peer was last missing, or nil if none ever was.
    var peerMissingAt: SteadyTime?
    /// The alerts that were resolved long before the `endsAt` that their sender had given.
    var endedEarly = SlotSet()
    /// What is known about `peers`, and about some nodes that have left.
    var known: [NodeName: PeerKnowledge] = [:]
    var coverage = SharingCoverage()

    /// Slots of alerts to send with the next batch.
    var outbox: ArraySlice<AlertSlot> = []
    /// Slots of alerts whose refreshes can wait, by the second of the steady clock at which they are checked
    /// again.
    var delayed: [Int64: ContiguousArray<AlertSlot>] = [:]
    /// The earliest of these seconds.
    var firstDelayed: Int64?
    var announcements = Announcements()
    var offers = OfferQueue()
    var graceTransfer: GraceTransfer?
    /// Nil once this node is ready.
    var fetch: InitialFetch?
    /// The records that are in flight to each of `peers`, or wait for it.
    var links: [NodeName: PeerLink] = [:]
    /// The number of the last message that was counted against a link's window.
    var lastTicket: UInt64 = 0
    /// Nil until this node shuts down.
    var shutdown: Shutdown?
    /// When the last batch was sent.
    var sentAt: SteadyTime?
    /// Batches that must wait for the disk are numbered. `lastBatch` is the last one that was created, and
    /// `lastSentBatch` the last one that was sent. Those in between are still waiting.
    var lastBatch: UInt64 = 0
    private(set) var lastSentBatch: UInt64 = 0
    /// The bucket of the digest at which the next comparison continues, if the last one had too many
    /// differences.
    var nextBucket = 0
    /// Whether the clock of any other node is known.
    var knowsPeerClock = false
    var health = ClusterHealth()
    /// Why the last unreadable message could not be read.
    var lastDecodingError: PeerMessageError?
    /// The number of alerts that are posted to other nodes but not to this one for a long time, and the nodes
    /// that get them.
    var missingSenders = 0
    var missingSendersVia: [NodeName] = []

    /// When to send the next batch, to check the refreshes that can wait, to end a round of offers, and to
    /// continue comparisons, or nil if there is nothing to do.
    var sendAt: SteadyTime?
    var delayedCheckAt: SteadyTime?
    var offerAt: SteadyTime?
    var compareAt: SteadyTime?
    private var heartbeatAt: SteadyTime
    /// The actions collected so far, which `handle` will return.
    var actions: [SharingAction] = []

    init(own: NodeName, _ options: EngineOptions, configuration: UInt64, at now: Now) {
        self.own = own
        limits = options.limits.sharing
        self.configuration = configuration
        self.now = now
        clock = HybridClock(reach: limits.clockReach)
        time = ClusterTime(tolerance: limits.clockTolerance)
        origins = OriginTable(own: own)
        installation = Installation(options, at: now.wall)
        graceTransfer = GraceTransfer(options, at: now.steady)
        fetch = InitialFetch(at: now.wall)
        heartbeatAt = now.steady + limits.heartbeat
    }

    /// Begins a turn of the engine. Returns its time by the clock of the cluster.
    mutating func begin(_ moment: Now) -> Now {
        let (now, wasSet) = time.begin(moment)
        if wasSet {
            for name in Array(known.keys) { known[name]?.forgetClock() }
        }
        self.now = now
        return now
    }

    /// Handles an input and returns the actions to perform. A peer's message can change `now`, because the
    /// peer's clock is used to correct this node's time.
    mutating func handle(
        _ input: SharingInput, _ reader: AlertReader, using random: inout SeededRandom
    ) -> [SharingAction] {
        switch input {
        case .peers(let nodes, let members):
            reviewCoverage()
            coverage.members = members
            installation.nodes = nodes
            reviewInstallation(reader, using: &random)
        case .listed(let endpoints):
            installation.listed = Set(endpoints)
            reviewInstallation(reader, using: &random)
        case .message(let message, let isLate):
            if installation.recordMessage(message) { reviewInstallation(reader, using: &random) }
            guard installation.isOwn(message.installation) else { break }
            completeEntries(reader)
            mergeAndReply(message, reader, isLate: isLate)
        case .compare: compareWithAnyPeer(using: &random)
        case .written(let batch):
            lastSentBatch += 1
            sendWritten(batch, reader)
        case .recordsEnded(let outcome):
            links[outcome.peer]?.record(outcome, reader, at: now.steady)
            sendQueued(to: outcome.peer, reader)
        case .ready: fetch = nil
        case .wake:
            reviewAnnouncements()
            if let delayedCheckAt, delayedCheckAt <= now.steady { sendDelayed(reader) }
            if let sendAt, sendAt <= now.steady { sendBatch(reader) }
            if let offerAt, offerAt <= now.steady { sendOffers() }
            if let compareAt, compareAt <= now.steady { sendDigests() }
            if heartbeatAt <= now.steady {
                heartbeatAt = now.steady + limits.heartbeat
                reviewCoverage()
                installation.beginRound()
                reviewInstallation(reader, using: &random)
                sendHeartbeat(using: &random)
                resendLost(reader)
            }
        case .leave: sendAllAndLeave(reader)
        }
        if fetch != nil { reviewFetch(using: &random) }
        resumeComparisons()
        defer { actions = [] }
        return actions
    }

    /// When the next timer is due.
    var wakeAt: SteadyTime {
        let nextBatch = earliest(sendAt, earliest(announcements.nextDeadline, delayedCheckAt))
        let next = earliest(nextBatch, earliest(offerAt, earliest(compareAt, fetch?.askAt)))
        return min(heartbeatAt, next ?? heartbeatAt)
    }

    /// Whether too many batches wait for the disk.
    var isBlocked: Bool { lastBatch - lastSentBatch >= limits.waitingBatches }

    /// The time with which `endsAt` is compared to decide whether an alert is resolved. It is the current
    /// time, or the peer's time if there are only two nodes and the peer's clock is too far behind.
    var decisionTime: Timestamp { now.wall + time.behind }

    mutating func forget(_ slot: AlertSlot) {
        if slot < entries.endIndex, entries[slot] != nil { entries[slot] = nil }
        restored.remove(slot)
        endedEarly.remove(slot)
    }

    mutating func add(_ entry: SharedAlert, in slot: AlertSlot) {
        while entries.endIndex <= slot { entries.append(nil) }
        entries[slot] = entry
    }

    func entry(_ slot: AlertSlot) -> SharedAlert? { slot < entries.endIndex ? entries[slot] : nil }

    /// The rule that decides when an alert counts as resolved in a notification. `begin` and `handle` can
    /// change it.
    ///
    /// If a sender posts only to a peer, this node learns each new `endsAt` from that peer's refreshes. They
    /// normally arrive long before the old `endsAt`, but not while the peer is unreachable. So while any peer
    /// is unreachable, an alert whose `endsAt` has passed counts as firing a little longer, unless its sender
    /// has resolved it.
    var endRule: EndRule {
        EndRule(behind: time.behind, relayWait: hasUnreachablePeer ? limits.unreachablePeerGrace : .zero)
    }

    // MARK: Peers

    /// Whether a peer was lost recently or has sent nothing for a while. It may have updates that this node
    /// lacks.
    private var hasUnreachablePeer: Bool {
        known.values.contains { peer in
            if let lostAt = peer.lostAt { return now.steady - lostAt < limits.lostPeerTimeout }
            return isSilent(peer)
        }
    }

    /// Whether several heartbeats of a peer are overdue.
    func isSilent(_ peer: PeerKnowledge) -> Bool { now.steady - peer.receivedAt > limits.unreachableAfter }

    private mutating func reviewInstallation(_ reader: AlertReader, using random: inout SeededRandom) {
        let (names, greetings) = installation.review(configuration: configuration)
        for (name, greeting) in greetings {
            var message = header()
            message.greeting = greeting
            send(message, to: [name])
        }
        setPeers(names, reader, using: &random)
    }

    private mutating func setPeers(
        _ live: [NodeName], _ reader: AlertReader, using random: inout SeededRandom
    ) {
        if !live.isEmpty { completeEntries(reader) }
        let before = peers
        guard live != before else { return }
        peers = live
        graceTransfer?.peersChanged(from: before, to: live)
        rank = Int64(live.count { $0 < own })
        for name in before where !live.contains(name) {
            markPeerMissing()
            // This marks only a peer that vanished. One that announced its shutdown is no longer in `known`.
            known[name]?.lostAt = now.steady
            known[name]?.steps = nil
            links[name] = nil
        }
        let fresh = live.filter { !before.contains($0) }
        guard !fresh.isEmpty else { return }
        coverage.incompleteAt = now.steady
        for name in fresh {
            links[name] = PeerLink(limits)
            if known[name] == nil { evictLostPeerIfFull() }
            known[name, default: PeerKnowledge(at: now.steady)].lostAt = nil
            known[name]?.receivedAt = now.steady
        }
        send(header(), to: fresh)
        offerAll(to: fresh)
        // If at least half of the peers are new, it is probably this node that has just joined. So it
        // compares its alerts with one of them. The status message above goes first, so that the peer knows
        // this node's clock offset before the comparison.
        if 2 * fresh.count >= live.count, let chosen = fresh.randomElement(using: &random) {
            scheduleComparison(with: chosen, steps: limits.steps)
        }
    }

    /// Forgets the peer that was heard from least recently among the lost ones, if too many are remembered.
    mutating func evictLostPeerIfFull() {
        guard known.count >= limits.peers else { return }
        let lost = known.filter { $0.value.lostAt != nil }
        if let oldest = lost.min(by: { a, b in
            (a.value.receivedAt, a.key) < (b.value.receivedAt, b.key)
        }) {
            known[oldest.key] = nil
        }
    }
}
