internal import AMText

/// Postpones flushes and deliveries while their integrations have too many attempts in flight.
///
/// An attempt uses about 10 kB plus its body, and only a few at a time get a connection. So a delivery waits
/// here while its integration is at capacity, and a due group waits while all integrations of its receiver
/// are. Only the timer is stored, in a few bytes, and `next` returns it to be fired again.
///
/// One integration may send to several hosts, and a host that hangs must not block the others. So the wait
/// ends after `Limits.backlogWait`. It is extended only while attempts keep ending quickly.
///
/// A quiet route does not wait at all: see `BacklogBypass`. Neither does a group that is urgent or a manual
/// page (`groupIsDue`), nor a delivery that a `DeliveryQueue` paces (`waitInBacklog`).
struct Backlog: Sendable {
    /// The postponed timers of one receiver's groups, or of one integration's deliveries.
    private struct Queue: Sendable {
        let integrations: [IntegrationID]
        let isOfGroups: Bool
        /// In the order in which they became due.
        var timers: ArraySlice<(item: TimerQueue.Item, route: ByteKey, until: SteadyTime)> = []
        /// Whether timers may leave: the load has fallen to half of its limit, and has not reached the limit
        /// since. So timers leave in batches, which share one journal commit.
        var isOpen = false
        /// The weight of the attempts that have freed capacity for this queue since `extendedUntil` was set.
        var progress = 0
        var extendedUntil = SteadyTime(nanoseconds: 0)

        var dueAt: SteadyTime? {
            isOpen ? SteadyTime(nanoseconds: 0) : timers.first.map { max($0.until, extendedUntil) }
        }
    }

    private let limits: Limits
    /// For each integration, the sum of `Notification.weight` of its attempts in flight.
    private var loads: [IntegrationID: Int] = [:]
    /// No queue is empty. Queues of deliveries come first, because their flushes have begun.
    private var queues: [Queue] = []
    private var bypass: BacklogBypass

    init(_ limits: Limits) { (self.limits, bypass) = (limits, BacklogBypass(limits)) }

    /// When the next postponed timer may fire, or nil if there is none.
    var wakeAt: SteadyTime? { queues.reduce(nil) { earliest($0, $1.dueAt) } }

    /// Whether a delivery of a route, which is given by its identity, would have to wait.
    func holds(_ route: ByteKey, at integration: IntegrationID) -> Bool {
        isFull(integration) && !bypass.admits(.init(route: route, integration: integration))
    }

    /// Whether an integration is at capacity.
    func isFull(_ integration: IntegrationID) -> Bool {
        loads[integration, default: 0] >= limits.attempts
            || queues.contains { !$0.isOfGroups && $0.integrations[0] == integration }
    }

    /// Stores the timer of a delivery whose integration is at capacity.
    mutating func postpone(
        _ timer: TimerQueue.Item, of route: ByteKey, for integration: IntegrationID, at now: SteadyTime
    ) {
        let known = queues.firstIndex { !$0.isOfGroups && $0.integrations[0] == integration }
        if known == nil { queues.insert(Queue(integrations: [integration], isOfGroups: false), at: 0) }
        append(timer, of: route, to: known ?? 0, at: now)
        closeFullQueues(of: integration)
    }

    /// Stores the timer of a group if the group has to wait, and returns whether it does.
    mutating func postponeIfFull(
        _ timer: TimerQueue.Item, of entry: borrowing RouteTable.Entry, at now: SteadyTime
    ) -> Bool {
        guard !loads.isEmpty || !queues.isEmpty else { return false }
        let (route, receiver) = (ByteKey(entry.identity), entry.receiver)
        let integrations = receiver.integrations.map { IntegrationID($0, of: receiver) }
        let known = queues.firstIndex { $0.isOfGroups && $0.integrations == integrations }
        guard known != nil || groupsWait(for: integrations),
            !integrations.contains(where: { bypass.admits(.init(route: route, integration: $0)) })
        else { return false }
        if known == nil { queues.append(Queue(integrations: integrations, isOfGroups: true)) }
        append(timer, of: route, to: known ?? queues.count - 1, at: now)
        return true
    }

    /// Removes and returns a postponed timer that may fire now.
    mutating func next(at now: SteadyTime) -> TimerQueue.Item? {
        guard let i = queues.firstIndex(where: { $0.dueAt ?? now <= now }) else { return nil }
        defer { if queues[i].timers.isEmpty { queues.remove(at: i) } }
        let timer = queues[i].timers.removeFirst()
        bypass.countTimer(of: timer.route, for: queues[i].integrations, -1)
        return timer.item
    }

    mutating func attemptBegan(_ attempt: AttemptLoad) {
        bypass.count(attempt, 1)
        loads[attempt.integration, default: 0] += attempt.weight
        closeFullQueues(of: attempt.integration)
    }

    mutating func attemptEnded(_ attempt: AttemptLoad, at now: SteadyTime) {
        bypass.count(attempt, -1)
        let (integration, weight) = (attempt.integration, attempt.weight)
        let load = loads[integration, default: 0] - weight
        loads[integration] = load > 0 ? load : nil
        // Only the first queue gets the freed capacity, so only its wait may be extended.
        guard let first = queues.firstIndex(where: { $0.integrations.contains(integration) }) else { return }
        queues[first].progress += weight
        if queues[first].progress >= limits.backlogProgress {
            (queues[first].progress, queues[first].extendedUntil) = (0, now + limits.backlogWait)
        }
        for i in first..<queues.count
        where load <= (queues[i].isOfGroups ? limits.backlog : limits.attempts) / 2
            && queues[i].integrations.contains(integration)
        {
            queues[i].isOpen = true
        }
    }

    private mutating func append(_ timer: TimerQueue.Item, of route: ByteKey, to i: Int, at now: SteadyTime) {
        queues[i].timers.append((timer, route, now + limits.backlogWait))
        bypass.countTimer(of: route, for: queues[i].integrations, 1)
    }

    private mutating func closeFullQueues(of integration: IntegrationID) {
        for i in queues.indices where queues[i].isOpen && queues[i].integrations.contains(integration) {
            queues[i].isOpen =
                queues[i].isOfGroups
                ? !groupsWait(for: queues[i].integrations) : loads[integration, default: 0] < limits.attempts
        }
    }

    private func groupsWait(for integrations: [IntegrationID]) -> Bool {
        !integrations.isEmpty
            && integrations.allSatisfy { loads[$0, default: 0] >= limits.backlog || isFull($0) }
    }
}

/// What the backlog counts of an attempt in flight.
struct AttemptLoad: Sendable {
    let integration: IntegrationID
    /// The identity of its route, or nil for a handover notice.
    let route: ByteKey?
    /// `Notification.weight`.
    let weight: Int
    /// Whether it began without a wait while its integration was at capacity. This is inferred when the
    /// attempt begins, so it is also true for a paced delivery or a handover notice, which never asked to skip.
    let hasSkipped: Bool
}
