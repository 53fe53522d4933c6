internal import AMText

/// "Escalate now" is stored as an *advance*: a record in the notification log that makes escalation steps due
/// early. So it survives a restart and reaches the peers, and the step is then sent like any other that is
/// due.
extension OnCall {
    /// Stores a request, unless somebody else has already made the same one.
    mutating func escalate(_ request: EscalationRequest, hasPeers: Bool, _ tables: Tables) {
        let moment = now.wall
        // A request may consist of several records, which reach the peers one by one. Delay its step, so that
        // the node that notifies has all records by then. Do not delay a request with a single record: an
        // acknowledgement during the delay would cancel a page that the user was promised.
        let awaitsPeers = hasPeers && request.steps.count + request.heldAlerts.count > 1
        // A receiver that already knows an escalated alert is paged again only by a step that is due after
        // the request (see `Sparing`). So the requested step must be due at least a little later than
        // `moment`.
        let dueAt = moment + (awaitsPeers ? limits.advanceDelay : .milliseconds(1))
        let acknowledgements = request.heldAlerts.sorted { $0.key < $1.key }.compactMap { id, alerts in
            tables.silences[id]?.escalating(alerts, at: moment)
        }
        guard request.heldAlerts.isEmpty || !acknowledgements.isEmpty else { return }
        let entries = request.steps.compactMap { step -> LogEntry? in
            let since = step.since ?? moment
            let known = tables.notificationLog.advances(of: step.groupKey, route: step.route, since: since)
            var all = known
            for (steps, time) in [(step.sparedCount, moment), (step.dueCount, dueAt)]
            where steps > all.last?.steps ?? 0 {
                all.append(Escalation.Advance(steps: steps, at: max(since, time), author: request.author))
            }
            guard all != known else { return nil }
            return tables.notificationLog.entry(
                for: .advances(all, groupKey: step.groupKey, route: step.route), at: moment, life: retention)
        }
        actions += acknowledgements.map { .update($0, by: request.author) }
        actions += entries.map(OnCallAction.share)
    }

    /// Copies the advances of the running escalation into the watch.
    func copyAdvancesFromLog(_ watch: inout GroupWatch, of group: GroupIndex, _ tables: Tables) {
        guard let since = watch.escalation.unacknowledgedSince else { return }
        let logged = tables.notificationLog.advances(
            of: tables.key(of: group), route: tables.route(of: group).escalationNumber, since: since)
        if logged != watch.escalation.advances, let last = logged.last { watch.expectEvent(at: last.at) }
        watch.escalation.advances = logged
    }

    /// Adds two facts to a page: whom "escalate now" would page next and, if the page is for an escalation
    /// step, why that step is due.
    func addSteps(
        to page: inout Notification, of flush: Flush, _ i: Int, _ tables: Tables, at moment: Timestamp
    ) {
        guard let escalation = watches[flush.group]?.escalation, page.needsAcknowledgement else { return }
        let route = tables.route(of: flush.group)
        let progress = StepProgress(of: escalation, on: route.route, tables.settings, at: moment)
        page.nextReceivers = progress.next(seenAt: CallKey.nextStepCutoff(ofCallAt: moment))?.receivers ?? []
        guard page.reason.announcesFiring || page.reason == .repeatIntervalElapsed,
            case .step(_, let since, _, let reason) = flush.plan.role(of: flush.deliveries[i].receiver)
        else { return }
        page.stepCause =
            switch reason {
            case .escalated(let author): .escalated(by: author)
            case .notificationFailed: .unreached(receiver: tables.ownRecipient(of: route, at: since).name)
            default: .unacknowledged(for: max(moment - since, .zero))
            }
    }

    /// Whether the receiver of a notification has responded by escalating.
    func wasEscalated(after sent: Notification) -> Bool {
        sent.parts.contains { part in
            watches.groups(withKey: part.groupKey).flatMap { watches[$0]?.escalation.advances ?? [] }.contains
            {
                $0.at >= part.flushedAt && $0.author.sameBytes(as: sent.receiver)
            }
        }
    }
}

extension NotificationLog {
    /// - Parameter since: The beginning of the escalation. Older advances belong to an earlier one.
    fileprivate func advances(of groupKey: String, route: Int, since: Timestamp) -> [Escalation.Advance] {
        guard case .advances(let all, _, _) = record(.advances(groupKey, route: route)) else { return [] }
        return all.filter { $0.at >= since }
    }
}
