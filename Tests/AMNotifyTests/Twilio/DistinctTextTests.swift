import AMCore
import AMText
import Testing

@testable import AMNotify

/// Different problems never get the same text, in an SMS or in a call.
struct DistinctTextTests {
    /// The alerts of a rule. In labels and annotations, `$` stands for what is broken.
    struct Rule: Sendable {
        var labels: LabelSet
        var annotations: LabelSet
        var things = ["checkout", "payments", "search", "ledger", "mailer"]

        func alert(about thing: String, adding more: [Label]) -> NotifiedAlert {
            func filled(_ set: LabelSet) -> [Label] {
                let number = "\(things.firstIndex(of: thing) ?? 0)"
                return set.labels.map {
                    Label($0.name, $0.value.replacing("$", with: thing).replacing("#", with: number))
                }
            }
            return Attempts.alert(LabelSet(more + filled(labels)), annotations: LabelSet(filled(annotations)))
        }
    }

    static let rules = [
        Rule(
            labels: [
                "alertname": "KubePodCrashLooping", "namespace": "shop", "pod": "$-7d9f8-x2k#p",
                "container": "app",
                "job": "kube-state-metrics", "service": "kps-kube-state-metrics", "instance": "10.0.0.9:8080",
                "uid": "5bf6697#-d4c7-4bf5-bcc8-b8d8a82ea278",
            ],
            annotations: [
                "summary": "Pod is crash looping.", "description": "Pod shop/$-7d9f8-x2k#p (app) is waiting.",
            ]),
        Rule(
            labels: [
                "alertname": "KubeDeploymentReplicasMismatch", "namespace": "$", "deployment": "api",
                "pod": "kube-state-metrics-0",
            ],
            annotations: ["summary": "Deployment has not matched the expected number of replicas."]),
        Rule(
            labels: [
                "alertname": "NodeFilesystemAlmostOutOfSpace", "instance": "db1:9100", "mountpoint": "/srv/$",
                "fstype": "ext4",
                "job": "node-exporter", "namespace": "monitoring", "pod": "node-exporter-4kq",
            ],
            annotations: [
                "summary": "Filesystem is almost full.",
                "description": "Filesystem is almost full. Free some space.",
            ]),
        Rule(
            labels: ["alertname": "InstanceDown", "job": "postgres", "instance": "10.0.3.$:9187"],
            annotations: ["summary": "Instance 10.0.3.$:9187 down"], things: ["117", "142", "203", "58"]),
        Rule(
            labels: [
                "alertname": "ProbeFailed", "job": "blackbox", "instance": "https://example.org/$/health",
            ],
            annotations: ["summary": "Probe failed"]),
        Rule(
            labels: [
                "alertname": "ProbeSlow",
                "instance": "https://example.org/\(String(repeating: "path/", count: 20))$",
            ],
            annotations: [:]),
        Rule(
            labels: ["alertname": "HighErrorRate", "service": "$"],
            annotations: ["summary": "Error rate above 5%"]),
        Rule(
            labels: [
                "alertname": "ErrorBudgetBurn", "service": "api", "slo": "$-latency", "long": "1h",
                "short": "5m",
            ],
            annotations: ["summary": "The error budget burns too fast."]),
        Rule(
            labels: ["alertname": "KubeAPIDown", "cluster": "$"],
            annotations: ["summary": "Target disappeared."],
            things: ["prod-eu", "prod-us", "stage"]),
        Rule(
            labels: ["alertname": "MonitorDown", "monitor": "$", "monitor_id": "#"],
            annotations: ["summary": "$: timeout"]),
        Rule(
            labels: ["alertname": "SentryIssue", "project": "web", "issue": "4711#"],
            annotations: ["summary": "TypeError in $"]),
    ]

    private static let surroundings = [
        Label("severity", "critical"), Label("cluster", "eu-1"), Label("prometheus", "monitoring/k8s"),
        Label("team", "core"),
    ]

