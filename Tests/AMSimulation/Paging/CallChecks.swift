internal import AMCore
internal import AMText

/// Checks that a participant is called once an alert has been unacknowledged for long enough in their shift:
/// after a push message, neither early nor late, and only once. The push message is a receiver's first
/// integration, and the call is its second. All times are in seconds of the run.
struct CallChecks {
    /// After this time an attempt without a response counts as failed.
    private static let responseTimeout = 20.0
    private static let maxRetryDelay = 90.0

    /// The period in which one participant is responsible for an alert that fires and is not acknowledged.
    private struct Duty {
        var group: String
        var participant: String
        /// Whether the participant is on call for the route's receiver, as opposed to the receiver of its
        /// escalation step.
        var isFirstLine: Bool
        /// Whether the participant has not yet got the resolution of an earlier incident, so this one is not
        /// new to them.
        var isOpen: Bool
        /// The earliest and the latest start of the duty, which is also when the timer for the call starts.
        /// The latest is nil if a restarted node may start that timer again.
        var startTime: (earliest: Double, latest: Double?)
        /// When the duty really ends, and until when a node may assume that it continues.
        var end: (sure: Double, possible: Double)

        /// Whether a message pages this participant during the duty. Its flush may have begun before the
        /// duty, because a node waits for the nodes ahead of it before it sends.
        func contains(_ message: ReceivedNotification) -> Bool {
            message.notification.receiver == participant && message.isPage(about: group)
                && startTime.earliest <= message.second + 0.001
                && max(startTime.earliest, message.flushSecond + 1e-6) < end.possible
        }
    }

    private(set) var faults: [String] = []
    private let record: PagingRecord
    private var plan: PagingPlan { record.plan }

    init(_ record: PagingRecord) {
        self.record = record
        let duties = plan.freeSpans.flatMap(duties)
        for attempt in record.attempts where attempt.notification.integration.index == 1 {
            guard
                PagingPlan.groups.contains(where: {
                    attempt.isAbout($0) && isTimingGuaranteed($0, at: attempt.second)
                })
            else { continue }
            guard PagingPlan.groups.contains(where: attempt.isPage) else {
                checkEnd(attempt)
                continue
            }
            checkNotEarly(attempt, in: duties.first { $0.contains(attempt) })
        }
        for duty in duties where isTimingGuaranteed(duty.group, at: duty.end.possible) { checkCalled(duty) }
    }

    /// Whether the timing of the group's notifications can be checked at `second`. That requires that no
    /// shutdown, pause or partition has disturbed it since one flush before the alert began.
    private func isTimingGuaranteed(_ group: String, at second: Double) -> Bool {
        let alerts = plan.timelines.filter { $0.labels["alertname"] == group }
        let start = alerts.flatMap(\.firing).last { $0.lowerBound <= second }?.lowerBound ?? 0
        let lastFlush = start - plan.settings.route.groupInterval.inSeconds - record.troubles.positionWait
        return !record.troubles.disruptedTimes(of: alerts).touches(from: lastFlush, to: second)
    }

    private func duties(in free: PagingPlan.FreeSpan) -> [Duty] {
        let end = free.resolvedAt ?? free.span.upperBound
        var known = end + record.troubles.race + 0.1
        for restart in record.troubles.restarts where restart.span.overlaps(end..<known) {
            known = restart.span.upperBound + TroublePlan.joining + 0.1
        }
        guard free.span.lowerBound < known else { return [] }
        let pages = record.attempts.filter {
            $0.isPage(about: free.group) && (free.span.lowerBound..<known).contains($0.flushSecond + 0.001)
        }
        guard let first = pages.first else { return [] }
        // The first attempt may belong to a flush that began before the alert, because a retry includes new
        // alerts.
        let firstAttempt = record.attempts.first {
            $0.isPage(about: free.group) && free.span.lowerBound <= $0.second + 0.001
        }
        let open = participantWithOpenAlert(at: free)
        let start = (
            earliest: open == nil
                ? earliestTimerStart(firstAttempt ?? first, in: free) : free.span.lowerBound,
            latest: latestTimerStart(first, in: free)
        )
        let offsets = plan.settings.route.escalation.isEmpty ? [0] : [0, plan.delays.step]
        return zip(plan.rosters, offsets).flatMap { roster, offset in
            roster.shifts.map { shift in
                let began = shift.span.lowerBound
                return Duty(
                    group: free.group, participant: shift.participant, isFirstLine: offset == 0,
                    isOpen: shift.participant == open && shift.span.contains(free.span.lowerBound),
                    startTime: (
                        max(began, start.earliest + offset), start.latest.map { max(began, $0 + offset) }
                    ),
                    end: (min(shift.span.upperBound, free.span.upperBound), min(shift.span.upperBound, known))
                )
            }
        }
    }

