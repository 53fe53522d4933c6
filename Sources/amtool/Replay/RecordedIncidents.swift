import AMCore
import AMText

/// The periods in which each alert fired, as far as the records show.
struct RecordedIncidents {
    struct Incident {
        let alert: Fingerprint
        /// The start according to the sender, or nil if it is not known.
        var startsAt: Timestamp?
        /// When the server received it, or nil if that is not recorded.
        var arrival: Timestamp?
        /// The latest time at which it is known to have fired.
        var lastSeen: Timestamp
        /// Nil if it still fires.
        var end: Timestamp?
    }

    /// All incidents. The incidents of one alert are in chronological order.
    private(set) var all: [Incident] = []
    /// The position of each alert's latest incident.
    private var latest: [Fingerprint: Int] = [:]
    private var notified: Set<Fingerprint> = []

    /// How many alerts are known only from notifications, which do not show when they began and ended.
    var unrecorded: Int { notified.count { latest[$0] == nil } }

    /// - Parameter entries: The oldest comes first.
    init(_ entries: [RecordedPast.Entry], present: RecordedPast.Present?) {
        var starts: [Timestamp] = []
        for entry in entries {
            switch entry.content {
            case .fired(let alert, let start):
                if let open = open(alert) {
                    all[open].lastSeen = entry.time
                } else {
                    add(Incident(alert: alert, startsAt: start, arrival: entry.time, lastSeen: entry.time))
                }
            case .resolved(let alert, let start, let end): resolve(alert, start, end, at: entry.time)
            case .notified(let firing, let reason, let took) where reason != .handover && reason != .silenced:
                // An export has no list of current alerts, so an alert that fires throughout the export
                // appears only in repeated notifications. Create an incident for such an alert.
                let isOld = present == nil && reason == .repeatIntervalElapsed
                for alert in firing { see(alert, at: entry.time - took, isOld: isOld) }
            case .serverStarted: starts.append(entry.time)
            case .notified, .silence, .muted: break
            }
        }
        if let present { compare(with: present, starts: starts) }
    }

    private func open(_ alert: Fingerprint) -> Int? {
        latest[alert].flatMap { all[$0].end == nil ? $0 : nil }
    }

    private mutating func add(_ incident: Incident) {
        latest[incident.alert] = all.count
        all.append(incident)
    }

    private mutating func see(_ alert: Fingerprint, at time: Timestamp, isOld: Bool) {
        if let open = open(alert) {
            all[open].lastSeen = max(all[open].lastSeen, time)
        } else if isOld, latest[alert] == nil {
            add(Incident(alert: alert, lastSeen: time))
        } else {
            notified.insert(alert)
        }
    }

    /// Ends an incident at the alert's `endsAt`, not at the record's time, because an expiry is recorded only
    /// at the next flush. But if the sender has backdated `endsAt` to a time when the alert was still seen
    /// firing, the record's time is used.
    private mutating func resolve(
        _ alert: Fingerprint, _ start: Timestamp, _ end: Timestamp, at time: Timestamp
    ) {
        if let open = open(alert) {
            all[open].startsAt = all[open].startsAt ?? start
            all[open].end = end > all[open].lastSeen ? min(end, time) : time
        } else if latest[alert].flatMap({ all[$0].end }).map({ start > $0 }) ?? true {
            add(Incident(alert: alert, startsAt: start, lastSeen: start, end: min(end, time)))
        }
    }

    /// Adds the server's current alerts that have no record. An alert that is gone without a recorded
    /// resolution was lost in a restart, so it ends at the first restart after it was last seen.
    private mutating func compare(with present: RecordedPast.Present, starts: [Timestamp]) {
        let firing = Set(present.alerts.map(\.alert))
        for i in all.indices where all[i].end == nil && !firing.contains(all[i].alert) {
            let lastSeen = all[i].lastSeen
            all[i].end = starts.first { $0 > lastSeen }
        }
        for (alert, since) in present.alerts where latest[alert] == nil {
            add(Incident(alert: alert, startsAt: since, lastSeen: since))
        }
    }
}
