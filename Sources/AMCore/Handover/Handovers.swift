internal import AMText

/// A handover notice that has not been delivered to one integration yet.
struct OwedNotice: Sendable {
    let notice: HandoverNotice
    let id: QueueItem.ID
    var delivery: Delivery
    /// When this node makes its next attempt, or nil if it has not yet begun to wait for the nodes before it.
    var dueAt: SteadyTime?

    init(_ notice: HandoverNotice, to integration: IntegrationRef, of receiver: Receiver, at now: Now) {
        self.notice = notice
        delivery = Delivery(receiver: receiver, role: .own, integration: integration, startedAt: now)
        delivery.prepare(Decision.Message(reason: .handover), after: nil)
        delivery.resume(nil, at: now.wall)
        let entry: QueueItem.Entry = QueueItem.Entry(LogKey(notice.groupKey, delivery.id))
        id = QueueItem.ID(entry: entry, group: nil, isLocal: notice.isChange)
    }
}

/// An action that the engine must perform for a handover notice. `Handovers` returns these actions in the
/// order in which they must be performed.
enum HandoverAction {
    case send(QueueItem.ID)
    /// Remove a notice that is no longer needed from its queue.
    case withdraw(QueueItem.ID)
    /// Cancel an attempt that has timed out, and report this outcome for it.
    case cancel(DeliveryOutcome)
    /// All attempts of this node have failed, no peer has delivered the notice, and there will be no retry.
    case giveUp(OwedNotice)
    /// All attempts of this node have failed, and a peer has delivered the notice.
    case dropRetry(OwedNotice)
    /// The notice of a change has exceeded a limit before its first attempt.
    case discard(OwedNotice)
}

/// Tracks the handover notices and reminders that must still be sent. They are derived from the schedules and
/// the notification log, so only their delivery state is kept, in memory. Without `notify_handover` it sets
/// no timer. It also delivers `ChangeNotices`.
struct Handovers: Sendable {
    private let limits: Limits
    /// The undelivered notices, in the order of the configuration. Their IDs are unique.
    private(set) var owed: [OwedNotice] = []
    private(set) var changes = ChangeNotices()
    /// When to call `review`, or nil if no review is needed until `reviewSoon` is called.
    private(set) var wakeAt: SteadyTime?

    init(_ limits: Limits, at now: Now) { (self.limits, wakeAt) = (limits, now.steady) }

    subscript(id: QueueItem.ID) -> OwedNotice? { owed.first { $0.id == id } }

    /// Returns the notice that an attempt in flight is sending.
    func owed(by attempt: DeliveryID) -> OwedNotice? {
        owed.first { $0.delivery.inFlight?.id == attempt }
    }

    /// Schedules an immediate review. Call when the configuration or an override has changed.
    mutating func reviewSoon(at now: Now) { wakeAt = now.steady }

    /// Call when this node has stored the change of a request.
    mutating func announce(_ change: ShiftChange, _ settings: Settings, at now: Now) {
        changes.add(change, settings, limits, at: now)
        reviewSoon(at: now)
    }

    /// Updates the pending notices and returns the actions that are due.
    /// - Parameter positionWait: How long this node waits for the nodes before it, or nil if it must not
    ///   notify yet.
    mutating func review(_ tables: Tables, at now: Now, positionWait: GoDuration?) -> [HandoverAction] {
        let noticeReceivers = tables.settings.receivers.filter { !$0.handoverIntegrations.isEmpty }
        let schedules = noticeReceivers.isEmpty ? [] : tables.settings.schedules
        // `replaceOwed` reports those that were attempted.
        let discarded = changes.prune(tables, limits, at: now).filter {
            self[$0.id].map { $0.delivery.lastFault == nil && !$0.delivery.isDelivering } ?? true
        }
        var actions = replaceOwed(
            by: schedules.flatMap { notices(of: $0, to: noticeReceivers, tables, now) } + changes.next, tables
        )
        actions += discarded.map(HandoverAction.discard)
        var times = schedules.map { schedule in
            let moments = [now.wall, now.wall + (schedule.remindBefore ?? .zero)]
            return now.steady
                + moments.map { schedule.boundary(after: $0) - $0 }.reduce(limits.maxReviewInterval, min)
        }
        if let deadline = changes.nextDeadline { times.append(deadline) }
        for i in owed.indices where owed[i].delivery.state != .deferred {
            if let id = owed[i].delivery.inFlight?.id {
                let limit = owed[i].attemptTimeout(limits)
                let deadline = owed[i].delivery.startedAt.steady + limit
                if deadline <= now.steady { actions.append(.cancel(timeout(of: id, after: limit))) }
                times.append(deadline)
                continue
            }
            let wait = owed[i].id.isLocal ? positionWait.map { _ in GoDuration.zero } : positionWait
            owed[i].dueAt = wait.map { owed[i].dueAt ?? now.steady + $0 }
            let due = owed[i].dueAt ?? now.steady + limits.reviewDelay
            if due <= now.steady { actions.append(.send(owed[i].id)) } else { times.append(due) }
        }
        wakeAt = times.min()
        return actions
    }

