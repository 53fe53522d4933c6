internal import AMModel
internal import AMText

/// A made-up group of alerts for testing templates.
struct SampleNotification: Sendable {
    /// Describes the sample in the text of a finding.
    let name: String
    /// The data that templates get.
    let data: TemplateData

    /// The time at which templates are tried: noon of a Monday.
    static let moment = Timestamp(seconds: 1_767_614_400)

    /// What every template should handle: a group with firing alerts, and one that is resolved.
    static let all = [
        SampleNotification("two alerts that fire and one that is resolved", [false, false, true]),
        SampleNotification("alerts that are all resolved", [true]),
    ]

    private init(_ name: String, _ resolved: [Bool]) {
        self.name = name
        let alerts = resolved.enumerated().map { index, isResolved in
            Self.alert(
                index,
                labels: LabelSet([
                    Label("alertname", "HighLatency"), Label("cluster", "eu1"),
                    Label("instance", "web-\(index):9100"), Label("job", "web"),
                    Label("namespace", "shop"), Label("severity", "critical"),
                ]),
                annotations: LabelSet([
                    Label("description", "99 % of requests take longer than 2 s."),
                    Label("runbook_url", "https://runbooks.example.org/latency"),
                    Label("summary", "Requests are slow"),
                ]), isResolved: isResolved)
        }
        data = Self.data(alerts, groupLabels: LabelSet([Label("alertname", "HighLatency")]))
    }

    /// The data of one firing alert, grouped by all its labels.
    static func data(labels: LabelSet, annotations: LabelSet) -> TemplateData {
        data([alert(0, labels: labels, annotations: annotations, isResolved: false)], groupLabels: labels)
    }

    private static func alert(_ index: Int, labels: LabelSet, annotations: LabelSet, isResolved: Bool)
        -> NotifiedAlert
    {
        NotifiedAlert(
            fingerprint: Fingerprint(rawValue: UInt64(index + 1)), labels: labels, annotations: annotations,
            generatorURL: "http://prometheus.example.org/graph",
            times: AlertTimes(startsAt: moment - .minutes(5), endsAt: moment, updatedAt: moment),
            isResolved: isResolved)
    }

    private static func data(_ alerts: [NotifiedAlert], groupLabels: LabelSet) -> TemplateData {
        TemplateData(
            TemplateData.Sources(
                receiver: "sample", alerts: alerts, reason: .firstNotification, groupLabels: groupLabels,
                routeLabels: LabelSet(), externalURL: "http://alertmanager.example.org", localZone: .utc),
            routeLabelsAreRendered: true)
    }
}
