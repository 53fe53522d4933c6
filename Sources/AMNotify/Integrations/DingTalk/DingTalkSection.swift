import AMConfig
import AMText

/// An entry of `dingtalk_configs`: alerts are posted by a custom bot of DingTalk.
struct DingTalkSection: ChatSection {
    var chat = ChatKeys()
    var robot = BotWebhookKeys()
    /// The secret with which each attempt is signed, if the bot requires signatures.
    var secret = Secret()
    /// A file that contains the secret. It is read at each attempt.
    var secretFile = ""
    /// Whom to [mention](delivery.md#mentions), separated by commas: user IDs, phone numbers or `all`.
    var mentions = ""

    static let kind = "dingtalk"

    private static var standard: DingTalkSection {
        var section = DingTalkSection()
        section.chat.title = BuiltIn.call("dingtalk.default.title")
        section.chat.message = BuiltIn.call("dingtalk.default.message")
        return section
    }

    static let section = Section<DingTalkSection>(
        "dingtalk.plain", zero: DingTalkSection(), defaults: .standard,
        fields: ChatKeys.fields.map { Field<DingTalkSection>($0, in: \.chat) }
            + BotWebhookKeys.fields.map { Field<DingTalkSection>($0, in: \.robot) }
            + ownFields
    ) { (entry, _) throws(ConfigError) in
        try entry.robot.check()
        try entry.signingKey.check()
    }

    private static let ownFields: [Field<DingTalkSection>] = [
        Field("secret", \.secret, .secret),
        Field("secret_file", \.secretFile, .string),
        Field("mentions", \.mentions, .template.hidingNumbers),
    ]

    var signingKey: SecretKey { SecretKey("secret", secret, file: secretFile) }

    static let rings = false
    static let defaultPause = GoDuration.milliseconds(3_200)
    var destination: String? { robot.address.written }
    var server: String { "" }

    static let defaultTemplates = """
        {{ define "dingtalk.default.title" }}{{ template "__subject_brief" . }}{{ end }}
        {{ define "dingtalk.default.message" }}{{ template "__alerts_brief_markdown" . }}{{ end }}
        """
}
