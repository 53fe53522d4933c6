internal import AMCore
internal import AMText

/// No duplicates: each notification has a reason.
extension Checkers {
    /// Checks that a notification that a receiver accepted is not a duplicate.
    ///
    /// In the strict phase, which begins after the last fault, a notification needs one of three reasons: it
    /// has changes for the receiver, a repeat is due, or another node sent one at almost the same time.
    /// Before that phase, it is only compared with the previous notification from the same node.
    /// - Parameter crossingWindow: The time in seconds within which two nodes may send without knowing of
    ///   each other's notification, or nil outside the strict phase.
    mutating func accepted(
        _ notification: Notification, from process: ProcessID, at second: Double, getsResponse: Bool,
        crossingWindow: Double?
    ) {
        accepted += 1
        if isOnCallRun { return }
        if crossingWindow != nil { strictlyAccepted += 1 }
        let target = GroupReceiver(
            receiver: notification.receiver, integration: notification.integration.index,
            groupKey: notification.groupKey)
        let summary = MessageSummary(
            firing: Set(notification.alerts.filter { !$0.isResolved }.map(\.fingerprint)),
            resolved: Set(notification.alerts.filter(\.isResolved).map(\.fingerprint)), at: second,
            flushedAt: min(notification.flushedAt, machines[process.machine].timeInUse),
            hadWrongClock: machines.contains { abs($0.clockError.inSeconds) > 0.1 })
        var history = received[target] ?? ReceivedMessages(last: summary)
        let isFirst = received[target] == nil
        if !isFirst {
            if !getsResponse, let latest = history.latest[process.machine],
                (process.life, notification.id) < (latest.life, latest.id)
            {
                // The node abandoned this notification, and a later one overtook it. It cannot be recalled.
                return markUnsure(summary, at: target)
            }
            if !hasCause(notification, summary, history, process.machine, crossingWindow) {
                let counts =
                    "\(history.last.firing.count)+\(history.last.resolved.count) then "
                    + "\(summary.firing.count)+\(summary.resolved.count)"
                let description =
                    "\(notification.receiver) \(notification.groupKey), "
                    + "\(notification.reason.rawValue), \(counts)"
                fault(
                    "notified twice at \(second) by \(process.machine), first at \(history.last.at): "
                        + description)
            }
        }
        for (all, state) in [(summary.firing, KnownAlertState.firing), (summary.resolved, .over)] {
            for one in all where getsResponse || history.known[one] != state {
                history.known[one] = getsResponse ? state : .unsure
            }
        }
        history.excused.remove(process.machine)
        history.crossedByLast = []
        // The logs of other nodes may be out of date for this receiver from now on.
        // any order, each is checked on its own
        for (machine, own) in history.byMachine where machine != process.machine && !own.isSame(as: summary) {
            if let crossingWindow {
                if second - own.at < crossingWindow { history.crossedByLast.append(own) }
                continue
            }
            history.excused.insert(machine)
            // The other node's earlier log entry replaces this one if it is still in flight and has the later
            // timestamp, because that node's clock is ahead.
            let lead =
                machines[machine].clockError.inSeconds - machines[process.machine].clockError.inSeconds
            if second - own.at < min(lead, 120) { history.excused.insert(process.machine) }
        }
        if !getsResponse { history.excused = Set(machines.indices) }
        history.last = summary
        history.byMachine[process.machine] = summary
        history.latest[process.machine] = (process.life, notification.id)
        received[target] = history
    }

    private mutating func hasCause(
        _ notification: Notification, _ summary: MessageSummary, _ history: ReceivedMessages, _ machine: Int,
        _ crossingWindow: Double?
    ) -> Bool {
        func mayRepeat(_ before: MessageSummary) -> Bool {
            summary.hasChanges(after: before) || hasNewIncident(notification, since: before.at, machine)
                || hasStartAhead(notification, at: before)
                || summary.at - before.at >= notification.repeatInterval.inSeconds - 30
        }
        if mayRepeat(history.last) || history.excused.contains(machine) { return true }
        if history.crossedByLast.contains(where: summary.hasChanges) { return true }
        // Earlier faults can still cause a duplicate. A log entry that was written with a wrong clock can
        // make a repeat due too early, or replace a newer entry. And if a response was lost, no node knows
        // what the receiver got.
        if history.last.at < strictSince,
            notification.reason == .repeatIntervalElapsed || hadWrongClocks
                || summary.firing.union(summary.resolved).contains(where: { history.known[$0] == .unsure })
        {
            return true
        }
        if let crossingWindow {
            let sender = history.byMachine.filter { $0.value.at == history.last.at }.keys.min()
            if !areInStep(summary, history.last) { crossed += 1 }
            return sender != machine && summary.at - history.last.at < crossingWindow
        }
        guard let own = history.byMachine[machine] else { return true }
        // A node whose clock is corrected, or that adopts the time of the majority, may repeat early.
        let isDueByItsTime = notification.flushedAt - own.flushedAt >= notification.repeatInterval
        return mayRepeat(own)
            || notification.reason == .repeatIntervalElapsed && isDueByItsTime
                && (own.hadWrongClock || summary.hadWrongClock)
    }

