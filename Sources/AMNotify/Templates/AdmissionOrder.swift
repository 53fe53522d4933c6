internal import AMModel
internal import AMText

/// The order in which alerts get a place in a message that cannot list them all.
enum AdmissionOrder {
    /// Returns each index of `alerts` once, the most important alert's first. Ties keep the group's order.
    static func indices(of alerts: [NotifiedAlert], reason: NotifyReason) -> [Int] {
        let (states, severities) = (alerts.map(\.state), severities(of: alerts))
        func rank(_ index: Int) -> (PageSummary.State, Severity, Int) {
            (states[index], severities[index], alerts[index].isNew ? 0 : 1)
        }
        let ranked = alerts.indices.sorted { rank($0) < rank($1) }
        let firing = alerts.indices.filter { states[$0] != .resolved }
        let leaders: [Int?] = [
            firing.filter { alerts[$0].isNew }.min { severities[$0] < severities[$1] },
            firing.min { (states[$0], severities[$0]) < (states[$1], severities[$1]) },
            states.firstIndex(of: .resolved),
            // Many titles describe `index .Alerts 0`.
            alerts.indices.first,
        ]
        // A notice also has the alerts of earlier silences, but the latest one is its news.
        func silencedAt(_ index: Int) -> Timestamp { alerts[index].silence?.startsAt ?? Timestamp.zero }
        let held: [Int] = ranked.filter { author(of: reason, for: alerts[$0]) != nil }
        let concerned: [Int] = held.sorted { silencedAt($0) > silencedAt($1) }
        // A list names only the people whose alerts it has, so each person gets one place first.
        var authors: Set<String?> = []
        let onePerAuthor = concerned.filter { authors.insert(author(of: reason, for: alerts[$0])).inserted }
        var admitted: Set<Int> = []
        return (onePerAuthor + concerned + leaders.compactMap { $0 } + ranked).filter {
            admitted.insert($0).inserted
        }
    }

    /// Who acknowledged or silenced the alert, or nil if the notification is not a notice of that.
    private static func author(of reason: NotifyReason, for alert: NotifiedAlert) -> String? {
        switch reason {
        case .acknowledged: alert.state == .acknowledged ? alert.acknowledgedBy : nil
        case .silenced: alert.silence?.author
        default: nil
        }
    }

    private static func severities(of alerts: [NotifiedAlert]) -> [Severity] {
        var parsed: [String: Severity] = [:]
        return alerts.map { alert in
            let labels = alert.labels
            let word = labels.isManualPage ? ManualPage.severity.value : labels["severity"] ?? ""
            if let severity = parsed[word] { return severity }
            let severity = Severity(word)
            parsed[word] = severity
            return severity
        }
    }
}
