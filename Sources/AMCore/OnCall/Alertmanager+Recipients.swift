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
        if review(at, flush).hasFreeAlerts, own.integrations.isEmpty { beginEscalation(at) }
        let ended = Set(watches[at]?.keptAlerts ?? [])
        flush.alertMarks = flush.snapshot.map { one in
            var marks = marks(of: one.slot, notifiesUnmuted: route.route.notifyWhenUnmuted)
            marks.freedAt = max(marks.freedAt, watches[at]?.unmutedAt ?? .zero)
            if one.isResolved, ended.contains(one.hash) { marks.endsQuietly = true }
            return marks
        }
        inheritOwedEnds(own, flush)
        let steps = watches[at]?.escalation.running(route.route.escalation) ?? []
        var wanted: [(Receiver, Flush.Role)] = [(own, .own)]
        for due in steps where due.dueAt <= now.wall {
            let role = Flush.Role.step(
                named: due.step.receiver, since: due.since, dueAt: due.dueAt, due.reason)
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

    /// What an integration that has no log entry may have under a former name of its receiver: the entries of
    /// the same kind and index of receivers that the configuration lacks. Shape: the newest last.
    func entriesUnderFormerNames(_ key: LogKey) -> [LogEntry] {
        guard notificationLog[key] == nil else { return [] }
        return notificationLog.receivers.subtracting(routes.receiverNames).compactMap { name in
            var former = key
            former.receiver = name.text
            return notificationLog[former]
        }.sorted {
            $0.timestamp == $1.timestamp
                ? $0.key.receiver.precedesByBytes($1.key.receiver) : $0.timestamp < $1.timestamp
        }
    }

    /// A receiver that was renamed is notified anew of free alerts. Of acknowledged ones it is not, so it
    /// takes them over as open, and gets their end.
    private mutating func inheritOwedEnds(_ own: Receiver, _ flush: Flush) {
        let held = Set(
            zip(flush.snapshot, flush.alertMarks).filter { $1.endsQuietly || $1.acknowledgedBy != nil }.map(
                \.0.hash))
        guard !held.isEmpty else { return }
        for integration in own.integrations {
            let key = LogKey(flush.groupKey, own, integration)
            guard let former = entriesUnderFormerNames(key).last else { continue }
            let open = former.openAlerts.filter(held.contains)
            let entry = LogEntry(
                key: key, timestamp: former.timestamp, firing: open, resolved: [], expiresAt: former.expiresAt
            )
            if !open.isEmpty, notificationLog.put(entry) { out.changes.append(.logEntry(entry)) }
        }
    }

    /// Until when a notice of an acknowledgement waits because the last notification was one too, so that
    /// many acknowledgements in a row make few notices; nil: it does not wait.
    func endOfNoticePause(after previous: LogEntry?, _ flush: Flush, _ cursor: Int) -> SteadyTime? {
        guard let previous, previous.reason == .acknowledged, flush.cursors[cursor].attempts == 0 else {
            return nil
        }
        let end = now.steady + (previous.timestamp + options.limits.noticePause - now.wall) + turnWait
        return now.steady < end && end < flush.deadline ? end : nil
    }

    /// When it is this node's turn to send a step; nil: it has come. The integration may have had its turn
    /// for a flush from before the step was due, and then the members ahead have not had their time.
    func turnOfStep(_ flush: Flush, _ cursor: Int) -> SteadyTime? {
        guard case .step(_, _, let dueAt, _) = flush.cursors[cursor].role,
            flush.cursors[cursor].attempts == 0,
            dueAt <= now.wall
        else { return nil }
        let turn = now.steady + (dueAt - now.wall) + turnWait
        return now.steady < turn && turn < flush.deadline ? turn : nil
    }

    private func waitsForEnd(_ receiver: Receiver, _ groupKey: String) -> Bool {
        receiver.integrations.contains {
            notificationLog[LogKey(groupKey, receiver, $0)]?.openAlerts.isEmpty == false
        }
    }

    /// Whether another group notifies a step's or a former receiver of the same alerts. The groups of routes
    /// with equal matchers have one key, and so they share their log entries.
    func isLeftToOtherGroup(_ cursor: Flush.Cursor, of at: UInt32, _ reason: NotifyReason) -> Bool {
        guard cursor.role != .own else { return false }
        let groupKey = key(of: groups[at])
        return Set(groups[at].alerts.flatMap { alerts[$0].groups }).contains { other in
            guard other != at, key(of: groups[other]).sameBytes(as: groupKey) else { return false }
            let running = groups[other].flush.flatMap { flushes[$0] }?.cursors ?? []
            if let same = running.first(where: cursor.hasSameIntegration), case .delivering = same.state {
                // Only a step takes the place of a step.
                return reason.escalation == nil || same.reason.escalation != nil
            }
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
        case .step(let name, _, _, _): settings.rotation(named: name)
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
            // The pause between notices holds up nothing else.
            return cursors[known].isBetweenNotices ? known : nil
        }
    }
}
