internal import AMCore
internal import AMText

/// Compares what the receivers of an on-call run got with what really happened. Unit of all times: seconds.
struct OnCallChecks {
    private(set) var faults: [String] = []
    private let run: OnCallRun
    /// The time for "at once": a sender's next post, and in a cluster the turns of all members and an
    /// exchange of states that makes up for gossip that a crash lost.
    private let slack: Double
    /// The time for "at the next flush".
    private let flushTime: Double

    init(_ run: OnCallRun) {
        self.run = run
        let (world, cluster) = (run.world, run.world.plan.cluster)
        let others = Double(cluster.nodes) * cluster.peerTimeout + cluster.pushPullInterval
        slack = 2 * world.workload.resend + 5 + (world.isCluster ? others : 0)
        flushTime = (run.route.groupWait + run.route.groupInterval).inSeconds + slack
        for message in world.notifications { checkReason(message) }
        checkEnds()
        checkSeries()
        for name in OnCallRun.lateGroups {
            let group = GroupTruth(name, in: world)
            for i in group.messages.indices { checkCause(ofMessage: i, group) }
            checkDue(group)
            for silence in group.mutes where silence.span.lowerBound < OnCallRun.phases.over {
                checkEvents(of: silence, group)
                checkEnd(of: silence, group)
            }
        }
    }

    private mutating func require(_ holds: Bool, _ text: String, _ group: String, at second: Double) {
        if !holds { faults.append("\(text) at \(second): \(group)") }
    }

    private static func member(at moment: Timestamp) -> String {
        OnCallRun.members[Int(moment.seconds) / Int(OnCallRun.turn) % 2]
    }

    // MARK: Whatever the faults

