package import AMText

/// A user's request to resolve alerts.
package struct Resolution: Sendable {
    /// The maximum number of alerts in one request.
    package static let maxAlerts = 500

    package var author: String
    /// Each alert with the start time that the user saw, so that a newer incident is not resolved.
    package var alerts: [(fingerprint: Fingerprint, beganAt: Timestamp)]

    package init(of alerts: [Alert], by author: String) {
        self.author = author
        self.alerts = alerts.map { ($0.fingerprint, $0.times.beganAt) }
    }
}

/// The alerts that a user can resolve: those that no sender is about to post again, and unconfirmed ones.
package struct ResolvableAlerts: Sendable {
    /// An alert that expires later than this is assumed not to be repeated. Prometheus sets `endsAt` four
    /// intervals ahead, which is 20 minutes for a rule that is evaluated every five minutes.
    private static let minTimeToExpiry = GoDuration.minutes(25)

    /// The alerts of inbound webhooks, and manual pages.
    private var postedOnce: Set<Fingerprint> = []
    private let gapTracker: GapTracker
    private let now: Timestamp

    package init(in view: AlertmanagerView, at now: Timestamp) {
        (gapTracker, self.now) = (view.gapTracker, now)
        // any order, it is a set
        view.logEntries.forEach { _, entry in
            if let alert = entry?.key.inboundAlert { postedOnce.insert(alert) }
        }
        postedOnce.formUnion(StoredPage.all(in: view.alerts, view.labels).map(\.alert.fingerprint))
    }

    package func contains(_ alert: Alert) -> Bool {
        alert.times.endsAt > now + Self.minTimeToExpiry || postedOnce.contains(alert.fingerprint)
            || gapTracker.life(of: alert.times, at: now) == .unconfirmed
    }

    /// Returns the resolvable alerts among those that the acknowledgement link of a notification refers to.
    package func all(of linked: LinkedAlerts) -> [Alert] {
        (linked.alerts + linked.parts.flatMap(\.alerts)).filter(contains)
    }
}

extension SilencePermission {
    /// Whether the client's permission allows it to silence the alert with these labels.
    package func covers(_ labels: LabelSet) -> Bool {
        scopes.contains { $0.allSatisfy { limit in labels[limit.name].map { limit.matches($0) } == true } }
    }
}
