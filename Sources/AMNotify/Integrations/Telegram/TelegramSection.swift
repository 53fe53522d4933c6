package import AMConfig
package import AMText

/// An entry of `telegram_configs`: a bot sends alerts to a chat.
package struct TelegramSection: Sendable {
    /// Whether to send a notification when alerts are resolved.
    package var sendResolved = false
    /// How the HTTP client connects and authenticates. Default: `http_config` of `global`.
    package var http: HTTPClientSettings?
    /// The URL of the Telegram API. Default: `telegram_api_url` of `global`.
    package var apiURL: WebURL?
    /// The token of the bot. Default: `telegram_bot_token` of `global`.
    package var botToken = Secret()
    /// A file that contains the token. It is read at each attempt. Default: `telegram_bot_token_file` of
    /// `global`.
    package var botTokenFile = ""
    /// The ID of the chat. Required, unless `chat_id_file` is set.
    package var chatID: Int64 = 0
    /// A file that contains the ID of the chat. It is read at each attempt.
    package var chatIDFile = ""
    /// The ID of a topic in the chat. 0 means no topic.
    package var messageThreadID: Int64 = 0
    /// The text of the message.
    package var message = ""
    /// Whether the message arrives without a sound. Notices of acknowledgements are always silent.
    package var disableNotifications = false
    /// The markup of the message: `HTML`, `Markdown`, `MarkdownV2`, or empty for plain text.
    package var parseMode = ""
    /// Whether later notifications of a group reply to its first message.
    package var threading = Threading()
    var button = AckButtonKeys()

    /// How messages are joined to threads.
    package struct Threading: Sendable, Hashable {
        /// Whether the messages of an incident form a thread.
        package var isEnabled = false
    }

    private init() {}
}

extension TelegramSection.Threading {
    fileprivate static let section = Section.bare(
        "telegram.ThreadingConfig", zero: TelegramSection.Threading(),
        fields: [Field("enabled", \.isEnabled, .bool)])
}

extension TelegramSection: IntegrationSection {
    package static let kind = "telegram"
    package static var isTimeoutOwn: Bool { false }
    package static let typeName = "telegram.TelegramConfig"
    package static var globalFields: [Field<GlobalSettings>] { Global.fields }

    private static var standard: TelegramSection {
        var section = TelegramSection()
        section.sendResolved = true
        section.message = #"{{ template "telegram.default.message" . }}"#
        section.parseMode = "HTML"
        return section
    }

    /// Source: notify/telegram/config.go.
    package static let section = Section(
        "telegram.plain", zero: TelegramSection(), defaults: .standard,
        fields: [
            Field("send_resolved", \.sendResolved, .bool, print: .always),
            Field("http_config", \.http, .optional(HTTPClientSettings.section.type)),
            Field("api_url", \.apiURL, .url, print: .always),
            Field("bot_token", \.botToken, .secret),
            Field("bot_token_file", \.botTokenFile, .string),
            Field("chat_id", \.chatID, .int64),
            Field("chat_id_file", \.chatIDFile, .string),
            Field("message_thread_id", \.messageThreadID, .int),
            Field("message", \.message, .template).executed { $0.parseMode == "HTML" ? .html : .text },
            Field("disable_notifications", \.disableNotifications, .bool),
            Field("parse_mode", \.parseMode, .string),
            Field("threading", \.threading, Threading.section.type).own(),
        ] + AckButtonKeys.fields.map { Field($0, in: \.button) }
    ) { (telegram, _) throws(ConfigError) in
        try telegram.check()
    }

    package var ackDuration: GoDuration? { button.ackDuration }
    package var isAckDurationDefault: Bool { button.isDefaultDuration }

    private func check() throws(ConfigError) {
        try button.check()
        if !botToken.isEmpty && !botTokenFile.isEmpty {
            throw ConfigError("at most one of bot_token & bot_token_file must be configured")
        }
        if chatID == 0 && chatIDFile.isEmpty {
            throw ConfigError("missing chat_id or chat_id_file on telegram_config")
        }
        if chatID != 0 && !chatIDFile.isEmpty {
            throw ConfigError("at most one of chat_id & chat_id_file must be configured")
        }
        guard ["", "Markdown", "MarkdownV2", "HTML"].contains(parseMode) else {
            throw ConfigError(
                "unknown parse_mode on telegram_config, must be Markdown, MarkdownV2, HTML or empty string")
        }
    }

    package mutating func inherit(from global: inout GlobalSettings) throws(ConfigError) {
        http = HTTPClientSettings.inherited(http, from: global.http)
        if apiURL == nil { apiURL = global[Global.apiURL] }
        guard global.supply(&botToken, file: &botTokenFile, from: Global.botToken, Global.botTokenFile) else {
            throw ConfigError("missing bot_token or bot_token_file on telegram_config")
        }
    }

    package mutating func resolvePaths(in directory: String) { http?.resolvePaths(in: directory) }

    package static let rings = true
    package static let defaultPause = GoDuration.zero
    package static let minAttemptTime: GoDuration = .minutes(1)
    package var destination: String? { nil }
    package var server: String { "" }

    package static let defaultTemplates = """
        {{ define "telegram.default.message" }}{{ template "__alerts_airy" . }}{{ end }}
        """
}

/// The keys of `global` for Telegram.
private enum Global {
    static let apiURL = GlobalKey(
        "telegram_api_url", .url, default: WebURL(known: "https://api.telegram.org"))
    static let botToken = GlobalKey("telegram_bot_token", .secret)
    static let botTokenFile = GlobalKey("telegram_bot_token_file", .string)

    static let fields = [Field(apiURL), Field(botToken), Field(botTokenFile)]
}
