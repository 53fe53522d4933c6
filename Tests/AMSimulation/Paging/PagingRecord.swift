internal import AMCore
internal import AMText

/// The plan of `PagingFeature` and the notifications of its run, as input for the checks.
/// All times are in seconds of the run.
struct PagingRecord {
    /// The maximum time between a decision and the arrival of its message.
    static let travel = 0.3

    let plan: PagingPlan
    /// All attempts of the nodes, and those that receivers accepted, in chronological order.
    let attempts: [ReceivedNotification]
    let accepted: [ReceivedNotification]

    var troubles: TroublePlan { plan.troubles }

    func outage(of attempt: ReceivedNotification) -> Outage? {
        plan.outages.first { $0.hits(attempt.notification, at: attempt.second) }
    }

    /// Whether the second of two equal messages is allowed. It is if the first node stopped before it could
    /// log its message or inform its peers, or if a restart or an outage made two nodes send at the same
    /// time.
    func mayRepeat(_ first: ReceivedNotification, _ second: ReceivedNotification, dueAt: Double) -> Bool {
        let outages = plan.outages.filter { $0.receivers.contains(first.notification.receiver) }
        return troubles.wasInterrupted(first, second)
            || troubles.mayCross(first, second, dueSince: min(dueAt, first.second) - 1, outages: outages)
    }
}
