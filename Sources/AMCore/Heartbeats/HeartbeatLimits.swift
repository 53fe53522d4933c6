package import AMText

/// The limits of heartbeats.
package struct HeartbeatLimits: Sendable {
    /// Beats that follow each other more closely than this make one log entry.
    package var beatSpacing: GoDuration = .seconds(1)
    /// The minimum time for which nodes keep and share the last beat.
    package var entryLife: GoDuration = .hours(365 * 24)
    /// How often the alert of a missing heartbeat is posted again, and how far ahead its `endsAt` is set.
    /// Source: Prometheus, rules/alerting.go.
    package var resend: GoDuration = .minutes(1)
    package var alertLife: GoDuration = .minutes(4)

    package init() {}
}
