internal import AMText

/// The flush of a watched group can go to several receivers: the participant who is on call, the receivers of
/// the escalation steps that are due, and *former* receivers, which were notified earlier and now only wait
/// for the resolved notification.
extension OnCall {
    /// Reviews the group of a flush, marks its alerts and chooses its recipients.
    mutating func planWatched(_ flush: Flush, _ tables: Tables) -> FlushPlan {
        let group = flush.group
        let own = tables.ownRecipient(of: tables.route(of: group), at: now.wall)
        watch(group, tables)
        let handledUpTo = watches[group]?.handledUpTo
        let (hasEvent, hasFreeAlerts) = review(group, flush, tables)
        if !flush.isPartial {
            watches.urgentGroups.remove(group)
        } else if hasEvent {
            // This flush serves only one integration, but the event concerns all integrations. So
            // flush the group again.
            watches.urgentGroups.insert(group)
            actions.append(.flush(group))
        } else if handledUpTo != watches[group]?.handledUpTo {
            actions.append(.renewFlush(group))
        }
        if hasFreeAlerts, own.integrations.isEmpty { beginEscalation(group, tables) }
        var marks = marks(of: flush, tables)
        addSilences(to: &marks, of: flush, tables)
        inheritOpenAlerts(own, flush, marks, tables)
        var recipients = recipients(of: flush, own: own, marks, tables)
        if marks.contains(where: \.isEscalated), let escalation = watches[group]?.escalation {
            let targets = escalation.targets(on: tables.route(of: group), tables, at: now.wall)
            for i in recipients.indices {
                recipients[i].sparing = Sparing(
                    of: recipients[i].receiver, in: flush, marks, targets: targets,
                    delay: limits.advanceDelay,
                    tables)
            }
        }
        return .onCall(recipients: recipients, marks: marks)
    }

    private func marks(of flush: Flush, _ tables: Tables) -> [AlertMarks] {
        let notifiesUnmuted = tables.route(of: flush.group).route.pagesWhenUnmuted
        let unmutedAt = watches[flush.group]?.unmutedAt ?? .zero
        let ended = Set(watches[flush.group]?.keptAlerts ?? [])
        return flush.snapshot.map { one in
            var marks = AlertMarks(of: one.slot, notifiesUnmuted: notifiesUnmuted, tables, at: now.wall)
            marks.muteEndedAt = max(marks.muteEndedAt, unmutedAt)
            // Escalating an alert ends its acknowledgement. Do not report that before the requested step is
            // due. The step's receiver could get the report first, and its log entry would make the step
            // count as sent.
            if now.wall < marks.escalatedAt + limits.advanceDelay { marks.escalatedAckStartedAt = nil }
            if one.isResolved, ended.contains(one.hash) { (marks.endsQuietly, marks.isKept) = (true, true) }
            return marks
        }
    }

    private func recipients(of flush: Flush, own: Receiver, _ marks: [AlertMarks], _ tables: Tables)
        -> [FlushPlan.Recipient]
    {
        let route = tables.route(of: flush.group)
        var wanted = [FlushPlan.Recipient(receiver: own, role: .own)]
        let steps = watches[flush.group]?.escalation.running(of: route.route, tables.settings) ?? []
        for due in steps where due.dueAt <= now.wall {
            let name = due.step.receiver
            let role = Delivery.Role.step(named: name, since: due.since, dueAt: due.dueAt, due.reason)
            let receiver = route.recipient(named: due.person(at: now.wall))
            // The person who escalated is skipped only if nothing new has happened since their request.
            if due.isPassedOver(for: receiver, among: steps, tables.settings),
                !hasNews(since: due.dueAt, in: flush, marks)
            {
                continue
            }
            wanted.append(.init(receiver: receiver, role: role, schedule: due.schedule))
        }
        for receiver in route.recipients where awaitsResolvedNotification(receiver, flush, tables) {
            wanted.append(.init(receiver: receiver, role: .former))
        }
        let paged =
            watches[flush.group]?.escalation.pagedReceivers(on: route, tables.settings, at: now.wall) ?? []
        let due = paged.flatMap(\.delayed).filter { $0.dueAt <= now.wall }.sorted { $0.dueAt < $1.dueAt }
        var listed = Set<ByteKey>()
        return wanted.filter { listed.insert(ByteKey($0.receiver.name)).inserted }.map {
            FlushPlan.Recipient(receiver: $0.receiver, role: $0.role, schedule: $0.schedule, due: due)
        }
    }

