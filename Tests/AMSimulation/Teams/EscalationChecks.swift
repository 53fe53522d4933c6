internal import AMCore
internal import AMText

/// Checks that an unacknowledged page reaches each escalation step, once, and not before the step's time.
///
/// The *first line* is the receiver that the route pages before any escalation. An alert is *free* if it
/// fires and is neither acknowledged nor muted.
/// All times are in seconds of the run.
struct EscalationChecks {
    /// After this time an attempt without a response counts as failed.
    private static let responseTimeout = 20.0

    private(set) var faults: [String] = []
    private let group: PagedGroup
    /// When an escalation timer must be running, and when one may be running. A timer runs while the first
    /// line has been paged for an alert that is still free.
    private var certainTimerSpans = RangeSet<Double>()
    private var possibleTimerSpans = RangeSet<Double>()

    init(_ group: PagedGroup) {
        self.group = group
        for firing in group.firings {
            var paged = pagedTimes(firing.fingerprint)
            // Once a firing alert has been paged, its timer may keep running, even if a resolved notification
            // for it follows.
            if let first = paged.intersection(RangeSet(firing.span)).ranges.first {
                paged.insert(contentsOf: first.lowerBound..<Double.infinity)
            }
            possibleTimerSpans.formUnion(firing.possiblyFree.intersection(paged))
            for free in firing.surelyFree.ranges {
                guard let page = pages(for: firing, in: free).first else { continue }
                // Begin just after the page. If no disk write delays a page, it has the same time as the
                // event that caused it.
                certainTimerSpans.insert(
                    contentsOf: min(page.second + 0.001, free.upperBound)..<free.upperBound)
            }
        }
        for (before, after) in group.dips where possibleTimerSpans.contains(before.span.upperBound - 0.001) {
            possibleTimerSpans.insert(contentsOf: before.span.upperBound..<after.span.lowerBound)
        }
        let resumed: [(start: Double, free: Range<Double>)] = group.dips.compactMap(certainResumption)
        for (start, free) in resumed {
            certainTimerSpans.insert(contentsOf: (start + 0.001)..<free.upperBound)
        }
        continueTimers()
        for step in group.team.route.escalation {
            for (start, free) in resumed { checkResumed(step, since: start, in: free) }
            for firing in group.firings {
                for free in firing.surelyFree.ranges { checkReached(step, by: firing, in: free) }
            }
            let sent = messages(of: step)
            for message in sent { checkDue(step, message) }
            for (first, second) in zip(sent, sent.dropFirst()) { checkOnce(step, first, second) }
        }
    }

    /// Extends `possibleTimerSpans` for timers that pass from one alert to others. An alert may resolve, or
    /// be muted or acknowledged, before its page reaches the first line. Its timer then keeps running for the
    /// other alerts that still wait for their first page.
    private mutating func continueTimers() {
        let exits = group.firings.flatMap { firing in
            firing.possiblyFree.ranges.compactMap { free -> Range<Double>? in
                let end = firing.span.upperBound
                if free.upperBound > end { return max(end, free.lowerBound)..<free.upperBound }
                let delivered = group.deliveredPages(in: free.lowerBound...free.upperBound)
                let isKnown = delivered.contains { firing.alert(in: $0)?.isFree == true }
                // During an outage the timer may pass on too, because an attempt that hangs can hold up the
                // first page of the other alerts.
                let isFailing = group.plan.outages.contains {
                    $0.receivers == group.team.firstLine && $0.span.contains(free.upperBound)
                }
                return isKnown && !isFailing ? nil : (free.upperBound - 0.001)..<free.upperBound
            }
        }
        for exit in exits.sorted(by: { $0.lowerBound < $1.lowerBound })
        where !possibleTimerSpans.isDisjoint(RangeSet(exit)) {
            for free in group.firings.flatMap(\.possiblyFree.ranges) where free.overlaps(exit) {
                possibleTimerSpans.insert(contentsOf: max(exit.lowerBound, free.lowerBound)..<free.upperBound)
            }
        }
    }

