package import AMConfig
package import AMText

/// An entry of `rocketchat_configs`: alerts are posted as messages to a channel of Rocket.Chat.
package struct RocketchatSection: Sendable {
    /// Whether to send a notification when alerts are resolved.
    package var sendResolved = false
    /// How the HTTP client connects and authenticates. Default: `http_config` of `global`.
    package var http: HTTPClientSettings?
    /// The URL of the server. Default: `rocketchat_api_url` of `global`.
    package var apiURL: WebURL?
    /// The ID of the user who posts. Default: `rocketchat_token_id` of `global`.
    package var tokenID: Secret?
    /// A file that contains the user ID. It is read when the configuration is loaded. Default:
    /// `rocketchat_token_id_file` of `global`.
    package var tokenIDFile = ""
    /// The access token of the user. Default: `rocketchat_token` of `global`.
    package var token: Secret?
    /// A file that contains the access token. It is read when the configuration is loaded. Default:
    /// `rocketchat_token_file` of `global`.
    package var tokenFile = ""
    /// The channel or user.
    package var channel = ""
    /// The color of the attachment's border.
    package var color = ""
    /// The title. At most 1,024 characters are sent.
    package var title = ""
    /// The URL that the title links to.
    package var titleLink = ""
    /// The text.
    package var text = ""
    /// The text above the attachment, which push notifications show.
    package var messageText = ""
    /// An emoji to use as the avatar.
    package var emoji = ""
    /// The URL of the avatar.
    package var iconURL = ""
    /// The URL of an image in the attachment.
    package var imageURL = ""
    /// The URL of a thumbnail next to the text.
    package var thumbURL = ""
    /// Fields of the attachment, shown as a table. Nil stands for a `null` in the YAML list, which is
    /// skipped.
    package var fields: [RocketchatField?] = []
    /// Buttons below the message. Nil stands for a `null` in the YAML list, which is skipped.
    package var actions: [RocketchatAction?] = []
    /// Whether fields without `short` are shown side by side.
    package var shortFields = false
    /// Has no effect.
    package var linkNames = false

    private init() {}
}

extension RocketchatSection: IntegrationSection {
    package static let kind = "rocketchat"
    package static let typeName = "config.RocketchatConfig"
    package static let nullError: String? = nil
    package static var globalFields: [Field<GlobalSettings>] { Global.fields }

    static let defaultColor = #"{{ if eq .Status "firing" }}red{{ else }}green{{ end }}"#

    private static var standard: RocketchatSection {
        var section = RocketchatSection()
        section.color = defaultColor
        section.title = #"{{ template "rocketchat.default.title" . }}"#
        section.titleLink = #"{{ template "rocketchat.default.titlelink" . }}"#
        section.text = #"{{ template "rocketchat.default.text" . }}"#
        section.emoji = #"{{ template "rocketchat.default.emoji" . }}"#
        section.iconURL = #"{{ template "rocketchat.default.iconurl" . }}"#
        return section
    }

    /// Source: config/notifiers.go RocketchatConfig.
    package static let section = Section(
        "config.plain", zero: RocketchatSection(), defaults: .standard, fields: serverFields + messageFields
    ) { (rocket, _) throws(ConfigError) in
        if rocket.token != nil && !rocket.tokenFile.isEmpty {
            throw ConfigError("at most one of token & token_file must be configured")
        }
        if rocket.tokenID != nil && !rocket.tokenIDFile.isEmpty {
            throw ConfigError("at most one of token_id & token_id_file must be configured")
        }
    }

    private static let serverFields: [Field<RocketchatSection>] = [
        Field("send_resolved", \.sendResolved, .bool, print: .always),
        Field("http_config", \.http, .optional(HTTPClientSettings.section.type)),
        Field("api_url", \.apiURL, .url),
        Field("token_id", \.tokenID, .optional(.secret)),
        Field("token_id_file", \.tokenIDFile, .string),
        Field("token", \.token, .optional(.secret)),
        Field("token_file", \.tokenFile, .string),
    ]

    private static let messageFields: [Field<RocketchatSection>] = [
        Field("channel", \.channel, .template),
        Field("color", \.color, .template),
        Field("title", \.title, .template),
        Field("title_link", \.titleLink, .template),
        Field("text", \.text, .template),
        Field("message_text", \.messageText, .template),
        Field(
            "fields", \.fields,
            .list(.optional(RocketchatField.section.type), named: "[]*config.RocketchatAttachmentField")),
        Field("short_fields", \.shortFields, .bool, print: .always),
        Field("emoji", \.emoji, .template),
        Field("icon_url", \.iconURL, .template),
        Field("image_url", \.imageURL, .template),
        Field("thumb_url", \.thumbURL, .template),
        Field("link_names", \.linkNames, .bool, print: .always),
        Field(
            "actions", \.actions,
            .list(.optional(RocketchatAction.section.type), named: "[]*config.RocketchatAttachmentAction")),
    ]

    package mutating func inherit(from global: inout GlobalSettings) throws(ConfigError) {
        http = HTTPClientSettings.inherited(http, from: global.http)
        if apiURL == nil { apiURL = global[Global.apiURL] }
        guard global.supply(&tokenID, file: &tokenIDFile, from: Global.tokenID, Global.tokenIDFile) else {
            throw ConfigError("no global Rocketchat TokenID set either inline or in a file")
        }
        guard global.supply(&token, file: &tokenFile, from: Global.token, Global.tokenFile) else {
            throw ConfigError("no global Rocketchat Token set either inline or in a file")
        }
    }

    package mutating func resolvePaths(in directory: String) { http?.resolvePaths(in: directory) }

    package static let rings = false
    package static let defaultPause = GoDuration.zero
    package var destination: String? { nil }
    package var server: String { apiURL.host }

    package static let defaultTemplates = """
        {{ define "rocketchat.default.title" }}\(StepTemplates.reason){{ template "__subject" . }}{{ end }}
        {{ define "rocketchat.default.alias" }}{{ template "__alertmanager" . }}{{ end }}
        {{ define "rocketchat.default.titlelink" }}{{ template "__alertmanagerURL" . }}{{ end }}
        {{ define "rocketchat.default.emoji" }}{{ end }}
        {{ define "rocketchat.default.iconurl" }}{{ end }}
        {{ define "rocketchat.default.text" -}}
        {{ template "__short_text" . }}\(StepTemplates.linkAfterShortText)
        {{- end }}
        """
}

/// The keys of `global` for Rocketchat.
private enum Global {
    static let apiURL = GlobalKey(
        "rocketchat_api_url", .url, default: WebURL(known: "https://open.rocket.chat/"))
    static let token = GlobalKey("rocketchat_token", .optional(.secret))
    static let tokenFile = GlobalKey("rocketchat_token_file", .string)
    static let tokenID = GlobalKey("rocketchat_token_id", .optional(.secret))
    static let tokenIDFile = GlobalKey("rocketchat_token_id_file", .string)

    static let fields = [Field(apiURL), Field(token), Field(tokenFile), Field(tokenID), Field(tokenIDFile)]
}
