internal import AMText

/// What a flush of this node would do with an alert, for one group and integration.
enum AlertStanding: Sendable {
    case unknown
    /// Its routes lead to other groups or receivers.
    case routedElsewhere(AlertSlot)
    case inhibited(by: AlertSlot)
    case muted(by: [String])
    case silenced(by: Silence)
    case firing
    case resolved

    /// Whether the alert belongs to the group. If not, its standing does not depend on the time.
    var isInGroup: Bool {
        switch self {
        case .unknown, .routedElsewhere: false
        case .inhibited, .muted, .silenced, .firing, .resolved: true
        }
    }

    var isMuted: Bool { isInGroup && !fits(firing: true) && !fits(firing: false) }

    /// Whether a notification could list the alert as firing, or as resolved.
    func fits(firing: Bool) -> Bool {
        switch self {
        case .firing: firing
        case .resolved, .unknown: !firing
        case .routedElsewhere, .inhibited, .muted, .silenced: false
        }
    }
}

/// Finds the shadow's alerts by their hashes, which is all that the peers' log entries contain. It also
/// remembers each alert's recent history, to explain differences.
struct KnownAlerts: Sendable {
    private struct Known: Sendable {
        let fingerprint: Fingerprint
        /// When it was last seen muted, or in a state that did not last.
        var interruptedAt = Timestamp.zero
        /// The last time at which the alert was firing, as far as flushes have seen.
        var firedUntil = Timestamp.epoch
        /// How long the alert was resolved before its latest incident began.
        var pause: GoDuration?
        var startsAt = Timestamp.zero
        /// The groups and integrations in which the peers have notified of it.
        var theirKeys: [LogKey] = []
    }

    private var byAlertHash: [UInt64: Known] = [:]

    mutating func add(_ slot: AlertSlot, _ tables: Tables) {
        let hash = tables.hash(of: slot)
        if byAlertHash[hash] == nil {
            byAlertHash[hash] = Known(fingerprint: tables.alerts[slot].fingerprint)
        }
    }

    mutating func removeUnknown(_ tables: Tables) {
        // any order, it stays a dictionary
        byAlertHash = byAlertHash.filter { tables.alerts.find($0.value.fingerprint) != nil }
    }

    mutating func markInterruption(of hash: UInt64, at moment: Timestamp) {
        byAlertHash[hash]?.interruptedAt = moment
    }

    /// Records the state in which a flush has found an alert.
    mutating func updateTimes(_ alert: Flush.FlushAlert, isMuted: Bool, at moment: Timestamp) {
        guard var one = byAlertHash[alert.hash] else { return }
        if isMuted { one.interruptedAt = moment }
        if alert.times.startsAt > one.firedUntil { one.pause = alert.times.startsAt - one.firedUntil }
        one.startsAt = alert.times.startsAt
        one.firedUntil = alert.isResolved ? alert.times.endsAt : moment
        byAlertHash[alert.hash] = one
    }

    mutating func addKey(ofPeers entry: LogEntry) {
        for hash in entry.firing where byAlertHash[hash]?.theirKeys.contains(entry.key) == false {
            byAlertHash[hash]?.theirKeys.append(entry.key)
        }
    }

    /// The groups and integrations in which the peers have notified a receiver of an alert.
    func theirKeys(of hash: UInt64, to receiver: String) -> [LogKey] {
        byAlertHash[hash]?.theirKeys.filter { $0.receiver.sameBytes(as: receiver) } ?? []
    }

    func hasFiredAgain(_ hash: UInt64, within time: GoDuration) -> Bool {
        byAlertHash[hash]?.pause.map { $0 < time } ?? false
    }

    func hasBegun(_ hash: UInt64, after moment: Timestamp) -> Bool {
        byAlertHash[hash].map { $0.startsAt > moment } ?? false
    }

    func wasInterrupted(_ hash: UInt64, since moment: Timestamp) -> Bool {
        byAlertHash[hash].map { $0.interruptedAt >= moment } ?? false
    }

    func slot(of hash: UInt64, _ tables: Tables) -> AlertSlot? {
        byAlertHash[hash].flatMap { tables.alerts.find($0.fingerprint) }
    }

    func group(of hash: UInt64, for key: LogKey, _ tables: Tables) -> GroupIndex? {
        let groups = slot(of: hash, tables).map { Array(tables.alerts[$0].groups) } ?? []
        return groups.first { tables.key(of: $0).sameBytes(as: key.groupKey) }
    }

    func alert(_ hash: UInt64, _ tables: Tables) -> ShadowDifference.Alert? {
        slot(of: hash, tables).map {
            let alert = tables.alerts[$0]
            return .init(alert.fingerprint, labels: tables.labels.texts.set(alert.labels).description)
        }
    }

    func start(of hash: UInt64, _ tables: Tables) -> Timestamp? {
        slot(of: hash, tables).map { tables.alerts[$0].times.startsAt }
    }

    /// Returns the route whose timers apply to a log entry. Normally this is the route of the entry's group.
    /// A peer may have a route that the shadow lacks, and then a route of one of the entry's alerts is used.
    func route(of entry: LogEntry, _ tables: Tables) -> Route {
        let slot = (entry.firing + entry.resolved).lazy.compactMap { self.slot(of: $0, tables) }.first
        let ofAlert = slot.map(tables.matchedRoutes) ?? []
        let own =
            ofAlert.first { $0.notifies(entry.key) } ?? tables.routes.entries.first { $0.notifies(entry.key) }
        return (own ?? ofAlert.first ?? tables.routes.entries[0]).route
    }

    /// The standing of an alert at `moment`. For a past time this is an estimate from the current tables.
    func standing(of hash: UInt64, for key: LogKey, at moment: Timestamp, _ tables: Tables, now: Timestamp)
        -> AlertStanding
    {
        guard let slot = slot(of: hash, tables) else { return .unknown }
        // An alert fires even if its start is in the future.
        func hadBegun(_ slot: AlertSlot) -> Bool {
            let start = tables.alerts[slot].times.startsAt
            return start <= moment || start > now
        }
        let labels = tables.labels.texts.set(tables.alerts[slot].labels)
        let route = tables.matchedRoutes(of: slot).first { entry in
            entry.notifies(key)
                && GroupKey.text(routeKey: entry.key, labels: entry.route.groupBy.groupLabels(of: labels))
                    .sameBytes(as: key.groupKey)
        }
        guard let route else { return .routedElsewhere(slot) }
        if let source = tables.inhibitor(of: slot, at: moment), hadBegun(source) {
            return .inhibited(by: source)
        }
        let intervals = tables.settings.intervals(muting: route.route, at: moment)
        if !intervals.isEmpty { return .muted(by: intervals) }
        var silence: Silence?
        _ = tables.silences.slots.muting(of: tables.alerts[slot], at: moment) { found, effect in
            if effect == .mutes { silence = silence ?? found }
        }
        if let silence { return .silenced(by: silence) }
        return hadBegun(slot) && !tables.isResolved(slot, at: moment) ? .firing : .resolved
    }
}

extension Tables {
    /// The routes that an alert matches.
    func matchedRoutes(of slot: AlertSlot) -> [RouteTable.Entry] {
        routeSets.lists[Int(alerts[slot].routeSet)].map { routes.entries[$0] }
    }
}

extension RouteTable.Entry {
    /// Whether its groups may have log entries with this key.
    fileprivate func notifies(_ logKey: LogKey) -> Bool {
        logKey.groupKey.utf8.starts(with: "\(key):".utf8)
            && recipient(named: logKey.receiver).integration(logKey.integrationID) != nil
    }
}
