import AMBytes
import AMConfig
import AMCore
import AMText
import Testing

@testable import AMNotify

/// A shortened message keeps the whole group's data. Only its lists get shorter.
@Suite struct ShortenedMessageTests {
    private static let resources: IntegrationResources = IntegrationResources(
        files: FileAccess(read: { _ in [] }, glob: { _ in [] }))
    private static let padding: String = String(repeating: "~", count: 100)
    /// Prints an alert in a little over 100 bytes, so a limit of 400 leaves room for three.
    private static let item: String = "{{ .Labels.n }}\(padding);"
    private static let list: String = "{{ range .Alerts }}\(item){{ end }}"

    private static func alert(_ number: Int, _ severity: String = "warning", isNew: Bool = false)
        -> NotifiedAlert
    {
        var alert = Attempts.alert(["alertname": "Disk", "n": "\(number)", "severity": severity])
        alert.isNew = isNew
        return alert
    }

    /// Warnings, of which 20 to 22 are resolved. Number 30 is new and critical.
    private static func incident(_ count: Int = 40) -> [NotifiedAlert] {
        var alerts = (0..<count).map { alert($0) }
        for index in 20...22 { alerts[index].isResolved = true }
        alerts[30] = alert(30, "critical", isNew: true)
        return alerts
    }

    /// The message without its padding.
    private static func message(
        _ source: String, _ alerts: [NotifiedAlert] = incident(), limit: Int = 400, isHTML: Bool = false,
        reason: NotifyReason = .newAlertsAdded, fixture: NotificationFixture = NotificationFixture()
    ) -> String {
        var notification = NotificationFixture.notification()
        (notification.alerts, notification.reason) = (alerts, reason)
        let template = isHTML ? resources.html(source) : resources.text(source)
        let text = fixture.rendering(notification).message(template, "text", under: "") {
            $0.utf8.count <= limit
        }
        #expect(text.utf8.count <= limit)
        return text.filter { $0 != "~" }
    }

    private static func remark(_ count: Int) -> String { "\n\n\(count) more alerts are not shown." }

    /// A template, its text for `incident`, and the number in the remark.
    private static let templates: [(String, String, Int)] = [
        ("\(list)\n\n{{ len .Alerts.Firing }}/{{ len .Alerts.Resolved }}", "0;20;30;\n\n37/3", 37),
        (
            "{{ if gt (len .Alerts) 30 }}many {{ end }}{{ (index .Alerts 1).Labels.n }}:\(list)",
            "many 1:0;20;30;", 37
        ),
        (
            "{{ $n := 0 }}{{ range .Alerts }}{{ $n = add $n 1 }}{{ else }}none{{ end }}{{ $n }}:\(list)",
            "40:0;20;30;", 37
        ),
        ("{{ range $i, $a := .Alerts }}{{ $i }}=\(item){{ end }}", "0=0;1=20;2=30;", 37),
        (
            "{{ range $i, $a := slice .Alerts 5 }}{{ if eq $i 0 }}Head:{{ end }}\(item){{ end }}",
            "Head:5;20;30;", 37
        ),
        ("{{ range $i, $a := .Alerts }}{{ if lt $i 10 }}\(item){{ end }}{{ end }}", "0;20;30;", 37),
        ("{{ range slice .Alerts 0 10 }}\(item){{ end }}", "0;1;2;", 37),
        ("{{ range slice .Alerts 31 }}\(item){{ end }}", "31;32;33;", 37),
        ("\(list){{ range slice .Alerts 38 }}\(item){{ else }}none{{ end }}", "0;20;30;", 37),
        ("\(list){{ range slice .Alerts 40 }}\(item){{ else }}none{{ end }}", "0;20;30;none", 37),
        ("{{ range .Alerts.Firing }}\(item){{ end }}", "0;1;30;", 37),
        ("{{ range .Alerts.Resolved }}\(padding)\(item){{ end }}", "20;", 39),
        (
            "{{ range .Alerts.Firing }}\(item){{ end }}{{ range .Alerts }}!{{ break }}{{ end }}", "0;1;30;!",
            37
        ),
        (
            "\(list) {{ range .Alerts }}{{ with .Labels }}{{ if .no }}{{ else }}x{{ end }}{{ end }}{{ end }}",
            "0;20;30; xxx", 37
        ),
        (
            #"{{ define "a" }}\#(item){{ end }}{{ range .Alerts }}{{ template "a" . }}{{ end }}"#, "0;20;30;",
            37
        ),
        (
            "{{ $l := list }}{{ range .Alerts }}{{ $l = append $l . }}{{ end }}{{ range $l }}\(item){{ end }}",
            "0;20;30;", 37
        ),
        (
            "\(list){{ range .CommonLabels.SortedPairs }}{{ .Value }}{{ end }}{{ range 3 }}{{ . }}{{ end }}",
            "0;20;30;Disk012", 37
        ),
        (
            """
            {{ range $s := stringSlice "critical" "warning" }}{{ $s }}:{{ range $.Alerts }}\
            {{ if eq .Labels.severity $s }}\(item){{ end }}{{ end }}{{ end }}
            """, "critical:30;warning:0;20;", 37
        ),
        ("<b>{{ range .Alerts }}<i>\(item)</i>{{ end }}</b>", "<b><i>0;</i><i>20;</i><i>30;</i></b>", 37),
    ]

