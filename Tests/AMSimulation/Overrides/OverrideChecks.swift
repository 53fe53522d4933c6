internal import AMCore
internal import AMText

/// Compares what the receivers of `OverridesFeature` got with who really had the shifts. All times are in
/// seconds.
struct OverrideChecks {
    /// The time in which a change reaches all nodes that run.
    static let lag = 2.0
    /// The maximum response time of a receiver.
    private static let responseTime = 0.1

    private(set) var faults: [String] = []
    private let plan: OverridePlan
    private let truth: ShiftTruth
    private let raceWindow: Double

    init(_ plan: OverridePlan, _ truth: ShiftTruth, raceWindow: Double) {
        (self.plan, self.truth, self.raceWindow) = (plan, truth, raceWindow)
    }

    /// Checks that a node computes the expected shifts, including past ones, whatever it has missed.
    mutating func check(_ schedules: [Schedule], of machine: Int) {
        for schedule in schedules {
            let wrong = stride(from: 0.5, to: TroublePlan.phases.end, by: 5).first {
                schedule.participant(at: World.moment($0)) != truth.participant(of: schedule.name, at: $0)
            }
            if let wrong {
                faults.append("node \(machine) has another shift of \(schedule.name) at \(wrong)")
            }
        }
    }

    mutating func check(_ alert: Workload.AlertTimeline, _ all: [ReceivedNotification]) {
        let (span, name) = (alert.firing[0], alert.labels["alertname"] ?? "")
        let messages = all.filter { $0.notification.groupLabels["alertname"] == name }
        // Check pages only until the first period in which timing is not guaranteed.
        let disruption = plan.troubles.disruptedTimes(of: [alert]).ranges.first {
            span.lowerBound < $0.upperBound
        }
        let end = min(span.upperBound, disruption?.lowerBound ?? .infinity)
        let pages = messages.filter {
            $0.second < disruption?.lowerBound ?? .infinity
                && $0.notification.alerts.contains(where: \.isFree)
        }
        var found = strayPages(pages) + missedEnds(messages)
        if let first = pages.first, first.second < end {
            found +=
                missedHandovers(pages, in: first.second...end) + wrongSteps(pages, in: first.second...end)
        }
        faults += found.map { "\($0): \(name)" }
    }

    /// Returns the delay that still counts as "at once". It allows for the last node's wait for the nodes
    /// ahead of it. After a restart, it also allows for the cluster to settle and for the senders to post
    /// again.
    private func slack(at second: Double) -> Double {
        let usual = Double(plan.troubles.cluster.nodes - 1) * plan.troubles.cluster.peerTimeout + Self.lag + 1
        let recovery =
            plan.troubles.cluster.nodes == 1
            ? 20 : 20 + 2 * TroublePlan.joining + plan.route.groupWait.inSeconds
        return isNearRestart((second - recovery)...(second + usual)) ? 2 * usual + recovery : usual
    }

    private func isNearRestart(_ span: ClosedRange<Double>) -> Bool {
        plan.troubles.restarts.contains { span.overlaps($0.span) }
    }

    /// Checks that only the participant on call is paged, and only once for each shift.
    private func strayPages(_ pages: [ReceivedNotification]) -> [String] {
        pages.indices.compactMap { i in
            let (sent, at) = (pages[i].notification, pages[i].second)
            // Add a microsecond, so that rounding cannot put a flush at the exact time of a handover into the
            // previous shift.
            let flushedAt = (sent.flushedAt - World.start).inSeconds + 1e-6
            let receivers = [OverridePlan.onCall, OverridePlan.backup]
            let hasShift = receivers.contains {
                truth.participants(of: $0, in: (flushedAt - Self.lag)...flushedAt).contains(sent.receiver)
            }
            guard hasShift || sent.receiver == OverridePlan.everyone else {
                return "\(sent.receiver) was paged without a shift at \(at)"
            }
            guard let before = pages[..<i].last(where: { $0.notification.receiver == sent.receiver }),
                at - before.second > raceWindow || before.machine == pages[i].machine,
                !plan.troubles.wasInterrupted(before, pages[i])
            else { return nil }
            let since = (before.second - raceWindow)...at
            let hasNewShift = receivers.contains {
                truth.participants(of: $0, in: since).dropFirst().contains(sent.receiver)
            }
            return hasNewShift ? nil : "\(sent.receiver) was paged twice at \(at)"
        }
    }

