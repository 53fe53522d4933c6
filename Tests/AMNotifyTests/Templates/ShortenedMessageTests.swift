import AMConfig
import AMCore
import AMMessages
import AMText
import Testing

@testable import AMNotify

/// A shortened message is the beginning of its text, followed by a remark that comes from the alerts.
@Suite struct ShortenedMessageTests {
    private static let resources: IntegrationResources = IntegrationResources(
        files: FileAccess(read: { _ in [] }, glob: { _ in [] }))
    /// Prints each alert in a line of 100 bytes.
    private static let list: String =
        #"{{ range .Alerts }}{{ printf "%99.99s\n" .Labels.instance }}{{ end }}"#
    private static let link: String = "https://am.example/ack/a-b_c"

    private static func alert(_ number: Int, _ severity: String = "warning", isNew: Bool = false)
        -> NotifiedAlert
    {
        var alert = Attempts.alert(["alertname": "Disk", "instance": "db\(number)", "severity": severity])
        alert.isNew = isNew
        return alert
    }

    /// Warnings, of which 20 to 22 are resolved. Number 21 was critical, and 30 is new and critical.
    private static func incident() -> [NotifiedAlert] {
        var alerts = (0..<40).map {
            alert($0, $0 == 21 || $0 == 30 ? "critical" : "warning", isNew: $0 == 30)
        }
        for index in 20...22 { alerts[index].isResolved = true }
        return alerts
    }

    private static let counts = "… Truncated. 37 firing, 3 resolved."
    private static let remark = counts + " New: Disk (critical) on db30. Resolved: Disk (critical) on db21."

    private static func rendering(
        _ alerts: [NotifiedAlert], reason: NotifyReason = .newAlertsAdded, markup: TextMarkup = .none,
        fixture: NotificationFixture = NotificationFixture()
    ) -> Rendering {
        var notification = NotificationFixture.notification()
        (notification.alerts, notification.reason, notification.ackURL) = (alerts, reason, link)
        return fixture.rendering(notification, markup: markup)
    }

    private static func message(
        _ source: String = list, _ rendering: Rendering = rendering(incident()), limit: Int = 900,
        isHTML: Bool = false
    ) -> String {
        let template = isHTML ? resources.html(source) : resources.text(source)
        let text = rendering.message(template, "text", under: "") { $0.utf8.count <= limit }
        #expect(text.utf8.count <= limit)
        return text
    }

    private static func ending(_ text: String) -> String { String(text.split(separator: "\n\n").last ?? "") }

    private static func sentences(_ alerts: [NotifiedAlert], reason: NotifyReason = .newAlertsAdded) -> String
    {
        AlertsRemark(rendering(alerts, reason: reason).notification).versions(hasLink: false)[0]
    }

    @Test func `a long text ends after the last line that fits, and a text that fits is unchanged`() {
        let whole = Self.message(limit: 4_000)
        #expect(whole.utf8.count == 4_000 && !whole.contains("Truncated"))
        #expect(Self.message(limit: 950) == whole.prefix(799) + "\n\n" + Self.remark)
    }

    @Test func `one long alert does not empty the message`() {
        var alerts = [Self.alert(0), Self.alert(1)]
        alerts[1].annotations = ["summary": String(repeating: "at Pool.acquire ", count: 300)]
        let source = "{{ range .Alerts }}{{ .Labels.instance }}: {{ .Annotations.summary }}\n{{ end }}"
        let text = Self.message(source, Self.rendering(alerts))
        #expect(text.hasPrefix("db0: full\ndb1: at Pool.acquire") && text.utf8.count > 870)
    }

    @Test func `the remark takes at most a third, and drops the names before the link`() {
        let (new, link) = (Self.counts + " New: Disk (critical) on db30.", "\nAcknowledge: " + Self.link)
        let versions = [Self.remark + link, new + link, Self.counts + link, Self.counts, "…"]
        for (version, shorter) in zip(versions, versions.dropFirst()) {
            let limit = 3 * version.utf8.count
            #expect(Self.ending(Self.message(Self.list + "{{ .AckURL }}", limit: limit)) == version)
            #expect(Self.ending(Self.message(Self.list + "{{ .AckURL }}", limit: limit - 1)) == shorter)
        }
    }

