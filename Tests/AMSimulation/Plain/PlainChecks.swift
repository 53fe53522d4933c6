internal import AMCore
internal import AMText

/// Checks that a route without on-call settings sends no duplicates, always sends the newest descriptions,
/// and reports every resolution.
/// All times are in seconds of the run.
struct PlainChecks {
    /// The time within which a new description reaches every node.
    /// Source: docs/guides/clustering.md, "Where to send alerts".
    private static let propagationDelay = 7.0
    /// Posts within this time may arrive in any order.
    private static let transit = 0.1

    private(set) var faults: [String] = []
    private let plan: TroublePlan
    private let feature: PlainFeature
    /// What the first integration accepted, in order.
    private let messages: [ReceivedNotification]

    init(_ feature: PlainFeature, _ site: Site) {
        (self.feature, plan) = (feature, site.plan)
        messages = feature.own(site.world.notifications).filter { $0.notification.integration.index == 0 }
        var lastOfGroup: [String: ReceivedNotification] = [:]
        for message in messages {
            if let before = lastOfGroup[message.notification.groupKey] {
                checkOnce(before, message)
                // If this message was abandoned and arrived after its own retry, keep comparing with the
                // retry. Otherwise the abandoned message would allow yet another duplicate.
                if message.wasOvertaken(by: before) { continue }
            }
            lastOfGroup[message.notification.groupKey] = message
        }
        for timeline in feature.timelines {
            let truth = AlertTruth(timeline, second: timeline, in: site)
            checkEnd(truth)
            let values = site.senders.flatMap { $0.values[truth.fingerprint] ?? [] }
            checkValues(truth, values.sorted { $0.second < $1.second })
        }
    }

    /// Checks for a duplicate. A process exit excuses only the notifications that were in flight.
    private mutating func checkOnce(_ first: ReceivedNotification, _ second: ReceivedNotification) {
        func content(_ message: ReceivedNotification) -> [String] {
            message.notification.alerts.map { "\($0.fingerprint) \($0.isResolved) \($0.startsAt)" }
        }
        guard content(first) == content(second),
            second.second - first.second < feature.route.repeatInterval.inSeconds - 1,
            !plan.wasInterrupted(first, second),
            !plan.stateLossTimes.touches(from: first.second, to: second.second),
            first.machine == second.machine || second.second - first.second > plan.race
        else { return }
        faults.append(
            "notified twice: \(first.notification.groupKey) at \(first.second.shown) by node \(first.machine) "
                + "and at \(second.second.shown) by node \(second.machine)")
    }

    /// Checks that the resolution is sent. As in Alertmanager, this is not required for a muted alert.
    private mutating func checkEnd(_ truth: AlertTruth) {
        guard let last = messages.last(where: { truth.alert(in: $0) != nil }),
            truth.alert(in: last)?.isResolved == false, !plan.mayForget(last, among: feature.timelines)
        else { return }
        var due = plan.incident(of: last, among: [truth.timeline]).upperBound
        for outage in feature.outages where outage.index == 0 && outage.span.lowerBound < due {
            due = max(due, outage.span.upperBound + TroublePlan.recovery)
        }
        guard !truth.muted.touches(from: last.flushSecond, to: due),
            !isDroppedByAbsentNode(truth, after: last),
            !plan.wasClosedByPeer(last, about: truth.timeline, among: messages)
        else { return }
        faults.append("the end was never sent: \(truth.timeline.labels), last sent at \(last.second.shown)")
    }

    /// Whether the resolved notification may be missing for this reason: all nodes were down when the alert
    /// resolved, and the group's next message came from a node that never had the alert. That node cannot get
    /// the alert from its peers, because they do not share expired alerts. So it writes a log entry without
    /// the alert, and the cluster forgets it.
    private func isDroppedByAbsentNode(_ truth: AlertTruth, after last: ReceivedNotification) -> Bool {
        let next = messages.first {
            last.second < $0.second && $0.notification.groupKey == last.notification.groupKey
        }
        guard let next, let period = truth.period(at: last.second) else { return false }
        let lastRepeat = period.upperBound + Workload.resolvedRetention - Prometheus.resend
        let away = plan.troubles.filter {
            $0.endsProcess && $0.span.contains(period.upperBound) && $0.span.contains(lastRepeat)
        }
        return Set(away.map(\.machine)).count == plan.cluster.nodes
            && away.contains { $0.machine == next.machine && $0.span.contains(period.lowerBound) }
    }

    private mutating func checkValues(_ truth: AlertTruth, _ values: [(second: Double, text: String)]) {
        for message in messages {
            guard let alert = truth.alert(in: message), !alert.isResolved,
                let newest = values.last(where: { $0.second < message.flushSecond - Self.propagationDelay })?
                    .second,
                !truth.disruptedTimes.touches(from: newest, to: message.second),
                !plan.restarts.contains(where: {
                    $0.span.overlaps(newest - TroublePlan.joining..<message.second)
                })
            else { continue }
            let allowed = values.filter { (newest - Self.transit...message.second).contains($0.second) }
            guard !allowed.contains(where: { $0.text == alert.annotations["description"] }) else { continue }
            faults.append(
                "sent with an old description at \(message.second.shown) by node \(message.machine): "
                    + "\(alert.labels)")
        }
    }
}
