package import AMText

/// The limits of inbound alerts in the engine.
package struct InboundAlertLimits: Sendable {
    /// How many inbound alerts are accepted beyond the limits on alerts, and kept by a safe start.
    package var reserve = 2_000
    /// The maximum number of records in the notification log. There is one for each alert, and one for each
    /// identity.
    package var records = 20_000
    /// How long a record outlasts its alert or its recovery.
    package var recordLife: GoDuration = .hours(24)

    package init() {}
}

/// Reserved capacity for inbound alerts that the limits against alert storms would drop. Those limits assume
/// that the sender repeats its alerts.
struct InboundReserve: Sendable {
    private var left: Int
    private var weights: [Fingerprint: Int] = [:]

    init(_ limits: InboundAlertLimits) { left = limits.reserve }

    mutating func admits(_ body: AlertBody) -> Bool {
        let (alert, weight) = (body.fingerprint, AlertLimit.weight(of: body))
        if weights[alert] != nil { return true }
        guard weight <= left else { return false }
        (weights[alert], left) = (weight, left - weight)
        return true
    }

    mutating func remove(_ alert: Fingerprint) { left += weights.removeValue(forKey: alert) ?? 0 }

    /// Frees the capacity of the alerts whose resolution has been notified.
    mutating func removeEnded(_ tables: Tables, at now: Timestamp) {
        // any order, each is decided by itself
        for alert in Array(weights.keys) {
            guard let slot = tables.alerts.find(alert), tables.alerts[slot].groups.isEmpty else { continue }
            if tables.isResolved(slot, at: now) { remove(alert) }
        }
    }
}
