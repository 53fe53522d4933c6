package import AMConfig
package import AMText

/// An entry of `pushover_configs`: alerts are pushed to a user's phones.
package struct PushoverSection: Sendable {
    /// Whether to send a notification when alerts are resolved.
    package var sendResolved = false
    /// How the HTTP client connects and authenticates. Default: `http_config` of `global`.
    package var http: HTTPClientSettings?
    /// The key of the user or group. Required, unless `user_key_file` is set.
    package var userKey = Secret()
    /// A file that contains the key. It is read at each attempt.
    package var userKeyFile = ""
    /// The token of the application. Required, unless `token_file` is set.
    package var token = Secret()
    /// A file that contains the token. It is read at each attempt.
    package var tokenFile = ""
    /// The title. At most 250 characters are sent.
    package var title = ""
    /// The message. At most 1,024 characters are sent.
    package var message = ""
    /// A URL below the message. At most 512 characters are sent.
    package var url = ""
    /// The title of the URL. At most 100 characters are sent.
    package var urlTitle = ""
    /// The name of one device. Default: all devices.
    package var device = ""
    /// The name of the sound. Default: the user's default sound.
    package var sound = ""
    /// The priority, -2 to 2. If it is not set, notices of acknowledgements and handovers have priority 0.
    package var priority = ""
    /// How often a message of priority 2 repeats until it is acknowledged. At least `30s`.
    package var retry = GoDuration.zero
    /// How long a message of priority 2 repeats. At most `3h`.
    package var expire = GoDuration.zero
    /// When the message is deleted from devices. 0 means never.
    package var ttl = GoDuration.zero
    /// Whether the message is HTML.
    package var isHTML = false
    /// Whether the message appears in a monospaced font.
    package var isMonospace = false
    /// The base URL for messages and receipts. Default: `https://api.pushover.net`.
    package var apiURL: WebURL?
    var button = AckButtonKeys()

    private init() {}
}

extension PushoverSection: IntegrationSection {
    package static let kind = "pushover"
    package static let typeName = "config.PushoverConfig"

    static let defaultPriority = "{{ if eq .Status \"firing\" }}2{{ else }}0{{ end }}"

    private static var standard: PushoverSection {
        var section = PushoverSection()
        section.sendResolved = true
        section.title = BuiltIn.call("pushover.default.title")
        section.message = BuiltIn.call("pushover.default.message")
        section.url = BuiltIn.call("pushover.default.url")
        section.priority = defaultPriority
        section.retry = .minutes(1)
        section.expire = .hours(1)
        return section
    }

    /// Source: config/notifiers.go PushoverConfig.
    package static let section = Section(
        "config.plain", zero: PushoverSection(), defaults: .standard,
        fields: [
            Field("send_resolved", \.sendResolved, .bool, print: .always),
            Field("http_config", \.http, .optional(HTTPClientSettings.section.type)),
            Field("user_key", \.userKey, .secretTemplate),
            Field("user_key_file", \.userKeyFile, .string),
            Field("token", \.token, .secretTemplate),
            Field("token_file", \.tokenFile, .string),
            Field("title", \.title, .template),
            Field("message", \.message, .template).executed { $0.isHTML ? .html : .text },
            Field("url", \.url, .template),
            Field("url_title", \.urlTitle, .template),
            Field("device", \.device, .template),
            Field("sound", \.sound, .template),
            Field("priority", \.priority, .template),
            Field("retry", \.retry, .textDuration),
            Field("expire", \.expire, .textDuration),
            Field("ttl", \.ttl, .textDuration),
            Field("html", \.isHTML, .bool),
            Field("monospace", \.isMonospace, .bool),
            Field("api_url", \.apiURL, .url).own(),
        ] + AckButtonKeys.fields.map { Field<PushoverSection>($0, in: \.button) }
    ) { (pushover, _) throws(ConfigError) in
        try need(pushover.userKey, pushover.userKeyFile, "user_key", "user_key_file")
        try need(pushover.token, pushover.tokenFile, "token", "token_file")
        if pushover.isHTML && pushover.isMonospace {
            throw ConfigError("at most one of monospace & html must be configured")
        }
        try pushover.button.check()
        // Any node of the cluster may ask Pushover whether the button was pressed, and needs the token for
        // that. Another node may have sent the notification, so the asking node has no data to render a
        // template with.
        if pushover.button.isOn, pushover.token.revealed.contains("{{") {
            throw ConfigError("with ack_button, token must not be a template")
        }
    }

    package var ackDuration: GoDuration? { button.ackDuration }
    package var isAckDurationDefault: Bool { button.isDefaultDuration }

    private static func need(
        _ secret: Secret, _ file: String, _ name: String, _ fileName: String
    ) throws(ConfigError) {
        if secret.isEmpty && file.isEmpty {
            throw ConfigError("one of \(name) or \(fileName) must be configured")
        }
        try KeyConflict.unlessAtMostOne([!secret.isEmpty, !file.isEmpty], "\(name) & \(fileName)")
    }

    package mutating func inherit(from global: inout GlobalSettings) throws(ConfigError) {
        http = HTTPClientSettings.inherited(http, from: global.http)
    }

    package mutating func resolvePaths(in directory: String) { http?.resolvePaths(in: directory) }

    package static let rings = true
    package static let defaultPause = GoDuration.zero
    package var destination: String? { userKeyFile.isEmpty ? userKey.revealed : userKeyFile }
    /// Queued messages with a higher value are sent first. Firing alerts have Pushover priority 2 by default,
    /// so 2 is subtracted to make the default 0.
    package var queuePriority: Int {
        Int(priority.trimmingWhiteSpace()).flatMap { (-2...2).contains($0) ? $0 - 2 : nil } ?? 0
    }
    package var server: String { apiURL.host == "api.pushover.net" ? "" : apiURL.host }

    package static let defaultTemplates = """
        {{ define "pushover.default.title" }}{{ template "__subject" . }}{{ end }}
        {{ define "pushover.default.message" -}}
        {{ template "__annotation_values" . }}{{ template "__alerts_airy" . }}
        {{- end }}
        {{ define "pushover.default.url" }}{{ template "__alertmanagerURL" . }}{{ end }}
        """
}

// The limits of Pushover for messages of the highest priority.
extension PushoverSection {
    /// Source: Pushover, "Message API", "Emergency Priority".
    private static let minRetry = GoDuration.seconds(30)
    private static let maxExpire = GoDuration.seconds(10_800)

    /// `retry` within the limits.
    var clampedRetry: GoDuration { max(retry, Self.minRetry) }
    /// `expire` within the limits.
    var clampedExpire: GoDuration { min(expire, Self.maxExpire) }

    /// Warns of values outside the limits.
    package func review() -> [ReviewFinding] {
        var findings: [ReviewFinding] = []
        func add(_ key: String, _ given: GoDuration, _ possible: GoDuration, _ bound: String) {
            guard given != possible else { return }
            let sent = possible.prometheusText
            findings.append(
                ReviewFinding(
                    .warning, "service-limit", at: ConfigPath().key(key),
                    "Pushover refuses a \(key) of \(given.prometheusText): \(sent) is sent",
                    suggestion: "Give it \(bound) \(sent)."))
        }
        add("retry", retry, clampedRetry, "at least")
        add("expire", expire, clampedExpire, "at most")
        return findings
    }
}
