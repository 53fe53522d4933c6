package import AMConfig
package import AMText

/// An entry of `wechat_configs`: alerts are sent to members of a WeChat Work corporation.
package struct WeChatSection: Sendable {
    /// Whether to send a notification when alerts are resolved.
    package var sendResolved = false
    /// How the HTTP client connects and authenticates. Default: `http_config` of `global`.
    package var http: HTTPClientSettings?
    /// The secret of the application. Default: `wechat_api_secret` of `global`.
    package var apiSecret = Secret()
    /// A file that contains the secret. It is read whenever a token is requested. Default:
    /// `wechat_api_secret_file` of `global`.
    package var apiSecretFile = ""
    /// The ID of the corporation. Default: `wechat_api_corp_id` of `global`.
    package var corpID = ""
    /// The message.
    package var message = ""
    /// The URL of the WeChat API. Default: `wechat_api_url` of `global`.
    package var apiURL: WebURL?
    /// The recipients, separated by `|`.
    package var toUser = ""
    /// The receiving departments, separated by `|`.
    package var toParty = ""
    /// The receiving tags, separated by `|`.
    package var toTag = ""
    /// The ID of the application that sends.
    package var agentID = ""
    /// `text` or `markdown`. Default: `text`.
    package var messageType = ""

    private init() {}
}

extension WeChatSection: IntegrationSection {
    package static let kind = "wechat"
    package static let typeName = "config.WechatConfig"
    package static var nullError: String? { nil }
    package static var globalFields: [Field<GlobalSettings>] { Global.fields }

    private static var standard: WeChatSection {
        var section = WeChatSection()
        section.message = BuiltIn.call("wechat.default.message")
        section.toUser = BuiltIn.call("wechat.default.to_user")
        section.toParty = BuiltIn.call("wechat.default.to_party")
        section.toTag = BuiltIn.call("wechat.default.to_tag")
        section.agentID = BuiltIn.call("wechat.default.agent_id")
        return section
    }

    /// Source: config/notifiers.go WechatConfig.
    package static let section = Section(
        "config.plain", zero: WeChatSection(), defaults: .standard,
        fields: [
            Field("send_resolved", \.sendResolved, .bool, print: .always),
            Field("http_config", \.http, .optional(HTTPClientSettings.section.type)),
            Field("api_secret", \.apiSecret, .secretTemplate),
            Field("api_secret_file", \.apiSecretFile, .string),
            Field("corp_id", \.corpID, .template),
            Field("message", \.message, .template),
            Field("api_url", \.apiURL, .url),
            Field("to_user", \.toUser, .template),
            Field("to_party", \.toParty, .template),
            Field("to_tag", \.toTag, .template),
            Field("agent_id", \.agentID, .template),
            Field("message_type", \.messageType, .string),
        ]
    ) { (weChat, _) throws(ConfigError) in
        if weChat.messageType.isEmpty { weChat.messageType = "text" }
        guard ["text", "markdown"].contains(weChat.messageType) else {
            let given = Quote.quote(weChat.messageType)
            throw ConfigError("weChat message type \(given) does not match valid options ^(text|markdown)$")
        }
        try KeyConflict.unlessAtMostOne(
            [!weChat.apiSecret.isEmpty, !weChat.apiSecretFile.isEmpty], "api_secret & api_secret_file")
    }

    /// If the URL is inherited, its trailing slash is also added in `global`, so the printed configuration
    /// shows it there too.
    package mutating func inherit(from global: inout GlobalSettings) throws(ConfigError) {
        http = HTTPClientSettings.inherited(http, from: global.http)
        if apiURL == nil {
            global[Global.apiURL] = global[Global.apiURL]?.withTrailingSlash
            apiURL = global[Global.apiURL]
        }
        guard let url = apiURL else { throw ConfigError("no global Wechat URL set") }
        apiURL = url.withTrailingSlash
        guard global.supply(&apiSecret, file: &apiSecretFile, from: Global.apiSecret, Global.apiSecretFile)
        else {
            throw ConfigError("no global Wechat Api Secret set either inline or in a file")
        }
        if corpID.isEmpty {
            if global[Global.corpID].isEmpty { throw ConfigError("no global Wechat CorpID set") }
            corpID = global[Global.corpID]
        }
    }

    package mutating func resolvePaths(in directory: String) { http?.resolvePaths(in: directory) }

    package static let rings = true
    package static let defaultPause = GoDuration.zero
    package var destination: String? { nil }
    package var server: String { "" }

    package static let defaultTemplates = """
        {{ define "wechat.default.message" -}}
        {{ template "__subject" . }}
        {{ template "__annotation_values" . }}
        {{ template "__alerts_dense" . }}
        AlertmanagerUrl:
        {{ template "__alertmanagerURL" . }}
        {{- end }}
        {{ define "wechat.default.to_user" }}{{ end }}
        {{ define "wechat.default.to_party" }}{{ end }}
        {{ define "wechat.default.to_tag" }}{{ end }}
        {{ define "wechat.default.agent_id" }}{{ end }}
        """
}

/// The keys of `global` for WeChat.
private enum Global {
    static let apiURL = GlobalKey(
        "wechat_api_url", .url, default: WebURL(known: "https://qyapi.weixin.qq.com/cgi-bin/"))
    static let apiSecret = GlobalKey("wechat_api_secret", .secret)
    static let apiSecretFile = GlobalKey("wechat_api_secret_file", .string)
    static let corpID = GlobalKey("wechat_api_corp_id", .string)

    static let fields = [Field(apiURL), Field(apiSecret), Field(apiSecretFile), Field(corpID)]
}
