internal import AMModel
internal import AMText

extension ConfigReview {
    /// Finds heartbeats that would expire between two updates from Prometheus, that would never expire, or
    /// whose alert reaches nobody.
    mutating func reviewHeartbeats() {
        guard !settings.heartbeats.isEmpty else { return }
        let routes = RouteTable(settings)
        let silent = Set(settings.receivers.filter(\.integrations.isEmpty).map(\.name))
            .subtracting(settings.schedules.map(\.name))
        for (index, heartbeat) in settings.heartbeats.enumerated() {
            let path = ConfigPath().key("heartbeats").index(index)
            if !heartbeat.matchers.isEmpty, heartbeat.timeout < .minutes(3) {
                add(
                    .warning, "heartbeat-timeout-short", at: path.key("timeout"),
                    "Prometheus repeats an alert only every two minutes, so this heartbeat may be "
                        + "missed while all is well", suggestion: "Set a timeout of 5m or more.")
            }
            if !heartbeat.matchers.isEmpty, heartbeat.matchers.allSatisfy({ $0.matches("") }) {
                add(
                    .warning, "heartbeat-matches-any", at: path.key("matchers"),
                    "these matchers require no label, so the alerts of any sender count as beats",
                    suggestion: "Name the alert that always fires, such as alertname=Watchdog.")
            }
            let reached = routes.steps(for: heartbeat.alertLabels).filter { $0.outcome == .taken }
                .map { routes.entries[$0.route].route }
            if reached.allSatisfy({ silent.contains($0.receiver) && $0.escalation.isEmpty }) {
                add(
                    .warning, "heartbeat-unheard", at: path,
                    "the alert \(heartbeat.alertLabels) reaches no receiver with an integration",
                    suggestion: "Give the heartbeat the labels of a route that notifies somebody.")
            }
        }
    }
}
