package import AMText

/// The engine's options, set by flags. They never change while the process runs.
package struct EngineOptions: Sendable {
    /// How long ended silences and old entries of the notification log are kept.
    package var retention: GoDuration = .hours(120)
    /// How often expired silences and entries of the notification log are deleted.
    package var maintenanceInterval: GoDuration = .minutes(15)
    /// How often resolved alerts are deleted.
    package var alertGCInterval: GoDuration = .minutes(30)
    /// How long a rule evaluator's alert that expires, without being posted as resolved, waits for another
    /// update before it counts as resolved (`--alerts.resolve-grace`).
    package var resolveGrace: GoDuration = Self.defaultResolveGrace
    /// A restarted Prometheus posts an alert again after its rule's `for`, which is seldom over 15 minutes.
    package static let defaultResolveGrace: GoDuration = .minutes(20)
    /// The maximum number of alerts with one `alertname`, or 0 for no limit.
    package var perAlertnameLimit = 0
    /// The initial limit on all alerts (`AlertLimit`), or 0 for no limit.
    package var totalAlertLimit = 0
    /// How many alerts fit into the memory limit of the process or, if it has none, into the machine's
    /// memory. 0 if unknown.
    package var alertsWithinMemory = 0
    /// No group is flushed before this time. A group that is due earlier is flushed at this time.
    package var dispatchAt: SteadyTime
    /// The maximum number of silences, including expired ones, or 0 for no limit.
    package var maxSilences = 0
    /// The maximum encoded size of one silence in bytes, or 0 for no limit.
    package var maxSilenceSize = 0
    package var logSilences = false
    package var events = EventScope.off
    /// Decides which label names are valid.
    package var dialect = MatcherDialect.fallback
    /// Lines below this level are not logged.
    package var logLevel = LogLevel.info
    package var limits = Limits()
    /// The time zones that repeating silences may name.
    package var zones = ZoneDatabase { _ in nil }
    /// Settings of the cluster, or nil if the node runs alone.
    package var cluster: ClusterSettings?
    /// The ID that distinguishes this node's cluster from other clusters. Pass the last `Turn.installation`
    /// from before the restart.
    package var installation: UInt64?
    /// Whether Alertmanager's two snapshot files are written at each maintenance and at shutdown.
    package var exportsFiles = false
    /// Nil unless the node is a shadow.
    package var shadow: ShadowOptions?
    /// Whether a shadow wrote the journal, and the node is no longer a shadow.
    package var isPromoted = false

    /// Creates the default options.
    package init(dispatchAt: SteadyTime) { self.dispatchAt = dispatchAt }
}
