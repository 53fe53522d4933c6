package import AMModel
package import AMText

/// An alert that is marked as a test, and its notifications.
package struct TestAlert: Sendable {
    /// The default `alertname`.
    package static let name = "AMServerTest"
    /// The value of the `summary` and `amserver_test` annotations. Only `summary` can be overridden.
    package static let text = "This is a test, sent by amserver test-receiver. Nothing is wrong."
    /// The name of the annotation that marks an alert as a test.
    package static let mark = "amserver_test"
    /// Services identify incidents by the group key, so a test with a real group's key would close its
    /// incident. The key of every route begins with `{`.
    private static let routeKey = "test"

    package let alert: NotifiedAlert
    /// The labels in the group key.
    private let keyLabels: LabelSet
    private let now: Timestamp

    /// - Parameters:
    ///   - labels: Further labels, or another `alertname`. If a name is repeated, its last value counts.
    ///   - annotations: Further annotations. If a name is repeated, its last value counts.
    ///   - source: The alert's link.
    package init(
        labels: [Label], annotations: [Label], isResolved: Bool, source: String, at now: Timestamp
    ) {
        let labels = Self.set([Label("alertname", Self.name)] + labels)
        let texts = [Label("summary", Self.text)] + annotations + [Label(Self.mark, Self.text)]
        let start = isResolved ? now - .minutes(5) : now
        alert = NotifiedAlert(
            fingerprint: Fingerprint(of: labels), labels: labels, annotations: Self.set(texts),
            generatorURL: source, times: AlertTimes(startsAt: start, endsAt: now, updatedAt: now),
            isResolved: isResolved)
        keyLabels = LabelSet(labels.labels.filter { $0.name == "alertname" })
        self.now = now
    }

    /// Returns the notification for an integration. A resolved test has the same group key as a firing test,
    /// so it closes the incident that the firing test opened.
    /// - Parameters:
    ///   - route: Supplies `group_by` and the route labels. If nil, the alert is grouped by its name.
    ///   - deadline: The deadline of the attempt.
    package func notification(
        to receiver: Receiver, _ integration: IntegrationRef, on route: Route? = nil, number: UInt64,
        until deadline: SteadyTime
    ) -> Notification {
        var notification = Notification(
            id: DeliveryID(number: number), generation: 0, receiver: receiver.name,
            receiverLabels: receiver.labels, integration: integration,
            groupKey: GroupKey.text(routeKey: Self.routeKey, labels: keyLabels),
            groupLabels: groupLabels(on: route),
            routeLabels: route?.labels ?? LabelSet(), alerts: [alert],
            reason: alert.isResolved ? .allAlertsResolved : .firstNotification, flushedAt: now,
            deadline: deadline, attempt: 1, repeatInterval: .hours(4), receiverValues: [])
        notification.flushAlerts = [alert]
        notification.ackToken = ButtonPress.testToken
        return notification
    }

    /// Some ticket bridges find an incident by its group labels, so the default name is always among them.
    /// Another name is not added, because the test then previews a real message.
    private func groupLabels(on route: Route?) -> LabelSet {
        let labels = route?.groupBy.groupLabels(of: alert.labels) ?? keyLabels
        return alert.labels["alertname"] == Self.name ? LabelSet(labels.labels + keyLabels.labels) : labels
    }

    /// A label with an empty value counts as missing.
    private static func set(_ labels: [Label]) -> LabelSet {
        LabelSet(LabelSet(labels).labels.filter { !$0.value.isEmpty })
    }
}
