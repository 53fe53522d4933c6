internal import AMText

/// A receiver that the running escalation has paged: the route's receiver, or the receiver of a step that is
/// due. It is derived from the escalation and the rotations, and is not stored.
///
/// An integration with the setting `after` waits that long after its receiver was paged, or until all of the
/// receiver's integrations without `after` have failed. This type computes when such integrations are due.
struct PagedReceiver {
    /// The receiver as the route or the step names it.
    let name: String
    /// That receiver, its stand-in, or the participant who is on call for it.
    let receiver: Receiver
    /// When the escalation reached the participant: at the first page, or at a later handover.
    private let beganAt: Timestamp
    /// Notifications before this time belong to another escalation, or to an earlier shift of the
    /// participant.
    private let since: Timestamp
    /// When the last of its integrations without `after` failed, or nil if not all have.
    private var failedAt: Timestamp?

    /// - Parameters:
    ///   - since: The time from which the escalation's steps are counted.
    ///   - cameAt: When the escalation reached the named receiver.
    ///   - moment: Decides who is on call. Not before `cameAt`.
    fileprivate init(
        of name: String, by schedule: Schedule?, on route: RouteTable.Entry, since: Timestamp,
        cameAt: Timestamp, at moment: Timestamp
    ) {
        self.name = name
        receiver = route.recipient(named: schedule?.participant(at: moment) ?? name)
        let handover: Timestamp? = schedule?.lastHandover(
            after: max(cameAt, moment - Schedule.horizon), until: moment)
        beganAt = handover ?? cameAt
        self.since = handover ?? since
    }

    fileprivate mutating func setFailedAt(from failures: [Escalation.Failure]) {
        let times = receiver.integrations.filter { $0.after == .zero }.map { integration in
            failures.first { $0.integration == IntegrationID(integration, of: receiver) }?.since
        }
        failedAt = times.contains(nil) ? nil : times.compactMap(\.self).max()
    }

    var delayed: [DelayedIntegration] {
        receiver.integrations.filter { $0.after > .zero }.map { integration in
            let usual = beganAt + integration.after
            return DelayedIntegration(
                named: name, id: IntegrationID(integration, of: receiver), since: since,
                dueAt: min(usual, max(beganAt, failedAt ?? usual)))
        }
    }
}

/// An integration with `after` whose timer has started. It may already be due.
struct DelayedIntegration: Sendable {
    /// Its receiver as the route or the step names it.
    var named: String
    var id: IntegrationID
    var since: Timestamp
    var dueAt: Timestamp

    var role: Delivery.Role { .step(named: named, since: since, dueAt: dueAt, .notAcknowledged) }
}

extension Escalation {
    /// Returns the receivers that the escalation has paged by `moment`. Empty unless the route has
    /// integrations with `after`.
    func pagedReceivers(on route: RouteTable.Entry, _ settings: Settings, at moment: Timestamp)
        -> [PagedReceiver]
    {
        guard route.hasDelays, let since = unacknowledgedSince else { return [] }
        let name = route.receiver.name
        var own = PagedReceiver(
            of: name, by: settings.schedule(named: name), on: route, since: since, cameAt: since, at: moment)
        own.setFailedAt(from: failures)
        return [own]
            + running(of: route.route, settings).filter { $0.dueAt <= moment }.map { due in
                let name = due.step.receiver
                return PagedReceiver(
                    of: name, by: due.schedule, on: route, since: due.since, cameAt: due.dueAt, at: moment)
            }
    }
}
