import AMConfig

/// The keys that AMServer's own chat integrations have in common.
struct ChatKeys: Sendable, Hashable {
    /// Whether to send a notification when alerts are resolved.
    var sendResolved = true
    /// How the HTTP client connects and authenticates. Default: `http_config` of `global`.
    var http: HTTPClientSettings?
    /// The title, as one line of plain text. At most 200 characters are sent.
    var title = ""
    /// The message, in the [markup of the service](delivery.md#chats).
    var message = ""

    static let fields: [Field<ChatKeys>] = [
        Field("send_resolved", \.sendResolved, .bool, print: .always),
        Field("http_config", \.http, .optional(HTTPClientSettings.section.type)),
        Field("title", \.title, .template, print: .always),
        Field("message", \.message, .template),
    ]
}

/// The webhook URL of a bot that posts to a group chat. DingTalk and WeCom call such a bot a robot.
struct BotWebhookKeys: Sendable, Hashable {
    /// The bot's webhook URL, as the service shows it. Required, unless `webhook_url_file` is set.
    var webhookURL: WebURL?
    /// A file that contains the URL. It is read at each attempt.
    var webhookURLFile = ""

    static let fields: [Field<BotWebhookKeys>] = [
        Field("webhook_url", \.webhookURL, .secretURL),
        Field("webhook_url_file", \.webhookURLFile, .string),
    ]

    var address: SecretAddress { SecretAddress(webhookURL, file: webhookURLFile) }

    func check() throws(ConfigError) { try SecretAddress.check(webhookURL, webhookURLFile) }
}

/// The settings of an integration that has the common `ChatKeys`.
protocol ChatSection: IntegrationSection {
    var chat: ChatKeys { get set }
}

extension ChatSection {
    static var typeName: String { kind + ".Config" }
    static var isOwn: Bool { true }
    var sendResolved: Bool { chat.sendResolved }

    mutating func inherit(from global: inout GlobalSettings) throws(ConfigError) {
        chat.http = HTTPClientSettings.inherited(chat.http, from: global.http)
    }

    mutating func resolvePaths(in directory: String) { chat.http?.resolvePaths(in: directory) }
}
