internal import AMModel
internal import AMTemplate
internal import AMText

/// A made-up group of alerts for testing templates.
struct SampleNotification: Sendable {
    /// Describes the sample in the text of a finding.
    let name: String
    /// The data that templates get.
    let data: TemplateData
    /// For each alert, whether it is resolved.
    private let resolved: [Bool]

    /// The time at which templates are tried: noon of a Monday.
    static let moment = Timestamp(seconds: 1_767_614_400)

    /// What every template should handle: a group with firing alerts, and one that is resolved.
    static let all = [
        SampleNotification("two alerts that fire and one that is resolved", [false, false, true]),
        SampleNotification("alerts that are all resolved", [true]),
    ]

    static let oneFiring: SampleNotification = SampleNotification("one alert that fires", [false])
    static let threeFiring: SampleNotification = SampleNotification(
        "three alerts that fire", [false, false, false])

    static let limits: RenderLimits = RenderLimits(steps: 200_000, output: 1 << 20, depth: 1_000)

    private init(_ name: String, _ resolved: [Bool]) {
        self.name = name
        self.resolved = resolved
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

    /// The words in a template's source. Any of them may be the name of a label or an annotation.
    static func words(in source: String) -> [String] {
        source.split { !($0.isASCII && ($0.isLetter || $0.isNumber || $0 == "_")) }.map(String.init)
    }

    /// Returns the data of alerts in the same states that have a label and an annotation for each word, with the
    /// given values. They are grouped by all labels.
    func data(naming words: some Sequence<String>, labels: String, annotations: String) -> TemplateData {
        let names: [String] = Set(words).union(["description", "message", "summary", "instance"])
            .subtracting(["alertname", "severity"]).sorted()
        let fixed: [Label] = [Label("alertname", "HighLatency"), Label("severity", "critical")]
        let labels = LabelSet(fixed + names.map { Label($0, labels) })
        let annotations = LabelSet(names.map { Label($0, annotations) })
        let alerts: [NotifiedAlert] = resolved.enumerated().map {
            Self.alert($0, labels: labels, annotations: annotations, isResolved: $1)
        }
        return Self.data(alerts, groupLabels: labels)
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
