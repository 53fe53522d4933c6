import AMCore
import AMText
import Testing

@testable import AMNotify

/// `.SilenceURL` selects the alerts of a notification, and none with another name.
struct SilenceLinkTests {
    private static func link(_ alerts: [LabelSet]) -> (page: String, filter: String) {
        let parts = SilenceLink.url(for: alerts, below: "http://am").split(separator: "?filter=")
        return (String(parts[0]), URLEscape.decodePathSegment(String(parts[1])) ?? "")
    }

    @Test func `a template's link has the names of the firing alerts`() async throws {
        let sent = try await TwilioAttempt("message: '{{ .SilenceURL }}'") { notification in
            notification.alerts = ["B", "A", "Over"].map {
                var alert = notification.alerts[0]
                alert.labels = ["alertname": $0, "s": "1"]
                alert.isResolved = $0 == "Over"
                return alert
            }
        }
        #expect(
            sent["Body"] == "http://am/#/silences/new?filter=%7Bs%3D%221%22%2Calertname%3D~%22A%7CB%22%7D")
    }

    @Test func `each link covers its alerts, is valid, and matches no other name`() throws {
        let names = ["", "Disk.ull", "DiskFull", "A|B", "A", "a \"b\"+\\"]
        var random = SeededRandom(seed: 1)
        for _ in 0..<300 {
            let alerts = (0..<Int.random(in: 1...4, using: &random)).map { _ in
                var labels = [Label("severity", "critical")]
                if Bool.random(using: &random) { labels.append(Label("namespace", "shop")) }
                let name = names[Int.random(in: names.indices, using: &random)]
                return LabelSet(name.isEmpty ? labels : labels + [Label("alertname", name)])
            }
            let matchers = try MatcherParser(dialect: .utf8).parseList(Self.link(alerts).filter, origin: .api)
                .result.get()
            let matches = { (labels: LabelSet) in matchers.allSatisfy { $0.matches(labels[$0.name] ?? "") } }
            #expect(alerts.allSatisfy(matches) && !matches([:]), "\(matchers)")
            let own = alerts.map { $0["alertname"] ?? "" }
            for other in names where !own.contains(other) && own.contains(where: { !$0.isEmpty }) {
                #expect(
                    !matches(["alertname": other, "namespace": "shop", "severity": "critical"]), "\(matchers)"
                )
            }
        }
    }

    @Test(arguments: [(2_000, "silences/new"), (2_001, "alerts")])
    func `names that take a link past 2,000 bytes lead to the list of alerts`(size: Int, page: String) {
        func alerts(_ padding: Int) -> [LabelSet] {
            ["A", "B" + String(repeating: "b", count: padding)].map {
                ["alertname": $0, "severity": "critical"]
            }
        }
        let padding = size - SilenceLink.url(for: alerts(0), below: "http://am").utf8.count
        let link = Self.link(alerts(padding))
        #expect(link.page == "http://am/#/" + page)
        #expect(page == "alerts" ? link.filter == #"{severity="critical"}"# : link.filter.contains("A|Bb"))
    }

    @Test func `the link of warnings and infos matches no critical alert`() throws {
        let severities = ["", "warning", "info", "P3", ".*"]
        var random = SeededRandom(seed: 2)
        for _ in 0..<200 {
            let alerts: [LabelSet] = (0..<Int.random(in: 1...4, using: &random)).map { _ in
                let name = Label("alertname", Bool.random(using: &random) ? "A" : "B")
                let severity = severities[Int.random(in: severities.indices, using: &random)]
                return LabelSet(severity.isEmpty ? [name] : [name, Label("severity", severity)])
            }
            let matchers = try MatcherParser(dialect: .utf8).parseList(Self.link(alerts).filter, origin: .api)
                .result.get()
            let matches = { (labels: LabelSet) in matchers.allSatisfy { $0.matches(labels[$0.name] ?? "") } }
            let critical: LabelSet = ["alertname": alerts[0]["alertname"] ?? "", "severity": "critical"]
            let hasNoSeverity = alerts.allSatisfy { $0["severity"] == nil }
            #expect(alerts.allSatisfy(matches) && matches(critical) == hasNoSeverity, "\(matchers)")
        }
    }

    @Test(arguments: [
        ("info", #"{alertname="A",severity=~"info|warning"}"#),
        ("warning", #"{alertname="A",severity="warning"}"#),
        ("critical", #"{alertname="A"}"#), ("P1", #"{alertname="A"}"#),
    ])
    func `a link has the severities unless one is critical`(other: String, filter: String) {
        let alerts: [LabelSet] = ["warning", other].map { ["alertname": "A", "severity": $0] }
        #expect(Self.link(alerts).filter == filter)
    }

    @Test func `severities are never the only matcher`() {
        #expect(Self.link([["alertname": "A", "severity": "info"], ["severity": "warning"]]).filter == "{}")
    }

    @Test(arguments: [(2_000, "silences/new"), (2_001, "alerts")])
    func `severities count towards the 2,000 bytes`(size: Int, page: String) {
        func alerts(_ padding: Int) -> [LabelSet] {
            ["info", "w" + String(repeating: "w", count: padding)].map { ["alertname": "A", "severity": $0] }
        }
        let padding = size - SilenceLink.url(for: alerts(0), below: "http://am").utf8.count
        let link = Self.link(alerts(padding))
        #expect(link.page == "http://am/#/" + page)
        #expect(page == "alerts" ? link.filter == #"{alertname="A"}"# : link.filter.contains("info|ww"))
    }

    @Test func `a long label is never dropped`() {
        let value = String(repeating: "v", count: 3_000)
        let link = Self.link([["alertname": "A", "query": value]])
        #expect(link == ("http://am/#/silences/new", #"{alertname="A",query="\#(value)"}"#))
    }
}
