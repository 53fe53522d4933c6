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

    package let alert: NotifiedAlert
    /// The labels of the made-up group, which contains only this alert and belongs to no route.
    private let groupLabels: LabelSet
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
        groupLabels = LabelSet(labels.labels.filter { $0.name == "alertname" })
        self.now = now
    }

    /// Returns the notification for an integration. A resolved test has the same group key as a firing test,
    /// so it closes the incident that the firing test opened.
    /// - Parameter deadline: The deadline of the attempt.
    package func notification(
        to receiver: Receiver, _ integration: IntegrationRef, number: UInt64, until deadline: SteadyTime
    ) -> Notification {
        var notification = Notification(
            id: DeliveryID(number: number), generation: 0, receiver: receiver.name,
            receiverLabels: receiver.labels, integration: integration,
            groupKey: GroupKey.text(routeKey: "{}", labels: groupLabels), groupLabels: groupLabels,
            routeLabels: LabelSet(), alerts: [alert],
            reason: alert.isResolved ? .allAlertsResolved : .firstNotification, flushedAt: now,
            deadline: deadline, attempt: 1, repeatInterval: .hours(4), receiverValues: [])
        notification.ackToken = ButtonPress.testToken
        return notification
    }

    /// A label with an empty value counts as missing.
    private static func set(_ labels: [Label]) -> LabelSet {
        LabelSet(LabelSet(labels).labels.filter { !$0.value.isEmpty })
    }
}