    @Test(arguments: templates.indices, [false, true])
    func `only the loops that print alerts get shorter`(index: Int, isHTML: Bool) {
        let (source, text, omitted) = Self.templates[index]
        #expect(Self.message(source, isHTML: isHTML) == text + Self.remark(omitted))
    }

    @Test func `a message that fits has all alerts and all white space`() {
        let source = "{{ range .Alerts }} {{ end }}" + Self.list
        let whole = String(repeating: " ", count: 40) + (0..<40).map { "\($0);" }.joined()
        #expect(Self.message(source, limit: whole.count + 40 * Self.padding.count) == whole)
    }

    @Test(arguments: ["", "{{ continue }}", "{{ if eq $n 1000 }}{{ break }}{{ end }}"])
    func `an indented counting loop prints no white space for omitted alerts`(exit: String) {
        let count =
            "{{ $n := 0 }}{{ range .Alerts }}\n  {{ $n = add $n 1 }}{{ range list 1 }}\t{{ end }}\(exit){{ end }}{{ $n }}:"
        let alerts = Self.incident(1_000)
        #expect(
            Self.message(count + Self.list, alerts) == "\n  \t\n  \t\n  \t1000:0;20;30;" + Self.remark(997))
        #expect(Self.message(count, alerts) == "\n  \t1000:")
    }

    @Test func `a text is cut if omitting alerts does not help`() {
        let json = Self.message("{{ toJson .Alerts }}")
        #expect(json.hasPrefix(#"[{"status":"firing""#) && json.hasSuffix("…") && json.utf8.count == 400)
        #expect(Self.message(Self.list, limit: 80) == "30…" + Self.remark(39))
        let resolved = "Ended:{{ range .Alerts.Resolved }}\(Self.item){{ end }}"
        #expect(Self.message(resolved, limit: 80) == "Ended:20…" + Self.remark(39))
    }

    @Test(arguments: ["{{ .No.Such }}", "{{ range .Alerts }}{{ .Labels.no }}{{ end }}"])
    func `the plain facts list the same selection`(source: String) {
        let fixture = NotificationFixture()
        let text = Self.message(source, limit: 900, fixture: fixture)
        let listed = (0..<40).filter { text.contains(" - n = \($0)\n") }
        #expect(listed.count >= 3 && listed == Array((0..<40).prefix(max(0, listed.count - 2))) + [20, 30])
        #expect(text.hasPrefix("[FIRING:37]") && text.hasSuffix(Self.remark(40 - listed.count)))
        #expect(fixture.noted.all.count == (source.contains("Such") ? 1 : 0))
    }

    @Test func `alerts are admitted by their importance`() {
        var alerts: [NotifiedAlert] = [
            Self.alert(0, "info"), Self.alert(1, "critical"), Self.alert(2, "info"),
            Self.alert(3, "critical"),
            Self.alert(4), Self.alert(5, "info", isNew: true), Self.alert(6, isNew: true),
            Self.alert(7, isNew: true), Self.alert(8, "P1"), Self.alert(9, "critical"), Self.alert(10),
        ]
        alerts[1].acknowledgedBy = "primary"
        for index in 2...3 { alerts[index].isResolved = true }
        #expect(
            AdmissionOrder.indices(of: alerts, reason: .newAlertsAdded) == [6, 8, 2, 0, 9, 7, 4, 10, 5, 1, 3])
    }

    @Test func `a manual page counts as critical, whatever severity routed it`() {
        let page = Attempts.alert([
            "alertname": ManualPage.alertname, ManualPage.idLabel: "1", "severity": "info",
        ])
        #expect(AdmissionOrder.indices(of: [Self.alert(0), page], reason: .repeatIntervalElapsed) == [1, 0])
    }

    @Test(arguments: [NotifyReason.acknowledged, .silenced])
    func `a notice lists the alerts that it concerns, and names each person`(reason: NotifyReason) {
        var alerts = Self.incident()
        for index in 32..<40 { alerts[index].hold(by: index == 39 ? "secondary" : "primary", for: reason) }
        let text = Self.message(
            #"{{ template "__notice_status" . }}:"# + Self.list, alerts, limit: 470, reason: reason)
        #expect(text.hasPrefix("PARTLY ") && text.contains("primary") && text.contains("secondary"))
        #expect(text.hasSuffix(":32;33;39;" + Self.remark(37)))
    }

    @Test(arguments: [NotifyReason.acknowledged, .silenced], [2, 3, 5])
    func `the heading of a notice does not depend on the listed alerts`(reason: NotifyReason, people: Int) {
        var alerts: [NotifiedAlert] = Self.incident()
        for index in 32..<(32 + people) { alerts[index].hold(by: "person\(index)", for: reason) }
        let heading: String = #"{{ template "__notice_status" . }}:"#
        let whole: String = Self.message(heading, alerts, reason: reason)
        let text: String = Self.message(
            heading + Self.list, alerts, limit: whole.utf8.count + 150, reason: reason)
        let expected: String = whole + "32;" + Self.remark(39)
        #expect(whole.contains("person33"))
        #expect(text == expected)
    }

    @Test(arguments: ["primary", "secondary"])
    func `a notice lists the alerts of the latest silence first`(author: String) {
        var alerts: [NotifiedAlert] = Self.incident()
        for index in 0..<10 { alerts[index].hold(by: "primary", for: .silenced) }
        let later: Timestamp = NotificationFixture.moment + .hours(1)
        for index in 38..<40 {
            alerts[index].silence = NotifiedSilence(
                author: author, comment: "", startsAt: later, endsAt: later + .hours(1))
        }
        let expected: String = "0;38;39;" + Self.remark(37)
        #expect(Self.message(Self.list, alerts, reason: .silenced) == expected)
    }

    @Test func `with room for one alert, Pushover gets the new one`() async throws {
        var alerts = Self.incident()
        for index in alerts.indices { alerts[index].generatorURL += String(repeating: "q", count: 600) }
        let attempts = try Attempts(
            "pushover", "{user_key: u, token: t}", service: StrictService.service(to: "pushover"))
        #expect(await attempts.attempt(alerts) == "delivered")
        let query = try #require(attempts.sent.last?.url.split(separator: "?").last)
        let fields = Dictionary(URLQuery.parse(String(query)).parameters) { $1 }
        let text = try #require(fields["message"])
        #expect(fields["title"]?.hasPrefix("[FIRING:37]") == true)
        #expect(text.contains("n = 30\n") && text.hasSuffix(Self.remark(39)) && !text.contains("…"))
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
