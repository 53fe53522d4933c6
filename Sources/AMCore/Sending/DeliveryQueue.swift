internal import AMText

/// Decides when the notifications for one destination are sent: in which order, how far apart, and how soon
/// after a failure. It also says which of those that wait count as failed.
struct DeliveryQueue: Sendable {
    /// What a queue protects from too many messages: something that a service rate limits, or the person who
    /// is called.
    enum Destination: Sendable, Hashable {
        case shared(kind: String, UInt64)
        case integration(IntegrationID)

        init(_ integration: IntegrationRef, of receiver: Receiver) {
            self =
                integration.destination.map { .shared(kind: integration.kind, $0) }
                ?? .integration(IntegrationID(integration, of: receiver))
        }

        /// The kind of its integrations.
        var kind: String {
            switch self {
            case .shared(let kind, _): kind
            case .integration(let id): id.kind
            }
        }
    }

    /// Identifies a queue across reloads. Rate-limited notifications share no queue with an integration that has a
    /// `pause`, which may be far longer or shorter.
    struct Key: Sendable, Hashable {
        let destination: Destination
        let policy: QueuePolicy
    }

    enum Event {
        /// A notification has to wait: add its item, or replace the item that is already queued for it.
        case wanted(QueueItem)
        /// The item has nothing left to send.
        case withdrawn(QueueItem.ID)
        case attemptBegan(QueueItem.ID)
        case delivered
        case failed(DeliveryFault, startedAt: SteadyTime, retryAt: SteadyTime)
        /// An attempt has ended in a way that says nothing about the destination.
        case cancelled
        /// A peer's entry was stored in the notification log. If `wasSent` is false, the peer sent no
        /// message, and only logged resolved alerts.
        case logged(LogEntry, wasSent: Bool)
        /// The time of `Action.wakeAt` has come.
        case wake
        /// The configuration or the nodes of the cluster have changed.
        case changed
    }

    enum Action {
        case wakeAt(SteadyTime)
        case added(QueueItem)
        case removed(QueueItem.ID)
        /// A peer has sent the item's notification.
        case sentByPeer(QueueItem.ID)
        /// The item waited to retry a failed attempt, and was removed without being sent.
        case retryDropped(QueueItem)
        /// The item counts as failed for escalations.
        case failing(QueueItem)
        /// The item has counted as failed because its destination was down or rejected everything. Now the
        /// destination works again, or the item has left the queue. Escalations must forget the item's
        /// failures from `since` on.
        case recovered(QueueItem.ID, since: Timestamp)
        /// An item failed and was not delivered before its group's next flush, which replaces it. It counts
        /// as a failed notification in the metrics.
        case expired(QueueItem)
    }

    let key: Key
    /// The minimum time between the starts of two attempts: the longest pause of its integrations.
    var interval = GoDuration.zero
    private(set) var items = QueueItems()
    private(set) var health = DestinationHealth()
    /// When its timer fires.
    private(set) var dueAt: SteadyTime?

    /// When the last attempt of this node began.
    private var startedAt: SteadyTime?
    /// When the wait after a failed attempt ends. It replaces the interval after that attempt.
    private var retryAt: SteadyTime?
    /// When a peer last sent a message to the destination, according to the notification log. This node's
    /// own messages count too if they are from before the queue was created.
    private var peerSentAt: SteadyTime?
    /// When the next item will have waited too long for a destination that rejects everything.
    private var overdueAt: SteadyTime?
    private var nextNumber: UInt64 = 0
    private let limits: Limits
    /// The actions that the running `handle` has collected so far, and will return.
    private var actions: [Action] = []

    init(_ key: Key, _ limits: Limits) { (self.key, self.limits) = (key, limits) }

    var policy: QueuePolicy { key.policy }

    /// Whether an attempt may begin.
    /// - Parameter peerWait: How much longer than the interval this node waits after another one has delivered.
    func isReady(at now: SteadyTime, peerWait: GoDuration) -> Bool { readyAt(peerWait: peerWait) <= now }

