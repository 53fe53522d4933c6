package import AMText

/// An immutable snapshot of the engine for readers on any thread. It shares the memory of the tables.
package final class AlertmanagerView: Sendable {
    package let labels: LabelTexts
    package let alerts: Chunked<AlertSlot, Alert?>
    package let alertCount: Int
    package let groups: Chunked<GroupIndex, Group?>
    /// The on-call state of each group that has any, by the group's index. It may be shorter than `groups`.
    package let watches: Chunked<GroupIndex, GroupWatch?>
    let queues: DeliveryQueues
    let localFailures: LocalFailures
    /// In the order of the configuration.
    package let heartbeats: [HeartbeatWatch]
    package let inboundWarnings: InboundWarnings
    /// Silences by number. Nil marks a deleted silence.
    package let silences: Chunked<SilenceNumber, Silence?>
    package let inhibition: InhibitionTable
    let gapTracker: GapTracker
    package let routeSets: RouteSets
    package let settings: Settings
    /// The number that identifies the current configuration, as given in `Input.reload`.
    package let generation: Int
    package let routes: RouteTable
    /// When the node started, or when a reload last moved alerts to other routes.
    package let routedAt: Timestamp
    /// When the configuration was loaded.
    let configuredAt: Timestamp
    package let counters: Counters
    /// Why the journal cannot write, or nil if it can.
    package let journalFailure: String?
    /// Whether groups are flushed, which begins after the start delay.
    package let isDispatching: Bool
    /// The time of the turn after which the view was taken.
    package let takenAt: Now
    /// What the engine adds to this node's wall clock (`ClusterTime`).
    package let clockCorrection: GoDuration
    /// Keeps an alert listed until it has ended on the slower of two clocks.
    let endRule: EndRule
    /// The number of entries in the notification log.
    package let logEntryCount: Int
    /// The entries of the notification log. Nil marks a free slot.
    package let logEntries: Chunked<Int, LogEntry?>
    /// The cluster, or nil if the node runs alone.
    package let cluster: ClusterView?
    package let hasClusterState: Bool
    /// Whether the node is in a cluster, and yet no other node gets the alerts that are posted to it.
    package let keepsAlertsToItself: Bool
    /// Nil if the node is not a shadow.
    package let shadow: ShadowView?

    /// - Parameter isBare: Leaves out the alerts, groups, silences and notifications.
    package init(_ engine: Alertmanager, cluster: ClusterView?, isBare: Bool = false) {
        let tables = engine.tables
        labels = isBare ? LabelTexts() : tables.labels.texts
        alerts = isBare ? Chunked() : tables.alerts.slots
        alertCount = isBare ? 0 : tables.alerts.count
        groups = isBare ? Chunked() : tables.groups.slots
        watches = isBare ? Chunked() : engine.onCall.watches.slots
        queues = isBare ? DeliveryQueues() : engine.queues
        localFailures = engine.localFailures
        silences = isBare ? Chunked() : tables.silences.slots
        logEntries = isBare ? Chunked() : tables.notificationLog.slots
        inhibition = isBare ? InhibitionTable(InhibitionPlan([]) { _ in 0 }) : tables.inhibition.table
        var settings = tables.settings
        if isBare { settings.apply([]) }
        self.settings = settings
        var counters = engine.counters
        counters.groups = tables.groups.count
        counters.expiredSilenceIDs = tables.silences.expiredIDs.count
        counters.alertLimit = engine.alertLimit.status
        self.counters = counters
        heartbeats = engine.heartbeats.watches
        gapTracker = tables.gapTracker
        inboundWarnings = engine.inbound.warnings
        routeSets = tables.routeSets
        generation = engine.generation
        routes = tables.routes
        routedAt = engine.routedAt
        configuredAt = engine.onCall.watches.configuredAt
        journalFailure = engine.journalFailure
        isDispatching = engine.now.steady >= engine.options.dispatchAt
        takenAt = engine.now
        clockCorrection = engine.clockCorrection
        endRule = EndRule(behind: tables.endRule.behind)
        logEntryCount = tables.notificationLog.count
        self.cluster = cluster
        hasClusterState = engine.hasClusterState
        let hasOtherNodes = cluster.map { $0.peers.count + $0.failedPeers > 1 } ?? false
        keepsAlertsToItself =
            cluster != nil
            && (engine.sharing == nil || hasOtherNodes && engine.sharing?.peers.isEmpty == true)
        shadow = engine.shadow?.view
    }

    /// Converts a reading of this node's clock to the engine's time, at which the view must be read.
    package func corrected(_ moment: Now) -> Now {
        Now(wall: moment.wall + clockCorrection, steady: moment.steady)
    }
}

/// The distinct lists of routes that alerts match. Many alerts match the same routes, so each alert stores
/// only the index of its list.
package struct RouteSets: Sendable {
    /// Positions in the route table, in match order.
    package private(set) var lists: [[Int]] = []
    private var index = TextIndex()

    package init() {}

    /// The number of a list, which is added if it is new.
    package mutating func number(_ list: [Int]) -> UInt32 {
        let hash = list.reduce(into: ContentDigest()) { $0.add($1) }.value
        if let known = index.find(hash: hash, { lists[Int($0)] == list }) { return known }
        let number = UInt32(lists.count)
        lists.append(list)
        index.insert(number, hash: hash)
        return number
    }
}