    /// Returns the page from which the timer must keep running through a dip, and the time in which the alert is
    /// free after it. Nil if a node may have seen the alert resolved, as one may while it waits for its position.
    private func certainResumption(_ before: PagedGroup.Firing, _ after: PagedGroup.Firing) -> (
        start: Double, free: Range<Double>
    )? {
        guard group.plan.troubles.cluster.nodes == 1, let old = before.surelyFree.ranges.last,
            let free = after.surelyFree.ranges.first, let start = pages(for: before, in: old).first?.second,
            old.upperBound == before.span.upperBound, free.lowerBound == after.span.lowerBound
        else { return nil }
        let span: Range<Double> = start..<free.lowerBound + 2
        let interruptions: [Range<Double>] =
            group.restarts.map(\.span) + group.plan.outages.map(\.span) + group.disruptedTimes.ranges
            + group.record.mutes.filter { $0.alert == before.fingerprint }.map(\.span)
        let isReported: Bool = group.pages.contains {
            span.contains($0.second) && before.alert(in: $0)?.isResolved == true
        }
        let isReloaded: Bool = group.plan.troubles.reloads.contains { span.overlaps($0..<$0 + 3) }
        return isReported || isReloaded || before.acknowledgedFrom != nil
            || interruptions.contains(where: span.overlaps)
            ? nil : (start, free)
    }

    /// Checks that a dip does not move a step, and that one that fell due in the dip is sent at the return.
    private mutating func checkResumed(_ step: EscalationStep, since start: Double, in free: Range<Double>) {
        let latest: Double = deadline(
            max(start + step.after.inSeconds, free.lowerBound + 1), for: [step.receiver])
        guard step.condition == .unacknowledged, latest < free.upperBound else { return }
        let since: Double = possibleTimerSpans.ranges.first { $0.contains(latest) }?.lowerBound ?? start
        guard !messages(of: step).contains(where: { (since...latest).contains($0.second) }) else { return }
        faults.append(
            "\(name(of: step)) was not sent by \(latest.shown), after a dip until \(free.lowerBound.shown)")
    }

    /// Whether a node with an empty disk started before any notification was delivered. It then cannot know
    /// of the running timer, because nodes learn of it only from the notification log.
    private func isUnknownToNewNode(_ step: EscalationStep, from start: Double, until end: Double) -> Bool {
        let failedNode = group.pages.last { $0.second <= start && group.outage(of: $0) != nil }?.machine
        let told = group.messages.first { message in
            let sent = message.notification
            guard sent.receiver != group.team.sibling?.receiver || sent.reason.escalation != nil,
                sent.alerts.contains(where: \.isFree)
            else { return false }
            return step.condition == .failed
                ? message.second > start + 0.5 && message.machine == failedNode : message.second > start - 1
        }
        let knownFrom = (told?.second ?? .infinity) + group.raceWindow
        return group.restarts.contains {
            $0.isEmpty && $0.span.overlaps(start..<end) && $0.span.lowerBound < knownFrom
        }
    }

    private func messages(of step: EscalationStep) -> [ReceivedNotification] {
        group.messages.filter {
            $0.notification.receiver == step.receiver && $0.notification.reason.escalation == step.condition
        }
    }

    private func pages(for firing: PagedGroup.Firing, in span: Range<Double>) -> [ReceivedNotification] {
        group.pages.filter { span.contains($0.second) && firing.alert(in: $0)?.isFree == true }
    }

    /// Returns the times from each attempt to page for an alert until the receiver got its resolution.
    private func pagedTimes(_ alert: Fingerprint) -> RangeSet<Double> {
        func says(_ message: ReceivedNotification, isResolved: Bool) -> Bool {
            message.notification.alerts.contains { $0.fingerprint == alert && $0.isResolved == isResolved }
        }
        var times = RangeSet<Double>()
        for page in group.pages where says(page, isResolved: false) {
            let end = group.deliveredPages(in: page.second...Double.infinity).first {
                says($0, isResolved: true)
            }
            times.insert(
                contentsOf: (page.flushSecond - 0.001)..<(end?.second ?? .infinity) + group.raceWindow + 1)
        }
        return times
    }

    /// Returns the time by which receivers must have a message that is due at `due`. It allows for the last
    /// node's wait for the nodes ahead of it, for a restarting node to rejoin, and for the first flush after
    /// an outage of the receivers' service.
    private func deadline(_ due: Double, for receivers: [String]) -> Double {
        let (interval, cluster) = (group.team.route.groupInterval.inSeconds, group.plan.troubles.cluster)
        // After a failed attempt, each node also waits for its turn to retry.
        let slots = group.plan.outages.isEmpty ? 0 : Double(cluster.nodes) * Limits().retrySlot.inSeconds
        var latest = due + group.positionWait + (cluster.nodes > 1 ? slots : 0) + 3
        for outage in group.plan.outages where outage.receivers.contains(where: receivers.contains) {
            let recovered = outage.span.upperBound + interval + 2 * group.positionWait + 10
            if outage.span.lowerBound < latest { latest = max(latest, recovered) }
        }
        // If a reload replaces the group, the node's wait for the nodes ahead of it starts again.
        for reload in group.plan.troubles.reloads.sorted() where (due - 3..<latest).contains(reload) {
            if group.plan.troubles.switches.contains(.renames) { latest += group.positionWait }
        }
        for restart in group.restarts where restart.span.lowerBound < latest {
            let joined = restart.span.upperBound + TroublePlan.joining + cluster.peerTimeout
            if due < joined + cluster.settleTimeout { latest = max(latest, joined) + group.positionWait }
        }
        return latest
    }