    /// Returns the participant on call if the alert fires again before a push message has reported its last
    /// resolution. The call timer then starts without a new push message.
    private func participantWithOpenAlert(at free: PagingPlan.FreeSpan) -> String? {
        let start = free.span.lowerBound
        guard plan.timelines.contains(where: { $0.firing.contains { $0.lowerBound == start } }) else {
            return nil
        }
        let participant = plan.rosters[0].participant(at: start)
        let last = record.accepted.last {
            $0.notification.receiver == participant && $0.notification.integration.index == 0
                && $0.isAbout(free.group) && $0.second < start
        }
        return last?.notification.alerts[0].isResolved == false ? participant : nil
    }

    /// Returns the earliest time at which the call timer may have started. This is usually the first attempt
    /// to page. If a node stopped before that attempt, the time of the stop is used, because that node may
    /// have started the timer without sending anything.
    private func earliestTimerStart(_ first: ReceivedNotification, in free: PagingPlan.FreeSpan) -> Double {
        let stop = record.troubles.restarts.map(\.span.lowerBound).first {
            free.span.lowerBound < $0 && $0 < first.second
        }
        return max(free.span.lowerBound, min(stop ?? first.second, first.second) - PagingRecord.travel)
    }

    private func latestTimerStart(_ first: ReceivedNotification, in free: PagingPlan.FreeSpan) -> Double? {
        let told = record.accepted.first { $0.second > first.second && $0.isPage(about: free.group) }
        let knownFrom = (told?.second ?? .infinity) + record.troubles.race + PagingRecord.travel
        // Until a page is delivered, each node counts from its own first attempt. So if a node restarts
        // before that, the timer has no latest start.
        if record.troubles.restarts.contains(where: {
            first.second - PagingRecord.travel < $0.span.upperBound
                && $0.span.lowerBound < min(knownFrom, free.span.upperBound + 1)
        }), record.troubles.cluster.nodes > 1 {
            return nil
        }
        return first.second
    }

    /// Returns since when a duty's push messages count as failed at `moment`, or nil if they do not.
    private func failure(in duty: Duty, at moment: Double, ignoringDeliveriesFrom late: Double) -> Double? {
        guard duty.isFirstLine else { return nil }
        let isPush = { (one: ReceivedNotification) in
            one.notification.integration.index == 0 && duty.contains(one)
        }
        let delivered = record.accepted.last { isPush($0) && $0.second < late }?.second ?? 0
        return record.attempts.filter { isPush($0) && $0.second > delivered }.compactMap { attempt in
            record.outage(of: attempt).map { outage in
                outage.kind == .hangs
                    ? min(attempt.second + Self.responseTimeout, outage.span.upperBound) : attempt.second
            }
        }.filter { $0 <= moment }.min()
    }

    /// Returns the outage that may still hold up an earlier push message when a duty begins, or nil if there
    /// is none. The duty's first push message has to wait for that earlier one, whether it is a page or a
    /// resolved notification that hangs.
    private func outage(carriedInto duty: Duty) -> Outage? {
        let last = record.attempts.last {
            $0.notification.receiver == duty.participant && $0.notification.integration.index == 0
                && $0.isAbout(duty.group) && $0.second < duty.startTime.earliest
                && ($0.isPage(about: duty.group) || record.outage(of: $0)?.kind == .hangs)
        }
        guard let last, let outage = record.outage(of: last), outage.kind != .refuses else { return nil }
        let end = outage.kind == .hangs ? outage.span.upperBound : last.second + Self.maxRetryDelay
        return duty.startTime.earliest < end ? outage : nil
    }

    /// Whether the previous incident's resolved notification, a push message, was failing when the call was
    /// decided. Like any other failed push message, it makes the call due before the call timer is over.
    private func hasEndFailed(in duty: Duty, before call: ReceivedNotification) -> Bool {
        guard duty.isOpen else { return false }
        let last = record.attempts.last {
            $0.notification.receiver == duty.participant && $0.notification.integration.index == 0
                && $0.isAbout(duty.group) && $0.second < call.flushSecond
        }
        return last.map { $0.notification.alerts[0].isResolved && record.outage(of: $0) != nil } ?? false
    }

    /// Whether a push message got no response until its flush ran out of time, which is a failure too.
    private func wasGivenUp(in duty: Duty, before moment: Double) -> Bool {
        let last = record.attempts.last {
            $0.notification.integration.index == 0 && duty.contains($0) && $0.second < moment
                && $0.flushSecond + plan.settings.route.groupInterval.inSeconds <= moment
        }
        return duty.isFirstLine && last.flatMap(record.outage)?.kind == .hangs
    }

