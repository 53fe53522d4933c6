internal import AMCore
internal import AMText

/// Computes from the sent beats when each heartbeat was missing, and compares that with what the nodes listed
/// and what the receiver got. A *gap* here is a period in which a heartbeat is missing, from its deadline to
/// the next beat. All times are in seconds of the run.
struct HeartbeatChecks {
    /// The alerts that fired on a node.
    struct Sighting {
        var second: Double
        var machine: Int
        var firing: [Fingerprint]
    }

    /// The alert of a heartbeat in a notification.
    private struct Message {
        var received: ReceivedNotification
        var alert: NotifiedAlert

        var second: Double { received.second }
        var start: Double { (alert.startsAt - World.start).inSeconds }
    }

    /// The times at which each heartbeat's beats reached a node, in ascending order.
    var beats: [String: [Double]] = [:]
    var sightings: [Sighting] = []
    /// When the first node of AMServer started.
    var awaitedSince = 0.0
    private let plan: HeartbeatPlan
    /// The times that are not checked, because a node may have missed beats, as in a partition. Each period
    /// is extended by the longest heartbeat timeout and by the time that the nodes need to recover.
    private let uncheckedTimes: RangeSet<Double>

    /// The tolerance for deadlines. It is needed because the engine ignores a beat that comes within a second
    /// of the previous one.
    private static let precision = 1.1
    /// The time in which a beat reaches all nodes.
    private static let gossip = 5.0
    /// The time that a node needs after a restart or a pause to get the notification log, which holds the
    /// beats, from its peers.
    private static let settling = 20.0
    /// The time after a restart or a pause in which a node waits for beats, and raises no alert.
    private static let resendWindow = Limits().resendWindow.inSeconds

    init(_ plan: HeartbeatPlan) {
        self.plan = plan
        let timeout = plan.heartbeats.map(\.timeout.inSeconds).max() ?? 0
        let lossy = plan.troubles.troubles.filter { $0.kind == .partition || $0.backupAt != nil }
        let spans = lossy.map(\.span) + [plan.troubles.unknown].filter { !$0.isEmpty }
        uncheckedTimes = RangeSet(
            spans.map { $0.lowerBound..<$0.upperBound + timeout + TroublePlan.recovery }
                + [TroublePlan.phases.end..<Double.infinity])
    }

    /// Lines for the trace.
    var truth: [String] {
        plan.heartbeats.map { "\($0.name) is missing in \(gaps(of: $0))" }
    }

    func faults(_ notifications: [ReceivedNotification]) -> [String] {
        plan.heartbeats.flatMap { heartbeat in
            let fingerprint = Fingerprint(of: heartbeat.alertLabels)
            let messages: [Message] = notifications.flatMap { received in
                received.notification.alerts.filter { $0.fingerprint == fingerprint }.map {
                    Message(received: received, alert: $0)
                }
            }
            let gaps = gaps(of: heartbeat)
            let faults = [
                incorrectMessages(messages, gaps), late(messages, gaps), wronglyListed(fingerprint, gaps),
            ]
            return faults.flatMap { $0.prefix(2) }.map { "\($0): \(heartbeat.name)" }
        }
    }

    /// The times in which a heartbeat is missing.
    private func gaps(of heartbeat: Heartbeat) -> [Range<Double>] {
        let times = [awaitedSince] + beats[heartbeat.name, default: []] + [.infinity]
        return zip(times, times.dropFirst()).compactMap { last, next in
            let deadline = last + heartbeat.timeout.inSeconds
            return deadline - Self.precision < next ? min(deadline, next)..<next : nil
        }
    }

    /// Checks that each message is correct, and that a firing alert starts at the deadline, whichever node
    /// sends it.
    private func incorrectMessages(_ messages: [Message], _ gaps: [Range<Double>]) -> [String] {
        messages.indices.compactMap { i -> String? in
            let (second, alert, start) = (messages[i].second, messages[i].alert, messages[i].start)
            guard !uncheckedTimes.contains(second) else { return nil }
            if alert.isResolved {
                let isMissing = gaps.contains {
                    $0.lowerBound + Self.gossip < second && second < $0.upperBound
                }
                let isOwed = isOverdueResolution(messages[i], after: messages[..<i], gaps)
                return isMissing && !isOwed ? "resolved while it is missing at \(second)" : nil
            }
            guard let gap = gap(reportedBy: messages[i], after: messages[..<i], gaps) else {
                return "raised falsely at \(second)"
            }
            return abs(start - gap.lowerBound) > Self.precision && !uncheckedTimes.contains(gap.lowerBound)
                ? "starts at \(start) at \(second)" : nil
        }
    }