    /// Whether two flushes are a whole number of group intervals apart. The two nodes then always send at the
    /// same moment, so their notifications cross whenever an alert changes between their flushes. Such
    /// crossings are expected, and are not counted.
    private func areInStep(_ one: MessageSummary, _ other: MessageSummary) -> Bool {
        let distance = abs((one.flushedAt - other.flushedAt).inSeconds)
        return distance > 1 && abs(distance.remainder(dividingBy: groupInterval)) < 0.1
    }

    /// Whether an alert has resolved and fired again, either as its sender reported or because it timed out
    /// on the node. It is then notified even if the receiver got no resolved notification.
    private func hasNewIncident(_ notification: Notification, since second: Double, _ machine: Int) -> Bool {
        [.firstNotification, .newAlertsAdded].contains(notification.reason)
            && notification.alerts.contains { alert in
                let firedAgainAt = machines[machine].firedAgainAt[alert.fingerprint] ?? 0
                return !alert.isResolved && (alert.startsAt > World.moment(second) || firedAgainAt > second)
            }
    }

    /// Whether a firing alert's `startsAt` was still in the future when `before` was flushed, and has passed
    /// by now. If a silence has ended in between, the engine treats such an alert as a new incident. One more
    /// notification is then allowed.
    private func hasStartAhead(_ notification: Notification, at before: MessageSummary) -> Bool {
        [.firstNotification, .newAlertsAdded].contains(notification.reason)
            && notification.alerts.contains {
                !$0.isResolved && before.flushedAt < $0.startsAt && $0.startsAt <= notification.flushedAt
            }
    }

    /// Records that a node wrote a delivered notification to its notification log.
    ///
    /// If the receiver's last notification was a different one from another node, this entry overwrites the
    /// entry of that notification. The nodes then forget that it was sent, so each may send it once more.
    mutating func logged(
        _ notification: Notification, by machine: Int, at second: Double, outlastedFlush: Bool
    ) {
        let target = GroupReceiver(
            receiver: notification.receiver, integration: notification.integration.index,
            groupKey: notification.groupKey)
        guard let known = received[target] else { return }
        if known.byMachine[machine]?.isSame(as: known.last) != true
            || outlastedFlush && isOvertakenByEnd(notification, by: machine, known)
        {
            received[target]?.excused = Set(machines.indices)
        }
        for alert in notification.alerts where alert.isResolved {
            received[target]?.resolutionLoggedAt[alert.fingerprint] = second
        }
    }

    /// Whether an incident of one of a page's alerts has ended since its flush began. If the page succeeds after
    /// that flush is over, the node cannot know which message the receiver got last, so it pages again.
    private func isOvertakenByEnd(_ notification: Notification, by machine: Int, _ known: ReceivedMessages)
        -> Bool
    {
        let record = machines[machine]
        guard let flushSecond = record.turnSeconds[notification.flushedAt] else { return false }
        return notification.alerts.contains { alert in
            let ends = [known.resolutionLoggedAt[alert.fingerprint], record.firedAgainAt[alert.fingerprint]]
            return !alert.isResolved && ends.contains { $0 ?? 0 > flushSecond }
        }
    }

    private mutating func markUnsure(_ summary: MessageSummary, at target: GroupReceiver) {
        for one in summary.firing where received[target]?.known[one] != .firing {
            received[target]?.known[one] = .unsure
        }
        for one in summary.resolved where received[target]?.known[one] != .over {
            received[target]?.known[one] = .unsure
        }
    }
}
