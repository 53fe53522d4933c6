internal import AMText

/// One round of notifications about a group. It begins when the group's timer fires, and holds everything
/// that the stages of the `Pipeline` need.
struct Flush: Sendable {
    /// The state of an alert when a stage looked at it. Labels and annotations are read only when a
    /// notification is built, so a waiting flush retains no outdated ones. The alert keeps its slot while a
    /// flush refers to it.
    struct FlushAlert: Sendable {
        let hash: UInt64
        let times: AlertTimes
        let slot: AlertSlot
        let life: Life
        /// Whether it is unconfirmed and nobody was notified of it before the gap.
        var isOwed = false
        /// See `Tables.expiry`.
        var expiredAt: Timestamp?

        var isResolved: Bool { life == .resolved }
        /// Whether it can be the reason for a page.
        var mayPage: Bool { life == .firing || isOwed }
    }

    /// The sequence number of the flush, counted from 1.
    let number: UInt64
    /// The group's index in the group table, which a later group may reuse, and its number, which is never
    /// reused.
    var group: GroupIndex
    var groupNumber: UInt64
    var groupKey: String
    var groupLabels: LabelSet
    var startedAt: Now
    /// It has no effect while the flush waits for the cluster.
    private(set) var deadline: SteadyTime
    /// The time from which its deadline and those of its attempts count: its start, plus `positionWait`.
    private var timeoutStart: SteadyTime
    /// How long this node waits for the nodes before it, by its position when the flush began.
    private(set) var positionWait: GoDuration
    var repeatInterval: GoDuration
    var routeLabels: LabelSet
    var muteTimeIntervals: [String]
    var activeTimeIntervals: [String]
    /// Every alert of the group when the flush began. Sorted by `AlertOrder`.
    var snapshot: [FlushAlert]
    /// Positions in the snapshot of the alerts that no stage removed.
    var remaining: [Int]
    /// Whether the resolved alerts stay in the group, because a delivery has left them to a later flush, for
    /// example until senders have repeated their alerts.
    var keepsResolvedAlerts = false
    /// The timestamps of log entries whose content is older than the flush, although a wrong clock or a slow
    /// attempt has dated them later.
    var postdatedEntries: [LogKey: Timestamp] = [:]
    /// Whether new alerts are left to the next flush. The group had only expired alerts, so Alertmanager would have
    /// created it anew, and its `group_wait` is not over.
    var awaitsGroupWait: Bool
    /// Whether a delivery has found that its log entry withholds something.
    var findsWithheld = false
    var plan = FlushPlan.ordinary
    /// The integration of a partial flush, or nil if the flush is for all integrations.
    var onlyIntegration: IntegrationID?
    var queueCall = QueueCall.closed
    /// One for each integration of its receivers; empty until the flush reaches them.
    var deliveries: [Delivery] = []
    /// Whether the flush is waiting, at the first group stage, for the node to learn the cluster's state.
    var awaitsCluster = false
    /// Whether its deliveries began under an earlier configuration.
    var predatesReload = false
    /// Whether its deadline has passed, and it only holds attempts for the next flush to take over.
    var isExpired: Bool = false

    init(
        _ number: UInt64, of index: GroupIndex, _ tables: borrowing Tables, at now: Now,
        positionWait: GoDuration,
        _ limits: borrowing Limits
    ) {
        let (entry, alerts) = (tables.route(of: index), tables.groups[index].alerts)
        (self.number, group, groupNumber) = (number, index, tables.groups[index].number)
        groupLabels = tables.groupLabels(of: index)
        groupKey = GroupKey.text(routeKey: entry.key, labels: groupLabels)
        startedAt = now
        let (seenAt, firstWaitEnd) = (tables.groups[index].expiriesSeenAt, tables.groups[index].firstWaitEnd)
        awaitsGroupWait = seenAt != .zero && now.steady < firstWaitEnd
        self.positionWait = positionWait
        timeoutStart = now.steady + positionWait
        deadline = timeoutStart + max(entry.route.groupInterval, limits.minFlushTimeout)
        (repeatInterval, routeLabels) = (entry.route.repeatInterval, entry.route.labels)
        muteTimeIntervals = entry.route.muteTimeIntervals
        activeTimeIntervals = entry.route.activeTimeIntervals
        snapshot = [FlushAlert](AlertOrder.sorted(alerts, tables), tables, at: now.wall)
        remaining = Array(snapshot.indices)
    }

