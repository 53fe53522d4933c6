internal import AMText

/// Breaks a crash loop. If the last few runs of the server ended soon after startup, the alerts and groups
/// from the journal are counted before they are loaded. They are dropped if there are so many that they may
/// have caused the crashes.
struct SafeStart: Sendable {
    private let shortStarts: Int
    private let limits: OverloadLimits
    private let capacity: Int
    private var alerts = 0
    private var weight = 0
    private var groups = 0
    /// The stored alerts and groups that wait to be loaded, in order, or nil if there are too many and they
    /// are dropped.
    private(set) var rows: [Change]? = []

    /// Returns nil for a normal startup.
    init?(after shortStarts: Int, _ options: EngineOptions) {
        guard shortStarts >= options.limits.overload.shortStarts else { return nil }
        self.shortStarts = shortStarts
        (limits, capacity) = (options.limits.overload, options.alertsWithinMemory)
    }

    /// If a change from the journal is a group or an alert, counts it and keeps it for later. Returns whether
    /// it did.
    mutating func holdsBack(_ change: Change) -> Bool {
        switch change {
        case .group: groups += 1
        case .alert(_, let row): (alerts, weight) = (alerts + 1, weight + AlertLimit.weight(of: row.body))
        default: return false
        }
        if max(groups, weight) > limits.harmlessStateSize { rows = nil }
        rows?.append(change)
        return true
    }

    /// The temporary limit on all alerts, well below the number that was stored. Nil if the stored alerts
    /// used less than half of the memory, so that the crashes had another cause.
    var limit: Int? {
        capacity > 0 && 2 * max(weight, groups) >= capacity
            ? max(weight, limits.harmlessStateSize, 4) / 4 : nil
    }

    /// - Parameter kept: How many alerts were restored all the same.
    func line(keeping kept: Int) -> LogLine {
        var fields = [
            LogField("starts", .int(shortStarts)), LogField("dropped_alerts", .int(alerts - kept)),
            LogField("kept_alerts", .int(kept)), LogField("dropped_groups", .int(groups)),
        ]
        if let limit {
            fields += [LogField("limit", .int(limit)), LogField("limit_for", .duration(limits.safeTime))]
        }
        let message = "Safe start after repeated crashes; dropping most of the stored alerts"
        return LogLine(.error, message, component: "journal", fields)
    }
}
