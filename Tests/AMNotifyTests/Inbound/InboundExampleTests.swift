import AMCore
import AMNotify
import AMTesting
import AMText
import Testing

/// The files of `examples/inbound`, with the bodies beside them.
struct InboundExampleTests {
    private static let directory = "../../examples/inbound/"

    private static func body(_ service: String, _ name: String) throws -> String {
        try VectorFile.text(directory + "bodies/\(service)-\(name).json")
    }

    private static func event(_ service: String, sent: String, warns: Bool = false) throws -> InboundEvent {
        let webhooks = try InboundScene.webhooks(file: try VectorFile.text(directory + service + ".yml"))
        let post = try #require(webhooks[service]).post(from: Array(sent.utf8), at: InboundScene.now)
        #expect(post.events.count == 1 && post.warnings.isEmpty != warns, "\(post.warnings)")
        return try #require(post.events.first)
    }

    private static func alert(_ service: String, _ name: String) throws -> PlainAlert {
        try event(service, sent: try body(service, name)).alert
    }

    @Test(arguments: [
        (
            "uptime-kuma", "down", "up",
            #"{alertname="MonitorDown", monitor="Shop", monitor_id="12", severity="page"}"#
        ),
        (
            "healthchecks", "down", "up",
            #"{alertname="CheckDown", check="Nightly backup", check_id="3f1c2a9e", severity="page"}"#
        ),
        (
            "sentry", "issue-triggered", "issue-resolved",
            #"{alertname="SentryIssue", issue="4509123456", project="checkout", severity="page"}"#
        ),
        (
            "sentry", "metric-critical", "metric-resolved",
            #"{alertname="SentryMetricAlert", level="critical", project="checkout", rule="Failed payments", rule_id="64", severity="page"}"#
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
        #expect(firing.labels.description == labels)
        #expect(resolved.labels.labels == firing.labels.labels.filter { $0.name != "level" })
        #expect(firing.annotations["summary"]?.isEmpty == false)
        #expect(
            firing.endsAt ?? .zero >= InboundScene.now + .hours(24) && resolved.endsAt == InboundScene.now)
    }

    @Test(arguments: [
        ("uptime-kuma", "test"), ("healthchecks", "test"), ("sentry", "test"), ("cloudwatch", "subscription"),
    ])
    func `setting a service up gives a short notice`(service: String, body: String) throws {
        let alert = try Self.alert(service, body)
        #expect(alert.labels["severity"] == "info" && alert.endsAt == InboundScene.now + .hours(1))
    }

    @Test func `other posts of Sentry neither page nor end a page`() throws {
        let assigned = try Self.event("sentry", sent: try Self.body("sentry", "issue-assigned"))
        #expect(assigned.identity?["alertname"] == "SentryOther" && assigned.isRecovery)
    }

    @Test func `the other format of a service gives the same alert`() throws {
        for name in ["down", "up", "test"] {
            let json = try Self.body("uptime-kuma", name)
            let form = "--x\r\nContent-Disposition: form-data; name=\"data\"\r\n\r\n\(json)\r\n--x--\r\n"
            #expect(try Self.event("uptime-kuma", sent: form).alert == Self.alert("uptime-kuma", name))
        }
        for name in ["alarm", "ok"] {
            let raw = try JSONValue(parsing: Array(try Self.body("cloudwatch", name).utf8))["Message"]?.string
            #expect(try Self.event("cloudwatch", sent: raw ?? "").alert == Self.alert("cloudwatch", name))
        }
        let (legacy, usual) = (
            try Self.alert("sentry", "legacy"), try Self.alert("sentry", "issue-triggered")
        )
        #expect(
            legacy.labels == usual.labels && legacy.annotations == usual.annotations
                && legacy.endsAt == usual.endsAt)
    }

    @Test(
        arguments: ["uptime-kuma", "healthchecks", "sentry", "cloudwatch"],
        ["Outage", #"{\"title\": \"Outage\"}"#])
    func `a foreign body pages with its words`(service: String, message: String) throws {
        let event = try Self.event(
            service, sent: #"{"TopicArn": "arn", "Message": "\#(message)"}"#, warns: true)
        #expect(
            event.alert.labels["severity"] == "page"
                && event.alert.annotations["summary"]?.contains("Outage") == true)
    }

    @Test func `an alarm links to its page in the console`() throws {
        let page = "https://console.aws.amazon.com/cloudwatch/home?region=eu-central-1#alarmsV2:alarm/"
        #expect(try Self.alert("cloudwatch", "alarm").generatorURL == page + "Orders%20queue%20age")
    }
}
