internal import AMGossip
internal import AMText

/// The updates of one kind that go to one node on streams. Each node has its own outboxes, so an unresponsive
/// node does not delay the others. While streams to a node fail or hang, its updates are also relayed through
/// other nodes.
struct Outbox: Sendable {
    enum Path: Sendable, CaseIterable { case direct, relayed }

    /// The records for one path. They are sent in batches, with at most one batch in flight.
    struct Channel: Sendable {
        var queue = StreamUpdateQueue()
        var inFlight: (tag: UInt64, records: [StreamUpdateQueue.Record])?
        /// When the last batch was sent.
        var sentAt: SteadyTime?

        /// When the next batch may be sent, or nil if the queue is empty or a batch is in flight.
        func dueAt(pause: GoDuration, now: SteadyTime) -> SteadyTime? {
            inFlight == nil && !queue.isEmpty ? sentAt.map { $0 + pause } ?? now : nil
        }
    }

    let node: NodeName
    let kind: ClusterUpdate.Kind
    private var direct = Channel()
    private var relayed = Channel()
    /// Whether the last direct batch failed or is overdue.
    private(set) var isUnreachable = false

    init(node: NodeName, kind: ClusterUpdate.Kind) { (self.node, self.kind) = (node, kind) }

    subscript(path: Path) -> Channel {
        get { path == .direct ? direct : relayed }
        set { if path == .direct { direct = newValue } else { relayed = newValue } }
    }

    mutating func add(_ record: StreamUpdateQueue.Record) {
        direct.queue.add(record)
        if isUnreachable { relayed.queue.add(record) }
    }

    /// When the direct batch in flight becomes overdue, or nil if there is none or relaying has started.
    func overdueAt(_ limits: Limits) -> SteadyTime? {
        direct.inFlight == nil || isUnreachable ? nil : direct.sentAt.map { $0 + limits.relayAfter }
    }

    /// Relays what has not arrived, and everything that is added until a direct batch succeeds.
    mutating func startRelaying() {
        guard !isUnreachable else { return }
        isUnreachable = true
        for record in (direct.inFlight?.records ?? []) + direct.queue.all { relayed.queue.add(record) }
    }

    /// Completes the batch with this tag, if it belongs to this outbox. A failed batch is not retried on the
    /// same path: the next full state exchange delivers what is still missing.
    mutating func sendEnded(_ tag: UInt64, hasFailed: Bool) {
        if relayed.inFlight?.tag == tag { relayed.inFlight = nil }
        guard direct.inFlight?.tag == tag else { return }
        if hasFailed { startRelaying() } else { isUnreachable = false }
        direct.inFlight = nil
    }
}