    /// Ends the wait for the cluster. Nothing was decided yet, so the flush uses the current state of the
    /// group, including the alerts and silences that have arrived from peers meanwhile. It also takes its
    /// position and deadline now, because a starting node did not know its peers.
    mutating func resume(_ tables: Tables, at now: Now, positionWait: GoDuration) {
        let timeout = timeout
        (awaitsCluster, startedAt, self.positionWait) = (false, now, positionWait)
        awaitsGroupWait = awaitsGroupWait && now.steady < tables.groups[group].firstWaitEnd
        timeoutStart = now.steady + positionWait
        deadline = timeoutStart + timeout
        snapshot = [FlushAlert](AlertOrder.sorted(tables.groups[group].alerts, tables), tables, at: now.wall)
        remaining = Array(snapshot.indices)
    }

    /// The time that its attempts have.
    var timeout: GoDuration { deadline - timeoutStart }

    /// Lets the timeout begin later, and returns whether that has moved the deadline. Delays do not add up.
    mutating func delayTimeout(by delay: GoDuration) -> Bool {
        let moment = startedAt.steady + positionWait + delay
        guard moment > timeoutStart else { return false }
        (deadline, timeoutStart) = (moment + timeout, moment)
        return true
    }

    /// The alerts as a delivery reports them. They are parallel to `snapshot`, unless its attempt is outdated.
    func alerts(of i: Int) -> [FlushAlert] {
        if let origin = deliveries[i].inFlight?.origin { return origin.alerts }
        var alerts = states(of: i)
        for position in deliveries[i].endedEarly {
            var times = alerts[position].times
            times.endsAt = min(times.endsAt, startedAt.wall)
            alerts[position] = FlushAlert(
                hash: alerts[position].hash, times: times, slot: alerts[position].slot, life: .resolved)
        }
        return alerts
    }

    /// The alerts at the last check of a delivery that has no attempt in flight.
    func states(of i: Int) -> [FlushAlert] { deliveries[i].currentSnapshot ?? snapshot }

    /// The indices in `alerts(of:)` of the alerts that a delivery reports.
    func positions(of i: Int) -> [Int] {
        deliveries[i].inFlight?.origin?.positions ?? deliveries[i].selected ?? remaining
    }

    /// The indices of the alerts that a delivery sends. Without `send_resolved`, resolved alerts go only into
    /// the log entry.
    func sentPositions(of i: Int) -> [Int] {
        let (alerts, sendsResolved) = (alerts(of: i), deliveries[i].integration.sendResolved)
        return sendsResolved ? positions(of: i) : positions(of: i).filter { !alerts[$0].isResolved }
    }

    var isPartial: Bool { onlyIntegration != nil }
    func isFor(_ id: IntegrationID) -> Bool { onlyIntegration == nil || onlyIntegration == id }

    /// Hashes of the alerts that a delivery reports as firing, or as resolved.
    func hashes(_ i: Int, resolved: Bool) -> [UInt64] {
        alerts(of: i).hashes(among: positions(of: i), resolved: resolved)
    }

    func itemID(of i: Int, _ tables: Tables) -> QueueItem.ID {
        tables.groups[group].itemID(deliveries[i].id, in: group)
    }

    func logKey(of i: Int) -> LogKey { LogKey(groupKey, deliveries[i].id) }

    /// Whether a condition is true for every delivery's copy of the alerts. If a delivery still has the
    /// alerts of a replaced flush, `snapshot` is checked instead.
    func holdsForAllDeliveries(_ condition: ([FlushAlert]) -> Bool) -> Bool {
        guard !deliveries.isEmpty else { return condition(snapshot) }
        return deliveries.indices.allSatisfy { condition(deliveries[$0].currentSnapshot ?? snapshot) }
    }

    /// Returns the alerts that may leave the group: every delivery saw them as resolved, and they have not
    /// changed since. A repeat of the end is no change, or the next page would list it again, with a lower priority.
    /// Scene: `an end that is repeated during its notification stays out of the next page`
    func releaseCandidates(_ tables: Tables) -> Set<AlertSlot> {
        var gone = Set<AlertSlot>()
        for i in snapshot.indices where holdsForAllDeliveries({ $0[i].isResolved }) {
            let slot = snapshot[i].slot
            // A reload may have moved the alert to another group meanwhile.
            guard tables.alerts[slot].groups.contains(group) else { continue }
            let times = tables.alerts[slot].times
            if holdsForAllDeliveries({
                ($0[i].times.startsAt, $0[i].times.endsAt) == (times.startsAt, times.endsAt)
            }) {
                gone.insert(slot)
            }
        }
        return gone
    }

    /// Until when an attempt that this flush begins survives deadlines, or nil if it survives none.
    func protectionEnd(of i: Int) -> SteadyTime? {
        let minimum = deliveries[i].integration.minAttemptTime
        return minimum > .zero ? timeoutStart + minimum : nil
    }