    @Test(arguments: rules, [NotifyReason.newAlertsAdded, .someAlertsResolved, .silenced, .acknowledged])
    func `the text names the alert that has changed`(rule: Rule, reason: NotifyReason) {
        for seed in UInt64(1)...8 {
            var random = SeededRandom(seed: seed)
            let things = rule.things.shuffled(using: &random).prefix(Int.random(in: 2...3, using: &random))
            let more = Self.surroundings.filter { _ in Bool.random(using: &random) }
            // A message for several groups may be led by another name.
            let beside = Bool.random(using: &random) ? [Attempts.alert()] : []
            let holder = reason != .acknowledged && Bool.random(using: &random) ? "on-call" : ""
            let isSpoken = seed.isMultiple(of: 2)
            let texts = things.map { changed in
                let alerts = things.map { thing in
                    var alert = rule.alert(about: thing, adding: more)
                    if thing == changed { Self.change(&alert, reason) } else { alert.acknowledgedBy = holder }
                    return alert
                }
                let text = TelephoneText(
                    alerts + beside, groupLabels: [:], reason: reason, isSpoken: isSpoken, isSMS: !isSpoken
                ).text
                let part = Self.part(of: text, about: reason)
                #expect(things.filter { part.contains($0) } == [changed], "seed \(seed): \(text)")
                let sentences = (text + " ").split(separator: ". ")
                #expect(
                    !isSpoken || Set(sentences).count == sentences.count && !text.contains(":9187"),
                    "seed \(seed): \(text)")
                return text
            }
            #expect(Set(texts).count == texts.count, "seed \(seed): \(texts)")
        }
    }

    @Test(arguments: [false, true]) func `a lone alert names its service and its cluster`(isSpoken: Bool) {
        let alert = Attempts.alert(LabelSet(Self.surroundings + [Label("service", "cart")]))
        #expect(
            TelephoneText([alert], groupLabels: [:], isSpoken: isSpoken, isSMS: !isSpoken).text.hasSuffix(
                "On cluster eu-1, team core, service cart, prometheus monitoring/k8s."))
    }

    @Test(arguments: rules) func `a lone alert says what is broken`(rule: Rule) {
        let alert = rule.alert(about: rule.things[0], adding: Self.surroundings)
        #expect(
            TelephoneText([alert], groupLabels: [:], isSpoken: false, isSMS: true).text.contains(
                rule.things[0]))
    }

    @Test func `a storm of all rules leaves room for a subject and a link`() {
        let alerts = Self.rules.flatMap { rule in
            rule.things.map { rule.alert(about: $0, adding: Self.surroundings) }
        }
        #expect(
            TelephoneText(alerts, groupLabels: [:], isSpoken: false, isSMS: true).text.count < TwilioText
                .maxLength
                .message
                - 300)
    }

    private static func change(_ alert: inout NotifiedAlert, _ reason: NotifyReason) {
        switch reason {
        case .someAlertsResolved: alert.isResolved = true
        case .silenced:
            alert.silence = NotifiedSilence(author: "on-call", comment: "", startsAt: .zero, endsAt: .zero)
        case .acknowledged: alert.acknowledgedBy = "on-call"
        default: alert.isNew = true
        }
    }

    /// What a message says between the word for a change and the word for another state.
    private static func part(of text: String, about reason: NotifyReason) -> Substring {
        let headings: [NotifyReason: String] = [
            .someAlertsResolved: "Resolved:", .silenced: "Silenced:", .acknowledged: "Acknowledged:",
        ]
        let marked = text.replacing("1 new alert", with: "New:")
        guard let start = marked.firstRange(of: headings[reason] ?? "New:") else { return "" }
        let rest = marked[start.upperBound...]
        let ends = (["Still ", "Also "] + headings.values).compactMap { rest.firstRange(of: $0)?.lowerBound }
        return rest[..<(ends.min() ?? rest.endIndex)]
    }
}
