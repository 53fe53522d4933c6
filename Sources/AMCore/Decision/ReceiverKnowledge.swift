internal import AMText

/// What one integration knows about the alerts of one group. It is derived from the notification log and the group,
/// and is never stored.
struct ReceiverKnowledge: Sendable {
    /// What the integration knows about one alert.
    enum State: Sendable, CaseIterable {
        case notNotified
        /// The last notification listed it as firing.
        case firing
        /// It was notified as firing and not as resolved, but it pages again if it fires: its incident has ended
        /// without a notification, or the last notification left it out (`NextEntry`).
        case stillOpen
        /// The last notification listed it as resolved.
        case resolved

        /// Whether the receiver is waiting for its resolved notification.
        var isOpen: Bool { self == .firing || self == .stillOpen }
    }

    /// The log entry of the last notification by any node, or nil if there is none.
    let entry: LogEntry?
    /// See `LogEntry.unseen`.
    let unseen: Set<UInt64>
    let withheld: Withheld
    /// Whether a page could not be delivered, so that `notify_missed` owes a resolved notification in its place.
    var hasMissedPage = false
    /// Whether a failed attempt since the entry reached some recipients, who then know more than the log says.
    var wasPartlyNotified = false
    /// The log record of the last notice that `notify_silenced` sent.
    var lastSilenceNotice: LogEntry?
    private var states: [UInt64: State] = [:]

    init(_ entry: LogEntry?) {
        self.entry = entry
        unseen = Set(entry?.unseen ?? [])
        withheld = entry?.withheld ?? Withheld()
        guard let entry else { return }
        states.reserveCapacity(entry.firing.count + entry.stillOpen.count + entry.resolved.count)
        for hash in entry.resolved { states[hash] = .resolved }
        for hash in entry.stillOpen { states[hash] = .stillOpen }
        for hash in entry.firing { states[hash] = .firing }
        // An alert whose resolution is withheld stays listed, or a repeat would lose that. `Withholding` drops it when
        // it returns.
        // any order, each alert has its own state
        for hash in withheld.dropped.subtracting(withheld.resolved) { drop(hash) }
    }

    subscript(alert: UInt64) -> State { states[alert] ?? .notNotified }

    /// The time of the last notification, or zero if there is none.
    var notifiedAt: Timestamp { entry?.timestamp ?? .zero }
    /// Whether the last notification listed a firing alert. That alert may have left the group since.
    var hasFiring: Bool { entry?.firing.isEmpty == false }

    /// Whether the receiver has an alert as firing, or would have, had its last notification's node not lacked it.
    func lists(_ alert: UInt64) -> Bool { self[alert] == .firing || unseen.contains(alert) }

    /// Whether neither a flush nor a notification has followed an expiry, so that Alertmanager would still report it.
    func isFresh(expiryAt: Timestamp?, seenUpTo: Timestamp) -> Bool {
        expiryAt.map { $0 > max(seenUpTo, notifiedAt) } ?? false
    }

    /// Whether a muted alert that is not resolved belongs to the open incident: the last notification listed it, or
    /// it has begun since. An older one, such as a known fault that is silenced for a week, does not.
    func isIncidentHeld(by alert: AlertFacts) -> Bool {
        wasListed(alert.hash) || alert.beganAt > notifiedAt
    }

    /// Like `lists`, but also for an alert that a withheld resolution would have left out.
    func wasListed(_ alert: UInt64) -> Bool { lists(alert) || withheld.dropped.contains(alert) }

    /// Lets an alert page again if it fires.
    mutating func drop(_ alert: UInt64) {
        if self[alert] == .firing { states[alert] = .stillOpen }
    }

    mutating func forget(_ alert: UInt64) { states[alert] = nil }

    /// Marks alerts as already reported as resolved, unless the receiver is waiting for their resolution. The
    /// log entry lists only what the last notification resolved. Use this to add what earlier notifications
    /// resolved.
    mutating func addResolved(_ alerts: [UInt64]) {
        guard entry != nil else { return }
        for hash in alerts where !self[hash].isOpen { states[hash] = .resolved }
    }
}

/// The moment at which this node learned that an incident, which is one period in which an alert fires, was over.
struct IncidentEnd: Sendable {
    /// When this node knew the incident to be over, or nil for now. If a log entry from after this time lists
    /// the alert as firing, it is about the alert's next incident.
    var knownAt: Timestamp?
    /// Whether the next incident pages even an integration that is normally not paged again when an alert
    /// resolves and fires again (flaps).
    var pagesEveryIntegration: Bool

    /// Whether this incident end moves the alert from firing to still open in an entry written at
    /// `notifiedAt`.
    /// - Parameter pagesEachIncident: Whether the entry's integration is paged for an alert that flaps.
    func applies(toEntryOf notifiedAt: Timestamp, pagesEachIncident: Bool) -> Bool {
        // Scene: `the page of a peer during a flush stands although the clock was set back`
        notifiedAt <= (knownAt ?? notifiedAt) && (pagesEachIncident || pagesEveryIntegration)
    }
}
