import AMText

/// One notification to one receiver, through one or more of its integrations.
struct JoinedNotification {
    let time: Timestamp
    let receiver: String
    let groupKey: String
    /// Such as `twilio[1]`.
    var integrations: Set<String>
    let isEscalation: Bool
    let alertNames: Set<String>
    /// The names of the firing critical alerts, by fingerprint.
    let criticalAlerts: [String: String]

    /// Joins deliveries through different integrations of a receiver if they are less than
    /// `PageCounter.maxGap` apart. A delivery that was delayed with `after`, such as the call that follows a push
    /// message, is part of that notification however late it comes, and is no escalation.
    /// - Parameter deliveries: Each has one integration. The oldest comes first, as in the result.
    static func joining(_ deliveries: some Sequence<JoinedNotification>) -> [JoinedNotification] {
        var joined: [JoinedNotification] = []
        var latest: [[String]: Int] = [:]
        for delivery in deliveries {
            let key: [String] = [delivery.receiver, delivery.groupKey]
            if let index = latest[key], joined[index].integrations.isDisjoint(with: delivery.integrations),
                delivery.isEscalation || delivery.time - joined[index].time < PageCounter.maxGap
            {
                joined[index].integrations.formUnion(delivery.integrations)
            } else {
                latest[key] = joined.count
                joined.append(delivery)
            }
        }
        return joined
    }
}
