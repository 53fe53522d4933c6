internal import AMCore
internal import AMText

extension MetricsPage {
    func addHeartbeats(_ page: inout Exposition) {
        for watch in context.view.heartbeats {
            let labels = [("heartbeat", watch.heartbeat.name)]
            let isMissing = watch.isMissing(at: context.now.wall)
            page.add(MetricCatalogue.heartbeatMissing, isMissing ? 1.0 : 0.0, labels: labels)
            let seen = watch.lastSeen.map { Double($0.seconds) }
            page.add(MetricCatalogue.heartbeatSeen, seen ?? 0, labels: labels)
        }
    }
}
