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
                MetricCatalogue.escalations, view.counters.escalations[condition] ?? 0,
                ("if", condition.rawValue))
        }
        for rotation in view.settings.rotations {
            let current = rotation.member(at: now)
            let members = rotation.members
            for member in members + (members.contains(where: current.sameBytes) ? [] : [current]) {
                page.add(
                    MetricCatalogue.onCall, member.sameBytes(as: current) ? 1.0 : 0.0,
                    labels: [("member", member), ("receiver", rotation.name)])
            }
        }
    }
}
