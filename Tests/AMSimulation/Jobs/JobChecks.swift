internal import AMCore
internal import AMText

/// Checks that no shutdown or pause makes a receiver lose a long-firing alert or get it twice, and that a
/// flapping alert in the same group causes no extra messages.
/// All times are in seconds of the run.
struct JobChecks {
    private(set) var faults: [String] = []

    init(_ feature: JobsFeature, _ site: Site) {
        let plan = site.plan
        // An alert that is posted only once is lost if its disks are replaced. So stop checking when the
        // first disk is emptied or restored from a backup.
        let losses = plan.troubles.filter { $0.isEmpty || $0.backupAt != nil }.map(\.span.lowerBound)
        let end = plan.unknown.isEmpty ? losses.reduce(feature.span.upperBound, min) : 0
        guard end > 0 else { return }
        let all = feature.own(site.world.notifications).filter { $0.second < end }
        for sender in JobsFeature.Sender.allCases {
            let messages = all.filter { $0.notification.groupLabels["job"] == sender.rawValue }
            if messages.isEmpty { faults.append("never notified: \(sender.labels)") }
            for message in messages
            where !message.notification.alerts.contains(where: { $0.labels == sender.labels && $0.isFree }) {
                let posts = feature.restartingPosts
                if sender == .restarting, plan.hasGivenUp(onPosts: posts, at: message.flushSecond) {
                    continue
                }
                faults.append("not listed as firing at \(message.second.shown): \(sender.labels)")
            }
            // After a crash or another trouble, the long-firing alert may be unconfirmed (expired, but not
            // yet counted as resolved). The flapping alert then counts as new and causes a message, as in a
            // restarted Alertmanager. So count only the messages before that trouble.
            let calm = sender == .once ? plan.stateLossTimes.ranges.first : plan.troubles.first?.span
            let chat = messages.filter {
                $0.notification.integration.index == 1 && !plan.wasInFlight($0)
                    && $0.second < min(calm?.lowerBound ?? end, TroublePlan.phases.end)
            }
            if zip(chat, chat.dropFirst()).count(where: { $1.second - $0.second > plan.race }) > 1 {
                faults.append("a flapping alert has made \(chat.count) messages for \(sender)")
            }
            let due = (messages.last?.second ?? 0) + feature.route.repeatInterval.inSeconds
            if plan.deadline(due + feature.route.groupInterval.inSeconds) < end, sender != .slow,
                end == feature.span.upperBound
            {
                faults.append("not repeated after a long stop: \(sender.labels)")
            }
        }
    }
}
