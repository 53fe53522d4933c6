internal import AMCore
internal import AMText

/// Compares what the receivers of `MutesFeature` got with what really happened. An alert is *free* if it
/// fires and is neither acknowledged nor muted. All times are in seconds.
struct MuteChecks {
    private(set) var faults: [String] = []
    private let run: MutesFeature
    private let site: Site
    private let plan: TroublePlan
    private let messages: [ReceivedNotification]
    /// The delay that still counts as "at once". It allows for a restart. In a cluster, it also allows for
    /// the last node's wait for the nodes ahead of it, and for a full state exchange that replaces gossip
    /// lost in a crash.
    private let slack: Double
    /// The delay that still counts as "at the next flush".
    private let flushTime: Double

    init(_ run: MutesFeature, _ site: Site) {
        (self.run, self.site, plan) = (run, site, site.plan)
        messages = run.own(site.world.notifications)
        let others = Double(plan.cluster.nodes) * plan.cluster.peerTimeout + plan.cluster.pushPullInterval
        slack = TroublePlan.maxRestartDuration + 5 + (plan.cluster.nodes > 1 ? others : 0)
        flushTime = (run.route.groupWait + run.route.groupInterval).inSeconds + slack
        for message in messages { checkReason(message) }
        checkEnds()
        checkSeries()
        // Restoring a backup loses silences, so even the earlier times cannot be checked.
        guard !plan.hasWrongClocks, plan.cluster.nodes > 1 || !plan.switches.contains(.backups) else {
            return
        }
        for name in run.alertNames {
            let group = GroupTruth(name, of: run, in: site)
            for i in group.messages.indices { checkCause(ofMessage: i, group) }
            checkDue(group)
            for silence in group.mutes where silence.span.lowerBound < TroublePlan.phases.over {
                checkEvents(of: silence, group)
                checkEnd(of: silence, group)
            }
        }
    }

    private mutating func require(_ holds: Bool, _ text: String, _ group: String, at second: Double) {
        if !holds { faults.append("\(text) at \(second): \(group)") }
    }

    /// Checks a timing rule. Timing is not guaranteed during `group.disruptedTimes`, so a violation near
    /// those times is ignored. "Near" is a little more than the longest escalation delay.
    private mutating func require(_ holds: Bool, _ text: String, _ group: GroupTruth, at second: Double) {
        guard !holds else { return }
        let reach = (run.route.escalation.map(\.after.inSeconds).max() ?? 0) + flushTime + slack
        let isExcused = group.disruptedTimes.touches(from: second - reach, to: second + reach)
        require(isExcused || second > TroublePlan.phases.end, text, group.name, at: second)
    }

    private static func participant(at moment: Timestamp) -> String {
        MutesFeature.participants[Int(moment.seconds) / Int(MutesFeature.shift) % 2]
    }

    // MARK: Whatever the faults

    /// Checks that only unacknowledged alerts page, and only the participant on call by the node's clock.
    private mutating func checkReason(_ message: ReceivedNotification) {
        let (sent, at) = (message.notification, message.second)
        let holders = sent.alerts.filter { !$0.isResolved }.map(\.acknowledgedBy)
        switch sent.reason {
        case .allAlertsResolved: require(holders.isEmpty, "resolved while alerts fire", sent.groupKey, at: at)
        case .acknowledged: require(holders.contains("user"), "acknowledged by nobody", sent.groupKey, at: at)
        case .someAlertsResolved: break
        default:
            require(holders.contains(""), "paged without a free alert", sent.groupKey, at: at)
            let isOnCall =
                !MutesFeature.participants.contains(sent.receiver)
                || sent.receiver == Self.participant(at: sent.flushedAt)
            require(isOnCall, "paged a participant who is not on call", sent.groupKey, at: at)
        }
    }

    /// Checks that each receiver that got an alert also got its resolution.
    ///
    /// This is not required if the notification's log entry may be lost. A crash can lose it, and only one of
    /// the entries written during a network partition survives.
    private mutating func checkEnds() {
        var later: Set<[String]> = []
        for message in messages.reversed() {
            let sent = message.notification
            for alert in sent.alerts where later.insert([sent.receiver, "\(alert.fingerprint)"]).inserted {
                guard !plan.mayForget(message, among: run.timelines), !isClosedAfterRetention(message) else {
                    continue
                }
                let timeline = run.timelines.first { $0.labels == alert.labels }
                if let timeline, plan.listsOutdatedAlert(timeline, in: message) { continue }
                require(
                    alert.isResolved, "\(sent.receiver) never got the end", "\(alert.labels)",
                    at: message.second)
            }
        }
    }