    /// Only free alerts page, and of the members only the one who is on call by the node's clock.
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
                !OnCallRun.members.contains(sent.receiver) || sent.receiver == Self.member(at: sent.flushedAt)
            require(isOnCall, "paged a member who is not on call", sent.groupKey, at: at)
        }
    }

    /// Whoever was notified of an alert was notified of its end. That needs the log entry: a crash can lose
    /// it, and of the entries that separated nodes write only one stays. So the last notification counts
    /// only if it came after the faults and not just before a crash.
    private mutating func checkEnds() {
        var later: Set<[String]> = []
        for message in run.world.notifications.reversed() {
            let sent = message.notification
            for alert in sent.alerts where later.insert([sent.receiver, "\(alert.fingerprint)"]).inserted {
                guard message.second > OnCallRun.phases.late, !isNearCrash(message.second...message.second)
                else { continue }
                require(
                    alert.isResolved, "\(sent.receiver) never got the end", "\(alert.labels)",
                    at: message.second)
            }
        }
    }

    /// A repeating silence that has begun has exactly one next occurrence on every node.
    private mutating func checkSeries() {
        for machine in run.world.clusterNodes {
            let series = run.world.silences(machine).filter {
                $0.comment.contains(SilenceAnnotation.repetition)
            }
            for first in series
            where first.span.upperBound < OnCallRun.phases.end && run.chosenEnds[first.id] != nil {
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

    // MARK: Late groups

    private func isNearCrash(_ span: ClosedRange<Double>) -> Bool {
        run.crashTimes.contains { span.overlaps(($0 - 5)...($0 + 5)) }
    }

    private func hasEndedItself(_ silence: Silence) -> Bool {
        run.chosenEnds[silence.id].map { silence.endsAt < $0 } ?? false
    }

    /// Whether an alert was free, or its mute ended before a node could know that the alert was over.
    private func seemedFree(_ group: GroupTruth, in span: ClosedRange<Double>) -> Bool {
        let delay = run.world.workload.resend + (run.world.isCluster ? run.world.raceWindow : 0)
        return group.wasEverFree(in: span)
            || group.mutes.contains {
                span.contains($0.span.upperBound) && !hasEndedItself($0)
                    && group.wouldHaveFreed($0, endedWithin: delay)
            }
    }

    /// Nobody is paged for what is held or muted, no step runs early, and nothing is sent twice.
    private mutating func checkCause(ofMessage index: Int, _ group: GroupTruth) {
        let (sent, at) = (group.messages[index].notification, group.messages[index].second)
        if sent.alerts.contains(where: { !$0.isResolved && $0.acknowledgedBy.isEmpty }) {
            require(
                seemedFree(group, in: (at - slack)...at), "a held or muted alert was sent as free",
                group.name, at: at)
        }
        if let step = run.route.escalation.first(where: { $0.condition == sent.reason.escalation }) {
            let hasLasted = stride(from: at - step.after.inSeconds, to: at - slack, by: 10)
                .allSatisfy { group.wasEverFree(in: $0...($0 + slack)) }
            let hasCause = step.condition != .failed || group.name == OnCallRun.failingGroup
            require(hasLasted && hasCause, "escalated too early", group.name, at: at)
        }
        guard
            let before = group.messages[..<index].last(where: { $0.notification.receiver == sent.receiver }),
            before.notification.alerts == sent.alerts,
            at - before.second < run.route.repeatInterval.inSeconds - 1,
            at - before.second > run.world.raceWindow || before.machine == group.messages[index].machine
        else { return }
        let span = (before.second - run.world.raceWindow)...at
        let hasEvent = group.changeTimes.contains(where: span.contains) || isNearCrash(span)
        require(
            hasEvent || sent.reason == .firstNotification && before.notification.reason != sent.reason,
            "notified twice", group.name, at: at)
    }

    /// What stays free reaches the member who is on call, and the receivers of the steps.
    private mutating func checkDue(_ group: GroupTruth) {
        let isFailing = group.name == OnCallRun.failingGroup
        for start in stride(from: OnCallRun.phases.late, to: OnCallRun.phases.over, by: 30) {
            let handover = (start / OnCallRun.turn).rounded(.down) * OnCallRun.turn
            if !isFailing, start + flushTime < handover + OnCallRun.turn,
                group.stayedFree(in: start...(start + flushTime))
            {
                let isReached = group.reached(
                    [Self.member(at: World.moment(start))], in: (handover - 1)...(start + flushTime))
                require(isReached, "the member on call was not notified", group.name, at: start)
            }
            for step in run.route.escalation {
                let span = start...(start + flushTime + step.after.inSeconds + slack)
                // Failures are counted for each member.
                guard step.condition != .failed || isFailing && span.upperBound < handover + OnCallRun.turn,
                    group.stayedFree(in: span)
                else { continue }
                require(
                    group.reached([step.receiver], in: span), "not escalated to \(step.receiver)", group.name,
                    at: start)
            }
        }
    }

    /// The beginning of an acknowledgement and the end of every mute are notified at once.
    private mutating func checkEvents(of silence: Silence, _ group: GroupTruth) {
        guard group.name != OnCallRun.failingGroup else { return }
        let (begin, end) = (silence.span.lowerBound, silence.span.upperBound)
        for alert in group.timelines {
            if group.states(of: alert, in: (begin - flushTime)...(begin - 0.001)) == [.free],
                group.states(of: alert, in: begin...(begin + slack)) == [.held]
            {
                let isSent = group.reached(OnCallRun.members, in: (begin - 1)...(begin + slack))
                require(isSent, "an acknowledgement was not announced", group.name, at: begin)
            }
            if !group.states(of: alert, in: (end - flushTime)...end).contains(.over),
                group.covers(silence, alert, at: end),
                group.states(of: alert, in: end...(end + slack)) == [.free]
            {
                let isSent = group.reached(OnCallRun.members, in: (end - 1)...(end + slack))
                require(isSent, "the end of a mute was not notified", group.name, at: end)
            }
        }
    }

    /// A silence that ends itself does so when its alerts are over, and not before.
    private mutating func checkEnd(of silence: Silence, _ group: GroupTruth) {
        let isAcknowledgement = silence.acknowledgesUpTo != nil
        guard isAcknowledgement || silence.annotations[SilenceAnnotation.untilResolved] != nil else { return }
        func fires(in span: ClosedRange<Double>) -> Bool {
            group.moments(in: span).contains { at in
                group.timelines.contains { group.covers(silence, $0, at: at) }
            }
        }
        let (period, end) = (
            isAcknowledgement ? 0.0 : 120, min(silence.span.upperBound, OnCallRun.phases.end)
        )
        if hasEndedItself(silence) {
            let quiet = (end - period + 0.1)...max(end - period + 0.1, end - slack)
            require(!fires(in: quiet), "a silence ended itself too early", group.name, at: end)
        }
        // An acknowledgement waits for the senders. A cluster does so for every silence, anew after a crash,
        // and waits for peers that it has lost.
        let waits: Double = run.world.isCluster ? 3 : isAcknowledgement ? 1 : 0
        let latest = end - period - slack - waits * Limits().senderGrace.inSeconds
        let hasLostPeer =
            run.world.isCluster && (!run.world.names.left.isEmpty || run.world.plan.cluster.strangers > 0)
        guard !hasLostPeer, silence.span.lowerBound < latest, fires(in: silence.span.lowerBound...latest),
            !isNearCrash(latest...end)
        else { return }
        require(fires(in: latest...end), "a silence did not end itself", group.name, at: end)
    }
}
