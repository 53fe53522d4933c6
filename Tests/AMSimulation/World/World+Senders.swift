package import AMCore
package import AMText

/// An alert in a POST request.
package struct Posted: Sendable {
    package var body: AlertBody
    package var startsAt: Timestamp
    /// Zero if the sender sets no end time.
    package var endsAt: Timestamp

    /// Creates an alert as its sender reports it. The times are in seconds of the run.
    package init(_ labels: LabelSet, from start: Double, until end: Double, generatorURL: String = "") {
        body = AlertBody(labels: labels, annotations: [:], generatorURL: generatorURL)
        startsAt = World.moment(start)
        endsAt = World.moment(end)
    }

    init(body: AlertBody, startsAt: Timestamp, endsAt: Timestamp) {
        self.body = body
        self.startsAt = startsAt
        self.endsAt = endsAt
    }
}

/// Senders post alerts like Prometheus: they repeat firing ones, and resolved ones for some time.
extension World {
    /// Converts seconds of the run to the correct time.
    package static func moment(_ second: Double) -> Timestamp {
        start + GoDuration(nanoseconds: Int64(second * 1e9))
    }

    mutating func post(_ sender: Int) {
        after(workload.resend, .post(sender: sender))
        if !isCluster, !haveFaultsEnded, randomSource.fraction() < faultPlan.lostPosts { return }
        var posted: [Posted] = []
        let timelines = (sender == 1 ? workload.secondTimelines : nil) ?? workload.timelines
        for (timeline, body) in zip(timelines, bodies) {
            let end: Double
            if timeline.holds(at: second) {
                end = second + 4 * workload.resend
            } else if let ended = timeline.ended(before: second), second - ended < Workload.resolvedRetention
            {
                end = ended
            } else {
                continue
            }
            let start = timeline.firing.last { $0.lowerBound <= second }?.lowerBound ?? second
            let body = workload.hasValues ? bodyWithValue(timeline.labels, sender: sender) : body
            posted.append(Posted(body: body, startsAt: Self.moment(start), endsAt: Self.moment(end)))
        }
        guard !posted.isEmpty else { return }
        let targets = targets(of: sender)
        if workload.hasValues, isStrict, !targets.isEmpty { valuesPosted.append(second) }
        for machine in targets {
            if isCluster {
                if !haveFaultsEnded, randomSource.fraction() < faultPlan.lostPosts { continue }
                after(0.001 + randomSource.fraction() * 0.03, .arrive(machine: machine, posted))
            } else {
                arrive(posted, machine)
            }
        }
    }

    private mutating func targets(of sender: Int) -> [Int] {
        switch plan.cluster.senderRoute {
        case .everyNode: Array(clusterNodes)
        case .anyNode:
            // A load balancer uses only nodes that run.
            clusterNodes.filter { machines[$0].node != nil }.randomElement(using: &randomSource).map { [$0] }
                ?? []
        case .gapped: clusterNodes.filter { sender > 0 || $0 > 0 || clusterNodes.count == 1 }
        }
    }

    mutating func arrive(_ posted: [Posted], _ machine: Int) {
        let wall = now(machine).wall
        var batch = AlertBatch()
        for one in posted {
            let begin = batch.bytes.count
            batch.bytes.append(contentsOf: one.body.bytes)
            var times = AlertTimes(startsAt: one.startsAt, endsAt: one.endsAt, updatedAt: wall)
            if one.endsAt.isZero {
                (times.endsAt, times.isTimeout) = (wall + workload.settings[0].resolveTimeout, true)
            }
            batch.alerts.append(
                PostedAlert(
                    fingerprint: one.body.fingerprint, times: times, bodyStart: begin,
                    bodyEnd: batch.bytes.count, detailsOffset: one.body.detailsOffset))
            if times.isResolved(at: wall) { batch.resolved += 1 } else { batch.firing += 1 }
        }
        ask(machine, .alerts(batch.alerts)) { .alerts(batch, $0) }
    }
}
