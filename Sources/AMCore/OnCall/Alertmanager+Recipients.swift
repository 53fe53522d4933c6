internal import AMText

/// The flush of a watched group goes to several receivers: the member who is on call, those of the escalation
/// steps that are due, and those that only wait for the end.
extension Alertmanager {
    /// The receiver that a name of a route stands for at a time.
    func recipient(_ name: String, of route: RouteTable.Entry, at moment: Timestamp) -> Receiver {
        route.recipient(named: settings.rotation(named: name)?.member(at: moment) ?? name)
    }

    /// Marks the alerts of a flush and gives it a cursor for each integration that may be notified.
    /// Returns: the cursors that begin now; those that it took over from a running flush go on by themselves.
    mutating func address(_ flush: inout Flush) -> [Int] {
        let at = flush.group
        let route = routes.entries[groups[at].route]
        let own = recipient(route.receiver.name, of: route, at: now.wall)
        watch(at)
        watches.urgentGroups.remove(at)
        if review(at).hasFreeAlerts, own.integrations.isEmpty { beginEscalation(at) }
        let ended = Set(watches[at]?.keptAlerts ?? [])
        flush.alertMarks = flush.snapshot.map { one in
            var marks = marks(of: one.slot, notifiesUnmuted: route.route.notifyWhenUnmuted)
            marks.freedAt = max(marks.freedAt, watches[at]?.unmutedAt ?? .zero)
            if one.isResolved, ended.contains(one.hash) { marks.endsQuietly = true }
            return marks
        }
        let steps = watches[at]?.escalation.running(route.route.escalation) ?? []
        var wanted: [(Receiver, Flush.Role)] = [(own, .own)]
        for due in steps where due.dueAt <= now.wall {
            let role = Flush.Role.step(named: due.step.receiver, since: due.since, due.reason)
            wanted.append((recipient(due.step.receiver, of: route, at: now.wall), role))
        }
        for receiver in route.recipients where waitsForEnd(receiver, flush.groupKey) {
            wanted.append((receiver, .former))
        }
        var listed = Set<ByteKey>()
        return wanted.filter { listed.insert(ByteKey($0.0.name)).inserted }.flatMap { receiver, role in
            receiver.integrations.compactMap {
                flush.add(
                    Flush.Cursor(receiver: receiver, role: role, integration: $0, startedAt: now.steady))
            }
        }
    }

    private func waitsForEnd(_ receiver: Receiver, _ groupKey: String) -> Bool {
        receiver.integrations.contains {
            notificationLog[LogKey(groupKey, receiver, $0)]?.openAlerts.isEmpty == false
        }
    }

    /// Whether another group notifies a step's or a former receiver of the same alerts. The groups of routes
    /// with equal matchers have one key, and so they share their log entries.
    func isLeftToOtherGroup(_ cursor: Flush.Cursor, of at: UInt32) -> Bool {
        guard cursor.role != .own else { return false }
        let groupKey = key(of: groups[at])
        return Set(groups[at].alerts.flatMap { alerts[$0].groups }).contains { other in
            guard other != at, key(of: groups[other]).sameBytes(as: groupKey) else { return false }
            let running = groups[other].flush.flatMap { flushes[$0] }?.cursors ?? []
            if case .delivering = running.first(where: cursor.hasSameIntegration)?.state { return true }
            let route = routes.entries[groups[other].route]
            let own = recipient(route.receiver.name, of: route, at: now.wall)
            guard cursor.role == .former, own.name.sameBytes(as: cursor.receiver.name) else { return false }
            return cursor.integration.notifyResolvedWhenMuted
                || settings.intervals(muting: route.route, at: now.wall).isEmpty
        }
    }

    /// The on-call receiver for which a cursor's receiver is notified, if any.
    func rotation(of cursor: Flush.Cursor, in at: UInt32) -> Rotation? {
        switch cursor.role {
        case .own: settings.rotation(named: routes.entries[groups[at].route].receiver.name)
        case .step(let name, _, _): settings.rotation(named: name)
        case .former: nil
        }
    }

    /// Takes those out of the alerts that a group would release whose end an integration has yet to report.
    mutating func keepOpenAlerts(of gone: inout Set<UInt32>, after flush: Flush) {
        guard !flush.alertMarks.isEmpty else { return }
        let unmuted = flush.remaining.map { flush.snapshot[$0].hash }
        var awaited = Set<UInt64>()
        for cursor in flush.cursors where cursor.integration.sendResolved && !gone.isEmpty {
            let entry = notificationLog[LogKey(flush.groupKey, cursor.receiver, cursor.integration)]
            let hashes = Set(entry?.openAlerts ?? [])
            awaited.formUnion(
                cursor.integration.notifyResolvedWhenMuted ? hashes : hashes.intersection(unmuted))
        }
        let staying = flush.snapshot.filter { gone.contains($0.slot) && awaited.contains($0.hash) }
        gone.subtract(staying.map(\.slot))
        watches[flush.group]?.keptAlerts = staying.map(\.hash)
    }
}

extension Flush.Cursor {
    fileprivate func hasSameIntegration(as other: Self) -> Bool {
        receiver.name.sameBytes(as: other.receiver.name)
            && MissedNotification(integration) == MissedNotification(other.integration)
    }
}

extension Flush {
    /// Takes the place of a running flush. Its attempts and pauses go on, and what follows them uses the
    /// alerts of this one.
    mutating func takeOver(_ running: Flush) {
        number = running.number
        cursors = running.cursors
        for i in cursors.indices {
            cursors[i].role = .former
            if case .delivering = cursors[i].state {
                cursors[i].seen = running.alerts(of: i)
                cursors[i].selected = running.positions(of: i)
                cursors[i].isOutdated = true
            } else {
                cursors[i].forgetAlerts()
            }
        }
    }

    /// Adds a cursor, unless its integration is still busy. Returns: its position, if it was added.
    fileprivate mutating func add(_ cursor: Cursor) -> Int? {
        guard let known = cursors.firstIndex(where: cursor.hasSameIntegration) else {
            cursors.append(cursor)
            return cursors.count - 1
        }
        switch cursors[known].state {
        case .done, .failed:
            cursors[known] = cursor
            return known
        case .waiting, .delivering:
            cursors[known].role = cursor.role
            return nil
        }
    }
}
