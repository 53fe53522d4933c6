import AMConfig
import AMText

/// An entry of `wecom_configs`: alerts are posted by a bot in a group chat of WeCom.
struct WeComSection: ChatSection {
    var chat = ChatKeys()
    var robot = BotWebhookKeys()
    /// `markdown` or `text`. With `text`, the default message is `wecom.default.text`.
    var messageType = "markdown"
    /// Whom to [mention](delivery.md#mentions), separated by commas: user IDs; with `text` also phone numbers
    /// or `all`.
    var mentions = ""

    static let kind = "wecom"

    private static var standard: WeComSection {
        var section = WeComSection()
        section.chat.title = BuiltIn.call("wecom.default.title")
        section.chat.message = BuiltIn.call("wecom.default.message")
        return section
    }

    static let section = Section<WeComSection>(
        "wecom.plain", zero: WeComSection(), defaults: .standard,
        fields: ChatKeys.fields.map { Field<WeComSection>($0, in: \.chat) }
            + BotWebhookKeys.fields.map { Field<WeComSection>($0, in: \.robot) }
            + ownFields
    ) { (entry, _) throws(ConfigError) in
        try entry.robot.check()
        guard ["markdown", "text"].contains(entry.messageType) else {
            throw ConfigError("message_type must be markdown or text, not \(Quote.quote(entry.messageType))")
        }
        if entry.messageType == "text", entry.chat.message == standard.chat.message {
            entry.chat.message = BuiltIn.call("wecom.default.text")
        }
    }

    private static let ownFields: [Field<WeComSection>] = [
        Field("message_type", \.messageType, .string),
        Field("mentions", \.mentions, .template.hidingNumbers),
    ]

    static let rings = false
    static let defaultPause = GoDuration.milliseconds(3_200)
    var destination: String? { robot.address.written }
    var server: String { "" }

    static let defaultTemplates = """
        {{ define "wecom.default.title" }}{{ template "__subject_brief" . }}{{ end }}
        {{ define "wecom.default.message" }}{{ template "__alerts_brief_markdown" . }}{{ end }}
        {{ define "wecom.default.text" }}{{ template "__alerts_brief" . }}{{ end }}
        """
}
