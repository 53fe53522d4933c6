package import AMText

/// The next page of each integration about one group, if its alerts go on firing and nobody acts.
///
/// Inhibited alerts stay inhibited, and an integration that is failing goes on failing. The times do not
/// include waits in a queue (`pause`) or for other nodes.
package struct Forecast: Sendable {
    package struct Page: Sendable {
        package var dueAt: Timestamp
        package var integration: IntegrationID
        package var reason: NotifyReason
        /// The receiver as the route or the step names it. For a schedule, `integration` is the participant's.
        package var addressee: String
        /// Whether the integration is notified only after a delay (its setting `after`).
        package var isDelayed: Bool
        /// What users call the integration's messages: `call` for a phone call, or `text message`. Empty for
        /// other integrations.
        package var medium: String
        /// Whether the integration's last attempt has failed.
        package var isRetry: Bool
        /// The alerts that it lists as firing and not acknowledged.
        package var alerts: Set<Fingerprint>
    }

    /// In the order in which they are due.
    package var pages: [Page] = []

    package init() {}

    /// One page for each escalation step, and one for each integration that its `after` setting delays.
    package var steps: [Page] {
        pages.reduce(into: []) { steps, page in
            let isListed = steps.contains { !$0.isDelayed && $0.addressee.sameBytes(as: page.addressee) }
            if page.reason.escalation != nil, page.isDelayed || !isListed { steps.append(page) }
        }
    }

    /// When an integration repeats its last notification, or nil if its next page is no repeat.
    package func repeatTime(of integration: IntegrationID) -> Timestamp? {
        pages.first { $0.integration == integration && $0.reason == .repeatIntervalElapsed }?.dueAt
    }
}

/// Makes forecasts from a view. It has no rules of its own: it puts one group into an engine without a disk or a
/// cluster, and runs that engine ahead.
package struct Forecaster: Sendable {
    /// How far a forecast looks beyond one `repeat_interval`.
    static let horizon = GoDuration.hours(8 * 24)
    /// The maximum number of points in time at which a forecast runs the engine.
    static let maxRounds = 100

    private let view: AlertmanagerView
    /// An engine with the view's configuration and silences, but without alerts.
    private let emptyEngine: Alertmanager
    /// The log entries of the requested groups.
    package let logEntries: GroupLogEntries

    /// - Parameter groups: The groups that will be asked for. Their log entries are found in one pass.
    package init(for groups: some Sequence<GroupIndex>, in view: AlertmanagerView, at now: Timestamp) {
        self.view = view
        emptyEngine = Alertmanager(forecasting: view, at: now)
        logEntries = GroupLogEntries(of: groups, in: view)
    }

    package func forecast(of index: GroupIndex) -> Forecast {
        guard let group = view.groups[index] else { return Forecast() }
        var engine = emptyEngine
        let copy = engine.load(
            group, watch: index < view.watches.endIndex ? view.watches[index] : nil,
            entries: logEntries[group], from: view)
        guard let copy else { return Forecast() }
        return engine.runAhead(copy, isFlushing: group.isFlushing)
    }
}

extension AlertmanagerView {
    func key(of group: Group) -> String {
        GroupKey.text(routeKey: routes.entries[group.route].key, labels: labels.set(group.labels))
    }
}
