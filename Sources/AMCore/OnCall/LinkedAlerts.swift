package import AMText

/// The alerts that an acknowledgement link refers to: those of its notification that still fire.
///
/// The link's token is too short to list the alerts. It identifies the group and the receiver, and the
/// notification log says which alerts that receiver was sent.
package struct LinkedAlerts: Sendable {
    /// Why a link finds no alerts.
    package enum Absence: Sendable {
        /// This node has seen all of them resolve.
        case resolved
        /// Alerts of the group fire, but they are newer or the receiver was not notified of them.
        case othersFire
        /// This node does not know them, so they may still fire.
        case unknown
    }

    /// The receiver of the notification, or empty if this node does not know it.
    package var receiver = ""
    /// The labels of the group or, if the group is gone, the labels that the alerts have in common. They
    /// are for display, so those that a manual page has borrowed are left out.
    package var groupLabels = LabelSet()
    package var labelSets: [LabelSet] = []
    /// The alerts that the notification log confirms as sent to the receiver.
    package var sent: [NotifiedAlert] = []
    /// The slots of the linked alerts, by the index of the link's group. A link for several groups has
    /// several keys.
    package var slotsByGroup: [GroupIndex: [AlertSlot]] = [:]
    /// When the oldest of the linked alerts began.
    package var since: Timestamp?
    /// The number of unmuted alerts that joined the group after the notification. The link does not
    /// acknowledge them.
    package var newerCount = 0
    /// The active acknowledgements of these alerts, in the order of creation. Empty unless every alert is
    /// acknowledged.
    package var acknowledgements: [Silence] = []
    /// Why the link finds no alerts, or nil if it finds some.
    package var absence: Absence?

    /// Whether the group still has an alert that was reported to the receiver as firing, and that nobody has
    /// acknowledged or silenced. This includes an alert that is inhibited now, or was resolved since the last
    /// flush. Such an alert may need attention again soon, and no new message would announce that.
    private(set) var hasUnanswered = false
    /// The linked alerts, in the same order as `labelSets`.
    private(set) var alerts: [Alert] = []
    /// The active acknowledgements that a link or a button has made, and that can be extended because they
    /// cover no firing alerts besides these. Sorted by number.
    private(set) var extendableAcknowledgements: [(number: SilenceNumber, silence: Silence)] = []
    package let link: AckLink
    /// One phone call or SMS can cover several groups (a `Bundle`). Its link then has one part for each group
    /// with alerts to acknowledge. Empty for other links.
    private(set) var parts: [LinkedAlerts] = []

    /// - Parameter freeSince: If set, only alerts are included that have been neither silenced nor
    ///   acknowledged since this time, and are not inhibited now.
    package init(_ link: AckLink, in view: AlertmanagerView, at now: Timestamp, freeSince: Timestamp? = nil) {
        let entries = view.logEntries(ofGroups: [link.groupHash])[link.groupHash] ?? []
        if case .bundle(let bundle) = entries.first.flatMap(LogRecord.init) {
            self.init(link, of: bundle, in: view, at: now)
        } else {
            self.init(link, LoggedAlerts(link, entries), in: view, at: now, freeSince: freeSince)
        }
    }

    /// Returns the linked alerts that are unconfirmed, each with the time at which it resolves unless its
    /// sender repeats it.
    package func unconfirmed(in view: AlertmanagerView, at now: Timestamp) -> [Fingerprint: Timestamp] {
        var ends: [Fingerprint: Timestamp] = [:]
        for alert in alerts + parts.flatMap(\.alerts) {
            ends[alert.fingerprint] = view.unconfirmedUntil(alert.times, at: now)
        }
        return ends
    }

    /// Collects the alerts of all groups of a bundle. An alert that is in several groups is included once.
    private init(_ link: AckLink, of bundle: Bundle, in view: AlertmanagerView, at now: Timestamp) {
        self.link = link
        receiver = view.settings.receiver(of: link) ?? ""
        let entries = view.logEntries(ofGroups: Set(bundle.links.map(\.groupHash)))
        var (claimed, absences) = (Set<Fingerprint>(), Set<Absence>())
        for var own in bundle.links {
            own.sentAt = link.sentAt
            let logged = LoggedAlerts(own, entries[own.groupHash] ?? [])
            let part = LinkedAlerts(own, logged, in: view, at: now, without: claimed)
            claimed.formUnion(part.alerts.map(\.fingerprint))
            if let absence = part.absence { absences.insert(absence) } else { parts.append(part) }
        }
        (labelSets, sent) = (parts.flatMap(\.labelSets), parts.flatMap(\.sent))
        for part in parts { slotsByGroup.merge(part.slotsByGroup, uniquingKeysWith: +) }
        groupLabels = LabelSet(commonTo: parts.map(\.groupLabels))
        since = parts.compactMap(\.since).min()
        if parts.allSatisfy({ !$0.acknowledgements.isEmpty }) {
            acknowledgements = parts.flatMap(\.acknowledgements)
        }
        if parts.isEmpty {
            absence = [.othersFire, .unknown, .resolved].first(where: absences.contains) ?? .unknown
        }
    }

    /// - Parameter claimed: Alerts to leave out.
    private init(
        _ link: AckLink, _ logged: LoggedAlerts, in view: AlertmanagerView, at now: Timestamp,
        freeSince: Timestamp? = nil, without claimed: Set<Fingerprint> = []
    ) {
        self.link = link
        let index = view.group(of: link)
        let group = index.flatMap { view.groups[$0] }
        receiver = logged.receiver ?? view.settings.receiver(of: link) ?? ""
        var reader = StatusReader(view, at: now)
        let known = logged.alerts(of: group, in: view).map { slot, hash in
            Candidate(
                slot: slot, alert: view.alerts[taken: slot], hash: hash, status: reader.status(of: slot),
                isOpen: logged.open.contains(hash))
        }
        hasUnanswered = known.contains { one in
            let muting = view.silences.muting(of: one.alert, at: now)
            return one.isOpen && !one.alert.groups.isEmpty && !muting.isSilenced
                && muting.acknowledgedBy == nil
        }
        let firing = known.filter {
            !view.isResolved($0.alert.times, at: now) && !claimed.contains($0.alert.fingerprint)
        }
        var chosen = Self.choose(firing.filter { !$0.isNewer(than: link) }, isLogged: logged.isCurrent)
        if let freeSince {
            chosen = chosen.filter {
                $0.status.isActive && view.hasNoSilenceEnded($0.alert, after: freeSince, at: now)
            }
        }
        alerts = chosen.map(\.alert)
        labelSets = alerts.map { view.labels.set($0.labels) }
        groupLabels =
            (group.map { view.labels.set($0.labels) } ?? LabelSet(commonTo: labelSets)).withoutBorrowed
        sent = zip(chosen, labelSets).filter(\.0.isOpen).map {
            $0.notified(labels: $1, newSince: logged.newSince)
        }
        since = alerts.map(\.times.beganAt).min()
        newerCount = firing.count { $0.status.isActive } - chosen.count { $0.status.isActive }
        if !chosen.isEmpty {
            if let index { slotsByGroup[index] = chosen.map(\.slot) }
            findAcknowledgements(in: view, at: now)
        } else if !firing.isEmpty {
            absence = .othersFire
        } else {
            let hasEnded =
                logged.isCurrent
                ? logged.open.isSubset(of: known.map(\.hash))
                : known.contains { $0.alert.times.startsAt == link.latestStart }
            absence = hasEnded && !view.mayHaveMovedAlerts(of: link, at: now) ? .resolved : .unknown
        }
    }

    /// Returns the alerts that were in the notification, out of `candidates`, which began early enough for
    /// it.
    /// - Parameter isLogged: Whether the notification log has this notification or a later one.
    private static func choose(_ candidates: [Candidate], isLogged: Bool) -> [Candidate] {
        let possible = isLogged ? candidates.filter(\.isOpen) : candidates
        // Muted alerts were not in the notification, unless all of its alerts were muted since.
        let unmuted = possible.filter { $0.status.isActive || $0.status.isAcknowledged }
        let counted = unmuted.isEmpty ? possible : unmuted
        // If the log lacks the notification, assume that it had the alerts that the log lists as firing, and
        // all alerts that began after those.
        guard let newest = counted.filter(\.isOpen).map(\.alert.times.beganAt).max() else { return counted }
        return counted.filter { $0.isOpen || $0.alert.times.beganAt > newest }
    }

    private mutating func findAcknowledgements(in view: AlertmanagerView, at now: Timestamp) {
        var holding = Set<SilenceNumber>()
        var isEachHeld = true
        for alert in alerts {
            let numbers = alert.silences.filter {
                let silence = view.silences[taken: $0]
                return silence.holds(alert.times, at: now)
                    && silence.escalationTime(of: alert.fingerprint) == nil
            }
            holding.formUnion(numbers)
            if numbers.isEmpty { isEachHeld = false }
        }
        let running = holding.sorted().map { (number: $0, silence: view.silences[taken: $0]) }
        if isEachHeld { acknowledgements = running.map(\.silence) }
        let ofLinks = running.filter { Self.isOfLink(comment: $0.silence.comment) }
        guard !ofLinks.isEmpty else { return }
        var known: [Fingerprint: AlertTimes] = [:]
        view.alerts.forEach { _, alert in
            if let alert { known[alert.fingerprint] = alert.times }
        }
        let own = Set(alerts.map(\.fingerprint))
        let hasMovingStart = alerts.contains(where: \.times.hasMovingStart)
        // Extending an acknowledgement must not acknowledge alerts other than the link's. So check the other
        // alerts in its list:
        // - If this node has the alert, it must be resolved. The acknowledgement must also cover it already,
        //   because another sender may still repeat it as firing.
        // - If this node lacks the alert, it may have begun a new incident. So the extension must not raise
        //   the time up to which the acknowledgement covers alerts.
        extendableAcknowledgements = ofLinks.filter { [link] _, silence in
            let keepsLimit = !hasMovingStart && link.latestStart <= silence.acknowledgesUpTo ?? .zero
            return silence.terms.listedAlerts?.filter { !own.contains($0) }.allSatisfy { listed in
                known[listed].map { view.isResolved($0, at: now) && silence.holds($0, at: now) } ?? keepsLimit
            } == true
        }
    }
}

