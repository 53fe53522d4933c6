internal import AMCore
internal import AMGossip
internal import AMText

/// The checks at the end of a run: receivers know the state of all alerts, and all nodes agree.
extension World {
    /// The time within which a change must reach the receivers, in seconds.
    var bound: Double {
        let route = workload.settings[0].route
        let others = isCluster ? Double(clusterNodes.count) * plan.cluster.peerTimeout : 0
        return 2 * route.groupInterval.inSeconds + route.groupWait.inSeconds + 3 * workload.resend + 60
            + others
    }

    /// The time after the last fault in which the nodes find each other and send what is due, in seconds.
    var settling: Double { bound + maxFlushDuration + 180 }

    mutating func checkEnd() {
        let deadline = seconds - bound
        for timeline in workload.timelines where !mayBeMuted(timeline) {
            let fingerprint = Fingerprint(of: timeline.labels)
            // any order, they are only counted
            let states = checkers.received.values.compactMap { $0.known[fingerprint] }
            let isSteady = timeline.firing.allSatisfy { range in
                [range.lowerBound, range.upperBound].allSatisfy { $0 < deadline - 600 || $0 > seconds }
            }
            guard isSteady else { continue }
            if timeline.holds(at: seconds) {
                if states.isEmpty { checkers.fault("never sent: \(timeline.labels)") }
                if states.contains(.over) {
                    checkers.fault("received as resolved, but firing: \(timeline.labels)")
                }
            } else if states.contains(.firing) {
                checkers.fault("received as firing, but resolved: \(timeline.labels)")
            }
        }
        for machine in machines.indices { checkBounds(machine) }
        // Nodes wait for the nodes ahead of them, so two of them should only rarely send at the same time.
        if checkers.crossed > 3 + checkers.strictlyAccepted / 10 {
            checkers.fault("\(checkers.crossed) of \(checkers.strictlyAccepted) notifications crossed others")
        }
        if isCluster, isStrict { checkAgreement() }
        checkStrangers()
    }

    /// Whether a silence, an inhibition or a time interval may have muted the end of an alert.
    private func mayBeMuted(_ timeline: Workload.AlertTimeline) -> Bool {
        let isSilenced = workload.silences.contains { silence in
            guard
                let matcher = try? Matcher(
                    name: silence.matcher.name, op: silence.matcher.op, value: silence.matcher.value)
                // An invalid matcher would be an error in the workload.
            else { return true }
            return matcher.matches(timeline.labels["instance"] ?? "")
        }
        let isInhibited =
            !workload.settings[0].inhibitRules.isEmpty && timeline.labels["severity"] == "warning"
            && workload.timelines.contains { other in
                other.labels["severity"] == "critical" && other.labels["team"] == timeline.labels["team"]
                    && other.labels["alertname"] == timeline.labels["alertname"]
            }
        let isPaused = !workload.settings[0].timeIntervals.isEmpty && timeline.labels["team"] == "db"
        return isSilenced || isInhibited || isPaused
    }

    /// Checks that no table of a node grows without bound.
    private mutating func checkBounds(_ machine: Int) {
        guard let sizes = machines[machine].node?.value.tableSizes else { return }
        let alerts = bodies.count + known.count
        if sizes.alerts > alerts { checkers.fault("more alerts than were posted: \(sizes.alerts)") }
        if sizes.groups > 3 * alerts { checkers.fault("groups pile up: \(sizes.groups)") }
        if sizes.flushes > sizes.groups { checkers.fault("flushes pile up: \(sizes.flushes)") }
        // Handover notifications belong to no group, so also allow deliveries for each schedule.
        let schedules = machines[machine].node?.value.settings.schedules.count ?? 0
        if sizes.deliveries > 4 * (sizes.groups + schedules) {
            checkers.fault("deliveries pile up: \(sizes.deliveries)")
        }
        // When a group ends, its timers stay until they are due, at most for a `group_interval`. So allow a
        // few more timers for each group that has ended recently.
        let ended = notifications.count {
            $0.notification.reason == .allAlertsResolved && second - $0.second < TroublePlan.recovery
        }
        if sizes.timers > 20 * (sizes.groups + 10) + 4 * ended {
            checkers.fault("timers pile up: \(sizes.timers)")
        }
        let faults = machines[machine].node?.value.brokenInvariants() ?? []
        for fault in faults { checkers.fault("node \(machine): \(fault)") }
        if let cluster = machines[machine].node?.value.view().cluster, cluster.queuedUpdates > 4_096 {
            checkers.fault("messages pile up: \(cluster.queuedUpdates)")
        }
    }