    /// Checks that whoever takes over at the start or the end of an override is paged at once.
    private func missedHandovers(_ pages: [ReceivedNotification], in firing: ClosedRange<Double>) -> [String]
    {
        let backupIsDue = firing.lowerBound + plan.route.escalation[0].after.inSeconds + 1
        return truth.edges.flatMap { edge in
            [(OverridePlan.onCall, firing.lowerBound), (OverridePlan.backup, backupIsDue)].compactMap {
                receiver, from -> String? in
                let span = (edge - 1e-3)...(edge + slack(at: edge))
                let participants = truth.participants(of: receiver, in: span)
                guard from < edge, span.upperBound < firing.upperBound, participants.count == 2,
                    participants[1] == truth.participant(of: receiver, at: edge + 1e-6),
                    // Skip a backup who is also on call, because a person in both schedules is paged only
                    // once.
                    receiver == OverridePlan.onCall
                        || !truth.participants(of: OverridePlan.onCall, in: span).contains(participants[1])
                else { return nil }
                // Also accept a page that this person got for the other schedule just before the handover. If
                // it was still in flight, it counts for both schedules.
                let isPaged = pages.contains {
                    (edge - Self.responseTime...span.upperBound).contains($0.second)
                        && $0.notification.receiver == participants[1]
                }
                return isPaged ? nil : "\(participants[1]) was not paged at the handover of \(edge)"
            }
        }
    }

    /// Checks that the last escalation step is sent on time, whatever handovers happen. There is one
    /// exception: if an override has already put the backup on call, the last step is sent at the time of the
    /// first step.
    private func wrongSteps(_ pages: [ReceivedNotification], in firing: ClosedRange<Double>) -> [String] {
        let delays = plan.route.escalation.map(\.after.inSeconds)
        // The escalation timer starts with the attempt, a moment before its message arrives.
        let earliest =
            firing.lowerBound
            - (isNearRestart((firing.lowerBound - 60)...firing.lowerBound) ? 60 : raceWindow)
        let dueTimes = (stride(from: earliest, to: firing.lowerBound, by: 0.1) + [firing.lowerBound]).map {
            since in
            let span = since...(since + delays[0])
            return since
                + delays[truth.wasBackupOnCall(in: span) && !ShiftTruth().wasBackupOnCall(in: span) ? 0 : 1]
        }
        guard let soonest = dueTimes.min(), let due = dueTimes.max() else { return [] }
        let sentAt = pages.first { $0.notification.receiver == OverridePlan.everyone }?.second
        if let sentAt, sentAt < soonest { return ["the last step came too early at \(sentAt)"] }
        let latest = due + slack(at: due)
        return latest < min(sentAt ?? .infinity, firing.upperBound)
            ? ["the last step had not come at \(latest)"] : []
    }

    /// Checks that everyone who was paged gets the resolution. This is not required if the log entry may be
    /// lost, or for `OverridePlan.guest` once their override is past its retention.
    private func missedEnds(_ messages: [ReceivedNotification]) -> [String] {
        var seen = Set<String>()
        return messages.reversed().filter { last in
            seen.insert(last.notification.receiver).inserted
                && last.notification.alerts.contains(where: \.isFree)
                && !plan.troubles.mayForget(last, among: plan.timelines)
                && (last.notification.receiver != OverridePlan.guest || plan.troubles.backAfterDays == nil)
        }.map { "\($0.notification.receiver) never got the end after \($0.second)" }
    }
}
