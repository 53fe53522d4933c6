package import AMText

/// The parameters of the limit on all alerts (`AlertLimit`) and of `SafeStart`.
package struct OverloadLimits: Sendable {
    /// While alerts are rejected: how often resolved alerts are removed to free capacity, and how often the
    /// rejections are logged.
    package var reviewInterval: GoDuration = .seconds(10)
    package var logInterval: GoDuration = .minutes(1)
    /// While the limit is reached, the pause after a search for resolved alerts has covered the whole table.
    /// Without it, each new alert of a storm would start a search.
    package var searchPause: GoDuration = .seconds(1)
    /// How long the status shows a warning after the last rejection. Prometheus resends an alert sooner than
    /// this, so the warning stays for as long as the alert is rejected.
    package var warningKept: GoDuration = .minutes(5)

    /// A run of the server counts as successful if it lasted this long or ended with a clean shutdown.
    package var minSuccessfulRun: GoDuration = .minutes(10)
    /// The number of unsuccessful runs in a row that triggers a safe start, which may drop the stored alerts
    /// and groups to break a crash loop.
    package var shortStarts = 3
    /// A safe start keeps the stored state if it has at most this many alerts and this many groups, because
    /// so few cannot have caused the crashes.
    package var harmlessStateSize = 10_000
    /// How many alerts that nobody will post again a safe start keeps (`UnrepeatedAlerts`), and how many of
    /// them may have the same name.
    package var unrepeatedAlerts = 2_000
    package var unrepeatedAlertsPerName = 100
    /// A safe start may lower the limit on all alerts. This is how long it stays lowered.
    package var safeTime: GoDuration = .minutes(30)

    package init() {}
}
