import AMBytes
import AMCore
import AMNotify
import AMText
import Testing

/// Messages about many alerts, for every service that limits the length of strings.
@Suite struct LongMessageTests {
    /// Each row has an integration, and its entry.
    private static let services = [
        ("jira", "api_url: 'http://h/rest/api/2/', project: P, issue_type: Bug"),
        ("jira", "api_url: 'http://h/rest/api/3/', project: P, issue_type: Bug"),
        ("mattermost", "webhook_url: 'http://h/', attachments: [{title: t}]"),
        ("msteams", "webhook_url: 'http://h/'"), ("msteamsv2", "webhook_url: 'http://h/'"),
        ("opsgenie", "api_key: k, api_url: 'http://h/'"), ("pushover", "user_key: u, token: t"),
        ("pushover", "user_key: u, token: t, html: true"),
        ("victorops", "api_key: k, routing_key: r, api_url: 'http://h/'"),
        ("webex", "room_id: r, http_config: {authorization: {credentials: c}}"),
        ("wechat", "corp_id: c, api_secret: s, api_url: 'http://h/'"),
    ]

    @Test func `as many alerts are listed as fit, including the new one, and the others are counted`()
        async throws
    {
        var alerts = (0..<1_000).map { number in
            Attempts.alert(
                ["alertname": "PodDown", "pod": "frontend-\(number)"],
                annotations: ["summary": "<is> & 'remains' down"])
        }
        alerts[999].isNew = true
        var faults: [String] = []
        for (kind, entry) in Self.services {
            let attempts = try Attempts(kind, "{\(entry)}", service: StrictService.service(to: kind))
            let result = await attempts.attempt(alerts)
            guard let request = attempts.sent.last else { continue }
            let query = request.url.split(separator: "?").last.map(String.init) ?? ""
            let sent = URLQuery.parse(query).parameters.map(\.1).joined() + request.text
            let listed = sent.split(separator: "pod = frontend").count - 1
            let isCounted = sent.contains("\(1_000 - listed) more alerts are not shown.")
            if result != "delivered" || !sent.contains("frontend-999") || !isCounted {
                faults.append("\(kind) \(entry): \(result), \(listed) listed, \(sent.suffix(300))")
            }
        }
        #expect(faults == [])
    }
}
