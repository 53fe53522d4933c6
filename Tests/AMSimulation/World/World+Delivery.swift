internal import AMCore
internal import AMText

/// Deliveries and the receivers.
extension World {
    /// A node sends a notification. Checks it, and decides what becomes of it.
    mutating func deliver(_ original: Notification, _ process: ProcessID) {
        guard let settings = machines[process.machine].node?.value.settings,
            let dispatchAt = machines[process.machine].node?.value.options.dispatchAt,
            let view = machines[process.machine].node?.value.view()
        else { return }
        if let outcome = original.outcome(ifTooLateAt: now(process.machine).steady) {
            return after(0, .outcome(process, outcome, of: original))
        }
        let notification = withBug(original, view)
        digest.add(UInt64(time) ^ notification.id.number)
        digest.add(notification)
        checkers.check(notification, from: process.machine, at: second, silences: silences(view), view)
        checkers.check(notification, at: second, pausesIn: settings)
        checkers.checkRetry(notification, from: process, at: second, hasPeers: isCluster)
        let now = now(process.machine)
        if now.steady < dispatchAt { checkers.fault("notified before the start delay was over at \(second)") }
        if let cluster = view.cluster, !cluster.isReady {
            checkers.fault("notified before the cluster settled at \(second) by \(process.machine)")
        }
        checkers.check(
            notification, from: process.machine, at: second, rules: settings.inhibitRules, view)
        if isStrict, !checkers.isOnCallRun {
            checkPosition(notification, process.machine)
            checkValues(notification, from: process.machine)
        }
        travel(notification, process, now)
    }

    private mutating func travel(_ notification: Notification, _ process: ProcessID, _ now: Now) {
        let latency = 0.001 + randomSource.fraction() * (haveFaultsEnded ? 0.2 : faultPlan.slowestResponse)
        if keepsNotifications {
            attempts.append(
                ReceivedNotification(second: second, machine: process.machine, notification: notification))
        }
        if let outage = outages.first(where: { $0.hits(notification, at: second) }) {
            let delay = outage.kind == .hangs ? outage.span.upperBound - second : latency
            return fail(notification, process, delay, retry: outage.kind != .refuses)
        }
        let arrival = second
        if chatBot?.refuses(notification.receiver, at: arrival) == true {
            let result = DeliveryOutcome.Result.failed(text: "too fast", retry: true, reason: .rateLimited)
            let outcome = DeliveryOutcome(id: notification.id, result: result, seconds: latency)
            return after(latency, .outcome(process, outcome, of: notification))
        }
        let draw = haveFaultsEnded ? 1 : randomSource.fraction()
        var limit = faultPlan.serverErrors
        if draw < limit {
            return fail(notification, process, latency, retry: true)
        }
        limit += faultPlan.rejections
        if draw < limit { return fail(notification, process, latency, retry: false) }
        limit += faultPlan.hangs
        if draw < limit { return }
        limit += faultPlan.lostResponses
        // A response after the deadline counts as lost.
        let isInTime = now.steady + GoDuration(nanoseconds: Int64(latency * 1e9)) < notification.deadline
        let getsResponse = draw >= limit && isInTime
        let isFirst = notification.id.number == 1
        let isLost =
            injectedBug == .losesNotifications || injectedBug == .losesFirstNotification && isFirst
            || injectedBug == .losesEnds && notification.alerts.allSatisfy(\.isResolved)
        if !isLost { after(latency / 2, .accepted(process, notification, getsResponse: getsResponse)) }
        if injectedBug == .doublesNotifications || injectedBug == .doublesFirstNotification && isFirst {
            after(latency * 0.7, .accepted(process, notification, getsResponse: getsResponse))
        }
        if !getsResponse { return fail(notification, process, latency, retry: true) }
        let outcome = DeliveryOutcome(id: notification.id, result: .delivered(keep: nil), seconds: latency)
        after(latency, .outcome(process, outcome, of: notification))
    }

    /// A node learns the outcome of a notification.
    mutating func ended(_ notification: Notification, _ outcome: DeliveryOutcome, _ process: ProcessID) {
        turn(process.machine, [.delivered(outcome)])
        guard case .delivered = outcome.result, !isStrict else { return }
        checkers.logged(
            notification, by: process.machine, at: second,
            outlastedFlush: isFlushOver(of: notification, on: process.machine))
    }

    /// Whether an attempt has outlasted the deadline of its flush, as only a `minAttemptTime` lets it. That time
    /// and the flush's timeout both count from the end of the node's wait for its position.
    private func isFlushOver(of notification: Notification, on machine: Int) -> Bool {
        let extraTime = notification.integration.minAttemptTime.inSeconds - flushTimeout
        return extraTime > 0 && (notification.deadline - now(machine).steady).inSeconds < extraTime
    }

    private mutating func fail(
        _ notification: Notification, _ process: ProcessID, _ latency: Double, retry: Bool
    ) {
        let result = DeliveryOutcome.Result.failed(
            text: "unexpected status code \(retry ? 500 : 400)", retry: retry,
            reason: retry ? .serverError : .clientError)
        let outcome = DeliveryOutcome(id: notification.id, result: result, seconds: latency)
        after(latency, .outcome(process, outcome, of: notification))
    }

