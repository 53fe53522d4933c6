internal import AMCore
internal import AMText

/// Determines whether a new alert must be notified after `group_wait`, or may wait for `group_interval`. It
/// must be notified after `group_wait` whenever Alertmanager would create a new group for it.
/// All times are in seconds of the run.
struct FirstWaits {
    private let plan: TroublePlan
    private let route: Route
    /// When any alert of the group was posted.
    private let posts: [Double]
    /// When the group may have had alerts to report.
    private var busy = RangeSet<Double>()
    /// Whether the feature posts further alerts by itself, of which there is no record.
    private let hasOtherSenders: Bool

    init(of alert: AlertTruth, among all: [AlertTruth], on route: Route, _ feature: any Feature, _ site: Site)
    {
        (plan, self.route, hasOtherSenders) = (
            site.plan, route, feature is JobsFeature || feature is GraceFeature
        )
        let members = all.filter { other in
            guard case .names(let names) = route.groupBy else {
                return other.fingerprint == alert.fingerprint
            }
            return names.allSatisfy { other.timeline.labels[$0] == alert.timeline.labels[$0] }
        }
        posts = site.senders.flatMap { sender in members.flatMap { sender.posts[$0.fingerprint] ?? [] } }
        for member in members {
            for period in member.timeline.firing {
                // A resolved alert that is muted rejoins its group for as long as the sender repeats it.
                let repeated = period.upperBound + Workload.resolvedRetention
                let returns = member.muted.union(member.disruptedTimes).touches(
                    from: period.lowerBound, to: repeated)
                busy.insert(contentsOf: period.lowerBound..<(returns ? repeated : period.upperBound))
            }
            busy.formUnion(member.disruptedTimes)
        }
        for span in feature.outages.map(\.span) + plan.restarts.map(\.span) { busy.insert(contentsOf: span) }
    }

    /// Returns when `group_wait` begins for a new alert, or nil if the alert may wait for `group_interval`.
    func begin(forAlertFrom start: Double) -> Double? {
        if !hasOtherSenders, isFirstPost(start) || isDrained(at: start) { return start }
        // The nodes reload within three seconds.
        return plan.configurations.filter {
            $0.isReloaded && start + plan.lag + 1 < $0.at && !isMissed(reloadAt: $0.at)
        }.map { $0.at + 3 }
            .min()
    }

    /// Whether all nodes were down during a reload. They later start with the new configuration but keep
    /// their stored group timers, so the reload starts no `group_wait`.
    private func isMissed(reloadAt second: Double) -> Bool {
        let stopped = plan.troubles.filter { $0.endsProcess && $0.span.overlaps(second..<second + 3) }
        return Set(stopped.map(\.machine)).count == plan.cluster.nodes
    }

    /// Whether this is the first update for the group since the most recent node startup.
    private func isFirstPost(_ start: Double) -> Bool {
        let starts = plan.troubles.filter { $0.endsProcess && $0.machine != plan.original }.map(
            \.span.upperBound)
        let since = starts.filter { $0 < start }.max() ?? 0
        // Only the restarted node starts a new `group_wait`. So return false if another crash or other
        // trouble begins before that node has flushed.
        let isInterrupted = plan.troubles.contains {
            (since...start + route.groupWait.inSeconds + plan.positionWait + plan.lag + 2).contains(
                $0.span.lowerBound)
        }
        return !isInterrupted && !posts.contains { since - 1 < $0 && $0 < start }
    }

    /// Whether the group must be empty: its earlier alerts resolved long enough ago for two flushes to report
    /// that.
    private func isDrained(at start: Double) -> Bool {
        let flush = max(route.groupWait, route.groupInterval).inSeconds + plan.positionWait + plan.lag + 2
        return !busy.touches(from: start - 2 * flush, to: start - 0.001)
    }
}