    /// The items that the next message covers. This is the first item. A phone call or SMS also covers the
    /// items of other groups that are sent from the same account (`IntegrationRef.sender`), up to
    /// `Limits.bundle` in all.
    var next: [QueueItem] {
        guard let first = items.first.flatMap({ items[$0] }) else { return [] }
        guard let sender = first.sender else { return [first] }
        return Array(items.all.lazy.filter { $0.sender == sender }.prefix(limits.bundle))
    }

    mutating func handle(_ event: Event, at now: Now, peerWait: GoDuration) -> [Action] {
        switch event {
        case .wanted(let item): add(item, at: now)
        case .withdrawn(let id): withdraw(id)
        case .attemptBegan(let id):
            (startedAt, retryAt) = (now.steady, nil)
            health.unansweredSince = health.unansweredSince ?? now.steady
            if items.remove(id) != nil { actions.append(.removed(id)) }
        case .delivered:
            // A first attempt goes past the queue. The peers now wait for this node, so if it still waited for
            // them, nobody would send.
            // Scene: `the node that has delivered last does not wait for its peers`
            if !policy.pacesAll { peerSentAt = nil }
            markHealthy(at: now.wall, now)
        case .failed(let fault, let begin, let next): backOff(fault, begin: begin, retryAt: next, now)
        case .cancelled: health.unansweredSince = nil
        case .logged(let entry, let wasSent): merge(entry, wasSent: wasSent, now)
        case .wake: wake(at: now)
        case .changed: break
        }
        setTimer(now.steady, peerWait: peerWait)
        defer { actions = [] }
        return actions
    }

    mutating func forget(_ id: QueueItem.ID) { items.remove(id) }

    /// Removes all items for a new configuration. The times of past attempts are kept.
    mutating func reset() { (items, interval, dueAt) = (QueueItems(), .zero, nil) }

    /// Adds an item from a queue of the previous configuration.
    mutating func adopt(_ moved: QueueItem) {
        var item = moved
        nextNumber += 1
        item.rank.number = nextNumber
        items.put(item)
    }

    mutating func advancePeerSentAt(to sentAt: Timestamp, _ now: Now) {
        // The peer's clock may be ahead. Treat a time in the future as now, or the queue would wait too long.
        let moment = now.steady + min(sentAt - now.wall, .zero)
        peerSentAt = max(peerSentAt ?? moment, moment)
    }

    // MARK: Items

    private mutating func add(_ wanted: QueueItem, at now: Now) {
        var item = wanted
        let old = items[item.id]
        nextNumber += 1
        let headStart = item.precedence(replacing: old, policy, limits)
        item.rank = QueueItem.Rank(
            time: policy.order(at: now.steady) + (.zero - headStart), number: nextNumber)
        if let old {
            if policy.flushEndsWait { retryAt = nil }
            item.rank = min(item.rank, old.rank)
            let hasFailed = old.delivery.lastFault != .tooFast || health.failingSince != nil
            if old.followsFailure, hasFailed { actions.append(.expired(old)) }
        }
        items.put(item)
        actions.append(.added(item))
        if health.isDown { actions.append(.failing(item)) } else { checkWait(of: item, now) }
    }

    /// Removes an item without sending it.
    private mutating func withdraw(_ id: QueueItem.ID) {
        guard let item = items.remove(id) else { return }
        actions.append(.removed(id))
        if item.followsFailure { actions.append(.retryDropped(item)) }
        recover(item)
    }

    private mutating func merge(_ entry: LogEntry, wasSent: Bool, _ now: Now) {
        let reported = Set(entry.firing + entry.resolved)
        for item in items.writing(QueueItem.Entry(entry.key)) where reported.isSuperset(of: item.firing) {
            withdraw(item.id)
            actions.append(.sentByPeer(item.id))
        }
        guard wasSent else { return }
        advancePeerSentAt(to: entry.timestamp, now)
        markHealthy(at: entry.timestamp, now)
    }

    // MARK: Failures

    private mutating func markHealthy(at moment: Timestamp, _ now: Now) {
        health.unansweredSince = nil
        guard let since = health.failingSince ?? health.rejectingSince, min(since, now.wall) <= moment else {
            return
        }
        if health.failingSince != nil { for item in items.all { recover(item) } }
        (health, overdueAt) = (DestinationHealth(), nil)
    }

