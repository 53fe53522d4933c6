import AMCore
import AMNotify
import AMTesting
import AMText
import Testing

/// The files of `examples/inbound`, with the bodies beside them.
struct InboundExampleTests {
    private static func alert(_ service: String, _ body: String) throws -> PlainAlert {
        let folder = "../../examples/inbound/"
        let webhooks = try InboundScene.webhooks(file: try VectorFile.text(folder + service + ".yml"))
        let sent = try VectorFile.read(folder + "bodies/\(service)-\(body).json")
        let (alerts, warnings) = try #require(webhooks[service]).alerts(from: sent, at: InboundScene.now)
        #expect(alerts.count == 1 && warnings == [])
        return try #require(alerts.first)
    }

    @Test(arguments: [
        ("uptime-kuma", "down", "up", #"{alertname="MonitorDown", monitor="12", severity="page"}"#),
        (
            "healthchecks", "down", "up",
            #"{alertname="CheckDown", check="3f1c2a9e-7b40-4d55-9c1e-0a6d8e5b7f21", severity="page"}"#
        ),
        (
            "sentry", "issue-triggered", "issue-resolved",
            #"{alertname="SentryIssue", issue="4509123456", project="4507000000000042", severity="page"}"#
        ),
        (
            "sentry", "metric-critical", "metric-resolved",
            #"{alertname="SentryMetricAlert", project="checkout", rule="64", severity="page"}"#
        ),
        (
            "cloudwatch", "alarm", "ok",
            #"{account="111122223333", alertname="Orders queue age", region="eu-central-1", severity="page"}"#
        ),
    ])
    func `a recovery ends the alert of its failure`(
        service: String, failure: String, recovery: String, labels: String
    ) throws {
        let (firing, resolved) = (try Self.alert(service, failure), try Self.alert(service, recovery))
        #expect(firing.labels.description == labels && resolved.labels == firing.labels)
        #expect(firing.annotations["summary"]?.isEmpty == false)
        #expect(
            firing.endsAt ?? .zero >= InboundScene.now + .hours(24) && resolved.endsAt == InboundScene.now)
    }

    @Test func `other posts of the services neither page nor end a page`() throws {
        let test = try Self.alert("uptime-kuma", "test")
        #expect(
            test.labels == [
                "alertname": "UptimeKumaNotice", "notice": "AMServer Testing", "severity": "info",
            ])
        let assigned = try Self.alert("sentry", "issue-assigned")
        #expect(assigned.labels["alertname"] == "SentryOther" && assigned.endsAt == InboundScene.now)
        let fault = #expect(throws: InboundFault.self) { try Self.alert("cloudwatch", "subscription") }
        #expect(fault?.text.contains("fromJson") == true)
    }

    @Test func `an alarm links to its page in the console`() throws {
        let page = "https://console.aws.amazon.com/cloudwatch/home?region=eu-central-1#alarmsV2:alarm/"
        #expect(try Self.alert("cloudwatch", "alarm").generatorURL == page + "Orders%20queue%20age")
    }
}
