internal import AMCore
internal import AMText

/// Checks that all state is bounded: once the alerts are resolved and the retention has passed, the tables
/// are empty, even if some integrations still fail. All times are in seconds.
struct RetentionCheck {
    /// How long the check pauses all processes, which is far longer than any retention. Paused processes cost
    /// no CPU time to simulate.
    private static let pause = 40 * 86_400.0
    /// The time after the pause for the last flushes and a few rounds of garbage collection.
    private static let cleanupTime = 1_100.0

    private let site: Site

    init(_ site: Site) { self.site = site }

    func run() -> [String] {
        let known = site.world.checkers.faults.count
        site.newConfiguration(isReloaded: true)
        let lastEnd = site.world.workload.timelines.flatMap(\.edges).max() ?? 0
        let lastExpiry = site.second + TroublePlan.recovery + site.plan.cluster.resolveGrace.inSeconds
        site.run(until: max(lastExpiry, lastEnd + Workload.resolvedRetention + site.plan.lag + 1))
        for machine in site.world.clusterNodes { site.world.pause(machine) }
        site.run(until: site.second + Self.pause)
        for machine in site.world.clusterNodes { site.world.resume(machine) }
        site.run(until: site.second + Self.cleanupTime)
        return site.world.checkers.faults.dropFirst(known) + site.plan.ours.flatMap(leftovers)
    }

    /// The table sizes of a new engine. They are not zero, because it has maintenance timers and the labels
    /// of its matchers.
    private var blank: TableSizes {
        let (world, now) = (site.world, site.world.now(0))
        return Alertmanager(
            options: EngineOptions(dispatchAt: now.steady),
            settings: world.workload.settings[world.generation],
            randomSource: SeededRandom(seed: 1), now: now
        ).tableSizes
    }

    /// Whether a handover is so near that its notice or reminder may still be retried.
    private func isNearHandover(_ machine: Int) -> Bool {
        guard let engine = site.world.machines[machine].node?.value else { return false }
        let (now, limits) = (engine.timeInUse, engine.options.limits)
        // A notice that is no longer due stays until the next review.
        let since: Timestamp = now - limits.handoverNotice - limits.maxReviewInterval
        return engine.settings.schedules.contains {
            $0.lastHandover(after: since, until: now) != nil
                || $0.handover(after: now, until: now + ($0.remindBefore ?? .zero)) != nil
        }
    }

    private func leftovers(on machine: Int) -> [String] {
        guard let sizes = site.world.tableSizes(machine) else {
            return ["node \(machine) is down at the end"]
        }
        let disk = site.world.disk(machine)
        // Some entries remain on purpose: repeating silences, and two log entries per heartbeat (when the
        // wait for its first beat began, and its last beat), which are kept for a year.
        let silences = disk.silences.values.count { !$0.comment.contains(SilenceAnnotation.repetition) }
        let beats = 2 * site.world.workload.settings[0].heartbeats.count
        let counts: [(String, Int)] = [
            ("alerts", max(sizes.alerts, disk.alerts.count)),
            ("groups", max(sizes.groups, disk.groups.count)),
            ("flushes", sizes.flushes), ("deliveries", sizes.deliveries), ("silences", silences),
            ("log entries", max(sizes.logEntries, disk.logEntries.count) - beats),
            ("timers", disk.silences.isEmpty ? sizes.timers - blank.timers : 0),
            ("labels", disk.silences.isEmpty ? sizes.labels - blank.labels : 0),
            ("watches of groups", sizes.groupWatches),
            ("watches of silences", sizes.silenceWatches - (disk.silences.count - silences)),
            ("handover notices", isNearHandover(machine) ? 0 : sizes.handoverNotices),
            ("notices of changed shifts", sizes.changeNotices),
            ("reserved inbound alerts", sizes.reservedAlerts), ("inbound requests", sizes.inboundRequests),
            ("shared alerts", sizes.sharedAlerts), ("items for its peers", sizes.sharingBacklog),
        ]
        return counts.filter { $1 > 0 }.map { "node \(machine) keeps \($1) \($0) after the retention" }
    }
}
