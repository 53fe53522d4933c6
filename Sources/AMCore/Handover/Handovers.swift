internal import AMText

/// The notice of a handover that one integration has yet to get.
struct OwedNotice: Sendable {
    var notice: HandoverNotice
    var receiver: Receiver
    var integration: IntegrationRef
    /// When this node makes its next attempt; nil: it has not begun to wait for its turn.
    fileprivate var dueAt: SteadyTime?
    /// The attempt under way.
    fileprivate var running: (id: DeliveryID, since: SteadyTime)?
    /// How many attempts have ended, and why the last one failed.
    fileprivate(set) var attempts = 0
    fileprivate(set) var failure: (text: String, reason: FailureReason)?
    /// Whether a notification was not sent in time, so that it was decided again.
    fileprivate(set) var wasLate = false

    var id: IntegrationID { IntegrationID(integration, of: receiver) }
    fileprivate var key: LogKey { LogKey(notice.groupKey, id) }
}

/// What the notices of handovers ask the engine to do, in order.
enum HandoverAction {
    /// Make an attempt, and answer with `Handovers.attemptBegins` or `Handovers.postpone`.
    case attempt(OwedNotice)
    /// Cancel an attempt that has had its time, and pass this outcome on.
    case cancel(DeliveryOutcome)
    /// All attempts of this node have failed, no peer has delivered, and none follows.
    case giveUp(OwedNotice)
}

/// Tells of turns that have begun. What is owed follows from the shifts and the notification log, so it keeps
/// only its own attempts, and nothing on disk. Without `notify_handover` it never wakes.
struct Handovers: Sendable {
    private let limits: Limits
    /// Shape: each log key once, in the order of the configuration.
    private var owed: [OwedNotice] = []
    /// When to call `review`; nil: only after `reviewSoon`.
    private(set) var wakeAt: SteadyTime?

    init(_ limits: Limits, at now: Now) { (self.limits, wakeAt) = (limits, now.steady) }

    /// The configuration or an override has changed.
    mutating func reviewSoon(at now: Now) { wakeAt = now.steady }

    /// - Parameter turnWait: How long this node waits for the members before it; nil: it must not notify yet.
    mutating func review(_ tables: Tables, at now: Now, turnWait: GoDuration?) -> [HandoverAction] {
        let told = tables.settings.receivers.filter { !$0.handoverIntegrations.isEmpty }
        let rotations = told.isEmpty ? [] : tables.settings.rotations
        var actions = replaceOwed(by: rotations.flatMap { notices(of: $0, to: told, tables, now) }, tables)
        var times = rotations.map { rotation in
            now.steady + min(rotation.boundary(after: now.wall) - now.wall, limits.longestReviewPause)
        }
        for i in owed.indices {
            if let (id, since) = owed[i].running {
                let deadline = since + limits.handoverAttempt
                if deadline <= now.steady { actions.append(.cancel(timeout(of: id))) }
                times.append(deadline)
                continue
            }
            owed[i].dueAt = turnWait.map { owed[i].dueAt ?? now.steady + $0 }
            let due = owed[i].dueAt ?? now.steady + limits.reviewDelay
            if due <= now.steady { actions.append(.attempt(owed[i])) } else { times.append(due) }
        }
        wakeAt = times.min()
        return actions
    }

    /// Returns: the deadline of the attempt.
    mutating func attemptBegins(_ id: DeliveryID, for one: OwedNotice, at now: Now) -> SteadyTime {
        change(one.key) { $0.running = (id, now.steady) }
        return wake(by: now.steady + limits.handoverAttempt)
    }

    /// The integration is busy with alerts, or keeps its pause.
    mutating func postpone(_ one: OwedNotice, at now: Now) {
        let due = wake(by: now.steady + limits.reviewDelay)
        change(one.key) { $0.dueAt = due }
    }

    /// What an attempt under way is for; nil: it is no notice of a handover.
    func owed(by attempt: DeliveryID) -> OwedNotice? { owed.first { $0.running?.id == attempt } }

    /// - Parameter retryAt: The time of the next attempt, if one is needed.
    mutating func attemptEnded(
        for one: OwedNotice, _ outcome: DeliveryOutcome, retryAt: SteadyTime, at now: Now
    ) {
        reviewSoon(at: now)
        change(one.key) { owed in
            (owed.running, owed.dueAt) = (nil, retryAt)
            guard !outcome.wasTooLate else { return owed.wasLate = true }
            owed.attempts += 1
            if case .failed(let text, _, let reason) = outcome.result { owed.failure = (text, reason) }
        }
    }

    /// Forgets everything, because the node stops. Returns: the attempts under way.
    mutating func stop() -> [DeliveryID] {
        defer { (owed, wakeAt) = ([], nil) }
        return owed.compactMap(\.running?.id)
    }

    /// The notices of the present turn that have not arrived, if it began within `Limits.handoverNotice`.
    private func notices(of rotation: Rotation, to told: [Receiver], _ tables: Tables, _ now: Now)
        -> [OwedNotice]
    {
        guard let since = rotation.lastHandover(after: now.wall - limits.handoverNotice, until: now.wall)
        else { return [] }
        let notice = HandoverNotice(
            onCall: rotation.name, member: rotation.member(at: since),
            previous: rotation.member(at: since - GoDuration(nanoseconds: 1)), since: since)
        let names = Set(([notice.member] + rotation.announce).map(ByteKey.init))
        return told.filter { names.contains(ByteKey($0.name)) }.flatMap { receiver in
            receiver.handoverIntegrations.map {
                OwedNotice(notice: notice, receiver: receiver, integration: $0)
            }
        }.filter { !notice.hasReached($0.id, tables.notificationLog) }
    }

    /// Keeps the progress of the notices that are still owed. An attempt under way ends before the notice of
    /// a later turn follows it, so that they arrive in order.
    private mutating func replaceOwed(by current: [OwedNotice], _ tables: Tables) -> [HandoverAction] {
        let old = owed
        var known = Dictionary(uniqueKeysWithValues: old.map { ($0.key, $0) })
        owed = current.map { new in
            guard var same = known[new.key], same.notice == new.notice || same.running != nil else {
                return new
            }
            known[new.key] = nil
            (same.receiver, same.integration) = (new.receiver, new.integration)
            return same
        }
        let rest = old.filter { known[$0.key] != nil }
        owed += rest.filter { $0.running != nil }
        return rest.filter {
            $0.running == nil && $0.failure != nil && !$0.notice.hasReached($0.id, tables.notificationLog)
        }.map(HandoverAction.giveUp)
    }

    private func timeout(of id: DeliveryID) -> DeliveryOutcome {
        let result = DeliveryOutcome.Result.failed(
            text: DeliveryOutcome.deadlineExceeded, retry: true, reason: .contextDeadlineExceeded)
        return DeliveryOutcome(id: id, result: result, seconds: limits.handoverAttempt.inSeconds)
    }

    private mutating func change(_ key: LogKey, _ body: (inout OwedNotice) -> Void) {
        if let i = owed.firstIndex(where: { $0.key == key }) { body(&owed[i]) }
    }

    private mutating func wake(by time: SteadyTime) -> SteadyTime {
        wakeAt = min(wakeAt ?? time, time)
        return time
    }
}
