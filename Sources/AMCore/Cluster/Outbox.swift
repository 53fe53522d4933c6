internal import AMGossip
internal import AMText

/// The updates of one kind that go to one node on streams. Each node has outboxes of its own, so one that
/// does not answer delays no other. While its streams fail or hang, it also gets a copy through other
/// nodes.
struct Outbox: Sendable {
    enum Path: Sendable, CaseIterable { case direct, relayed }

    /// The records that take one path, in batches of which one is under way at a time.
    struct Channel: Sendable {
        var queue = StreamUpdateQueue()
        var underWay: (tag: UInt64, records: [StreamUpdateQueue.Record])?
        /// When the last batch left.
        var sentAt: SteadyTime?

        /// When the next batch may leave; nil: there is none, or the last one has not arrived.
        func dueAt(pause: GoDuration, now: SteadyTime) -> SteadyTime? {
            underWay == nil && !queue.isEmpty ? sentAt.map { $0 + pause } ?? now : nil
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

    /// When the direct batch that is under way becomes overdue; nil: there is none, or it is relayed already.
    func overdueAt(_ limits: Limits) -> SteadyTime? {
        direct.underWay == nil || isUnreachable ? nil : direct.sentAt.map { $0 + limits.relayAfter }
    }

    /// Relays what has not arrived, and everything that is added until a direct batch succeeds.
    mutating func startRelaying() {
        guard !isUnreachable else { return }
        isUnreachable = true
        for record in (direct.underWay?.records ?? []) + direct.queue.all { relayed.queue.add(record) }
    }

    /// Ends the batch with a tag, if it is one of this outbox. A failed batch is not sent again on its path:
    /// the next exchange of states brings what is still missing.
    mutating func sendEnded(_ tag: UInt64, hasFailed: Bool) {
        if relayed.underWay?.tag == tag { relayed.underWay = nil }
        guard direct.underWay?.tag == tag else { return }
        if hasFailed { startRelaying() } else { isUnreachable = false }
        direct.underWay = nil
    }
}
