internal import AMCore
internal import AMText

/// The exceptions that the checks must allow because of a run's troubles, such as late or duplicate
/// notifications after a crash. All times are in seconds of the run.
///
/// - Most deadlines are not checked from the start of a shutdown, a pause, a partition or a restore until
///   `recovery` after it.
/// - A page is due after `group_wait` if its group is new, if it is the group's first update after startup,
///   or if a reload follows it. Otherwise it is due after `group_interval`.
/// - A partition, a backup or a mute excuses a missing resolved notification only if it overlaps that
///   incident.
/// - A first page is checked against the state at the start of its flush, so it may be sent after its alert
///   has resolved.
/// - An attempt that is cancelled at its deadline excuses one duplicate, whichever of the two arrives first.
///
/// The checks also accept these cases, whose causes are listed in
/// docs/reference/on-call-rules.md#late-and-repeated-notifications:
/// - A killed node that returns under a new name holds two positions until the old name is declared dead.
/// - If two nodes send different notifications at the same time, a third notification may follow. Of two
///   concurrent acknowledgements, the later one wins.
/// - A node that starts after the alerts of a call have resolved may call again within the `pause`.
/// - A node that restarts after a failed attempt may retry within the `pause`.
/// - Alertmanagers drop a log entry after two repeat intervals, and do not record resolutions during a mute.
///   So if the only AMServer node among them rejoins, it may page for a resolved alert, omit a resolved
///   notification, or mistake a new incident for a repeat.
/// - A page that is interrupted before its response is recorded does not clear an earlier failure, so a step
///   with `if: failed` may follow.
/// - An alert that resolves while all nodes are down gets no resolved notification if the group's next
///   message comes from a node that never had the alert. Without shared alerts, that notification may also be
///   missing if one node received the resolution before the shutdown, and another node lists the alert as
///   firing afterwards.
/// - Without shared alerts, a node that is restored from a backup may keep the start time of an earlier
///   incident. An acknowledgement made on that node then does not cover the alert on its peers.
/// - If all nodes are replaced by empty nodes while a service is down, `notify_missed` and the time to the
///   next step are lost.
/// - While two senders report different start times, a rejoining node or a pending retry may page for an
///   acknowledged alert, or repeat a step.
extension TroublePlan {
    /// The time in which a node that has started finds its peers.
    static let joining = 15.0
    /// The time after a trouble in which senders repeat their firing alerts, and alerts that nobody repeats
    /// time out.
    static let recovery = 330.0
    /// Four times `resolve_timeout`.
    private static let senderWait = 1_200.0

    /// Whether each node gets the alerts of the others.
    var sharesAlerts: Bool { cluster.nodes > 1 && cluster.sharesAlerts && original == nil }
    /// The time for which the last node waits for the others.
    var positionWait: Double { Double(cluster.nodes - 1) * cluster.peerTimeout }
    /// The time that another node needs to learn of a notification or a silence.
    var race: Double { cluster.nodes > 1 ? 0.5 + 4 * cluster.gossipInterval : 0 }
    var reloads: [Double] { configurations.map(\.at) }

    /// The troubles that end a process. A long absence is shortened to the length of a restart, because the
    /// other nodes have taken over by then.
    var restarts: [Trouble] {
        troubles.filter(\.endsProcess).map { trouble in
            var restart = trouble
            let start = trouble.span.lowerBound
            if trouble.kind == .absence { restart.span = start..<start + Self.maxRestartDuration }
            return restart
        }
    }

    var hasWrongClocks: Bool {
        faultPlan.clockJumps > 0 || network.clockSkew > 0
            || faultPlan.standstills * faultPlan.frozenClocks > 0
    }

    /// The period in which notifications cannot be checked, because `World` injects random faults that are
    /// not part of this plan. With wrong clocks it covers the whole run, because wrong timestamps stay in the
    /// nodes' state.
    var unknown: Range<Double> {
        guard switches.contains(.faults) else { return 0..<0 }
        return 0..<(hasWrongClocks ? .infinity : Self.phases.calm + 200 + Self.recovery)
    }