/// An alert that the notification of a link may have had.
private struct Candidate {
    var slot: AlertSlot
    var alert: Alert
    var hash: UInt64
    var status: AlertStatus
    /// Whether the link's receiver was notified that it fires, and not yet that it is resolved.
    var isOpen: Bool

    func notified(labels: LabelSet, newSince: Timestamp?) -> NotifiedAlert {
        var notified = NotifiedAlert(
            fingerprint: alert.fingerprint, labels: labels, annotations: alert.annotationsAndURL.annotations,
            generatorURL: "", times: alert.times, isResolved: false)
        notified.acknowledgedBy = status.acknowledgedBy ?? ""
        if let newSince { notified.isNew = newSince <= alert.times.startsAt }
        return notified
    }

    func isNewer(than link: AckLink) -> Bool {
        alert.times.beganAt > link.latestStart && !(isOpen && alert.times.hasMovingStart)
    }
}

/// What the notification log has on the group and the receiver of a link. It outlasts a reload that replaces
/// the group, and a new node gets it from its peers.
private struct LoggedAlerts {
    private(set) var receiver: String?
    /// Hashes of the alerts that were reported as firing and not yet as resolved.
    private(set) var open = Set<UInt64>()
    /// Hashes of the alerts that the last notifications reported as resolved.
    private var resolved = Set<UInt64>()
    /// Whether it has the link's notification or a later one.
    private(set) var isCurrent = false
    /// The earliest start of the alerts that were new in the link's notification. It is read from the first
    /// log entry at or after the link's time.
    private(set) var newSince: Timestamp?