    /// Stores a notice whose delivery state has changed, and schedules a review no later than `time`.
    mutating func update(_ one: OwedNotice, reviewBy time: SteadyTime) {
        if let i = owed.firstIndex(where: { $0.id == one.id }) { owed[i] = one }
        wakeAt = min(wakeAt ?? time, time)
    }

    /// Records that a notice entered or left its queue. Does nothing if its attempt has already begun.
    mutating func setQueued(_ isQueued: Bool, _ id: QueueItem.ID, at now: Now) {
        guard var one = self[id], !one.delivery.isDelivering else { return }
        one.delivery.state = isQueued ? .deferred : .waiting
        update(one, reviewBy: now.steady)
    }

    /// Returns the notices of a schedule that are not delivered yet. The current shift gets a notice if it
    /// began less than `Limits.handoverNotice` ago. Each shift that begins within `remind_before` gets a
    /// reminder.
    private func notices(of schedule: Schedule, to noticeReceivers: [Receiver], _ tables: Tables, _ now: Now)
        -> [OwedNotice]
    {
        let present = schedule.lastHandover(after: now.wall - limits.handoverNotice, until: now.wall)
        let limit = now.wall + (schedule.remindBefore ?? .zero)
        let coming = sequence(first: now.wall) { schedule.handover(after: $0, until: limit) }.dropFirst()
        return ([present].compactMap(\.self) + Array(coming)).flatMap { since -> [OwedNotice] in
            let notice = HandoverNotice(
                onCall: schedule.name, participant: schedule.participant(at: since),
                previous: schedule.participant(at: since - GoDuration(nanoseconds: 1)), since: since,
                kind: since > now.wall ? .reminder : .handover)
            let names = Set(
                ([notice.participant] + (notice.isReminder ? [] : schedule.announce)).map(ByteKey.init))
            return noticeReceivers.filter { names.contains(ByteKey($0.name)) }.flatMap { receiver in
                receiver.handoverIntegrations.map { OwedNotice(notice, to: $0, of: receiver, at: now) }
            }.filter { !notice.hasReached($0.id.integration, tables.notificationLog) }
        }
    }

    /// Replaces the pending notices by `current`, keeping the delivery state of those that remain. A notice
    /// with an attempt in flight stays until that attempt ends, so that the notices of two shifts arrive in
    /// order.
    private mutating func replaceOwed(by current: [OwedNotice], _ tables: Tables) -> [HandoverAction] {
        let old = owed
        var known = Dictionary(uniqueKeysWithValues: old.map { ($0.id, $0) })
        owed = current.map { new in
            guard var same = known[new.id], same.notice == new.notice || same.delivery.isDelivering else {
                return new
            }
            known[new.id] = nil
            same.delivery.reconfigure(new.delivery.receiver)
            return same
        }
        let rest = old.filter { known[$0.id] != nil }
        owed += rest.filter(\.delivery.isDelivering)
        let endings = rest.filter { !$0.delivery.isDelivering && $0.delivery.lastFault != nil }
            .map { one -> HandoverAction in
                one.notice.hasReached(one.id.integration, tables.notificationLog)
                    ? .dropRetry(one) : .giveUp(one)
            }
        return rest.filter { $0.delivery.state == .deferred }.map { .withdraw($0.id) } + endings
    }

    private func timeout(of id: DeliveryID, after limit: GoDuration) -> DeliveryOutcome {
        let result = DeliveryOutcome.Result.failed(
            text: DeliveryOutcome.deadlineExceeded, retry: true, reason: .contextDeadlineExceeded)
        return DeliveryOutcome(id: id, result: result, seconds: limit.inSeconds)
    }
}
