internal import AMText

/// Says what the shadow's pipeline decided about a notification that differs, as `amtool alert explain` would.
struct DifferenceWords {
    private let notification: ComparedNotification
    /// The first unexplained alert, and how many there are.
    private let hash: UInt64
    private let count: Int
    private let known: KnownAlerts
    private let tables: Tables
    private let now: Timestamp

    /// - Parameter alerts: The unexplained ones; at least one.
    init(
        _ notification: ComparedNotification, alerts: [UInt64], _ known: KnownAlerts, _ tables: Tables,
        at now: Timestamp
    ) {
        (self.notification, hash, count) = (notification, alerts[0], alerts.count)
        (self.known, self.tables, self.now) = (known, tables, now)
    }

    var withoutPartner: ShadowDifference {
        notification.side == .peers
            ? notification.difference(.onlyTheirs, whyNotSent) : notification.difference(.onlyOurs, whySent)
    }

    var otherAlerts: ShadowDifference {
        let name = known.slot(of: hash, tables).map { labels(of: $0).description } ?? "an alert"
        let alerts = count > 1 ? "\(name) and \(count - 1) more" : name
        return notification.difference(
            .otherAlerts,
            notification.side == .peers
                ? "only theirs has \(alerts): \(whyNotSent)" : "only ours has \(alerts): \(whySent)")
    }

    private var whySent: String {
        let counts = "\(notification.firing.count) firing, \(notification.resolved.count) resolved"
        let reason = "\((notification.reason ?? .unknown).rawValue), \(counts)"
        guard let time = otherSideSentAt else { return reason }
        let anew = notification.endedSilently.contains(hash) ? ", but one has ended and fires anew" : ""
        return "\(reason); they had sent these alerts at \(time)\(anew)"
    }

    private var whyNotSent: String {
        let fires = notification.firing.contains(hash)
        switch known.standing(of: hash, for: notification.key, at: notification.time, tables, now: now) {
        case .unknown: return "no such alert here"
        case .routedElsewhere(let slot): return routes(of: slot)
        case .inhibited(let source): return "inhibited by \(labels(of: source))"
        case .muted(let intervals): return "muted by \(intervals.joined(separator: ", "))"
        case .silenced(let silence): return "silenced by \(silence.id) of \(silence.createdBy)"
        case .firing where !fires: return "the alert still fires here"
        case .resolved where fires: return "the alert is resolved here"
        case .firing, .resolved:
            return otherSideSentAt.map { "we had sent these alerts at \($0)" } ?? nextFlush
        }
    }

    private var otherSideSentAt: String? {
        guard let entry = notification.otherSide, notification.firing.contains(hash),
            entry.firing.contains(hash)
        else { return nil }
        return entry.timestamp.rfc3339(fractionDigits: 0)
    }

    private func routes(of slot: UInt32) -> String {
        let labels = labels(of: slot)
        let groups = tables.matchedRoutes(of: slot).map {
            let key = GroupKey.text(routeKey: $0.key, labels: $0.route.groupBy.groupLabels(of: labels))
            return "\($0.receiver.name), in the group \(key)"
        }
        return "routed to " + groups.joined(separator: "; and to ")
    }

    private var nextFlush: String {
        let groups = known.slot(of: hash, tables).map { Array(tables.alerts[$0].groups) } ?? []
        let group = groups.first { tables.key(of: $0).sameBytes(as: notification.key.groupKey) }
        let next = group.map { "; next flush \(tables.groups[$0].dueWall.rfc3339(fractionDigits: 0))" }
        return "not notified of this yet" + (next ?? "")
    }

    private func labels(of slot: UInt32) -> LabelSet { tables.labels.texts.set(tables.alerts[slot].labels) }
}