    /// - Parameter ofGroup: The entries of the link's group.
    init(_ link: AckLink, _ ofGroup: [LogEntry]) {
        let entries = ofGroup.filter {
            AckLink.hash(receiver: $0.key.receiver) == link.receiverHash && $0.key.isOfGroup
        }
        receiver = entries.first?.key.receiver
        let current = entries.filter { Self.isCurrent($0, for: link) }
        isCurrent = !current.isEmpty
        newSince = current.min { $0.timestamp < $1.timestamp }?.newSince
        for entry in isCurrent ? current : entries {
            // Use the open alerts that the entry's author has published, not those that this node has
            // computed (`stillOpen`). A peer may have reported the latter as resolved while this node was
            // down.
            open.formUnion(entry.firing + entry.publishedOpen)
            resolved.formUnion(entry.resolved)
        }
    }

    /// Whether an entry is of the link's notification or a later one.
    ///
    /// A link stores whole seconds. With `group_wait: 0s`, a group can be reported as resolved and fire again
    /// within one. The first of these entries has no open alert, so it cannot be that of the link.
    private static func isCurrent(_ entry: LogEntry, for link: AckLink) -> Bool {
        guard entry.timestamp.seconds == link.sentAt.seconds else { return entry.timestamp > link.sentAt }
        return !entry.firing.isEmpty || !entry.publishedOpen.isEmpty
    }