    @Test(arguments: [TextMarkup.none, .markdown, .telegramMarkdownV2])
    func `the remark has the link only if the cut has lost it`(markup: TextMarkup) {
        let (rendering, link) = (
            Self.rendering(Self.incident(), markup: markup), "{{ serviceEscape .AckURL }}"
        )
        let remark = markup.escape(Self.remark)
        #expect(Self.ending(Self.message(Self.list, rendering)) == remark)
        #expect(Self.ending(Self.message(link + Self.list + link, rendering)) == remark)
        #expect(
            Self.ending(Self.message(Self.list + link, rendering))
                == remark + markup.escape("\nAcknowledge: " + Self.link))
    }

    @Test func `the remark is escaped for HTML`() {
        var alerts = Self.incident()
        alerts[30].labels = ["alertname": "<b>&"]
        #expect(
            Self.message(Self.list, Self.rendering(alerts), isHTML: true).contains("New: &lt;b&gt;&amp;."))
    }

    @Test(arguments: ["{{ .No.Such }}", "{{ range .Alerts }}{{ .Labels.no }}{{ end }}"])
    func `the plain facts are shortened in the same way`(source: String) {
        let fixture = NotificationFixture()
        let text = Self.message(source, Self.rendering(Self.incident(), fixture: fixture), isHTML: true)
        #expect(text.hasPrefix("<pre>[FIRING:37]") && text.hasSuffix("</pre>\n\n" + Self.remark))
        #expect(fixture.noted.all.count == (source.contains("Such") ? 1 : 0))
    }

    @Test func `the remark names the most severe new alert, or else the most severe firing one`() {
        var alerts = [
            Self.alert(0, "info", isNew: true), Self.alert(1, "critical"), Self.alert(2, "P1"),
            Self.alert(3, isNew: true),
        ]
        alerts[1].acknowledgedBy = "primary"
        #expect(Self.sentences(alerts) == "4 firing. New: Disk (warning) on db3.")
        for index in alerts.indices { alerts[index].isNew = false }
        #expect(Self.sentences(alerts) == "4 firing. Firing: Disk (P1) on db2.")
        for index in alerts.indices { (alerts[index].isResolved, alerts[index].acknowledgedBy) = (true, "") }
        #expect(Self.sentences(alerts) == "4 resolved. Resolved: Disk (critical) on db1.")
    }

    @Test func `a manual page counts as critical, whatever severity routed it`() {
        let page = Attempts.alert(
            ["alertname": ManualPage.alertname, ManualPage.idLabel: "1", "severity": "info"],
            annotations: ["summary": "Orders\nfail"])
        #expect(
            Self.sentences([Self.alert(0), page])
                == #"2 firing. Firing: ManualPage (critical) "Orders fail"."#)
    }

    @Test func `an alert is named with its host and the labels that distinguish it`() {
        func place(_ labelSets: LabelSet...) -> Substring {
            Self.sentences(labelSets.map { Attempts.alert($0) }).split(separator: "Firing: ")[1]
        }
        #expect(
            place(
                ["alertname": "Crash", "instance": "exporter:80", "job": "k8s", "pod": "web-1"],
                ["alertname": "Crash", "instance": "exporter:80", "job": "k8s", "pod": "web-2"])
                == "Crash on exporter:80, pod=web-1.")
        #expect(place(["alertname": "Up", "instance": "10.0.0.1", "node": "n1"], [:]) == "Up on n1.")
        #expect(
            place(["alertname": "A", "queue": "q"], ["alertname": "B", "queue": "q"]) == "A on queue=q.")
        #expect(place(["alertname": "A", "host": "h", "pod": "p"]) == "A on h, pod=p.")
        #expect(place([:]) == "Unnamed.")
    }

    @Test(arguments: [NotifyReason.acknowledged, .silenced])
    func `a notice counts the alerts that it concerns, and names the latest`(reason: NotifyReason) {
        var alerts = Self.incident()
        for index in 30..<38 { alerts[index].hold(by: "primary", for: reason) }
        let later = NotificationFixture.moment + .hours(1)
        if reason == .silenced {
            alerts[35].silence = NotifiedSilence(
                author: "secondary", comment: "", startsAt: later, endsAt: later)
        } else {
            alerts[35].acknowledgedAt = later
        }
        #expect(
            Self.sentences(alerts, reason: reason)
                == "8 \(reason.rawValue) of 37 firing, 3 resolved. Latest: Disk (warning) on db35.")
    }

    @Test func `a handover notice has no alerts to count`() {
        let rendering = Self.rendering(Self.incident(), reason: .handover)
        #expect(Self.ending(Self.message(Self.list, rendering)) == "… Truncated.")
    }

    @Test func `a service that cuts the text itself gets the remark first`() {
        let (rendering, text) = (Self.rendering(Self.incident()), String(repeating: "x", count: 900))
        let lead = String(Self.remark.dropFirst("… Truncated. ".count))
        #expect(rendering.withRemarkFirst(text, ifOver: 900) == text)
        #expect(rendering.withRemarkFirst(text, ifOver: 899) == lead + "\n\n" + text)
        #expect(rendering.withRemarkFirst(Self.link + text, ifOver: 900) == lead + "\n\n" + Self.link + text)
        #expect(
            rendering.withRemarkFirst(text + Self.link, ifOver: 900)
                == "\(lead)\nAcknowledge: \(Self.link)\n\n\(text)\(Self.link)")
    }
}

extension NotifiedAlert {
    /// Makes it an alert that a notice with this reason concerns.
    mutating func hold(by author: String, for reason: NotifyReason) {
        if reason == .silenced {
            let now = NotificationFixture.moment
            silence = NotifiedSilence(author: author, comment: "", startsAt: now, endsAt: now + .hours(1))
        } else {
            acknowledgedBy = author
        }
    }
}
