package import AMConfig
package import AMText

/// An entry of `discord_configs`: alerts are posted to a Discord webhook.
package struct DiscordSection: Sendable {
    /// Whether to send a notification when alerts are resolved.
    package var sendResolved = false
    /// How the HTTP client connects and authenticates. Default: `http_config` of `global`.
    package var http: HTTPClientSettings?
    /// The URL of the Discord webhook. Required, unless `webhook_url_file` is set.
    package var webhookURL: WebURL?
    /// A file that contains the webhook URL. It is read at each attempt.
    package var webhookURLFile = ""
    /// The text above the embed.
    package var content = ""
    /// The title of the embed.
    package var title = ""
    /// The text of the embed.
    package var message = ""
    /// The name under which the message appears. Default: the webhook's name.
    package var username = ""
    /// The URL of the avatar. Default: the webhook's avatar.
    package var avatarURL = ""

    private init() {}
}

extension DiscordSection: IntegrationSection {
    package static let kind = "discord"
    package static let typeName = "discord.DiscordConfig"

    private static var standard: DiscordSection {
        var section = DiscordSection()
        section.sendResolved = true
        section.title = #"{{ template "discord.default.title" . }}"#
        section.message = #"{{ template "discord.default.message" . }}"#
        return section
    }

    /// Source: notify/discord/config.go.
    package static let section = Section(
        "discord.plain", zero: DiscordSection(), defaults: .standard,
        fields: [
            Field("send_resolved", \.sendResolved, .bool, print: .always),
            Field("http_config", \.http, .optional(HTTPClientSettings.section.type)),
            Field("webhook_url", \.webhookURL, .secretURL),
            Field("webhook_url_file", \.webhookURLFile, .string),
            Field("content", \.content, .template),
            Field("title", \.title, .template),
            Field("message", \.message, .template),
            Field("username", \.username, .string),
            Field("avatar_url", \.avatarURL, .string),
        ]
    ) { (discord, _) throws(ConfigError) in
        try SecretAddress.check(discord.webhookURL, discord.webhookURLFile)
    }

    package mutating func inherit(from global: inout GlobalSettings) throws(ConfigError) {
        http = HTTPClientSettings.inherited(http, from: global.http)
    }

    package mutating func resolvePaths(in directory: String) { http?.resolvePaths(in: directory) }

    package static let rings = false
    package static let defaultPause = GoDuration.zero
    /// A channel accepts 30 messages a minute, and Discord bans an address after 10,000 responses with 429 in
    /// ten minutes. A `defaultPause` would make a page wait behind a storm that Discord has not rejected yet.
    package static let rateLimitPause: GoDuration = .seconds(2)
    package var destination: String? { SecretAddress(webhookURL, file: webhookURLFile).written }
    package var server: String { "" }

    package static let defaultTemplates = """
        {{ define "discord.default.content" }}{{ end }}
        {{ define "discord.default.title" }}\(StepTemplates.reason){{ template "__subject" . }}{{ end }}
        {{ define "discord.default.message" }}{{ template "__alerts_airy" . }}\(StepTemplates.link){{ end }}
        """
}