    private mutating func checkNotEarly(_ call: ReceivedNotification, in duty: Duty?) {
        let text = "\(call.notification.receiver) was called at \(call.second.shown) by node \(call.machine)"
        guard let duty else { return faults.append("\(text), but had no free alert") }
        let carried = outage(carriedInto: duty)
        let decided = call.flushSecond + PagingRecord.travel
        let hasFailed =
            failure(
                in: duty, at: decided,
                ignoringDeliveriesFrom: call.flushSecond - record.troubles.race - PagingRecord.travel) != nil
        if call.flushSecond + 0.001 < duty.startTime.earliest + plan.delays.call, !hasFailed,
            !hasEndFailed(in: duty, before: call), !wasGivenUp(in: duty, before: decided),
            carried?.kind != .hangs || !duty.isFirstLine
        {
            faults.append("\(text), too early for a shift from \(duty.startTime.earliest.shown)")
        }
        // After a failure in a cluster, the push message and the call may both wait for the node's turn to
        // retry, and are then sent in either order.
        let slot = record.troubles.cluster.nodes > 1 && hasFailure(before: call.second, in: duty)
        let wasPushed = record.attempts.contains {
            $0.notification.integration.index == 0 && duty.contains($0)
                && $0.second <= call.second + PagingRecord.travel + (slot ? Limits().retrySlot.inSeconds : 0)
        }
        if !wasPushed, !duty.isOpen, carried == nil { faults.append("\(text), before any push message") }
    }

    /// Checks that only a participant who was called for an alert is called for its resolution.
    private mutating func checkEnd(_ message: ReceivedNotification) {
        let before = record.accepted.filter {
            $0.second < message.second && $0.notification.groupKey == message.notification.groupKey
                && IntegrationID($0.notification) == IntegrationID(message.notification)
        }
        let start = message.notification.alerts[0].startsAt
        guard
            !before.contains(where: {
                $0.notification.alerts[0].isFree && $0.notification.alerts[0].startsAt == start
            })
        else { return }
        faults.append("\(message.notification.receiver) got an end at \(message.second.shown), but no call")
    }

    private mutating func checkCalled(_ duty: Duty) {
        let calls = record.accepted.filter { $0.notification.integration.index == 1 && duty.contains($0) }
        let text =
            "the call of \(duty.participant) about \(duty.group), whose shift came at \(duty.startTime.earliest.shown),"
        for (first, second) in zip(calls, calls.dropFirst())
        where !record.mayRepeat(first, second, dueAt: duty.startTime.earliest) {
            faults.append("\(text) was sent twice: at \(first.second.shown) and \(second.second.shown)")
        }
        if let first = calls.first, first.notification.reason != .notAcknowledged {
            faults.append("\(text) has the reason \(first.notification.reason.rawValue)")
        }
        guard let startTime = duty.startTime.latest else { return }
        var latest = deadline(startTime + plan.delays.call, in: duty)
        // A failed push message makes the call due at once. Do not require that if a node restarted around
        // the failure, because the node that takes over calls early only after an attempt of its own has
        // failed.
        if let failed = failure(in: duty, at: latest, ignoringDeliveriesFrom: latest),
            !record.troubles.restarts.contains(where: {
                $0.span.overlaps(failed - Self.responseTimeout..<record.troubles.deadline(failed))
            })
        {
            latest = min(latest, deadline(failed, in: duty))
        }
        if latest < duty.end.sure, calls.allSatisfy({ $0.second > latest }) {
            faults.append("\(text) was not sent by \(latest.shown)")
        }
    }

    /// Returns the time by which a call that is due at `due` must have arrived. If an attempt for the group
    /// has failed recently, a node waits for its turn to retry, in addition to its wait for the nodes ahead
    /// of it.
    private func deadline(_ due: Double, in duty: Duty) -> Double {
        let latest = record.troubles.deadline(due)
        return latest
            + (hasFailure(before: due, until: latest, in: duty) ? record.troubles.slots(at: due) : 0)
    }

    /// Whether an attempt for the group has failed since the last flush before a moment.
    private func hasFailure(before moment: Double, until end: Double? = nil, in duty: Duty) -> Bool {
        let lastFlush = moment - plan.settings.route.groupInterval.inSeconds - record.troubles.positionWait
        return record.attempts.contains {
            $0.isAbout(duty.group) && $0.second < end ?? moment && lastFlush < $0.second
                && record.outage(of: $0) != nil
        }
    }
}

extension ReceivedNotification {
    fileprivate func isAbout(_ group: String) -> Bool { notification.groupLabels["alertname"] == group }

    fileprivate func isPage(about group: String) -> Bool { isAbout(group) && notification.alerts[0].isFree }
}