    /// The alerts of the group, and the logged ones that a reload has moved to other groups.
    func alerts(of group: Group?, in view: AlertmanagerView) -> [(slot: AlertSlot, hash: UInt64)] {
        func hashed(_ slot: AlertSlot) -> (slot: AlertSlot, hash: UInt64) {
            (slot, AlertHash.hash(of: view.alerts[taken: slot].labels, view.labels))
        }
        let members = group?.alerts.map(hashed) ?? []
        let missing = open.union(resolved).subtracting(members.map(\.hash))
        guard !missing.isEmpty else { return members }
        let all = view.alerts.indices.filter { view.alerts[$0] != nil }
        return members + all.map(hashed).filter { missing.contains($0.hash) }
    }
}

extension Silence {
    /// Whether this is an active acknowledgement, and an alert with these times began early enough to be
    /// covered by it.
    fileprivate func holds(_ times: AlertTimes, at now: Timestamp) -> Bool {
        effect(onAlertSince: times.beganAt) == .holds && state(at: now) == .active
    }
}

extension Settings {
    fileprivate func receiver(of link: AckLink) -> String? {
        receivers.first { AckLink.hash(receiver: $0.name) == link.receiverHash }?.name
    }
}

extension AlertmanagerView {
    /// The entries of the notification log, by the hashes of their groups' keys.
    func logEntries(ofGroups hashes: Set<UInt64>) -> [UInt64: [LogEntry]] {
        var found: [UInt64: [LogEntry]] = [:]
        // any order, they end up in sets
        logEntries.forEach { _, entry in
            guard let entry, case let hash = TextHash.of(entry.key.groupKey), hashes.contains(hash)
            else { return }
            found[hash, default: []].append(entry)
        }
        return found
    }

    /// Whether a reload or a restart may have moved alerts of the link's notification to other groups. This
    /// is assumed if the routes may have changed since the notification, and some firing alert is old enough
    /// to have been in it. The notification log cannot confirm a move, because the old group's next
    /// notification overwrites the entry that listed the alert.
    fileprivate func mayHaveMovedAlerts(of link: AckLink, at now: Timestamp) -> Bool {
        guard routedAt.seconds > link.sentAt.seconds else { return false }
        return alerts.indices.contains { slot in
            guard let times = alerts[slot]?.times else { return false }
            return times.beganAt <= link.latestStart && !isResolved(times, at: now)
        }
    }

    /// Of several groups with the link's key, the index of the one that notifies its receiver.
    fileprivate func group(of link: AckLink) -> GroupIndex? {
        var found: GroupIndex?
        for index in groups.indices {
            guard let group = groups[index], group.keyHash == link.groupHash || group.keyHash == 0 else {
                continue
            }
            let route = routes.entries[group.route]
            let key = GroupKey.text(routeKey: route.key, labels: labels.set(group.labels))
            guard TextHash.of(key) == link.groupHash else { continue }
            found = index
            if route.recipients.contains(where: { AckLink.hash(receiver: $0.name) == link.receiverHash }) {
                break
            }
        }
        return found
    }
}
