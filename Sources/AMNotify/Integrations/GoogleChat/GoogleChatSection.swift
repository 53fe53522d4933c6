import AMConfig
import AMText

/// An entry of `googlechat_configs`: alerts are posted to a webhook of a space in Google Chat.
struct GoogleChatSection: ChatSection {
    var chat = ChatKeys()
    var robot = BotWebhookKeys()
    /// Whether the messages of a group form one thread.
    var threading = false
    /// Whom to [mention](delivery.md#mentions), separated by commas: user IDs or `all`.
    var mentions = ""

    static let kind = "googlechat"

    private static var standard: GoogleChatSection {
        var section = GoogleChatSection()
        section.chat.title = BuiltIn.call("googlechat.default.title")
        section.chat.message = BuiltIn.call("googlechat.default.message")
        return section
    }

    static let section = Section<GoogleChatSection>(
        "googlechat.plain", zero: GoogleChatSection(), defaults: .standard,
        fields: ChatKeys.fields.map { Field<GoogleChatSection>($0, in: \.chat) }
            + BotWebhookKeys.fields.map { Field<GoogleChatSection>($0, in: \.robot) }
            + ownFields
    ) { (entry, _) throws(ConfigError) in
        try entry.robot.check()
    }

    private static let ownFields: [Field<GoogleChatSection>] = [
        Field("threading", \.threading, .bool),
        Field("mentions", \.mentions, .template),
    ]

    static let rings = false
    static let defaultPause = GoDuration.milliseconds(1_200)
    var destination: String? { robot.address.written }
    var server: String { "" }

    static let defaultTemplates = """
        {{ define "googlechat.default.title" }}{{ template "__subject_brief" . }}{{ end }}
        {{ define "googlechat.default.message" -}}
        {{ template "__brief_alerts" . -}}
        <{{ template "__brief_link" . }}|{{ template "__brief_link_text" . }}>
        {{- end }}
        """
}
