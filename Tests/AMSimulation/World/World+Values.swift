internal import AMCore
internal import AMText

/// Checks that notifications have recent annotations. Senders write the time of each post, in seconds of the
/// run, into the description of their alerts. That number is called the value.
extension World {
    /// The time within which a new description reaches every node, in seconds.
    /// Source: docs/guides/clustering.md, "Where to send alerts".
    private static let propagationDelay = 7.0
    /// Posts within this time may arrive in any order, in seconds.
    private static let transit = 0.1

    /// An alert as a sender posts it now.
    func bodyWithValue(_ labels: LabelSet, sender: Int) -> AlertBody {
        AlertBody(
            labels: labels,
            annotations: [
                "description": "\(labels["instance"] ?? "") has used more than its share since \(second)",
                "summary": "A host uses more than its share, which slows down the other hosts in its rack.",
            ],
            generatorURL: "http://prometheus-\(sender).example.org/graph?g0.expr=share_used+%3E+1&g0.tab=1")
    }

    /// Checks that each firing alert has the newest description that any node got, whichever node notifies.
    mutating func checkValues(_ notification: Notification, from machine: Int) {
        guard isCluster, plan.cluster.sharesAlerts else { return }
        let flushedAt = second - (now(machine).wall - notification.flushedAt).inSeconds
        let known = flushedAt - Self.propagationDelay
        guard let newest = valuesPosted.last(where: { $0 < known }) else { return }
        // Skip the check soon after a pause. A paused node handles its queued updates only when it resumes,
        // so an old description may then look like the newest one.
        guard clusterNodes.allSatisfy({ machines[$0].lastPause.upperBound < newest - 2 * workload.resend })
        else { return }
        // Nodes order the updates of an alert by a `HybridStamp`: a wall time, and a counter that breaks
        // ties. If a clock was ahead, the wall time of new stamps stays at that future value until real time
        // catches up. The counters alone cannot show which of two concurrent updates is newer, so allow older
        // values.
        let hasStampsAhead = checkers.furthestWrongTime > Self.moment(newest)
        let oldest = newest - (hasStampsAhead ? Self.propagationDelay : Self.transit)
        for alert in notification.alerts where !alert.isResolved {
            let word = alert.annotations["description"]?.split(separator: " ").last
            guard let value = word.flatMap({ Double($0) }), value < oldest else { continue }
            checkers.fault(
                "sent with the description of \(value), not of \(newest), by \(machine): \(alert.labels)")
        }
    }
}