    /// Whether an alert that can page has begun after `moment`, or its acknowledgement has ended after
    /// `moment`.
    private func hasNews(since moment: Timestamp, in flush: Flush, _ marks: [AlertMarks]) -> Bool {
        zip(flush.snapshot, marks).contains { alert, marks in
            guard alert.mayPage, !marks.muting.isSilenced, marks.muting.acknowledgedBy == nil else {
                return false
            }
            return [alert.times.beganAt, marks.muteEndedAt, marks.escalatedAckEndsAt].contains {
                moment < $0 && $0 <= now.wall
            }
        }
    }

    /// Whether one of a receiver's integrations has reported alerts as firing and not yet as resolved, or has
    /// missed a notification.
    private func awaitsResolvedNotification(_ receiver: Receiver, _ flush: Flush, _ tables: Tables) -> Bool {
        receiver.integrations.contains { integration in
            let id = IntegrationID(integration, of: receiver)
            return tables.notificationLog[LogKey(flush.groupKey, id)]?.openAlerts.isEmpty == false
                || tables.groups[flush.group].missed.contains(id)
        }
    }

    /// After a receiver was renamed, copies the acknowledged alerts from the log entry under its old name, so
    /// that it still gets their resolved notification. Other alerts need no copy, because they are notified
    /// again.
    private mutating func inheritOpenAlerts(
        _ own: Receiver, _ flush: Flush, _ marks: [AlertMarks], _ tables: Tables
    ) {
        let held = Set(
            zip(flush.snapshot, marks).filter { $1.endsQuietly || $1.muting.acknowledgedBy != nil }.map(
                \.0.hash))
        guard !held.isEmpty else { return }
        for integration in own.integrations {
            let key = LogKey(flush.groupKey, own, integration)
            guard tables.notificationLog[key] == nil, let former = entriesUnderFormerNames(key, tables).last
            else { continue }
            let open = former.openAlerts.filter(held.contains)
            let entry = LogEntry(
                key: key, timestamp: former.timestamp, firing: open, resolved: [], expiresAt: former.expiresAt
            )
            if !open.isEmpty { actions.append(.record(entry)) }
        }
    }

    /// Keeps resolved alerts in their group while an integration has yet to report their resolution.
    /// - Parameter gone: The alerts that the group is about to remove. The kept ones are removed from this
    ///   set.
    mutating func keepOpenAlerts(of gone: inout Set<AlertSlot>, after flush: Flush, _ tables: Tables) {
        guard case .onCall = flush.plan, !flush.keepsResolvedAlerts else { return }
        let unmuted = flush.remaining.map { flush.snapshot[$0].hash }
        var awaited = Set<UInt64>()
        for delivery in flush.deliveries where delivery.integration.sendResolved && !gone.isEmpty {
            let hashes = Set(tables.notificationLog[LogKey(flush.groupKey, delivery.id)]?.openAlerts ?? [])
            // An incident needs no muted end later, because the end of the alert that holds it will close it. Only a
            // former receiver waits for all its alerts, and then gets the unmuted ends together.
            let (reportsMuted, opensIncidents) = (
                delivery.integration.notifyResolvedWhenMuted, delivery.integration.opensIncidents
            )
            if reportsMuted, opensIncidents, delivery.role != .former { continue }
            awaited.formUnion(reportsMuted && !opensIncidents ? hashes : hashes.intersection(unmuted))
        }
        let staying = flush.snapshot.filter { gone.contains($0.slot) && awaited.contains($0.hash) }
        gone.subtract(staying.map(\.slot))
        watches[flush.group]?.keptAlerts = staying.map(\.hash)
    }
}

extension Flush {
    /// Whether delivery `i`, to a step's receiver or a former receiver, is not needed because another group
    /// notifies that receiver of the same alerts. Groups of routes with equal matchers have the same key, and
    /// so share their log entries.
    func isLeftToOtherGroup(_ i: Int, _ tables: Tables, at now: Timestamp) -> Bool {
        let delivery = deliveries[i]
        return Set(tables.groups[group].alerts.flatMap { tables.alerts[$0].groups }).contains { other in
            guard other != group, tables.key(of: other).sameBytes(as: groupKey) else { return false }
            let running = tables.flushes(of: other).flatMap(\.deliveries)
            if let same = running.first(where: { $0.id == delivery.id && $0.isDelivering }) {
                // If this delivery is for an escalation step, drop it only if the other one is for a step
                // too.
                return delivery.reason.escalation == nil || same.reason.escalation != nil
            }
            let route = tables.route(of: other)
            let own = tables.ownRecipient(of: route, at: now)
            guard delivery.role == .former, delivery.integration.after == .zero,
                own.name.sameBytes(as: delivery.receiver.name)
            else { return false }
            return delivery.integration.notifyResolvedWhenMuted
                || tables.settings.intervals(muting: route.route, at: now).isEmpty
        }
    }
}