    private mutating func backOff(
        _ fault: DeliveryFault, begin: SteadyTime, retryAt next: SteadyTime, _ now: Now
    ) {
        health.unansweredSince = nil
        // A failure that its own flush retries matters only to the items that wait now. If the destination
        // stayed down, a later rate limit would count as a failure at once.
        // Scene: `an earlier outage does not turn a rate limit into a failure`
        if !policy.retries(after: fault), items.isEmpty { return }
        // Do not shorten a wait that is already running. That is the backoff of an earlier failure, or the
        // interval after a newer attempt.
        let intervalEnd = startedAt.flatMap { $0 > begin ? $0 + interval : nil }
        retryAt = max(next, retryAt ?? intervalEnd ?? next)
        if fault == .destination {
            goDown(now)
        } else if health.rejectingSince == nil {
            (health.rejectingSince, overdueAt) = (now.wall, now.steady + limits.rejectionTimeout)
        }
    }

    private mutating func goDown(_ now: Now) {
        guard !health.isDown else { return }
        (health.isDown, health.failingSince) = (true, health.failingSince ?? now.wall)
        actions += items.all.map(Action.failing)
    }

    /// Fails an item that has waited for `Limits.rejectionTimeout` while the destination has only rejected
    /// messages.
    private mutating func checkWait(of item: QueueItem, _ now: Now) {
        guard let since = health.rejectingSince else { return }
        let waited = now.wall - max(since, item.delivery.firstFlushedAt ?? since)
        guard waited >= limits.rejectionTimeout else {
            let due = now.steady + (limits.rejectionTimeout - max(waited, .zero))
            return overdueAt = min(overdueAt ?? due, due)
        }
        health.failingSince = health.failingSince ?? now.wall
        actions.append(.failing(item))
    }

    /// Stops counting an item as failed, if it failed only because its destination was down or rejected
    /// everything.
    private mutating func recover(_ item: QueueItem) {
        guard let since = health.failingSince, !item.hasOwnFailure else { return }
        actions.append(.recovered(item.id, since: since))
    }

    // MARK: Time

    private func readyAt(peerWait: GoDuration) -> SteadyTime {
        let always = SteadyTime(nanoseconds: .min)
        let own = retryAt ?? startedAt.map { $0 + interval } ?? always
        // Skip the interval after a peer's message too, or that peer's next notice could overtake this one.
        if items.first?.isLocal == true { return own }
        return max(own, peerSentAt.map { $0 + interval + peerWait } ?? always)
    }

    /// When the destination counts as down if the attempt in flight still has no response.
    private var downAt: SteadyTime? {
        health.isDown ? nil : health.unansweredSince.map { $0 + limits.responseTimeout }
    }

    private mutating func wake(at now: Now) {
        dueAt = nil
        if let downAt, downAt <= now.steady { goDown(now) }
        guard let overdueAt, overdueAt <= now.steady else { return }
        self.overdueAt = nil
        for item in items.all { checkWait(of: item, now) }
    }

    private mutating func setTimer(_ now: SteadyTime, peerWait: GoDuration) {
        guard !items.isEmpty else { return }
        let ready = readyAt(peerWait: peerWait)
        let due = max(now, min(ready, downAt ?? ready, overdueAt ?? ready))
        guard dueAt.map({ due < $0 }) ?? true else { return }
        dueAt = due
        actions.append(.wakeAt(due))
    }
}

/// How a destination has responded since it last accepted a message.
struct DestinationHealth: Sendable {
    /// The start of the first attempt since the last response.
    var unansweredSince: SteadyTime?
    /// Whether it was unreachable, did not respond, or reported a server error.
    var isDown = false
    /// When it first rejected a message or reported a rate limit.
    var rejectingSince: Timestamp?
    /// When queued items first counted as failed because of the destination.
    var failingSince: Timestamp?
}

extension QueueItem {
    /// The key by which items are bundled, or nil if the item is sent alone.
    fileprivate var sender: UInt64? { id.group == nil ? nil : delivery.integration.sender }
}
