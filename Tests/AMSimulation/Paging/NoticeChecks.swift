internal import AMCore
internal import AMText

/// Checks that each handover is announced to the new participant and to the chat: neither early nor late,
/// once, and with the right names. All times are in seconds of the run.
struct NoticeChecks {
    /// The longest wait between two attempts, by the kind of the outage.
    private static let retries: [Outage.Kind: Double] = [.fails: 90, .refuses: 300, .hangs: 150]

    private(set) var faults: [String] = []
    private let record: PagingRecord

    init(_ record: PagingRecord) {
        self.record = record
        let (disruptedTimes, stateLossTimes) = (
            record.troubles.disruptedTimes, record.troubles.stateLossTimes
        )
        for roster in record.plan.rosters {
            let shifts = roster.shifts
            let isNotice = { (one: ReceivedNotification) in
                one.notification.groupKey == "oncall/\(roster.name)"
            }
            for attempt in record.attempts.filter(isNotice)
            where attempt.second < TroublePlan.phases.end && !stateLossTimes.contains(attempt.second) {
                checkTruth(attempt, shifts)
            }
            for shift in shifts
            where !disruptedTimes.touches(from: shift.span.lowerBound, to: shift.span.upperBound) {
                let told = record.accepted.filter {
                    isNotice($0) && Self.start(of: $0) == shift.span.lowerBound
                }
                for receiver in [shift.participant, PagingPlan.chat] {
                    check(shift, told.filter { $0.notification.receiver == receiver }, to: receiver)
                }
            }
        }
    }

    private static func start(of notice: ReceivedNotification) -> Double {
        (notice.notification.alerts[0].startsAt - World.start).inSeconds
    }

    private mutating func checkTruth(_ attempt: ReceivedNotification, _ shifts: [Roster.Shift]) {
        let sent = attempt.notification
        let labels = sent.alerts[0].labels
        let isRight = zip(shifts, shifts.dropFirst()).contains { before, shift in
            shift.span.contains(attempt.flushSecond) && shift.span.lowerBound == Self.start(of: attempt)
                && labels["member"] == shift.participant && labels["previous"] == before.participant
                && [shift.participant, PagingPlan.chat].contains(sent.receiver)
        }
        guard !isRight || sent.reason != .handover || sent.integration.index != 0 else { return }
        faults.append(
            "a wrong notice went to \(IntegrationID(sent).name) at \(attempt.second.shown): \(labels)")
    }

    private mutating func check(_ shift: Roster.Shift, _ told: [ReceivedNotification], to receiver: String) {
        let text =
            "the notice to \(receiver) of the shift of \(shift.participant) from \(shift.span.lowerBound)"
        // The first nodes start within three seconds, and then find each other.
        let due = max(
            shift.span.lowerBound,
            3
                + (record.troubles.positionWait > 0
                    ? TroublePlan.joining + record.troubles.cluster.peerTimeout : 0))
        var latest = record.troubles.deadline(due)
        for outage in record.plan.outages where outage.receivers.contains(receiver) {
            guard outage.span.overlaps(shift.span.lowerBound..<latest), let wait = Self.retries[outage.kind]
            else { continue }
            let slots = Double(record.troubles.cluster.nodes) * Limits().retrySlot.inSeconds
            latest = max(latest, record.troubles.deadline(outage.span.upperBound + wait + slots))
        }
        if latest < min(shift.span.upperBound, TroublePlan.phases.end),
            told.allSatisfy({ $0.second > latest })
        {
            faults.append("\(text) was not sent by \(latest.shown)")
        }
        for (first, second) in zip(told, told.dropFirst())
        where !record.mayRepeat(first, second, dueAt: shift.span.lowerBound)
            && !record.troubles.stateLossTimes.touches(from: first.second, to: second.second)
        {
            faults.append("\(text) was sent twice: at \(first.second.shown) and \(second.second.shown)")
        }
    }
}
