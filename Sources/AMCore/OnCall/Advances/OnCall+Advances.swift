internal import AMText

/// "Escalate now" is a record of the notification log. So it outlasts a restart and reaches the peers, and the step
/// is then sent like any other that is due.
extension OnCall {
    /// The entry for an advance; nil: somebody else was quicker.
    func entry(for step: EscalationRequest.Step, _ tables: Tables, at moment: Timestamp) -> LogEntry? {
        let known = tables.notificationLog.advances(of: step.groupKey, route: step.route, since: step.since)
        guard known.allSatisfy({ $0.steps < step.advance.steps }) else { return nil }
        let record = LogRecord.advances(known + [step.advance], groupKey: step.groupKey, route: step.route)
        return tables.notificationLog.entry(for: record, at: moment, life: retention)
    }

    /// Copies the advances of the running escalation into the watch.
    func followAdvances(_ watch: inout GroupWatch, of at: UInt32, _ tables: Tables) {
        guard let since = watch.escalation.unacknowledgedSince else { return }
        let logged = tables.notificationLog.advances(
            of: tables.key(of: at), route: tables.route(of: at).escalationNumber, since: since)
        if logged != watch.escalation.advances, let last = logged.last { watch.expectEvent(at: last.at) }
        watch.escalation.advances = logged
    }

    func hasNextStep(_ at: UInt32, _ tables: Tables, at moment: Timestamp) -> Bool {
        watches[at]?.escalation.nextStep(of: tables.route(of: at).route, tables.settings, at: moment) != nil
    }

    /// Whether the receiver of a notification has answered it by escalating.
    func wasEscalated(after sent: Notification) -> Bool {
        sent.parts.contains { part in
            watches.groups(withKey: part.groupKey).flatMap { watches[$0]?.escalation.advances ?? [] }.contains
            {
                $0.at >= part.flushedAt && $0.author.sameBytes(as: sent.receiver)
            }
        }
    }
}

extension Escalation {
    /// The first coming step with `if: unacknowledged` that would reach somebody new, and those that are due with it.
    /// Returns: how many steps are due then, and whom these add.
    func nextStep(of route: Route, _ settings: Settings, at now: Timestamp) -> (
        steps: Int, receivers: [String]
    )? {
        func person(_ name: String) -> String { settings.schedule(named: name)?.participant(at: now) ?? name }
        let all = running(of: route, settings)
        var reached = Set(
            ([route.receiver] + all.filter { $0.dueAt <= now }.map(\.step.receiver)).map(person))
        let steps = all.filter { $0.step.condition == .unacknowledged }
        guard let next = steps.first(where: { !reached.contains(person($0.step.receiver)) }) else {
            return nil
        }
        let due = steps.filter { $0.dueAt <= next.dueAt }
        return (due.count, due.map { person($0.step.receiver) }.filter { reached.insert($0).inserted })
    }
}

extension NotificationLog {
    /// - Parameter since: The beginning of the escalation. Older advances belong to an earlier one.
    fileprivate func advances(of groupKey: String, route: Int, since: Timestamp) -> [Escalation.Advance] {
        guard case .advances(let all, _, _) = record(.advances(groupKey, route: route)) else { return [] }
        return all.filter { $0.at >= since }
    }
}