    /// The times at which a node may not know what was sent, acknowledged or silenced. Restoring a backup
    /// loses that permanently, unless a peer has it.
    var stateLossTimes: RangeSet<Double> {
        var times = RangeSet(unknown)
        for trouble in troubles {
            let (start, end) = (trouble.span.lowerBound, trouble.span.upperBound + Self.recovery)
            if trouble.backupAt != nil {
                times.insert(contentsOf: start..<(cluster.nodes > 1 ? end : .infinity))
            } else if trouble.kind == .partition || trouble.kind == .standstill && cluster.nodes > 1 {
                times.insert(contentsOf: start - race - 1..<end)
            }
        }
        return times
    }

    /// The times at which the timing of notifications is not guaranteed, such as during and soon after a
    /// shutdown, a pause or a partition. Notifications must still be correct, and overdue ones must follow
    /// later.
    var disruptedTimes: RangeSet<Double> {
        var times = stateLossTimes
        for trouble in troubles where [.stop, .standstill, .absence].contains(trouble.kind) {
            let start = trouble.kind == .absence ? trouble.span.upperBound : trouble.span.lowerBound
            times.insert(contentsOf: start..<trouble.span.upperBound + Self.recovery)
        }
        return times
    }

    /// Returns the times at which the timing of notifications for these alerts is not guaranteed: `disruptedTimes`,
    /// and the times after a node has missed one of their updates.
    func disruptedTimes(of timelines: [Workload.AlertTimeline]) -> RangeSet<Double> {
        adding(missedPostsOf: timelines, to: disruptedTimes)
    }

    /// Returns the times at which a node may not know the state of these alerts, because it may have missed
    /// an update. Each period ends when a ready node gets the next update.
    func missedUpdateTimes(_ timelines: [Workload.AlertTimeline]) -> RangeSet<Double> {
        var times = RangeSet(unknown)
        let edges = timelines.flatMap(\.edges)
        for trouble in troubles where trouble.kind == .stop || trouble.kind == .standstill {
            let back = trouble.span.upperBound
            let posted = edges.filter { back < $0 }.reduce(back + Prometheus.resend + 1, min)
            let ready = back + (cluster.nodes > 1 ? Self.joining : 0)
            times.insert(contentsOf: trouble.span.lowerBound..<max(posted, ready))
        }
        let losesLog = troubles.contains { $0.kind == .partition || $0.backupAt != nil }
        return adding(missedPostsOf: timelines, to: losesLog ? times.union(stateLossTimes) : times)
    }

    /// Returns until when an alert that expired during a trouble stays *unconfirmed*: the node waits for its
    /// sender and does not count it as resolved yet. The wait is four times `resolve_timeout`, and starts
    /// again after each further downtime or pause of the node.
    func unconfirmedUntil(after trouble: Trouble) -> Double {
        let (back, wait) = (trouble.span.upperBound, Self.senderWait)
        return troubles.filter { $0.machine == trouble.machine && ($0.endsProcess || $0.kind == .standstill) }
            .reduce(back + wait) { (back..<$0).contains($1.span.lowerBound) ? $1.span.upperBound + wait : $0 }
    }

    /// Whether the wait for an unconfirmed alert has reached its limit, which is twice the normal wait after
    /// the first startup. That happens if each stop comes while the sender's rule is still pending.
    func hasGivenUp(onPosts posts: [Double], at second: Double) -> Bool {
        let lastPost = posts.last { $0 < second } ?? 0
        let stops = troubles.filter { $0.kind == .stop }.map(\.span).filter { $0.overlaps(lastPost..<second) }
        return stops.allSatisfy { $0.upperBound - $0.lowerBound < Self.senderWait }
            && stops.contains { $0.upperBound + 2 * Self.senderWait <= second }
    }

