package import AMText

/// What the next notification of a group waits for.
package enum GroupWait: String, Sendable {
    case startDelay = "start_delay"
    case timeInterval = "time_interval"
    /// All its alerts are silenced or inhibited.
    case suppressed
    case groupWait = "group_wait"
    case groupInterval = "group_interval"
    case clusterSettling = "cluster_settling"
    /// Other nodes of the cluster notify first.
    case clusterPosition = "cluster_position"
    case retry
    case sending
    /// It waits in the queue of an integration.
    case pause
}

extension AlertmanagerView {
    /// - Parameter peerTimeout: How long this node waits for each node before it.
    package func wait(of group: Group, peerTimeout: GoDuration, at now: Timestamp) -> GroupWait {
        let route = routes.entries[group.route].route
        if let begun = flushStart(of: group) {
            if let cluster, !cluster.isReady { return .clusterSettling }
            if let cluster, now < begun + peerTimeout * Int64(cluster.position) { return .clusterPosition }
            return group.lastNotifications.contains { $0.failure != nil } ? .retry : .sending
        }
        if !group.queued.isEmpty { return .pause }
        if !isDispatching { return .startDelay }
        if !settings.intervals(muting: route, at: now).isEmpty { return .timeInterval }
        var statuses = StatusReader(self, at: now)
        if !group.alerts.contains(where: { statuses.status(of: $0).isActive }) { return .suppressed }
        return group.wasFlushed ? .groupInterval : .groupWait
    }

    /// When the group's running flush began, or nil if there is none. A flush sets the group's timer to
    /// `group_interval` when it begins, so its start follows from that timer.
    func flushStart(of group: Group) -> Timestamp? {
        !group.isFlushing ? nil : group.dueWall - routes.entries[group.route].route.groupInterval
    }
}
