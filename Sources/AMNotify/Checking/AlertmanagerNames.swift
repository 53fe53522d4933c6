/// The names that templates can use in Alertmanager 0.35.
///
/// `check-config --compat` reports every other name that AMServer knows as an extension. A function, field or
/// built-in template that is added to AMServer therefore needs no change here.
enum AlertmanagerNames {
    /// Go's functions, followed by the ones that Alertmanager adds.
    static let functions = nameSet(
        """
        and call eq ge gt html index js le len lt ne not or print printf println slice urlquery
        addDuration append base64decode base64encode date dict humanizeDuration join list match mustToDate now
        reReplaceAll routeLabels safeHtml safeUrl since stringSlice title toDate toJson toLower toUpper
        trimSpace tz urlUnescape
        """)

    /// The fields and methods of a template's data (`.`), of a list of alerts, and of an alert.
    static let fields = nameSet(
        """
        Alerts CommonAnnotations CommonLabels ExternalURL GroupLabels NotificationReason Receiver RouteLabels
        Firing Resolved
        Annotations EndsAt Fingerprint GeneratorURL Labels StartsAt Status
        """)

    static let templates = nameSet(
        "__alertmanager __alertmanagerURL __description __subject __text_alert_list __text_alert_list_markdown"
    ).union(defaults.flatMap { kind, names in nameSet(names).map { "\(kind).default.\($0)" } })

    private static let defaults = [
        "discord": "content message title",
        "email": "html subject",
        "jira": "description priority summary",
        "mattermost": "color fallback text title titlelink username",
        "msteams": "summary text title",
        "msteamsv2": "text title",
        "opsgenie": "description message source",
        "pagerduty": "client clientURL description instances",
        "pushover": "message title url",
        "rocketchat": "alias emoji iconurl text title titlelink",
        "slack": "callbackid color fallback footer iconemoji iconurl pretext text title titlelink username",
        "sns": "message subject",
        "telegram": "message",
        "victorops": "entity_display_name monitoring_tool state_message",
        "webex": "message",
        "wechat": "agent_id message to_party to_tag to_user",
    ]

    private static func nameSet(_ text: String) -> Set<String> {
        Set(text.split(whereSeparator: \.isWhitespace).map { String($0) })
    }
}