    /// Returns `others` plus the times at which a node has missed an update of these alerts and got none from
    /// a peer. The node does not know the alert's state until the sender repeats it. If it missed every post
    /// of the resolution, that lasts until `unconfirmedUntil`.
    private func adding(missedPostsOf timelines: [Workload.AlertTimeline], to others: RangeSet<Double>)
        -> RangeSet<Double>
    {
        var times = others
        for trouble in troubles where trouble.missesResolutions {
            let (from, back) = (trouble.knownUntil, trouble.span.upperBound)
            for timeline in timelines {
                guard let last = timeline.firing.last(where: { $0.lowerBound < back }),
                    from - 1 < last.upperBound,
                    last.upperBound + Workload.resolvedRetention < back + 2 * Prometheus.resend
                else { continue }
                let next = timeline.edges.filter { back < $0 }.reduce(
                    unconfirmedUntil(after: trouble) + 1, min)
                times.insert(contentsOf: back..<next)
            }
        }
        let edges = timelines.flatMap(\.edges)
        for restart in restarts where !sharesAlerts || cluster.senderRoute == .anyNode {
            let (start, end) = (restart.span.lowerBound, restart.span.upperBound)
            let missed = (start - lag - 1)...(end + (sharesAlerts ? Self.joining : 0.1))
            // Two restarts in a row may miss two posts, and then the alerts time out.
            let isSecond = restarts.contains {
                $0.machine == restart.machine
                    && (start - Prometheus.alertLife..<start).contains($0.span.upperBound)
            }
            let missesNews = edges.contains(where: missed.contains) || isSecond || times.contains(start)
            guard restart.isEmpty && !sharesAlerts || missesNews else { continue }
            times.insert(contentsOf: missed.lowerBound..<end + Prometheus.resend + positionWait + 5)
        }
        // If a node missed the resolution between two firing periods, add the whole second period. The node
        // mistakes the later `startsAt` for a restart of Prometheus, and sees no new incident.
        for (before, period) in timelines.flatMap({ zip($0.firing, $0.firing.dropFirst()) })
        where times.covers(before.upperBound..<period.lowerBound) {
            times.insert(contentsOf: period.lowerBound..<period.upperBound + lag + 1)
        }
        return times.union(incidentsWithStartOfBackup(timelines))
    }

    /// Returns the times at which a node that was restored from a backup has an outdated `startsAt`, because
    /// the alert has resolved and fired again since the backup. The node mistakes the later start for a
    /// restart of Prometheus. Without shared alerts, it disagrees with its peers for the rest of the
    /// incident.
    private func incidentsWithStartOfBackup(_ timelines: [Workload.AlertTimeline]) -> RangeSet<Double> {
        var times = RangeSet<Double>()
        for trouble in troubles where trouble.backupAt != nil && !sharesAlerts {
            let back = trouble.span.upperBound
            for timeline in timelines
            where timeline.firing.contains(where: { $0.contains(trouble.knownUntil) }) {
                for period in timeline.firing
                where trouble.knownUntil < period.lowerBound && period.contains(back) {
                    times.insert(contentsOf: back..<period.upperBound + lag + 1)
                }
            }
        }
        return times
    }

    /// Whether a message lists a resolved alert as firing, because its node missed every post of the
    /// resolution. Another node may have received one of those posts. Without shared alerts, both nodes then
    /// treat the message as a new incident, so its resolved notification may never come.
    func listsOutdatedAlert(_ timeline: Workload.AlertTimeline, in message: ReceivedNotification) -> Bool {
        guard !sharesAlerts,
            let end = timeline.firing.last(where: { $0.lowerBound < message.second })?.upperBound
        else { return false }
        let away = troubles.filter { $0.missesResolutions && $0.span.contains(end) }
        // A node that shuts down gracefully accepts updates for a moment longer.
        let deaf = away.filter { $0.isKilled || $0.span.lowerBound + 1 < end }
        return Set(deaf.map(\.machine)).count < cluster.nodes
            && deaf.contains { $0.machine == message.machine && $0.span.upperBound < message.second }
    }