    /// Whether this is an overdue resolved notification from a server that ran alone: a beat had resolved the
    /// alert, the server failed before the next flush, and it notifies as soon as it is back.
    private func isOverdueResolution(
        _ end: Message, after earlier: ArraySlice<Message>, _ gaps: [Range<Double>]
    )
        -> Bool
    {
        guard let open = earlier.last, !open.alert.isResolved,
            let beat = gap(reportedBy: open, after: earlier.dropLast(), gaps)?.upperBound,
            abs((end.alert.endsAt - World.start).inSeconds - beat) <= Self.precision
        else { return false }
        return plan.troubles.troubles.contains {
            $0.kind != .brokenDisk && (plan.troubles.ours.count == 1 || $0.kind == .stop)
                && (0...HeartbeatPlan.groupInterval + Self.precision).contains($0.span.lowerBound - beat)
                && (0...HeartbeatPlan.groupInterval).contains(end.second - $0.span.upperBound)
        }
    }

    /// Returns the gap that a firing notification reports, or nil if there is none.
    ///
    /// As in Alertmanager, a first page is decided when its flush begins. It is still sent if a beat arrives
    /// while the node waits for the nodes ahead of it.
    private func gap(reportedBy page: Message, after earlier: ArraySlice<Message>, _ gaps: [Range<Double>])
        -> Range<Double>?
    {
        if let gap = gap(around: page.second, gaps) { return gap }
        let (decided, troubles) = (page.received.flushSecond, plan.troubles)
        guard let gap = gap(around: decided, gaps), page.second < troubles.deadline(decided) else {
            return nil
        }
        let isHandled = earlier.contains {
            abs($0.start - gap.lowerBound) <= Self.precision && $0.second < page.second - troubles.race
                && !troubles.wasInFlight($0.received)
        }
        return isHandled ? nil : gap
    }

    private func gap(around second: Double, _ gaps: [Range<Double>]) -> Range<Double>? {
        gaps.first { $0.lowerBound - Self.precision <= second && second < $0.upperBound + Self.gossip }
    }

    /// Checks that the receiver is notified in time of the start and the end of each gap.
    private func late(_ messages: [Message], _ gaps: [Range<Double>]) -> [String] {
        func isOpen(at second: Double) -> Bool {
            messages.last { $0.second <= second }?.alert.isResolved == false
        }
        var faults: [String] = []
        for (i, gap) in gaps.enumerated() {
            let raisedBy = dueTime(of: gap.lowerBound)
            if !uncheckedTimes.touches(from: gap.lowerBound, to: raisedBy),
                raisedBy < min(gap.upperBound, TroublePlan.phases.end), !isOpen(at: raisedBy)
            {
                faults.append("not raised by \(raisedBy)")
            }
            let resolvedBy = dueTime(of: gap.upperBound)
            let next = gaps.dropFirst(i + 1).first?.lowerBound ?? .infinity
            if !uncheckedTimes.touches(from: gap.lowerBound, to: resolvedBy),
                resolvedBy < min(next - Self.precision, TroublePlan.phases.end), isOpen(at: resolvedBy)
            {
                faults.append("not resolved by \(resolvedBy)")
            }
        }
        return faults
    }

    /// Returns the time by which the start or end of a gap must be notified: after one flush, and after the
    /// last node has waited for the nodes ahead of it. A trouble in that time restarts the wait.
    private func dueTime(of change: Double) -> Double {
        let positionWait = Double(plan.troubles.cluster.nodes - 1) * plan.troubles.cluster.peerTimeout
        let wait = HeartbeatPlan.groupInterval + 2 * positionWait + Self.gossip
        var begin = change
        for failure in plan.troubles.troubles
        where failure.kind != .brokenDisk && failure.span.lowerBound < begin + wait {
            begin = max(begin, failure.span.upperBound + Self.resendWindow)
        }
        return begin + wait
    }

    /// Each node lists the alert while the heartbeat is missing, and at no other time.
    private func wronglyListed(_ fingerprint: Fingerprint, _ gaps: [Range<Double>]) -> [String] {
        sightings.compactMap { sighting -> String? in
            let (second, machine) = (sighting.second, sighting.machine)
            guard !uncheckedTimes.contains(second) else { return nil }
            let backAt = plan.troubles.troubles.last {
                $0.machine == machine && $0.kind != .brokenDisk && $0.span.lowerBound <= second
            }?.span.upperBound
            let age = second - (backAt ?? 0)
            if sighting.firing.contains(fingerprint) {
                let isFalse = age > Self.settling && gap(around: second, gaps) == nil
                return isFalse ? "listed falsely at \(second) by \(machine)" : nil
            }
            let isDue =
                age > Self.resendWindow + 1
                && gaps.contains { $0.contains(second) && $0.contains(second - 1) }
            return isDue ? "not listed at \(second) by \(machine)" : nil
        }
    }
}
