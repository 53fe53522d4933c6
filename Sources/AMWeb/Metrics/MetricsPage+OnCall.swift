internal import AMCore
internal import AMText

extension MetricsPage {
    func addOnCall(_ page: inout Exposition) {
        let (view, now) = (context.view, context.now.wall)
        page.add(MetricCatalogue.acknowledged, Double(view.acknowledgedCount(at: now)))
        for (kind, isUp) in facts.server.ackChannels.sorted(by: { $0.key < $1.key }) {
            page.add(MetricCatalogue.ackChannelUp, isUp ? 1.0 : 0.0, labels: [("integration", kind)])
        }
        for condition in EscalationStep.Condition.allCases {
            page.add(
                MetricCatalogue.escalations, sent.escalations[condition] ?? 0,
                ("if", condition.rawValue))
        }
        for schedule in view.settings.schedules {
            let current = schedule.participant(at: now)
            let participants = schedule.participants
            for participant in participants
                + (participants.contains(where: current.sameBytes) ? [] : [current])
            {
                page.add(
                    MetricCatalogue.onCall, participant.sameBytes(as: current) ? 1.0 : 0.0,
                    labels: [("member", participant), ("receiver", schedule.name)])
            }
        }
    }
}