    /// Whether the node that sent a message may not have heard of an alert from every sender. This is so if it
    /// restarted without the alert or with an expired one, and no run since then has lasted for a whole
    /// resend interval.
    func mayLackSender(ofAlertSince start: Double, for message: ReceivedNotification) -> Bool {
        var runEnd = message.flushSecond
        for trouble in troubles.reversed()
        where trouble.endsProcess && trouble.machine == message.machine && trouble.span.upperBound <= runEnd {
            let (down, back) = (trouble.span.lowerBound, trouble.span.upperBound)
            guard runEnd - back < Prometheus.resend else { return false }
            let lacksAll = trouble.isEmpty || down + Prometheus.alertLife < back
            if lacksAll || trouble.backupAt ?? down < start + 1 { return true }
            runEnd = down
        }
        return false
    }

    /// Whether an alert resolved while muted, and the cluster may have forgotten that. This happens if the
    /// only AMServer node is replaced by an empty one, because its Alertmanager peer does not record such
    /// resolutions.
    /// - Parameter gap: The time from the resolution until the alert fires again.
    func losesMutedResolution(in gap: Range<Double>, muted: RangeSet<Double>) -> Bool {
        guard original != nil, cluster.nodes == 2, let mute = muted.ranges.last(where: gap.overlaps) else {
            return false
        }
        let unreported = gap.lowerBound..<max(gap.upperBound, mute.upperBound)
        return troubles.contains { $0.isEmpty && $0.machine != original && $0.span.overlaps(unreported) }
    }

    /// Whether no trouble is near, so that a node will accept a user's request and pass it on to its peers.
    func isCalm(at second: Double) -> Bool {
        !(switches.contains(.faults) && second < Self.phases.calm + 300)
            && !troubles.contains { trouble in
                let (start, end) = (trouble.span.lowerBound, trouble.span.upperBound)
                let isBetween = trouble.kind == .absence && start + 45 < second && second < end - 5
                return !isBetween
                    && (start - 5..<end + (trouble.kind == .partition ? 90 : 45)).contains(second)
            }
    }

    /// Whether the sending node abandoned a message, or stopped before it could log it or inform its peers.
    func wasInFlight(_ message: ReceivedNotification) -> Bool {
        !message.hasResponse
            || restarts.contains {
                $0.machine == message.machine && abs($0.span.lowerBound - message.second) < race + 0.3
            }
    }

    /// Whether two equal messages are allowed because the earlier attempt was interrupted and had to be
    /// repeated. They may arrive in either order, since a request that is cancelled at the deadline of its
    /// flush can arrive after the request of the next flush.
    /// - Parameter first: The message that arrived first.
    func wasInterrupted(_ first: ReceivedNotification, _ second: ReceivedNotification) -> Bool {
        wasInFlight(first) || second.wasOvertaken(by: first)
    }

    /// Returns the time from a message until its group must have been reported as resolved.
    /// - Parameter timelines: The alerts of its route.
    func incident(of message: ReceivedNotification, among timelines: [Workload.AlertTimeline]) -> Range<
        Double
    > {
        let labels = message.notification.groupLabels.labels
        let members = timelines.filter { alert in labels.allSatisfy { alert.labels[$0.name] == $0.value } }
        let spans =
            members.flatMap(\.times.ranges) + disruptedTimes(of: members).ranges + [
                message.second..<message.second
            ]
        let open = RangeSet(spans.map { $0.lowerBound..<$0.upperBound + Self.recovery })
        return message
            .second..<(open.ranges.first { $0.contains(message.second) }?.upperBound ?? message.second)
    }