    /// Whether the receiver was told that the whole group is resolved, but more than the retention after this
    /// message, because the nodes were down. The alert may then be missing from that notification, since a
    /// resolved alert that waits for the rest of its group is kept only for the retention.
    private func isClosedAfterRetention(_ message: ReceivedNotification) -> Bool {
        let sent = message.notification
        let last = messages.last {
            $0.notification.receiver == sent.receiver && $0.notification.groupKey == sent.groupKey
        }
        guard let last, last.notification.reason == .allAlertsResolved else { return false }
        return last.second - message.second > plan.cluster.retention.inSeconds
    }

    /// Checks that each repeating silence that has begun has exactly one next occurrence on every node.
    private mutating func checkSeries() {
        guard plan.switches.isDisjoint(with: [.days, .backups]) else { return }
        for machine in plan.ours {
            let series = site.world.silences(machine).filter {
                $0.comment.contains(SilenceAnnotation.repetition)
            }
            for first in series
            where first.span.upperBound < TroublePlan.phases.end && run.chosenEnds[first.id] != nil {
                let next = series.filter { $0.comment == first.comment && $0.id != first.id }
                let isRight = next.map { $0.startsAt.seconds - first.startsAt.seconds }.allSatisfy {
                    $0 > 2 * 86_400
                }
                require(
                    next.count == 1 && isRight, "a series has \(next.count) next occurrences", first.id,
                    at: first.span.lowerBound)
            }
        }
    }

    // MARK: Times

    private func isNearTrouble(_ span: ClosedRange<Double>) -> Bool {
        plan.troubles.contains { span.overlaps(($0.span.lowerBound - 5)...($0.span.upperBound + 5)) }
    }

    private func hasExpiredEarly(_ silence: Silence) -> Bool {
        run.chosenEnds[silence.id].map { silence.endsAt < $0 } ?? false
    }

    /// Whether a node could consider an alert free: one really was, or a silence ended so soon after the
    /// alert resolved that the node could not know of the resolution yet.
    private func seemedFree(_ group: GroupTruth, in span: ClosedRange<Double>) -> Bool {
        let delay = plan.race + (isNearTrouble(span) ? slack : 1.1)
        return group.wasEverFree(in: span)
            || group.mutes.contains {
                span.contains($0.span.upperBound) && !hasExpiredEarly($0)
                    && group.wouldHaveFreed($0, endedWithin: delay)
            }
    }

    /// Checks that nobody is paged for acknowledged or muted alerts, no escalation step runs early, and
    /// nothing is sent twice.
    private mutating func checkCause(ofMessage index: Int, _ group: GroupTruth) {
        let (sent, at) = (group.messages[index].notification, group.messages[index].second)
        if sent.alerts.contains(where: { !$0.isResolved && $0.acknowledgedBy.isEmpty }) {
            require(
                seemedFree(group, in: (at - slack)...at), "a held or muted alert was sent as free",
                group, at: at)
        }
        if let step = run.route.escalation.first(where: { $0.condition == sent.reason.escalation }) {
            let dips: RangeSet<Double> = group.dips(delay: plan.race + 1)
            let hasLasted = stride(from: at - step.after.inSeconds, to: at - slack, by: 10)
                .allSatisfy { dips.contains($0) || group.wasEverFree(in: $0...($0 + slack)) }
            let hasCause = step.condition != .failed || group.name == MutesFeature.failingGroup
            require(hasLasted && hasCause, "escalated too early", group, at: at)
        }
        guard
            let before = group.messages[..<index].last(where: { $0.notification.receiver == sent.receiver }),
            before.notification.alerts == sent.alerts,
            at - before.second < run.route.repeatInterval.inSeconds - 1,
            at - before.second > site.world.raceWindow || before.machine == group.messages[index].machine
        else { return }
        let span = (before.second - site.world.raceWindow)...at
        let hasEvent =
            group.changeTimes.contains(where: span.contains)
            || plan.wasInterrupted(before, group.messages[index])
        require(
            hasEvent || sent.reason == .firstNotification && before.notification.reason != sent.reason,
            "notified twice", group, at: at)
    }

