internal import AMModel
internal import AMText
internal import Synchronization

extension Rendering {
    /// For each further rendering, by what the number of alerts is divided. The first keeps many alerts, and
    /// the last is small even for the largest group.
    private static let divisors: [Int] = [2, 8, 64, 1_024]

    /// Renders a message. If one of its templates exceeds a limit, renders it again with fewer alerts. If that
    /// does not help, returns the first result. Only the template failures of the returned result are reported.
    func withinLimits<Message>(_ render: (Rendering) -> Message) -> Message {
        var (message, failures): (Message, [TemplateFailure]) = collectingFailures(render)
        if let exceeded = failures.first(where: \.exceedsLimit) {
            let alerts: [NotifiedAlert] = listedAlerts.sorted { $0.urgency < $1.urgency }
            var count: Int = alerts.count
            for divisor in Self.divisors where count > 1 {
                count = max(1, alerts.count / divisor)
                var fewer: Rendering = self
                fewer.data = data.listing(Array(alerts.prefix(count)), localZone: context.localZone)
                let result: (Message, [TemplateFailure]) = fewer.collectingFailures(render)
                if result.1.contains(where: \.exceedsLimit) { continue }
                (message, failures) = result
                warn(
                    "Omitted alerts because a template exceeded a limit",
                    notification.entryFields + [
                        LogField("group_key", notification.groupKey), LogField("alerts", .int(alerts.count)),
                        LogField("omitted", .int(alerts.count - count)),
                        LogField("err", exceeded.description),
                    ])
                break
            }
        }
        for failure in failures { context.reportTemplateFailure(notification, failure) }
        return message
    }

    private func collectingFailures<Message>(_ render: (Rendering) -> Message) -> (Message, [TemplateFailure])
    {
        let collected = CollectedFailures()
        var copy: Rendering = self
        copy.context.reportTemplateFailure = { _, failure in collected.all.withLock { $0.append(failure) } }
        let message: Message = render(copy)
        return (message, collected.all.withLock { $0 })
    }
}

private final class CollectedFailures: Sendable {
    let all: Mutex<[TemplateFailure]> = Mutex([])
}

extension NotifiedAlert {
    /// The sort key: firing alerts come first, and among them those that the receiver does not know yet.
    fileprivate var urgency: (PageSummary.State, Int) { (state, isNew ? 0 : 1) }
}
