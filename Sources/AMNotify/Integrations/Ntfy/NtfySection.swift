import AMConfig
import AMModel
import AMText

/// An entry of `ntfy_configs`: alerts are published to a topic of ntfy.
struct NtfySection: ChatSection {
    var chat = ChatKeys()
    /// The URL of the server, without the topic. Set credentials in `http_config`. Required.
    var serverURL: WebURL?
    /// The topic: at most 64 letters, digits, `-` and `_`. Required, unless `topic_file` is set.
    var topic = Secret()
    /// A file that contains the topic. It is read at each attempt.
    var topicFile = ""
    /// A number from 1 to 5, or `min`, `low`, `default`, `high`, `max` or `urgent`. Default: 4 for firing
    /// alerts, 3 for a handover, else 2.
    var priority = ""
    /// Tags, separated by commas. If a tag is the name of an emoji, ntfy shows that emoji before the title.
    /// Those that do not fit into 512 bytes are omitted.
    var tags = ""
    /// The URL that a tap on the notification opens.
    var clickURL = ""
    /// Whether the notification has a [button that acknowledges](on-call-rules.md#buttons) its alerts.
    var ackButton = false
    /// How long an acknowledgement made with the button lasts, at most `24h`. Default: `1h`, or until a
    /// manual page ends.
    var buttonDuration: GoDuration?

    static let kind = "ntfy"

    private static var standard: NtfySection {
        var section = NtfySection()
        section.chat.title = BuiltIn.call("ntfy.default.title")
        section.chat.message = BuiltIn.call("ntfy.default.message")
        section.clickURL = BuiltIn.call("__alertmanagerURL")
        return section
    }

    static let section = Section<NtfySection>(
        "ntfy.plain", zero: NtfySection(), defaults: .standard,
        fields: ChatKeys.fields.map { Field<NtfySection>($0, in: \.chat) }
            + ownFields
    ) { (entry, _) throws(ConfigError) in
        if entry.serverURL == nil { throw ConfigError("server_url must be configured") }
        try entry.topicKey.check(isRequired: true)
        if let fault = entry.topicKey.written.flatMap(Ntfy.fault) { throw ConfigError(fault) }
        guard let duration = entry.buttonDuration else { return }
        guard duration > .zero, duration <= AckLink.lifetime else {
            throw ConfigError("ack_duration must be more than 0 and at most 24h")
        }
        if !entry.ackButton, duration != DefaultAcknowledgement.duration {
            throw ConfigError("ack_duration needs ack_button: true")
        }
    }

    private static let ownFields: [Field<NtfySection>] = [
        Field("server_url", \.serverURL, .url),
        Field("topic", \.topic, .secret),
        Field("topic_file", \.topicFile, .string),
        Field("priority", \.priority, .template),
        Field("tags", \.tags, .template),
        Field("click_url", \.clickURL, .template),
        Field("ack_button", \.ackButton, .bool),
        Field("ack_duration", \.buttonDuration, .optional(.duration)),
    ]

    var topicKey: SecretKey { SecretKey("topic", topic, file: topicFile) }

    static let rings = true
    static let defaultPause = GoDuration.milliseconds(1_000)
    var destination: String? { serverURL?.text }
    /// Queued messages with a higher value are sent first. Firing alerts have ntfy priority 4 by default, so
    /// 4 is subtracted to make the default 0.
    var queuePriority: Int { Ntfy.priority(named: priority.trimmingWhiteSpace()).map { $0 - 4 } ?? 0 }
    var server: String { serverURL.host }

    static let defaultTemplates = """
        {{ define "ntfy.default.title" }}{{ template "__subject_brief" . }}{{ end }}
        {{ define "ntfy.default.message" }}{{ template "__alerts_brief" . }}{{ end }}
        """
}
