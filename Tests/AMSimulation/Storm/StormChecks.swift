internal import AMCore
internal import AMText

/// Checks the guarantees of `pause`: nothing waits forever, nothing is sent twice, the chat bot's rate limit
/// is kept, and alerts escalate only if the bot fails.
struct StormChecks {
    private let run: StormFeature
    private let plan: TroublePlan
    /// The times at which the timing of notifications is not guaranteed.
    private let disruptedTimes: RangeSet<Double>
    private(set) var faults: [String] = []

    /// The time from the start of the storm to the first flush of the last node, in seconds.
    private static let firstFlush = 30.0 + 10 + 30
    /// How long a queue may stall when another node takes it over, in seconds.
    private static let takeover = 60.0

    init(_ run: StormFeature, _ site: Site) {
        (self.run, plan, disruptedTimes) = (run, site.plan, site.plan.disruptedTimes(of: run.timelines))
        checkPace(site.world)
        let received = Dictionary(grouping: run.own(site.world.notifications)) {
            $0.notification.groupLabels["service"]
        }
        for timeline in run.timelines {
            let all = received[timeline.labels["service"]] ?? []
            checkMessages(all.filter { $0.notification.receiver != StormFeature.fallback }, about: timeline)
            checkEscalation(all.first { $0.notification.receiver == StormFeature.fallback }, about: timeline)
        }
    }

    private mutating func checkPace(_ world: World) {
        // Allow a block during a partition, because the nodes on each side then apply the rate limit
        // separately.
        for second in world.chatBot?.blocks ?? [] where !plan.stateLossTimes.contains(second) {
            faults.append("the robot was blocked at \(second)")
        }
        for machine in world.clusterNodes {
            let starts = run.own(world.attempts).filter {
                $0.machine == machine && $0.notification.receiver != StormFeature.fallback
            }
            // Allow 0.1 s, because each attempt first waits for a disk write. Also skip pairs around a
            // restart, because a new process may not know of its predecessor's last attempt.
            let early = zip(starts, starts.dropFirst()).first { first, second in
                second.second - first.second < StormFeature.pause - 0.1 && !plan.wasInFlight(first)
                    && !disruptedTimes.contains(second.second) && !isForgottenFailure(first, before: second)
            }
            if let early { faults.append("the pause was not kept by \(machine) at \(early.1.second)") }
        }
    }

    /// Whether an attempt failed and its node restarted before the next one. A new process reads the time of
    /// the last message from the log, which has only successful deliveries.
    private func isForgottenFailure(_ attempt: ReceivedNotification, before next: ReceivedNotification)
        -> Bool
    {
        run.outages.contains { $0.hits(attempt.notification, at: attempt.second) }
            && plan.restarts.contains {
                $0.machine == attempt.machine && attempt.second < $0.span.lowerBound
                    && $0.span.lowerBound < next.second
            }
    }

    private mutating func checkMessages(_ all: [ReceivedNotification], about alert: Workload.AlertTimeline) {
        let ends = all.filter { $0.notification.alerts.allSatisfy(\.isResolved) }
        let starts = all.filter { !$0.notification.alerts.allSatisfy(\.isResolved) }
        // Skip this alert if a partition or a loss of state falls between the storm and its last message. The
        // bot may then be blocked, and the log may lack what was sent.
        let last = ends.last?.second ?? plan.end
        guard
            !plan.stateLossTimes.touches(
                from: StormFeature.phases.storm, to: max(last, all.last?.second ?? 0))
        else { return }
        for same in [starts, ends]
        where same.count(where: { !plan.wasInFlight($0) && $0.second < TroublePlan.phases.end }) > 1 {
            if same.count == 2, plan.mayCross(same[0], same[1], dueSince: StormFeature.phases.storm) {
                continue
            }
            faults.append("notified twice at \(same.map(\.second)): \(alert.labels)")
        }
        let hadTime =
            !disruptedTimes.touches(from: StormFeature.phases.over, to: plan.end)
        // If the firing notification was never delivered, only the nodes that attempted it know that a
        // resolved notification is due. So require one only if those nodes cannot have lost their state.
        let knowsMissed = disruptedTimes.isEmpty && !plan.troubles.contains(where: \.isEmpty)
        if ends.isEmpty, hadTime,
            knowsMissed || starts.contains(where: { !plan.mayForget($0, among: [alert]) })
        {
            faults.append("the end was never notified: \(alert.labels)")
        }
        guard alert.holds(at: StormFeature.phases.over),
            !disruptedTimes.touches(from: 0, to: StormFeature.phases.over)
        else { return }
        guard let first = starts.first else { return faults.append("never notified: \(alert.labels)") }
        // After an outage, allow one more `group_interval`, because a rejected group waits for its next
        // flush. Its notification then shares the queue with the resolved notifications of short alerts.
        let interval = run.settings.route.groupInterval.inSeconds
        let begin =
            !run.outages.isEmpty
            ? StormFeature.phases.chatBotIsBack + interval : StormFeature.phases.storm + Self.firstFlush
        if first.second > begin + Double(StormFeature.groups) * StormFeature.pause + Self.takeover
            * Double(max(1, plan.restarts.count))
        {
            faults.append("waited too long, until \(first.second): \(alert.labels)")
        }
    }

    private mutating func checkEscalation(_ step: ReceivedNotification?, about alert: Workload.AlertTimeline)
    {
        guard !run.outages.isEmpty else {
            if let step, !disruptedTimes.touches(from: 0, to: step.second) {
                faults.append("escalated without a failure at \(step.second): \(alert.labels)")
            }
            return
        }
        // A rejection at first counts as the failure of that one message. The other queued messages count as
        // failed only when the bot has accepted nothing for `rejectionTimeout`.
        let patience =
            run.outages[0].kind == .refuses ? Limits().rejectionTimeout : Limits().responseTimeout
        let due =
            StormFeature.phases.storm + Self.firstFlush + patience.inSeconds + StormFeature.fallbackAfter
        // Skip the check after a restart, because the node that takes over starts the step's timer only when
        // an attempt of its own has failed.
        guard !disruptedTimes.touches(from: 0, to: due),
            !plan.restarts.contains(where: { $0.span.lowerBound < due })
        else { return }
        if alert.holds(at: due), step?.second ?? .infinity > due {
            faults.append("not escalated by \(due): \(alert.labels)")
        }
    }
}