    /// Returns the timer that runs the stages of a delivery again. Its earlier timers become stale.
    mutating func retryTimer(of i: Int, _ token: TimerQueue.Token) -> TimerQueue.Item {
        deliveries[i].timer = token
        return .retry(group: group, token)
    }

    /// Whether a delivery waits for another attempt. After the deadline there are no more attempts.
    func awaitsAttempt(of i: Int, at now: SteadyTime) -> Bool {
        deadline > now && deliveries[i].state == .waiting
    }

    /// Whether the group's next flush replaces it, instead of waiting until it is over.
    var isReplaceable: Bool { predatesReload || isExpired }
    var isDelivering: Bool { deliveries.contains(where: \.isDelivering) }
    /// Whether no delivery has anything left to do.
    var isOver: Bool { !awaitsCluster && deliveries.allSatisfy(\.isOver) }

    /// The failure messages for the log, or nil if nothing failed.
    var failure: String? {
        let texts = deliveries.compactMap { delivery -> String? in
            if case .failed(let text) = delivery.state { text } else { nil }
        }
        return texts.isEmpty ? nil : texts.joined(separator: "\n")
    }

    /// Replaces a running flush. Its attempts and backoffs continue, and later attempts use the alerts of
    /// this flush. After a reload, a delivery that waits for a retry starts over.
    mutating func takeOver(_ running: Flush) {
        for (i, var delivery) in running.deliveries.enumerated() where !delivery.isOver {
            delivery.role = .former
            delivery.leave(
                .init(
                    alerts: running.alerts(of: i), positions: running.positions(of: i),
                    deadline: running.deadline))
            if !delivery.isDelivering, running.isExpired || running.predatesReload && delivery.awaitsRetry {
                delivery.state = .done
            }
            deliveries.append(delivery)
        }
    }

    /// Adds a delivery for each integration of a receiver, or only for `onlyIntegration` if that is set. A delivery
    /// that was taken over from a replaced flush and is not finished continues, with its role updated.
    /// - Returns: The indices of the deliveries whose stages must run now.
    mutating func address(_ recipient: FlushPlan.Recipient, at now: Now) -> [Int] {
        let (receiver, earlier) = (recipient.receiver, deliveries.indices)
        return receiver.integrations.compactMap { integration in
            let role = recipient.role(of: integration)
            var new = Delivery(receiver: receiver, role: role, integration: integration, startedAt: now)
            guard isFor(new.id) else { return nil }
            // A queued notification has already waited for the nodes with a lower position, before it entered
            // the queue.
            new.hasWaitedForPosition = queueCall.isOpen
            new.followsOutdatedAttempt = isPartial && !queueCall.isOpen
            guard let known = earlier.first(where: { deliveries[$0].id == new.id }) else {
                deliveries.append(new)
                return deliveries.count - 1
            }
            guard deliveries[known].isOver else {
                deliveries[known].role = role
                // If the delivery only waits for the minimum time between two notices, run its stages again,
                // so that this wait cannot delay a page.
                return deliveries[known].isBetweenNotices ? known : nil
            }
            new.interruptedPages = deliveries[known].interruptedPages
            deliveries[known] = new
            return known
        }
    }
}

extension Flush.FlushAlert {
    /// An alert as it is now.
    @inline(always)
    init(_ slot: AlertSlot, hash: UInt64, _ tables: borrowing Tables, at now: Timestamp) {
        self.init(
            hash: hash, times: tables.alerts[slot].times, slot: slot, life: tables.life(of: slot, at: now))
        if life != .firing { expiredAt = tables.expiry(of: times, at: now) }
    }
}

extension [Flush.FlushAlert] {
    /// The alerts in some slots as they are now.
    init(_ slots: some Collection<AlertSlot>, _ tables: borrowing Tables, at now: Timestamp) {
        self.init()
        reserveCapacity(slots.count)
        var scratch = ByteBuilder()
        for slot in slots {
            let hash = AlertHash.hash(of: tables.alerts[slot].labels, tables.labels.texts, scratch: &scratch)
            append(Flush.FlushAlert(slot, hash: hash, tables, at: now))
        }
    }

    /// Hashes of the alerts at some positions that fire, or that are resolved.
    func hashes(among positions: [Int], resolved: Bool) -> [UInt64] {
        var hashes: [UInt64] = []
        hashes.reserveCapacity(positions.count { self[$0].isResolved == resolved })
        for i in positions where self[i].isResolved == resolved { hashes.append(self[i].hash) }
        return hashes
    }
}
