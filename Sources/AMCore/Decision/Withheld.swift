internal import AMText

/// What Alertmanager would have told an integration since its last notification, and the resolve grace has held
/// back. An alert is *expired* once Alertmanager has it as resolved.
///
/// It is part of the log entry, so it survives a restart, and the next notification of any node replaces it. Each
/// node writes its own, as it does other amendments. The entry's lists still say what the receiver was told.
struct Withheld: Sendable, Equatable {
    /// The expired alerts that would have been reported as resolved.
    var resolved: Set<UInt64> = []
    /// Other alerts of the entry that would no longer count as notified, for example because they were muted at
    /// that report. They page again if they fire unmuted.
    var dropped: Set<UInt64> = []
    /// Whether the report would have closed the incident.
    var closesIncident = false
    /// When the first grace of `resolved` ends. An alert that begins later is a new failure, and no return.
    var until = Timestamp.zero

    var isEmpty: Bool { resolved.isEmpty && dropped.isEmpty }
    var alerts: Set<UInt64> { resolved.union(dropped) }

    /// Whether an alert that the entry lists as firing pages nevertheless, if it has fired since `start`.
    /// Scene: `an alert that fails again between the end of its grace and the next flush pages`
    func pagesAgain(_ alert: UInt64, since start: Timestamp) -> Bool {
        dropped.contains(alert) || resolved.contains(alert) && start >= until
    }
}

extension LogEntry {
    private static let stateKey = "amserver_withheld"
    private static let resolvedKey = "amserver_withheld_resolved"
    private static let droppedKey = "amserver_withheld_dropped"
    private static let precedesPageKey = "amserver_precedes_page"

    var withholds: Bool { self[bound: Self.stateKey] != nil }

    /// The state has the form `closes UNTIL` or `keeps UNTIL`.
    var withheld: Withheld {
        get {
            guard let words = self[bound: Self.stateKey]?.split(separator: " "), words.count == 2 else {
                return Withheld()
            }
            return Withheld(
                resolved: Set(self[hashes: Self.resolvedKey]), dropped: Set(self[hashes: Self.droppedKey]),
                closesIncident: words[0] == "closes", until: Timestamp(rfc3339: String(words[1])) ?? .zero)
        }
        set {
            self[hashes: Self.resolvedKey] = newValue.resolved.sorted()
            self[hashes: Self.droppedKey] = newValue.dropped.sorted()
            self[bound: Self.stateKey] =
                newValue.isEmpty
                ? nil : "\(newValue.closesIncident ? "closes" : "keeps") \(newValue.until.rfc3339Nano())"
        }
    }

    /// Whether the notification had only a withheld resolution, and the page of a new alert follows.
    var precedesPage: Bool {
        get { self[bound: Self.precedesPageKey] != nil }
        set { self[bound: Self.precedesPageKey] = newValue ? "true" : nil }
    }
}
