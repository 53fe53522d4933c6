import AMConfig
import AMCore
import AMTemplate
import AMTesting
import AMText
import Testing

@testable import AMNotify

/// The rule of shortened messages, for random groups and limits.
@Suite struct ShorteningPropertyTests {
    private static let resources: IntegrationResources = IntegrationResources(
        files: FileAccess(read: { _ in [] }, glob: { _ in [] }))
    /// The most severe comes first.
    private static let severities: [String] = ["critical", "error", "warning", "info"]

    /// The built-in template of each integration that shortens, and its markup, or nil for HTML.
    private static let templates: [(name: String, markup: TextMarkup?)] = [
        ("dingtalk.default.message", .inert), ("discord.default.message", .markdown),
        ("feishu.default.message", .entities), ("googlechat.default.message", .inert),
        ("jira.default.description", .jira), ("matrix.default.message", TextMarkup.none),
        ("mattermost.default.text", .markdown), ("msteams.default.text", .markdown),
        ("msteamsv2.default.text", .markdown), ("ntfy.default.message", TextMarkup.none),
        ("opsgenie.default.description", TextMarkup.none), ("pushover.default.message", TextMarkup.none),
        ("pushover.default.message", nil), ("rocketchat.default.text", .markdown),
        ("telegram.default.message", nil), ("telegram.default.message", .telegramMarkdown),
        ("telegram.default.message", .telegramMarkdownV2),
        ("victorops.default.state_message", TextMarkup.none),
        ("webex.default.message", .markdown), ("wechat.default.message", TextMarkup.none),
        ("wechat.default.message", .markdown), ("wecom.default.message", .inert),
        ("wecom.default.text", .inert),
    ]

    /// A notification whose alerts are named `host0x`, `host1x` and so on, and the alert that it must list.
    private static func notification(arePages: Bool, _ random: inout TestRandom) -> (Notification, cause: Int)
    {
        var notification = NotificationFixture.notification()
        notification.reason = random.pick([.newAlertsAdded, .newAlertsAdded, .acknowledged, .silenced])
        let levels: [Int] = (0..<12 + random.below(25)).map { _ in
            arePages ? 0 : random.below(severities.count)
        }
        let certain = random.below(levels.count)
        var causes: [Int] = []
        notification.alerts = []
        for (index, level) in levels.enumerated() {
            let labels: LabelSet =
                arePages
                ? ["alertname": ManualPage.alertname, ManualPage.idLabel: "\(index)"]
                : ["alertname": "Disk", "instance": "db-\(index)", "severity": severities[level]]
            let filler = String(
                repeating: random.pick([" <b>&", " *[a](", " 磁盘", " full."]), count: 10 + random.below(15))
            let isCause = index == certain || random.below(8) == 0
            var alert = Attempts.alert(
                labels, annotations: ["summary": "host\(index)x" + filler],
                isResolved: !isCause && !arePages && random.below(4) == 0)
            if isCause {
                causes.append(index)
                alert.isNew = notification.reason == .newAlertsAdded
                if !alert.isNew { alert.hold(by: "primary", for: notification.reason) }
            } else if !alert.isResolved, random.below(5) == 0, notification.reason != .acknowledged {
                alert.acknowledgedBy = "secondary"
            }
            notification.alerts.append(alert)
        }
        return (notification, causes.min { levels[$0] < levels[$1] } ?? certain)
    }

    @Test(arguments: templates.indices)
    func `if one alert fits, the message fits, is true, and names its cause`(index: Int) throws {
        let (name, markup) = Self.templates[index]
        let source = #"{{ template "\#(name)" . }}"#
        let template = markup == nil ? Self.resources.html(source) : Self.resources.text(source)
        var random = TestRandom(seed: UInt64(index))
        for round in 0..<6 {
            // Rocket.Chat's text lists only manual pages.
            let (notification, cause) = Self.notification(arePages: name.hasPrefix("rocketchat"), &random)
            let rendering = NotificationFixture().rendering(notification, markup: markup ?? TextMarkup.none)
            func remark(listed: Int) -> String {
                let count = notification.alerts.count - listed
                return rendering.markup.escape(
                    "\n\n\(count) more \(count == 1 ? "alert is" : "alerts are") not shown.")
            }
            let whole = try rendering.text(template)
            let one = try rendering.text(
                template, filter: AlertFilter(admitting: [rendering.data.alerts[cause]]))
            let least = (one + remark(listed: 1)).utf8.count
            let limit = least + (round == 0 ? 0 : random.below(whole.utf8.count - least))
            let text = rendering.fitted(whole, of: template) { $0.utf8.count <= limit }

            let context: Comment = "\(name), round \(round), limit \(limit): \(text)"
            let listed = text.split(whereSeparator: \.isWhitespace).filter { $0.hasPrefix("host") }
            #expect(text.utf8.count <= limit, context)
            #expect(listed.contains("host\(cause)x"), context)
            #expect(text.hasSuffix(remark(listed: listed.count)), context)
            // Each line is a line of the whole message, in its order. So counts and names are true, and no
            // markup is cut.
            var rest = whole.split(separator: "\n").makeIterator()
            let isExcerpt = text.split(separator: "\n").dropLast().allSatisfy { line in
                while let next = rest.next() { if next == line { return true } }
                return false
            }
            #expect(isExcerpt, context)
            #expect(markup != nil || TelegramText(text: text, parseMode: "HTML").isWhole, context)
        }
    }
}
