package import AMText

/// The limits of inbound alerts in the engine.
package struct InboundAlertLimits: Sendable {
    /// How many inbound alerts are accepted beyond the limits on alerts. After repeated crashes the node may
    /// drop its stored alerts at startup (a *safe start*), but it keeps up to this many inbound alerts.
    package var reserve = 2_000
    /// The maximum number of records about inbound alerts in the notification log: one `InboundOrigin` for
    /// each alert, and one `InboundState` for each set of `identified_by` values.
    package var records = 20_000
    /// How long a record is kept after its alert has expired or was resolved.
    package var recordLife: GoDuration = .hours(24)

    package init() {}
}

/// Reserved capacity for inbound alerts that the limits against alert storms would drop. Those limits assume
/// that a dropped alert is sent again, but a service usually calls a webhook only once.
struct InboundReserve: Sendable {
    private(set) var left: Int
    private(set) var weights: [Fingerprint: Int] = [:]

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
