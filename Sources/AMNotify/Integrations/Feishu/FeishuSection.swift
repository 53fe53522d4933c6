import AMConfig
import AMText

/// An entry of `feishu_configs`: alerts are posted as cards by a custom bot of Feishu or Lark.
struct FeishuSection: ChatSection {
    var chat = ChatKeys()
    var robot = BotWebhookKeys()
    /// The secret with which each attempt is signed, if the bot requires signatures.
    var secret = Secret()
    /// A file that contains the secret. It is read at each attempt.
    var secretFile = ""
    /// Whom to [mention](delivery.md#mentions), separated by commas: open IDs, user IDs or `all`.
    var mentions = ""

    static let kind = "feishu"

    private static var standard: FeishuSection {
        var section = FeishuSection()
        section.chat.title = BuiltIn.call("feishu.default.title")
        section.chat.message = BuiltIn.call("feishu.default.message")
        return section
    }

    static let section = Section<FeishuSection>(
        "feishu.plain", zero: FeishuSection(), defaults: .standard,
        fields: ChatKeys.fields.map { Field<FeishuSection>($0, in: \.chat) }
            + BotWebhookKeys.fields.map { Field<FeishuSection>($0, in: \.robot) }
            + ownFields
    ) { (entry, _) throws(ConfigError) in
        try entry.robot.check()
        try entry.signingKey.check()
    }

    private static let ownFields: [Field<FeishuSection>] = [
        Field("secret", \.secret, .secret),
        Field("secret_file", \.secretFile, .string),
        Field("mentions", \.mentions, .template),
    ]

    var signingKey: SecretKey { SecretKey("secret", secret, file: secretFile) }

    static let rings = false
    static let defaultPause = GoDuration.milliseconds(700)
    var destination: String? { robot.address.written }
    var server: String { "" }

    static let defaultTemplates = """
        {{ define "feishu.default.title" }}{{ template "__subject_brief" . }}{{ end }}
        {{ define "feishu.default.message" }}{{ template "__alerts_brief_markdown" . }}{{ end }}
        """
}
