package import AMText

/// An immutable snapshot of the engine for readers on any thread. It shares the memory of the tables.
package struct AlertmanagerView: Sendable {
    package var labels: LabelTexts
    package var alerts: Chunked<Alert?>
    package var alertCount: Int
    package var groups: Chunked<Group?>
    /// By the index of the group; it may be shorter than `groups`.
    package var watches: Chunked<GroupWatch?>
    var queues: DeliveryQueues
    /// Shape: in the order of the configuration.
    package var heartbeats: [HeartbeatWatch]
    /// Silences by number; nil: the silence was deleted.
    package var silences: Chunked<Silence?>
    package var inhibition: InhibitionTable
    package var routeSets: RouteSets
    package var settings: Settings
    /// The generation of the configuration, as `Input.reload` gave it.
    package var generation: Int
    package var routes: RouteTable
    /// When the node started, or when a reload last moved alerts to other routes.
    package var routedAt: Timestamp
    package var counters: Counters
    /// Why the journal cannot write; nil: it can.
    package var journalFailure: String?
    /// Whether groups are flushed, which begins after the start delay.
    package var isDispatching: Bool
    /// The time of the turn after which the view was taken.
    package var takenAt: Now
    /// The number of entries in the notification log.
    package var logEntryCount: Int
    /// The entries of the notification log; nil: a free place.
    package var logEntries: Chunked<LogEntry?>
    /// The cluster; nil: the node runs alone.
    package var cluster: ClusterView?
    /// nil: the node is no shadow.
    package var shadow: ShadowView?
}

/// The distinct lists of routes that alerts match.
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