    /// Returns the latest time at which a step's timer must start for an alert that is free during `free`, or
    /// nil if the timer does not have to start.
    private func latestStart(of step: EscalationStep, _ firing: PagedGroup.Firing, in free: Range<Double>)
        -> Double?
    {
        let attempts = pages(for: firing, in: free)
        guard step.condition == .failed else {
            let route = group.team.route
            let flush = free.lowerBound + 1 + (route.groupWait + route.groupInterval).inSeconds
            return min(attempts.first?.second ?? .infinity, deadline(flush, for: group.team.firstLine))
        }
        return attempts.lazy.compactMap(failure).first
    }

    /// Returns when an attempt counts as failed, or nil if it did not fail or a restart or reload may have
    /// cancelled it.
    private func failure(of attempt: ReceivedNotification) -> Double? {
        guard let outage = group.outage(of: attempt) else { return nil }
        let end = attempt.second + (outage.kind == .hangs ? Self.responseTimeout : 0)
        let stops = group.restarts.filter { $0.machine == attempt.machine }.map(\.span.lowerBound)
        // Nodes reload within 3 seconds.
        let mayBeCancelled =
            stops.contains(where: (attempt.second...end + 0.3).contains)
            || group.plan.troubles.reloads.contains(where: (attempt.second - 3...end + 0.3).contains)
        return mayBeCancelled ? nil : end
    }

    private mutating func checkReached(
        _ step: EscalationStep, by firing: PagedGroup.Firing, in free: Range<Double>
    ) {
        guard let start = latestStart(of: step, firing, in: free) else { return }
        let latest = deadline(start + step.after.inSeconds, for: [step.receiver])
        guard latest < free.upperBound, !isUnknownToNewNode(step, from: start, until: latest) else { return }
        if step.condition == .failed, hasRecovered(in: (start - Self.responseTimeout)...latest) { return }
        let since = possibleTimerSpans.ranges.first { $0.contains(latest) }?.lowerBound ?? free.lowerBound
        let text = "\(firing.name), free since \(free.lowerBound.shown), counted since \(start.shown)"
        // If an earlier timer kept running, the receiver gets the alert as a new one, without another step.
        let paged = group.messages.filter { message in
            message.notification.receiver == step.receiver && firing.alert(in: message)?.isFree == true
                && messages(of: step).contains { $0.second < message.second }
        }
        guard
            messages(of: step).contains(where: { (since...latest).contains($0.second) })
                || paged.contains(where: { (min(since, free.lowerBound)...latest).contains($0.second) })
        else {
            return faults.append("\(name(of: step)) was not sent by \(latest.shown): \(text)")
        }
        // An alert that fires after the step was sent reaches the step's receiver with the next flush, which
        // may be a flush of the sibling route.
        let interval = max(group.team.route.groupInterval, group.team.sibling?.groupInterval ?? .zero)
        let flushed = deadline(latest + interval.inSeconds, for: [step.receiver] + group.team.firstLine)
        if step.condition == .failed, hasRecovered(in: latest...flushed) { return }
        let hasAlert = group.messages.contains { message in
            message.notification.receiver == step.receiver && message.second <= flushed
                && message.notification.alerts.contains {
                    $0.fingerprint == firing.fingerprint && !$0.isResolved
                }
        }
        if flushed < free.upperBound, !hasAlert {
            faults.append("\(name(of: step)) lacked an alert until \(flushed.shown): \(text)")
        }
    }

    /// Whether a failure of the first line may have ended: it accepted a message, or a reload put another
    /// receiver in its place.
    private func hasRecovered(in span: ClosedRange<Double>) -> Bool {
        let before = group.pages.last { $0.second < span.lowerBound }
        let tried = group.pages.filter { span.contains($0.second) } + [before].compactMap(\.self)
        return !group.deliveredPages(in: span).isEmpty || Set(tried.map(\.notification.receiver)).count > 1
            || group.firstLine(at: span.lowerBound) != group.firstLine(at: span.upperBound)
    }

