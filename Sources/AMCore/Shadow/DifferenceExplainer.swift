internal import AMText

/// Says what the shadow's pipeline decided about a notification that differs, as `amtool alert explain` would.
struct DifferenceExplainer {
    private let notification: ComparedNotification
    /// The first unexplained alert, and how many there are.
    private let hash: UInt64
    private let count: Int
    private let known: KnownAlerts
    private let tables: Tables
    private let now: Timestamp

    /// - Parameter alerts: The hashes of the unexplained alerts. Must not be empty.
    init(
        _ notification: ComparedNotification, alerts: [UInt64], _ known: KnownAlerts, _ tables: Tables,
        at now: Timestamp
    ) {
        (self.notification, hash, count) = (notification, alerts[0], alerts.count)
        (self.known, self.tables, self.now) = (known, tables, now)
    }

    private typealias Finding = (cause: ShadowDifference.Cause, text: String)

    /// - Parameter hasPartner: Whether the other side has sent a notification of other alerts.
    func difference(hasPartner: Bool) -> ShadowDifference {
        let isTheirs = notification.side == .peers
        let (cause, text) = isTheirs ? whyNotSent : whySent
        let more = count > 1 ? " (and \(count - 1) more)" : ""
        var difference: ShadowDifference = notification.difference(
            hasPartner ? .otherAlerts : isTheirs ? .onlyTheirs : .onlyOurs, cause,
            hasPartner ? "only \(isTheirs ? "theirs" : "ours") has this alert\(more): \(text)" : text,
            alert: known.alert(hash, tables))
        if cause == .muted { difference.mutedBy = muter }
        return difference
    }

    private var muter: ShadowDifference.Muter {
        switch known.standing(of: hash, for: notification.key, at: notification.time, tables, now: now) {
        case .inhibited: .inhibition
        case .silenced: .silence
        default: .interval
        }
    }

    private var whySent: Finding {
        let counts = "\(notification.firing.count) firing, \(notification.resolved.count) resolved"
        let reason = "\((notification.reason ?? .unknown).rawValue), \(counts)"
        guard let time = otherSideSentAt else {
            let key = notification.key
            let theirs = notification.otherSide == nil ? known.theirKeys(of: hash, to: key.receiver) : []
            if theirs.isEmpty || theirs.contains(key) { return (.notSent, reason) }
            guard theirs.contains(where: { $0.groupKey.sameBytes(as: key.groupKey) }) else {
                return (.otherGroup, reason)
            }
            // The peers may lack the integration, or fail to deliver. Their log does not say which.
            let name = notification.integrationName
            return (.notSent, "\(reason); they notified \(key.receiver), but not by \(name)")
        }
        let text = "\(reason); they had sent these alerts at \(time)"
        // Scene: `a resolution during a mute, and the page for the next incident, are no differences`
        return notification.followsEnd(of: hash)
            ? (.newIncident, text + ", but one has ended and fires anew") : (.notSent, text)
    }

    private var whyNotSent: Finding {
        if lacksIntegration {
            let text = "\(notification.key.receiver) has no \(notification.integrationName) here"
            return (.otherReceiver, text)
        }
        let fires = notification.firing.contains(hash)
        if !notification.lasted(hash) {
            return (.slowerTimers, "it was over before group_wait or group_interval let us notify")
        }
        switch known.standing(of: hash, for: notification.key, at: notification.time, tables, now: now) {
        case .unknown: return (.alertMissing, "no such alert here")
        case .routedElsewhere(let slot): return routes(of: slot)
        case .inhibited(let source): return (.muted, "inhibited by \(labels(of: source))")
        case .muted(let intervals): return (.muted, "muted by \(intervals.joined(separator: ", "))")
        case .silenced(let silence): return (.muted, "silenced by \(silence.id) of \(silence.createdBy)")
        case .firing where !fires: return (.otherState, "the alert still fires here")
        case .resolved where fires: return (.otherState, "the alert is resolved here")
        case .firing, .resolved:
            return (.notDue, otherSideSentAt.map { "we had sent these alerts at \($0)" } ?? nextFlush)
        }
    }

    /// Whether the shadow's routes use the notification's receiver, but it lacks the integration.
    private var lacksIntegration: Bool {
        let key: LogKey = notification.key
        return tables.routes.entries.contains { route in
            route.recipients.contains {
                $0.name.sameBytes(as: key.receiver) && $0.integration(key.integrationID) == nil
            }
        }
    }

    private var otherSideSentAt: String? {
        guard let entry = notification.otherSide, notification.firing.contains(hash),
            entry.firing.contains(hash)
        else { return nil }
        return entry.timestamp.rfc3339(fractionDigits: 0)
    }

    private func routes(of slot: AlertSlot) -> Finding {
        let (labels, routes) = (labels(of: slot), tables.matchedRoutes(of: slot))
        let groups = routes.map {
            "\($0.receiver.name), grouped by \($0.route.groupBy.groupLabels(of: labels))"
        }
        let isSameReceiver = routes.contains { $0.receiver.name.sameBytes(as: notification.key.receiver) }
        return (
            isSameReceiver ? .otherGroup : .otherReceiver,
            "routed to " + groups.joined(separator: "; and to ")
        )
    }

    private var nextFlush: String {
        let group = known.group(of: hash, for: notification.key, tables)
        let next = group.map { "; next flush \(tables.groups[$0].dueWall.rfc3339(fractionDigits: 0))" }
        return "not notified of this yet" + (next ?? "")
    }

    private func labels(of slot: AlertSlot) -> LabelSet {
        tables.labels.texts.set(tables.alerts[slot].labels)
    }
}
