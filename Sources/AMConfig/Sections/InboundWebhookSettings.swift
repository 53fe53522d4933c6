internal import AMModel
package import AMText

/// An entry of `inbound_webhooks` as it is written. Its templates read the body of a request and not a
/// notification, so they are not among the configuration's `templateTexts`.
package struct InboundWebhookSettings: Sendable {
    package var name = ""
    /// A dotted path to a list, or `.` for the body itself. If empty, the body is one alert.
    package var forEach = ""
    package var labels: [String: String] = [:]
    package var annotations: [String: String] = [:]
    package var generatorURL = ""
    package var resolved = ""
    /// The labels that identify an alert. If empty, all labels do.
    package var identifiedBy: [String] = []
    /// A template for the time of the event, which is used to order requests.
    package var eventTime = ""
    /// A template that gives `true` for a one-time event, which no recovery will follow.
    package var notice = ""
    /// How long an alert fires after its last update.
    package var lasts = GoDuration.zero

    /// The components of `forEach`, outermost first, or nil if it is empty. The path may begin with `.` or
    /// `$.`.
    package var listPath: [String]? {
        guard !forEach.isEmpty else { return nil }
        let path = forEach == "$" ? "" : forEach.trimmingPrefix(forEach.hasPrefix("$.") ? "$." : ".")
        return path.isEmpty
            ? [] : path.split(separator: ".", omittingEmptySubsequences: false).map(String.init)
    }

    static let section = Section(
        "config.InboundWebhook", zero: InboundWebhookSettings(),
        fields: [
            Field("name", \.name, .string),
            Field("for_each", \.forEach, .string),
            Field("labels", \.labels, .map(.string)),
            Field("annotations", \.annotations, .map(.string)),
            Field("generator_url", \.generatorURL, .string),
            Field("resolved", \.resolved, .string),
            Field("identified_by", \.identifiedBy, .list(.string)),
            Field("event_time", \.eventTime, .string),
            Field("notice", \.notice, .string),
            Field("lasts", \.lasts, .duration),
        ]
    ) { (webhook, decoding) throws(ConfigError) in
        try webhook.check(decoding.environment.dialect)
    }

    private func check(_ dialect: MatcherDialect) throws(ConfigError) {
        try NameInURL.check(name, of: "inbound webhook")
        let which = "inbound webhook \(Quote.quote(name))"
        if labels.isEmpty { throw ConfigError("missing labels in \(which)") }
        if lasts == .zero {
            throw ConfigError(
                "missing lasts in \(which): say how long an alert fires if no recovery comes, such as 24h")
        }
        if forEach.contains("{{") || listPath?.contains("") == true {
            throw ConfigError(
                "for_each must be a path such as data.checks, or . for the whole body, in \(which)",
                at: ConfigPath().key("for_each"))
        }
        if let name = identifiedBy.first(where: { labels[$0] == nil }) {
            throw ConfigError(
                "identified_by has \(Quote.quote(name)), which is not among the labels of \(which)",
                at: ConfigPath().key("identified_by"))
        }
        for (key, texts) in [("labels", labels), ("annotations", annotations)] {
            for name in texts.keys.sorted() where !dialect.isValidLabelName(name) {
                throw ConfigError(
                    "invalid name \(Quote.quote(name)) in the \(key) of \(which)", at: ConfigPath().key(key))
            }
        }
    }
}

extension Configuration {
    /// In the order of the files.
    package var inboundWebhooks: [InboundWebhookSettings] { written.document.inboundWebhooks }
}