    /// Checks that an alert that stays free reaches the participant on call and the escalation receivers.
    private mutating func checkDue(_ group: GroupTruth) {
        let isFailing = group.name == MutesFeature.failingGroup
        for start in stride(from: 30, to: TroublePlan.phases.over, by: 30) {
            let handover = (start / MutesFeature.shift).rounded(.down) * MutesFeature.shift
            if !isFailing, start + flushTime < handover + MutesFeature.shift,
                group.stayedFree(in: start...(start + flushTime))
            {
                let isReached = group.reached(
                    [Self.participant(at: World.moment(start))], in: (handover - 1)...(start + flushTime))
                require(isReached, "the participant on call was not notified", group, at: start)
            }
            for step in run.route.escalation {
                let span = start...(start + flushTime + step.after.inSeconds + slack)
                // Each participant has their own failures, so check a step with `if: failed` only within one
                // shift.
                guard
                    step.condition != .failed || isFailing && span.upperBound < handover + MutesFeature.shift,
                    group.stayedFree(in: span), !isFailing || !replacesAllNodes(in: span)
                else { continue }
                require(
                    group.reached([step.receiver], in: span), "not escalated to \(step.receiver)", group,
                    at: start)
            }
        }
    }

    /// Whether every node is restarted with an empty disk during `span`. The escalation timer of a failing
    /// group is then lost, because only the nodes that attempted the notification know when it started.
    private func replacesAllNodes(in span: ClosedRange<Double>) -> Bool {
        plan.ours.allSatisfy { machine in
            plan.restarts.contains { $0.isEmpty && $0.machine == machine && span.overlaps($0.span) }
        }
    }

    /// Checks that the start of an acknowledgement and the end of every mute are notified at once.
    private mutating func checkEvents(of silence: Silence, _ group: GroupTruth) {
        guard group.name != MutesFeature.failingGroup else { return }
        let (begin, end) = (silence.span.lowerBound, silence.span.upperBound)
        for alert in group.timelines {
            if group.states(of: alert, in: (begin - flushTime)...(begin - 0.001)) == [.free],
                group.states(of: alert, in: begin...(begin + slack)) == [.held]
            {
                let isSent = group.reached(MutesFeature.participants, in: (begin - 1)...(begin + slack))
                require(isSent, "an acknowledgement was not announced", group, at: begin)
            }
            if !group.states(of: alert, in: (end - flushTime)...end).contains(.over),
                group.covers(silence, alert, at: end),
                group.states(of: alert, in: end...(end + slack)) == [.free]
            {
                let isSent = group.reached(MutesFeature.participants, in: (end - 1)...(end + slack))
                require(isSent, "the end of a mute was not notified", group, at: end)
            }
        }
    }

    /// Checks that an acknowledgement or an until-resolved silence expires by itself when its alerts have
    /// resolved, and not before.
    private mutating func checkEnd(of silence: Silence, _ group: GroupTruth) {
        let isAcknowledgement = silence.acknowledgesUpTo != nil
        guard isAcknowledgement || silence.annotations[SilenceAnnotation.untilResolved] != nil else { return }
        func fires(in span: ClosedRange<Double>) -> Bool {
            group.moments(in: span).contains { at in
                group.timelines.contains { group.covers(silence, $0, at: at) }
            }
        }
        let (period, end) = (
            isAcknowledgement ? 0.0 : 120, min(silence.span.upperBound, TroublePlan.phases.end)
        )
        if hasExpiredEarly(silence) {
            let quiet = (end - period + 0.1)...max(end - period + 0.1, end - slack)
            require(!fires(in: quiet), "a silence ended itself too early", group, at: end)
        }
        // Before a silence ends itself, it may wait for `resendWindow`, so that senders can repeat their
        // alerts. On a single node, only acknowledgements wait. In a cluster, every silence waits, and waits
        // again after a crash. A silence also waits for unreachable peers, so skip the check if there may be
        // any.
        let waits: Double = site.world.isCluster ? 3 : isAcknowledgement ? 1 : 0
        let latest = end - period - slack - waits * Limits().resendWindow.inSeconds
        let hasLostPeer =
            site.world.isCluster && (!site.world.names.left.isEmpty || plan.switches.contains(.absences))
        guard !hasLostPeer, silence.span.lowerBound < latest, fires(in: silence.span.lowerBound...latest),
            !isNearTrouble(latest...end)
        else { return }
        require(fires(in: latest...end), "a silence did not end itself", group, at: end)
    }
}