    private mutating func checkDue(_ step: EscalationStep, _ message: ReceivedNotification) {
        let decided = message.flushSecond
        // Add a millisecond for rounding, because a timer may start at the same instant as the event that
        // causes it.
        let start = decided - step.after.inSeconds + 0.001
        // A restarted node may wrongly consider an acknowledged alert free (`knowsOneSender`). If it
        // notifies, its log entry passes its escalation timer to the other nodes. So skip the check in that
        // case.
        let sentMeanwhile = group.messages.filter {
            (start...max(start, message.second)).contains($0.second)
        }
        guard !group.plan.troubles.stateLossTimes.touches(from: start, to: decided),
            !sentMeanwhile.contains(where: knowsOneSender)
        else { return }
        // A page does not end a failure if its node was interrupted before it could record the response.
        let hasFailed = group.pages.contains { attempt in
            attempt.second <= start + 0.1 && group.outage(of: attempt) != nil
                && !group.deliveredPages(in: attempt.second...Double.infinity).contains {
                    $0.second < decided - group.raceWindow - 1 && !group.plan.troubles.wasInFlight($0)
                }
        }
        if !possibleTimerSpans.covers(start..<decided) || step.condition == .failed && !hasFailed {
            faults.append(
                "\(name(of: step)) was sent too early at \(message.second.shown) by node \(message.machine)")
        }
    }

    /// Whether the sending node considers an alert free because it has heard from only one of the two
    /// senders. That sender reports a later `startsAt`, which no acknowledgement covers.
    private func knowsOneSender(_ message: ReceivedNotification) -> Bool {
        group.firings.contains { firing in
            guard let alert = firing.alert(in: message), alert.isFree else { return false }
            let start = firing.span.lowerBound
            return alert.startsAt > World.moment(start + 0.001)
                && group.plan.troubles.mayLackSender(ofAlertSince: start, for: message)
        }
    }

    /// Whether the sending node restarted with an empty disk while one sender wrongly reported an alert as
    /// resolved. Until the other sender repeats the alert, the node lacks it or has a later `startsAt`. So
    /// the node cannot know that this alert has kept the escalation timer running.
    private func isFromEmptyNodeInDoubt(_ message: ReceivedNotification) -> Bool {
        let returned = group.plan.troubles.troubles.last {
            $0.isEmpty && $0.machine == message.machine && $0.span.upperBound <= message.flushSecond
        }?.span.upperBound
        guard let returned else { return false }
        return group.firings.contains { firing in
            let trueStart = World.moment(firing.span.lowerBound + 0.001)
            return firing.lapsed.covers(returned..<message.flushSecond)
                && firing.alert(in: message).map { $0.startsAt > trueStart } ?? true
        }
    }

    private mutating func checkOnce(
        _ step: EscalationStep, _ first: ReceivedNotification, _ second: ReceivedNotification
    ) {
        // The second message needs its own timer, which starts after the first timer has stopped.
        let from = min(first.flushSecond, second.flushSecond) - group.raceWindow - 1
        let span = from..<max(from + 0.1, second.flushSecond - step.after.inSeconds + 0.1)
        guard certainTimerSpans.covers(span), !group.disruptedTimes.touches(from: from, to: second.second)
        else {
            return
        }
        if step.condition == .failed, hasRecovered(in: from...second.second) { return }
        let wasLost = group.plan.troubles.wasInterrupted(first, second)
        // A reload that replaces the group cancels the attempt. Its response is then ignored, so the step is
        // sent again.
        let wasCancelled =
            first.machine == second.machine
            && group.plan.troubles.reloads.contains(where: (first.second - 3.3...first.second + 0.3).contains)
        guard !wasLost, !wasCancelled, !hasNewAlert(second), !mayCross(step, first, second),
            !isFromEmptyNodeInDoubt(second)
        else { return }
        faults.append(
            "\(name(of: step)) was sent twice: at \(first.second.shown) by node \(first.machine) "
                + "and at \(second.second.shown) by node \(second.machine)")
    }

    /// Whether a message has a free alert that its receiver has not got before.
    private func hasNewAlert(_ message: ReceivedNotification) -> Bool {
        let before = group.messages.filter {
            $0.second < message.second && $0.notification.receiver == message.notification.receiver
        }
        return group.firings.contains { firing in
            firing.alert(in: message)?.isFree == true
                && before.compactMap(firing.alert).last?.isResolved != false
        }
    }

    /// Whether two nodes may have sent at the same time, because an outage or a restart has disturbed their
    /// usual order of sending.
    private func mayCross(
        _ step: EscalationStep, _ first: ReceivedNotification, _ second: ReceivedNotification
    ) -> Bool {
        let receivers = group.team.firstLine + [step.receiver]
        return group.plan.troubles.mayCross(
            first, second, dueSince: first.second - (step.after + group.team.route.groupInterval).inSeconds,
            outages: group.plan.outages.filter { $0.receivers.contains(where: receivers.contains) })
    }

    private func name(of step: EscalationStep) -> String {
        "after \(step.after) \(step.condition), the step to \(step.receiver)"
    }
}
