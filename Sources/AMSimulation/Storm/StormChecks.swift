internal import AMCore
internal import AMText

/// The promises of `pause`: nothing waits for ever, nothing is sent twice, the pace is kept, and only a robot
/// that is dead causes escalations.
struct StormChecks {
    private let run: StormRun
    private(set) var faults: [String] = []

    /// Unit for these: seconds. From the storm's begin to the first flush of the last member.
    private static let firstFlush = 30.0 + 10 + 30
    /// How long a line may stand still when another node takes it over.
    private static let takeover = 60.0

    init(_ run: StormRun) {
        self.run = run
        checkPace()
        let received = Dictionary(grouping: run.world.notifications) {
            $0.notification.groupLabels["service"]
        }
        for timeline in run.world.workload.timelines {
            let all = received[timeline.labels["service"]] ?? []
            checkMessages(all.filter { $0.notification.receiver != "fallback" }, about: timeline)
            checkEscalation(all.first { $0.notification.receiver == "fallback" }, about: timeline)
        }
    }

    private mutating func checkPace() {
        for second in run.world.robot?.blocks ?? [] { faults.append("the robot was blocked at \(second)") }
        for machine in run.world.clusterNodes {
            let starts = run.world.attempts.filter {
                $0.machine == machine && $0.notification.receiver != "fallback"
            }.map(\.second)
            // A start waits for the disk, and a process does not know the last one of its predecessor.
            let early = zip(starts, starts.dropFirst()).first {
                $1 - $0 < StormRun.pause - 0.1 && !wasInterrupted($0)
            }
            if let early { faults.append("the pause was not kept by \(machine) at \(early.1)") }
        }
    }

    /// Whether a node may have stopped between an attempt at this time and its record.
    private func wasInterrupted(_ second: Double) -> Bool {
        [.death, .crash].contains(run.incident)
            && (run.incidentAt - 1...run.incidentAt + 0.2).contains(second)
    }

    private mutating func checkMessages(_ all: [ReceivedNotification], about alert: Workload.AlertTimeline) {
        let ends = all.filter { $0.notification.alerts.allSatisfy(\.isResolved) }
        let starts = all.filter { !$0.notification.alerts.allSatisfy(\.isResolved) }
        for same in [starts, ends] where same.count(where: { !wasInterrupted($0.second) }) > 1 {
            faults.append("notified twice at \(same.map(\.second)): \(alert.labels)")
        }
        if ends.isEmpty { faults.append("the end was never notified: \(alert.labels)") }
        guard alert.holds(at: StormRun.phases.over) else { return }
        guard let first = starts.first else { return faults.append("never notified: \(alert.labels)") }
        // After a refusal a group waits for its next flush. Then places that have failed share the line with
        // the ends of short alerts.
        let interval = run.world.workload.settings[0].route.groupInterval.inSeconds
        let begin =
            run.hasOutage ? StormRun.phases.robotIsBack + interval : StormRun.phases.storm + Self.firstFlush
        if first.second > begin + Double(StormRun.groups) * StormRun.pause + Self.takeover {
            faults.append("waited too long, until \(first.second): \(alert.labels)")
        }
    }

    private mutating func checkEscalation(_ step: ReceivedNotification?, about alert: Workload.AlertTimeline)
    {
        guard run.hasOutage else {
            if let step { faults.append("escalated without a failure at \(step.second): \(alert.labels)") }
            return
        }
        let due = StormRun.phases.storm + Self.firstFlush + 20 + StormRun.fallbackAfter
        if alert.holds(at: due), step?.second ?? .infinity > due {
            faults.append("not escalated by \(due): \(alert.labels)")
        }
    }
}