    mutating func accept(_ notification: Notification, _ process: ProcessID, getsResponse: Bool) {
        digest.add(UInt64(time) &* 31 ^ notification.id.number)
        let isCancelled = cancelled[process]?.contains(notification.id) ?? false
        let description = "\(notification.receiver) \(notification.groupKey)"
        trace(
            "\(description): accepted \(notification.id.number) of \(process), answered \(getsResponse), cancelled \(isCancelled)"
        )
        if keepsNotifications {
            notifications.append(
                ReceivedNotification(
                    second: second, machine: process.machine, notification: notification,
                    hasResponse: getsResponse && !isCancelled, process: process))
        }
        if isStrict, !checkers.isOnCallRun { checkTruth(notification, from: process.machine) }
        // Count the response as lost in two more cases. First, the node is paused: it cannot inform its
        // peers, and may abandon the attempt. Second, a reload has moved alerts to other groups: the attempt
        // is then cancelled, but `cancelled` shows that only after the next disk write.
        let machine = machines[process.machine]
        let isMoved = workload.moves && notification.generation != machine.node?.value.generation
        let isResponseReceived = getsResponse && !isCancelled && machine.standstill == nil && !isMoved
        checkers.accepted(
            notification, from: process, at: second, getsResponse: isResponseReceived,
            crossingWindow: isStrict ? (isCluster ? raceWindow : 0) : nil)
    }

    /// Checks that a node has waited one peer timeout for each node ahead of it before it notifies.
    private mutating func checkPosition(_ notification: Notification, _ machine: Int) {
        // A queue starts a flush for a notification that has waited before it was queued.
        guard notification.integration.pause == .zero else { return }
        let waited = (now(machine).wall - notification.flushedAt).inSeconds
        // Use the node's lowest position since the flush, because nodes that rejoined meanwhile were not
        // ahead of it when its wait began.
        let positions = machines[machine].positions
        let first = positions.lastIndex { $0.second <= second - waited } ?? 0
        guard let position = positions[first...].map(\.position).min() else { return }
        if waited < Double(position) * plan.cluster.peerTimeout {
            checkers.fault(
                "notified too early at \(second) by \(machine) of position \(position): \(waited)")
        }
    }

    /// The time that another node needs to learn of a notification, in seconds. The nodes' timers differ, so
    /// a node may flush within this time and send the same notification.
    var raceWindow: Double { 0.5 + 4 * plan.cluster.gossipInterval }

    /// Whether this node may have missed posts because it gets alerts only through its one peer. That is the
    /// case if the peer was recently paused or down for so long that the alerts timed out.
    private func missedPostsThroughPeer(by machine: Int) -> Bool {
        guard plan.cluster.senderRoute == .gapped, clusterNodes.count == 2, workload.senders == 1,
            machine == 0
        else { return false }
        return [machines[1].lastPause, machines[1].lastDowntime].contains { gap in
            min(second, gap.upperBound) - gap.lowerBound >= 3 * workload.resend
                && second < gap.upperBound + maxFlushDuration
        }
    }

    /// Checks that no notification reports a firing alert as resolved, or a long resolved one as firing.
    private mutating func checkTruth(_ notification: Notification, from machine: Int) {
        guard isCluster else { return }
        let window = maxFlushDuration + 3 * workload.resend
        for alert in notification.alerts {
            for timeline in workload.timelines where Fingerprint(of: timeline.labels) == alert.fingerprint {
                let fires = timeline.firing.contains {
                    $0.lowerBound < second - window && second < $0.upperBound
                }
                // If later posts are lost, the last one keeps an alert firing for this long.
                let earliest = second - window - 4 * workload.resend
                let couldFire = timeline.firing.contains {
                    $0.lowerBound <= second && earliest < $0.upperBound
                }
                if alert.isResolved, fires, !missedPostsThroughPeer(by: machine) {
                    checkers.fault("sent as resolved while it fires at \(second): \(alert.labels)")
                } else if !alert.isResolved, !couldFire {
                    checkers.fault("sent as firing long after its end at \(second): \(alert.labels)")
                }
            }
        }
    }

    /// The longest time from the timer of a flush to its last attempt, in seconds.
    var maxFlushDuration: Double {
        flushTimeout + Double(clusterNodes.count - 1) * plan.cluster.peerTimeout
    }

    /// The time that a flush has for its attempts, in seconds.
    private var flushTimeout: Double { max(workload.settings[0].route.groupInterval.inSeconds, 10) }

    func silences(_ view: AlertmanagerView) -> [Silence] {
        var all: [Silence] = []
        view.silences.forEach { _, silence in
            if let silence { all.append(silence) }
        }
        return all
    }

    func silence(_ id: String, on machine: Int) -> Silence? {
        guard let view = machines[machine].node?.value.view() else { return nil }
        return silences(view).first { $0.id == id }
    }
}