    /// Whether the nodes may have lost a message's log entry during its incident, and so do not know that a
    /// resolved notification is due.
    func mayForget(_ message: ReceivedNotification, among timelines: [Workload.AlertTimeline]) -> Bool {
        wasInFlight(message)
            || stateLossTimes.touches(
                from: message.second, to: incident(of: message, among: timelines).upperBound)
    }

    /// Whether an alert resolved while its page waited for the node's position, and another node then reported
    /// the whole group as resolved. That node may have dropped the alert before anybody was paged for it.
    func wasClosedByPeer(
        _ page: ReceivedNotification, about alert: Workload.AlertTimeline, among all: [ReceivedNotification]
    ) -> Bool {
        let next = all.first {
            page.second < $0.second && $0.notification.groupKey == page.notification.groupKey
        }
        return next?.notification.reason == .allAlertsResolved && next?.machine != page.machine
            && alert.firing.contains { page.flushSecond < $0.upperBound && $0.upperBound < page.second }
    }

    /// Whether two nodes may have sent at the same time, because their usual order of sending was disturbed:
    /// a node restarted, the old name of a killed node was declared dead, or a service failed.
    /// - Parameter dueSince: From when the nodes may have been waiting to send.
    func mayCross(
        _ first: ReceivedNotification, _ second: ReceivedNotification, dueSince: Double,
        outages: [Outage] = []
    ) -> Bool {
        guard first.machine != second.machine, second.second - first.second < race else { return false }
        let time = dueSince...second.second
        return members(in: time) > cluster.nodes || outages.contains { time.overlaps($0.span) }
            || restarts.contains {
                time.overlaps($0.span.lowerBound..<$0.span.upperBound + Self.joining + cluster.peerTimeout)
            }
    }

    /// Returns how many members the cluster may appear to have during `time`.
    ///
    /// A node that is killed and returns empty has a new name. Its old name keeps its position until
    /// memberlist declares it dead. That takes at most two rounds of probes, the failing probe, and four
    /// probe intervals in which the name is *suspect*.
    ///
    /// With three nodes and an old name, memberlist waits for two nodes to confirm the suspicion. The new
    /// node cannot confirm it if the name was already suspect when it joined. The name then stays suspect for
    /// twelve intervals.
    func members(in time: ClosedRange<Double>) -> Int {
        let oldNames = troubles.count { trouble in
            guard trouble.isKilled, trouble.isEmpty else { return false }
            let (killedAt, backAt) = (trouble.span.lowerBound, trouble.span.upperBound)
            let mayBeSuspect = cluster.nodes > 2 && backAt + 1 - killedAt >= cluster.probeInterval
            let detection = Double(2 * cluster.nodes + 1 + (mayBeSuspect ? 12 : 4)) * cluster.probeInterval
            return time.overlaps(backAt...killedAt + detection)
        }
        return cluster.nodes + oldNames
    }

    /// Returns the maximum time that a node waits before it may retry. Nodes take turns in *retry slots*, so
    /// that only one of them retries at a time.
    func slots(at moment: Double) -> Double {
        cluster.nodes > 1 ? Double(members(in: moment...moment)) * Limits().retrySlot.inSeconds : 0
    }

    /// Returns the time by which a message that is due at `due` must have arrived. It allows for the last
    /// node's wait for the nodes ahead of it, and for a restarting node to rejoin the cluster.
    func deadline(_ due: Double) -> Double {
        func afterPositionWait(from start: Double) -> Double {
            start + Double(members(in: due...start) - 1) * cluster.peerTimeout + 2
        }
        var latest = afterPositionWait(from: due)
        for restart in restarts where restart.span.lowerBound < latest {
            let joined =
                restart.span.upperBound + (cluster.nodes > 1 ? Self.joining + cluster.peerTimeout : 0)
            if due < joined { latest = max(latest, afterPositionWait(from: joined)) }
        }
        return latest
    }
}
