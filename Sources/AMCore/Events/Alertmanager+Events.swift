internal import AMText

/// What the engine remembers only to report events. No decision about a notification reads it.
struct EventState: Sendable {
    /// The events of this turn.
    var latest: [Event] = []
    /// By slot: the end that was reported for an alert that timed out and is still in a group.
    var reportedEnds: [UInt32: Timestamp] = [:]
    /// By index of a group: its number, and how often it was flushed.
    var flushCounts: [UInt32: (group: UInt64, count: UInt64)] = [:]
    /// The other members of the cluster.
    var members: [ClusterView.Peer] = []
    /// Built when a peer first reports a notification.
    var groupsByKey: GroupKeyIndex?
}

/// Reports what happens on this node.
extension Alertmanager {
    mutating func emit(_ event: Event) {
        if options.events != .off { events.latest.append(event) }
    }

    /// Lets the events of this turn wait for the disk.
    mutating func queueEvents() {
        guard !events.latest.isEmpty else { return }
        pending.add(.events(EventBatch(events.latest, at: now.wall, position: cluster?.position ?? 0)))
        events.latest = []
    }

    // MARK: Alerts

    mutating func emitCreated(_ slot: UInt32, _ alert: EventAlert) {
        emit(.alertCreated(alert))
        emitGrouped(slot)
    }

    mutating func emitGrouped(_ slot: UInt32) {
        guard options.events == .all else { return }
        let alert = eventAlert(slot, alerts[slot].times)
        for at in alerts[slot].groups { emit(.alertGrouped(alert, eventGroup(at))) }
    }

    /// Call before an alert gets new times, if it is resolved by the old or by the new ones.
    mutating func emitChange(of slot: UInt32, to times: AlertTimes) {
        guard options.events != .off else { return }
        if !times.isResolved(at: now.wall) {
            guard isEndReported(slot) || isResolved(slot, at: now.wall) else { return }
            emitEnd(slot, alerts[slot].times)
            events.reportedEnds[slot] = nil
            emit(.alertFiredAgain(eventAlert(slot, times)))
        } else if times.isEndedBySender || isEndReported(slot) {
            emitEnd(slot, times)
        }
    }

    /// Reports the end of an alert, once.
    private mutating func emitEnd(_ slot: UInt32, _ times: AlertTimes) {
        if !isEndReported(slot) { emit(.alertEnded(eventAlert(slot, times))) }
        if !times.isEndedBySender { events.reportedEnds[slot] = times.endsAt }
    }

    /// An end that a sender posts is reported at once, a timeout by the next flush. So the answer mostly
    /// follows from what the journal holds, and is the same after a restart.
    private func isEndReported(_ slot: UInt32) -> Bool {
        let times = alerts[slot].times
        return times.isResolved(at: now.wall)
            && (times.isEndedBySender || alerts[slot].groups.isEmpty
                || events.reportedEnds[slot] == times.endsAt)
    }

    /// Call before a group releases an alert.
    mutating func emitReleased(_ slot: UInt32, from at: UInt32) {
        guard options.events != .off else { return }
        let times = alerts[slot].times
        emitEnd(slot, times)
        if alerts[slot].groups.count == 1 { events.reportedEnds[slot] = nil }
        if options.events == .all { emit(.alertReleased(eventAlert(slot, times), eventGroup(at))) }
    }

    private func eventAlert(_ slot: UInt32, _ times: AlertTimes) -> EventAlert {
        EventAlert(alerts[slot].fingerprint, body(of: slot), times)
    }

    private func eventGroup(_ at: UInt32) -> EventGroup {
        let group = groups[at]
        return EventGroup(
            key: key(of: group), labels: labels.texts.set(group.labels),
            receiver: routes.entries[group.route].receiver.name)
    }

    // MARK: Flushes

    /// Reports the alerts that have timed out since the last flush.
    mutating func emitBegin(of flush: Flush) {
        guard options.events != .off else { return }
        for i in flush.snapshot.indices where flush.snapshot[i].isResolved {
            let slot = flush.snapshot[i].slot
            emitEnd(slot, alerts[slot].times)
        }
        guard options.events == .all else { return }
        let before = events.flushCounts[flush.group].flatMap {
            $0.group == flush.groupNumber ? $0.count : nil
        }
        events.flushCounts[flush.group] = (flush.groupNumber, (before ?? 0) + 1)
    }

    /// Reports what mutes the alerts that a stage is about to remove.
    mutating func emitMuted(_ flush: Flush, kept: [Int], _ why: Counters.Suppression) {
        guard options.events == .all else { return }
        let moment = flush.startedAt.wall
        for i in Set(flush.remaining).subtracting(kept).sorted() {
            let alert = alerts[flush.snapshot[i].slot]
            let labels = labels.texts.set(alert.labels)
            if why == .silence {
                for silence in alert.silences.compactMap({ silences.slots[Int($0)] })
                where silence.state(at: moment) == .active {
                    emit(.alertSilenced(labels, by: silence))
                }
            } else if let (rule, source) = inhibition.table.cause(of: alert, at: moment) {
                emit(
                    .alertInhibited(labels, by: alerts[source].fingerprint, settings.inhibitRules[Int(rule)]))
            }
        }
    }

    /// Call before the cursor counts the attempt.
    mutating func emitAttempt(_ flush: Flush, _ cursor: Int, _ outcome: DeliveryOutcome) {
        guard options.events != .off else { return }
        let state = flush.cursors[cursor]
        var attempt = NotificationAttempt(
            number: state.attempts + 1, reason: state.reason.rawValue, seconds: outcome.seconds)
        attempt.unreached = outcome.unreached
        if case .failed(let text, _, _) = outcome.result {
            attempt.failure = text.isEmpty ? Self.deadlineExceeded : text
        }
        var event = NotificationEvent(
            group: EventGroup(key: flush.groupKey, labels: flush.groupLabels, receiver: state.receiver.name),
            integration: (state.integration.kind, state.integration.index), alerts: state.sentAlerts,
            origin: .own(attempt))
        if options.events == .all, attempt.failure == nil {
            event.flush = NotificationEvent.FlushDetails(
                groupNumber: flush.groupNumber, number: events.flushCounts[flush.group]?.count ?? 1,
                matchers: routes.entries[groups[flush.group].route].route.matchers,
                repeatInterval: flush.repeatInterval, firing: flush.hashes(cursor, resolved: false),
                resolved: flush.hashes(cursor, resolved: true),
                muted: Set(flush.snapshot.indices).subtracting(flush.remaining).sorted().map {
                    flush.snapshot[$0].hash
                })
        }
        emit(.notification(event))
    }
}

extension AlertTimes {
    /// Whether the end had passed when it was posted.
    fileprivate var isEndedBySender: Bool { endsAt <= updatedAt }
}