    /// Checks that the disks of all nodes have the same silences and log entries, except for very recent
    /// ones.
    mutating func checkAgreement() {
        let running = clusterNodes.filter { machines[$0].node != nil }
        let recent = trueWall - GoDuration(nanoseconds: Int64((2 * plan.cluster.pushPullInterval + 10) * 1e9))
        let soon = trueWall + .minutes(20)
        var silenceIDs = Set<String>()
        var keys = Set<LogKey>()
        for machine in running {
            silenceIDs.formUnion(machines[machine].disk.contents.silences.keys)
            keys.formUnion(machines[machine].disk.contents.logEntries.keys)
        }
        for id in silenceIDs.sorted() {
            let forms = running.map { machines[$0].disk.contents.silences[id] }
            let isChanging = forms.contains {
                $0.map { $0.updatedAt > recent || $0.expiresAt < soon } ?? false
            }
            guard !isChanging, Set(forms).count > 1
            else { continue }
            checkers.fault("nodes disagree about the silence \(id): \(forms)")
        }
        for key in keys.sorted(by: { $0.text < $1.text }) {
            let forms = running.map { machines[$0].disk.contents.logEntries[key].map(Self.withoutExpiry) }
            let all = running.compactMap { machines[$0].disk.contents.logEntries[key] }
            guard !all.contains(where: { $0.timestamp > recent || $0.expiresAt < soon }), Set(forms).count > 1
            else { continue }
            checkers.fault("nodes disagree about the log of \(key.text): \(forms.map { $0?.timestamp })")
        }
        checkMembers(running)
        if plan.cluster.sharesAlerts { checkAlerts(running) }
    }

    /// The same alerts fire on all nodes, except for those that changed recently.
    private mutating func checkAlerts(_ running: [Int]) {
        let steady = Set(
            workload.timelines.filter { timeline in
                timeline.firing.allSatisfy { range in
                    [range.lowerBound, range.upperBound].allSatisfy {
                        abs(seconds - $0) > 6 * workload.resend
                    }
                }
            }.map { Fingerprint(of: $0.labels) })
        let listed = running.map { firing($0).filter(steady.contains) }
        if Set(listed).count > 1 { checkers.fault("nodes list \(listed.map(\.count)) alerts") }
    }

    /// Removes the expiry time and the fields that each node derives from the resolutions and the failed
    /// attempts that it has seen.
    private static func withoutExpiry(_ entry: LogEntry) -> LogEntry {
        var entry = entry
        entry.expiresAt = .zero
        (entry.firing, entry.stillOpen) = ([], [])
        entry.receiverValues.removeAll { $0.key == "amserver_open" }
        entry.receiverValues = entry.receiverValues.map { pair in
            guard pair.key == "amserver_escalation", case .text(let text) = pair.value else { return pair }
            // Only the fourth word may differ, which is the start of the timer.
            let fields = text.split(separator: " ").enumerated().filter { $0.offset != 3 }.map(\.element)
            return LogEntry.ReceiverPair(key: pair.key, value: .text(fields.joined(separator: " ")))
        }
        return entry
    }

    private mutating func checkMembers(_ running: [Int]) {
        let names = running.map { machines[$0].name }.sorted().map(\.description)
        for machine in running {
            guard let cluster = machines[machine].node?.value.view().cluster else {
                checkers.fault("node \(machine) shows no cluster")
                continue
            }
            let seen = cluster.peers.map(\.name)
            if seen != names { checkers.fault("node \(machine) sees \(seen), not \(names)") }
            if !cluster.isReady { checkers.fault("node \(machine) never settled") }
            if cluster.failedPeers > 0, running.count == clusterNodes.count, self.names.left.isEmpty,
                plan.network.strangers == 0
            {
                checkers.fault("node \(machine) still tries to reach \(cluster.failedPeers) peers that live")
            }
        }
    }

    /// All simulated nodes advertise their real addresses, so none may be reported as unreachable. Random
    /// faults are exempt, because a one-way partition or a crash loop has the same symptom.
    mutating func checkWarning(_ text: String, of machine: Int) {
        guard isStrict || faultPlan == FaultPlan() && network == NetworkFaultPlan(),
            text.contains(UnreachablePeers.symptom)
        else { return }
        checkers.fault("node \(machine) warned at \(second): \(text)")
    }

    /// No silence moves between clusters.
    private mutating func checkStrangers() {
        func silences(_ isStranger: Bool) -> Set<String> {
            Set(
                machines.filter { $0.isInOtherCluster == isStranger }.flatMap {
                    $0.disk.contents.silences.keys
                })
        }
        let mixed = silences(true).intersection(silences(false))
        if let one = mixed.min() { checkers.fault("another cluster has the silence \(one)") }
    }
}
